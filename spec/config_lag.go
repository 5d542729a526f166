package spec

import "slices"

// In some libraries, such as etcd's, a configuration counts only once its entry is applied; see [Profile.ConfigOnApply]. The
// configuration of a server then lags behind its log. This file checks that it only moves forwards, and that it lags by one change at
// most when the server counts a quorum. A server that still uses {a b c} while its log has {a b c d} and {a b c d e} could win with
// {a b}, which does not overlap the majority {c d e}.
//
// The first half of the file is for traces that show configuration entries. The second, from [proposedChange] on, infers them.
// A change is "turned down" if the state machine refuses its committed entry, so that it never takes effect.

// placeAppliedConfig checks that the new configuration of s comes after its previous one in its log. It returns the lowest index
// that the entry may have; 0 if that is not known.
func (m *Machine) placeAppliedConfig(s *server, c ConfigID) uint64 {
	logs := m.logsAfterPending(s)
	l, one := logs.one()
	if !one || !l.isFullyKnown() || m.sameVoters(s.voters.previous, c) {
		return 0
	}
	if s.voters.index == 0 && m.leavesBootstrapConfig(s, l.Base) {
		s.voters.placeAtIndex(s.voters.base.tip.Index)
	}
	// If s has shown no configuration before, c may be the one that it started with, which needs no entry.
	mayBeFirst := s.voters.previous == 0 && (s.voters.base.config == 0 || m.sameVoters(s.voters.base.config, c))
	log, known := l.Base, true
	if a := m.action; a.Kind == ClientRequest && len(a.Entries) > 0 && a.Entries[0].Index > s.commit.Hi.N {
		log, known = m.Lineage.At(log, min(log.Index, a.Entries[0].Index-1)) // it cannot have applied what it appends now
	}
	entries, all := m.configsAfter(log, s.voters.index)
	knowsLaterChanges := known && all && m.opaquePrefix(log) <= s.voters.index
	if !knowsLaterChanges || mayBeFirst {
		return 0
	}
	for _, e := range slices.Backward(entries) {
		if m.sameVoters(e.config, c) {
			m.decide(configMovesForward, Holds)
			s.voters.placeAtIndex(e.tip.Index)
			return e.tip.Index
		}
	}
	m.checkConfigGoesBack(s, c)
	s.voters.placeAtIndex(0)
	return 0
}

// checkConfigGoesBack judges a new configuration of s that no later entry has.
func (m *Machine) checkConfigGoesBack(s *server, c ConfigID) {
	isEarlierConfig := m.hasEntryFor(c) || m.sameVoters(s.voters.base.config, c)
	isUncertain := !isEarlierConfig || // the rule configFromLog reports that
		s.voters.index == 0 || // it is not known how far s had applied
		m.missing.linesOf(ShowsRestart) // after an unseen restart, it applies its log again
	if b := m.breaks(configMovesForward, s, Fails.unless(isUncertain)); b != nil {
		was, now := m.configText(m.Group.ConfigOf(s.voters.previous)), m.configText(m.Group.ConfigOf(c))
		b.Message = sprintf("server %s went back from configuration %s to %s; it has applied entry %d, and no later one in its log has those voters",
			m.Name(s.id), was, now, m.written(s.voters.index))
		m.Because(b, m.configuredAt, s.id, "shows configuration "+was)
		b.Allowed = sprintf("staying in %s until a later entry changes it", was)
		m.finish(b, "shows configuration "+now, FieldConfig, FieldLastIndex)
	}
}

// leavesBootstrapConfig reports whether s is leaving the group's first configuration, which stands for bootstrapped entries.
func (m *Machine) leavesBootstrapConfig(s *server, log Tip) bool {
	term, known := m.Lineage.Term(s.voters.base.tip)
	isBootstrapped := known && m.isBootstrapTerm(term)
	return isBootstrapped && m.baseConfigCovers(s, log) && m.sameVoters(s.voters.previous, m.firstConfig.config)
}

