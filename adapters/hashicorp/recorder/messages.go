package recorder

import "github.com/hashicorp/raft"

// kind has the actions of a request and its answer: when they leave, and when they arrive.
// An empty one is not written.
type kind struct{ asks, isAsked, answers, hears string }

var (
	appendEntries = kind{"AppendEntries", "HandleAppendEntriesRequest", "RespondAppendEntries", "HandleAppendEntriesResponse"}
	heartbeats    = kind{"Heartbeat", "HandleHeartbeatRequest", "RespondHeartbeat", "HandleHeartbeatResponse"}
	vote          = kind{"RequestVote", "HandleRequestVoteRequest", "RespondRequestVote", "HandleRequestVoteResponse"}
	preVote       = kind{"RequestPreVote", "HandlePreVoteRequest", "RespondPreVote", "HandlePreVoteResponse"}
	install       = kind{"SendSnapshot", "HandleInstallSnapshotRequest", "RespondInstallSnapshot", "HandleInstallSnapshotResponse"}
	timeoutNow    = kind{asks: "SendTimeoutNow", isAsked: "HandleTimeoutNow"}
)

// kindOf returns the kind of a request; nil if it is none of Raft.
func kindOf(request any) *kind {
	switch r := request.(type) {
	case *raft.AppendEntriesRequest:
		if heartbeat(r) {
			return &heartbeats
		}
		return &appendEntries
	case *raft.RequestVoteRequest:
		return &vote
	case *raft.RequestPreVoteRequest:
		return &preVote
	case *raft.InstallSnapshotRequest:
		return &install
	case *raft.TimeoutNowRequest:
		return &timeoutNow
	}
	return nil
}

// heartbeat reports whether a request has no log position, entries or commit index.
func heartbeat(r *raft.AppendEntriesRequest) bool {
	return r.PrevLogEntry == 0 && len(r.Entries) == 0 && r.LeaderCommitIndex == 0
}

// termOf returns the term of an answer.
func termOf(response any) uint64 {
	switch a := response.(type) {
	case *raft.AppendEntriesResponse:
		return a.Term
	case *raft.RequestVoteResponse:
		return a.Term
	case *raft.RequestPreVoteResponse:
		return a.Term
	case *raft.InstallSnapshotResponse:
		return a.Term
	}
	return 0
}

// request adds what a line shows of a request, the same at both ends.
func (l *line) request(request any) {
	switch r := request.(type) {
	case *raft.AppendEntriesRequest:
		l.number("term", r.Term)
		if !heartbeat(r) {
			l.number("prevLogIndex", r.PrevLogEntry)
			l.number("prevLogTerm", r.PrevLogTerm)
			l.entries(r.Entries, true)
			l.number("leaderCommit", r.LeaderCommitIndex)
		}
	case *raft.RequestVoteRequest:
		l.number("term", r.Term)
		l.number("lastLogIndex", r.LastLogIndex)
		l.number("lastLogTerm", r.LastLogTerm)
		l.flag("transfer", r.LeadershipTransfer)
	case *raft.RequestPreVoteRequest:
		l.number("term", r.Term)
		l.number("lastLogIndex", r.LastLogIndex)
		l.number("lastLogTerm", r.LastLogTerm)
	case *raft.InstallSnapshotRequest:
		l.number("term", r.Term)
		l.number("lastIncludedIndex", r.LastLogIndex)
		l.number("lastIncludedTerm", r.LastLogTerm)
	}
}

// response adds the fields of an answer. The match index comes from the request, because the answer's LastLog is from
// before the append.
func (l *line) response(request, response any) {
	switch a := response.(type) {
	case *raft.AppendEntriesResponse:
		l.number("term", a.Term)
		l.flag("success", a.Success)
		if r := request.(*raft.AppendEntriesRequest); a.Success && !heartbeat(r) {
			l.number("matchIndex", r.PrevLogEntry+uint64(len(r.Entries)))
		}
	case *raft.RequestVoteResponse:
		l.number("term", a.Term)
		l.flag("voteGranted", a.Granted)
	case *raft.RequestPreVoteResponse:
		l.number("term", a.Term)
		l.flag("voteGranted", a.Granted)
	case *raft.InstallSnapshotResponse:
		l.number("term", a.Term)
		l.flag("success", a.Success)
	}
}
