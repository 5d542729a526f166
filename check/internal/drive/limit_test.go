package drive

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestOneLimitForViolations: all violations share the limit, however certain each would be otherwise.
func TestOneLimitForViolations(t *testing.T) {
	paths, err := filepath.Glob("../../../samples/etcd-raft/mutant-*/trace.ndjson")
	require.NoError(t, err)
	require.NotEmpty(t, paths)
	o := Options{Complete: true}
	o.MaxFindings = 1
	for _, path := range paths {
		violations := 0
		for _, f := range replayFile(t, path, o).Report.Findings {
			if !f.Open && !f.Rule.Quality() {
				violations++
			}
		}
		require.Equal(t, 1, violations, path)
	}
}
