package spec

import "github.com/tracecheck/tracecheck/internal/conventions"

// Many programs log each write to a log, and neither its request nor where the log ends. In a whole run, a log is then
// what its server's lines have written, apart from the no-op of an election, and from what a restart has lost.
//
// This file rebuilds the logs from those writes. The hard part is the no-op, which a new leader may append without a line. The index
// of its first logged entry reveals it: a leader that won with 4 entries and first logs entry 6 has appended one.
//
// A whole run is a trace that starts empty and has a line for every step. A [Run], in contrast, is the entries of one term.

// logsWrites reports whether the logs change only on lines that say so.
func (m *Machine) logsWrites() bool {
	nothingIsReplicated := !m.logs(conventions.FollowerLogs) && m.MaxCommit == 0 && m.Group.Implied&ImpliedCopies == 0
	onlyLeadersWrote := nothingIsReplicated && m.knowsNoOps()
	return (m.Group.Implied&ImpliedWrites == 0 || onlyLeadersWrote) && m.isOrderedRun()
}

// isOrderedRun reports whether the trace is a whole run with implied messages, in one file, and no line of it is lost.
func (m *Machine) isOrderedRun() bool {
	hasEveryLine := m.believes(ShowsReceives) && m.gaps == 0
	return m.impliesMessages() && !m.Group.Apart && hasEveryLine
}

// followWrites narrows the logs of s to what its lines have written.
func (m *Machine) followWrites(s *server, a *Action) {
	appendsAsLeader := a.Kind == ClientRequest && len(a.Entries) > 0 && s.leads()
	if appendsAsLeader && s.term.exact() && m.isOrderedRun() {
		m.beginsRun(s, a.Entries[0].Index)
	}
	if !m.logsWrites() || a.shows(HasLastIndex) {
		return
	}
	stepsDown := a.Kind == Restart || a.After.Role == Follower || a.After.CurrentTerm > s.term.Lo.N
	if stepsDown || !s.leads() {
		for i := range s.logs.all() {
			m.endsRun(&s.logs.of[i])
		}
	}
	if a.Kind == Restart {
		s.disk.logs = s.logs
	}
}

// beginsRun takes the index of a leader's new entry. The first of a term shows how many entries the election has
// appended. Once that is known, it shows with which log the leader has won.
func (m *Machine) beginsRun(s *server, index uint64) {
	term := s.term.Lo.N
	if s.appendedTerm == term || index == 0 {
		return
	}
	s.appendedTerm = term
	run := m.Lineage.Run(m.Lineage.Find(term))
	if rooted := run.Rooted && index >= run.Low; rooted || index == 1 {
		if index == 1 && !m.Group.Conventions.Knows(conventions.HiddenNoOp) {
			m.electionsAppendedNothing()
		}
		m.learnNoOps(index - max(run.Low, 1))
	}
	canSubtractNoOps := m.logsWrites() && m.knowsNoOps() && index > m.hiddenNoOps()
	showsLog := index == 1 || canSubtractNoOps
	if run.Rooted || !showsLog {
		return
	}
	s.mayAppend(0)
	if m.keepLogs(s, index-1-m.hiddenNoOps(), 0) {
		m.leadsWithLog(s)
	}
	s.mayAppend(term)
}

// electionsAppendedNothing empties the logs that are unknown only because their servers have led, and then restarted or
// won again.
func (m *Machine) electionsAppendedNothing() {
	for _, s := range m.servers {
		if s == nil || m.logs(conventions.FollowerLogs) || m.hidesAppends() {
			continue
		}
		if l, one := s.logs.one(); one && l.Base.Index == 0 && l.End == Any {
			l.End = 0
		}
	}
}

// learnNoOps takes the number of entries that an election has appended without a line.
func (m *Machine) learnNoOps(count uint64) {
	v := m.Group.Conventions.Supposing(conventions.HiddenNoOp, count == 1)
	m.Group.Adopt(v)
	if count != m.hiddenNoOps() { // no one number fits all leaders
		m.learn(conventions.LeaderIndexes, false)
	}
}

