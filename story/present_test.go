package story_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/story"
)

const ovsdbRows = "testdata/present/ovsdb.yaml"

// recordedHealths are real clusters of three servers, with what was done to each. says must be in the summary.
var recordedHealths = []struct {
	logs, mapping string
	want          health.Word
	says          string
}{
	// Nothing.
	{"../samples/redisraft/recorded-healthy/trace", "", health.Works, "That assumes that the followers still run"},
	// The leader was killed and started. RedisRaft logs no contact with it afterwards.
	{"../samples/redisraft/recorded-leader-killed/trace", "", health.Unknown, "leads (term 2)"},
	// A follower and the leader were killed, and the third server asks for votes in vain.
	{"../samples/redisraft/recorded-no-quorum/trace", "", health.Unknown, "the majority may be gone"},
	// node1 was wiped and initialised again. Both clusters took writes.
	{"../samples/redisraft/recorded-split-brain/trace", "", health.Degraded, "came back in another cluster, 464de6c8"},
	// The leader was killed and started.
	{"../samples/nuraft/recorded-leader-killed/trace", "", health.Works, "server 2 leads"},
	// A follower and the leader were killed.
	{"../samples/nuraft/recorded-no-quorum/trace", "", health.Down, "no majority"},
	// The same, and both were started again.
	{"../samples/nuraft/recorded-quorum-back/trace", "", health.Works, "server 3 leads"},
	// All were killed. Two came back empty and elected each other, and three acknowledged writes are gone.
	{"../samples/nuraft/recorded-two-wiped/trace", "", health.Unknown, "came back without its data"},
	// The leader of openraft was paused, and has caught up. No line shows that.
	{"../samples/openraft/recorded-leader-paused/trace", "", health.Unknown, "The last leader seen is server 2"},
	// A follower was wiped, and never caught up. No line shows that either.
	{"../samples/openraft/recorded-wiped/trace", "", health.Unknown, "came back without its data"},
	// Two members of etcd were killed. This is only the log of the third.
	{"testdata/alone/etcd-survivor.log.gz", "", health.Down, "no majority"},
	// The leader of etcd stood still for three seconds, and then followed the writer of this log.
	{"testdata/alone/etcd-successor.log.gz", "", health.Unknown, "etcd-3 leads"},
	// The peer that this log has missed votes for its writer afterwards.
	{"../samples/nuraft/recorded-quorum-back/trace/node3.log.gz", "", health.Unknown, "server 3 leads"},
	// The complaints stop 19 seconds before this log ends, and the log of that peer is not given.
	{"testdata/present/late-start/node2.log.gz", "", health.Unknown, "could not be reached"},
	// This leader logs only errors, so its log ends when its peer is back.
	{"testdata/alone/seaweedfs-only-errors.log.gz", "", health.Unknown, "could not be reached"},
	// The leader of Consul left, and was removed. It still asked this follower for votes.
	{"testdata/alone/consul-follower.log.gz", "", health.Unknown, "The last leader seen is consul-3"},
	// A follower was restarted. The leader's complaints stop five seconds before its log ends.
	{"testdata/alone/consul-peer-back.log.gz", "", health.Unknown, "consul-2 leads"},
	// This server of Nomad lost its leader, and was then wiped and removed. The others work on.
	{"testdata/alone/nomad-wiped.log.gz", "", health.Unknown, "came back without its data"},
	// A peer was restarted. It is last missed 23 seconds before this log ends.
	{"../samples/dqlite/1.11-wiped/trace/n3.log.gz", "", health.Unknown, "could not be reached"},
	// A peer was killed, and paused 40 seconds after its return. It leads at the end.
	{"../samples/dqlite/1.11-healthy-trace/trace/n3.log.gz", "", health.Unknown, "could not reach"},
	// SeaweedFS logs only the errors of hashicorp/raft. Its third server started ten seconds late.
	{"testdata/present/late-start", "", health.Unknown, "--node NAME=FILE"},
	// Its leader was killed, and the next one complains to the end.
	{"testdata/present/seaweedfs-one-down", "", health.Degraded, "has been out of reach"},
	// etcd-1 panics a second after each start, and kubectl has missed its last run.
	{"testdata/present/crash-missed", "", health.Degraded, "etcd-1 is away"},
	// The leader etcd-1 was paused for 30 seconds. Its last lines say that it follows etcd-0.
	{"testdata/present/leader-resumed", "", health.Works, "etcd-0 leads"},
	// A rolling restart of etcd 3.4, in which etcd-1 loses the running etcd-0 as it shuts down.
	{"testdata/present/rolling", "", health.Works, "1 may fail"},
	// All servers of Consul were killed. The lines of compose are synthetic, and begin with a carriage return.
	{"testdata/present/compose", "", health.Down, "exited"},
	// Two were killed, and those lines begin with a colour.
	{"testdata/present/compose-in-colour", "", health.Down, "exited"},
	// All links of Consul were cut and have healed. Some old requests time out after that.
	{"testdata/faults/consul-all-links", "", health.Works, "n3 leads"},
	// Both followers of Consul were paused, and have written nothing since the logs begin. The requests of the leader only time out.
	{"testdata/present/followers-paused", "", health.Down, "Only 1 of 3 voters can take part"},
	// The leader of ovsdb-server was killed and started.
	{"testdata/present/ovsdb-leader-killed", ovsdbRows, health.Works, "node1, the leader, crashed or was stopped"},
	// A follower and the leader were killed.
	{"testdata/present/ovsdb-no-quorum", ovsdbRows, health.Unknown, "the majority may be gone"},
	// node3 was wiped and joined under a new id, while its old one is still a voter. The report quotes its warnings.
	{"testdata/present/ovsdb-wiped", ovsdbRows, health.Unknown, "node3 logged the warning"},
}

