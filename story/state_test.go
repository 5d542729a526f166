package story_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story"
)

// endings are recordings of real clusters. The comment says what their status showed at the end, and the pattern must match the
// first ten lines of the first summary.
var endings = map[string]string{
	// All servers got new addresses. consul-server-1 leads, and consul-server-0 is in term 14 by itself.
	"states/consul-new-addresses": `consul-server-0 runs without a leader at the end; no rule broken.*consul-server-1 leads.*was removed but still runs`,
	// Staging joined production. stg-2 leads all six, and writes of production are gone.
	"states/consul-merged": `At the end, stg-2 leads \(term 3\).*entries are lost: prod-1, prod-2 and prod-3, .* dropped entries 21 to 86`,
	// etcd2 was forced while the others ran, and lacks three acknowledged writes.
	"states/etcd-forced-behind": `committed entries are lost;.*etcd2 leads.*etcd1 had committed entry 31, and etcd2 went on from entry 30`,
	// The leader n2 was killed, and forced after the others had acknowledged 20 writes in the next term.
	"states/etcd-forced-leader": `n1 had committed entry 38, and n2 went on from entry 20`,
	// n2 had all writes when it was forced. n1 started on its old disk, then joined empty, and started again.
	"states/etcd-forced-whole": `n2 leads.*no line proves that`,
	// n2 was forced on another port. Both clusters take writes.
	"states/etcd-split": `n1 leads \(term 2\)\. n2 may still lead a cluster of its own.*Data may be lost`,
	// etcd 3.7 has two voters and a learner.
	"states/etcd-learner": `include only 2 voters, so no further one may fail`,
	// Two of five were removed, came back, and dropped a write that nobody had acknowledged.
	"states/consul-minority-returns": `^conforms.*No line shows a loss`,
	// Only etcd1 was restored, and it ended with a panic at both of its starts. The others have all writes.
	"states/etcd-restored-one": `etcd3 leads.*lost data of its own; no line shows that the cluster has`,
	// A drill ran under the id of etcd1, which then ended with a panic. Nothing is lost.
	"mistakes/etcd-drill-with-same-id": `etcd3 leads.*these lines do not show that the cluster has`,
	// consul-4 runs on a copy of the disk of consul-1, which campaigns. consul-3 leads.
	"states/consul-cloned": `consul-3 leads \(term 2\)`,
	// etcd-0 and etcd-2 run on each other's disks. etcd-1 leads, and nothing is lost.
	"states/etcd-swapped": `etcd-1 leads \(term 2\).*(no|a) loss of data`,
	// vault-0 and vault-2 were both initialised. Only vault-2 was unsealed.
	"states/vault-initialised-twice": `vault-2 leads \(term \d\)\..*No line shows a loss`,
	// n1 was wiped, and refused to start.
	"states/etcd-wiped": `n2 leads.*n1 has been down.*no further one may fail`,
	// Each leader was killed in turn. n3 leads the queue.
	"states/rabbitmq-kills": `n3@127.0.0.13 leads? the 2 groups seen`,
	// Another process has the port of n1.
	"mistakes/etcd-port-taken": `n1 has been kept out by a wrong setting`,
	// A fourth voter was added, and never started.
	"mistakes/etcd-voter-never-starts": `127.0.0.19:2380 has been out of reach.*The cluster is degraded`,
	// The leader n3 is paused, and the logs end six seconds later.
	"states/etcd-leader-paused": `n2 leads.*n3 has been out of reach.*no further one may fail`,
	// The leader n2 is paused, and the other two elect nobody.
	"states/consul-leader-paused": `no leader since 22:3[56]`,
	// n1 and then the leader n2 were killed, and the logs end eight seconds later.
	"states/etcd-two-killed": `No leader is seen after 06:06:44.*no majority.*keeps n1 and n2 out\. Writes resume once either one is back`,
	// n2 and the leader n3 were killed at 06:07:28. No line names them for the 15 seconds before the first health check.
	"states/etcd-replaced-then-two-killed": `no leader since 06:07:28.*no majority.*tracecheck survivors`,
	// All links were cut and healed, and the streams survived, so no line says that a peer is active again.
	"states/etcd-links-healed": `n2 leads \(term 3\)\. The cluster works`,
	// n2 was forced, and has added the other two without a vote.
	"states/nomad-nonvoters": `n2 leads.*include only 1 voter, so no further one may fail.*n1 and n3, .* dropped entries 16 to 34`,
	// n2 was forced, and the other two ended.
	"states/etcd-forced": `n2 leads \(term 3\)\. All other servers seen were removed\. The cluster works\..*no further one may fail\. Data may be lost`,
	// The members were restored from snapshots of different revisions.
	"mistakes/etcd-different-snapshots": `The members do not hold the same data`,
	// All servers came back empty, and elected a leader.
	"mistakes/etcd-all-wiped": `At the end, n\d leads.*Data is lost`,
}

