package check

import (
	"fmt"
	"os"
	"slices"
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

// brokerLog is a synthetic state-change.log about orders-0. Its lines are a second apart.
type brokerLog struct{ lines []string }

const movedTopic, deletedTopic = "EEXpCEVUSOe1TU2oseAK8Q", "Py0Wn17LSjKSDqz8VKLjnA"

func (l brokerLog) with(broker int, format string, values ...any) brokerLog {
	text := fmt.Sprintf(format, values...)
	line := fmt.Sprintf("[2026-12-31 12:00:%02d,000] INFO [Broker id=%d] %s (state.change.logger)\n", len(l.lines), broker, text)
	return brokerLog{append(slices.Clone(l.lines), line)}
}

func (l brokerLog) creates(broker int, topic string) brokerLog {
	return l.with(broker, "Creating new partition orders-0 with topic id %s.", topic)
}

func (l brokerLog) follows(broker, leader, epoch, end int) brokerLog {
	return l.with(broker, "Follower orders-0 starts at leader epoch %d from offset %d with partition epoch %[1]d and high watermark %[2]d. Current leader is %d.", epoch, end, leader)
}

func (l brokerLog) leads(broker, epoch, end int) brokerLog {
	return l.with(broker, "Leader orders-0 with topic id Some(%s) starts at leader epoch %d from offset %d with partition epoch %[2]d, high watermark %[3]d, ISR [%d].", movedTopic, epoch, end, broker)
}

// returns adds the restart after which broker 1 leads with a new log directory, as in the recording moved-partition.
func (l brokerLog) returns(end int) brokerLog {
	return l.creates(1, movedTopic).follows(1, -1, 1, end).leads(1, 2, end)
}

// exitWith checks the lines together with some folder of that recording.
func (l brokerLog) exitWith(t *testing.T, folder string) int {
	require.NoError(t, os.WriteFile("state-change.log", []byte(strings.Join(l.lines, "")), 0o644))
	return exitOnLoss(t, folder, "state-change.log")
}

func TestADeletedTopicAccusesNoMove(t *testing.T) {
	enterRecording(t, "moved-partition")
	var none brokerLog
	deleted := none.creates(2, deletedTopic).follows(2, 1, 0, 0).follows(2, 1, 1, 500)
	newestFirst := none.creates(1, movedTopic).leads(1, 0, 0).follows(1, -1, 1, 101).returns(100).lines
	for name, test := range map[string]struct {
		log  brokerLog
		want int
	}{
		"its follower":                      {deleted.returns(100), 0},
		"one that follows the new topic":    {deleted.creates(2, movedTopic).follows(2, 1, 0, 0).follows(2, 1, 1, 100).returns(100), 0},
		"and has seen more of it":           {deleted.creates(2, movedTopic).follows(2, 1, 0, 0).follows(2, 1, 1, 101).returns(100), 1},
		"another one that has seen more":    {deleted.follows(3, 1, 1, 101).returns(100), 1},
		"one whose id is torn":              {none.creates(2, movedTopic[:9]).follows(2, 1, 1, 101).returns(100), 1},
		"the winner has followed it":        {none.creates(1, deletedTopic).follows(1, 2, 1, 500).returns(100), 0},
		"only its epoch shows that":         {none.follows(1, 2, 1, 500).creates(1, movedTopic).leads(1, 0, 0).returns(100), 0},
		"a restart within the epoch":        {none.follows(1, 2, 1, 500).returns(100), 1},
		"the epoch falls, and the time too": {brokerLog{slices.Concat(newestFirst[2:], newestFirst[:2])}, 1},
	} {
		assert.Equal(t, test.want, test.log.exitWith(t, "node1/meta"), name)
		assert.Equal(t, test.want, test.log.exitWith(t, "node1"), name+", with the disk")
	}
}

// TestALaterTopicExcusesNoMove: the follower's log begins after the first topic was created, and has the first line about the second.
func TestALaterTopicExcusesNoMove(t *testing.T) {
	enterRecording(t, "moved-partition")
	for high, want := range map[int]int{100: 0, 101: 1} {
		log := brokerLog{}.follows(2, 1, 1, high).returns(100).creates(2, deletedTopic).follows(2, 1, 0, 0)
		assert.Equal(t, want, log.exitWith(t, "node1/meta"), "high watermark %d", high)
	}
}

// TestEmptyLogOfANewProcessProvesNothing: after a crash, Kafka repeats the old epoch, already with the log of the new disk.
func TestEmptyLogOfANewProcessProvesNothing(t *testing.T) {
	enterRecording(t, "moved-partition")
	log := brokerLog{}.creates(1, movedTopic).leads(1, 0, 0).creates(1, movedTopic).leads(1, 0, 0).follows(1, -1, 1, 0).leads(1, 2, 0)
	assert.Equal(t, 1, log.exitWith(t, "node1/meta"))
}

// TestKafka3ShowsThatANewLeaderHadCrashed: all 25 records were acknowledged under acks=all. The lost tail is synthetic.
func TestKafka3ShowsThatANewLeaderHadCrashed(t *testing.T) {
	require.EqualValues(t, 25, reportOnRecords(t, "power-cut-logs-3.9.tar.xz").Losses()[0].Doubtful)
}
