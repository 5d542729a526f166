package main

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestClustersInOneFile: two clusters, each of nodes 1, 2 and 3, take turns in one file. No server is accused, and the user
// is told what to do.
func TestClustersInOneFile(t *testing.T) {
	var of [2][][]byte
	for i, sample := range []string{"replication", "split-vote"} {
		text, err := os.ReadFile("../../samples/etcd-raft/" + sample + "/trace.ndjson")
		require.NoError(t, err)
		of[i] = bytes.SplitAfter(text, []byte("\n"))
	}
	var mixed []byte
	for i := range 60 {
		mixed = append(append(mixed, of[0][i]...), of[1][i]...)
	}
	path := filepath.Join(t.TempDir(), "trace.ndjson")
	require.NoError(t, os.WriteFile(path, mixed, 0o644))
	var out, summary bytes.Buffer
	require.Equal(t, 4, run(newInterrupt(), []string{"check", path}, nil, &out, &summary))
	require.NotRegexp(t, "(?m)^violation", out.String())
	require.Contains(t, summary.String(), "lines of several clusters")
	require.Contains(t, summary.String(), "use one file per test or cluster")
}
