package check

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/ingest/logdir"
)

// The archives are recordings of real Kafka 4.4.0, unless their name says otherwise.

func TestCompactionHidesNoDivergence(t *testing.T) {
	enterRecording(t, "compacted-divergence")
	r := onlyReport(t, ".")
	require.JSONEq(t, `["diverged","diverged"]`, jsonOf(t, r).Get("partitionsInDoubt.0.replicas.#.holds").Raw)
	require.Contains(t, notesAbout(r, "next"), "every directory of accounts-0 from node1/data and node2/data")
}

func TestEveryDirectoryOfAPartitionHasALine(t *testing.T) {
	const (
		future = "node1/data/orders-0.831d10498ef442b6aed9475a4109e197-future"
		stray  = "node3/data/orders-0.831d10498ef442b6aed9475a4109e197-stray"
	)
	lines := func() string {
		return jsonOf(t, onlyReport(t, ".")).Get("partitionsInDoubt.0.replicas.#.[broker,aside,holds]").Raw
	}
	enterRecording(t, "interrupted-move")
	require.JSONEq(t, `[[1,"nothing"],[1,"future","most"],[2,"less"]]`, lines())
	require.EqualValues(t, 1, onlyReport(t, future).Summary.Disks.Copies, "by itself, it is checked like a replica")

	// The rest is synthetic. Broker 1 still lists the partition, and broker 3 is no replica.
	require.NoError(t, os.Rename(future, stray))
	require.JSONEq(t, `[[1,"unknown"],[2,"less"],[3,"stray","most"]]`, lines())
	require.Empty(t, onlyReport(t, stray).InDoubt, "by itself, it is no replica that holds nothing")
	require.NoError(t, os.Rename(stray+"/partition.metadata", stray+"/id"))
	require.JSONEq(t, `[[1,"unknown"],[2,"less"],[3,"stray","most"]]`, lines(), "without its topic id")
	require.NoError(t, os.Rename(stray+"/id", stray+"/partition.metadata"))
	require.NoError(t, os.Rename(stray, "node3/data/orders-0"))
	require.JSONEq(t, `[[1,"unknown"],[2,"less"],[3,"most"]]`, lines())
}

func exitOnLoss(t *testing.T, paths ...string) int {
	r := onlyReport(t, paths...)
	r.FailOn = "loss"
	return r.ExitCode()
}

func TestALeaderWithANewDiskComesFirst(t *testing.T) {
	for name, partition := range map[string]string{"empty-disk": "ledger-0", "quick-new-disk": "invoices-0", "new-disk-among-elections": "orders-0"} {
		path := "testdata/records/" + name + ".tar.xz"
		require.Contains(t, onlyReport(t, path).Summary.Account.Elections[0].Message, "records of "+partition+" may be lost")
		require.Equal(t, 1, exitOnLoss(t, path), name)
	}
}

