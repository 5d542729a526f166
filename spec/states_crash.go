package spec

// A process may be killed after it has written to its disk, and before its hook writes the state. So a restart may hide one legal
// step. This file has the step that needs more than a message, a win, and the limit: no step loses what was stored.

// replayHiddenWin replays the win of s if it restarts with an entry that only it can have created, and it had the votes. c is its
// state after the restart.
func (m *Machine) replayHiddenWin(s *server, c *State) {
	term := c.CurrentTerm
	if c.lastTerm() != term || m.leaderOf(term) != Nil || m.mayBootstrap(term) || m.missing.linesOf(ShowsRestart) {
		return
	}
	m.gatherVotes(s, term)
	hasMajority := s.role.shown == Candidate && s.term.Lo.N == term && m.mayWin(s) != Fails
	winsAlone := s.term.Hi.N+1 == term && m.anyConfigInForce(s, func(c *Config) bool { return c.Quorum(SetOf(s.id)) }) == Holds
	if hasMajority || winsAlone {
		m.becomeLeader(s, &State{Has: HasTerm, CurrentTerm: term})
	}
}

// shownAsStored returns the part of the last state of s that counts as stored only because it has no "stored" to say otherwise.
func (m *Machine) shownAsStored(s *server) State {
	if s.stored.Has&HasLastIndex != 0 || m.missing.linesOf(ShowsRestart) {
		return State{}
	}
	shown := m.State(s.id)
	if s.stored.Has != 0 { // it shows the term on its disk
		shown.CurrentTerm = 0
	}
	return shown
}

// checkKeepsShown checks that s restarts with the term and the entries of its last state. If a majority has needed them, another guard
// has found a violation. Otherwise the recording may just lack "stored", so the finding is inconclusive.
func (m *Machine) checkKeepsShown(s *server, c *State) {
	was := &m.shownBeforeCrash
	var rule *Rule
	var lost string
	switch {
	case c.LastIndex == 0 && m.mayBeRemoved(s, 0): // it may have been removed, wiped and added again
		return
	case c.CurrentTerm < was.CurrentTerm:
		rule, lost = RestartKeepsTerm, sprintf("term %d", was.CurrentTerm)
	case m.losesEntries(s, was, c), m.losesEntryOfItsLeader(s, was, c):
		rule, lost = RestartKeepsLog, "entry "+m.lastText(was)
	default:
		return
	}
	if b := m.broken(rule, s); b != nil {
		b.Message = sprintf("server %s restarted without %s, which its last state shows", m.Name(s.id), lost)
		m.Because(b, s.lines.last, s.id, "shows "+lost)
		b.Allowed = "a restart with " + lost
		if rule == RestartKeepsLog && m.hasAcknowledged(s, Tip{was.LastIndex, m.Lineage.Find(was.LastTerm)}, c.LastIndex+1) {
			m.because(b, s.stored.arrival, "receives its acknowledgement")
		} else {
			b.Doubt(`that state was ahead of its disk; then show the disk under "stored"`)
		}
		b.Fields = []Field{FieldTerm, FieldLastIndex}
		m.finish(b, "restarts without it")
	}
}

// losesEntries reports whether the state c has a shorter log than was, although the leader of its term cannot have cut it there.
func (m *Machine) losesEntries(s *server, was, c *State) bool {
	if c.Has&HasLastIndex == 0 || c.LastIndex >= was.LastIndex {
		return false
	}
	old, firstLost := Tip{was.LastIndex, m.Lineage.Find(was.LastTerm)}, c.LastIndex+1
	if e, _ := m.Lineage.At(old, firstLost); m.Lineage.Run(e.Run).Leader == s.id {
		return false // a leader need not store its own entries before it counts them (thesis §10.2.1), and real ones show them earlier
	}
	if m.leaderOf(c.CurrentTerm) == Nil {
		return !m.missing.causesOfState // otherwise its win may stand on a later line
	}
	return m.Lineage.Same(old, m.leaderLog(c.CurrentTerm, firstLost), firstLost) == Holds
}

// losesEntryOfItsLeader reports whether follower s had an entry of its term, and c ends in an older one. Only a later leader can cause that.
func (m *Machine) losesEntryOfItsLeader(s *server, was, c *State) bool {
	hadEntry := was.lastTerm() == c.CurrentTerm && m.leaderOf(c.CurrentTerm) != s.id
	return hadEntry && c.lastTerm() != 0 && c.lastTerm() < c.CurrentTerm
}
