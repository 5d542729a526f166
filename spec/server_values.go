package spec

import "github.com/tracecheck/tracecheck/internal/hidden"

// This file gives the command replay the values and names that it prints.

func init() { hidden.ServerOf, hidden.NameStep = (*Machine).valuesOf, (*Machine).nameOf }

// valuesOf returns what is known of a server. Unlike [Machine.State], it never adds one or applies a gap, so it cannot change a verdict.
func (m *Machine) valuesOf(id ID) (v hidden.Server[State, StateFields]) {
	if int(id) >= len(m.servers) || m.servers[id] == nil || m.servers[id].gaps != m.gaps {
		return v
	}
	s := m.servers[id]
	vote, hasOneVote := s.vote.one()
	log, hasOneLog := s.logs.one()
	v.Memory, v.Disk = m.State(id), s.stored.State
	v.Certain = HasRole.when(s.role.possible == only(s.role.shown)) |
		HasTerm.when(s.term.exact()) |
		HasVote.when(hasOneVote && vote != Nil) | // the machine may only assume that a candidate has cast none
		(HasLastIndex | HasLastTerm).when(hasOneLog && log.exact()) |
		HasCommit.when(s.commit.exact())
	v.Certain &^= HasVote.when(!s.term.exact()) // a later term has its own vote
	if fall := &s.commit.fall; fall.hasFallen { // the range keeps the highest index
		v.Memory.CommitIndex, v.Certain = min(fall.shown, v.Memory.CommitIndex), v.Certain&^HasCommit
	}
	return v
}
