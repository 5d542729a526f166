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

func TestIsPassiveWin(t *testing.T) {
	for sentence, is := range map[string]bool{
		"Leader elected": true, "Leader elected (alpha)": true, "election won by n#": true, "election won: alpha": true,
		"leader_elected": false, "election won": false, "election won: # votes": false, "elected leader for term #": false,
	} {
		assert.Equal(t, is, IsPassiveWin(sentence), sentence)
	}
}

func TestSubjectIn(t *testing.T) {
	for sentence, subject := range map[string]string{
		"alpha became leader": "alpha", "Node alpha has won the election": "alpha", "peer node1 became leader": "node1",
		"learned that n1 stepped down": "n1", "Node 2 committed entry 3": "2", "commit advanced, follower n2 applied it": "n2",

		"became leader": "", "I won the election": "", "node became leader": "", "entry 3 committed": "", "index=3 applied": "",
		"[raft-0] became leader": "", "raft0: became leader": "", "n1 - stepped down": "",
		"vote request to n2 failed": "", "vote request from node 2 rejected": "",
	} {
		assert.Equal(t, subject, SubjectIn(sentence), sentence)
	}
}
