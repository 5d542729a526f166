package spec

// This file checks currentTerm (raft.tla UpdateTerm, Raft §5.1). It never falls, and it rises only by an election or by a message
// of a later term. Entering a term resets the role and the vote.

// claimTerm checks the claim that s is in a term. rule is the rule to report if the term is too low, or nil if the
// line shows the term itself.
func (m *Machine) claimTerm(s *server, term uint64, rule *Rule) {
	if s.term.is(term) { // it has just read the term back from disk
		s.term.endReadBack()
		m.decide(RestartKeepsTerm, Holds)
		return
	}
	// Widen the range only now that it matters: a pending message may explain the higher term.
	if term > s.term.Hi.N && !m.missing.roleChanges {
		s.term.upTo(s.received.highestTerm.N, s.received.highestTerm.By)
	} else if term > s.term.Hi.N {
		m.allowLaterTerms(s)
	}
	if term == s.term.Lo.N && !s.term.isUnread { // it has stayed in its term
		s.term.settle()
		s.limitAppendsTo(term)
		return
	}
	lo := s.term.Lo
	// After missing lines its term is unknown. But the term on its disk is still a lower bound, unless it was removed and wiped.
	if term < s.disk.term.N && !lo.hasLine() && !m.mayBeRemoved(s, s.lines.last) {
		lo = s.disk.term
		s.term.awaitReadBack()
	}
	if s.term.isUnread && term >= lo.N { // its first term after a restart is high enough
		m.decide(RestartKeepsTerm, m.restartOutcome(term < s.disk.crashedIn))
		m.noteForgottenTerm(s, term)
		m.noteEntriesLostWithTerm(s, term)
	}
	mayHaveLostTerm := term < lo.N && m.mayHaveRestartedUnseen(s)
	if mayHaveLostTerm {
		m.assumeRestart(s)
	}
	switch {
	case mayHaveLostTerm && term >= s.disk.term.N: // a restart without a line lost a term that nobody had seen
	case term < lo.N && !s.term.isUnread && rule != nil: // the message is wrong, but its sender stays in its term
		m.reportWrongTerm(s, term, rule)
		return
	case term < lo.N:
		m.reportLowTerm(s, term, lo)
	default:
		if b := m.breaks(TermHasCause, s, s.term.reaches(term)); b != nil {
			hi := s.term.Hi
			b.Message = sprintf("server %s entered term %d; no message that it received has a term above %d, and it began no election",
				m.Name(s.id), term, hi.N)
			if m.action.Kind == BecomeLeader {
				b.Message = sprintf("server %s became leader of term %d without an election; it was never a candidate of that term",
					m.Name(s.id), term)
			} else if m.lineIsState { // states show no messages
				b.Message = sprintf("server %s entered term %d; it began no election, and could have learnt of no term above %d",
					m.Name(s.id), term, hi.N)
			}
			m.because(b, hi.By, sprintf("term %d", hi.N))
			b.Allowed = sprintf("a term of at most %d; a pre-vote changes no term", hi.N)
			m.finish(b, sprintf("is in term %d", term), FieldTerm)
		}
	}
	if s.received.highestTerm.N >= term {
		m.noteAssumedDelivery(s, s.received.highestTerm.By)
	}
	m.enter(s, term)
}

// reportLowTerm reports a term below the current term of s, or below the term proven to be on its disk.
func (m *Machine) reportLowTerm(s *server, term uint64, lo Bound) {
	switch {
	case m.lineHasFinding:
	case !s.term.isUnread: // the invariant Term Monotonicity reports it
		m.AddFact(&Fact{Kind: TermMoved, Server: s.id, Term: term, Old: lo.N})
		m.endChecks("I06")
		m.fellFrom = lo
		m.fellAt = m.ref
	default:
		m.AddFact(&Fact{Kind: TermMoved, Server: s.id, Term: term, Old: lo.N})
		b := m.broken(RestartKeepsTerm, s)
		what := "restarted"
		if !s.term.Lo.hasLine() {
			what = "is"
		}
		b.Message = sprintf("server %s %s in term %d; it had been in term %d, and others have acted on that", m.Name(s.id), what, term, lo.N)
		if m.lineIsState { // no state shows who has heard of the term
			b.Message = sprintf("server %s %s in term %d; it had been in term %d, which a restart must keep", m.Name(s.id), what, term, lo.N)
		}
		m.because(b, lo.By, sprintf("term %d", lo.N))
		m.because(b, s.role.by, "")
		b.Allowed = sprintf("a term of at least %d", lo.N)
		b.Help = "the server must store its term before it sends it (Raft Figure 2)"
		m.finish(b, sprintf("is in term %d", term), FieldTerm)
	}
}

