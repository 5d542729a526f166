package spec

// This file compares what a line shows of a log, such as "it ends at 9@4", with the logs that its server may have (see log.go). It
// keeps those that fit. If none does, log_breach.go reports why.
//
// A line may show the end of a log, which goes to [Machine.claimLog], or one entry, which goes to [Machine.claimEntryTerm]. Both
// use [Machine.tryNarrowingLogs] to drop the logs that do not fit. Throughout, term 0 means that the line does not show the term.

// claimLog checks the claim of a line about the end of the log of s.
func (m *Machine) claimLog(s *server, c *State) {
	term := c.lastTerm()
	if term >= s.term.Lo.N { // any server may have entries of earlier terms
		m.admitLastEntry(s, c, term)
	}
	if m.showsDeposedLeader(s) {
		m.keepOwnLog(s)
	}
	m.claimLogEnd(s, c.LastIndex, term, nil)
	if term == 0 && c.Has&HasLastTerm != 0 {
		m.checkLastTermZero(s, c.LastIndex, AppendNeedsRequest)
	}
	s.lines.showLog(m.ref)
	isStateOfLeader := m.lineIsState && c.Role == Leader
	switch { // all appends so far are visible now; decide which ones may follow without a line
	case c.LastIndex == 0 && m.mayBootstrap(s.term.Lo.N) && !isStateOfLeader:
		s.logs.allowAppendsIn(m.Group.Profile.BootstrapTerm) // bootstrapping appends entries without a leader
	case s.role.possible.has(Leader):
		s.logs.allowAppendsIn(s.knownTerm())
		m.compareGrowth(s, c.LastIndex)
	default:
		s.logs.stopAppending()
	}
}

// admitLastEntry checks that the last entry of s is not from a future term. Nor can a candidate have one from its own term,
// because only the winner writes those. term is that of the entry, and not below the lowest term that s may have.
func (m *Machine) admitLastEntry(s *server, c *State, term uint64) {
	switch {
	case term > s.term.Hi.N:
		m.admitEntry(s, &Entry{Index: c.LastIndex, Term: term}, 0)
	case s.role.possible == only(Candidate) && s.term.exact() && term > m.Group.Profile.BootstrapTerm:
		if m.Group.OfStates { // the same rule, worded for a trace without messages
			m.reportCandidateWithEntry(s, c)
			break
		}
		m.checkRole(s, Follower, StepDownOnAppend, "accepts the leader's entries") // so it lost the election
	}
}

// claimLogEnd checks the claim that the log of s ends with index@term; term 0 is unknown. rule is set if the claim comes
// from a vote request. If it is nil, the rules about log changes apply.
func (m *Machine) claimLogEnd(s *server, index, term uint64, rule *Rule) {
	if s.snapshot.loading {
		m.updateLoading(s, index, term)
		if s.snapshot.loading { // the line shows the log from before the snapshot
			return
		}
	}
	s.lines.showLogInTerm(s.term.Lo.N)
	// A server that has committed 7 must not show a log that ends at 6.
	if index < s.commit.Lo.N && rule == nil && !m.mayCutAsLeader(s, index) {
		m.reportCommittedCut(s, index, term)
	}
	l, one := s.logs.one()
	// The common case: the log ends where it did before.
	sameEnd := one && l.End == index && l.Base.Index == index
	if sameEnd && (term == 0 || m.lastTerm(l) == term) {
		l.ruleOutShorter()
		return
	}
	// The log has changed. Look for a possible log that ends there.
	was := *s.logs.lastShown()
	oldCount := s.logs.n
	fits := m.tryLastRequest(s, index, term)
	if !fits {
		fits = m.tryLogEnd(s, index, term)
	}
	if fits {
		// The request that brought these entries may have a send but no receipt.
		for i := 0; m.missing.oneEndOfMessages && i < len(s.received.fromLeaders.of); i++ {
			if r := &s.received.fromLeaders.of[i]; r.end() == index && r.Type == AppendEntriesRequest {
				m.noteAssumedDelivery(s, r.by)
			}
		}
		m.noteLogChange(s, &was, oldCount, index)
		return
	}
	// No possible log fits. A restart without a line could explain it, because a crash loses entries that were not written
	// yet.
	if s.role.possible != only(Leader) && m.mayHaveRestartedUnseen(s) {
		s.vote.keepDuring(func() { m.assumeRestartInTerm(s) })
		if fits := m.tryLogEnd(s, index, term); fits {
			return
		}
	}

	// Report it and continue from the log on this line. Otherwise every later line would be reported too.
	knownPart := m.reportWrongLog(s, index, term, rule)
	if term != 0 {
		knownPart = m.recordEntry(index, term)
	}
	if !knownPart.hasKnownTerm() {
		knownPart = Tip{}
	}
	s.logs.set(Log{Base: knownPart, End: index}, m.by)
}

