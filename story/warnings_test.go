package story_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/health"
)

// lastWarnings returns the last n warnings and errors of each log in a recording of hashicorp/raft. They do not name their writer,
// and show no election.
func lastWarnings(t *testing.T, truthFile string, n int) []file {
	isRoutine := func(line string) bool { return !strings.Contains(line, "[WARN]") && !strings.Contains(line, "[ERROR]") }
	logs := logsBeside(t, truthFile)
	for k := range logs {
		lines := slices.DeleteFunc(logs[k].lines, isRoutine)
		logs[k].lines = lines[max(0, len(lines)-n):]
	}
	return logs
}

// TestRefusingAVoteShowsALeader: n1 was cut off. n3 missed it, and then rejected its pre-votes because n2 led.
func TestRefusingAVoteShowsALeader(t *testing.T) {
	logs := lastWarnings(t, "../samples/hashicorp/nomad-1.11-healthy-debug/truth.txt", 40)
	require.Equal(t, health.Unknown, reportsOn(t, logs)[0].Health.Word())
	require.NotContains(t, summaryOf(t, logs), "n3 has had no leader")

	for _, second := range []string{"39", "41", "43"} {
		logs[2].lines = append(logs[2].lines, "2026-12-26T02:53:"+second+".500Z [WARN]  nomad.raft: Election timeout reached, restarting election")
	}
	require.Contains(t, summaryOf(t, logs), "n3 has had no leader")
}

// TestOneFaultUnderTwoNames: n3 is cut off, and the leader n2 misses it as 127.0.0.13. The log of n3 names both other addresses.
func TestOneFaultUnderTwoNames(t *testing.T) {
	logs := lastWarnings(t, "testdata/recordings/nomad-faults/truth.txt", 14)
	require.Equal(t, []outcome{{health.Degraded, 0}}, outcomesIn(reportsOn(t, logs)))

	// If n3 misses 127.0.0.13 too, they are two servers.
	otherPeer := strings.NewReplacer("127.0.0.11", "127.0.0.13", "ee4d1703-ea9c-0b41-6675-c8eeda080df7", "506b4cc4-05e2-27a3-9b5e-ea646935222a")
	for k, line := range logs[2].lines {
		logs[2].lines[k] = otherPeer.Replace(line)
	}
	require.Contains(t, summaryOf(t, logs), "what is wrong with n3 and 127.0.0.13:4647")
}

// TestFormerLeaderIsNotItsSuccessor: n1 led and was restarted. Then n1 and n2 both name 127.0.0.12 as the leader, but only n2 goes on
// to write lines that only a leader writes.
func TestFormerLeaderIsNotItsSuccessor(t *testing.T) {
	summary := summaryOf(t, lastWarnings(t, "testdata/recordings/nomad-faults/truth.txt", 14))
	require.NotContains(t, summary, "is the log of n1")
	require.Contains(t, summary, "is the log of n2 (the lines call it 127.0.0.12:4647)")
}

// TestLeaderThatNamesItself: a sitting leader of real Consul rejects a vote after its last leader's line, and no other log fits.
func TestLeaderThatNamesItself(t *testing.T) {
	warning := func(second, text string) string {
		return "2026-12-26T12:40:" + second + "Z [WARN]  agent.server.raft: " + text
	}
	logs := []file{
		{"n1.log", []string{
			warning("06.870", "failed to contact: server-id=8a1f03e8-974d-2f5e-8dcd-8aaacf63ff9f time=2.004767767s"),
			warning("07.804", "rejecting vote request since we have a leader: from=127.0.0.12:8300 leader=127.0.0.11:8300"),
		}},
		{"n2.log", []string{warning("07.783", "heartbeat timeout reached, starting election: last-leader=127.0.0.11:8300")}},
	}
	require.Contains(t, summaryOf(t, logs), "is the log of n1 (the lines call it 127.0.0.11:8300)")
}
