package spec

import "slices"

// This file checks that the configuration which a server uses comes from an entry in its log (Raft §6). [Machine.claimConfigFromLog]
// is the entry point.
//
// A trace rarely shows the kind of every entry. So a log has an opaque prefix, which may hide configurations, and a rest in which
// all are known. The server's base configuration, s.voters.base, stands for that prefix, and counts until a known entry replaces it.
//
// Each term's [Run] has the borders: kindsShownAfter and kindsShownUpTo. If a trace begins with a leader
// that wins with 5 entries and then appends the commands 6 and 7, they are 5 and 7.

// founding is the base configuration of a server: the one before the entries whose kinds are known.
type founding struct {
	tip    Tip      // the last entry before those; index 0 if there is none
	config ConfigID // 0 if it is not known
	by     Mark
}

// watchRun notes that the trace shows the term of a new leader from its beginning. log is the log of that leader.
func (m *Machine) watchRun(id RunID, log Tip) {
	if r := m.Lineage.Run(id); id != 0 && !r.isElectionShown {
		r.kindsShownAfter = m.opaquePrefix(log)
		r.kindsShownUpTo = log.Index
		r.isElectionShown = true
	}
}

// noteEntryKind notes that a line shows an entry. A configuration that it does not place in the log may be anywhere.
func (m *Machine) noteEntryKind(e *Entry) {
	id := m.Lineage.Find(e.Term)
	placed := id != 0 && e.Index != 0 && m.action.Flags&Tentative == 0
	if e.Kind == Configuration && (e.Config == 0 || !placed) {
		m.everyChangeSeen = false
		return
	}
	r := m.Lineage.Run(id)
	switch {
	case !placed || !r.isElectionShown || e.Index <= r.kindsShownUpTo: // it cannot extend the known entries
	case e.Kind != UnknownEntry && e.Index == r.kindsShownUpTo+1: // it comes right after them
		r.kindsShownUpTo = e.Index
	case m.lineIsState: // a state shows only the last entries, so the skipped ones become opaque
		r.kindsShownAfter, r.kindsShownUpTo = e.Index-1, e.Index
	case m.promisesChanges(): // a configuration among the skipped entries would have had a line
		r.kindsShownUpTo = e.Index
		r.byPromise = true
	}
}

// promisesChanges reports whether every configuration entry has a line that calls it one.
func (m *Machine) promisesChanges() bool { return m.promisesProposedChanges() && !m.tracksProposals() }

// promisesProposedChanges is that promise for all entries but one that leaves a joint configuration. ShowsConfigLog alone is not
// enough: a header that does not list what it shows promises that by default, perhaps unawares. The default lacks ShowsReceives.
func (m *Machine) promisesProposedChanges() bool {
	return !m.missing.linesOf(ShowsConfigLog|ShowsReceives) && m.everyChangeSeen && !m.hiddenChange
}

// opaquePrefix returns the highest index of a log that may hold a configuration which no line has shown; 0 if there is none.
func (m *Machine) opaquePrefix(log Tip) uint64 {
	if r := m.Lineage.Run(log.Run); r.isElectionShown && log.Index <= r.kindsShownUpTo {
		return min(r.kindsShownAfter, log.Index)
	}
	return log.Index
}

// claimConfigFromLog checks the configuration that a line shows against the log of s.
func (m *Machine) claimConfigFromLog(s *server, c *State) {
	if m.Group.Profile.UncheckedConfigs || m.lineHasFinding || m.electorate.hasChanged() {
		return
	}
	l, one := s.logs.one()
	logIsShown := c.Has&HasLastIndex != 0 && one && l.isFullyKnown()
	// The fast path, for nearly every line of etcd's raft: no entry is known, and the configuration stays.
	isUnchanged := logIsShown && s.voters.base.config == c.Config && s.voters.since.Ref != m.ref
	knowsNoEntry := len(m.configEntries) == 0 && l.End > 0 && m.opaquePrefix(l.Base) == l.End
	if isUnchanged && m.Group.Profile.ConfigOnApply && knowsNoEntry {
		s.voters.restOn(l.Base, m.by)
		s.voters.stopWaiting()
		m.decideConfigFromLog(s, Unknown, m.by)
		return
	}
	// Compare the configuration with the log that the line shows, or else with each log that s may have.
	truth := Unknown
	switch {
	case !logIsShown:
		truth = m.possibleLogsHaveConfig(s, c.Config)
	case !l.mayBeShorter():
		truth = m.logHasConfig(s, l.Base, c.Config)
	}
	// If that decides nothing, keep what the configuration says about the trace and the log.
	changed := s.voters.since.Ref == m.ref && s.voters.previous != 0
	startsEmpty := m.by.kind() == Restart && logIsShown && l.End == 0 // whoever starts it names its configuration
	needsEntry := changed && !startsEmpty
	if truth == Unknown && needsEntry && !m.hasEntryFor(c.Config) { // so the trace hides that entry
		m.everyChangeSeen = false
	}
	s.voters.stopWaiting()
	switch {
	case truth == Unknown && logIsShown: // the opaque prefix may explain it
		m.setBaseConfig(s, l.Base, m.by)
	case truth == Unknown: // check it when a line shows the log
		s.voters.waitForLog(m.by)
	}
	// The storage may record a write before the server has looked at the entries, and a snapshot may not be loaded yet.
	mayLag := m.action.Kind == Observe && m.action.Flags&(Persisting|Durable) != 0 || s.snapshot.loading
	m.decideConfigFromLog(s, truth.unless(mayLag), m.by)
}

