package check

import (
	"bytes"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/report"
)

// These are recordings of real Kafka 3.9.1 and 4.4.0.

func jsonOf(t *testing.T, r *report.Report) gjson.Result {
	var out bytes.Buffer
	require.NoError(t, report.JSON(&out, []*report.Report{r}))
	return gjson.GetBytes(out.Bytes(), "traces.0")
}

// TestAnAddressPointsToTheDisks: starting broker 3 before broker 2 has lost 30 acknowledged records of this cluster.
func TestAnAddressPointsToTheDisks(t *testing.T) {
	require.Regexp(t, `^1\. Only the disks can tell.* For events-0, unclean.leader.election.enable is true.* the stale log of broker 3.* copy the data`,
		reportOnRecords(t, "stale-replica").Health.Next().Text)
}

// TestUnderReplicatedPartitionsDegradeTheCluster: it refused every write, for a minimum that is only in server.properties.
func TestUnderReplicatedPartitionsDegradeTheCluster(t *testing.T) {
	r := reportOnRecords(t, "static-minimum")
	require.Equal(t, health.Degraded, r.Health.Word())
	require.JSONEq(t, `[3, 0, 3, 0, 3, 2]`, jsonOf(t, r).Get("partitions.[total,offline,underReplicated,underMinIsr,brokers,fencedBrokers]").Raw)
}

func TestAReplicaInSyncIsNotElected(t *testing.T) {
	require.Regexp(t, "scratch-1.* Kafka has elected no leader, although", notesAbout(reportOnRecords(t, "in-sync-without-leader"), "offline"))
}

func TestASecondBrokerTakesPartitionsOffline(t *testing.T) {
	r := reportOnRecords(t, "second-broker")
	require.Equal(t, "D09", r.Findings[0].Rule.ID)
	require.Contains(t, r.Findings[0].Message, "a second broker runs with node.id 2")
}

func TestARefusedBrokerSaysWhy(t *testing.T) {
	require.Regexp(t, "(?s)another broker with the same node.id.* stop the newer one", jsonOf(t, reportOnRecords(t, "second-broker.log.gz")).Get("story").Raw)
}

func TestAVoterWithANewDiskHasNoVote(t *testing.T) {
	require.Regexp(t, "(?s)Server 3 has no vote.* remove-controller .* add-controller", jsonOf(t, reportOnRecords(t, "replaced-disk.tar.xz")).Get("story").Raw)
}

// TestAResignedLeaderHidesNoElection: it moves to epoch 7 without a campaign. The empty state-change.log of each controller is no trace.
func TestAResignedLeaderHidesNoElection(t *testing.T) {
	outages := reportOnRecords(t, "resigned-leader.tar.xz").Story.Outages
	require.Len(t, outages, 1)
	require.Equal(t, 42*time.Second, time.Duration(outages[0].To.Time-outages[0].From.Time).Round(time.Second))
}

// TestAnOutageOfUnknownLengthIsTold: the controller whose log is missing may have led epoch 7.
func TestAnOutageOfUnknownLengthIsTold(t *testing.T) {
	story := jsonOf(t, reportOnRecords(t, "resigned-leader-two-logs.tar.xz")).Get("story")
	require.JSONEq(t, `[true]`, story.Get("outages.#.untimed").Raw)
	require.Contains(t, story.Get("incidents").Raw, "heard from no majority and stepped down")
	require.NotContains(t, story.Raw, "42.2 s")
}

// TestTheLastNodeToStopIsCopied: no record fences node 3. Starting 2 and 1 has lost 20 records of f-0.
func TestTheLastNodeToStopIsCopied(t *testing.T) {
	require.Regexp(t, `a start may truncate records.*f-0.* First copy .*combined-nodes.tar.xz/\S*3\. `, notesAbout(reportOnRecords(t, "combined-nodes.tar.xz"), "next"))
}

// TestALeaderWithANewDiskMayHaveLostRecords: all 50 are gone, but the metadata would be the same if they had been moved.
func TestALeaderWithANewDiskMayHaveLostRecords(t *testing.T) {
	r := reportOnRecords(t, "empty-disk.tar.xz")
	require.Empty(t, r.Losses())
	require.Contains(t, jsonOf(t, r).Get("data.uncleanElections").Raw, "records of ledger-0 may be lost: broker 2")
}

// TestAReplacedDiskHoldsNothing: broker 1 has 40 records of d-0, and broker 2 has 50.
func TestAReplacedDiskHoldsNothing(t *testing.T) {
	row := jsonOf(t, reportOnRecords(t, "lost-disk.tar.xz")).Get(`partitionsInDoubt.#(partitions.#(topic=="d"))`)
	require.JSONEq(t, `[40, 50, 0]`, row.Get("replicas.#.endOffset").Raw)
}

// TestWithoutALeaderVotersArePresumed: node 4 was removed, so one returning node was enough.
func TestWithoutALeaderVotersArePresumed(t *testing.T) {
	h := reportOnRecords(t, "removed-controller.tar.xz").Health
	require.Contains(t, h.Conclusion(), "1 of 4 presumed voters")
	require.Regexp(t, `^1\. A start may truncate records.* the data directories of all nodes`, h.Next().Text)
	require.NotContains(t, h.Next().Text, "Writes resume")
}
