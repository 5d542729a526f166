package spec

// This file explains a log that its server cannot have. log_compare.go has found that; here we pick the rule that was broken, and
// the request that led to it.

// reportWrongLog reports a last entry, index@term, that s cannot have. rule is set for a vote request, and nil if it must be picked
// here. If s wrongly accepted or removed entries, the result is the part of its log that is still known.
func (m *Machine) reportWrongLog(s *server, index, term uint64, rule *Rule) (knownPart Tip) {
	cutAtIndex, _ := m.Lineage.At(s.logs.lastShown().Base, index)
	if m.lineHasFinding {
		return cutAtIndex
	}
	last := m.position(index, term)
	l := s.logs.lastShown()
	var r *request
	if rule == nil {
		canCompare := l.isFullyKnown() || l.End == Any && l.Base.hasKnownTerm() && term != 0
		if s.leads() && canCompare && index <= l.Base.Index { // a leader has removed or replaced entries
			m.noteLeaderCut(s, m.heldBeyond(l, index), index, term)
			return cutAtIndex
		}
		rule, r = m.logRule(s, l, index)
	}
	b := m.broken(rule, s)
	m.becauseSent(b, r)
	// Work out how much of the old log is left.
	switch rule {
	case PrevMatch:
		if at, known := m.Lineage.At(l.Base, r.LogIndex); known { // in the leader's log, the accepted entries follow another one
			term, _ := m.Lineage.Term(m.leaderLog(r.Term, r.LogIndex+1))
			m.noteDivergence(s.id, r.LogIndex+1, term, at)
		}
		knownPart, _ = m.Lineage.At(l.Base, min(r.LogIndex, l.Base.Index)) // it still has what it had before those entries
	case TruncateNeedsConflict, TruncateAtConflict:
		knownPart = cutAtIndex
	}
	m.logMessage(b, s, r, last)
	if rule == LeaderEntryTerm && s.term.is(term) && index > l.End { // the term is right, so the step is at fault
		b.Message = sprintf("the log of leader %s grew to %s in a step that appends nothing; it ended at %s", m.Name(s.id), last, m.logText(l))
		b.Allowed = "a log that ends at " + m.logsText(&s.logs)
		b.Help = "if it has appended that entry before this step, write the line of its ClientRequest first"
	}
	fields := []Field{FieldLastIndex, FieldLastTerm, FieldMessageIndex, FieldMessageLogTerm}
	if rule == LeaderEntryTerm {
		fields = []Field{FieldTerm, FieldLastIndex, FieldLastTerm}
	}
	m.finish(b, sprintf("shows a log that ends at %s", last), fields...)
	return knownPart
}

// checkLastTermZero checks a line that gives the last entry of s the term 0. Elsewhere that stands for an unknown term. It
// is wrong if an earlier line has shown the term of that entry.
func (m *Machine) checkLastTermZero(s *server, index uint64, rule *Rule) {
	hasLastTerm := func(l *Log) Truth { return Is(l.isFullyKnown() && m.lastTerm(l) != 0) }
	if index == 0 || m.lineHasFinding || s.logs.is(hasLastTerm) != Holds {
		return
	}
	b := m.broken(rule, s)
	own := m.logsText(&s.logs)
	b.Message = sprintf("server %s gives its last entry, %d, the term 0; its log ends at %s", m.Name(s.id), m.written(index), own)
	b.Allowed = "a log that ends at " + own
	b.Help = "after a snapshot, the last term of an empty log is the snapshot's; if the recorder does not know the term, leave the key out"
	m.because(b, s.snapshot.by, "log "+m.TipText(s.snapshot.tip))
	m.finish(b, sprintf("shows a log that ends at %d@0", m.written(index)), FieldLastIndex, FieldLastTerm, FieldMessageLogTerm)
}

// heldBeyond returns the last entry that l holds for certain, if that comes after an index. Otherwise it returns the last known one.
func (m *Machine) heldBeyond(l *Log, index uint64) Tip {
	if l.mayBeShorter() && index < l.shortestEnd() {
		if held, isKnown := m.Lineage.At(l.Base, l.shortestEnd()); isKnown {
			return held
		}
	}
	return l.Base
}

// noteLeaderCut records the fact that a leader changed what was in its log. The invariant
// Leader Append-Only reports it.
func (m *Machine) noteLeaderCut(s *server, old Tip, index, term uint64) {
	now, ok := m.Lineage.At(old, index)
	if term != 0 && (!ok || m.Lineage.HasTerm(old, index, term) != Holds) { // the entry at index was replaced
		now = m.recordEntry(index, term)
	}
	m.AddFact(&Fact{Kind: LogMoved, Server: s.id, Term: s.term.Lo.N, OldTip: old, Tip: now})
	m.endChecks("I02")
}

