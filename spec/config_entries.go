package spec

import "slices"

// This file remembers the configuration entries that lines have shown, in any log, and finds those that a given server holds.

// configTrail is what lines have shown of one configuration.
type configTrail struct {
	shown Ref    // the last line that shows it
	used  bool   // a line has shown it in force
	known bool   // index is valid
	index uint64 // its first entry; 0 if it predates all entries in the trace

	unshownEntry Entry // the lowest index of an entry for it that no line shows, and the term of its first use; see [Machine.checkVotersHaveSource]
	ofNewcomer   bool  // a server was started with it, and has since been started again with an empty log
}

// trail returns what lines have shown of a configuration.
func (m *Machine) trail(c ConfigID) *configTrail {
	for int(c) >= len(m.configs) {
		m.configs = append(m.configs, configTrail{})
	}
	return &m.configs[c]
}

// configEntry is a configuration entry, and the line that showed it.
type configEntry struct {
	tip    Tip
	config ConfigID
	ref    Ref
	by     ID       // the server of that line
	before ConfigID // what its leader had until then; 0 if that is not known
}

// maxConfigEntries is how many configuration entries are remembered: those with the highest indexes.
const maxConfigEntries = 32

// noteConfigEntry records the configuration of an entry, unless that entry is known.
func (m *Machine) noteConfigEntry(t Tip, c ConfigID, by ID) {
	// m.configEntries is sorted, the highest index first.
	i := 0
	for ; i < len(m.configEntries) && m.configEntries[i].tip.Index >= t.Index; i++ {
		if m.configEntries[i].tip == t {
			return
		}
	}
	e := configEntry{tip: t, config: c, ref: m.ref, by: by}
	if a := m.action; a != nil && (a.Kind == ChangeConfiguration || a.Kind == ClientRequest) { // a leader creates the entry now
		e.before = m.server(by).voters.configs[beforeLine]
	}
	m.configEntries = slices.Insert(m.configEntries, i, e)
	m.configEntries = m.configEntries[:min(len(m.configEntries), maxConfigEntries)]
}

// latestConfigEntry returns the last configuration entry that may be in the log of s, and whether it is there.
func (m *Machine) latestConfigEntry(s *server) (configEntry, Truth) {
	for i, e := range m.configEntries {
		if i == maxConfigEntries-1 { // this one stands for all that are forgotten
			return e, Unknown
		}
		if has := m.mayHold(s, e.tip); has != Fails {
			return e, has
		}
	}
	return configEntry{}, Fails
}

// firstWithVoters returns the entry that brought the voters of e into the log of s. The entries since have only changed
// learners. It returns nil if that entry may be older than the trace.
func (m *Machine) firstWithVoters(s *server, e configEntry) *configEntry {
	for _, older := range m.configEntries {
		if older.tip.Index >= e.tip.Index || m.mayHold(s, older.tip) == Fails {
			continue
		}
		if !m.sameVoters(older.config, e.config) {
			return &e
		}
		e = older
	}
	if t := m.trail(e.config); t.known && t.index == 0 { // the configuration predates all entries in the trace
		return nil
	}
	return &e
}

// mayHold reports whether the log of s has the entry t. It ignores what s may have appended unseen as leader.
func (m *Machine) mayHold(s *server, t Tip) Truth {
	return s.logs.is(func(l *Log) Truth {
		has := m.hasPrefix(&Log{Base: l.Base, End: l.End}, t)
		if l.mayEndBefore(t.Index) { // the log may end before t
			return has.And(Unknown)
		}
		return has
	})
}

// isSimpleConfig reports whether a configuration is known to have one set of voters.
func (m *Machine) isSimpleConfig(c ConfigID) bool { return len(m.Group.configs[c].Quorums) == 1 }

// sameVoters reports whether two configurations are known, and have the same sets of voters, in whatever order.
func (m *Machine) sameVoters(x, y ConfigID) bool {
	a, b := m.Group.ConfigOf(x), m.Group.ConfigOf(y)
	if a == nil || b == nil {
		return false
	}
	return a.within(b) && b.within(a)
}

// within reports whether d has every voter set of c.
func (c *Config) within(d *Config) bool {
	return !slices.ContainsFunc(c.Quorums, func(voters Set) bool { return !d.has(voters) })
}

// has reports whether voters is one of the voter sets of c.
func (c *Config) has(voters Set) bool { return slices.Contains(c.Quorums, voters) }
