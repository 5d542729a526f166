package etcdraft

import "github.com/tracecheck/tracecheck/spec"

// messageTypes has the messages that raft traces. Pre-votes, MsgTimeoutNow and
// messages that never leave a node are not traced.
var messageTypes = map[string]spec.MessageType{
	"MsgApp":           spec.AppendEntriesRequest,
	"MsgAppResp":       spec.AppendEntriesResponse,
	"MsgHeartbeat":     spec.HeartbeatRequest,
	"MsgHeartbeatResp": spec.HeartbeatResponse,
	"MsgSnap":          spec.InstallSnapshotRequest,
	"MsgVote":          spec.RequestVoteRequest,
	"MsgVoteResp":      spec.RequestVoteResponse,
}

// message fills m from a traced message. All keys are always written; which of
// them say anything depends on the type. A key that a line lacks is unknown.
func (c *cluster) message(e *event, kind spec.MessageType, m *spec.Message) {
	w := &e.message
	m.Type = kind
	m.From, m.To = c.server(e, w.from), c.server(e, w.to)
	if w.term != 0 { // zero marks a message that did not come over the network
		m.Has |= spec.MsgTerm
		m.Term = w.term
	}
	switch kind {
	case spec.AppendEntriesRequest:
		m.LogIndex, m.LogTerm, m.Entries, m.Commit = w.index, w.logTerm, w.entries, w.commit
		m.Has |= given(e.has, msgIndex, spec.MsgLogIndex) | given(e.has, msgLogTerm, spec.MsgLogTerm) |
			given(e.has, msgEntries, spec.MsgEntries) | given(e.has, msgCommit, spec.MsgCommit)
	case spec.RequestVoteRequest:
		m.LogIndex, m.LogTerm = w.index, w.logTerm
		m.Has |= given(e.has, msgIndex, spec.MsgLogIndex) | given(e.has, msgLogTerm, spec.MsgLogTerm)
	case spec.HeartbeatRequest: // index and logTerm are zero and mean nothing
		m.Commit = w.commit
		m.Has |= given(e.has, msgCommit, spec.MsgCommit)
	case spec.InstallSnapshotRequest: // entries is the index of the snapshot; its term is not shown
		m.LogIndex = w.entries
		m.Has |= given(e.has, msgEntries, spec.MsgLogIndex)
	case spec.RequestVoteResponse:
		m.Success = !w.reject
		m.Has |= given(e.has, msgReject, spec.MsgSuccess)
	case spec.AppendEntriesResponse:
		m.Success = !w.reject
		m.Has |= given(e.has, msgReject, spec.MsgSuccess)
		answer(e, m)
	}
}

// answer reads what an MsgAppResp says about the follower's log.
//
// On success, index is the last index known to match. That is the end of the request, the commit index if the request
// ends before it, or the end of the log after a snapshot. It is zero in a reply to an older term.
//
// On rejection, rejectHint is an index in the follower's log, and logTerm is the term there, or zero if the entry is
// compacted or missing.
func answer(e *event, m *spec.Message) {
	w := &e.message
	switch {
	case m.Has&spec.MsgSuccess == 0:
	case m.Success:
		m.Match = w.index
		m.Has |= given(e.has, msgIndex, spec.MsgMatch)
	case w.logTerm != 0 && e.has&msgRejectHint != 0:
		m.LogIndex, m.LogTerm = w.rejectHint, w.logTerm
		m.Has |= spec.MsgLogIndex | spec.MsgLogTerm
	}
}

// given returns field if key is among the keys of a line.
func given(has, key keys, field spec.MessageFields) spec.MessageFields {
	if has&key != 0 {
		return field
	}
	return 0
}