func TestRecordsOrLogsRefuteAnEmptyDisk(t *testing.T) {
	enterRecording(t, "moved-partition")
	require.Equal(t, 0, exitOnLoss(t, "node1"))
	require.Equal(t, 1, exitOnLoss(t, "node1/meta"))

	const synthetic = `[2026-12-31 12:00:00,000] INFO [Broker id=1] Creating new partition orders-0 with topic id %[4]s. (state.change.logger)
[2026-12-31 12:00:01,000] INFO [Broker id=1] Follower orders-0 starts at leader epoch %[1]d from offset %[3]d with partition epoch 2 and high watermark 0. Current leader is -1. (state.change.logger)
[2026-12-31 12:00:02,000] INFO [Broker id=1] Leader orders-0 with topic id Some(%[4]s) starts at leader epoch %[2]d from offset %[3]d with partition epoch 3, high watermark 0, ISR [1]. (state.change.logger)
`
	partition, err := logdir.Look("node1/new/orders-0", nil)
	require.NoError(t, err)
	epoch := onlyReport(t, "node1/meta").Summary.Account.Elections[0].Epoch
	for offset, want := range map[int]int{0: 1, 20: 0} {
		require.NoError(t, os.WriteFile("node1/state-change.log", fmt.Appendf(nil, synthetic, epoch-1, epoch, offset, partition.Topic), 0o644))
		require.Equal(t, want, exitOnLoss(t, "node1/meta", "node1/state-change.log"), "from offset %d", offset)
	}

	moved := fmt.Sprintf(synthetic, epoch-1, epoch, 20, partition.Topic)
	const (
		follows = "[2026-12-31 11:00:00,000] INFO [Broker id=1] Follower orders-0 starts at leader epoch %d from offset 30 with partition epoch 1 and high watermark %d. Current leader is -1. (state.change.logger)\n"
		leads   = "[2026-12-31 11:00:00,000] INFO [Broker id=1] Leader orders-0 with topic id Some(%s) starts at leader epoch 0 from offset 0 with partition epoch 0, high watermark 0, ISR [1]. (state.change.logger)\n" +
			"[2026-12-31 11:00:01,000] INFO [Broker id=1] Leader orders-0 with topic id Some(%[1]s) starts at leader epoch 0 from offset 0 with partition epoch 1, high watermark %d, ISR [1]. (state.change.logger)\n"
		otherTopic = "Py0Wn17LSjKSDqz8VKLjnA"
	)
	emptied := strings.ReplaceAll(fmt.Sprintf(synthetic, epoch-1, epoch, 0, partition.Topic), "12:00:", "13:00:")
	for name, test := range map[string]struct {
		log  string
		want int
	}{
		"all that was committed":      {fmt.Sprintf(follows, epoch-1, 20) + moved, 0},
		"one record less":             {fmt.Sprintf(follows, epoch-1, 21) + moved, 1},
		"all that it led":             {fmt.Sprintf(leads, partition.Topic, 20) + moved, 0},
		"less than it led":            {fmt.Sprintf(leads, partition.Topic, 21) + moved, 1},
		"a former topic of that name": {fmt.Sprintf(synthetic, epoch-1, epoch, 20, otherTopic) + emptied, 1},
		"a later one":                 {moved + strings.ReplaceAll(emptied, partition.Topic, otherTopic), 0},
	} {
		require.NoError(t, os.WriteFile("node1/state-change.log", []byte(test.log), 0o644))
		assert.Equal(t, test.want, exitOnLoss(t, "node1/meta", "node1/state-change.log"), name)
	}

	// The disk begins that epoch at offset 100. It excuses nothing if any broker has logged a higher high watermark.
	moved = fmt.Sprintf(synthetic, epoch-1, epoch, 100, partition.Topic)
	created, _, _ := strings.Cut(strings.ReplaceAll(moved, "12:00:", "10:00:"), "\n")
	ofFollower := strings.NewReplacer("id=1", "id=2", "leader is -1", "leader is 1")
	require.NoError(t, os.MkdirAll("node2", 0o755))
	for high, want := range map[int]int{100: 0, 101: 1} {
		before := created + "\n" + strings.ReplaceAll(fmt.Sprintf(follows, epoch-1, high), "offset 30", "offset 101")
		require.NoError(t, os.WriteFile("node1/state-change.log", []byte(before+moved), 0o644))
		assert.Equal(t, want, exitOnLoss(t, "node1"), "its own high watermark %d", high)

		require.NoError(t, os.WriteFile("node1/state-change.log", []byte(moved), 0o644))
		require.NoError(t, os.WriteFile("node2/state-change.log", []byte(ofFollower.Replace(before)), 0o644))
		assert.Equal(t, want, exitOnLoss(t, "node1", "node2"), "a follower's high watermark %d", high)
	}
}

// TestKafka3ShowsThatANewLeaderHadCrashed: all 25 records were acknowledged under acks=all. The lost tail is synthetic.
func TestKafka3ShowsThatANewLeaderHadCrashed(t *testing.T) {
	require.EqualValues(t, 25, reportOnRecords(t, "power-cut-logs-3.9.tar.xz").Losses()[0].Doubtful)
}
