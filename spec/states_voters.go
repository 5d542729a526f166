package spec

import "cmp"

// This file asks about voters and leaders that nothing in a recording of states explains. The recording may just lack an entry or
// a name, so these findings prevent a pass and accuse nobody.

// checkVotersHaveSource asks about voters that neither the header nor any entry of a whole run has.
func (m *Machine) checkVotersHaveSource(s *server, c *State) {
	first := cmp.Or(m.Group.Voters, m.firstConfig.config)
	switch {
	case first == 0, m.sameVoters(c.Config, first), m.hasEntryFor(c.Config):
		return
	case c.Config == s.configs[beforeLine] && m.by.kind() == Observe: // the line neither changes them nor begins to use them
		return
	case !m.Group.ConfigOf(c.Config).hasVoters(): // it waits to be added
		return
	case !m.believes(ShowsReceives), len(m.changes) == maxConfigEntries: // the entry may be lost or forgotten
		return
	case m.bootstrapEnd > 0 && m.sameVoters(c.Config, cmp.Or(m.firstConfig.config, c.Config)): // they came with the first states
		return
	case c.Role != Leader && (m.Group.Apart || m.leader == Nil): // the line of the entry may follow, or the group is being set up
		return
	}
	if b := m.broken(configFromLog, s); b != nil {
		m.reportStaleConfig(b, c, configEntry{config: first})
		b.Doubt(`an entry that sets these voters does not show them; record every entry, with "config" if it sets one`)
	}
}

// checkHasBeenVoter asks about a new leader that no configuration has had as a voter. One that is being removed may still win
// (thesis §4.2.2).
func (m *Machine) checkHasBeenVoter(s *server) {
	hasVoter := func(id ConfigID) bool { return id != 0 && m.Group.ConfigOf(id).IsVoter(s.id) }
	if m.reading != NothingMissing || s.config() == 0 || hasVoter(m.Group.Voters) {
		return
	}
	for id := range m.configs {
		if m.configs[id].shown != 0 && hasVoter(ConfigID(id)) {
			return
		}
	}
	if b := m.broken(RoleGraph, s); b != nil {
		b.Message = sprintf("server %s became Leader of term %d; the voters are %s, and it has never been one",
			m.Name(s.id), s.term.Lo.N, m.configText(m.Group.ConfigOf(s.config())))
		b.Allowed = "staying Follower until it is a voter"
		b.Doubt(`"voters" in the header or in "config" should name it; or this Raft lets a learner lead on purpose, which is safe (--skip V06)`)
		m.finish(b, "becomes leader", FieldRole, FieldConfig)
	}
}
