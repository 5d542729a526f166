package main

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestAdviceOfComplete takes lines out of real traces. Whenever the report advises --complete, that flag decides a finding.
func TestAdviceOfComplete(t *testing.T) {
	t.Parallel()
	rounds := 300
	if testing.Short() {
		rounds = 10
	}
	random, advised := rand.New(rand.NewPCG(1, 1)), 0
	path := filepath.Join(t.TempDir(), "trace.ndjson")
	for _, sample := range []string{"etcd-raft/replication", "etcd-raft/split-vote", "etcd-raft/mutant-minority-leader", "ccf/reconfiguration"} {
		text, err := os.ReadFile(filepath.Join("../../samples", sample, "trace.ndjson"))
		require.NoError(t, err)
		for round := range rounds {
			lines := slices.DeleteFunc(strings.SplitAfter(string(text), "\n"), func(string) bool { return random.IntN(15) == 0 })
			require.NoError(t, os.WriteFile(path, []byte(strings.Join(lines, "")), 0o600))
			if _, summary, _ := tracecheck(t, "check", path); !strings.Contains(summary, "(--complete)") {
				continue
			}
			advised++
			_, summary, status := tracecheck(t, "check", "--complete", path)
			require.Equal(t, 1, status, "%s, round %d: %s", sample, round, summary)
		}
	}
	require.Positive(t, advised)
}
