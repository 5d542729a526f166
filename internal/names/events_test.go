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
		"VoteRejected":              {"rejecting vote: already voted", "vote granted to n3: False"},
		"SendAppendEntriesRejected": {"send AppendEntries failure"},
		"AppendEntriesResponse":     {"AEReply"},
		"SendTimeoutNow":            {"sent MsgTimeoutNow to n2", "send_timeout_now"},
		"Truncate":                  {"deleted conflicting entries"},
		"Dismiss":                   {"waiting for leader", "starting election for shard aborted", "failed to send vote request", "SendAppendEntriesFailed"},
		"Accuse":                    {"safety violation, stepping down"},
		"unknown":                   {"leader_lease_renewed", "leader: polishing", "leader for shard moved", "timeout for client request"},
	} {
		for _, name := range all {
			assert.Equal(t, want, EventOf(name).String(), name)
		}
	}
}

// TestCertainty: a name is sure only if nothing that the reading drops can change its meaning.
func TestCertainty(t *testing.T) {
	for _, c := range []struct{ step, sure, likely string }{
		{"Timeout", "election timeout (212ms), becoming candidate", "Election timeout: 212ms"},
		{"Timeout", "starting election for term 2, timeout: 212ms", "starting election timer"},
		{"BecomeLeader", "elected leader for term 2", "n2 elected leader n1 at term 2"},
		{"VoteAccepted", "vote granted to n2, forced: false", "vote granted by n2"},
		{"Recover", "recovered state: term=2", "recovering from the WAL"},
		{"Recover", "recovered from disk", "recovered from needing a snapshot"},
		{"Truncate", "truncating log from index 3 for catch-up", "took snapshot at index: 9 and truncated 4 entries"},
		{"AdvanceCommitIndex", "committed log index 3 with 2 acks", "invalid last applied 4, committed 3"},
	} {
		sure, likely := EventOf(c.sure), EventOf(c.likely)
		assert.Equal(t, []any{c.step, Sure}, []any{sure.String(), sure.Certainty}, c.sure)
		assert.Equal(t, []any{c.step, Likely}, []any{likely.String(), likely.Certainty}, c.likely)
	}
}

func TestMayTellOfAnother(t *testing.T) {
	isWriter := func(name string) bool { return name == "beta" }
	for _, sentence := range []string{
		"Leader elected", "Leader elected (alpha)", "alpha became leader", "Node alpha has won the election", "peer node1 became leader",
		"election won by n1", "election won: alpha",
	} {
		assert.True(t, MayTellOfAnother(sentence, isWriter), sentence)
	}
	for _, sentence := range []string{
		"leader_elected", "became leader", "beta became leader", "election won", "election won: 3 votes", "I won the election", "node became leader",
	} {
		assert.False(t, MayTellOfAnother(sentence, isWriter), sentence)
	}
}