// unappliedChanges returns the changes of the voters in a log that s cannot have applied if it uses c, the last one first.
func (m *Machine) unappliedChanges(s *server, log Tip, c *Config) (changes []configEntry) {
	entries, _ := m.configsAfter(log, m.opaquePrefix(log))
	// Only a committed change can have been turned down. A leader may have had the copies to commit more than its line shows.
	decided := max(s.commit.Hi.N, s.commit.beforeRestart)
	if after := &m.action.After; after.Has&HasCommit != 0 {
		decided = min(decided, max(after.CommitIndex, s.commit.beforeRestart))
	}
	for _, e := range entries {
		voters := m.Group.ConfigOf(e.config)
		isUsed := voters.within(c) && c.within(voters)
		mayBeCommitted := e.tip.Index <= max(s.commit.Hi.N, s.commit.beforeRestart)
		mayBeTurnedDown := !m.trail(e.config).used && e.tip.Index <= max(decided, m.MaxCommit)
		repeats := len(changes) > 0 && m.sameVoters(changes[len(changes)-1].config, e.config)
		if isUsed && mayBeCommitted { // s may have applied its log up to here
			break
		}
		if !isUsed && !mayBeTurnedDown && !repeats {
			changes = append(changes, e)
		}
	}
	return changes
}

// checkCountsOneBehind checks that s, which counts a quorum for its log up to an index, has applied all changes in that part but one.
// It skips a server that has just applied a configuration which no line has shown yet.
func (m *Machine) checkCountsOneBehind(s *server, index uint64, what string) {
	if len(m.configEntries) < 2 || !m.Group.Profile.ConfigOnApply || s.voters.appliedAt != 0 {
		return
	}
	log, known := m.entryAt(s, index)
	if !known {
		return
	}
	var changes []configEntry
	truth := m.anyConfigInForce(s, func(c *Config) bool {
		changes = m.unappliedChanges(s, log, c)
		return len(changes) < 2
	})
	if b := m.breaks(configOneBehind, s, truth); b != nil {
		for _, e := range changes[:2] {
			m.Because(b, e.ref, e.by, sprintf("shows configuration %s at %s", m.configText(m.Group.ConfigOf(e.config)), m.TipText(e.tip)))
		}
		m.explainLag(b, what, s.config(), changes[1].config, changes[0].config)
		m.finish(b, "counts a quorum", FieldAction, FieldConfig, FieldCommit)
	}
}

// lastOneBehind returns the highest index whose copies leader s may count with c: the one before the second change that it has
// not applied. It returns [Any] if there is no such limit.
func (m *Machine) lastOneBehind(s *server, c *Config) uint64 {
	l, one := s.logs.one()
	if !m.Group.Profile.ConfigOnApply || !one || s.voters.appliedAt != 0 {
		return Any
	}
	if changes := m.unappliedChanges(s, l.Base, c); len(changes) >= 2 {
		return changes[len(changes)-2].tip.Index - 1
	}
	return Any
}

// explainLag words the breach of a server that counts by the configuration used, while its log has next and last.
func (m *Machine) explainLag(b *Breach, what string, used, next, last ConfigID) {
	text := func(c ConfigID) string { return m.configText(m.Group.ConfigOf(c)) }
	b.Message = sprintf("server %s %s under configuration %s; its log already has the changes to %s and to %s, whose quorums need not overlap its own",
		m.Name(b.Server), what, text(used), text(next), text(last))
	b.Allowed = sprintf("applying %s first", text(next))
}

// proposedChange is a configuration entry that no line shows, as in the traces of etcd's raft. Its leader shows the voters from
// before it when it proposes the entry, and the new voters when it applies it.
type proposedChange struct {
	lowest   uint64   // the entry is at this index or later
	tip      Tip      // and at this one or earlier
	from, to ConfigID // to is 0 until its leader has applied it with other voters
	by       Mark

	// outdated is a configuration older than from, under which a server with this entry has won at wonBy. It is 0 if none has.
	outdated ConfigID
	wonBy    Mark
}

