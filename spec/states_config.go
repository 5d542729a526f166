package spec

import "cmp"

// This file checks the configuration in a recorded state against the log in that state. It need not be one step from the server's
// previous configuration, since a snapshot or a batch of entries may skip several.

// proposesInState checks the configuration entries that leader s has appended since its last state.
func (m *Machine) proposesInState(s *server, a *Action) {
	var changes []Entry
	for _, e := range a.Entries {
		isNewAndOwn := s.logs.n == 1 && e.Index > s.logs.of[0].End && e.Term == a.After.CurrentTerm
		if e.Kind == Configuration && isNewAndOwn {
			changes = append(changes, e)
		}
	}
	if changes == nil {
		return
	}
	s.configs[1] = s.configs[0] // a win on this line has taken the new one already
	m.risksSecondChange(s, changes[0].Config)
	m.proposesConfig(s, &Action{Entries: changes})
	for i := range changes {
		m.configWritten(s, &changes[i])
	}
}

// risksSecondChange notes a leader that proposes other voters while an earlier change of them is not committed. With
// [Profile.ConfigOnApply] that breaks no rule until a quorum is counted across both.
func (m *Machine) risksSecondChange(s *server, next ConfigID) {
	last, has := m.latestConfigEntry(s)
	bothAreKnown := has == Holds && next != 0 && last.config != 0
	if !m.Group.Profile.ConfigOnApply || !bothAreKnown {
		return
	}
	bothChangeVoters := !m.sameVoters(s.configs[1], last.config) && !m.sameVoters(last.config, next)
	if bothChangeVoters && last.tip.Index > max(m.MaxCommit, m.action.After.CommitIndex) {
		m.noteHazard("two-pending-changes", "leader %s proposed %s while the change at %s was not committed",
			m.Name(s.id), m.configText(m.Group.ConfigOf(next)), m.TipText(last.tip))
	}
}

// usesConfigOfLog checks that the configuration in a state is the last one in its log. With [Profile.ConfigOnApply], it is the last
// one up to some index between those that s has applied and committed.
func (m *Machine) usesConfigOfLog(s *server, c *State) {
	if s.lastLine == 0 || m.by.kind() == Restart && c.SnapshotIndex == 0 {
		mayBeNewcomer := s.lastLine == 0 || s.isJoining || c.LastIndex == 0
		s.isJoining = mayBeNewcomer && !m.sameVoters(c.Config, m.Group.Voters)
	}
	isFirstLeader := c.Role == Leader && m.Elections == 1 && m.Group.WholeRun
	if m.firstConfig.config == 0 && isFirstLeader {
		m.firstConfig = founding{config: cmp.Or(s.configs[0], c.Config), by: m.by}
	}
	l, one := s.logs.one()
	logIsShown := one && l.whole() && c.Has&HasLastIndex != 0
	if len(m.changes) == 0 || !logIsShown {
		return
	}
	applied, committed := l.End, l.End
	if m.Group.Profile.ConfigOnApply {
		applied = c.AppliedIndex // a snapshot that it has received may still wait to be applied
		committed = max(applied, c.SnapshotIndex, s.commit.Lo.N, s.formerCommit.N, s.commitBeforeRestart)
	}
	due, truth := m.configBetween(l.Base, applied, committed, c.Config)
	s.isJoining = s.isJoining && truth != Holds
	// A newcomer may keep the voters with which it was started, until it has caught up.
	if b := m.breaks(configFromLog, s, truth.unless(s.isJoining && c.SnapshotIndex <= m.bootstrapEnd)); b != nil {
		m.reportStaleConfig(b, c, due)
	}
}

// configBetween reports whether a log has a configuration at some index from first to last. If not, it returns the one at first.
func (m *Machine) configBetween(log Tip, first, last uint64, c ConfigID) (due configEntry, truth Truth) {
	opaque := m.opaquePrefix(log)
	entry, all := m.lastConfigAfter(log, opaque, func(e *configEntry) bool {
		mayBeTurnedDown := m.Group.Profile.ConfigOnApply && !m.trail(e.config).used
		explainsIt := e.tip.Index <= last && m.sameVoters(e.config, c)
		mustBeApplied := e.tip.Index <= first && !mayBeTurnedDown
		return explainsIt || mustBeApplied
	})
	isPastBootstrap := opaque <= m.bootstrapEnd && first >= m.bootstrapEnd
	firstConfigCounts := all && isPastBootstrap && m.firstConfig.config != 0
	switch {
	case entry != nil:
		due = *entry
	case firstConfigCounts && m.Group.ConfigOf(c).hasVoters(): // a server that waits to be added has none
		due = configEntry{config: m.firstConfig.config, ref: m.firstConfig.by.Ref, by: m.firstConfig.by.server()}
	default:
		return due, Unknown
	}
	return due, Is(m.sameVoters(due.config, c))
}

func (m *Machine) reportStaleConfig(b *Breach, c *State, due configEntry) {
	used, right := m.configText(m.Group.ConfigOf(c.Config)), m.configText(m.Group.ConfigOf(due.config))
	where := "in its log"
	b.Help = `if a configuration counts only once it is applied, write "profile":{"configOnApply":true} into the header`
	if m.Group.Profile.ConfigOnApply {
		where, b.Help = "that it has applied", ""
	}
	b.Message = sprintf("server %s uses configuration %s; the last one %s is %s, at %s", m.Name(b.Server), used, where, right, m.TipText(due.tip))
	if due.tip.Index == 0 {
		b.Message = sprintf("server %s uses configuration %s; the group began with %s, and no entry %s changes that", m.Name(b.Server), used, right, where)
	}
	m.Because(b, due.ref, due.by, "shows configuration "+right)
	b.Allowed = "configuration " + right
	m.finish(b, "uses configuration "+used, FieldConfig, FieldLastIndex)
}
