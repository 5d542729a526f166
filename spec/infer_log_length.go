package spec

import "github.com/tracecheck/tracecheck/internal/conventions"

// This file finds lost commits in a trace that shows how long the logs are, but not the terms of their entries. If entry 7 is
// committed and a later leader's log ends at 5, it lacks a committed entry, whatever lines are missing.
//
// It gives Leader Completeness each commit index and the length of each leader's log. It also keeps the machine from explaining a
// lost commit by a restart that cannot have happened.
//
// It keeps the [commitHistory] of each server for that.

// expireHighestCommit forgets the highest commit index of s after lost lines, and makes it the former one at a restart.
func (m *Machine) expireHighestCommit(s *server, a *Action) {
	if m.missing.lostLines || a.Flags&OwnLinesLost != 0 {
		s.commits.forget()
	}
	if a.Kind == Restart || a.Flags&Restarted != 0 {
		s.commits.restart()
	}
}

// recallCommit restores the lower bound of the commit index of s, if the line goes below it and no unseen restart can explain that.
func (m *Machine) recallCommit(s *server, a *Action) {
	m.expireHighestCommit(s, a)
	highest := s.commits.highest
	losesEntries := a.After.Has&HasLastIndex != 0 && a.After.LastIndex < highest.N
	// A crash may take committed entries that the server had not yet written, unless every such crash has a line.
	crashesHaveLines := !m.missing.anyLine || m.hasConvention(conventions.Restarts)
	// A restart ends a leadership.
	actsAsLeader := a.After.Role == Leader && m.inOwnTerm(s) || m.commitsAsLeader(s)
	stillLeads := actsAsLeader && highest.By.Ref > s.term.Lo.By.Ref // and it has shown that commit within its present term
	commitFalls := a.After.Has&HasCommit != 0 && a.After.CommitIndex < highest.N
	goesBack := losesEntries || commitFalls
	losesWithoutCrash := crashesHaveLines && losesEntries
	leaderGoesBack := stillLeads && goesBack
	if losesWithoutCrash || leaderGoesBack {
		// With the lower bound back in place, the usual guards on the commit index and the log report this line.
		s.commit.advance(highest.N, highest.By)
		s.commits.dropHighest() // or they would report each later line too
	}
}

// commitsAsLeader reports whether a line without a role has a commit in a term that s leads. Only a restart could have ended that
// leadership and changed its commit index, so restarts must have lines.
func (m *Machine) commitsAsLeader(s *server) bool {
	a := m.action
	// a.Index would name just one of the committed entries, and not the commit index.
	showsCommitIndex := a.Kind == AdvanceCommitIndex && a.Index == 0 && a.After.Role == UnknownRole
	restartsAreShown := !m.missing.anyLine && m.hasConvention(conventions.Restarts)
	return showsCommitIndex && restartsAreShown && m.inOwnTerm(s)
}

// followFormerCommit reports, as inconclusive, a log that lacks what s had committed before its last restart. That is legal only
// if s had never stored or acknowledged those entries. If each acknowledgement has a line, [Machine.checkLogsReadBack] decides instead.
func (m *Machine) followFormerCommit(s *server, a *Action) {
	former, end := s.commits.former, a.After.LastIndex
	newest, last := s.commits.newest, a.After.lastTerm()
	hasOlderEntries := s.commits.highest.N < newest.index && newest.index <= former.N && last != 0 && last < newest.term // as if it had undone a truncation
	lacksCommitted := (end < former.N || hasOlderEntries) && a.After.Has&HasLastIndex != 0
	showsStoredLog := a.Stored != nil && a.Stored.Has&HasLastIndex != 0
	diskIsKnown := !m.missing.byDesign(ShowsSends) || showsStoredLog
	if !lacksCommitted || diskIsKnown {
		return
	}
	m.reportLostFormerCommit(s, former, end)
	s.commits.dropFormer() // one report is enough
}

func (m *Machine) reportLostFormerCommit(s *server, former Bound, end uint64) {
	b := m.broken(RestartKeepsLog, s)
	if b == nil {
		return
	}
	b.Message = sprintf("the log of server %s ends at %d after a restart; it had committed everything up to %d",
		m.Name(s.id), m.written(end), m.written(former.N))
	m.because(b, former.By, sprintf("commit %d", m.written(former.N)))
	m.becauseRestart(b, s)
	b.Allowed = sprintf("a log that ends at %d or later", m.written(former.N))
	if end >= former.N {
		lost := m.position(s.commits.newest.index, s.commits.newest.term)
		b.Message = sprintf("the log of server %s ends at %s after a restart; it had committed %s", m.Name(s.id), m.position(end, m.action.After.LastTerm), lost)
		b.Allowed = "a log that has " + lost
	}
	if log, isKnown := m.committedLog(s, end+1); isKnown && end < former.N && m.hasAcknowledged(s, log, end+1) {
		m.because(b, s.stored.arrival, "receives its acknowledgement")
	} else {
		b.Doubt("it had neither stored nor acknowledged those entries, and a majority has them without it")
	}
	b.Help = "the server must store entries before it acknowledges them (Raft Figure 2)"
	b.Fields = []Field{FieldLastIndex}
	m.finish(b, sprintf("shows a log that ends at %d", m.written(end)))
}

