package spec

import "slices"

// This file checks a leader that proposes a change of the voters (Raft §6, thesis §4). [Machine.proposeConfigs] is the entry point.
// A simple configuration has one set of voters. A joint one has several, and needs a majority of each.

// proposeConfigs takes a line on which a leader proposes configurations.
func (m *Machine) proposeConfigs(s *server, a *Action) {
	if m.Group.Profile.UncheckedConfigs || !s.role.possible.has(Leader) {
		return
	}
	changes, isNew := m.newChanges(s, a)
	if !isNew {
		return
	}
	m.recallConfig(s)
	m.checkProposedChanges(s, changes)
}

// checkProposedChanges checks those configurations. The previous one must be committed, and so must an entry of the leader's own term
// (the single-server bug of 2015). Each new one must be a single step away.
func (m *Machine) checkProposedChanges(s *server, changes []Entry) {
	seesEachChange := !m.missing.linesOf(ShowsConfig) || !m.missing.linesOf(ShowsConfigLog)
	voters := m.votersToChange(s, changes[0].Config)
	var earlier *Entry // the last entry so far on this line that changes the voters
	for i := range changes {
		next := changes[i].Config
		keepsVoters := next == 0 || m.sameVoters(voters, next)
		switch {
		case keepsVoters: // learners are in no majority, so only changes of the voters have to wait
		case m.Group.Profile.ConfigOnApply: // a proposal changes nothing yet; config_lag.go checks the quorums instead
		case earlier != nil:
			m.checkOneAtATime(s, &configEntry{tip: Tip{earlier.Index, m.Lineage.Find(earlier.Term)}, config: earlier.Config})
		default:
			m.checkWaitsForCommits(s, next)
		}
		if !keepsVoters && voters != 0 && changes[i].Index != 0 {
			earlier = &changes[i]
		}
		m.checkFollowsByStep(s, m.Group.ConfigOf(voters), m.Group.ConfigOf(next), seesEachChange)
		voters = next
	}
}

// newChanges returns the configuration entries that s proposes on a line, at least one. Their Config is 0 if the line hides it.
// isNew is false if they are in its log already.
func (m *Machine) newChanges(s *server, a *Action) (changes []Entry, isNew bool) {
	l, one := s.logs.one()
	for _, e := range a.Entries {
		if e.Kind != Configuration {
			continue
		}
		if one && e.Index != 0 && e.Index <= l.End {
			return nil, false
		}
		changes = append(changes, e)
	}
	hidesVoters := !slices.ContainsFunc(changes, func(e Entry) bool { return e.Config != 0 })
	if hidesVoters && a.After.Has&HasConfig != 0 && !m.Group.Profile.ConfigOnApply {
		return []Entry{{Config: a.After.Config}}, true // take the configuration after the step as one change
	}
	if changes == nil { // one change, of which nothing is known
		return []Entry{{}}, true
	}
	return changes, true
}

// votersToChange returns the configuration that a proposal of s follows; 0 if it is not known. That is the last one in its log,
// also if configurations count only once they are applied.
func (m *Machine) votersToChange(s *server, next ConfigID) ConfigID {
	if !m.Group.Profile.ConfigOnApply {
		return s.config()
	}
	last, has := m.latestConfigEntry(s)
	switch {
	case has == Fails || m.sameVoters(last.config, s.config()):
		return s.config()
	case has == Unknown || next == 0:
		return 0
	}
	// The state machine may have turned a committed change down, or a later entry that no line shows may have replaced it.
	mayBeVoid := m.mayBeCommitted(s, last.tip.Index) != Fails
	if mayBeVoid && singleStep(m.Group.ConfigOf(last.config), m.Group.ConfigOf(next)) == Fails {
		return s.config()
	}
	return last.config
}

// checkWaitsForCommits checks that leader s has committed what it must before it changes the voters.
func (m *Machine) checkWaitsForCommits(s *server, next ConfigID) {
	l, one := s.logs.one()
	e, has := m.latestConfigEntry(s)
	if !one || has == Holds && m.sameVoters(e.config, next) { // its log is uncertain, or has those voters already
		return
	}
	// The previous change must be committed: the entry that began a joint configuration, or else the last change that s wrote.
	if has == Holds && !m.isSimpleConfig(e.config) {
		if first := m.firstWithVoters(s, e); first != nil {
			m.checkOneAtATime(s, first)
		}
	} else if m.mayHold(s, s.voters.lastChange.tip) == Holds {
		m.checkOneAtATime(s, &s.voters.lastChange)
	}
	// So must an entry of its own term.
	if m.isSimpleConfig(next) && m.isSimpleConfig(s.config()) { // a joint change is safe in any term
		m.checkAfterOwnCommit(s, ChangeAfterOwnCommit, "proposes a configuration")
	}
	// The rest is about entering and leaving a joint configuration.
	change, before := m.lastChange(s, l)
	if change != nil && !m.missing.linesOf(ShowsConfigLog) {
		// The change may be an earlier leader's. If a server has committed it, s may know that from its disk.
		if m.isSimpleConfig(change.config) && m.isJoint(next) && change.tip.Index > m.MaxCommit {
			m.checkOneAtATime(s, change)
		}
		m.checkFinishesJoint(s, before, change, m.Group.ConfigOf(next))
	}
	if m.isJoint(s.config()) {
		m.checkLeavesJoint(s, before, next)
	}
}