// knowsNoOps reports whether [Machine.hiddenNoOps] holds for every election.
func (m *Machine) knowsNoOps() bool {
	return m.Group.Conventions.Knows(conventions.HiddenNoOp) && !m.hidesAppends()
}

// hiddenNoOps returns how many entries an election appends without a line.
func (m *Machine) hiddenNoOps() uint64 {
	if m.logs(conventions.HiddenNoOp) {
		return 1
	}
	return 0
}

// endsRun stops the growth of a former leader's log.
func (m *Machine) endsRun(l *Log) {
	ledKnownTerm := l.Led != 0 && l.Led != Any
	if !ledKnownTerm || !l.whole() || m.hidesAppends() {
		return
	}
	id := m.Lineage.Find(l.Led)
	run, count := m.Lineage.Run(id), m.hiddenNoOps()
	wonWithThisLog := run.Rooted && run.Parent == l.Base
	switch {
	case m.lastTerm(l) >= l.Led || m.knowsNoOps() && count == 0:
		if sentMore := run.End > l.End && m.lastTerm(l) <= l.Led; !sentMore {
			l.Led = 0
		}
	case m.knowsNoOps() && wonWithThisLog && run.End <= l.End+count: // it has appended only its no-op
		*l = wholeLog(Tip{l.End + count, id})
	}
}

// mayTakeEntries reports whether a follower's line stands for a write, or shows a log that may result from one.
func (a *Action) mayTakeEntries() bool {
	return a.Kind == Send || a.shows(HasLastIndex) || a.writesEntries()
}

// truncates reports whether a follower's line removes entries from some index on, and does not show what remains.
func (a *Action) truncates() bool {
	namesIndex := len(a.Entries) > 0 && a.Entries[0].Index != 0
	return a.Flags&Tentative != 0 && namesIndex && !a.shows(HasLastIndex)
}

// mayTruncate lets s remove the entries that the leader of a term does not have.
func (m *Machine) mayTruncate(s *server, term uint64) {
	for i := range s.logs.all() {
		l := &s.logs.of[i]
		common, _ := m.Lineage.Common(l.Base, m.leaderLog(term, l.Base.Index))
		if common.Index < l.End && (l.Least == 0 || l.Least > common.Index) {
			l.Least = common.Index + 1
		}
	}
}

// appendsAfterPrev is the consistency check for a follower that logs each entry: it must have the one that its leader
// has before e.
func (m *Machine) appendsAfterPrev(s *server, e *Entry, term uint64) {
	if m.Group.Implied&ImpliedBatches != 0 || e.Index == 0 {
		return
	}
	if e.Term != 0 {
		term = e.Term
	}
	prev, logs := m.leaderLog(term, e.Index-1), m.logsAfterPending(s)
	if b := m.breaks(PrevMatch, s, logs.is(func(l *Log) Truth { return m.holds(l, prev) })); b != nil {
		b.Message = sprintf("server %s appended entry %d, which follows %s in the log of the leader of term %d; its own log %s",
			m.Name(s.id), m.written(e.Index), m.TipText(prev), term, m.hasAt(s, prev.Index))
		if run := m.Lineage.Run(m.Lineage.Find(term)); run.Rooted && run.Leader != Nil {
			m.Because(b, run.Ref, run.Leader, sprintf("becomes leader of term %d with log %s", term, m.TipText(run.Parent)))
		}
		hasJustKeptPrev := s.truncation.By.Ref == s.lastLine && prev.Index+1 < s.truncation.N
		showsWholeWrite := len(m.action.Entries) > 1 || m.Group.Conventions.States(conventions.EachEntry)
		if !showsWholeWrite && !hasJustKeptPrev {
			b.Doubt("the line stands for several entries, and names only the last")
			b.Help = "if a follower logs each entry that it writes, say so in a mapping: conventions: {eachEntry: true}"
		}
		b.Allowed = sprintf("rejecting the request until it has %s", m.TipText(prev))
		m.finish(b, sprintf("appends entry %d", m.written(e.Index)), FieldEntryIndex, FieldLastIndex)
	}
}