// logRule returns the rule that a change from l to a log that ends at index breaks, and the request that best
// explains the change.
func (m *Machine) logRule(s *server, l *Log, index uint64) (*Rule, *request) {
	switch {
	case s.leads():
		return LeaderEntryTerm, nil
	case s.lines.log < s.lines.start && index <= l.End: // the log has not been shown since the restart
		return RestartKeepsLog, nil
	}
	// Look for a request that s has handled wrongly, newest first.
	for i := len(s.received.fromLeaders.of) - 1; i >= 0; i-- {
		r := &s.received.fromLeaders.of[i]
		if r.Type != AppendEntriesRequest || r.Term < s.term.Lo.N {
			continue
		}
		mustRefuse := m.hasEntry(l, r.LogIndex, r.LogTerm) == Fails
		switch {
		case mustRefuse && index > r.LogIndex && index <= r.end(): // it took entries that it had to refuse
			return PrevMatch, r
		case !mustRefuse && index <= l.End && m.conflicts(l, m.leaderLog(r.Term, r.end())): // it had to truncate, but not there
			return TruncateAtConflict, r
		}
	}
	if index < l.End {
		return TruncateNeedsConflict, s.received.fromLeaders.last(AppendEntriesRequest, Nil, 0)
	}
	return AppendNeedsRequest, nil
}

// conflicts reports whether l and the log that ends with t differ at an index that both have.
func (m *Machine) conflicts(l *Log, t Tip) bool {
	return m.Lineage.Same(l.Base, t, min(l.Base.Index, t.Index)) == Fails
}

// logMessage writes what is wrong with a log that ends with last.
func (m *Machine) logMessage(b *Breach, s *server, r *request, last string) {
	name := m.Name(s.id)
	had := m.logText(s.logs.lastShown())
	possible := m.logsText(&s.logs)
	b.Allowed = "a log that ends at " + possible
	switch b.Rule {
	case CandidateOffersOwnLog:
		b.Message = sprintf("server %s asked for votes with a log that ends at %s; its own ends at %s", name, last, possible)
		b.Allowed = "a request with " + possible
	case LeaderEntryTerm:
		b.Message = sprintf("leader %s of term %d shows a new last entry %s; a leader's new entries have its own term", name, s.term.Lo.N, last)
		b.Allowed = sprintf("an entry of term %d", s.term.Lo.N)
	case RestartKeepsLog:
		b.Message = sprintf("the log of server %s ends at %s after a restart; it had %s", name, last, had)
		if proof := s.disk.proof; proof.Index != 0 && proof.Index < s.logs.lastShown().End { // that end is only the one on this line
			b.Message = sprintf("the log of server %s ends at %s after a restart; it had stored %s", name, last, m.TipText(proof))
			b.Allowed = "a log that has " + m.TipText(proof)
		}
		m.because(b, s.disk.proofBy, "log "+m.TipText(s.disk.proof))
	case PrevMatch:
		b.Message = sprintf("server %s accepted entries that follow %s, and its log now ends at %s; before, it ended at %s and did not have that entry",
			name, m.position(r.LogIndex, r.LogTerm), last, had)
		b.Allowed = sprintf("%s → %s reject", name, m.Name(r.From))
	case TruncateAtConflict:
		b.Message = sprintf("server %s changed its log from %s to %s; it must truncate at the first conflict with its leader's entries, which end at %d",
			name, had, last, m.written(r.end()))
	case TruncateNeedsConflict:
		b.Message = sprintf("server %s shortened its log from %s to %s; no entry that its leader sent conflicts with one of its own",
			name, had, last)
		b.Help = "it may be truncating at the end of every request instead of at the first conflict; a late request then removes entries"
	default:
		b.Message = sprintf("the log of server %s, %s, went from %s to %s; no request of term %d brought such entries",
			name, s.role.shown, had, last, s.term.Lo.N)
		if m.lineIsState { // states do not show who has sent what
			b.Message = sprintf("the log of server %s, %s, went from %s to %s; no leader of term %d has shown such entries",
				name, s.role.shown, had, last, s.term.Lo.N)
		}
	}
}

// reportCommittedCut reports a log that lost what its server knew to be committed.
func (m *Machine) reportCommittedCut(s *server, index, term uint64) {
	if b := m.breaks(TruncateKeepsCommitted, s, Fails); b != nil {
		b.Message = sprintf("server %s changed its log from %s to %s; everything up to %d was committed",
			m.Name(s.id), m.logText(s.logs.lastShown()), m.position(index, term), m.written(s.commit.Lo.N))
		if l := s.logs.lastShown(); s.logs.any || l.End == Any || l.End <= index { // no longer log is known that the message could name
			b.Message = sprintf("the log of server %s ends at %s; everything up to %d was committed",
				m.Name(s.id), m.position(index, term), m.written(s.commit.Lo.N))
		}
		b.Allowed = sprintf("removing entries after %d only", m.written(s.commit.Lo.N))
		m.finish(b, sprintf("shows a log that ends at %d", m.written(index)), FieldLastIndex, FieldCommit)
	}
}

