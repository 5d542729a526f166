package spec

// Two questions for tests that know the true state of a cluster: is it among what the
// machine holds possible, and does the machine know much?

// Lacks names a variable of a server whose true value the machine holds impossible; empty
// if there is none.
func (m *Book) Lacks(id ID, truth *State) string {
	r := m.Protocol.(*Machine)
	s := r.server(id)
	if s.role.possible != only(Leader) {
		s.role.possible |= only(Follower) | only(PreCandidate)
	}
	r.widenByUnloggedSteps(s)
	r.allowLaterTerms(s)
	if s.role.possible.has(Leader) {
		r.countAcknowledgements(s)
	}
	later := truth.CurrentTerm != s.term.Lo.N
	switch {
	case !s.term.has(truth.CurrentTerm):
		return sprintf("term %d, not within %d and %d", truth.CurrentTerm, s.term.Lo.N, s.term.Hi.N)
	case !later && !s.role.possible.has(truth.Role) && !r.missing.roleChanges:
		return sprintf("role %s, not in %04b", truth.Role, s.role.possible)
	case !later && !r.mayHaveVoted(s, truth.VotedFor):
		return sprintf("vote for %s, not in %s", r.Name(truth.VotedFor), r.setText(s.vote.Of))
	case !s.commit.has(truth.CommitIndex):
		return sprintf("commit index %d, not within %d and %d", truth.CommitIndex, s.commit.Lo.N, s.commit.Hi.N)
	}
	logs := r.logsAfterPending(s)
	if logs.any {
		return ""
	}
	for i := range logs.all() {
		l := &logs.of[i]
		ends := l.End == truth.LastIndex || l.End == Any && truth.LastIndex >= l.Base.Index || l.Led != 0 && truth.LastIndex > l.End
		if ends && (truth.LastIndex > l.End || r.hasEntry(l, truth.LastIndex, truth.LastTerm) != Fails) {
			return ""
		}
	}
	return sprintf("log %s, not %s", r.position(truth.LastIndex, truth.LastTerm), r.logsText(&logs))
}

// Sharp says which variables of a server are known well: its log exactly, the others
// within bounds.
func (m *Book) Sharp(id ID) (log, commit, term, vote bool) {
	s := m.Protocol.(*Machine).server(id)
	l, one := s.logs.one()
	return one && l.isFullyKnown(), !s.commit.open(), !s.term.open(), !s.vote.Any
}

func (r *Range) has(n uint64) bool { return r.Lo.N <= n && n <= r.Hi.N }