// reportWrongTerm reports a message whose term differs from its sender's.
func (m *Machine) reportWrongTerm(s *server, term uint64, rule *Rule) {
	if b := m.breaks(rule, s, Fails); b != nil {
		msg := &m.action.Message
		own := s.term.Lo.N
		b.Message = sprintf("server %s sent %s to %s in term %d; its own term is %d", m.Name(s.id), msg.Type, m.Name(msg.To), term, own)
		if rule == VoteInCurrentTerm {
			b.Message = sprintf("server %s granted %s its vote of term %d; its own term is %d", m.Name(s.id), m.Name(msg.To), term, own)
		} else if msg.Type == AppendEntriesResponse && msg.Success && term < own {
			b.Message = sprintf("server %s acknowledged entries of %s in term %d, which it has left; its own term is %d",
				m.Name(s.id), m.Name(msg.To), term, own)
		}
		b.Allowed = sprintf("a message of term %d", own)
		m.finish(b, sprintf("sends %s of term %d", msg.Type, term), FieldTerm, FieldMessageTerm)
	}
}

// enter replays UpdateTerm: s enters a term and drops the state of the previous one.
func (m *Machine) enter(s *server, term uint64) {
	// Close the previous term, while s.term still names it.
	m.countAcknowledgements(s)
	hadKnownTerm := s.term.Lo.hasLine()
	if hadKnownTerm && term > s.term.Lo.N && len(s.received.fromLeaders.of) > 0 {
		s.logs.replaceBy(m.logsAfterPending(s)) // until now it may have acted on what it had received
	}
	if hadKnownTerm && !s.term.isUnread && !m.lineHasFinding {
		// reportLowTerm reports a term that falls. min keeps this fact from reporting one.
		m.AddFact(&Fact{Kind: TermMoved, Server: s.id, Term: term, Old: min(s.term.Lo.N, term)})
	}
	readsBackShownTerm := s.term.isUnread && !s.term.open() // earlier lines have shown all that it did in those terms
	if !hadKnownTerm && !readsBackShownTerm {
		s.led.allowUnseen(term)
	}

	// Begin the new term.
	m.MaxTerm = max(m.MaxTerm, term)
	m.highestTerm = max(m.highestTerm, term)
	s.term.set(term, m.by)
	m.setRolesIn(s, hadKnownTerm || s.term.isUnread)
	s.tally.use(term)
	s.tally.granted.Add(s.id)
	s.signatures.enterTerm()
	s.unseen.dateBefore(0)
	m.allowDroppingUnsigned(s)
	enteredUnseen := !hadKnownTerm && !s.term.isUnread
	termlessAnswers := s.received.highestTerm.N == Any // see [Machine.receiveWithoutTerm]
	s.unseen.beginCount(enteredUnseen || termlessAnswers || m.missing.wholeMessages)
	m.setVotesIn(s, hadKnownTerm)
}

// setRolesIn sets the possible roles of s in a term that it has just entered. Without hadKnownTerm, s may have been in that term
// for long, and so may have any role.
func (m *Machine) setRolesIn(s *server, hadKnownTerm bool) {
	s.role.become(Follower, m.by)
	isBeforeStep := m.action.Before.Has != 0 && !m.showedStateBefore
	if m.by.kind() == Restart && !isBeforeStep {
		return // it has done nothing since
	}
	// It may have entered the term by campaigning. It can already lead only if its votes may have arrived unseen.
	if m.missing.roleChanges {
		s.role.leaveOpen(everyRole &^ only(Leader))
	}
	if !hadKnownTerm || s.unseen.answers && m.missing.linesOf(ShowsReceives|ShowsRole|ShowsTerm) {
		s.role.leaveOpen(everyRole)
	}
}

// setVotesIn sets the possible votes of s in a term that it has just entered: none, or any candidate that has already
// asked.
func (m *Machine) setVotesIn(s *server, hadKnownTerm bool) {
	term := s.term.Lo.N
	s.vote.cast(Nil, m.by)
	if !hadKnownTerm || s.askedUnseen(term) {
		s.vote.allowAny()
	}
	if m.missing.roleChanges {
		s.vote.allow(s.id) // it may have campaigned
	}
	for i := range s.received.fromCandidates.of {
		r := &s.received.fromCandidates.of[i]
		if r.Type != RequestVoteRequest || r.Term != term {
			continue
		}
		// If terms are not always shown, it may have entered this one long ago, with a shorter log.
		if m.missing.byDesign(ShowsTerm) || m.mayGrant(s, r) {
			s.vote.allow(r.From)
		}
	}
	if s.term.isUnread { // it restarted in this term and may have voted before
		s.term.endReadBack()
		s.vote.allowAny()
	}
	s.recallVote()
}