// noteLengths tells the invariants how much s has committed, and where it writes next if it leads.
func (m *Machine) noteLengths(s *server, a *Action) {
	if m.lineHasFinding { // such a line proves nothing
		return
	}
	termIsKnown := m.showsTermOfStep(s, a)
	m.noteHighestCommit(s, a, termIsKnown)
	if termIsKnown {
		m.noteLeaderLength(s, a)
	}
}

// noteHighestCommit records the highest commit index of s, as soon as a term is known by which it was committed.
func (m *Machine) noteHighestCommit(s *server, a *Action, termIsKnown bool) {
	showsHighest := s.commit.Lo.By.Ref == m.ref && s.commit.Lo.N >= max(s.commits.highest.N, 1)
	if showsHighest && (termIsKnown || m.followsLastLeader(s)) {
		m.noteCommitIndex(s, a)
	} else if termIsKnown {
		m.noteEarlierCommitTerm(s)
	}
	s.commits.note(s.commit.Lo, showsHighest, termIsKnown)
}

// noteLeaderLength records where the log of s ends, if s leads. A new entry shows that too: the log ended just before it.
func (m *Machine) noteLeaderLength(s *server, a *Action) {
	term := s.term.Lo.N
	end, isShown := a.After.LastIndex, a.After.Has&HasLastIndex != 0
	if e := a.newEntry(); e != nil && (e.Term == 0 || e.Term == term) {
		end, isShown = e.Index-1, true
	}
	actsAsLeader := s.leads() || a.Kind == ClientRequest
	mayMatter := end < m.MaxCommit || a.Kind == BecomeLeader // the line of an earlier commit may still follow
	showsLeadersLog := isShown && actsAsLeader
	if showsLeadersLog && mayMatter {
		m.AddFact(leaderWithLength(s.id, term, end))
	}
}

// newEntry returns the first entry that a leader appends on a line, or nil if the line shows none with its index.
func (a *Action) newEntry() *Entry {
	appends := a.Kind == ClientRequest || a.Kind == ChangeConfiguration
	if !appends || len(a.Entries) == 0 || a.Entries[0].Index == 0 {
		return nil
	}
	return &a.Entries[0]
}

// showsTermOfStep reports whether s takes the step of a line in the term that it has shown last.
func (m *Machine) showsTermOfStep(s *server, a *Action) bool {
	term := s.term.Lo.N
	switch e := a.newEntry(); {
	case a.After.Has&HasTerm != 0:
		return s.term.exact()
	case s.role.shown != Leader || m.leaderOf(term) != s.id: // without a term on the line, only a leader's steps reveal one
		return false
	case e != nil:
		return e.Term == term
	}
	// For another term, all lines of all servers about its election would have to be missing. In a production log they may be.
	isInOrder := !m.missing.order || !m.missing.anyLine
	isLastTerm := m.highestTerm == term && !m.missing.lostLines && isInOrder
	return a.Kind == AdvanceCommitIndex && isLastTerm && m.missing.byAuthorsChoice
}

// followsLastLeader reports whether s has shown the last term that has begun, and that term has a leader. Unless the lines of a
// later election are missing, whatever s commits was committed in that term or earlier.
func (m *Machine) followsLastLeader(s *server) bool {
	isInOrder := !m.missing.order && !m.Group.Conventions.Denies(conventions.InOrder)
	seesElections := m.missing.byAuthorsChoice && isInOrder && !m.missing.anyLine && !m.missing.lostLines
	return seesElections && s.term.Lo.N == m.highestTerm && m.leaderOf(m.highestTerm) != Nil
}

// noteCommitIndex records the commit index of s as a fact, even if the entry there is unknown.
func (m *Machine) noteCommitIndex(s *server, a *Action) {
	term, at := s.term.Lo.N, Tip{Index: s.commit.Lo.N}
	if a.After.Role == Leader && m.leaderOf(term) == s.id { // earlier lines of its term may have shown that entry
		at.Run = m.leaderLog(term, at.Index).Run
	}
	isRecorded := s.commits.recorded.index == at.Index && s.commits.recorded.term == term
	mayBeOfLaterTerm := at.Index <= s.commit.fromVotes
	isNews := at.hasKnownTerm() ||
		at.Index >= m.MaxCommit || // an index without its entry mostly repeats a higher one
		a.Kind == Restart // but a server that was away may be the only witness of its term
	if isNews && !isRecorded && !mayBeOfLaterTerm {
		m.AddFact(&Fact{Kind: Committed, Server: s.id, Term: term, Tip: at, Index: at.Index, Known: at.hasKnownTerm()})
	}
}

// noteEarlierCommitTerm records a commit whose line had no term, once a step of s has one. Terms never fall, so whatever lines are
// missing, that commit is from the term of this step or from an earlier one.
func (m *Machine) noteEarlierCommitTerm(s *server) {
	if commit := s.commits.highest; s.commits.lacksTerm && commit.N > s.commit.fromVotes {
		m.AddFact(&Fact{Kind: Committed, Server: s.id, Term: s.term.Lo.N, Tip: Tip{Index: commit.N}, Index: commit.N})
		m.Facts[len(m.Facts)-1].Ref = commit.By.Ref // cite the line of the commit
	}
}
