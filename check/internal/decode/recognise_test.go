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

// TestDecides: the banner shows the adapter, but too few lines show the prefix yet.
func TestDecides(t *testing.T) {
	head := [][]byte{[]byte("Attaching to n1-1"), []byte("n1-1  | ==> Starting Consul agent..."), []byte("n1-1  | Version: 'v1.7.3'")}
	if (Recogniser{}).Decides(head) {
		t.Error("the prefix would stay on the lines")
	}
	step := []byte("n1-1  | 2026-03-01T10:00:00.000Z [INFO]  agent.server.raft: election won: tally=2")
	if !(Recogniser{}).Decides(append(head, step, step)) {
		t.Error("steps with a prefix do not decide")
	}
}
