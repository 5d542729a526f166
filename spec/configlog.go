package spec

import "slices"

// The history of configurations, which lets a server's configuration follow its log.

// configTrail is what lines have shown of one configuration.
type configTrail struct {
	shown Ref    // the last line that shows it
	known bool   // index is valid
	index uint64 // its first entry; 0 if it predates all entries in the trace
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
	by     ID
}

// maxConfigEntries is how many configuration entries are remembered.
const maxConfigEntries = 32

// brings records the configuration of an entry. It returns the earlier record of that entry, or nil.
func (m *Machine) brings(t Tip, c ConfigID, by ID) *configEntry {
	for i := range m.changes {
		if m.changes[i].tip == t {
			return &m.changes[i]
		}
	}
	m.changes = slices.Insert(m.changes, 0, configEntry{t, c, m.ref, by})
	m.changes = m.changes[:min(len(m.changes), maxConfigEntries)]
	return nil
}

// latest returns the last configuration entry of a log, if it is remembered.
func (m *Machine) latest(log Tip) (best configEntry, found bool) {
	for _, e := range m.changes {
		if e.tip.Index > best.tip.Index && e.tip.Index <= log.Index {
			if at, known := m.Lineage.At(log, e.tip.Index); known && at == e.tip {
				best = e
			}
		}
	}
	return best, best.config != 0
}

// replacedConfig reports whether the log has a different entry at the index where c was written.
func (m *Machine) replacedConfig(log Tip, c ConfigID, index uint64) bool {
	for _, e := range m.changes {
		if e.config == c && e.tip.Index == index {
			return m.Lineage.Same(log, e.tip, index) == Fails
		}
	}
	return false
}

// sameVoters reports whether two configurations have the same sets of voters, in whatever order.
func (m *Machine) sameVoters(x, y ConfigID) bool {
	a, b := m.Group.ConfigOf(x), m.Group.ConfigOf(y)
	return x == y || a.within(b) && b.within(a)
}

// within reports whether d has every voter set of c.
func (c *Config) within(d *Config) bool {
	missing := func(voters Set) bool { return !slices.ContainsFunc(d.Quorums, voters.Equal) }
	return !slices.ContainsFunc(c.Quorums, missing)
}