// reportWrongEntry reports a line that names an entry which s cannot have.
func (m *Machine) reportWrongEntry(s *server, index, term uint64, rule *Rule) {
	b := m.breaks(rule, s, Fails)
	if b == nil {
		return
	}
	msg := &m.action.Message
	own := m.hasAt(s, index)
	fields := []Field{FieldLastIndex, FieldMessageIndex, FieldMessageLogTerm, FieldEntryIndex, FieldEntryTerm}
	switch rule {
	case SendsWithinLog:
		b.Message = sprintf("leader %s sent %s entries up to %d; its own log %s", m.Name(s.id), m.Name(msg.To), m.written(index), own)
	case ConflictRemoved:
		b.Message = sprintf("server %s says that its entry %d has term %d; according to its earlier answers, its log %s, so it kept an entry that conflicts with its leader's",
			m.Name(s.id), m.written(index), term, own)
		m.because(b, s.disk.proofBy, "log "+m.TipText(s.disk.proof))
		m.noteKeptConflict(s, index)
	case ApplyOwnLog:
		b.Message = sprintf("server %s applied entry %d@%d; its log %s", m.Name(s.id), m.written(index), term, own)
	case AckImpliesCommitted:
		b.Message = sprintf("server %s told a client that entry %d@%d is committed; its log %s", m.Name(s.id), m.written(index), term, own)
	case AppendNeedsRequest:
		b.Message = sprintf("server %s shows entry %d@%d; its log %s", m.Name(s.id), m.written(index), term, own)
	case SnapshotTerm:
		b.Message = sprintf("server %s took a snapshot that ends at %d@%d; its log %s", m.Name(s.id), m.written(index), term, own)
		fields = []Field{FieldLastIndex, FieldSnapshotIndex, FieldSnapshotTerm}
		if m.action.Kind == Send {
			b.Message = sprintf("leader %s sent %s a snapshot that ends at %d@%d; its log %s",
				m.Name(s.id), m.Name(msg.To), m.written(index), term, own)
			fields = []Field{FieldLastIndex, FieldMessageIndex, FieldMessageLogTerm}
		}
	default:
		b.Message = sprintf("leader %s sent %s entry %d@%d; its own log %s", m.Name(s.id), m.Name(msg.To), m.written(index), term, own)
		m.becauseInstalled(b, s, index, term)
	}
	m.finish(b, sprintf("shows entry %d@%d", m.written(index), term), fields...)
}

// noteKeptConflict records that s never had an entry that it acknowledged. A leader that counted it may have had no
// quorum.
func (m *Machine) noteKeptConflict(s *server, index uint64) {
	l, one := s.logs.one()
	at, known := m.Lineage.At(l.Base, index)
	if !one || !l.isFullyKnown() || !known {
		return
	}
	if s.disk.proof.Index >= index { // s has acknowledged the entry
		m.AddFact(&Fact{Kind: Disowned, Server: s.id, Term: s.term.Lo.N, Tip: at, Index: index})
	}
	if next, ok := m.Lineage.At(l.Base, index+1); ok { // its later entries follow a different entry than in other logs
		m.AddFact(&Fact{Kind: Diverged, Server: s.id, Index: index + 1, Tip: at, Term: m.Lineage.Run(next.Run).Term, Earlier: s.logs.by.Ref})
	}
}

// becauseSent adds a request of a leader or a candidate to the evidence, if there is one.
func (m *Machine) becauseSent(b *Breach, r *request) {
	switch {
	case r == nil: // there is nothing to cite
	case r.Type <= PreVoteResponse: // a request for a vote or a pre-vote
		m.because(b, r.by, sprintf("term %d, last %s", r.Term, m.position(r.LogIndex, r.LogTerm)))
	case r.Type == InstallSnapshotRequest:
		m.because(b, r.by, sprintf("term %d, a snapshot up to %s", r.Term, m.position(r.LogIndex, r.LogTerm)))
	default:
		entries := sprintf("%d entries", r.end()-r.LogIndex)
		if r.end()-r.LogIndex == 1 {
			entries = "1 entry"
		}
		m.because(b, r.by, sprintf("term %d, prev %s, %s", r.Term, m.position(r.LogIndex, r.LogTerm), entries))
	}
}