// possibleLogsHaveConfig is [Machine.logHasConfig] for all logs that s may have by now.
func (m *Machine) possibleLogsHaveConfig(s *server, c ConfigID) Truth {
	logs := m.logsAfterPending(s)
	return logs.is(func(l *Log) Truth {
		if !l.exact() {
			return Unknown
		}
		return m.logHasConfig(s, l.Base, c)
	})
}

// claimDeferredConfig returns to a configuration that s showed while its log was uncertain, now that a line shows the log. The log
// may have moved on meanwhile, so any entry of any log explains the configuration.
func (m *Machine) claimDeferredConfig(s *server) {
	by, config := s.voters.unexplained, s.config()
	l, one := s.logs.one()
	if !one || !l.isFullyKnown() {
		return
	}
	s.voters.stopWaiting()
	hasCause := m.hasEntryFor(config) || m.sameVoters(s.voters.base.config, config)
	if config == 0 || hasCause || s.snapshot.loading { // a snapshot brings its own configuration
		return
	}
	if s.voters.base.config == 0 && len(m.configEntries) == 0 && m.opaquePrefix(l.Base) == 0 { // no entry can have brought it, so s began with it
		m.setBaseConfig(s, l.Base, by)
		return
	}
	m.decideConfigFromLog(s, m.logHasConfig(s, l.Base, config), by)
}

// hasEntryFor reports whether an entry of any log has the voters of a configuration.
func (m *Machine) hasEntryFor(c ConfigID) bool {
	return slices.ContainsFunc(m.configEntries, func(e configEntry) bool { return m.sameVoters(e.config, c) })
}

// setBaseConfig lets the present configuration of s stand for the opaque prefix of its log, unless a configuration entry follows that
// prefix. The empty configuration of a server that waits to be added is no base.
func (m *Machine) setBaseConfig(s *server, log Tip, by Mark) {
	opaque := m.opaquePrefix(log)
	tip, known := m.Lineage.At(log, opaque)
	entries, all := m.configsAfter(log, opaque)
	c := m.Group.ConfigOf(s.config())
	hasVoters := c != nil && c.hasVoters()
	prefixIsKnown := known || opaque == 0
	noChangeFollows := all && len(entries) == 0
	if hasVoters && prefixIsKnown && noChangeFollows {
		s.voters.restOn(tip, by)
	}
}

// configsAfter returns the configuration entries of a log after an index, the last one first. all is false if there may
// be others.
func (m *Machine) configsAfter(log Tip, index uint64) (entries []configEntry, all bool) {
	_, all = m.lastConfigAfter(log, index, func(e *configEntry) bool {
		entries = append(entries, *e)
		return false
	})
	return entries, all
}

// lastConfigAfter searches the configuration entries of a log after an index, from the last one back. If it finds none that is
// wanted, all says whether it has seen all of them.
func (m *Machine) lastConfigAfter(log Tip, index uint64, isWanted func(*configEntry) bool) (found *configEntry, all bool) {
	for i := range m.configEntries {
		e := &m.configEntries[i]
		if e.tip.Index <= index {
			return nil, true
		}
		isInLog := m.hasPrefix(&Log{Base: log, End: log.Index}, e.tip)
		if isInLog == Unknown {
			return nil, false
		}
		if isInLog == Holds && isWanted(e) {
			return e, false
		}
	}
	return nil, len(m.configEntries) < maxConfigEntries // a full list may have dropped some
}

// entryForConfig searches a log after an index for the entry that decides whether a server may use configuration c. That is the
// last configuration entry, or any entry with c where configurations count once they are applied.
func (m *Machine) entryForConfig(log Tip, index uint64, c ConfigID) (found *configEntry, all bool) {
	return m.lastConfigAfter(log, index, func(e *configEntry) bool {
		return !m.Group.Profile.ConfigOnApply || m.sameVoters(e.config, c)
	})
}

