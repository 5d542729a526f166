package spec

import (
	"cmp"

	"github.com/tracecheck/tracecheck/internal/conventions"
)

// This file sets the voters of a server if they come from no log entry: the user has declared them, or a step turns a voter into
// an observer or back. It also checks that an observer neither campaigns nor votes.

// Suffrage is a change of a server's right to vote that takes effect everywhere at once, without an entry in the log.
// Models of KRaft have such steps.
type Suffrage uint8

// The changes. The zero value is none.
const (
	BecomesObserver Suffrage = iota + 1
	BecomesVoter
)

// electorate is what such changes have made of [Group.Voters].
type electorate struct {
	now, before ConfigID // 0 until the first change, and if the voters are unknown
	changedAt   Ref      // 0 until the first change
}

// hasChanged reports whether the voters no longer follow from the logs.
func (e *electorate) hasChanged() bool { return e.changedAt != 0 }

// followVoters gives s the voters that no log entry holds, and checks that an observer stays out of elections.
func (m *Machine) followVoters(s *server, a *Action) {
	if a.Suffrage != 0 {
		m.changeSuffrage(s, a.Suffrage)
	}
	keepsShownConfig := !m.lineIsState && s.voters.shownAt != 0
	switch e := &m.electorate; {
	case m.hasConvention(conventions.States) && (a.shows(HasConfig) || keepsShownConfig): // its own states show its voters
	case e.now != 0 && e.changedAt > s.term.Lo.By.Ref: // it may have counted some answers before the change
		s.voters.countBy(e.before, e.now)
	case e.now != 0: // the change came before its present term
		s.voters.countBy(e.now, e.now)
	case m.hasConvention(conventions.FixedVoters):
		s.voters.countBy(m.Group.Voters, m.Group.Voters)
	case m.Group.Conventions.Denies(conventions.FixedVoters): // the lines do not show to which voters it has changed
		s.voters.countBy(0, 0)
	}
	m.checkObserverAbstains(s, a)
}

// showsOwnVoters reports whether the line is a state with a configuration.
func (m *Machine) showsOwnVoters() bool { return m.lineIsState && m.action.shows(HasConfig) }

// mayTakePartByConfig reports whether such a state lets the observer s take the step a. A later configuration may make it a voter without
// a BecomeVoter, and a joint one still needs it. One that its own voters leave out may vote, since those of the candidate may have it (thesis §4.1).
func (m *Machine) mayTakePartByConfig(s *server, a *Action) bool {
	if !m.showsOwnVoters() {
		return false
	}
	if own := m.Group.ConfigOf(a.After.Config); own.IsVoter(s.id) {
		return s.voters.since.Ref > s.voters.observerSince || len(own.Quorums) > 1
	}
	return a.grantsVote()
}

// mayAwaitRemoval reports whether the state c has lost s as a voter, by an entry that it need not know to be committed.
func (m *Machine) mayAwaitRemoval(s *server, c *State) bool {
	isVoterIn := func(id ConfigID) bool { return id != 0 && m.Group.ConfigOf(id).IsVoter(s.id) }
	wasVoter := isVoterIn(cmp.Or(s.voters.previous, m.Group.Voters))
	return m.showsOwnVoters() && wasVoter && !isVoterIn(c.Config) && c.CommitIndex < s.voters.observerEnd
}

// checkObserverAbstains checks that s neither votes nor campaigns while it is an observer.
func (m *Machine) checkObserverAbstains(s *server, a *Action) {
	isVoter := s.voters.observerSince == 0
	if isVoter || m.missing.anyLine { // a missing line may have made it a voter again
		return
	}
	if !a.grantsVote() && a.Kind != Timeout && a.Kind != BecomeLeader || m.mayTakePartByConfig(s, a) {
		return
	}
	if b := m.breaks(RoleGraph, s, Fails); b != nil {
		b.Message = sprintf("server %s takes part in an election; it is an observer, and only voters campaign and vote", m.Name(s.id))
		m.Because(b, s.voters.observerSince, s.id, "becomes an observer")
		b.Allowed = "BecomeVoter first"
		if m.mayAwaitRemoval(s, &a.After) {
			b.Doubt("a server may campaign until its removal is committed (thesis §4.2.2); if yours does, log BecomeObserver only then")
		}
		m.finish(b, "takes part in an election", FieldAction, FieldMessageResult)
	}
}

// changeSuffrage makes s an observer or a voter. It also updates the voters of the group, if they are one known set.
func (m *Machine) changeSuffrage(s *server, change Suffrage) {
	s.voters.changeSuffrage(change, m.ref, m.action.After.LastIndex)
	if m.showsOwnVoters() {
		return
	}
	m.electorate.changedAt = m.ref
	m.noteAssumption("instant-voters")
	before := cmp.Or(m.electorate.now, m.Group.Voters)
	c := m.Group.ConfigOf(before)
	if c == nil || len(c.Quorums) != 1 {
		return
	}
	voters := SetOf(c.Quorums[0].Members()...)
	voters.Add(s.id)
	if change == BecomesObserver {
		voters.Remove(s.id)
	}
	m.electorate = electorate{now: m.Group.Config(Config{Quorums: []Set{voters}}), before: before, changedAt: m.ref}
}
