package spec

import "slices"

// This file tracks which configuration each server uses, and checks that it changes by one voter or through a joint configuration
// (Raft §6, thesis §4). A configuration becomes known in three ways: a line shows it in force ([Machine.claimConfig]), a line shows
// the write of its entry ([Machine.noteConfigWritten]), or the log gains or loses a known entry ([Machine.followConfig]).
// Configuration 0 is unknown.

// claimConfig checks the configuration that a line shows to be in force.
func (m *Machine) claimConfig(s *server, c *State) {
	// Remember the log, so that followConfig can tell which entries are newer than this configuration.
	if l, one := s.logs.one(); !m.Group.Profile.ConfigOnApply && one && l.End != Any {
		end, _ := m.Lineage.At(l.Base, l.End)
		s.voters.placeAt(end)
	}
	if s.config() != c.Config {
		isDirect := !m.missing.linesOf(ShowsConfig) && !m.mayHaveSkippedConfigs(s, c)
		m.checkFollowsByStep(s, m.Group.ConfigOf(s.config()), m.Group.ConfigOf(c.Config), isDirect)
		showsEachChange := !m.lineIsState || s.leads() // the state of a follower may skip some
		if m.Group.Profile.ConfigOnApply && showsEachChange && m.givesUpJoint(s, c.Config) {
			m.noteAssumption("joint-given-up")
		}
		m.leaveConfig(s)
	}
	s.voters.show(c.Config, m.ref)
	trail := m.trail(c.Config)
	trail.shown, trail.used = m.ref, true
}

// noteConfigWritten records a configuration entry that is written to the log of s. It is in force at once, unless the
// implementation waits until it is applied.
func (m *Machine) noteConfigWritten(s *server, e *Entry) {
	trail := m.trail(e.Config)
	if !trail.known && e.Index != 0 {
		trail.known = true
		// A configuration that was in force before this entry is older than the entry.
		if inForceBefore := trail.shown != 0 && !m.Group.Profile.ConfigOnApply; !inForceBefore {
			trail.index = e.Index
		}
	}
	trail.shown = m.ref
	if m.Group.Profile.ConfigOnApply || e.Config == 0 && m.action.shows(HasConfig) { // it counts later, or claimConfig takes it from this line
		return
	}
	if e.Config == 0 || m.action.Flags&Tentative != 0 { // the line hides the voters, or the entry may be dropped
		s.voters.switchTo(0)
		return
	}
	if was := s.config(); was != e.Config {
		if was != 0 && !m.sameVoters(was, e.Config) {
			s.voters.noteChange(configEntry{Tip{e.Index, m.Lineage.Find(e.Term)}, e.Config, m.ref, s.id, was})
		}
		m.leaveConfig(s)
	}
	s.voters.write(e.Config, Tip{max(e.Index, 1), m.Lineage.Find(e.Term)}, m.ref)
}

// leaveConfig records that this line replaces the configuration of s.
func (m *Machine) leaveConfig(s *server) {
	if m.missing.byDesign(ShowsCommit) {
		m.countAcknowledgements(s) // it may have committed with the old majority
	}
	if m.Group.Profile.UncheckedConfigs && s.config() != 0 {
		m.noteAssumption("active-configurations")
	}
	s.voters.leave(m.by)
}

// followConfig updates the configuration after a log change. New entries may bring one, and removed entries undo
// theirs.
func (m *Machine) followConfig(s *server) {
	// The log decides only if configurations take effect when they are written, and this line shows none itself.
	if len(m.configEntries) == 0 || m.Group.Profile.ConfigOnApply || m.action.shows(HasConfig) {
		return
	}
	e, has := m.latestConfigEntry(s)
	kept := m.mayHold(s, Tip{s.voters.index, s.voters.run})
	// If the term of the entry is not known, the entry counts as kept until the log is too short for it.
	stillThere := kept == Holds || kept == Unknown && s.voters.run == 0
	switch {
	case stillThere && e.tip.Index <= s.voters.index: // nothing newer is in the log
	case has == Holds: // the last configuration entry of the log is known
		s.voters.follow(&e)
	default:
		s.voters.loseTrack()
	}
}

