package spec

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/conventions"
)

// This file checks the entries that a line shows being written (Raft §5.3). Only a leader creates entries, and in its own term. No
// write leaves a gap, and terms never fall along a log.

// claimRoleBeforeAppend takes the term and the role with which s appends. The step changes neither, so unless the line has shown the
// state before it, they are those from after it.
func (m *Machine) claimRoleBeforeAppend(s *server, after *State) {
	if !m.showedStateBefore {
		m.claim(s, &State{Has: after.Has & (HasTerm | HasRole), CurrentTerm: after.CurrentTerm, Role: after.Role})
	}
	m.inferWin(s)
}

// followProposal takes what a leader's new entries show before they are written: that it leads, and which voters or signatures come.
func (m *Machine) followProposal(s *server, a *Action) {
	hasAppended := !m.isFaulty() && a.Flags&Tentative == 0
	if hasAppended && a.shows(HasTerm) && !m.mayBootstrap(s.term.Lo.N) { // whatever lines are missing, it claims to lead
		m.noteLeader(s.id, s.term.Lo.N)
	}
	if m.leadsDespiteLaterRequest(s) { // a later leader's request has arrived, and s has not handled it
		m.keepOwnLog(s)
	}
	if a.Kind == ChangeConfiguration || slices.ContainsFunc(a.Entries, func(e Entry) bool { return e.Kind == Configuration }) {
		m.proposeConfigs(s, a)
	}
	if m.tracksProposals() {
		m.countProposal(s, a)
	}
	if m.showsCommittable() {
		s.signatures.announce(a.Entries)
	}
}

// isNewWithTerm reports whether s creates an entry whose term can be compared with its own.
func (m *Machine) isNewWithTerm(s *server, e *Entry) bool {
	l, one := s.logs.one()
	termsKnown := e.Term != 0 && s.term.exact()
	alreadyInLog := one && e.Index <= l.End
	return termsKnown && !alreadyInLog && !m.mayBootstrap(e.Term)
}

func (m *Machine) reportEntryOfOtherTerm(b *Breach, s *server, e *Entry) {
	b.Message = sprintf("leader %s of term %d appended an entry of term %d; a leader's new entries have its own term",
		m.Name(s.id), s.term.Lo.N, e.Term)
	b.Allowed = sprintf("an entry of term %d", s.term.Lo.N)
	m.finish(b, sprintf("appends an entry of term %d", e.Term), FieldTerm, FieldEntryTerm)
}

// allowQueue lets the log of s still end at the Index of a, since the entries of its requests may wait to be written.
func (m *Machine) allowQueue(s *server, a *Action) {
	if l, one := s.logs.one(); one && a.Index < l.End {
		l.setShortestEnd(a.Index)
	}
}

// claimWrites checks the entries that a line shows to be written to the log of s.
func (m *Machine) claimWrites(s *server, a *Action) {
	if len(a.Entries) == 0 {
		return
	}
	for i := range a.Entries {
		e := &a.Entries[i]
		if e.Kind == Configuration {
			m.noteConfigWritten(s, e)
		}
		prevTerm := uint64(0)
		if i > 0 {
			prevTerm = a.Entries[i-1].Term
		}
		m.admitEntry(s, e, prevTerm)
		if i > 0 && m.Group.WholeRun && conventions.HasWholeStates(&m.Group.Recording) { // elsewhere, a list may be a selection
			m.checkFollows(s, e, a.Entries[i-1].Index)
		}
	}
	m.claimLogAfterWrites(s, a)
}

// claimLogAfterWrites checks where the written entries stand in the log of s, and moves its end there.
func (m *Machine) claimLogAfterWrites(s *server, a *Action) {
	last := &a.Entries[len(a.Entries)-1]
	leaderStores := a.Flags&(Persisting|Durable) != 0 && s.leads()
	switch {
	case a.Flags&Tentative != 0: // the write may still fail
		return
	case leaderStores && last.Index != 0 && s.logs.reach(last.Index+1) == Holds:
		return // a leader writes to its disk in the background, and has appended more since
	case last.Index == 0: // the line does not say where
		s.logs.forgetEnds()
		return
	}
	m.checkContiguous(s, &a.Entries[0])
	l, one := s.logs.one()
	end := l.Base
	ledTerm := l.Led
	appendsAtEnd := one && l.isFullyKnown() && a.Entries[0].Index == l.End+1
	// Unless the line shows the end of the log, the last entry written is the end.
	if a.After.Has&HasLastIndex == 0 {
		m.claimLogEnd(s, last.Index, last.Term, nil)
	}
	if m.isFaulty() && appendsAtEnd { // the write was not allowed, but it happened: continue from it
		for i := range a.Entries {
			end = m.recordNextEntry(end, a.Entries[i].Term)
		}
		s.logs.set(Log{Base: end, End: end.Index, Led: ledTerm}, m.by)
	}
}

// admitEntry judges the term of an entry in the log of s. If need be, it first lets s enter that term without a line.
func (m *Machine) admitEntry(s *server, e *Entry, prevTerm uint64) {
	after := &m.action.After
	// If the line itself shows a current term below that of its last entry, no unseen term explains it. Term 0 is exempt, since a
	// program may write its first entries in it.
	showsLowerTerm := after.CurrentTerm > 0 && after.CurrentTerm < after.lastTerm() && m.missing.byAuthorsChoice
	needsLaterTerm := e.Term > max(s.term.Hi.N, m.Group.Profile.BootstrapTerm)
	if needsLaterTerm && m.missing.roleChanges && !showsLowerTerm {
		m.allowLaterTerms(s)
	}
	m.checkEntryAllowed(s, e, prevTerm)
}

