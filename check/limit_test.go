package check_test

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
)

// TestOneLimitForViolations: all violations share the limit, however certain each would be otherwise.
func TestOneLimitForViolations(t *testing.T) {
	paths, err := filepath.Glob("../samples/etcd-raft/mutant-*/trace.ndjson")
	require.NoError(t, err)
	require.NotEmpty(t, paths)
	o, err := check.NewOptions("", "", true)
	require.NoError(t, err)
	o.MaxFindings = 1
	for _, path := range paths {
		reports, err := check.Files([]string{path}, o)
		require.NoError(t, err)
		violations := 0
		for _, f := range reports[0].Findings {
			if !f.Open && !f.Rule.Quality() {
				violations++
			}
		}
		require.Equal(t, 1, violations, path)
	}
}
