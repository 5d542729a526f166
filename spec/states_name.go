package spec

import "slices"

// A state names no action, so this file names it by what has changed. One state may hold several actions of Raft.tla. It gets the
// name of the one that the others follow from, or that needs a quorum.

// nameOf returns the action of a line. That of a state follows from its claims about the time before it, or else from what the
// machine knew.
func (m *Machine) nameOf(a *Action) string {
	switch {
	case a.Kind != Observe:
	case a.Before.Has != 0:
		return nameOfChange(&a.Before, a)
	case m.Group.OfStates && a == m.action && m.was.Has != 0:
		return nameOfChange(&m.was, a)
	case m.Group.OfStates && m.Group.WholeRun:
		return nameOfFirstState(a)
	}
	return a.Name()
}

func nameOfFirstState(a *Action) string {
	if c := &a.After; c.VotedFor == Nil && c.CurrentTerm <= lastInitialTerm {
		return "Init"
	}
	return nameOfChange(&State{Has: a.After.Has, Role: Follower, Config: a.After.Config}, a)
}

func nameOfChange(was *State, a *Action) string {
	now := &a.After
	changed := was.differences(now)
	has := func(fields StateFields) bool { return changed&fields != 0 }
	writes := has(HasLastIndex|HasLastTerm) || len(a.Entries) > 0
	isNewConfig := func(e Entry) bool { return e.Kind == Configuration && e.Index > was.LastIndex }
	grantsOrWithdraws := has(HasVote)
	if has(HasTerm) { // a new term begins without a vote
		grantsOrWithdraws = now.VotedFor != Nil
	}
	switch leads := now.Role == Leader; {
	case has(HasRole|HasTerm) && now.Role > Follower:
		return [...]Kind{PreCandidate: BecomePreCandidate, Candidate: Timeout, Leader: BecomeLeader}[now.Role].String()
	case has(HasCommit) && (leads || now.Role == UnknownRole):
		return "AdvanceCommitIndex"
	case leads && slices.ContainsFunc(a.Entries, isNewConfig):
		return "ChangeConfiguration"
	case has(HasSnapshot) && !leads && now.SnapshotIndex > min(was.LastIndex, now.CommitIndex):
		return "InstallSnapshot"
	case writes && leads:
		return "ClientRequest"
	case writes, has(HasCommit):
		return "HandleAppendEntriesRequest"
	case grantsOrWithdraws && now.VotedFor == a.Server:
		return "VoteForSelf"
	case grantsOrWithdraws && !(has(HasRole) && now.VotedFor == Nil):
		return "HandleRequestVoteRequest"
	case has(HasTerm):
		return "UpdateTerm"
	case has(HasRole):
		return "BecomeFollower"
	case has(HasSnapshot):
		return "TakeSnapshot"
	case has(HasApplied):
		return "Apply"
	case has(HasConfig):
		return "ApplyConfiguration"
	case a.Stored != nil:
		return "Sync"
	}
	return a.Name()
}

// differences returns the variables that two states both show, with different values.
func (c *State) differences(other *State) StateFields {
	differ := HasRole.when(c.Role != other.Role) |
		HasTerm.when(c.CurrentTerm != other.CurrentTerm) |
		HasVote.when(c.VotedFor != other.VotedFor) |
		HasLastIndex.when(c.LastIndex != other.LastIndex) |
		HasLastTerm.when(c.LastTerm != other.LastTerm) |
		HasCommit.when(c.CommitIndex != other.CommitIndex) |
		HasApplied.when(c.AppliedIndex != other.AppliedIndex) |
		HasConfig.when(c.Config != other.Config) |
		HasSnapshot.when(c.SnapshotIndex != other.SnapshotIndex)
	return differ & c.Has & other.Has
}