// logHasConfig reports whether a log gives s a configuration.
func (m *Machine) logHasConfig(s *server, log Tip, c ConfigID) Truth {
	opaque := m.opaquePrefix(log)
	entry, all := m.entryForConfig(log, opaque, c)
	if entry != nil {
		return Is(m.sameVoters(entry.config, c))
	}
	mayHideIt := m.Group.Profile.ConfigOnApply && opaque > 0 // an entry of unknown kind may hold an earlier configuration, which would still count
	if !all || mayHideIt || !m.baseConfigCovers(s, log) {
		return Unknown
	}
	return Is(m.sameVoters(s.voters.base.config, c)).Or(m.cameWithSnapshot(s, c))
}

// baseConfigCovers reports whether the base configuration of s stands for all entries of a log whose kinds are not known.
func (m *Machine) baseConfigCovers(s *server, log Tip) bool {
	return m.baseConfigCoversUpTo(s, log, m.opaquePrefix(log))
}

// baseConfigCoversUpTo is [Machine.baseConfigCovers] for the entries up to an index.
func (m *Machine) baseConfigCoversUpTo(s *server, log Tip, index uint64) bool {
	f := &s.voters.base
	return f.config != 0 && f.tip.Index >= index && m.hasPrefix(&Log{Base: log, End: log.Index}, f.tip) == Holds
}

// cameWithSnapshot reports whether a snapshot has brought s the first configuration of another server.
func (m *Machine) cameWithSnapshot(s *server, c ConfigID) Truth {
	if !s.snapshot.mayHaveArrived() {
		return Fails
	}
	hasIt := slices.ContainsFunc(m.servers, func(o *server) bool { return o != nil && m.sameVoters(o.voters.base.config, c) })
	leadersBaseUnknown := m.leader == Nil || m.server(m.leader).voters.base.config == 0
	return Is(hasIt).unless(leadersBaseUnknown)
}

// decideConfigFromLog counts whether the log of s explains its configuration, and reports it if not. by is the line that showed it.
func (m *Machine) decideConfigFromLog(s *server, truth Truth, by Mark) {
	if truth != Fails && len(m.configEntries) == 0 && s.voters.previous == 0 {
		return // members that never change give the rule nothing to check
	}
	if b := m.breaks(configFromLog, s, truth); b != nil {
		m.reportConfigWithoutCause(b, s, by)
		s.voters.dropBase()
	}
}

func (m *Machine) reportConfigWithoutCause(b *Breach, s *server, by Mark) {
	shown := "configuration " + m.configText(m.Group.ConfigOf(s.config()))
	m.because(b, by, shown)
	if e, has := m.latestConfigEntry(s); has == Holds {
		last := m.configText(m.Group.ConfigOf(e.config))
		b.Message = sprintf("server %s uses %s; the last one in its log is %s, at %s", m.Name(s.id), shown, last, m.TipText(e.tip))
		m.Because(b, e.ref, e.by, "shows the entry with configuration "+last)
		b.Allowed = "configuration " + last
		if !m.Group.Profile.ConfigOnApply {
			b.Help = "if a configuration counts only once it is applied, set configOnApply in the profile"
		}
	} else {
		first := m.configText(m.Group.ConfigOf(s.voters.base.config))
		b.Message = sprintf("server %s uses %s; it had %s, and no entry in its log changes that", m.Name(s.id), shown, first)
		m.because(b, s.voters.base.by, "configuration "+first)
		b.Allowed = sprintf("configuration %s, until an entry brings another", first)
	}
	m.finish(b, "uses "+shown, FieldConfig, FieldLastIndex)
}

// checkKeepsKind checks that lines agree on whether the entry at t is a configuration, and on its voters.
func (m *Machine) checkKeepsKind(s *server, e *Entry, t Tip) {
	// A program may know the voters of an entry only once it has applied that, so a state need not show them.
	isChange := func(c configEntry) bool { return c.tip == t }
	stateMayOmitVoters := m.lineIsState && (e.Config == 0 || !slices.ContainsFunc(m.configEntries, isChange))
	if e.Kind == UnknownEntry || stateMayOmitVoters {
		return
	}
	i := slices.IndexFunc(m.configEntries, isChange)
	r := m.Lineage.Run(t.Run)
	isNoKnownChange := i < 0 && len(m.configEntries) < maxConfigEntries // a full list may have dropped it
	kindsWereShown := r.isElectionShown && !r.byPromise
	isAmongShown := r.Low <= t.Index && t.Index <= r.kindsShownUpTo
	wasShownAsCommand := isNoKnownChange && kindsWereShown && isAmongShown
	switch {
	case i >= 0 && e.Kind != Configuration, // it was shown as a configuration before
		i >= 0 && e.Config != 0 && !m.sameVoters(m.configEntries[i].config, e.Config):
		m.AddFact(&Fact{Kind: Content, Server: s.id, Peer: m.configEntries[i].by, Tip: t, Index: t.Index, Earlier: m.configEntries[i].ref})
	case wasShownAsCommand && e.Kind == Configuration:
		m.AddFact(&Fact{Kind: Content, Server: s.id, Tip: t, Index: t.Index})
	}
}
