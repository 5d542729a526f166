package spec

// This file lets a leader go on leading its term after a restart, as openraft's does. If it has kept every entry of that term, the
// others cannot tell its crash from a pause. The proof in formal/Core.tla has no such step, so the report names it as an
// assumption.

// tryResuming reports whether s takes up its leadership in its first step after a restart, and replays that.
func (m *Machine) tryResuming(s *server, c *State) bool {
	term := c.CurrentTerm
	run := m.Lineage.Run(m.Lineage.Find(term))
	hasKeptEntries := c.lastTerm() == term && c.LastIndex >= max(run.End, run.Low)
	hasJustRestarted := s.lastLine == s.startedAt
	isItsTerm := run.Leader == s.id && s.term.Lo.N <= term
	if !hasJustRestarted || !isItsTerm || !hasKeptEntries {
		return false
	}
	m.noteAssumption("leader-resumes")
	s.resignedTerm = 0
	s.become(Leader, m.by)
	s.allowAppendsIn(term)
	s.useAnswersOf(term)
	s.matchOf(s.id).upTo(Any, m.by)
	for _, follower := range m.servers { // each acknowledges what it has again, without a new state
		switch {
		case follower == nil:
		case follower.stored.Has&HasLastIndex != 0:
			m.acknowledgeDisk(follower)
		default:
			m.implyAck(follower, m.action, term)
		}
	}
	return true
}
