package spec

// This file checks a request for a vote or a pre-vote: it must offer the last entry of its sender's own log (raft.tla RequestVote,
// Raft §5.4.1).

// claimOfferedLog takes the end of the log in a request for a vote.
func (m *Machine) claimOfferedLog(s *server, msg *Message) {
	// An empty log offered as 0@5 would beat 9@4. A term no higher than the first entry's does no harm.
	outranksWithoutEntries := msg.LogIndex == 0 && msg.LogTerm > max(m.Group.Profile.BootstrapTerm, 1)
	if outranksWithoutEntries && s.logs.reach(1) == Fails { // the log must be known to be empty: one that counts from 0 looks the same
		m.reportEmptyLogWithTerm(s, msg)
		return
	}
	// A pending request may hold the offered entry. But if that is of the election's term or later, taking it would have made s a
	// follower there, so that request is no excuse.
	if msg.LogTerm >= msg.Term && m.needsPendingRequest(s, msg.LogIndex, msg.LogTerm) {
		s.ruleOutPendingRequests()
		m.reportWrongLog(s, msg.LogIndex, msg.LogTerm, CandidateOffersOwnLog)
	}
	m.claimLogEnd(s, msg.LogIndex, msg.LogTerm, CandidateOffersOwnLog)
	if msg.LogTerm == 0 {
		m.checkLastTermZero(s, msg.LogIndex, CandidateOffersOwnLog)
	}
	s.logs.stopAppending() // it is no longer a leader
	// Count the rule as exercised, also where the log is unchanged and nothing above has decided it.
	m.decide(CandidateOffersOwnLog, Holds)
}

// reportEmptyLogWithTerm reports a vote request that gives an empty log a term, with which it would outrank real entries.
func (m *Machine) reportEmptyLogWithTerm(s *server, msg *Message) {
	if b := m.breaks(CandidateOffersOwnLog, s, Fails); b != nil {
		b.Message = sprintf("server %s asked %s for its vote with a last entry of term %d; its log is empty",
			m.Name(s.id), m.Name(msg.To), msg.LogTerm)
		b.Allowed = "lastLogTerm 0"
		m.finish(b, "asks for a vote", FieldLastIndex, FieldMessageIndex, FieldMessageLogTerm)
	}
}

// checkPreVoteRequest checks the log that a request for a pre-vote offers. The request may be older than its line, so it
// narrows nothing.
func (m *Machine) checkPreVoteRequest(s *server, msg *Message) {
	if msg.Has&logPlace != logPlace || m.Group.Profile.SignedCommits || s.snapshot.loading {
		return
	}
	logs := s.logs
	if s.lines.log != m.ref { // it may have handled a request since
		logs = m.logsAfterPending(s)
	}
	mayBeOld := m.Group.Profile.SendsAfterStepDown || m.missing.linesOf(ShowsRestart) // it may have been built from an earlier log
	truth := logs.is(func(l *Log) Truth {
		if !l.exact() {
			return Unknown
		}
		// An old request is an excuse only if it offers less: a log that s had before is not more up to date than its present one.
		last := m.lastTerm(l)
		hasOlderTerm := msg.LogTerm < last && s.role.shown != PreCandidate
		mayBePrefix := msg.LogIndex < l.End && m.hasEntry(l, msg.LogIndex, msg.LogTerm) != Fails
		behind := hasOlderTerm || mayBePrefix
		isCurrent := msg.LogIndex == l.End && (msg.LogTerm == last || l.End == 0)
		return Is(isCurrent).unless(mayBeOld && behind)
	})
	if b := m.breaks(CandidateOffersOwnLog, s, truth); b != nil {
		own := m.logsText(&s.logs)
		b.Message = sprintf("server %s asked %s for a pre-vote with a log that ends at %s; its own ends at %s",
			m.Name(s.id), m.Name(msg.To), m.position(msg.LogIndex, msg.LogTerm), own)
		b.Allowed = "a request with " + own
		m.finish(b, "asks for a pre-vote", FieldLastIndex, FieldMessageIndex, FieldMessageLogTerm)
	}
}
