package story_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/spec"
)

// The recordings are of real etcd, Vault and NATS. The lines that the tests add are synthetic.

func healthAfter(t *testing.T, log file, more ...string) health.Word {
	log.lines = slices.Concat(log.lines, more)
	return reportsOn(t, []file{log})[0].Health.Word()
}

// TestAStartIsNoReturn: the new process of n1 waits for its locked database.
func TestAStartIsNoReturn(t *testing.T) {
	const (
		ofN1     = `[pod/n1/etcd] {"level":"info","ts":"2027-01-01T02:50:21.000000Z","msg":`
		starts   = ofN1 + `"2b743fb14d4ff780 became follower at term 2"}`
		connects = ofN1 + `"peer became active","peer-id":"d348e620e6510991"}`
		follows  = ofN1 + `"raft.node: 2b743fb14d4ff780 elected leader d348e620e6510991 at term 2"}`
	)
	pods := read(t, "testdata/present/locked-database.log.gz")
	require.Equal(t, health.Unknown, healthAfter(t, pods))
	require.Equal(t, health.Unknown, healthAfter(t, pods, starts, connects))
	require.Equal(t, health.Works, healthAfter(t, pods, starts, connects, follows))
}

// TestAStartEndsNoOutage: the servers of a real Vault have restarted, and elect their next leader 7 s after these lines.
func TestAStartEndsNoOutage(t *testing.T) {
	logs := logsOfThree(t, "restarted-vault")
	require.Equal(t, health.Down, reportsOn(t, logs)[0].Health.Word())

	logs[1].lines = append(logs[1].lines,
		`2026-12-25T21:46:26.762Z [INFO]  storage.raft: entering candidate state: node="Node at 127.0.0.12:8201 [Candidate]" term=4`,
		`2026-12-25T21:46:26.931Z [INFO]  storage.raft: election won: term=4 tally=2`,
		`2026-12-25T21:46:26.931Z [INFO]  storage.raft: entering leader state: leader="Node at 127.0.0.12:8201 [Leader]"`,
	)
	require.Equal(t, health.Unknown, reportsOn(t, logs)[0].Health.Word(), "nobody is seen to follow")
}

func logsOfThree(t *testing.T, folder string) (logs []file) {
	for _, server := range []string{"n1", "n2", "n3"} {
		logs = append(logs, read(t, "testdata/present/"+folder+"/"+server+".log.gz"))
	}
	return logs
}

// TestARouteIsNoReturn: n3 of NATS has restarted and connected to its peers, and has no contact with a leader yet.
func TestARouteIsNoReturn(t *testing.T) {
	logs := logsOfThree(t, "nats-connects")
	require.Equal(t, health.Unknown, reportsOn(t, logs)[0].Health.Word())
	logs[2].lines = append(logs[2].lines, "[72] 2026/12/25 21:29:27.047549 [INF] JetStream cluster new metadata leader: n2/c1")
	require.Equal(t, health.Works, reportsOn(t, logs)[0].Health.Word())
}

// TestAStartEndsNoOutageOfGroups: n1 of NATS has restarted. n3 was left alone, and has said that its own stream has no quorum.
func TestAStartEndsNoOutageOfGroups(t *testing.T) {
	logs := logsOfThree(t, "nats-stalled")
	require.Equal(t, health.Down, reportsOn(t, logs)[0].Health.Word())
	logs[2].lines = append(logs[2].lines, "[14167] 2026/12/30 18:15:16.256823 [INF] JetStream cluster new stream leader for '$G > orders'")
	require.Equal(t, health.Degraded, reportsOn(t, logs)[0].Health.Word())
}

func TestAMessageEndsAnAbsenceOnceTheComplaintsStop(t *testing.T) {
	const (
		complains = `{"level":"warn","ts":"2027-01-01T02:52:13.000000Z","msg":"prober detected unhealthy status","remote-peer-id":"2b743fb14d4ff780","error":"i/o timeout"}`
		hears     = `{"level":"info","ts":"2027-01-01T02:52:16.000000Z","msg":"61cebcbddbaf3d8d [logterm: 3, index: 31, vote: 0] rejected MsgPreVote from 2b743fb14d4ff780 [logterm: 2, index: 22] at term 3"}`
	)
	leader := read(t, "testdata/present/healed-cut.log.gz")
	require.Equal(t, health.Unknown, healthAfter(t, leader))
	require.Equal(t, health.Degraded, healthAfter(t, leader, complains, hears), "a cut in one direction")
}