// checkFollowsByStep checks that a configuration of s follows an old one by one voter, or through a
// joint one. isDirect is false if there may have been others between them.
func (m *Machine) checkFollowsByStep(s *server, old, next *Config, isDirect bool) {
	if old == nil || next == nil || m.Group.Profile.UncheckedConfigs {
		return
	}
	if b := m.breaks(SingleStepOrJoint, s, singleStep(old, next).unless(!isDirect)); b != nil {
		b.Message = sprintf("server %s went from configuration %s to %s; that changes more than one voter without a joint configuration",
			m.Name(s.id), m.configText(old), m.configText(next))
		m.because(b, s.voters.since, "configuration "+m.configText(old))
		b.Allowed = sprintf("one voter more or less than %s, or a joint configuration with it", m.configText(old))
		m.finish(b, "shows configuration "+m.configText(next), FieldConfig)
	}
}

// mayHaveSkippedConfigs reports whether s may have had other configurations between the known one and the one in c. That is
// possible if its log grew by more than one entry, or if it is a follower, whose entries can be replaced.
func (m *Machine) mayHaveSkippedConfigs(s *server, c *State) bool {
	switch {
	case s.snapshot.lastReceived.Type != NoMessage, // a snapshot may cover several changes
		s.unseen.requests, m.electionsOnly(), // entries may have arrived without a line
		s.votersInUse.lags: // it may catch up with its log in one step
		return true
	case m.lineIsState && s.voters.since.Ref == m.ref: // its new entries have been checked, and the state may lag behind them
		return true
	case m.Group.Profile.ConfigOnApply:
		return m.lineIsState // otherwise each has a line when it is applied
	}
	return s.role.possible != only(Leader) || c.Has&HasLastIndex == 0 || c.LastIndex > s.voters.index+1
}

// checkOneAtATime checks that an earlier change is committed.
func (m *Machine) checkOneAtATime(s *server, e *configEntry) {
	if b := m.breaks(OneChangeAtATime, s, m.mayBeCommitted(s, e.tip.Index)); b != nil {
		b.Message = sprintf("leader %s proposed another configuration; the one at %s is not committed yet, and its commit index is %d",
			m.Name(s.id), m.TipText(e.tip), m.written(s.commit.Lo.N))
		m.Because(b, e.ref, s.id, "appends configuration "+m.configText(m.Group.ConfigOf(e.config)))
		b.Allowed = sprintf("waiting until %d is committed", m.written(e.tip.Index))
		m.finish(b, "proposes a configuration", FieldAction, FieldCommit, FieldConfig)
	}
}

// becauseConfig adds the line that changed the configuration of s, if agreed was a quorum before that change.
func (m *Machine) becauseConfig(b *Breach, s *server, agreed Set) {
	if was := m.Group.ConfigOf(s.voters.previous); was != nil && was.Quorum(agreed) {
		m.because(b, s.voters.since, "configuration "+m.configText(m.Group.ConfigOf(s.config())))
	}
}

// singleStep reports whether a configuration may follow another directly: a majority of one always overlaps a majority
// of the other.
func singleStep(old, next *Config) Truth {
	if len(old.Quorums) == 0 || len(next.Quorums) == 0 {
		return Unknown
	}
	if old.Joint() || next.Joint() { // entering or leaving a joint configuration keeps one of the sets
		return Is(slices.ContainsFunc(old.Quorums, next.has))
	}
	// Count the voters that leave or join. {1 2 3} to {1 2 4} is two changes.
	a, b := old.Quorums[0], next.Quorums[0]
	return Is(a.Len()+b.Len()-2*a.Both(b) <= 1)
}

// anyConfigInForce tests each configuration that may be in force on s: the one before the line and the one on it. If lines may
// be missing and this line shows none, it also tests those shown anywhere since. It returns Holds if one passes, and
// Unknown if the configuration is not known.
func (m *Machine) anyConfigInForce(s *server, passes func(*Config) bool) Truth {
	for i, id := range s.voters.configs {
		if i == onLine && id == s.voters.configs[beforeLine] { // the line has not changed it
			break
		}
		c := m.Group.ConfigOf(id)
		if c == nil || len(c.Quorums) == 0 {
			return Unknown
		}
		if passes(c) {
			return Holds
		}
	}
	if m.missing.anyLine && !m.showsOwnConfig() {
		for id := range m.configs {
			if id > 0 && m.configs[id].shown > m.configuredAt && passes(m.Group.ConfigOf(ConfigID(id))) {
				return Holds
			}
		}
	}
	return Fails
}

// showsOwnConfig reports whether the line shows the configuration used for its own step. Earlier steps may have used
// another.
func (m *Machine) showsOwnConfig() bool {
	a := m.action
	beforeStep := m.showedStateBefore && a.Before.Has&HasConfig != 0
	atElection := a.Kind == BecomeLeader && a.After.Has&HasConfig != 0
	return beforeStep || atElection
}
