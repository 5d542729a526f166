package spec

import "github.com/tracecheck/tracecheck/internal/hidden"

// The line of a state may also show the request that its step has received, and the message that it has sent. This file judges that
// message by the usual guards, once the state has been replayed. The message explains no state and counts towards no majority, so a
// state that is wrong without it stays wrong. The exception is a commit index that falls, which only a request can explain. An entry that
// the step creates, applies or tells a client about is judged likewise.

// receiveBeside takes the request of a leader beside the state a, while s still is as its previous state has left it. It reports whether
// s has accepted one.
func (m *Machine) receiveBeside(s *server, a *Action) (accepts bool) {
	beside := hidden.BesideOf(a)
	if beside != nil {
		m.noteArrivalBeside(s, &beside.Arrived)
		if beside.IsWholeStep && beside.Received.Type == NoMessage && !m.missing.causesOfState { // an Append
			m.checkWritesAfterPrev(s, &beside.Entries[0], a.After.CurrentTerm, &s.logs, beside.IsBatch)
		}
	}
	if beside == nil || !beside.Received.isFromLeader() || beside.Received.Term < a.After.CurrentTerm {
		return false
	}
	r := &request{Message: beside.Received, by: m.by}
	if isRefused := beside.Sent.Type != NoMessage && !beside.Sent.Success; r.Has&MsgCommit != 0 && !isRefused {
		s.commit.fall.allow(leastCommit(&r.Message))
	}
	hasWritten := r.Entries > 0 && a.After.LastIndex == r.LogIndex+r.Entries && a.After.LastIndex != s.logs.lastShown().End
	accepts = beside.IsWholeStep && (beside.Sent.Success || hasWritten)
	if accepts && r.LogTerm != 0 && !m.missing.causesOfState {
		m.checkHadPrev(s, r)
	}
	return accepts
}

// noteArrivalBeside takes a message that s receives. If that acknowledges entries of s, its sender has promised to have stored them.
func (m *Machine) noteArrivalBeside(s *server, msg *Message) {
	isAck := msg.Type == AppendEntriesResponse && msg.Success && msg.Has&MsgMatch != 0 && msg.From != s.id
	if isAck && m.leaderOf(msg.Term) == s.id && !m.Group.Apart { // among several files, it may have followed a restart
		m.server(msg.From).stored.acknowledge(m.leaderLog(msg.Term, msg.Match), m.by)
	}
}

// hasAcknowledged reports whether a leader has got the acknowledgement of s for an entry of a log.
func (m *Machine) hasAcknowledged(s *server, log Tip, index uint64) bool {
	return index <= s.stored.acknowledged.Index && m.Lineage.Same(log, s.stored.acknowledged, index) == Holds
}

// checkHadPrev is the consistency check for a request that s has accepted since its previous state.
func (m *Machine) checkHadPrev(s *server, r *request) {
	hasPrev := s.logs.is(func(l *Log) Truth { return m.hasEntry(l, r.LogIndex, r.LogTerm) })
	if b := m.breaks(PrevMatch, s, hasPrev); b != nil {
		m.reportMissingPrev(b, s, r)
		m.finish(b, "accepts the request", FieldLastIndex, FieldMessageIndex, FieldMessageLogTerm)
	}
}

// appliesUncommitted reports whether the Apply beside the state a is beyond its commit index. That step is judged before the state,
// whose lastApplied a missing restart could explain.
func appliesUncommitted(a *Action) bool {
	beside := hidden.BesideOf(a)
	return beside != nil && Kind(beside.Step) == Apply && a.shows(HasCommit) && beside.Entries[0].Index > a.After.CommitIndex
}

// judgeBeside compares the state a with the message that is sent beside it, or with the step that is about an entry.
func (m *Machine) judgeBeside(s *server, a *Action) {
	beside := hidden.BesideOf(a)
	if beside == nil || beside.MayPrecedeSend || m.lineHasFinding {
		return
	}
	step := &Action{Kind: Kind(beside.Step), Group: a.Group, Server: a.Server, Ref: a.Ref, After: a.After, Message: beside.Sent, Entries: beside.Entries}
	if beside.Sent.Type != NoMessage {
		step.Kind = Send
	}
	if step.Kind == Apply && !step.Entries[0].HasHash && !beside.StatesFirst {
		hidden.SetBasis(step, hidden.LastOfBatch)
	}
	byState := m.by
	m.action, m.by = step, Mark{a.Ref, deedOf(step)}
	switch msg := &step.Message; {
	case msg.Type == RequestVoteRequest, msg.isFromLeader():
		m.replaySend(s, msg)
		m.claimHeldEntries(s, step)
	case step.Kind == Send:
		m.judgeAnswerOfState(s, step, &beside.Received)
	case step.Kind == ClientRequest, step.Kind == Observe: // the state has had that write, without the commands
		for i := range step.Entries {
			m.checkHoldsContents(s, &step.Entries[i])
		}
	default:
		m.judgeEntryOfState(s, step, beside)
	}
	m.action, m.by = a, byState
}

// judgeEntryOfState is for Apply, Acknowledge, Read and TakeSnapshot.
func (m *Machine) judgeEntryOfState(s *server, step *Action, beside *hidden.Beside[Message, Entry]) {
	step.Index, step.Term, step.HashedApart = step.Entries[0].Index, step.Entries[0].Term, !beside.IsAsLogged
	hidden.SetBeside(step, beside)
	defer s.restoreApplied(s.applied) // lastApplied may have run ahead of the lines of the applied entries
	if step.Kind == Apply {
		s.applied.between(0, beside.Applied, m.by)
		m.checkSkippedCommand(s, max(beside.FirstApplied, 1)-1, ApplyInOrder, "applies entry %d")
		if s.applied.forget(); beside.LeastApplied > 0 { // the step does not go beyond that index
			s.applied.between(beside.LeastApplied, beside.LeastApplied, m.by)
		}
	}
	if step.Kind == TakeSnapshot { // only the commit index bounds it
		s.applied.forget()
	}
	m.next(s, step.Kind, &step.After)
}

func (s *server) restoreApplied(was Range) { s.applied = was }

// judgeAnswerOfState is for an answer. asked is its request, if the line shows that too.
func (m *Machine) judgeAnswerOfState(s *server, send *Action, asked *Message) {
	msg := &send.Message
	mayOnlyTellTerm := msg.Type == AppendEntriesResponse && msg.Match == 0              // as etcd-io/raft does to a stale leader
	hasWaited := msg.Term < s.term.Lo.N && (asked.Type == NoMessage || mayOnlyTellTerm) // for the disk, so the state says nothing about it
	countsOwnCopy := msg.Type == AppendEntriesResponse && msg.To == s.id
	if !msg.Success || hasWaited || countsOwnCopy {
		return
	}
	if msg.Term != s.term.Lo.N {
		m.reportWrongTerm(s, msg.Term, termRule(msg))
		return
	}
	if msg.Type == AppendEntriesResponse {
		m.answerLeader(s, msg)
		return
	}
	m.checkObserverAbstains(s, send)
	g := grant{form: sentVote, candidate: msg.To, term: msg.Term, votedAt: s.vote.By.Ref}
	mayHaveGrown := g.votedAt != m.ref && m.leaderOf(msg.Term) != Nil // since an earlier line with that vote
	if asked.Has&logPlace == logPlace && !mayHaveGrown {
		g.offer = &request{Message: *asked, by: m.by}
	}
	m.handleRequestVoteRequest(s, g)
}
