package spec

// This file checks the messages of replication when they are sent (Raft §5.3). A leader sends only entries that it has, and no
// higher commit index than its own. A follower acknowledges only entries that match its leader's.

// claimSentSnapshot takes the last entry of a snapshot that s sends. It must be committed, and in the log of s.
func (m *Machine) claimSentSnapshot(s *server, msg *Message) {
	if msg.Has&MsgLogIndex == 0 || msg.LogIndex == 0 {
		return
	}
	m.claimRestsOnCommit(s, msg.LogIndex, SnapshotCommitted)
	if msg.Has&MsgLogTerm != 0 && msg.LogTerm != 0 {
		m.claimEntryTerm(s, msg.LogIndex, msg.LogTerm, SnapshotTerm)
	}
}

// claimSentCommit takes the leaderCommit of a request. s must have committed that much.
func (m *Machine) claimSentCommit(s *server, msg *Message) {
	if msg.Type == HeartbeatRequest && msg.To != s.id {
		m.checkHeartbeatWithinMatch(s, msg)
	}
	if m.action.shows(HasCommit) {
		m.claimRestsOnCommit(s, msg.Commit, SendsOwnCommit)
	} else { // the line shows no commit index, so infer it from leaderCommit
		m.claimCommitsAtLeast(s, msg.Commit, SendsOwnCommit)
	}
}

// claimSentEntries checks that the entries which a request names are in the log of s.
func (m *Machine) claimSentEntries(s *server, msg *Message) {
	if msg.Has&logPlace != logPlace || msg.LogIndex+msg.Entries == 0 { // the line names none
		return
	}
	claimEntry := func(index, term uint64) {
		if term > msg.Term && m.needsPendingRequest(s, index, term) {
			s.ruleOutPendingRequests() // taking one would have made it a follower in the entry's term
			m.reportWrongEntry(s, index, term, SendsOwnLog)
		}
		m.claimEntryTerm(s, index, term, SendsOwnLog)
	}
	if msg.LogIndex > 0 {
		claimEntry(msg.LogIndex, msg.LogTerm)
		if msg.LogTerm != msg.Term { // it may be the last entry before the leader's own term
			m.Lineage.Learn(Tip{msg.LogIndex + 1, m.Lineage.Find(msg.Term)}, msg.LogIndex, msg.LogTerm, m.ref)
		}
	}
	m.checkEntriesInRow(s, m.action)
	end := msg.LogIndex + msg.Entries
	if msg.Has&MsgLastTerm != 0 && msg.Entries > 0 {
		claimEntry(end, msg.LastTerm)
	}
	if truth := m.reaches(s, end); truth == Fails {
		m.reportWrongEntry(s, end, 0, SendsWithinLog)
	} else {
		m.decide(SendsWithinLog, truth)
	}
}

// reaches reports whether the log of s, a leader, reaches an index. It may have grown since a
// line has shown it, unless the current one does.
func (m *Machine) reaches(s *server, index uint64) Truth {
	switch a := m.action; {
	case a.After.Has&HasLastIndex != 0:
		return Is(index <= a.After.LastIndex)
	case a.Before.Has&HasLastIndex != 0:
		return Is(index <= a.Before.LastIndex)
	}
	return s.logs.reach(index)
}

// checkHeartbeatWithinMatch checks that a heartbeat commits no more than its receiver has acknowledged. A heartbeat has no
// prevLogIndex to protect the receiver.
func (m *Machine) checkHeartbeatWithinMatch(s *server, msg *Message) {
	// Messages without a line may have acknowledged more; see infer_unseen_requests.go.
	acknowledgedUnseen := s.unseen.answers || msg.Commit < s.unseen.newerEntry
	if acknowledgedUnseen || m.mayHaveUnseenRequest(s) || msg.Has&MsgLogIndex != 0 {
		return
	}
	match := s.tally.acknowledged(msg.To).Hi
	if b := m.breaks(SendsOwnCommit, s, Is(msg.Commit <= match.N)); b != nil {
		b.Message = sprintf("leader %s told %s in a heartbeat that %d is committed; %s has acknowledged %d",
			m.Name(s.id), m.Name(msg.To), m.written(msg.Commit), m.Name(msg.To), m.written(match.N))
		m.because(b, match.By, sprintf("matchIndex of %s is %d", m.Name(msg.To), m.written(match.N)))
		b.Allowed = sprintf("a leaderCommit of at most %d", m.written(match.N))
		m.finish(b, sprintf("sends leaderCommit %d", m.written(msg.Commit)), FieldMessageCommit)
	}
}