// mayCutAsLeader reports whether a short log is left to Leader Append-Only, which reports a leader whose longer log is known. A
// leader may also log a write after it has committed later entries, because others have stored them first.
func (m *Machine) mayCutAsLeader(s *server, index uint64) bool {
	if !s.leads() {
		return false
	}
	l := s.logs.lastShown()
	isKnownLonger := s.logs.isBounded() && l.isFullyKnown() && index < l.End
	return isKnownLonger || !m.action.shows(HasLastIndex)
}

// tryLastRequest is the fast path for a log that has grown. If the last request explains index@term, it narrows the logs of
// s to that one and returns true.
func (m *Machine) tryLastRequest(s *server, index, term uint64) bool {
	l := s.logs.lastShown()
	next := &s.logs.of[1]
	// There must be exactly two logs: one before the request, and one after it that ends with index@term.
	if s.logs.n != 2 || l.End >= index || l.mayBeLonger() {
		return false
	}
	endsThere := next.End == index && next.isFullyKnown()
	if !endsThere || term != 0 && m.lastTerm(next) != term {
		return false
	}
	s.logs.set(logEndingWith(next.Base), m.by)
	m.allowLogsOnDisk(s)
	return true
}

// tryLogEnd narrows the logs of s to those that may end with index@term.
func (m *Machine) tryLogEnd(s *server, index, term uint64) bool {
	leads := s.leads()
	return m.tryNarrowingLogs(s, func(l *Log) bool { return m.tryEndingAt(l, index, term, leads) })
}

// tryEndingAt narrows l to a log that ends with index@term, and reports whether that is possible. Term 0 is unknown. A
// leader's log may have grown; leads means that the server certainly was the leader.
func (m *Machine) tryEndingAt(l *Log, index, term uint64, leads bool) bool {
	grewAsLeader := index > l.End && l.mayBeLonger()
	ledUnknownTerm := l.Led == Any || term == 0 && !leads
	switch {
	case l.End == Any && index >= l.Base.Index: // the end was unknown
		l.End = index
	case grewAsLeader && ledUnknownTerm:
		// It may have appended entries as leader, but only this line can say in which term.
		l.End = index
		if term != 0 {
			l.Base = m.recordEntry(index, term)
		}
		return true
	case grewAsLeader && (term == 0 || term == l.Led):
		// It has appended entries as leader of term Led: with Led 3, 5@2 grows to 8@3.
		*l = Log{Base: Tip{Index: index, Run: m.Lineage.Open(l.Led)}, End: index, Led: l.Led}
		return true
	case l.mayEndBefore(index) && term == l.Led && term > m.lastTerm(l):
		// It has won with less than l, and appended to that: with Led 3, a log that ended at 4@2 or 5@2 grows to 5@3.
		*l = Log{Base: m.recordEntry(index, term), End: index, Led: l.Led}
		return true
	case index < l.End && l.mayBeShorter() && index >= l.shortestEnd():
		// The line shows the log halfway through a request, or after a crash. Cut l at index.
		l.End = index
		l.ruleOutShorter()
		if index >= l.Base.Index { // only unknown entries are cut off
			break
		}
		at, ok := m.Lineage.At(l.Base, index)
		*l = (Log{Base: at, End: index})
		if !ok {
			l.Base = Tip{}
		}
	case index != l.End:
		return false
	}
	// The index fits. Now compare the term, or learn it if it was unknown.
	l.ruleOutShorter()
	if term == 0 || index == 0 {
		return true
	}
	has := m.hasEntry(l, index, term)
	if has == Unknown {
		l.Base = m.recordEntry(index, term)
	}
	return has != Fails
}

// tryNarrowingLogs narrows the logs of s to those that fit. It tries the current ones first, then those that result from handling
// pending requests late. If none fits, it changes nothing and returns false.
func (m *Machine) tryNarrowingLogs(s *server, fit func(*Log) bool) bool {
	if fits := m.tryNarrowingFrom(s, &s.logs, fit); fits {
		return true
	}
	if m.showsDeposedLeader(s) { // handling the request would have ended its term
		return false
	}
	// If this line shows the end of the log, a pending request cannot have changed that.
	afterPending := m.logsAfterPending(s)
	lineShowsEnd := s.lines.log == m.ref
	end := s.logs.lastShown().End
	return m.tryNarrowingFrom(s, &afterPending, func(l *Log) bool {
		if !lineShowsEnd {
			return fit(l)
		}
		if endsThere := m.tryEndingAt(l, end, m.action.After.lastTerm(), false); !endsThere {
			return false
		}
		fits := fit(l)
		return fits && l.End == end
	})
}

