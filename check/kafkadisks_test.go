package check

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/replay"
)

// The archives are recordings of real Kafka 3.9.1 and 4.4.0. Their lost tails are synthetic.

// enterRecording unpacks an archive into the working directory, which is a new one.
func enterRecording(t *testing.T, name string) {
	archive, err := ingest.OpenArchive("testdata/records/" + name + ".tar.xz")
	require.NoError(t, err)
	defer archive.Close()
	folder := t.TempDir()
	require.NoError(t, archive.Extract(folder))
	t.Chdir(folder)
}

const firstRow = "partitionsInDoubt.0.replicas.#.[endOffset,stoppedCleanly,metadata,holds]"

func TestWhatEachReplicaHolds(t *testing.T) {
	for name, want := range map[string]struct{ row, copies string }{
		"power-cut":      {`[[40,false,"ISR","most"],[40,false,"ISR","most"],[20,false,"ISR","less"]]`, "data/n1, data/n2 and data/n3"},
		"lost-tail":      {`[[40,true,"out","less"],[60,true,"ELR","most"],[50,false,"ISR","less"]]`, "data/n1, data/n2 and data/n3"},
		"old-disk":       {`[[50,true,"out","most"],[50,true,"out","most"],[20,false,"ISR","less"]]`, "data/n1, data/n2 and data/n3"},
		"formatted-disk": {`[[50,true,"out","most"],[50,true,"out","most"],[0,null,"ISR","nothing"]]`, "data/n1 and data/n2"},
	} {
		t.Run(name, func(t *testing.T) {
			require.JSONEq(t, want.row, jsonOf(t, onlyReport(t, "testdata/records/"+name+".tar.xz")).Get(firstRow).Raw)
			enterRecording(t, name)
			each, err := filepath.Glob("data/*")
			require.NoError(t, err)
			for _, paths := range [][]string{{"data"}, each} {
				r := onlyReport(t, paths...)
				require.JSONEq(t, want.row, jsonOf(t, r).Get(firstRow).Raw)
				require.Regexp(t, "^a start may truncate records.* from "+want.copies+`\. `, notesAbout(r, "next"))
			}
		})
	}
}

func TestServerLogsHideNoReplica(t *testing.T) {
	document := jsonOf(t, reportOnRecords(t, "power-cut-logs.tar.xz", "power-cut.tar.xz"))
	require.JSONEq(t, `[40,40,20]`, document.Get("partitionsInDoubt.0.replicas.#.endOffset").Raw)
	require.Contains(t, document.Get("partitions.steps").Raw, "a start may truncate records")
}

func TestWhatWasNotReadIsUnknown(t *testing.T) {
	enterRecording(t, "power-cut")
	r := onlyReport(t, "data/n1/orders-0", "data/n3/orders-0")
	require.JSONEq(t, `[[40,false,"unknown","most"],[20,false,"unknown","less"]]`, jsonOf(t, r).Get(firstRow).Raw)

	r = onlyReport(t, "data/n1", "data/n2/orders-1", "data/n3")
	require.JSONEq(t, `[[40,false,"ISR","most"],[null,null,"ISR","unknown"],[20,false,"ISR","less"]]`, jsonOf(t, r).Get(firstRow).Raw)
	require.Contains(t, notesAbout(r, "next"), "the replicas on broker 2 were not read")
}

// TestACrashedLeaderMayLackCommittedRecords: all 20 were acknowledged under acks=all.
func TestACrashedLeaderMayLackCommittedRecords(t *testing.T) {
	enterRecording(t, "power-cut-logs")
	for _, paths := range [][]string{{"logs"}, {"logs/n1", "logs/n2"}} {
		require.EqualValues(t, 20, onlyReport(t, paths...).Losses()[0].Doubtful, paths)
	}
}

func TestRecordsOnTheNewDiskRefuteTheirLoss(t *testing.T) {
	enterRecording(t, "moved-partition")
	mayBeLost := func(path string) bool {
		r := onlyReport(t, path)
		require.Equal(t, replay.Conforms, r.Summary.Verdict)
		return len(r.Summary.Account.Elections) > 0
	}
	require.False(t, mayBeLost("node1"))
	require.True(t, mayBeLost("node1/meta"))
	require.NoError(t, os.WriteFile("node1/new/orders-0/leader-epoch-checkpoint", []byte("0\n1\n0 0\n"), 0o644))
	require.True(t, mayBeLost("node1"), "a disk from before the election refutes nothing")
}

func TestALaterSegmentNamesWhatItLacks(t *testing.T) {
	aspects := fmt.Sprint(reportOnRecords(t, "later-segment.txt.xz").Summary.Aspects)
	require.Regexp(t, "false the controller's decisions in 138 metadata records .*snapshot", aspects)
	require.NotContains(t, aspects, "the replay of")
}

func TestQuorumStateFilesAlone(t *testing.T) {
	for _, layout := range []string{"n%d/quorum-state", "n%d/data/__cluster_metadata-0/quorum-state", "state-%d.json"} {
		for _, secondLeader := range []int{1, 2} {
			folder := t.TempDir()
			var paths []string
			for k, leader := range []int{1, secondLeader} {
				path := filepath.Join(folder, fmt.Sprintf(layout, k+1))
				require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
				require.NoError(t, os.WriteFile(path, fmt.Appendf(nil, "{\"leaderId\":%d,\n\"leaderEpoch\":5,\"data_version\":1}", leader), 0o644))
				paths = append(paths, path)
			}
			for _, given := range [][]string{paths, {folder}} {
				require.EqualValues(t, secondLeader-1, onlyReport(t, given...).Summary.Violations, given)
			}
		}
	}
}