func TestStateAtTheEnd(t *testing.T) {
	for name, want := range endings {
		t.Run(name, func(t *testing.T) {
			reports, err := check.Files([]string{filepath.Join("testdata", name)}, check.Options{})
			require.NoError(t, err)
			var summary strings.Builder
			require.NoError(t, report.Summary(&summary, reports[0], report.TextOptions{Many: len(reports) > 1}))
			lines := strings.Split(summary.String(), "\n")
			opening := strings.Join(lines[:min(len(lines), 10)], " ")
			require.Regexp(t, want, strings.Join(strings.Fields(opening), " "))
		})
	}
}

func TestStateWithoutTheLeadersLog(t *testing.T) {
	for pattern, want := range map[string]string{
		// Only consul-server-1 itself logs that it has won the last election.
		"consul-new-addresses/*-[02].log.gz": "whose log is not among these, may lead",
		// etcd2 was forced into a cluster of its own, and told these two that they were removed.
		"etcd-forced-behind/*[13].log.gz":       "etcd2, whose log is not among these, may lead",
		"vault-initialised-twice/*-[01].log.gz": "vault-0 has run without its Raft",
	} {
		logs, err := filepath.Glob("testdata/states/" + pattern)
		require.NoError(t, err)
		reports, err := check.Files(logs, check.Options{})
		require.NoError(t, err)
		state := reports[0].Story.State
		require.False(t, state.Leaderless.Known(), state.Text)
		require.Contains(t, state.Text, want)
	}
}

// TestReplacedServerKeepsItsPast: n2 was killed twice while it led. It was then removed, and added under a new id.
func TestReplacedServerKeepsItsPast(t *testing.T) {
	reports, err := check.Files([]string{"testdata/states/etcd-replaced-then-two-killed"}, check.Options{})
	require.NoError(t, err)
	var got []string
	for _, i := range reports[0].Story.Incidents {
		if strings.HasPrefix(i.Server, "n2") {
			got = append(got, fmt.Sprint(time.Unix(0, i.From.Time).UTC().Format(time.TimeOnly), " ", i.Server, " ", i.Kind))
		}
	}
	require.Equal(t, []string{"06:05:15 n2 down", "06:06:44 n2 down", "06:07:21 n2 (a8d5e1ffcd9a7ccf) removed", "06:07:28 n2 unreachable"}, got)
}

func summaryOf(t *testing.T, files []file) string {
	var text strings.Builder
	for _, r := range reportsOn(t, files) {
		require.NoError(t, report.Summary(&text, r, report.TextOptions{}))
	}
	return strings.Join(strings.Fields(text.String()), " ")
}

// TestRotatedAddresses: each server came back at the address of another, and their stored lists still have the old ones. Only
// consul-server-0 goes on asking for votes.
func TestRotatedAddresses(t *testing.T) {
	summary := summaryOf(t, editedLogs(t, "states/consul-new-addresses"))
	require.Contains(t, summary, "vote request from consul-server-0")
	require.NotContains(t, summary, "vote request from consul-server-1")
}

// TestCloneTakesTheID: the leader removed consul-1, and added its clone.
func TestCloneTakesTheID(t *testing.T) {
	removals := incidentsOfKind(t, story.Removed, editedLogs(t, "states/consul-cloned"))
	require.Len(t, removals, 1)
	require.Regexp(t, `its id was added again.*10.0.1.11:8300 and 10.0.1.14:8300.*may be another server`, removals[0].Text)
}

// TestMergerWithoutItsLeader: the log of production's leader is missing, so only the dropped entries show the merger.
func TestMergerWithoutItsLeader(t *testing.T) {
	for _, missing := range [][]string{{"prod-3"}, {"prod-2", "prod-3"}} {
		summary := summaryOf(t, editedLogs(t, "states/consul-merged", withoutLogs(missing...)))
		require.Regexp(t, `^inconclusive.*Data may be lost.*dropped entries 21 to 86`, summary)
	}
	newcomer := editedLogs(t, "states/consul-merged", withoutLogs("prod-2", "prod-3"), replacing("prod-1", "clearing log suffix", "-"))
	require.Empty(t, incidentsOfKind(t, story.Suspected, newcomer))
}

// TestLaneResumesWithinASecond: n1 stops and starts within one second, and the lines of its Raft have only whole seconds.
func TestLaneResumesWithinASecond(t *testing.T) {
	reports, err := check.Files([]string{"../samples/bugs/etcd-11651/affected.tar.gz"}, check.Options{})
	require.NoError(t, err)
	s := reports[0].Story
	turns := s.Lanes[s.Group.Find("n1")].Turns
	require.Equal(t, spec.Follower, turns[len(turns)-1].Role)
}
