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
	isRise bool // the leader has raised it to N itself, and that has not been checked yet
}

// followLeaderCommits remembers a leader's commit, and checks it at the leader's next request from a client. It must run before
// [Machine.noteLengths] raises the highest commit index of s.
func (m *Machine) followLeaderCommits(s *server, a *Action) {
	// a.Index would name just one of the committed entries, and not the commit index.
	showsCommitIndex := a.Kind == AdvanceCommitIndex && a.After.Has&HasCommit != 0 && a.Index == 0
	switch {
	case m.lineHasFinding:
		s.commits.settleRise()
	case showsCommitIndex && s.role.shown != Leader:
		m.followersShowCommits = true
	case showsCommitIndex && m.inOwnTerm(s):
		m.noteLeaderCommit(s, a.After.CommitIndex)
	case a.Kind == AdvanceCommitIndex: // a further commit, which may include the leader's own entry
		s.commits.settleRise()
	case a.Kind == ClientRequest && m.inOwnTerm(s):
		m.checkHasCommittedOwnEntry(s)
		s.commits.settleRise()
	}
}

// noteLeaderCommit records the commit index n of a leader. It counts as a rise only if the previous value would have had a line.
// Otherwise a new leader may just be repeating what it has learned as follower.
func (m *Machine) noteLeaderCommit(s *server, n uint64) {
	term := s.term.Lo.N
	now := leaderCommit{Bound: Bound{n, m.by}, term: term}
	now.isRise = m.followersShowCommits || s.commits.asLeader.term == term || m.exceedsEarlierLeaders(now)
	s.commits.noteAsLeader(now)
}

// exceedsEarlierLeaders reports whether the earlier leaders of a whole run have logged their commits, and none has reached c.
func (m *Machine) exceedsEarlierLeaders(c leaderCommit) bool {
	anyCommit := leaderCommit{Bound: Bound{N: 1}, term: c.term}
	return !m.missing.causes && m.earlierLeaderCommit(anyCommit).N != 0 && m.earlierLeaderCommit(c).N == 0
}

// checkHasCommittedOwnEntry checks the last commit of a leader that takes a request.
func (m *Machine) checkHasCommittedOwnEntry(s *server) {
	last := s.commits.asLeader
	if !last.isRise || last.term != s.term.Lo.N {
		return
	}
	// The entry is from an earlier term if an earlier leader has committed it, or if it precedes the first entry of this term.
	earlier := m.earlierLeaderCommit(last)
	if earlier.N == 0 && last.N >= m.firstIndexOfOwnTerm(s) {
		return
	}
	if m.hasSpreadOwnEntry(s) {
		return
	}
	b := m.broken(CommitCurrentTerm, s)
	if b == nil {
		return
	}
	b.Message = sprintf("leader %s of term %d raised its commit index to %d and no further; that entry must be from an earlier term",
		m.Name(s.id), last.term, m.written(last.N))
	m.Because(b, earlier.By.Ref, earlier.By.server(), sprintf("commits %d as leader of term %d", m.written(earlier.N), earlier.term))
	if earlier.N == 0 {
		m.Because(b, m.entriesOfTerm(last.term).Ref, s.id, sprintf("leads term %d with a log that ends at %d", last.term, m.written(m.firstIndexOfOwnTerm(s)-1)))
	}
	m.Because(b, last.By.Ref, s.id, sprintf("commits %d", m.written(last.N)))
	b.Allowed = sprintf("committing %d together with an entry of term %d (Raft Figure 8)", m.written(last.N), last.term)
	b.Doubt("the line names one of several entries that were committed together; then call its value index, and not commitIndex")
	m.finish(b, "takes the next request")
}

// hasSpreadOwnEntry reports whether a majority of the declared voters has an entry of the term that s leads. It may then commit any part of
// its log up to there, as one does that stops at each change of the voters.
func (m *Machine) hasSpreadOwnEntry(s *server) bool {
	voters, first := m.Group.ConfigOf(m.Group.Voters), m.firstIndexOfOwnTerm(s)
	return voters != nil && first != 0 && !s.unseen.answers && voters.Quorum(s.tally.holders(first))
}

// earlierLeaderCommit returns a commit of an earlier term that includes c, or zero.
func (m *Machine) earlierLeaderCommit(c leaderCommit) leaderCommit {
	for _, other := range m.servers {
		if other != nil && other.commits.asLeader.term < c.term && other.commits.asLeader.N >= c.N {
			return other.commits.asLeader
		}
	}
	return leaderCommit{}
}
