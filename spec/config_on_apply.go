package spec

// This file is for libraries, such as etcd's, in which a configuration counts only once its entry is applied; see
// [Profile.ConfigOnApply]. It checks that the entry is committed by then, and by a majority of the previous voters.

// isJoint reports whether a configuration is known to be a joint one.
func (m *Machine) isJoint(c ConfigID) bool { return m.Group.configs[c].Joint() }

// givesUpJoint reports whether the next configuration takes s from a joint one back to the voters from before it.
func (m *Machine) givesUpJoint(s *server, next ConfigID) bool {
	return m.isJoint(s.config()) && !m.sameVoters(s.config(), next) && m.sameVoters(s.voters.previous, next)
}

// takeElectionConfig takes the configuration that the line of an election shows. If it counts only once it is applied, it is checked now,
// because the rest of the line no longer sees it change.
func (m *Machine) takeElectionConfig(s *server, c ConfigID) {
	if m.Group.Profile.ConfigOnApply {
		m.claim(s, &State{Has: HasConfig, Config: c})
	}
	s.voters.switchTo(c)
}

// claimAppliedConfig checks that the entry of an applied configuration is committed.
func (m *Machine) claimAppliedConfig(s *server, c ConfigID) {
	// Find the lowest index that the entry may have: by what any line has shown, and by the log of s.
	entry := m.entryOfConfig(s, c)
	inLog := m.placeAppliedConfig(s, c)
	entry.raise(inLog, Mark{})
	m.applyProposal(s)
	m.trail(c).known = true     // if no line has shown its entry, it was there before any entry that a line shows
	if s.voters.previous == 0 { // its previous configuration is unknown, as after a restart
		m.checkRecallsCommittedConfig(s, inLog)
	}
	if entry.N == 0 || s.voters.previous == 0 { // the entry is unknown, or may have been applied long ago
		return
	}
	b := m.breaks(configAppliedAfterCommit, s, m.mayBeCommitted(s, entry.N))
	if b == nil { // the entry may be committed, so from now on it counts as committed
		m.claimCommitsAtLeast(s, entry.N, CommitQuorum)
		return
	}
	was := m.configText(m.Group.ConfigOf(s.voters.previous))
	now := m.configText(m.Group.ConfigOf(c))
	b.Message = sprintf("server %s went from configuration %s to %s; the entry for that is at %d or later, and its commit index is %d",
		m.Name(s.id), was, now, m.written(entry.N), m.written(s.commit.Lo.N))
	m.because(b, entry.By, sprintf("the entry is at %d or later", m.written(entry.N)))
	b.Allowed = sprintf("staying in %s until %d is committed", was, m.written(entry.N))
	b.Help = appliesOnlyCommitted
	m.finish(b, "shows configuration "+now, FieldConfig, FieldCommit)
}

// claimCommitBeforeApplying checks a leader whose line shows both a new configuration and the commit of its entry. The new voters
// cannot have counted for that entry.
func (m *Machine) claimCommitBeforeApplying(s *server, c *State) {
	next := s.config()
	entry := m.trail(next).index
	if last, isInLog := m.configBetween(s.logs.lastShown().Base, 0, c.CommitIndex, next); isInLog == Holds && entry <= s.commit.Lo.N && m.lineIsState {
		entry = last.tip.Index // the group has had these voters before
	}
	seesEachChange := !m.missing.anyLine && !m.missing.linesOf(ShowsConfig)
	commitsEntryNow := s.commit.Lo.N < entry && entry <= c.CommitIndex
	if seesEachChange && s.leads() && commitsEntryNow {
		// Put the previous voters back for the duration of the count.
		s.voters.switchTo(s.voters.configs[beforeLine])
		wasCommitted := func(e *configEntry) bool { return e.tip.Index <= s.commit.Lo.N }
		if e, _ := m.lastConfigAfter(s.logs.lastShown().Base, 0, wasCommitted); e != nil && m.lineIsState { // the step may have applied that first
			s.voters.switchTo(e.config)
		}
		m.claimCommitsAtLeast(s, entry, nil)
		s.voters.switchTo(next)
	}
}

// checkRecallsCommittedConfig checks the first configuration that s shows after a restart, whose entry is at an index or later. It
// may have forgotten its commit index, but somebody must have committed that entry.
func (m *Machine) checkRecallsCommittedConfig(s *server, index uint64) {
	entry, isKnown := m.entryAt(s, index)
	if !isKnown || !m.seesEveryCommit() {
		return
	}
	if b := m.breaks(configAppliedAfterCommit, s, m.committedAnywhere(entry)); b != nil {
		now := m.configText(m.Group.ConfigOf(s.config()))
		b.Message = sprintf("server %s uses configuration %s; the entry for that is %s, which no server has committed",
			m.Name(s.id), now, m.TipText(entry))
		m.becauseRestart(b, s)
		b.Allowed = "the last configuration that is committed"
		b.Help = appliesOnlyCommitted
		m.finish(b, "shows configuration "+now, FieldConfig, FieldCommit)
	}
}

const appliesOnlyCommitted = "the profile has configOnApply, so a configuration counts only when its entry is committed"

// entryOfConfig returns the lowest index that the entry of the new configuration of s may have; 0 if it is not known.
func (m *Machine) entryOfConfig(s *server, c ConfigID) (entry Bound) {
	if first := m.trail(c).index; first != 0 && s.logs.reach(first) != Fails { // otherwise an older entry may have had the same voters
		entry.N = first
	}
	if !m.isJoint(s.voters.previous) || m.isJoint(c) {
		return entry
	}
	// It leaves a joint configuration. The voters may be those of an earlier time, so their first entry says too little.
	if s.leads() {
		end := s.proposals.leaveJoint(s.knownTerm())
		entry.raise(end.N, end.By)
	}
	if end := m.entryAfter(m.trail(s.voters.previous).index, c); end != nil && s.logs.reach(end.tip.Index) != Fails {
		entry.raise(end.tip.Index, Mark{end.ref, deedOf(&Action{Server: end.by})})
	}
	return entry
}

// entryAfter returns the first entry with configuration c after an index, or nil if that is not known.
func (m *Machine) entryAfter(index uint64, c ConfigID) (first *configEntry) {
	if index == 0 || len(m.configEntries) == maxConfigEntries { // a full list may have dropped the entry
		return nil
	}
	for i := range m.configEntries {
		if e := &m.configEntries[i]; e.tip.Index > index && e.config == c {
			first = e // the highest index comes first, so the last match wins
		}
	}
	return first
}
