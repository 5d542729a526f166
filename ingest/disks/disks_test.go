package disks_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/ingest/disks"
	"github.com/tracecheck/tracecheck/survivors"
)

// inCopyOf makes a copy of a sample the working folder.
func inCopyOf(t *testing.T, sample string) {
	folder := t.TempDir()
	require.NoError(t, os.CopyFS(folder, os.DirFS(filepath.Join("../../samples", sample))))
	t.Chdir(folder)
}

// addTopic puts a partition into a log directory of Kafka, as a node has it that is also a broker.
func addTopic(t *testing.T, node string) {
	partition := filepath.Join(node, "orders-0")
	require.NoError(t, os.Mkdir(partition, 0o755))
	for _, name := range []string{"00000000000000000000.log", "partition.metadata", "leader-epoch-checkpoint"} {
		require.NoError(t, os.WriteFile(filepath.Join(partition, name), []byte("of the topic"), 0o644))
	}
}

// TestStepsKeepTopics: a controller of Kafka that is also a broker is replaced without its log directory being emptied.
func TestStepsKeepTopics(t *testing.T) {
	inCopyOf(t, "kraft-metadata/4.4-truncation/trace")
	nodes := []string{"node1", "node2", "node3"}
	for _, node := range nodes {
		addTopic(t, node)
	}
	require.NoError(t, os.WriteFile("node1/__cluster_metadata-0/quorum-state", []byte("{"), 0o644))
	all, err := disks.Read(nodes)
	require.NoError(t, err)
	require.Len(t, all, 3, "a partition is no disk")
	r := survivors.Compare(all)
	require.Equal(t, []string{"1"}, r.Missing)

	steps := strings.Join(r.Steps(), "\n")
	require.Contains(t, steps, "The old directory id of node 1 is "+all[0].Directory+".")
	require.Contains(t, steps, "Move its directory __cluster_metadata-0 out of the log directory, and nothing else")
	require.Contains(t, steps, "`kafka-storage.sh format --cluster-id "+all[0].Cluster+" --config ITS-PROPERTIES --ignore-formatted --no-initial-controllers`")
	require.NotRegexp(t, `(?i)empty|delete|wipe`, steps)
}

// TestTopicsWithoutMetadata: such a folder is not taken for a wiped disk, because the metadata log may be elsewhere.
func TestTopicsWithoutMetadata(t *testing.T) {
	inCopyOf(t, "kraft-metadata/4.4-truncation/trace")
	addTopic(t, "node1")
	require.NoError(t, os.RemoveAll("node1/__cluster_metadata-0"))
	_, err := disks.Read([]string{"node1", "node2", "node3"})
	require.ErrorContains(t, err, "node1: this Kafka log directory has no __cluster_metadata-0; name the node's metadata.log.dir")
}

// TestTwoDisksOfOneMember: the refusal says how far each goes, so that the operator can choose.
func TestTwoDisksOfOneMember(t *testing.T) {
	inCopyOf(t, "kraft-metadata/3.9-snapshots/trace")
	// The log of node 1 ends before that of node 3, and so stands in for an older copy of it.
	meta, err := os.ReadFile("node3/meta.properties")
	require.NoError(t, err)
	require.NoError(t, os.Rename("node1", "old"))
	require.NoError(t, os.WriteFile("old/meta.properties", meta, 0o644))
	_, err = disks.Read([]string{"node3", "old"})
	require.Regexp(t, `name only the latest; node3\S* ends with 644@2, and old\S* ends with 640@1$`, err)

	require.NoError(t, os.WriteFile("old/__cluster_metadata-0/quorum-state", []byte("{"), 0o644))
	_, err = disks.Read([]string{"node3", "old"})
	require.ErrorContains(t, err, "is damaged and can be read up to")
}
