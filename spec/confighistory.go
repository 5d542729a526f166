package spec

import "slices"

// Where lines have shown which entries are configurations, the log of a server says which voters it has, and which it had
// before. No line need repeat that after a restart, a snapshot or a truncation.

// configHistory returns the configurations in a log of s, the last one first, as far back as all are known. The one with
// which s started has no entry, and so the index 0.
func (m *Machine) configHistory(s *server, l *Log) []configEntry {
	if p := &m.Group.Profile; p.ConfigOnApply || p.UncheckedConfigs || !l.whole() || l.Least != 0 {
		return nil
	}
	entries, all := m.configsAfter(l.Base, m.lastUntold(l.Base))
	first := &s.founding
	// A snapshot may have brought it the first configuration of another server.
	startedOtherwise := func(o *server) bool {
		return o != nil && o.founding.config != 0 && !m.sameVoters(o.founding.config, first.config)
	}
	if all && m.isFounded(s, l.Base) && !slices.ContainsFunc(m.servers, startedOtherwise) {
		entries = append(entries, configEntry{config: first.config, ref: first.by.Ref, by: s.id})
	}
	return entries
}

// recallConfig takes the configuration of s from its log, if no line shows it.
func (m *Machine) recallConfig(s *server) {
	l, one := s.logs.one()
	if s.configs[0] != 0 || !one || l.Led != 0 || !m.believes(ShowsConfigLog) {
		return
	}
	history := m.configHistory(s, l)
	if len(history) == 0 {
		return
	}
	last := &history[0]
	if s.configs[1] == 0 {
		s.configs[1], s.configIndex, s.configRun = last.config, last.tip.Index, last.tip.Run
		s.configSince = Mark{last.ref, deedOf(&Action{Server: last.by})}
	}
	s.configs[0] = last.config
}

// lastChange returns the entry that brought the present voters into a log of s, and the configuration before it. Both are
// nil if they are not known.
func (m *Machine) lastChange(s *server, l *Log) (change *configEntry, before *Config) {
	history := m.configHistory(s, l)
	for i := 1; i < len(history); i++ {
		if !m.sameVoters(history[i].config, history[0].config) {
			return &history[i-1], m.Group.ConfigOf(history[i].config)
		}
	}
	return nil, nil
}

// staysVoter reports whether the logs prove that s has not been removed. An entry of its own log makes it a voter, and no
// log has a later one that does not. Servers that lag may still show a configuration without it.
func (m *Machine) staysVoter(s *server) bool {
	l, one := s.logs.one()
	if !one || !m.promisesChanges() {
		return false
	}
	history := m.configHistory(s, l)
	lacks := func(e configEntry) bool { return !m.Group.ConfigOf(e.config).IsVoter(s.id) }
	removes := func(e configEntry) bool { return lacks(e) && m.mayHold(s, e.tip) != Holds }
	return len(history) > 0 && history[0].tip.Index > 0 && !lacks(history[0]) && !slices.ContainsFunc(m.changes, removes)
}
