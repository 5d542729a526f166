package spec

import "github.com/tracecheck/tracecheck/internal/conventions"

// A trace often shows how long a log is, and not the terms of its entries. Whatever lines are missing, the log of a leader that
// is shorter than an earlier commit index lacks a committed entry. This file gives the invariants the facts for that
// comparison: each server's commit index, and the length of each leader's log. It also keeps the machine from explaining a lost
// commit by a restart that cannot have happened.

// recallCommit restores the commit index that a restart without a line may have reset, if no such restart explains the line.
func (m *Machine) recallCommit(s *server, a *Action) {
	if a.Kind == Restart || m.gaps > 0 {
		s.highestCommit = Bound{}
		return
	}
	highest := s.highestCommit
	// A crash may take committed entries that the server had not yet written, unless every such crash has a line.
	losesEntries := a.After.Has&HasLastIndex != 0 && a.After.LastIndex < highest.N && m.logs(conventions.Restarts)
	// A restart ends a leadership.
	stillLeads := a.After.Role == Leader && m.inOwnTerm(s) && highest.By.Ref > s.term.Lo.By.Ref
	commitFalls := a.After.Has&HasCommit != 0 && a.After.CommitIndex < highest.N
	if losesEntries || stillLeads && commitFalls {
		s.commit.Lo, s.highestCommit = highest, Bound{}
		s.commit.upTo(highest.N, highest.By)
	}
}

// noteLengths tells the invariants how much s has committed, and where it writes next if it leads.
func (m *Machine) noteLengths(s *server, a *Action) {
	if m.quiet {
		return
	}
	term, isKnown := s.term.Lo.N, m.showsTermOfStep(s, a)
	if s.commit.Lo.N > s.highestCommit.N && (isKnown || s.term.exact()) {
		s.highestCommit = s.commit.Lo
		if isKnown {
			m.noteCommitIndex(s, a)
		}
	}
	end, isShown := a.After.LastIndex, a.After.Has&HasLastIndex != 0
	if e := a.newEntry(); e != nil && (e.Term == 0 || e.Term == term) {
		end, isShown = e.Index-1, true
	}
	actsAsLeader := s.leads() || a.Kind == ClientRequest
	if isShown && isKnown && actsAsLeader && end < m.MaxCommit {
		m.AddFact(&Fact{Kind: Elected, Server: s.id, Term: term, Index: end + 1})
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
	case s.role != Leader || m.leaderOf(term) != s.id:
		return false
	case e != nil:
		return e.Term == term
	}
	// For another term, all lines of all servers about its election would have to be missing.
	isLastTerm := m.begun == term && m.gaps == 0 && !m.Group.Apart
	return a.Kind == AdvanceCommitIndex && isLastTerm
}

// noteCommitIndex records the commit index of s as a fact, even if the entry there is unknown.
func (m *Machine) noteCommitIndex(s *server, a *Action) {
	term, at := s.term.Lo.N, Tip{Index: s.commit.Lo.N}
	if a.After.Role == Leader && m.leaderOf(term) == s.id { // earlier lines of its term may have shown that entry
		at.Run = m.branch(term, at.Index).Run
	}
	isFact := s.shownCommit.index == at.Index && s.shownCommit.term == term
	mayBeOfLaterTerm := at.Index <= s.commitFromVotes
	isNews := at.Run != 0 || at.Index >= m.MaxCommit
	if isNews && !isFact && !mayBeOfLaterTerm {
		m.AddFact(&Fact{Kind: Committed, Server: s.id, Term: term, Tip: at, Index: at.Index, Known: at.Run != 0})
	}
}
