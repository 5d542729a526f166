package names

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestEventOf(t *testing.T) {
	for want, all := range map[string][]string{
		"Timeout":                   {"election timed out", "follower -> candidate", "com.acme.raft.campaign", "no heartbeat seen for a while, starting election"},
		"BecomeLeader":              {"won election with majority", "transitioning from candidate to leader", "promoted to leader"},
		"BecomeFollower":            {"lease expired, stepping down in favour of b", "candidate_to_follower", "ReturnToFollowerState"},
		"AdvanceCommitIndex":        {"Commit index advanced to {CommitIndex}", "[ant] committing index=4"},
		"VoteAccepted":              {"granting vote to bee"},
		"VoteRejected":              {"rejecting vote: already voted"},
		"SendAppendEntriesRejected": {"send AppendEntries failure"},
		"AppendEntriesResponse":     {"AEReply"},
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
