package spec

// This file lets a leader go on leading its term after a restart, as openraft's does. If it has kept every entry of that term, the
// others cannot tell its crash from a pause. The safety proof of formal/core/Core.tla does not cover this step, so the report names it as
// an assumption.

// tryResuming reports whether s takes up its leadership in its first step after a restart, and replays that.
func (m *Machine) tryResuming(s *server, c *State) bool {
	term := c.CurrentTerm
	ofTerm := m.entriesOfTerm(term)
	hasKeptEntries := c.lastTerm() == term && c.LastIndex >= max(ofTerm.End, ofTerm.Low) // all that any line has shown
	hasJustRestarted := s.lastLine == s.startedAt
	isItsTerm := ofTerm.Leader == s.id && s.term.Lo.N <= term
	if !hasJustRestarted || !isItsTerm || !hasKeptEntries {
		return false
	}
	m.noteAssumption("leader-resumes")
	s.resignedTerm = 0
	s.become(Leader, m.by)
	s.allowAppendsIn(term)
	s.useAnswersOf(term)
	s.matchOf(s.id).upTo(Any, m.by)      // it counts its own log without a message
	for _, follower := range m.servers { // each acknowledges what it has again, without a new state
		switch {
		case follower == nil: // an unused id
		case follower.stored.Has&HasLastIndex != 0: // its states show its disk, so only that counts
			m.acknowledgeDisk(follower)
		default:
			m.implyAck(follower, m.action, term)
		}
	}
	return true
}
