package spec

import (
	"cmp"
	"slices"
)

// This file checks the configuration in a recorded state against the log in that state. It need not be one step from the server's
// previous configuration, since a snapshot or a batch of entries may skip several.
//
// The due configuration is the one that the log gives the server. A state may have another one for four legal reasons.
// VotersInUse in formal/core/States.tla has the same ones, under the names in parentheses:
//
//   - It has the entry, and switches a little later: [Machine.mayLag] (Lags).
//   - It has switched just before it appends the entry: [Machine.awaitsConfigEntry] (AwaitsEntry).
//   - It is joining, and has been told the committed voters: [Machine.knowsCommittedVoters] (KnowsCommitted).
//   - It is joining, and still has the voters with which it was started: [Machine.keepsStartingVoters] (IsJoining).
//
// Among the configurations of its log, it only moves forwards: [Machine.checkVotersMoveForward] (MovesForward).

// replayProposalsInState checks the configuration entries that leader s has appended since its last state.
func (m *Machine) replayProposalsInState(s *server, a *Action) {
	var changes []Entry
	for _, e := range a.Entries {
		isNewAndOwn := s.logs.hasOne() && e.Index > s.logs.lastShown().End && e.Term == a.After.CurrentTerm
		if e.Kind == Configuration && isNewAndOwn {
			changes = append(changes, e)
		}
	}
	if changes == nil {
		return
	}
	m.endConfigLag(s, Any)
	// The proposal is judged by the configuration before it, although a win on this line has already taken the new one.
	s.voters.switchTo(s.voters.configs[beforeLine])
	if former, until := m.formerVoters(s); former != nil { // the same step may first have committed the previous change with the former voters
		m.claimCommitsAtLeast(s, min(until, a.After.CommitIndex), nil)
	}
	m.noteSecondChange(s, changes[0].Config)
	m.proposeConfigs(s, &Action{Entries: changes})
	for i := range changes {
		m.noteConfigWritten(s, &changes[i])
	}
}

// noteSecondChange notes a leader that proposes other voters while an earlier change of them is not committed. With
// [Profile.ConfigOnApply] that breaks no rule until a quorum is counted across both.
func (m *Machine) noteSecondChange(s *server, next ConfigID) {
	last, has := m.latestConfigEntry(s)
	bothAreKnown := has == Holds && next != 0 && last.config != 0
	if !m.Group.Profile.ConfigOnApply || !bothAreKnown {
		return
	}
	bothChangeVoters := !m.sameVoters(s.config(), last.config) && !m.sameVoters(last.config, next)
	if bothChangeVoters && last.tip.Index > max(m.MaxCommit, m.action.After.CommitIndex) {
		m.noteHazard("two-pending-changes", "leader %s proposed %s while the change at %s was not committed",
			m.Name(s.id), m.configText(m.Group.ConfigOf(next)), m.TipText(last.tip))
	}
}

// claimVotersInUse takes the configuration in a state.
func (m *Machine) claimVotersInUse(s *server, c *State) {
	used := &s.votersInUse
	starts := s.isOnFirstLine() || m.by.kind() == Restart || used.config == 0
	if starts {
		used.start(m.startsAsNewcomer(s, c))
	}
	isFirstLeader := c.Role == Leader && m.Elections == 1 && m.Group.WholeRun
	if m.firstConfig.config == 0 && isFirstLeader {
		m.firstConfig = founding{config: cmp.Or(s.voters.configs[beforeLine], c.Config), by: m.by}
	}
	due, truth := m.dueConfig(s, c)
	if !m.sameVoters(used.config, c.Config) {
		if !starts {
			m.checkVotersMoveForward(s, c)
			m.noteUnshownChange(s, c, truth)
		}
		used.change(starts, truth == Fails && m.knowsCommittedVoters(s, c, &due))
	}
	used.compareWithLog(truth, truth == Fails && m.mayLag(s, c, &due))
	m.checkUsesConfigOfLog(s, c, due, truth)
	used.keep(c.Config, m.inUseUpTo(s, c), m.lastingLog(s, c))
}

// startsAsNewcomer reports whether s starts with voters that come from whoever has started it, and are not the group's first ones.
func (m *Machine) startsAsNewcomer(s *server, c *State) bool {
	wasJoining, hasOtherVoters := s.votersInUse.isJoining, !m.sameVoters(c.Config, m.Group.Voters)
	switch {
	case s.isOnFirstLine():
		return hasOtherVoters
	case m.by.kind() == Restart && c.SnapshotIndex == 0: // a snapshot has the group's voters
		return hasOtherVoters && (wasJoining || c.LastIndex == 0)
	}
	return wasJoining
}

// noteUnshownChange records the change that gives leader s the voters in c, if no line shows its entry. That entry is at the end of
// the log or earlier, which limits what the former voters may commit. isDue comes from [Machine.dueConfig].
func (m *Machine) noteUnshownChange(s *server, c *State, isDue Truth) {
	if c.Role == Leader && isDue == Unknown && m.Group.Profile.CountsByFormerConfig {
		s.voters.noteChange(configEntry{m.leaderLog(c.CurrentTerm, min(c.LastIndex, m.lastUnshownEntry(c))), c.Config, m.ref, s.id, s.votersInUse.config})
	}
}