func checkRecorded(t *testing.T, logs, mapping string) (*report.Report, string) {
	options, err := check.NewOptions("", mapping, false)
	require.NoError(t, err)
	reports, err := check.Files([]string{logs}, options)
	require.NoError(t, err)
	require.Len(t, reports, 1)
	var summary strings.Builder
	require.NoError(t, report.Summary(&summary, reports[0], report.TextOptions{}))
	return reports[0], strings.Join(strings.Fields(summary.String()), " ")
}

func TestRecordedHealth(t *testing.T) {
	for _, c := range recordedHealths {
		t.Run(filepath.ToSlash(c.logs), func(t *testing.T) {
			r, summary := checkRecorded(t, c.logs, c.mapping)
			require.Equal(t, c.want, r.Health.Word(), summary)
			require.Contains(t, summary, c.says)
		})
	}
}

// TestEndedWriterNamesNoLeader: a follower that has ended does not know who leads now.
func TestEndedWriterNamesNoLeader(t *testing.T) {
	for what, log := range map[string]string{
		"it panics under a second id": "testdata/mistakes/etcd-cloned-folder/n2.log.gz",
		"it is removed":               "testdata/alone/etcd-removed.log.gz",
		"it has several groups":       "../samples/rabbitmq-ra/4.2-members/trace/n2.log.gz",
	} {
		t.Run(what, func(t *testing.T) {
			r, summary := checkRecorded(t, log, "")
			require.NotRegexp(t, `At the end[^,]*, \S+ (leads|follows)`, summary)
			require.Equal(t, health.Unknown, r.Health.Word())
		})
	}
}

// TestSecondGroupIsNoLoss: in these synthetic lines, an unknown program around etcd's raft starts a second group.
func TestSecondGroupIsNoLoss(t *testing.T) {
	r, summary := checkRecorded(t, "testdata/present/two-groups", "")
	require.NotEmpty(t, r.Story.Incidents)
	for _, i := range r.Story.Incidents {
		require.Equal(t, story.Suspected, i.Kind)
		require.False(t, i.Loss())
	}
	require.Contains(t, summary, "If its program runs only one Raft group")
}

