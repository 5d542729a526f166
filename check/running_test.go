package check

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/replay"
)

// TestARunningBrokerRemovesFiles removes them after they are listed, and before they are read.
func TestARunningBrokerRemovesFiles(t *testing.T) {
	metadata, partitions := "../samples/kraft-metadata/3.9-snapshots/trace", t.TempDir()
	require.NoError(t, exec.Command("tar", "xf", "testdata/records/healthy-brokers.tar.xz", "--strip-components=1", "-C", partitions).Run())
	for pattern, sample := range map[string]string{
		"node1/*.tmp":                             metadata,
		"node1/__cluster_metadata-0/*507*":        metadata,
		"node1/__cluster_metadata-0/*.checkpoint": metadata,
		"n1/pay-0":         partitions,
		"*/pay-0":          partitions,
		"n2/pay-0/*0000.*": partitions,
	} {
		folder := t.TempDir()
		require.NoError(t, os.CopyFS(folder, os.DirFS(sample)))
		nodes, _ := filepath.Glob(filepath.Join(folder, "*", "meta.properties"))
		require.NoError(t, os.WriteFile(filepath.Join(filepath.Dir(nodes[0]), "replication-offset-checkpoint.tmp"), []byte("0\n"), 0o644))
		batch, err := Gather(t.Context(), []Source{{Path: folder}}, Options{})
		require.NoError(t, err)
		require.Len(t, batch.Jobs, 1, pattern)

		removed, _ := filepath.Glob(filepath.Join(folder, pattern))
		require.NotEmpty(t, removed, pattern)
		for _, path := range removed {
			require.NoError(t, os.RemoveAll(path))
		}
		results, err := batch.Jobs[0].Run(t.Context(), Options{}, nil)
		require.NoError(t, err, pattern)
		require.NoError(t, results[0].Err, pattern)
		require.Equal(t, replay.Conforms, results[0].Report.Summary.Verdict, "%s: %s", pattern, jsonOf(t, results[0].Report))
		require.NoError(t, batch.Close())
	}
}
