package replay

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// This file adds to a finding the mistakes of a recorder that would explain it. The hook is the user's code that writes each
// state. If it only samples the states, or goes on recording an instance that the test has killed, that looks like a fault of the
// Raft.

// nearRestart is for how many steps of a server after its restart a killed instance is suspected. A killed instance soon stops.
const nearRestart = 6

// countSinceRestart counts the steps of a server since its last restart, up to nearRestart.
func (t *trial) countSinceRestart(a *spec.Action) {
	switch left, isNear := t.suspected[a.Server]; {
	case a.Kind == spec.Restart && t.first.State(a.Server).CurrentTerm > 0: // in term 0, it is the first start
		if t.suspected == nil {
			t.suspected = make(map[spec.ID]int)
		}
		t.suspected[a.Server] = nearRestart
	case left > 1:
		t.suspected[a.Server]--
	case isNear:
		delete(t.suspected, a.Server)
	}
}

// likelyBug returns the help for a finding that has none of its own.
func likelyBug(r *spec.Rule) string { return "the usual causes are: " + r.Causes }

// addHelp begins the help of a finding about states with the likely bug. A mistake of the hook follows only if the lines point to it.
func (t *trial) addHelp(f *Finding, a *spec.Action) {
	mayLackState := f.strength == ifComplete // a missing line would explain the finding
	votesForOther := a.After.VotedFor != spec.Nil && a.After.VotedFor != a.Server
	if mayLackState && votesForOther && f.Rule == spec.TermHasCause { // a candidacy is short, so a recorder on a timer misses it first
		t.skipsSteps = true
	}
	f.Help = cmp.Or(f.Help, likelyBug(f.Rule))
	if mistake := t.mistakeOfHook(f, a); mistake != "" {
		f.Help += ". " + mistake
	} else if mayLackState {
		f.Help += ". To rule out the hook, compare it with `tracecheck help recorders`"
	}
}

// mistakeOfHook returns the mistake to which the line of a finding points, or "".
func (t *trial) mistakeOfHook(f *Finding, a *spec.Action) string {
	c := &a.After
	showsVote, hasOwnVote := c.Has&spec.HasVote != 0, c.VotedFor == a.Server
	_, isNearRestart := t.suspected[f.Server]
	switch {
	case isNearRestart && a.Kind != spec.Restart && c.Role == spec.Leader && !slices.Contains(ofAllInstances, f.Rule): // it leads again at once
		return fmt.Sprintf("If this line is from a killed instance of %s, stop recording that when the test kills it", t.group.NameOf(f.Server))
	case a.Kind == spec.BecomeLeader && showsVote && !hasOwnVote:
		return "If the test or another server appoints this leader, that is no election of Raft, so do not record that test"
	case f.Rule == spec.GrantAnswersRequest && hasOwnVote:
		return `If the library has no role for a server that asks for votes, record it as "candidate"`
	case f.Rule == spec.VoteKept && t.first.State(c.VotedFor).Role == spec.Leader:
		return "If votedFor also names the leader, record only the votes that were granted"
	case f.Rule == spec.StepDownOnAppend && a.Kind == spec.Observe: // it has turned candidate without a new term
		return "If it is in a pre-vote, or is about to raise its term, record it as a follower"
	case t.skipsSteps && f.strength == ifComplete:
		return "If the states were sampled, a step is missing here; write one after every step, before its messages can arrive, and never on a timer"
	}
	return ""
}
