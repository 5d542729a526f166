package replay

import (
	"fmt"
	"slices"
	"strings"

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

// skipsCandidacy reports whether a state breaks a rule because no state shows the candidacy before it. A candidacy is short, so
// a recorder on a timer misses it first.
func skipsCandidacy(r *spec.Rule, a *spec.Action) bool {
	switch r {
	case spec.RoleGraph:
		return a.Kind == spec.BecomeLeader
	case spec.TermHasCause, spec.TermIncrements, spec.GrantAnswersRequest:
		return a.After.VotedFor != spec.Nil
	}
	return false
}

// blameHook begins the help of a finding with the mistakes of the hook that would explain it.
func (t *trial) blameHook(f *Finding, a *spec.Action) {
	var causes []string
	if _, isNear := t.suspected[f.Server]; isNear && !slices.Contains(ofAllInstances, f.Rule) {
		causes = append(causes, fmt.Sprintf("if a killed instance of %s was still recorded, stop that when the test kills it", t.group.NameOf(f.Server)))
	}
	if f.Rule == spec.UpToDate || f.Rule == spec.VoteKept {
		causes = append(causes, "if votedFor can name a leader, or a candidate that was refused, record only the votes that were granted")
	}
	// No missing state explains a leader without its own vote, or a follower that votes for itself: the line contradicts itself.
	showsVote, hasOwnVote := a.After.Has&spec.HasVote != 0, a.After.VotedFor == a.Server
	isAppointed := a.Kind == spec.BecomeLeader && showsVote && !hasOwnVote
	campaignsAsFollower := f.Rule == spec.GrantAnswersRequest && hasOwnVote
	mayLackState := f.strength == ifComplete // a missing line would explain the finding
	if mayLackState && !isAppointed && !campaignsAsFollower {
		t.skipsSteps = t.skipsSteps || skipsCandidacy(f.Rule, a)
	}
	switch {
	case isAppointed && f.Rule != spec.ElectionQuorum && !f.Rule.Invariant():
		causes = append(causes, "if the test or another server appoints this leader, that is no election of Raft, so do not record that test")
	case !mayLackState: // each mistake below only hides or delays a step
	case campaignsAsFollower:
		causes = append(causes, `if the library has no role for a server that asks for votes, record it as "candidate"`)
	case t.skipsSteps:
		causes = append(causes, "if the states were sampled, a step is missing here; write one after every step, before its messages can arrive, and never on a timer")
	case f.Rule == spec.FollowerCommitTold:
		causes = append(causes, "if the leader's state has that commit index only later, record it before another thread can read it")
	case f.Rule == spec.TermHasCause:
		causes = append(causes, "if the test forges a message or a state, do not record that test")
	}
	if f.Rule == spec.StepDownOnAppend && a.Kind == spec.Observe {
		causes = append(causes, "if it is in a pre-vote, or is about to raise its term, record it as a follower")
	}
	if countsVoters := f.Rule == spec.ElectionQuorum || f.Rule == spec.CommitQuorum; countsVoters && t.shown.claims&spec.HasConfig == 0 {
		causes = append(causes, `if the voters change, add "config" to each state`)
	}
	if causes == nil {
		return
	}
	otherwise := "the server is at fault"
	if f.Help != "" {
		otherwise = f.Help
	}
	f.Help = strings.Join(causes, "; ") + ". Otherwise " + otherwise
}