// checkEntryAllowed checks that an entry's term is between the previous entry's term and the server's current term. If prevTerm
// is 0, it is looked up in the log.
func (m *Machine) checkEntryAllowed(s *server, e *Entry, prevTerm uint64) {
	if e.Term == 0 {
		return
	}
	l, one := s.logs.one()
	followsLog := one && l.Base.Index+1 == e.Index
	if prevTerm == 0 && followsLog {
		prevTerm = m.lastTerm(l)
	}
	bootstraps := e.Term <= m.Group.Profile.BootstrapTerm
	term := s.term.Range
	// Term 0 is exempt, as in [Machine.admitEntry].
	if c := &m.action.After; c.CurrentTerm > 0 && term.open() && m.missing.byAuthorsChoice && !m.lineIsState { // only this event shows it
		term = exactly(c.CurrentTerm, m.by)
	}
	truth := term.reaches(e.Term).Or(Is(bootstraps))
	if b := m.breaks(EntryTermAtMostCurrent, s, truth); b != nil {
		b.Message = sprintf("server %s of term %d wrote entry %d@%d; no entry has a term above its server's",
			m.Name(s.id), term.Hi.N, m.written(e.Index), e.Term)
		m.because(b, term.Hi.By, sprintf("term %d", term.Hi.N))
		m.finish(b, sprintf("writes entry %d@%d", m.written(e.Index), e.Term), FieldEntryTerm, FieldTerm)
	}
	if prevTerm == 0 {
		return
	}
	if b := m.breaks(TermsNondecreasing, s, Is(e.Term >= prevTerm)); b != nil {
		b.Message = sprintf("server %s wrote entry %d@%d after %d@%d; terms never fall along a log",
			m.Name(s.id), m.written(e.Index), e.Term, m.written(e.Index-1), prevTerm)
		m.finish(b, sprintf("writes entry %d@%d", m.written(e.Index), e.Term), FieldEntryTerm, FieldLastIndex)
	}
}

// checkFollows checks that an entry of a list comes right after the one before it, whose index is 0 if there is none.
func (m *Machine) checkFollows(s *server, e *Entry, previous uint64) {
	if b := m.breaks(Contiguous, s, Is(previous == 0 || e.Index == previous+1)); b != nil {
		b.Message = sprintf("the log of server %s has entry %d right after entry %d", m.Name(s.id), m.written(e.Index), m.written(previous))
		m.finish(b, sprintf("shows entry %d", m.written(e.Index)), FieldLastIndex)
	}
}

// checkContiguous checks that an entry follows the last one, or replaces one.
func (m *Machine) checkContiguous(s *server, e *Entry) {
	truth := s.logs.reach(max(e.Index, 1) - 1)
	if truth == Fails { // a pending request may have filled the gap
		afterPending := m.logsAfterPending(s)
		truth = afterPending.reach(e.Index - 1)
	}
	if b := m.breaks(Contiguous, s, truth); b != nil {
		b.Message = sprintf("server %s wrote entry %d; its log ends at %s, which leaves a gap",
			m.Name(s.id), m.written(e.Index), m.logsText(&s.logs))
		m.finish(b, sprintf("writes entry %d", m.written(e.Index)), FieldEntryIndex, FieldLastIndex)
	}
}

// claimShownEntries checks the entries on a line against the server's log, and records their contents.
func (m *Machine) claimShownEntries(s *server, a *Action) {
	if a.Kind == Apply { // commit_apply.go checks applied entries
		return
	}
	if a.Flags&Tentative == 0 {
		m.claimHeldEntries(s, a)
	}
	for i := range a.Entries {
		m.noteEntryKind(&a.Entries[i])
	}
}

// claimHeldEntries is [Machine.claimShownEntries] for a step that has happened.
func (m *Machine) claimHeldEntries(s *server, a *Action) {
	rule := AppendNeedsRequest
	sendsThem := a.Kind == Send && a.Message.Type != AppendEntriesResponse // an answer only acknowledges them
	if sendsThem {
		rule = SendsOwnLog
	}
	// Received entries are not in the log yet, and those of a leftover message may be gone from it.
	areInOwnLog := a.Kind != Receive && !(m.Group.Profile.SendsAfterStepDown && m.sentAfterStepDown(s, &a.Message))
	for i := range a.Entries {
		e := &a.Entries[i]
		if e.Index == 0 || e.Term == 0 { // the line does not identify the entry
			continue
		}
		if areInOwnLog {
			m.claimEntryTerm(s, e.Index, e.Term, rule)
			if l, one := s.logs.one(); one && i > 0 && a.Entries[i-1].Term != e.Term { // the entry before the first one of a term
				m.Lineage.Learn(l.Base, e.Index-1, a.Entries[i-1].Term, m.ref)
			}
		}
		if areInOwnLog && sendsThem {
			m.AddFact(&Fact{Kind: Sent, Server: s.id, Term: a.Message.Term, Tip: Tip{e.Index, m.Lineage.Find(e.Term)}, Index: e.Index})
		}
		m.checkHoldsContents(s, e)
	}
}

// checkHoldsContents compares the contents of an entry with what earlier lines showed.
func (m *Machine) checkHoldsContents(s *server, e *Entry) {
	t := Tip{e.Index, m.Lineage.Find(e.Term)}
	if !t.hasKnownTerm() {
		return
	}
	if e.HasHash {
		if earlier, by, agrees := m.Remember(&m.contents, t, e.Hash, m.ref, s.id); !agrees {
			m.AddFact(&Fact{Kind: Content, Server: s.id, Peer: by, Tip: t, Index: e.Index, Hash: e.Hash, Earlier: earlier})
		}
	}
	m.checkKeepsKind(s, e, t)
	m.rememberKind(s, t, e.Kind)
	if e.Kind == Configuration && e.Config != 0 {
		m.noteConfigEntry(t, e.Config, s.id)
	}
}
