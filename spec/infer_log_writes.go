package spec

import (
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/internal/hidden"
)

// Many programs trace each write to the Raft log, but neither the request that caused it nor where the log ends. In a whole run, a
// server's log is then what its lines have written, plus the no-ops of elections, minus what a restart has lost.
//
// This file rebuilds the logs from those writes. The hard part is the no-op, which a new leader may append without a line. The index
// of its first logged entry reveals it: a leader that won with 4 entries and first logs entry 6 has appended one.
//
// A whole run is a trace that starts empty and has a line for every step. 5@2 is entry 5, written in term 2.

// showsEveryWrite reports whether the logs change only on lines that say so.
func (m *Machine) showsEveryWrite() bool {
	// Even if the writes of followers have no lines, none is missing before anything has been replicated.
	nothingIsReplicated := !m.hasConvention(conventions.FollowerLogs) && m.MaxCommit == 0 && !m.missing.implies(ImpliedCopies)
	onlyLeadersWrote := nothingIsReplicated && m.knowsNoOps()
	return (!m.missing.implies(ImpliedWrites) || onlyLeadersWrote) && !m.missing.causes
}

// showsEveryEntry reports whether each entry has a line. If each request has one, so has each entry that a leader has passed on. Its
// other entries have lines if some do.
func (m *Machine) showsEveryEntry() bool {
	return !m.missing.causes && !m.missing.implies(ImpliedCommits) && m.Group.Conventions.Knows(conventions.HiddenNoOp)
}

// longestLogOfWinner returns the longest log with which s may have won its term. That leaves out the entries whose lines a crash has
// taken, and which no other line has shown, since those cannot be committed.
func (m *Machine) longestLogOfWinner(s *server) (longest Tip, isKnown bool) {
	l, one := s.logs.one()
	if !one || !l.isFullyKnown() || max(m.lastTerm(l), l.Led) >= s.term.Lo.N { // an entry of its own term came after the election
		return Tip{}, false
	}
	if l.mayBeLonger() {
		lacksNoOp := m.lastTerm(l) < l.Led && m.hiddenNoOps() > 0 // that has no line, and may be committed
		return l.Base, m.missing.impliedMessages && m.showsEveryEntry() && !lacksNoOp && m.entriesOfTerm(l.Led).End <= l.End
	}
	return l.Base, m.showsEveryWrite()
}

// followWrites narrows the logs of s to what its lines have written.
func (m *Machine) followWrites(s *server, a *Action) {
	appendsAsLeader := a.Kind == ClientRequest && len(a.Entries) > 0 && s.leads()
	if appendsAsLeader && s.term.exact() && !m.missing.causes {
		m.inferFromFirstAppend(s, a.Entries[0].Index)
	}
	if !m.showsEveryWrite() && !m.showsEveryEntry() || a.shows(HasLastIndex) {
		return
	}
	stepsDown := a.Kind == Restart || a.After.Role == Follower || a.After.CurrentTerm > s.term.Lo.N
	if stepsDown || !s.leads() {
		for i := range s.logs.all() {
			l := &s.logs.of[i]
			hasCrashed := a.Kind == Restart && s.role.shown == Leader || l.Led <= s.disk.crashedIn // perhaps between a write and its line
			if !m.missing.implies(ImpliedWrites) || !hasCrashed {
				m.closeLeaderLog(l)
			}
		}
	}
	if a.Kind == Restart && m.showsEveryWrite() {
		s.disk.logs.replaceBy(s.logs) // its disk has no more than its lines have written
	}
}

// inferFromFirstAppend learns from the index of the first entry that leader s shows in its term. If the log with which s won is known,
// the index gives the number of no-ops. If that number is known, the index gives the log.
func (m *Machine) inferFromFirstAppend(s *server, index uint64) {
	term := s.term.Lo.N
	if s.led.appendedTerm == term || index == 0 { // not the first entry, or its index is not shown
		return
	}
	s.led.noteAppend(term)
	ofTerm := m.entriesOfTerm(term)
	followsKnownLog := ofTerm.Rooted && index >= ofTerm.Low               // Rooted: the term is known to begin at Low
	if index == 1 && !m.Group.Conventions.Knows(conventions.HiddenNoOp) { // there is no room for a no-op before entry 1
		m.emptyFormerLeadersLogs()
	}
	if followsKnownLog || index == 1 {
		firstOfTerm := max(ofTerm.Low, 1)
		m.learnNoOps(index - firstOfTerm)
	}
	canSubtractNoOps := m.showsEveryWrite() && m.knowsNoOps() && index > m.hiddenNoOps()
	showsLog := index == 1 || canSubtractNoOps
	if ofTerm.Rooted || !showsLog { // the log with which it has won is known already, or stays unknown
		return
	}
	// Go back to the election, when the log had no entry of this term. With one no-op, a first entry 6 means that it ended at 4.
	s.logs.stopAppending()
	endAtElection := index - 1 - m.hiddenNoOps()
	if fits := m.tryLogEnd(s, endAtElection, 0); fits {
		m.noteLeaderWithLog(s)
	}
	s.logs.allowAppendsIn(term)
}

// emptyFormerLeadersLogs is called once elections are known to append no no-op. It empties the logs that are unknown only because
// their servers have led, and then restarted or won again.
func (m *Machine) emptyFormerLeadersLogs() {
	for _, s := range m.servers {
		if s == nil || m.hasConvention(conventions.FollowerLogs) || m.hidesAppends() {
			continue
		}
		if l, one := s.logs.one(); one && l.Base.Index == 0 && l.End == Any {
			l.End = 0
		}
	}
}

