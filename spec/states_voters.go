package spec

import "cmp"

// This file reports two things that a recording of states does not explain: voters that come from nowhere, and a leader that has
// never been a voter. The recording may just lack an entry or a name. So both findings are inconclusive; see [Breach.Doubt].

// checkVotersHaveSource checks that the voters in the state c are the group's initial voters, or come from a configuration entry in
// any log. It is the fallback for a server whose own log does not decide its configuration.
func (m *Machine) checkVotersHaveSource(s *server, c *State) {
	initial := cmp.Or(m.Group.Voters, m.firstConfig.config) // from the header, or else from the first election
	switch {
	case initial == 0: // unknown, so any voters may be the initial ones
		return
	case m.sameVoters(c.Config, initial), m.hasEntryFor(c.Config): // the voters have a source
		return
	case c.Config == s.voters.configs[beforeLine] && m.by.kind() == Observe: // s had them before, and does not restart, campaign or win now
		return
	case !m.Group.ConfigOf(c.Config).hasVoters(): // s waits to be added
		return
	case m.missing.linesOf(ShowsReceives): // not every step has a line, so the entry may be on a missing one
		return
	case len(m.configEntries) == maxConfigEntries: // the list of entries is full, and may have dropped it
		return
	case m.bootstrapEnd > 0 && m.sameVoters(c.Config, cmp.Or(m.firstConfig.config, c.Config)):
		// A bootstrapped entry may have set the voters, and no first election has had others.
		return
	case c.Role != Leader && (m.missing.order || !m.hasSeenLeader()):
		// The entry may still follow in another server's file, or the group is still being set up.
		return
	case m.trail(c.Config).unshownEntry.Index != 0: // an earlier state has had room for their entry
		return
	}
	// An entry that no line shows may have set them. It comes after those that the previous state had to use.
	used := s.votersInUse.upTo
	if last := m.trail(s.votersInUse.config).unshownEntry; last.Term == c.CurrentTerm { // a later leader may have replaced that one
		used = max(used, last.Index)
	}
	if m.lastUnshownEntry(c) > max(used, m.bootstrapEnd) {
		m.trail(c.Config).unshownEntry = Entry{Index: used + 1, Term: c.CurrentTerm}
		return
	}
	if b := m.broken(configFromLog, s); b != nil {
		m.reportStaleConfig(b, c, configEntry{config: initial})
		b.Doubt(`an entry that sets these voters does not show them; record every entry, with "config" if it sets one`)
	}
}

// lastUnshownEntry returns the highest index at which an entry that no line shows may give the state c its voters.
func (m *Machine) lastUnshownEntry(c *State) uint64 {
	if c.Has&HasLastIndex == 0 {
		return Any
	}
	own := Tip{c.LastIndex, m.Lineage.Find(c.lastTerm())}
	leaders := m.leaderLog(c.CurrentTerm, m.entriesOfTerm(c.CurrentTerm).End) // a follower may switch before it has the entry
	return max(m.opaquePrefix(own), m.opaquePrefix(leaders))
}

// checkHasBeenVoter checks that the new leader s is a voter in some configuration so far. That need not be its present one, since a
// server that is being removed may still win (thesis §4.2.2).
func (m *Machine) checkHasBeenVoter(s *server) {
	isVoterIn := func(id ConfigID) bool { return id != 0 && m.Group.ConfigOf(id).IsVoter(s.id) }
	votersAreUnknown := m.missing.anyLine || s.config() == 0 // a missing line may have added s
	if votersAreUnknown || isVoterIn(m.Group.Voters) {
		return
	}
	for id := range m.configs {
		if wasShown := m.configs[id].shown != 0; wasShown && isVoterIn(ConfigID(id)) {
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
