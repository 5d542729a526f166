package spec

import "github.com/tracecheck/tracecheck/internal/conventions"

// This file lets a leader go on leading its term after a restart, as openraft's does. If it has kept every entry of that term, the
// others cannot tell its crash from a pause. The safety proof of formal/core/Core.tla does not cover this step, so the report names it as
// an assumption.

// mayResume reports whether s takes up its leadership in its first step after a restart.
func (m *Machine) mayResume(s *server, c *State) bool {
	hasJustRestarted := s.lines.last == s.lines.start
	isItsTerm := m.entriesOfTerm(c.CurrentTerm).Leader == s.id && s.term.Lo.N <= c.CurrentTerm
	return hasJustRestarted && isItsTerm && m.mayHaveKeptTerm(s, c)
}

// mayHaveKeptTerm reports whether the log of s may have all entries of the term in c that any line has shown, and at least one.
func (m *Machine) mayHaveKeptTerm(s *server, c *State) bool {
	term := c.CurrentTerm
	ofTerm := m.entriesOfTerm(term)
	end := max(ofTerm.End, ofTerm.Low)
	if c.Has&HasLastTerm == 0 && !m.lineIsState { // an event need not show the log
		return m.mayHold(s, Tip{end, m.Lineage.Find(term)}) != Fails
	}
	hasUnreadEnd := c.Has&HasLastTerm == 0 && len(m.action.Entries) > 0 // its last entry is listed, but could not be read
	mayEndInTerm := c.lastTerm() == term || hasUnreadEnd && c.LastIndex == ofTerm.End
	return mayEndInTerm && c.LastIndex >= end
}

// resumeAmongEvents lets a whole state do that, as in a recording, and an Observe of a whole run.
func (m *Machine) resumeAmongEvents(s *server, c *State) {
	g := m.Group
	if c.Role == Leader && (conventions.HasWholeStates(&g.Recording) || g.Plain && g.WholeRun) && m.mayResume(s, c) {
		for i := range s.logs.all() { // if no line has shown its log, later ones must bear that out
			s.logs.of[i].noteReaches(m.entriesOfTerm(c.CurrentTerm).End)
		}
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