// noteProposal records the change that leader s has just proposed, or has appended without a line.
func (m *Machine) noteProposal(s *server, lowest uint64) {
	tip := Tip{s.proposals.change, m.Lineage.Find(s.knownTerm())}
	if n := len(m.proposed); n > 0 && m.proposed[n-1].tip.Run == tip.Run && m.proposed[n-1].tip.Index > s.commit.Lo.N {
		m.proposed[n-1].from = 0 // this leader does not wait for the previous change, so its voters say nothing
		m.proposed[n-1].tip = tip
		return
	}
	change := proposedChange{lowest: lowest, tip: tip, from: s.config(), by: m.by}
	m.proposed = append(m.proposed[max(0, len(m.proposed)+1-maxConfigEntries):], change)
}

// applyProposal learns from the new configuration of s what it has proposed as leader.
func (m *Machine) applyProposal(s *server) {
	for i := range slices.Backward(m.proposed) {
		p := &m.proposed[i]
		if p.by.server() != s.id || p.lowest > s.commit.Lo.N { // look for its own last proposal that may be committed
			continue
		}
		isThatChange := s.leadsTerm(m.Lineage.Run(p.tip.Run).Term) && p.to == 0 && p.from == s.voters.previous
		if isThatChange && !m.sameVoters(p.from, s.config()) {
			p.to = s.config()
			m.judgeOutdatedWin(p)
		}
		return
	}
}

// changesTwoAhead returns the proposed changes in the log of s before which there is another that s has not applied.
func (m *Machine) changesTwoAhead(s *server) (changes []*proposedChange) {
	if len(m.proposed) == 0 || !m.action.shows(HasCommit) || !m.action.shows(HasConfig) {
		return nil
	}
	for i := range m.proposed {
		p := &m.proposed[i]
		isUnapplied := p.lowest > max(s.commit.Lo.N, m.action.After.CommitIndex) && m.mayHold(s, p.tip) == Holds
		if isUnapplied && p.from != 0 && !m.sameVoters(p.from, s.config()) {
			changes = append(changes, p)
		}
	}
	return changes
}

// checkConfigLagOfCandidate records a [Hazard] if s begins an election that it must not win.
func (m *Machine) checkConfigLagOfCandidate(s *server) {
	if changes := m.changesTwoAhead(s); changes != nil {
		m.noteHazard("outdated-configuration", "server %s campaigns under configuration %s, although its log has the change to %s and another after it",
			m.Name(s.id), m.configText(m.Group.ConfigOf(s.config())), m.configText(m.Group.ConfigOf(changes[0].from)))
	}
}

// checkConfigLagOfWinner checks the configuration under which s wins.
func (m *Machine) checkConfigLagOfWinner(s *server) {
	m.checkCountsOneBehind(s, s.logs.lastShown().Base.Index, "became Leader")
	for _, p := range m.changesTwoAhead(s) {
		p.outdated, p.wonBy = s.config(), m.by
		m.judgeOutdatedWin(p)
	}
}

// judgeOutdatedWin reports an election as soon as the second change in the winner's log is known to change the voters.
func (m *Machine) judgeOutdatedWin(p *proposedChange) {
	if p.outdated == 0 || p.to == 0 || m.sameVoters(p.outdated, p.to) {
		return
	}
	if b := m.broken(configOneBehind, m.server(p.wonBy.server())); b != nil {
		m.because(b, p.by, sprintf("proposes a change of %s at %s", m.configText(m.Group.ConfigOf(p.from)), m.TipText(p.tip)))
		m.because(b, p.wonBy, "")
		m.explainLag(b, "became Leader", p.outdated, p.from, p.to)
		m.finish(b, m.action.Does(), FieldConfig, FieldCommit, FieldLastIndex)
	}
}