// tryNarrowingFrom sets the logs of s to the logs in from that fit, unless none does. fit may modify the log it is given.
func (m *Machine) tryNarrowingFrom(s *server, from *Logs, fit func(*Log) bool) bool {
	logs := from.all()
	areOthers := from != &s.logs || from.any
	// "Any log" is tried as one log with an unknown end, which fit can fill in.
	if from.any {
		m.open[0] = Log{End: Any}
		if s.role.possible.has(Leader) {
			m.open[0].Led = s.knownTerm()
		}
		logs = m.open[:]
	}
	anyFits, changed := s.logs.keepFitting(logs, &m.tried, fit)
	if anyFits && (changed || areOthers) {
		s.logs.cite(m.by)
		m.allowLogsOnDisk(s)
	}
	return anyFits
}

// noteLogChange counts the rules that a log change has exercised, and adds what is certain to the lineage. old is the
// first of the logs that s may have had, and oldCount is their number; 0 means any log.
func (m *Machine) noteLogChange(s *server, old *Log, oldCount int, index uint64) {
	m.logsMoved++
	l, one := s.logs.one()
	m.followConfig(s)
	switch {
	case oldCount == 0 || !one: // the log before or after the change is unknown
		m.decide(AppendNeedsRequest, Unknown)
		return
	case s.leads() && index > old.End:
		m.decide(LeaderEntryTerm, Holds)
		m.noteNewerEntry(s, index)
		m.noteGrowth(old, l, oldCount == 1)
	case s.leads(): // the rules below are for followers
	case index > old.End && l.mayBeLonger(): // it may have appended them itself as leader
		m.decide(AppendNeedsRequest, Unknown)
	case index > old.End:
		m.decide(PrevMatch, Holds)
		m.decide(AppendNeedsRequest, Holds)
	case index < old.End:
		m.decide(TruncateNeedsConflict, Holds)
		m.decide(TruncateAtConflict, Holds)
	}
	m.decide(TruncateKeepsCommitted, Is(index >= s.commit.Lo.N))
}

// noteGrowth records in the lineage that a leader's log grew from old to l.
func (m *Machine) noteGrowth(old, l *Log, oldIsCertain bool) {
	if !l.ledKnownTerm() || !l.Base.hasKnownTerm() {
		return
	}
	// These are the first entries of its term, so the term's run begins right after the old log.
	if oldIsCertain && old.isFullyKnown() && old.Base.Run != l.Base.Run {
		m.recordNextEntry(old.Base, l.Led)
	}
	r := m.Lineage.Run(l.Base.Run)
	if r.Low == 0 { // no entry of the term was known
		r.Low = l.End
	}
	r.End = max(r.End, l.End)
}

// claimEntryTerm checks the claim that s has an entry of a term at an index.
func (m *Machine) claimEntryTerm(s *server, index, term uint64, rule *Rule) {
	// The fast path: only one log is possible, and it has the entry.
	if l, one := s.logs.one(); one {
		has := m.hasEntry(l, index, term)
		wentOnAppending := has == Unknown && l.Led == term && index > l.End // as leader, since its log was last shown
		if wentOnAppending && m.lastTerm(l) == term {
			l.Base = m.recordEntry(index, term)
			l.End = index
			s.logs.cite(m.by)
			has = Holds
			m.allowLogsOnDisk(s)
		}
		if has == Holds {
			l.noteReaches(index)
			m.decide(rule, Holds)
			return
		}
	}
	truth := Holds
	if s.logs.any {
		truth = Unknown
	}
	// Drop the logs that cannot have the entry. A log that is unknown at that index learns it.
	fits := m.tryNarrowingLogs(s, func(l *Log) bool {
		t := m.hasEntry(l, index, term)
		if t == Unknown && index > l.Base.Index {
			l.Base = m.recordEntry(index, term)
			l.End = max(l.End, index)
		}
		l.noteReaches(index)
		return t != Fails
	})
	if !fits {
		m.reportWrongEntry(s, index, term, rule)
		return
	}
	m.decide(rule, truth)
	if l, one := s.logs.one(); one {
		m.Lineage.Learn(l.Base, index, term, m.ref)
	}
}
