package spec

import "slices"

// This file checks that a state has its cause in the earlier states of other servers. If every step is recorded, a candidate shows
// its candidacy before anybody votes for it, and a leader shows an entry before a follower has it.

// maxShownTerms is for how many terms the campaigns of a server, and the commits of a group, are remembered.
const maxShownTerms = 32

// campaignTerms are the terms in which a server has been a candidate or has voted for itself.
type campaignTerms struct {
	terms   []uint64
	since   uint64 // the list has all from this term on
	isKnown bool   // its first line was a state
}

func (c *campaignTerms) add(term uint64) {
	if slices.Contains(c.terms, term) {
		return
	}
	c.terms = append(c.terms, term)
	if len(c.terms) > maxShownTerms {
		c.since, c.terms = max(c.since, c.terms[0]+1), c.terms[1:]
	}
}

// seesCauses reports whether the line is a state, and all steps before it have had their lines.
func (m *Machine) seesCauses() bool {
	return m.ofState && m.isOrderedRun()
}

// hasNotCampaigned reports whether s cannot have asked for votes in a term.
func (m *Machine) hasNotCampaigned(s *server, term uint64) bool {
	c := &s.campaignTerms
	wouldBeListed := m.seesCauses() && c.isKnown && term >= c.since
	return wouldBeListed && !slices.Contains(c.terms, term)
}

// checkVotesByShownLog checks a new vote against the log that s had before its step, unless the step has left it a worse one. A vote
// for the leader decides nothing, and some programs note their leader in that way.
func (m *Machine) checkVotesByShownLog(s *server, c *State) {
	isNew := c.CurrentTerm > s.term.Lo.N || s.vote.is(Nil)
	if !isNew || m.by.kind() == Restart || slices.Contains([]ID{Nil, s.id, m.leaderOf(c.CurrentTerm)}, c.VotedFor) {
		return
	}
	own := offered{lastIndex: c.LastIndex, lastTerm: c.lastTerm()}
	if o := m.server(c.VotedFor).offeredIn(c.CurrentTerm); o != nil && own.outranks(o.lastIndex, o.lastTerm) {
		asks := Message{Type: RequestVoteRequest, Has: logPlace, From: c.VotedFor, To: s.id, Term: o.term, LogIndex: o.lastIndex, LogTerm: o.lastTerm}
		m.checkVotesUpToDate(s, &request{Message: asks, by: o.by}, UpToDate, "its vote")
	}
}

// checkHoldsShownEntries checks that the last entry of s is one that its leader had shown. run is that of its term, as before the line.
func (m *Machine) checkHoldsShownEntries(s *server, c *State, run *Run) {
	if run.Leader == Nil || run.Leader == s.id || c.LastIndex <= run.End {
		return
	}
	if b := m.broken(AppendNeedsRequest, s); b != nil {
		leader := m.Name(run.Leader)
		b.Message = sprintf("the log of server %s ends at %s; %s, the leader of term %d, has shown no entry after %d", m.Name(s.id), m.lastText(c), leader, run.Term, m.written(run.End))
		b.Doubt(sprintf(`%s sends entries before its state has them; write that state first, with the unstored entries under "log"`, leader))
		m.BecauseLeader(b, run.Term)
		m.finish(b, "shows a log that ends at "+m.lastText(c), FieldLastIndex)
	}
}

// firstCommit says that the entries after an index were not committed before a term.
type firstCommit struct{ after, term uint64 }

// noteCommitTerm notes in which term entries are committed. A pre-vote may relay that to a server of an earlier term, which is
// outside the proof.
func (m *Machine) noteCommitTerm(s *server, c *State) {
	for i := range m.firstCommits {
		switch first := &m.firstCommits[i]; {
		case first.term <= c.CurrentTerm, c.CommitIndex <= first.after:
		case c.Role == Leader: // it has been replaced, and counts late answers
			first.after = c.CommitIndex
		case c.CommitIndex <= m.MaxCommit:
			s.commitFromVotes = max(s.commitFromVotes, c.CommitIndex)
			m.noteAssumption("later-commit")
		}
	}
	n := len(m.firstCommits)
	isFirstOfTerm := n == 0 || m.firstCommits[n-1].term < c.CurrentTerm
	if c.Role == Leader && c.CommitIndex > m.MaxCommit && isFirstOfTerm {
		m.firstCommits = append(m.firstCommits[max(0, n+1-maxShownTerms):], firstCommit{max(m.MaxCommit, m.bootstrapEnd), c.CurrentTerm})
	}
}