// learnNoOps records how many entries an election has appended without a line.
func (m *Machine) learnNoOps(count uint64) {
	v := m.Group.Conventions.Supposing(conventions.HiddenNoOp, count == 1)
	m.Group.Adopt(v)
	m.decideMissing()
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
	if m.hasConvention(conventions.HiddenNoOp) {
		return 1
	}
	return 0
}

// closeLeaderLog fixes the end of a former leader's log, unless it may have entries that no line of its own has shown. In the examples,
// the server has won term 2 with a log that ended at 4@1.
func (m *Machine) closeLeaderLog(l *Log) {
	if !l.ledKnownTerm() || !l.isFullyKnown() || m.hidesAppends() {
		return
	}
	ledTerm, lastTerm, noOps := l.Led, m.lastTerm(l), m.hiddenNoOps()
	id := m.Lineage.Find(ledTerm)
	ofTerm := m.Lineage.Run(id) // the entries of that term which any server has shown
	wonWithThisLog := ofTerm.Rooted && ofTerm.Parent == l.Base
	switch {
	case lastTerm > ledTerm:
		// The log ends at 7@3, and no entry of term 2 can follow that.
		l.stopGrowing()
	case lastTerm == ledTerm, m.knowsNoOps() && noOps == 0:
		// The log ends at 6@2, after any no-op; or at 4@1, and elections append nothing. That is its end, unless another line
		// has shown 7@2, which only this server can have created.
		if ofTerm.End <= l.End {
			l.stopGrowing()
		}
	case m.knowsNoOps() && wonWithThisLog && ofTerm.End <= l.End+noOps:
		// The log still ends at 4@1, elections append a no-op, and nobody has shown 6@2. So it ends with the no-op, 5@2.
		*l = logEndingWith(Tip{l.End + noOps, id})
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

// allowTruncation lets s remove the entries that the leader of a term does not have.
func (m *Machine) allowTruncation(s *server, term uint64) {
	for i := range s.logs.all() {
		l := &s.logs.of[i]
		common, _ := m.Lineage.Common(l.Base, m.leaderLog(term, l.Base.Index))
		if common.Index < l.End && !l.mayEndBefore(common.Index) {
			l.setShortestEnd(common.Index)
		}
	}
}

// checkAppendsAfterPrev is the consistency check for a follower that logs each entry: it must have the one that its leader
// has before e.
func (m *Machine) checkAppendsAfterPrev(s *server, e *Entry, term uint64) {
	if m.missing.implies(ImpliedBatches) || e.Index == 0 { // the line may omit earlier entries of its write, or has no index
		return
	}
	if m.mayOmitFirstEntries(s, e, term) {
		return
	}
	showsWholeWrite := len(m.action.Entries) > 1 || m.by.basis() == hidden.WholeWrite || m.Group.Conventions.States(conventions.EachEntry)
	m.checkWritesAfterPrev(s, e, term, new(m.logsAfterPending(s)), showsWholeWrite)
}

// mayOmitFirstEntries reports whether s has just truncated its log before e, and may have written what lies between without showing it.
// That is the no-op of the leader of a term, or the rest of a batch whose line has no command.
func (m *Machine) mayOmitFirstEntries(s *server, e *Entry, term uint64) bool {
	cut, ofTerm := s.lines.truncation, m.entriesOfTerm(term)
	if cut.N == 0 || cut.By.Ref != s.lines.last || e.Index < cut.N {
		return false
	}
	followsNoOp := (m.hiddenNoOps() > 0 || m.hidesAppends()) && ofTerm.Rooted && ofTerm.Low == e.Index-1 && e.Index == cut.N
	mayEndBatch := !e.HasHash && m.by.basis() != hidden.WholeWrite && !m.Group.Conventions.States(conventions.EachEntry)
	return followsNoOp || mayEndBatch
}

// checkWritesAfterPrev is that check for the logs which s may have had before it has written e.
func (m *Machine) checkWritesAfterPrev(s *server, e *Entry, term uint64, logs *Logs, showsWholeWrite bool) {
	if e.Term != 0 { // compare with the leader that created e
		term = e.Term
	}
	prev := m.leaderLog(term, e.Index-1)
	if b := m.breaks(PrevMatch, s, logs.is(func(l *Log) Truth { return m.hasPrefix(l, prev) })); b != nil {
		b.Message = sprintf("server %s appended entry %d, which follows %s in the log of the leader of term %d; its own log %s",
			m.Name(s.id), m.written(e.Index), m.TipText(prev), term, m.hasAt(s, prev.Index))
		if ofTerm := m.entriesOfTerm(term); ofTerm.Rooted && ofTerm.Leader != Nil {
			m.Because(b, ofTerm.Ref, ofTerm.Leader, sprintf("becomes leader of term %d with log %s", term, m.TipText(ofTerm.Parent)))
		}
		// The line may stand for a batch that brings prev too. But a batch that replaced prev would have truncated the log before it.
		hasJustKeptPrev := s.lines.truncation.By.Ref == s.lines.last && prev.Index+1 < s.lines.truncation.N
		if !showsWholeWrite && !hasJustKeptPrev {
			b.Doubt("the line stands for several entries, and names only the last")
			b.Help = "if a follower logs each entry that it writes, say so in a mapping: conventions: {eachEntry: true}"
		}
		b.Allowed = sprintf("rejecting the request until it has %s", m.TipText(prev))
		m.finish(b, sprintf("appends entry %d", m.written(e.Index)), FieldEntryIndex, FieldLastIndex)
	}
}
