package spec

import "slices"

// A state names no action, so this file names it by what has changed. One state may hold several actions of Raft.tla. It gets the
// name of the one that the others follow from, or that needs a quorum.

// noActionFits takes the place of a name if no action moves a variable in that direction.
const noActionFits = "NoActionFits"

// nameOf returns the name of a line's action, for reports. A state is compared with the values that the line shows from before the
// step, or else with what the machine knew of the server.
func (m *Machine) nameOf(a *Action) string {
	switch {
	case a.Kind != Observe: // the line names its step
	case a.Before.Has != 0:
		return nameOfChange(&a.Before, a)
	case m.Group.OfStates && a == m.action && m.stateBefore.Has != 0: // m.stateBefore is only for the current line
		return nameOfChange(&m.stateBefore, a)
	case m.Group.OfStates && m.Group.WholeRun:
		return nameOfFirstState(a)
	}
	return a.Name()
}

// nameOfFirstState compares a server's first state with an empty follower.
func nameOfFirstState(a *Action) string {
	if c := &a.After; c.VotedFor == Nil && c.CurrentTerm <= lastInitialTerm {
		return "Init"
	}
	return nameOfChange(&State{Has: a.After.Has, Role: Follower, Config: a.After.Config}, a)
}

// nameOfChange names the step from was to the state on a. The cases are in the order of precedence.
func nameOfChange(was *State, a *Action) string {
	now := &a.After
	changed := was.differences(now)
	changes := func(fields StateFields) bool { return changed&fields != 0 }
	writes := changes(HasLastIndex|HasLastTerm) || len(a.Entries) > 0
	isNewConfig := func(e Entry) bool { return e.Kind == Configuration && e.Index > was.LastIndex }
	grants := changes(HasVote|HasTerm) && now.VotedFor != Nil // a new term begins without a vote
	fallen := changed & was.exceeds(now)
	leads := now.Role == Leader || was.Role == Leader && !changes(HasTerm) // it may step down after its last step as leader
	switch {
	case fallen&HasTerm != 0:
		return noActionFits
	case changes(HasRole|HasTerm) && now.Role > Follower: // a pre-candidate, a candidate or a leader
		return [...]Kind{PreCandidate: BecomePreCandidate, Candidate: Timeout, Leader: BecomeLeader}[now.Role].String()
	case leads && fallen&(HasLastIndex|HasLastTerm|HasCommit) != 0:
		return noActionFits
	case changes(HasCommit) && (leads || now.Role == UnknownRole):
		return "AdvanceCommitIndex"
	case leads && slices.ContainsFunc(a.Entries, isNewConfig):
		return "ChangeConfiguration"
	case changes(HasSnapshot) && !leads && now.SnapshotIndex > min(was.LastIndex, now.CommitIndex): // it cannot have taken that one itself
		return "InstallSnapshot"
	case writes && leads && now.LastIndex > was.LastIndex:
		return "ClientRequest"
	case writes && !leads, changes(HasCommit):
		return "HandleAppendEntriesRequest"
	case grants && now.VotedFor == a.Server:
		return "VoteForSelf"
	case grants:
		return "HandleRequestVoteRequest"
	case changes(HasTerm):
		return "UpdateTerm"
	case changes(HasRole):
		return "BecomeFollower"
	case fallen != 0, changes(HasVote | HasLastTerm): // a vote is withdrawn, or a leader has replaced its last entry
		return noActionFits
	case changes(HasSnapshot):
		return "TakeSnapshot"
	case changes(HasApplied):
		return "Apply"
	case changes(HasConfig):
		return "ApplyConfiguration"
	case a.Stored != nil: // only its disk can have changed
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

// exceeds returns the numbers that are higher in c than in another state.
func (c *State) exceeds(other *State) StateFields {
	return HasTerm.when(c.CurrentTerm > other.CurrentTerm) |
		HasLastIndex.when(c.LastIndex > other.LastIndex) |
		HasLastTerm.when(c.LastTerm > other.LastTerm) |
		HasCommit.when(c.CommitIndex > other.CommitIndex) |
		HasApplied.when(c.AppliedIndex > other.AppliedIndex) |
		HasSnapshot.when(c.SnapshotIndex > other.SnapshotIndex)
}
