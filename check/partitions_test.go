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

// TestAStaleReplicaWaits: starting broker 3 before broker 2 has lost 30 acknowledged records of this cluster.
func TestAStaleReplicaWaits(t *testing.T) {
	require.Regexp(t, `^1\. Make sure that broker 4 runs.* 3\. Copy .* 4\. Bring broker 2 back.* 5\. .*only then bring broker 3 back.* Broker 3 must not start first: .*events-0.* unclean.leader.election.enable is true for topic events$`,
		reportOnRecords(t, "stale-replica").Health.Next().Text)
}

// TestUnderReplicatedPartitionsDegradeTheCluster: it refused every write, for a minimum that is only in server.properties.
func TestUnderReplicatedPartitionsDegradeTheCluster(t *testing.T) {
	r := reportOnRecords(t, "static-minimum")
	require.Equal(t, health.Degraded, r.Health.Word())
	require.JSONEq(t, `[3, 0, 3, 0, 3, 2]`, jsonOf(t, r).Get("partitions.[total,offline,underReplicated,underMinIsr,brokers,fencedBrokers]").Raw)
}

func TestACleanElectionIsEnough(t *testing.T) {
	next := notesAbout(reportOnRecords(t, "in-sync-without-leader"), "next")
	require.Contains(t, next, "--election-type preferred --topic scratch --partition 1")
	require.NotContains(t, next, "--election-type unclean")
	require.NotContains(t, next, "Only an unclean election")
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

// TestTheLastNodeToStopStartsFirst: no record fences node 3. Starting 2 and 1 has lost 20 records of f-0.
func TestTheLastNodeToStopStartsFirst(t *testing.T) {
	require.Regexp(t, `Copy the data of brokers 1, 2 and 3.* process.roles=controller.* majority .* Bring broker 3 back.* Broker 2 must not start first`,
		notesAbout(reportOnRecords(t, "combined-nodes.tar.xz"), "next"))
}

// TestALeaderWithAnEmptyDiskIsALoss: all 50 records are gone, although the election was clean.
func TestALeaderWithAnEmptyDiskIsALoss(t *testing.T) {
	r := reportOnRecords(t, "empty-disk.tar.xz")
	require.Equal(t, "loss", jsonOf(t, r).Get("verdict").Str)
	require.True(t, r.Summary.Account.LostCommitted())
	require.Len(t, r.Losses(), 1)
	require.Contains(t, r.Losses()[0].Message, "ledger-0 has lost what broker 2 had")
}

// TestThePlanNamesTheLongestLog: the disk of broker 3 is gone. Broker 1 has 40 records of d-0, and broker 2 has 50.
func TestThePlanNamesTheLongestLog(t *testing.T) {
	require.Contains(t, notesAbout(reportOnRecords(t, "lost-disk.tar.xz"), "next"), "broker 2 has the longest log of b-0 and d-0")
}

// TestWithoutALeaderVotersArePresumed: node 4 was removed, so one returning node was enough.
func TestWithoutALeaderVotersArePresumed(t *testing.T) {
	h := reportOnRecords(t, "removed-controller.tar.xz").Health
	require.Contains(t, h.Conclusion(), "1 of 4 presumed voters")
	require.Regexp(t, `^1\. Start or restart no broker yet.* the data directories of all nodes`, h.Next().Text)
	require.NotContains(t, h.Next().Text, "Writes resume")
}
