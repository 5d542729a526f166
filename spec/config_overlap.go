package spec

import "slices"

// The configurations of a group form a chain, in which each follows from the one before. Two quorums are sure to overlap only if their
// configurations are neighbours in that chain. This file checks three ways in which a server can leave it:
//
//   - It wins under a first configuration that is not the group's, as when a cluster is bootstrapped twice.
//   - It comes back with an empty disk while it still counts as a voter.
//   - It wins or commits without a majority of earlier voters that still count.

// checkWinsUnderFirstConfig checks that all servers which win without a configuration from a leader have the same one.
func (m *Machine) checkWinsUnderFirstConfig(s *server) {
	l, one := s.logs.one()
	isShown := one && l.isFullyKnown() && m.Group.ConfigOf(s.config()) != nil
	if !isShown || m.missing.byDesign(ShowsSends) || m.electorate.hasChanged() {
		return
	}
	// Bootstrapping writes entries without a leader. The safety proof does not cover that, so the report names it as an assumption.
	isBootstrapped := l.End > 0 && m.isBootstrapTerm(m.lastTerm(l))
	leadsBootstrapTerm := s.term.Hi.N <= m.Group.Profile.BootstrapTerm                 // its entries cannot be told from bootstrapped ones
	lacksBootstrap := l.End == 0 && m.Lineage.Find(m.Group.Profile.BootstrapTerm) != 0 // others may take those entries for committed
	if isBootstrapped || leadsBootstrapTerm || lacksBootstrap {
		m.noteAssumption("bootstrap")
	}
	if !isBootstrapped && m.mayHaveConfigFromLeader(s, l.Base) {
		return
	}
	switch {
	case m.firstConfig.config == 0: // the first such winner sets the group's configuration
		m.firstConfig = founding{config: s.config(), by: m.by}
	case m.sameVoters(m.firstConfig.config, s.config()):
		m.decide(oneFirstConfig, Holds)
	default:
		m.reportSecondBootstrap(s)
	}
}

// mayHaveConfigFromLeader reports whether an entry that a leader has put into a log may give s its configuration.
func (m *Machine) mayHaveConfigFromLeader(s *server, log Tip) bool {
	// The entries up to opaqueEnd are of unknown kinds. They hide no such configuration if they all predate the first leader.
	opaqueEnd := m.opaquePrefixByPromise(log)
	opaque, _ := m.Lineage.At(log, opaqueEnd)
	knowsLeadersEntries := opaqueEnd == 0 || opaque.Run != 0 && m.isBeforeLeaders(opaque)
	entry, all := m.entryForConfig(log, opaque.Index, s.config())
	return entry != nil || !all || !knowsLeadersEntries
}

func (m *Machine) reportSecondBootstrap(s *server) {
	first := m.Group.ConfigOf(m.firstConfig.config)
	b := m.breaks(oneFirstConfig, s, m.anyConfigInForce(s, func(c *Config) bool { return c == first }))
	if b == nil {
		return
	}
	own, groups := m.configText(m.Group.ConfigOf(s.config())), m.configText(first)
	b.Message = sprintf("server %s became Leader under configuration %s, which no leader has given it; the group began with %s, so it is founded twice",
		m.Name(s.id), own, groups)
	m.because(b, m.firstConfig.by, "configuration "+groups)
	m.because(b, s.voters.since, "configuration "+own)
	b.Allowed = sprintf("starting with %s, or without voters until a leader adds it", groups)
	m.finish(b, "becomes leader", FieldAction, FieldConfig)
}

// isBootstrapTerm reports whether all entries of a term come from bootstrapping. Servers that start with such entries but
// without a stored term elect a leader in that same term, which appends more.
func (m *Machine) isBootstrapTerm(term uint64) bool {
	return term <= m.Group.Profile.BootstrapTerm && m.leaderOf(term) == Nil
}

