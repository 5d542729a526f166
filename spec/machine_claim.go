package spec

// This file compares the variables that a line shows, its claims, with those that the server may have. It passes each to the guard
// of its topic.

// claim checks the state that a line shows against the possible states of s, and narrows them. The term comes first,
// because the other values depend on it.
func (m *Machine) claim(s *server, c *State) {
	if c.Has&HasTerm != 0 && !s.isKnownInTerm(c.CurrentTerm) {
		if c.Role == Candidate && c.CurrentTerm > s.term.Hi.N && m.missing.roleChanges { // its Timeout needs no line of its own
			m.allowCampaign(s)
		}
		m.claimTerm(s, c.CurrentTerm, nil)
	}
	if c.Has&HasRole != 0 && s.role.possible != only(c.Role) {
		m.claimRole(s, c.Role)
	}
	if c.Has&HasVote != 0 {
		m.claimVote(s, c)
	}
	if c.Has&HasCommittable != 0 {
		s.signatures.show(c.Committable)
	}

	// The configuration and the log come before the commit index, which is checked against both.
	reconfigured := c.Has&HasConfig != 0 && s.config() != c.Config
	if c.Has&HasConfig != 0 {
		m.claimConfig(s, c)
	}
	if c.Has&HasLastIndex != 0 {
		m.claimLog(s, c)
		if s.commit.beforeRestart == Any { // a restart that no line shows came before this one, and committed entries stay in the log
			s.commit.recallBeforeRestart(c.LastIndex)
		}
	}
	newSnapshot := c.Has&HasSnapshot != 0 && c.SnapshotIndex > s.snapshot.covers.Lo.N
	if c.Has&HasSnapshot != 0 {
		m.claimSnapshot(s, c)
	}
	appliesConfig := reconfigured && m.Group.Profile.ConfigOnApply
	if appliesConfig {
		m.claimCommitBeforeApplying(s, c)
	}
	if c.Has&HasCommit != 0 {
		if s.commit.is(c.CommitIndex) {
			m.decide(CommitMonotonic, Holds)
		} else {
			m.claimCommit(s, c)
		}
		if m.Group.Profile.CommitMayFall {
			s.commit.fall.noteShown(c.CommitIndex, s.commit.Lo.N)
		}
	}

	// A snapshot, an applied configuration and lastApplied need committed entries, so they come after the commit index.
	if newSnapshot && !m.mayHaveLoadedSnapshot(s, c.SnapshotIndex) {
		m.checkCoversCommitted(s, c.SnapshotIndex)
	}
	if appliesConfig && !m.lineIsState { // for a state, see [Machine.checkUsesConfigOfLog]
		m.claimAppliedConfig(s, s.config())
	}
	if c.Has&HasApplied != 0 {
		m.claimApplied(s, c.AppliedIndex)
	}
	if c.Has&HasFirstIndex != 0 {
		m.claimFirstIndex(s, c.FirstIndex, LogFollowsSnapshot)
	}
}

// isKnownInTerm reports whether s is known to be in a term already. After a restart it is not: the next term that it shows
// says what the disk has kept.
func (s *server) isKnownInTerm(term uint64) bool { return s.term.is(term) && !s.term.isUnread }

// lastTerm returns the term of the last entry, 0 if the line does not show it.
func (c *State) lastTerm() uint64 {
	if c.Has&HasLastTerm == 0 {
		return 0
	}
	return c.LastTerm
}
