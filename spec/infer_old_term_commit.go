package spec

// This file detects the bug of Raft's Figure 8 in a log without acknowledgements: a leader commits an entry of an earlier term by
// itself.
//
// One line with such a commit proves nothing, because many programs log each entry of a commit separately. But the line for the
// leader's own entry then follows at once. So we report, as inconclusive, a leader that takes a client's request instead.

// leaderCommit is the last commit index that a server has shown as leader.
type leaderCommit struct {
	Bound
	term   uint64
	isRise bool // it was lower before, and no request has been judged by it yet
}

// followLeaderCommits runs after the step of a line, and before [Machine.noteLengths] raises the highest commit index of s.
func (m *Machine) followLeaderCommits(s *server, a *Action) {
	showsCommitIndex := a.Kind == AdvanceCommitIndex && a.After.Has&HasCommit != 0 && a.Index == 0
	switch {
	case m.quiet:
		s.leaderCommit.isRise = false
	case showsCommitIndex && s.role != Leader:
		m.followersShowCommits = true
	case showsCommitIndex && m.inOwnTerm(s):
		m.noteLeaderCommit(s, a.After.CommitIndex)
	case a.Kind == AdvanceCommitIndex:
		s.leaderCommit.isRise = false
	case a.Kind == ClientRequest && m.inOwnTerm(s):
		m.checkHasCommittedOwnEntry(s)
	}
}

// noteLeaderCommit records a commit index. A new leader may only repeat one that it has learned as follower, without a line.
func (m *Machine) noteLeaderCommit(s *server, n uint64) {
	term := s.term.Lo.N
	knowsEarlier := m.followersShowCommits || s.leaderCommit.term == term
	isHighest := n > max(s.highestCommit.N, s.formerCommit.N)
	if isHighest {
		s.leaderCommit = leaderCommit{Bound: Bound{n, m.by}, term: term, isRise: knowsEarlier}
	}
}

// checkHasCommittedOwnEntry checks the last commit of a leader that takes a request.
func (m *Machine) checkHasCommittedOwnEntry(s *server) {
	last := s.leaderCommit
	s.leaderCommit.isRise = false
	if !last.isRise || last.term != s.term.Lo.N {
		return
	}
	earlier := m.earlierLeaderCommit(last)
	if earlier.N == 0 && last.N >= m.firstOwn(s) {
		return
	}
	b := m.broken(CommitCurrentTerm, s)
	if b == nil {
		return
	}
	b.Message = sprintf("leader %s of term %d raised its commit index to %d and no further; that entry must be from an earlier term", m.Name(s.id), last.term, m.written(last.N))
	m.Because(b, earlier.By.Ref, earlier.By.server(), sprintf("commits %d as leader of term %d", m.written(earlier.N), earlier.term))
	if earlier.N == 0 {
		m.Because(b, m.Lineage.Run(m.Lineage.Find(last.term)).Ref, s.id, sprintf("leads term %d with a log that ends at %d", last.term, m.written(m.firstOwn(s)-1)))
	}
	m.Because(b, last.By.Ref, s.id, sprintf("commits %d", m.written(last.N)))
	b.Allowed = sprintf("committing %d together with an entry of term %d (Raft Figure 8)", m.written(last.N), last.term)
	b.Doubt("the line names one of several entries that were committed together; then call its value index, and not commitIndex")
	m.finish(b, "takes the next request")
}

// earlierLeaderCommit returns a commit of an earlier term that includes c, or zero.
func (m *Machine) earlierLeaderCommit(c leaderCommit) leaderCommit {
	for _, other := range m.servers {
		if other != nil && other.leaderCommit.term < c.term && other.leaderCommit.N >= c.N {
			return other.leaderCommit
		}
	}
	return leaderCommit{}
}