// TestAFollowedPeerWasNotAway: n2 misses n4 from 12:48:40 on, and follows it at 12:48:59.
func TestAFollowedPeerWasNotAway(t *testing.T) {
	_, summary := checkRecorded(t, "testdata/present/followed-peer.log.gz", "")
	require.Contains(t, summary, "n4 has been out of reach since 12:48:59")
}

func TestAGroupWithoutQuorum(t *testing.T) {
	line := func(server, second int, text string) string {
		return fmt.Sprintf("[pod/nats-%d/nats] [7] 2024/03/05 09:20:%02d.000000 %s", server, second, text)
	}
	const (
		leads  = "[INF] JetStream cluster new stream leader for '$G > EVENTS'"
		stalls = "[WRN] JetStream cluster stream '$G > EVENTS' has NO quorum, stalled."
	)
	pods := file{"pods.log", []string{
		line(0, 1, "[INF] JetStream cluster new stream leader for '$G > ORDERS'"),
		line(1, 2, "[INF] 10.1.0.7:41022 - rid:31 - Route connection created"),
		line(2, 3, "[INF] Self is new JetStream cluster metadata leader"),
	}}
	require.Equal(t, health.Unknown, healthAfter(t, pods, line(0, 5, stalls)))
	require.Equal(t, health.Unknown, healthAfter(t, pods, line(0, 4, leads), line(0, 5, stalls)))
	require.Equal(t, health.Works, healthAfter(t, pods, line(1, 4, leads), line(0, 5, stalls)))
	require.Equal(t, health.Works, healthAfter(t, pods, line(0, 5, stalls), line(0, 9, leads)))
	require.Equal(t, health.Unknown, healthAfter(t, pods, line(1, 4, leads), line(0, 45, stalls)), "long after the election")
	until := func(minute string, lines ...string) health.Word {
		var files []file
		for server := range 3 {
			own := slices.DeleteFunc(slices.Concat(pods.lines, lines), func(l string) bool { return !strings.HasPrefix(l, line(server, 0, "")[:12]) })
			last := strings.Replace(line(server, 0, "[INF] Reloaded server configuration"), "09:20", minute, 1)
			files = append(files, file{fmt.Sprint("nats-", server, ".log"), append(own, last)})
		}
		return reportsOn(t, files)[0].Health.Word()
	}
	require.Equal(t, health.Works, until("09:22", line(1, 4, leads), line(0, 45, stalls)), "it has stopped")
	require.Equal(t, health.Unknown, until("09:22", line(0, 4, leads), line(0, 5, stalls)))
	require.Equal(t, health.Works, until("09:40", line(0, 4, leads), line(0, 5, stalls)), "a stalled group would have said so again")
	for second := 10; second < 60; second += 4 {
		pods.lines = append(pods.lines, line(second%3, second, stalls))
	}
	require.Equal(t, health.Unknown, healthAfter(t, pods), "one stream takes no cluster down")
}

func TestATermRisesFromTheFirstKnownOne(t *testing.T) {
	_, summary := checkRecorded(t, "testdata/present/synthetic-campaigns.log.gz", "")
	require.Contains(t, summary, "rose from 8119 to 8123", "each line names the term that it proposes")
}

// TestALeaderShowsAReturnInEachLayout: no other line need show that a restarted follower of hashicorp/raft is back.
func TestALeaderShowsAReturnInEachLayout(t *testing.T) {
	for _, line := range []string{
		`[INFO] raft: pipelining replication to peer {Voter n1 10.0.0.1:8300}`,
		`{"@level":"info","@message":"pipelining replication","@module":"raft","peer":{"Suffrage":0,"ID":"n1","Address":"10.0.0.1:8300"}}`,
	} {
		_, note := new(adapters.Listener).Hear([]byte(line))
		require.Equal(t, spec.Replicates, note.Kind, line)
		require.Equal(t, "10.0.0.1:8300", note.Other, line)
	}
}
