package names

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestEventOf(t *testing.T) {
	for want, all := range map[string][]string{
		"Timeout": {"election timed out", "follower -> candidate", "com.acme.raft.campaign", "no heartbeat seen for a while, starting election", "got TimeoutNow, starting an election",
			"failed to receive heartbeat, starting election"},
		"BecomeLeader": {"won election with majority", "transitioning from candidate to leader", "promoted to leader"},
		"BecomeFollower": {"lease expired, stepping down in favour of b", "candidate_to_follower", "ReturnToFollowerState",
			"failed to send heartbeats, stepping down"},
		"AdvanceCommitIndex":        {"Commit index advanced to {CommitIndex}", "[ant] committing index=4"},
		"VoteAccepted":              {"granting vote to bee"},
		"VoteRejected":              {"rejecting vote: already voted"},
		"SendAppendEntriesRejected": {"send AppendEntries failure"},
		"AppendEntriesResponse":     {"AEReply"},
		"SendTimeoutNow":            {"sent MsgTimeoutNow to n2", "send_timeout_now"},
		"Truncate":                  {"deleted conflicting entries"},
		"Dismiss":                   {"waiting for leader", "starting election for shard aborted", "failed to send vote request", "SendAppendEntriesFailed", "vote granted to n3: False"},
		"Accuse":                    {"safety violation, stepping down"},
		"unknown":                   {"leader_lease_renewed", "leader: polishing", "leader for shard moved", "timeout for client request"},
	} {
		for _, name := range all {
			assert.Equal(t, want, EventOf(name).String(), name)
		}
	}
}

// TestCertainty: a name is sure only if a listed phrase accounts for each of its words and values.
func TestCertainty(t *testing.T) {
	for _, sure := range []string{
		"node_promoted_to_leader", "[n1] became leader in term 3", "NODE: 0: won the election for term 2", "elected leader", "leader_elected",
		"Stepping up as leader with term 2", "transitioning from candidate to leader", "election timed out", "starting election term=2",
		"n2 voted for n1 in term 3", "received RequestVote from n2", "recovered from disk", "committed index 7", "commit advanced to {Index}",
	} {
		assert.Equal(t, Sure, EventOf(sure).Certainty, sure)
	}
	for step, all := range map[string][]string{
		"BecomeLeader": {"needs 1 more vote to become leader", "ready to become leader", "n2 elected leader n1 at term 2", "Leader elected",
			"election won by n2", "became leader meanwhile", "became leader for g2", "won election ring=2", "[pre-vote] won election", "new leader elected",
			"received election won"},
		"Timeout":            {"Election timeout: 212ms", "starting election timer", "start_election_timer", "starting election timeout"},
		"BecomeFollower":     {"follower n2 stepped down", "sent step down", "peer stepped down"},
		"VoteAccepted":       {"vote granted by n2", "vote granted from n2", "voted for me"},
		"Recover":            {"recovering from the WAL", "restoring state"},
		"Truncate":           {"took snapshot at index: 9 and truncated 4 entries"},
		"AdvanceCommitIndex": {"invalid last applied 4, committed 3", "commit 3 < 5"},
	} {
		for _, name := range all {
			e := EventOf(name)
			assert.Equal(t, []any{step, Likely}, []any{e.String(), e.Certainty}, name)
		}
	}
}