// checkFinishesJoint checks that a leader goes on from a joint configuration to its new voters, and not back to the old ones.
// The configuration before it says which those are, since a line may show the two sets in any order.
func (m *Machine) checkFinishesJoint(s *server, before *Config, change *configEntry, next *Config) {
	joint := m.Group.ConfigOf(change.config)
	incoming := slices.DeleteFunc(slices.Clone(joint.Quorums), before.has)
	knowsNewVoters := len(joint.Quorums) == 2 && len(incoming) == 1
	goesBack := knowsNewVoters && !next.has(incoming[0]) && singleStep(joint, next) == Holds
	if !goesBack {
		return
	}
	b := m.breaks(SingleStepOrJoint, s, Fails)
	if b == nil {
		return
	}
	b.Message = sprintf("leader %s gave up the joint configuration %s for %s; another leader may still finish that change, and decide with %s alone",
		m.Name(s.id), m.configText(joint), m.configText(next), m.setText(incoming[0]))
	m.Because(b, change.ref, change.by, sprintf("goes from configuration %s to %s", m.configText(before), m.configText(joint)))
	b.Allowed = sprintf("going on to %s, and changing back from there", m.setText(incoming[0]))
	// A variant of Raft makes every change wait for a commit in its leader's term. No step shows that it always does.
	if first := m.firstIndexOfOwnTerm(s); first == 0 || m.mayBeCommitted(s, first) != Fails {
		b.Doubt("in this Raft, a leader leaves a joint configuration only after a commit in its own term")
		b.Help = "this is safe only if no leader ever leaves a joint configuration before a commit in its own term; if yours never does, use --skip M03"
	}
	m.finish(b, "proposes configuration "+m.configText(next), FieldConfig)
}

// checkLeavesJoint checks any way out of a joint configuration, also of the group's first, or of one with three sets. before is the
// configuration that came before it, or nil. No other leader may have left it for voters whose quorums need not overlap.
func (m *Machine) checkLeavesJoint(s *server, before *Config, next ConfigID) {
	joint, voters := m.Group.ConfigOf(s.config()), m.Group.ConfigOf(next)
	incoming := joint.Quorums[:1] // as the line has named them
	if before != nil {
		incoming = slices.DeleteFunc(slices.Clone(joint.Quorums), before.has)
	}
	if isForwards := len(joint.Quorums) == 2 && len(incoming) == 1 && voters.has(incoming[0]); !isForwards {
		m.noteAssumption("joint-given-up")
	}
	rival := m.rivalChange(s, voters)
	if rival == nil {
		return
	}
	if b := m.breaks(SingleStepOrJoint, s, Fails); b != nil {
		other := m.configText(m.Group.ConfigOf(rival.config))
		b.Message = sprintf("leader %s left the joint configuration %s for %s; leader %s has left it for %s, and each of the two can now decide without the other",
			m.Name(s.id), m.configText(joint), m.configText(voters), m.Name(rival.by), other)
		m.Because(b, rival.ref, rival.by, "appends configuration "+other)
		b.Allowed = sprintf("going on to %s, or first committing an entry of its own term", other)
		m.finish(b, "proposes configuration "+m.configText(voters), FieldConfig)
	}
}

// rivalChange returns an entry with which an earlier leader has left the configuration of s for voters that need not overlap
// the next ones. It returns nil if there is none, or if a commit may have ruled out that anybody wins with that entry.
func (m *Machine) rivalChange(s *server, next *Config) *configEntry {
	if first := m.firstIndexOfOwnTerm(s); first == 0 || m.mayBeCommitted(s, first) != Fails {
		return nil
	}
	for i := range m.configEntries {
		e := &m.configEntries[i]
		term, _ := m.Lineage.Term(e.tip)
		// A commit at its index, or of a later term, may keep the holders of e from winning.
		isOutdated := e.tip.Index <= m.MaxCommit || m.Lineage.Run(m.lastCommitFact.run).Term > term
		isRival := m.sameVoters(e.before, s.config()) && term < s.term.Lo.N && m.mayHold(s, e.tip) == Fails
		if isRival && !isOutdated && singleStep(m.Group.ConfigOf(e.config), next) == Fails {
			return e
		}
	}
	return nil
}