// checkUsesConfigOfLog checks that the configuration in a state is the last one in its log. With [Profile.ConfigOnApply], it is the last
// one up to some index between those that s has applied and committed. due and truth come from [Machine.dueConfig].
func (m *Machine) checkUsesConfigOfLog(s *server, c *State, due configEntry, truth Truth) {
	// A newcomer gets the group's voters with a snapshot at the latest, and must not lead by others.
	isNewcomer := s.votersInUse.isJoining && c.SnapshotIndex <= m.bootstrapEnd && c.Role != Leader
	switch {
	case truth == Unknown && !isNewcomer:
		m.checkVotersHaveSource(s, c)
	case truth != Fails:
	case s.votersInUse.lags, m.awaitsConfigEntry(c), m.knowsCommittedVoters(s, c, &due):
		truth = Holds
	case isNewcomer && m.keepsStartingVoters(s):
		truth = Unknown
	}
	if len(m.configEntries) == 0 { // the rule has had nothing to check
		return
	}
	if b := m.breaks(configFromLog, s, truth); b != nil {
		m.reportStaleConfig(b, c, due)
		if isNewcomer {
			b.Doubt("it was given these voters in order to join, and cannot win before it has their entry")
		}
	}
}

// keepsStartingVoters reports whether the newcomer s may still have the voters with which it was started. It may campaign by those,
// as NATS does.
func (m *Machine) keepsStartingVoters(s *server) bool {
	return !s.votersInUse.wereTold ||
		m.missing.causesOfState // it may have been started again, or their entry may stand on a later line
}

// knowsCommittedVoters reports whether s is a joiner that has been told committed voters ahead of its log, as NuRaft's are. A joiner
// is a follower that the due configuration does not make a voter.
func (m *Machine) knowsCommittedVoters(s *server, c *State, due *configEntry) bool {
	isJoiner := c.Role < Candidate && !m.Group.ConfigOf(due.config).IsVoter(s.id)
	return isJoiner && slices.ContainsFunc(m.configEntries, func(e configEntry) bool {
		setsThem := e.tip.Index > due.tip.Index && m.sameVoters(e.config, c.Config)
		isCommitted := Is(e.tip.Index <= m.MaxCommit).And(m.committedAnywhere(e.tip))
		return setsThem && isCommitted.unless(m.missing.causesOfState) != Fails
	})
}

// checkVotersMoveForward checks a state c with other voters than the previous one. They must not come from an earlier entry of its log.
func (m *Machine) checkVotersMoveForward(s *server, c *State) {
	was, log := s.votersInUse, s.logs.lastShown().Base
	switch {
	case !was.hasChanged, m.missing.linesOf(ShowsRestart): // after a start, it may load its last voters and then apply its log again
		return
	case s.votersInUse.isJoining: // its previous voters did not come from its log
		return
	case m.awaitsConfigEntry(c): // a later entry sets them
		return
	}
	from := min(was.upTo, m.bootstrapEnd) // until it has used the bootstrapped entries, any voters may come from those
	source, isInLog := m.configBetween(log, from, log.Index, c.Config)
	kept, _ := m.Lineage.Common(was.lasting, log) // any later entry may be another one, or may have been dropped and taken again
	left, isKept := m.configBetween(log, 0, kept.Index, was.config)
	if isInLog.And(isKept) != Holds || left.tip.Index < source.tip.Index {
		return
	}
	_, wasEarlierToo := m.configBetween(log, was.upTo, source.tip.Index, was.config)
	if wasEarlierToo != Fails && was.upTo < source.tip.Index { // the log has those voters twice, and s may have used the first
		return
	}
	if b := m.broken(configFromLog, s); b != nil {
		before, now := m.configText(m.Group.ConfigOf(was.config)), m.configText(m.Group.ConfigOf(c.Config))
		b.Message = sprintf("server %s went back from configuration %s to %s; it still has entry %s, and no later one changes the voters back",
			m.Name(s.id), before, now, m.TipText(left.tip))
		m.Because(b, m.configuredAt, s.id, "uses configuration "+before)
		b.Allowed = sprintf("staying in %s while it has that entry", before)
		m.finish(b, "uses configuration "+now, FieldConfig, FieldLastIndex)
	}
}

// dueConfig reports whether a state has the configuration that its log gives it. If not, it returns that one.
func (m *Machine) dueConfig(s *server, c *State) (due configEntry, truth Truth) {
	l, one := s.logs.one()
	logIsShown := one && l.isFullyKnown() && c.Has&HasLastIndex != 0
	if len(m.configEntries) == 0 || !logIsShown {
		return due, Unknown
	}
	// The entries up to applied must have taken effect, and those up to committed may have.
	applied, committed := l.End, l.End
	if m.Group.Profile.ConfigOnApply {
		applied = c.AppliedIndex // a snapshot that it has received may still wait to be applied
		committed = max(applied, c.SnapshotIndex, s.commit.Lo.N, s.commits.former.N, s.commit.beforeRestart)
	}
	return m.configBetween(l.Base, applied, committed, c.Config)
}