// checkEmptyReturn checks that the removal of s is committed before it restarts with an empty disk. c is its state after that.
func (m *Machine) checkEmptyReturn(s *server, c *State) {
	if !m.losesPromise(s, c) { // its log may never have had an entry
		return
	}
	// Look for a removal of s that may be committed. Within one log, only the last removal counts.
	var removal *configEntry
	truth := Unknown
	for i := range m.configEntries {
		e := &m.configEntries[i]
		before := m.Group.ConfigOf(e.before)
		isOlder := removal != nil && m.Lineage.Same(removal.tip, e.tip, e.tip.Index) == Holds
		removesServer := before != nil && before.IsVoter(s.id) && !m.Group.ConfigOf(e.config).IsVoter(s.id)
		if !removesServer || isOlder {
			continue
		}
		if removal, truth = e, m.committedAnywhere(e.tip); truth != Fails {
			break
		}
	}
	// The removal is certain to be uncommitted only if the trace would show its commit.
	seesChanges := m.everyChangeSeen && !m.hiddenChange // otherwise another entry may have removed s
	seesCommit := seesChanges && m.seesEveryCommit()
	b := m.breaks(wipedAfterRemoval, s, truth.unless(!seesCommit))
	if b == nil {
		m.noteAssumption("wiped-server")
		return
	}
	b.Message = sprintf("server %s restarted with an empty disk; its removal at %s is not committed, so quorums still count on its votes and entries",
		m.Name(s.id), m.TipText(removal.tip))
	m.Because(b, removal.ref, removal.by, "appends configuration "+m.configText(m.Group.ConfigOf(removal.config)))
	b.Allowed = sprintf("keeping its disk until %d is committed", m.written(removal.tip.Index))
	m.finish(b, "restarts with an empty log", FieldAction, FieldLastIndex)
}

// showsOldDisk reports whether s, which restarts with an empty log, shows a term that a wiped disk cannot have, and has kept all
// that was proven to be on its disk. Its earlier term and votes then still bind it.
func (m *Machine) showsOldDisk(s *server, c *State) bool {
	const stored = HasTerm | HasVote
	showsDisk := m.by.kind() == Restart && c.Has&stored == stored
	return showsDisk && c.CurrentTerm > m.Group.Profile.BootstrapTerm && !m.losesPromise(s, c)
}

// losesPromise reports whether s, which restarts with an empty log, lacks something that was proven to be on its disk.
func (m *Machine) losesPromise(s *server, c *State) bool {
	d := &s.disk
	v, hasVoted := d.vote(c.CurrentTerm)
	losesTerm := c.Has&HasTerm != 0 && c.CurrentTerm < d.term.N
	losesVote := c.Has&HasVote != 0 && hasVoted && c.VotedFor != v.candidate
	losesEntries := d.proof.Index > 0 && m.mayHold(s, d.proof) == Holds
	return losesTerm || losesVote || losesEntries
}

// seesEveryCommit reports whether [Machine.committedAnywhere] can fail for certain. Otherwise the line of a commit may be absent,
// or come later.
func (m *Machine) seesEveryCommit() bool {
	return m.allShown() && !m.missing.order && !m.missing.wholeMessages
}

// committedAnywhere reports whether some server has committed the entry t.
func (m *Machine) committedAnywhere(t Tip) Truth {
	if t.Index <= m.lastCommitFact.index { // the last known commit reaches that far, so its log decides
		return m.Lineage.Same(Tip{m.lastCommitFact.index, m.lastCommitFact.run}, t, t.Index)
	}
	mayHaveCommitted := func(s *server) bool {
		if s == nil || m.mayHold(s, t) == Fails {
			return false
		}
		return t.Index <= max(s.commit.Hi.N, s.commit.beforeRestart) || s.role.possible.has(Leader) && m.mayCount(s, t.Index) != Fails
	}
	return Fails.unless(t.Index <= m.MaxCommit || slices.ContainsFunc(m.servers, mayHaveCommitted))
}

// changeWithoutQuorum returns the first uncommitted change in the log of s whose former voters have no majority among those that agree
// to it, or nil. With [Profile.UncheckedConfigs] those voters stay active until the change is committed.
func (m *Machine) changeWithoutQuorum(s *server, agree func(index uint64) Set) *configEntry {
	if !m.Group.Profile.UncheckedConfigs {
		return nil
	}
	for i := range slices.Backward(m.configEntries) {
		e := &m.configEntries[i]
		isActive := e.before != 0 && e.tip.Index > s.commit.Hi.N && m.mayHold(s, e.tip) == Holds
		if isActive && !m.Group.ConfigOf(e.before).Quorum(agree(e.tip.Index)) {
			return e
		}
	}
	return nil
}

// decidingConfig returns the configuration to name when s lacks a quorum.
func (m *Machine) decidingConfig(s *server, agree func(index uint64) Set) *Config {
	if e := m.changeWithoutQuorum(s, agree); e != nil {
		return m.Group.ConfigOf(e.before)
	}
	return m.Group.ConfigOf(s.config())
}
