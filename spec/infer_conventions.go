package spec

import "github.com/tracecheck/tracecheck/internal/conventions"

// A convention is a fact about how a program logs, such as "each vote has a line when it arrives". The user states it in a mapping, or
// it is learned from the lines. This file turns the conventions into settings of the machine. Above all, they decide which messages
// are implied, which means that they may arrive without a line; see infer_messages.go.

// impliedWithout says which messages must be implied unless a convention holds.
var impliedWithout = [...]struct {
	convention conventions.Convention
	implied    Implied
}{
	{conventions.VoteReceipts, ImpliedVotes},
	{conventions.AckReceipts, ImpliedAcks},
	{conventions.Requests, ImpliedEntries},
	{conventions.CommitRequests, ImpliedCommits},
	{conventions.Writes, ImpliedWrites},
	{conventions.EachEntry, ImpliedBatches},
}

// Adopt sets [Group.Conventions], and what follows from them for [Group.Implied] and the profile. It is for tracecheck's
// own adapters.
func (g *Group) Adopt(v conventions.Value) {
	if v == g.Conventions {
		return
	}
	g.Conventions = v
	if v.Holds(conventions.FollowerLogs) {
		g.Implied &^= ImpliedCopies
	}
	if !v.Holds(conventions.ImpliedMessages) {
		return
	}
	g.Implied = ImpliedRequests
	for _, row := range impliedWithout {
		if !v.Holds(row.convention) {
			g.Implied |= row.implied
		}
	}
	// A convention holds, is denied, or is still unknown. A whole run is taken to show what followers store until that is denied.
	promisesCopies := g.WholeRun && !v.Denies(conventions.FollowerLogs)
	if !promisesCopies && !v.Holds(conventions.FollowerLogs) {
		g.Implied |= ImpliedCopies
	}
	g.Profile.AppliesCommandsOnly = v.Denies(conventions.AppliesEveryEntry)
	if v.Holds(conventions.States) { // a recording of states declares the rest of its profile in its header
		return
	}
	g.Profile.SelfVoteOnTimeout = !v.Denies(conventions.SelfVote)
	g.Profile.CommitsPastRequest = !v.Holds(conventions.EveryMessage)
	g.Profile.CommitMayFall = !v.Holds(conventions.EveryMessage) || conventions.DeclaresFallingCommits(&g.Recording)
}

// hasConvention reports whether the program is known to follow a convention.
func (m *Machine) hasConvention(c conventions.Convention) bool { return m.Group.Conventions.Holds(c) }

// learn records what a step has proved about a convention.
func (m *Machine) learn(c conventions.Convention, holds bool) {
	m.Group.Adopt(m.Group.Conventions.Learning(c, holds))
	m.decideMissing()
}

// hidesAppends reports whether a leader has appended entries whose indexes no line shows.
func (m *Machine) hidesAppends() bool { return m.Group.Conventions.Denies(conventions.LeaderIndexes) }
