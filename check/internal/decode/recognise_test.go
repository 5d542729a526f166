package decode

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/ingest"
)

// TestEachSystemHasTopics: the search past the first lines asks the adapters only about some lines, and still finds each.
func TestEachSystemHasTopics(t *testing.T) {
	single, _ := filepath.Glob("../../../samples/*/*/trace.log")
	first, _ := filepath.Glob("../../../samples/*/*/trace/n1.log*")
	require.NotEmpty(t, first)
	for _, path := range append(single, first...) {
		src, err := ingest.Open(path, 0)
		require.NoError(t, err)
		if first, sure := bestMatch(src.Head(SniffLines)); first != nil && sure >= goodScore {
			assert.NotNil(t, chooseLater(src, 0), path)
		}
		require.NoError(t, src.Close())
	}
}