// mayLag reports whether s may still show an earlier configuration of its log than the one that is due. A library may switch
// once it has sent, stored or committed the entry, which is safe until the server counts a majority for anything later.
func (m *Machine) mayLag(s *server, c *State, due *configEntry) bool {
	if m.Group.Profile.ConfigOnApply || c.Role == Candidate || m.by.kind() == Restart {
		return false
	}
	inUseUpTo := m.inUseUpTo(s, c)
	_, truth := m.configBetween(s.logs.lastShown().Base, max(inUseUpTo, m.bootstrapEnd), c.LastIndex, c.Config)
	mayBeEarlier := truth == Holds || truth == Unknown && c.Config == s.voters.configs[beforeLine]
	return due.tip.Index > inUseUpTo && mayBeEarlier
}

// inUseUpTo returns the index up to which the configuration entries must have taken effect in the state c.
func (m *Machine) inUseUpTo(s *server, c *State) uint64 {
	if m.Group.Profile.ConfigOnApply {
		return c.AppliedIndex
	}
	index := c.CommitIndex
	if stored, mayLag := m.storedLogOfFollower(s, c); mayLag { // it may wait for its disk
		index = min(index, stored.Index)
	}
	if index > c.SnapshotIndex { // it may switch just after it has committed the entry
		index--
	}
	if c.Role == Leader { // it has campaigned with the entries of earlier terms
		index = max(index+1, m.firstIndexOfOwnTerm(s)) - 1
	}
	return index
}

// storedLogOfFollower returns the part of its log that s has on its disk, if the state c shows that and is no leader's.
func (m *Machine) storedLogOfFollower(s *server, c *State) (stored Tip, isShown bool) {
	if c.Role == Leader || s.stored.Has&HasLastIndex == 0 {
		return Tip{}, false
	}
	stored, _ = m.Lineage.Common(s.logs.lastShown().Base, Tip{s.stored.LastIndex, m.Lineage.Find(s.stored.LastTerm)})
	return stored, true
}

// lastingLog returns the part of the log in the state c that a failed write cannot drop.
func (m *Machine) lastingLog(s *server, c *State) Tip {
	log := s.logs.lastShown().Base
	if stored, isShown := m.storedLogOfFollower(s, c); isShown {
		log, _ = m.Lineage.At(log, min(max(stored.Index, c.CommitIndex), log.Index))
	}
	return log
}

// endConfigLag makes s count majorities by the last configuration in its log, if its previous state lagged behind that entry and its
// step relies on the log up to an index that includes it. A win or a proposal relies on the whole log, and passes Any.
func (m *Machine) endConfigLag(s *server, index uint64) {
	if !s.votersInUse.lags {
		return
	}
	if e, has := m.latestConfigEntry(s); has == Holds && e.tip.Index <= index {
		s.voters.countBy(e.config, s.config())
	}
}

// awaitsConfigEntry reports whether a follower has the configuration of an entry that its leader is sending it. A library may
// switch just before it appends that entry.
func (m *Machine) awaitsConfigEntry(c *State) bool {
	if m.Group.Profile.ConfigOnApply || c.Role != Follower || m.by.kind() == Restart {
		return false
	}
	return slices.ContainsFunc(m.configEntries, func(e configEntry) bool {
		return e.tip.Index > c.LastIndex && m.sameVoters(e.config, c.Config) && m.leaderLog(c.CurrentTerm, e.tip.Index) == e.tip
	})
}

// configBetween reports whether a log has a configuration at some index from first to last. If not, it returns the one at first.
func (m *Machine) configBetween(log Tip, first, last uint64, c ConfigID) (due configEntry, truth Truth) {
	opaque := m.opaquePrefix(log) // the entries up to here may hide configurations
	entry, allAreKnown := m.lastConfigAfter(log, opaque, func(e *configEntry) bool {
		mayBeTurnedDown := m.Group.Profile.ConfigOnApply && !m.trail(e.config).used // no server has used it
		explainsIt := e.tip.Index <= last && m.sameVoters(e.config, c)
		mustBeApplied := e.tip.Index <= first && !mayBeTurnedDown
		return explainsIt || mustBeApplied
	})
	isPastBootstrap := opaque <= m.bootstrapEnd && first >= m.bootstrapEnd
	firstConfigCounts := allAreKnown && isPastBootstrap && m.firstConfig.config != 0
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
	if m.Group.Profile.ConfigOnApply {
		where = "that it has applied"
	}
	b.Message = sprintf("server %s uses configuration %s; the last one %s is %s, at %s", m.Name(b.Server), used, where, right, m.TipText(due.tip))
	if due.tip.Index == 0 {
		b.Message = sprintf("server %s uses configuration %s; the group began with %s, and no entry %s changes that",
			m.Name(b.Server), used, right, where)
	}
	m.Because(b, due.ref, due.by, "shows configuration "+right)
	b.Allowed = "configuration " + right
	m.finish(b, "uses configuration "+used, FieldConfig, FieldLastIndex)
}