// answerLeader checks a follower's acknowledgement or refusal against its log.
func (m *Machine) answerLeader(s *server, msg *Message) {
	switch {
	case msg.Has&MsgSuccess == 0: // the line does not show the result
		return
	case !msg.Success:
		// A refusal may name one of the follower's entries, to help the leader find the conflict.
		if msg.Has&logPlace == logPlace && msg.LogTerm != 0 {
			m.claimEntryTerm(s, msg.LogIndex, msg.LogTerm, ConflictRemoved)
		}
		s.received.fromLeaders.dropIf(func(r *request) bool { return m.isFinishedByRefusal(s, r) })
		return
	case m.Group.WholeRun && msg.Has&MsgMatch != 0 && m.action.After.Role == Candidate: // even a heartbeat ends a candidacy
	case msg.Has&MsgMatch == 0 || msg.Match == 0 || msg.To == s.id: // nothing is acknowledged, or the leader acknowledges its own write
		return
	}
	if s.role.shown != PreCandidate { // the answer may have waited for the disk, and a pre-vote changes nothing
		m.checkRole(s, Follower, StepDownOnAppend, "accepts entries")
	}
	s.role.infer(Follower, m.by)
	m.claimAcknowledgedLog(s, msg)
}

// isFinishedByRefusal reports whether s can no longer handle r, since the current line shows both that request and its refusal.
func (m *Machine) isFinishedByRefusal(s *server, r *request) bool {
	switch {
	case r.by.Ref != m.ref:
		return false
	case m.missing.impliedMessages: // an event is a whole handler
		return true
	case m.missing.oneEndOfMessages: // a second copy may arrive without a line
		return false
	}
	return m.reaches(s, r.LogIndex) == Fails // otherwise a later line may remove the conflicting entries
}

// claimAcknowledgedLog checks that s has what it acknowledges. Acknowledging 7 in term 3 claims that s has the log of the leader
// of term 3, up to entry 7.
func (m *Machine) claimAcknowledgedLog(s *server, msg *Message) {
	acked := m.leaderLog(msg.Term, msg.Match)
	if l, one := s.logs.one(); one && m.hasPrefix(l, acked) == Holds {
		l.noteReaches(acked.Index)
		m.decide(AckMatchesLog, Holds)
		return
	}
	// With several logs and a known entry, a request has just brought that entry. That is the usual case, and the test is slow.
	mayBeOpen := s.logs.hasOne() || !acked.hasKnownTerm()
	if mayBeOpen && s.logs.is(func(l *Log) Truth { return m.hasPrefix(l, acked) }) == Unknown { // the request may still reveal a mismatch
		m.checkAcceptsAfterPrev(s, msg)
	}
	// Drop the logs that contradict the claim. Those that were unknown so far learn it.
	truth := Holds
	fits := m.tryNarrowingLogs(s, func(l *Log) bool {
		hasAcked := m.hasPrefix(l, acked)
		if hasAcked == Unknown {
			truth = Unknown
			if acked.hasKnownTerm() {
				l.Base = acked
				l.End = max(l.End, acked.Index)
			}
		}
		l.noteReaches(acked.Index)
		return hasAcked != Fails
	})
	if b := m.breaks(AckMatchesLog, s, truth.And(Is(fits))); b != nil {
		b.Message = sprintf("server %s told leader %s of term %d that it holds the log up to %s; its own %s",
			m.Name(s.id), m.Name(msg.To), msg.Term, m.TipText(acked), m.hasAt(s, acked.Index))
		m.becauseSent(b, s.received.fromLeaders.last(AppendEntriesRequest, Nil, 0))
		b.Allowed = "acknowledging only entries that match the leader's log"
		m.finish(b, sprintf("acknowledges %d", m.written(msg.Match)), FieldLastIndex, FieldMessageIndex, FieldMessageResult)
	}
}