// complaintsOfConsul returns synthetic logs in which the leader n1 misses n3 twice a second for ten seconds, and writes on for a while.
func complaintsOfConsul(quiet int) []file {
	line := func(tenths int, text string) string {
		return fmt.Sprintf("2026-03-02T10:%02d:%02d.%d00Z [INFO]  agent.server.raft: %s\n", tenths/600, tenths/10%60, tenths%10, text)
	}
	const refused = `failed to heartbeat to: peer=10.0.0.3:8300 error="dial tcp 10.0.0.3:8300: connect: connection refused"`
	var files []file
	for n := 1; n <= 3; n++ {
		follows := fmt.Sprintf(`entering follower state: follower="Node at 10.0.0.%d:8300 [Follower]" leader=`, n)
		files = append(files, file{name: fmt.Sprintf("n%d.log", n), lines: []string{line(0, follows)}})
	}
	leader := []string{
		line(10, `entering candidate state: node="Node at 10.0.0.1:8300 [Candidate]" term=2`),
		line(11, `entering leader state: leader="Node at 10.0.0.1:8300 [Leader]"`),
		line(12, `pipelining replication: peer="{Voter 10.0.0.2:8300 10.0.0.2:8300}"`),
		line(12, `pipelining replication: peer="{Voter 10.0.0.3:8300 10.0.0.3:8300}"`),
	}
	for tenths := 100; tenths <= 200; tenths += 5 {
		leader = append(leader, line(tenths, refused))
	}
	files[0].lines = append(append(files[0].lines, leader...), line(200+10*quiet, "starting snapshot up to: index=90"))
	return files
}

func TestComplaintsThatStopLeaveAMemberUnknown(t *testing.T) {
	for quiet, want := range map[int]health.Word{1: health.Degraded, 20: health.Degraded, 30: health.Unknown, 600: health.Unknown} {
		reports := reportsOn(t, complaintsOfConsul(quiet))
		require.Len(t, reports, 1)
		require.Equal(t, want, reports[0].Health.Word(), "after %d s", quiet)
	}
}

// TestNuRaftLeaderSaysThatAFollowerIsBack: in these synthetic logs, server 3 restarts in the same term and refuses no entry.
func TestNuRaftLeaderSaysThatAFollowerIsBack(t *testing.T) {
	line := func(second int, text string) string {
		return fmt.Sprintf("2026-03-02T10:%02d:%02d.000_000+00:00 [7f3a] [INFO] %s\t[raft_server.cxx:1, f()]\n", second/60, second%60, text)
	}
	start := func(second, id int) []string {
		return []string{line(second, "=== INIT RAFT SERVER ==="), line(second, "peer 1: DC ID 0, n1:1, voting member, 1"), fmt.Sprintf("my id: %d, voting_member\n", id)}
	}
	misses := func(from int) (lines []string) {
		for second := from; second < from+19; second++ {
			lines = append(lines, line(second, "peer (3) response error: failed to connect to peer 3, n3:1, error 111, Connection refused"))
		}
		return lines
	}
	recovers := func(second int) []string {
		return []string{line(second, "recovered from RPC failure from peer 3, 25 errors")}
	}
	votes := []string{line(2, "[BECOME FOLLOWER] term 1"), line(2, "decision: O (grant), voted_for 1, term 1")}
	leads := []string{
		line(2, "[VOTE INIT] my id 1, my role candidate, term 1, log idx 0, log term 0"), line(2, "[VOTE RESP] peer 2 (O), resp term 1"),
		line(2, "Server is elected as leader for term 1"), line(3, "declined append: peer 2, prev next log idx 2"),
	}
	for name, test := range map[string]struct {
		leader []string
		want   health.Word
	}{
		"it has only started":       {nil, health.Unknown},
		"it has answered":           {recovers(41), health.Works},
		"but before its last start": {recovers(35), health.Unknown},
		"and is missed again":       {slices.Concat(recovers(41), misses(50)), health.Degraded},
	} {
		reports := reportsOn(t, []file{
			{name: "n1.log", lines: slices.Concat(start(0, 1), leads, misses(10), test.leader)},
			{name: "n2.log", lines: slices.Concat(start(0, 2), votes)},
			{name: "n3.log", lines: slices.Concat(start(0, 3), votes, start(40, 3))},
		})
		require.Len(t, reports, 1)
		require.Equal(t, test.want, reports[0].Health.Word(), name)
	}
}

// TestCrashIsDatedByItsLastLine: a real controller of Kafka goes on with synthetic lines. It writes routine ones until the evening,
// vanishes, and fails to start the next morning.
func TestCrashIsDatedByItsLastLine(t *testing.T) {
	_, text := checkRecorded(t, "testdata/alone/kafka-vanishes.log.gz", "")
	for _, want := range []string{
		"server 1 crashed twice;", "21:38:30 Server 1 went down", "restarted at 09:00:04 (11.4 h later)", "line 190 its last line",
		"the lines do not show that it still leads",
	} {
		require.Contains(t, text, want)
	}
}
