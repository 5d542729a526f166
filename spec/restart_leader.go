package spec

import "github.com/tracecheck/tracecheck/internal/conventions"

// This file lets a leader go on leading its term after a restart, as openraft's does. If it has kept every entry of that term, the
// others cannot tell its crash from a pause. The safety proof of formal/core/Core.tla does not cover this step, so the report names it as
// an assumption.

// mayResume reports whether s takes up its leadership in its first step after a restart.
func (m *Machine) mayResume(s *server, c *State) bool {
	term := c.CurrentTerm
	ofTerm := m.entriesOfTerm(term)
	hasUnreadEnd := c.Has&HasLastTerm == 0 && len(m.action.Entries) > 0 // its last entry is listed, but could not be read
	mayEndInTerm := c.lastTerm() == term || hasUnreadEnd && c.LastIndex == ofTerm.End
	hasKeptEntries := mayEndInTerm && c.LastIndex >= max(ofTerm.End, ofTerm.Low) // all that any line has shown
	hasJustRestarted := s.lines.last == s.lines.start
	isItsTerm := ofTerm.Leader == s.id && s.term.Lo.N <= term
	return hasJustRestarted && isItsTerm && hasKeptEntries
}

// resumeAmongEvents lets a whole state without an action do that, as in a recording.
func (m *Machine) resumeAmongEvents(s *server, c *State) {
	if c.Role == Leader && conventions.HasWholeStates(&m.Group.Recording) && m.mayResume(s, c) {
		m.resume(s, c.CurrentTerm)
	}
}

// resume makes s the leader of its term again, without an election.
func (m *Machine) resume(s *server, term uint64) {
	m.noteAssumption("leader-resumes")
	s.led.resume()
	s.role.become(Leader, m.by)
	s.logs.allowAppendsIn(term)
	s.tally.use(term)
	s.tally.matchOf(s.id).upTo(Any, m.by) // it counts its own log without a message
	for _, follower := range m.servers {  // each acknowledges what it has again, without a new state
		switch {
		case follower == nil: // an unused id
		case follower.stored.Has&HasLastIndex != 0: // its states show its disk, so only that counts
			m.acknowledgeDisk(follower)
		default:
			m.implyAck(follower, m.action, term)
		}
	}
}
