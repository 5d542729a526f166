package spec

import (
	"cmp"
	"slices"
)

// This file works out a server's present and earlier configurations from the entries in its log. So majorities can be checked even
// if no line repeats the voters after a restart, a snapshot or a truncation.
//
// The opaque prefix of a log is the part that may hold configuration entries which no line has shown. A server's base configuration,
// s.voters.base, stands for that prefix; see config_from_log.go. m.firstConfig has the voters of the group's first election. The two may
// differ for a newcomer, which is a server that was started in order to join the group.

// configHistory returns the configurations in a log of s, the last one first, as far back as all are known. The one with
// which s started has no entry, and so the index 0.
func (m *Machine) configHistory(s *server, l *Log) []configEntry {
	lastEntryDecides := !m.Group.Profile.ConfigOnApply && !m.Group.Profile.UncheckedConfigs
	logIsExact := l.isFullyKnown() && !l.mayBeShorter()
	if !lastEntryDecides || !logIsExact {
		return nil
	}
	opaque := m.opaquePrefixByPromise(l.Base)
	entries, allAreKnown := m.configsAfter(l.Base, opaque)
	if base := m.configUpTo(s, l.Base, opaque); allAreKnown && base != nil {
		entries = append(entries, configEntry{config: base.config, ref: base.by.Ref, by: base.by.server()})
	}
	return entries
}

// opaquePrefixByPromise is [Machine.opaquePrefix], but relies on the promise that each configuration entry has a line. So an entry without
// any line, such as the no-op of an election, hides none.
func (m *Machine) opaquePrefixByPromise(log Tip) uint64 {
	mayLeaveJointUnseen := m.tracksProposals() && m.hasSeenJoint() // see infer_joint_exit.go
	if !m.promisesProposedChanges() || mayLeaveJointUnseen {
		return m.opaquePrefix(log)
	}
	// Walk back over the terms that the trace shows from their elections on.
	for r := m.Lineage.Run(log.Run); r.isElectionShown && r.kindsShownAfter < log.Index; r = m.Lineage.Run(log.Run) {
		log, _ = m.Lineage.At(log, r.kindsShownAfter)
	}
	return log.Index
}

// hasSeenJoint reports whether a line has shown a joint configuration.
func (m *Machine) hasSeenJoint() bool {
	for id := range m.configs {
		if m.configs[id].shown != 0 && m.isJoint(ConfigID(id)) {
			return true
		}
	}
	return false
}

// configUpTo returns the configuration that stands for the entries of a log of s up to an index, or nil if that is not known.
func (m *Machine) configUpTo(s *server, log Tip, index uint64) *founding {
	if m.baseConfigCoversUpTo(s, log, index) {
		return m.firstConfigOf(s)
	}
	// A server that started empty has the bootstrapped entries from a leader.
	last, isKnown := m.Lineage.At(log, index)
	isBootstrapped := index > 0 && isKnown && m.isBeforeLeaders(last)
	if isBootstrapped && m.firstConfig.config != 0 {
		return &m.firstConfig
	}
	return nil
}

// firstConfigOf returns the configuration that s has before its first configuration entry, or nil if that is not known. A
// snapshot replaces the configuration with which s was started by the leader's.
func (m *Machine) firstConfigOf(s *server) *founding {
	own, ofGroup := &s.voters.base, &m.firstConfig
	startedOtherwise := func(o *server) bool {
		return o != nil && o.voters.base.config != 0 && !m.sameVoters(o.voters.base.config, own.config)
	}
	switch {
	case !s.snapshot.mayHaveArrived() || !slices.ContainsFunc(m.servers, startedOtherwise): // no snapshot can have changed it
		return own
	case ofGroup.config == 0 || !m.isBeforeLeaders(own.tip): // a snapshot may have, and the result is unknown
		return nil
	case m.sameVoters(own.config, ofGroup.config):
		return own
	case s.snapshot.by.Ref > own.by.Ref: // s has installed a snapshot since
		return ofGroup
	}
	return nil // a snapshot may have arrived, and may or may not be installed
}

// recallConfig takes the configuration of s from its log, if no line shows it.
func (m *Machine) recallConfig(s *server) {
	l, one := s.logs.one()
	logIsKnown := one && !l.mayBeLonger() // a leader may have appended a configuration since
	if s.voters.configs[beforeLine] != 0 || !logIsKnown || m.missing.linesOf(ShowsConfigLog) {
		return
	}
	history := m.configHistory(s, l)
	if len(history) == 0 {
		return
	}
	last := &history[0]
	if s.config() == 0 { // the current line shows none either
		s.voters.follow(last)
	}
	s.voters.countBy(last.config, s.config())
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
	omitsServer := func(e configEntry) bool { return !m.Group.ConfigOf(e.config).IsVoter(s.id) }
	removes := func(e configEntry) bool { return omitsServer(e) && m.mayHold(s, e.tip) != Holds }
	isVoterByEntry := len(history) > 0 && history[0].tip.Index > 0 && !omitsServer(history[0])
	return isVoterByEntry && !slices.ContainsFunc(m.configEntries, removes)
}

// isOnlyOfNewcomers reports whether a configuration is no more than what some servers were started with. It then says nothing
// about the members of the group.
func (m *Machine) isOnlyOfNewcomers(c ConfigID) bool {
	isOfGroup := m.sameVoters(c, cmp.Or(m.firstConfig.config, m.Group.Voters)) || m.trail(c).index != 0
	if isOfGroup || m.hasEntryFor(c) {
		return false
	}
	if m.firstConfig.config != 0 && m.promisesChanges() { // every other configuration of the group has an entry
		return true
	}
	hasNewcomer := m.trail(c).ofNewcomer
	for _, s := range m.servers {
		switch {
		case s == nil: // an unused id
		case s.voters.base.config == c && m.isBeforeLeaders(s.voters.base.tip):
			hasNewcomer = true
		case s.config() == c: // it may have that from an entry which no line shows
			return false
		}
	}
	return hasNewcomer
}

// forgetBaseConfig drops the base configuration of s. If s was started with it, [Machine.isOnlyOfNewcomers] still needs to know that.
func (m *Machine) forgetBaseConfig(s *server) {
	if f := &s.voters.base; f.config != 0 && m.isBeforeLeaders(f.tip) {
		m.trail(f.config).ofNewcomer = true
	}
	s.voters.dropBase()
}

// isBeforeLeaders reports whether a log has no entry that a leader wrote.
func (m *Machine) isBeforeLeaders(log Tip) bool {
	term, isKnown := m.Lineage.Term(log)
	return log.Index == 0 || isKnown && m.isBootstrapTerm(term)
}
