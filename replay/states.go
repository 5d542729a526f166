package replay

import (
	"slices"

	"github.com/tracecheck/tracecheck/invariants"
	"github.com/tracecheck/tracecheck/replay/internal/msgcheck"
	"github.com/tracecheck/tracecheck/replay/internal/replies"
	"github.com/tracecheck/tracecheck/spec"
)

// A recording may have both the states of the servers and their RPCs, called calls. The machine replays the states. The message check
// (package msgcheck) judges the calls, which lack the order that the machine needs. Either kind of line may come first. This file
// sets a trial up for both, and tells the message check what only the states show: restarts, lost lines and new voters.
// states_replies.go compares the two kinds, and states_findings.go merges their findings.

// recordedStates is the part of a trial for a recording of states.
type recordedStates struct {
	hasStepsAndCalls bool                // the group has steps for the machine, and calls too
	replicas         *reading            // compares the "applied" lines among those calls; nil unless hasStepsAndCalls
	replies          *replies.Comparison // nil unless the states are those of a whole run
	announced        spec.Set            // the servers whose next restart has had a line among the calls
	faults           []fault             // the latest; at most maxFaults
	lagging          laggingVoters

	// The rest says how far the states can be trusted; see incomplete.go, hook_mistakes.go and recorded.go.
	beginning          beginningOfRun
	isMisplaced        bool     // a state has broken a rule, and the line that allows it may have the same time
	followsRestartLine bool     `state:"-"` // of the current state
	isDeclaredComplete bool     // by the user, beside what the header says
	impossibleLogAt    spec.Ref // the line of a violation by a log that no leader can have had; 0 if there is none
	skipsSteps         bool     // a finding has shown the result of an election without its beginning
	hasLostLine        bool     // the run is no longer whole
	changedAt          spec.Ref // the first state with other voters than the header; 0 if there is none
	hasChanges         bool     // an entry has shown the configuration that it sets
	hiddenKept         evidence // what some restart did not show
}

// hasCalls reports whether the message check judges calls, alone or beside the machine.
func (t *trial) hasCalls() bool {
	return t.hasOnlyCalls || t.hasStepsAndCalls && t.messageCheck.HasMessages()
}

// beginCalls prepares a trial for its first call.
func (t *trial) beginCalls() {
	t.messageCheck = msgcheck.New(t.group)
	t.hasOnlyCalls = t.shown.kinds == 0 // no step has come so far
	if t.hasOnlyCalls {
		t.others = nil
		return
	}
	t.hasStepsAndCalls, t.replicas = true, new(newReading(t.group, spec.NothingMissing))
	if t.changedAt != 0 {
		t.messageCheck.VotersChange(t.changedAt)
	}
}

// beginSteps prepares a trial that has had only calls for its first step.
func (t *trial) beginSteps(o *Options) {
	t.hasOnlyCalls, t.hasStepsAndCalls = false, true
	t.replicas = new(t.first) // that reading has seen only the "applied" lines, and goes on with them
	t.openReadings(o)
}

// beforeState runs before the machine gets a step of a recording of states.
func (c *Checker) beforeState(t *trial, a *spec.Action) {
	g := t.group
	if a.Flags&(spec.LinesLost|spec.OwnLinesLost) != 0 || c.gaps > 0 && !t.hasLostLine {
		t.hasLostLine = true
		a.Flags |= spec.LinesLost
		if t.hasStepsAndCalls {
			t.messageCheck.Lose()
		}
	}
	if t.replies == nil && g.WholeRun {
		t.replies = new(replies.Comparison)
		for id := range g.Servers() { // events have come first, or the check resumes from a state that was saved without this comparison
			t.replies.From(spec.ID(id+1), t.first.MaxTerm)
		}
	}
	t.isDeclaredComplete = c.groups.Complete
	t.countSinceRestart(a)
	t.pairRestart(a)
	t.noteVoterChange(a)
	if c.groups.WholeRun {
		t.noteLaggingVoters(a)
	}
}

// pairRestart makes a restart count once, whether it has a line among the calls or shows only in a state.
func (t *trial) pairRestart(a *spec.Action) {
	if a.Kind == spec.Restart && t.hasStepsAndCalls && !t.announced.Has(a.Server) {
		t.counter().Call(a, &spec.Call{Restart: true}) // for the list of situations that the run has covered
		t.messageCheck.Restart(a)
	}
	t.followsRestartLine = a.Kind == spec.Restart && t.announced.Has(a.Server)
	if a.Kind == spec.Restart {
		t.announced.Remove(a.Server)
	}
}

// noteVoterChange notes the first state with other voters than the header. It also tells the message check.
func (t *trial) noteVoterChange(a *spec.Action) {
	t.hasChanges = t.hasChanges || slices.ContainsFunc(a.Entries, func(e spec.Entry) bool { return e.Config != 0 })
	if t.changedAt == 0 && areOtherVoters(t.group, a.After.Config, t.group.Voters) {
		t.changedAt = a.Ref
		if t.hasStepsAndCalls {
			t.messageCheck.VotersChange(a.Ref)
		}
	}
}

// areOtherVoters reports whether two configurations are known, and differ in their voters.
func areOtherVoters(g *spec.Group, a, b spec.ConfigID) bool {
	return a != 0 && b != 0 && !slices.Equal(g.ConfigOf(a).Quorums, g.ConfigOf(b).Quorums)
}

// callTally returns how often the calls have decided a rule.
func (t *trial) callTally(r *spec.Rule) spec.Tally {
	if t.replies != nil && r == spec.AckMatchesLog {
		return t.replies.Acknowledgements
	}
	if t.hasStepsAndCalls && slices.Contains(rulesOfReplicas, r) {
		return t.replicas.tallies[slices.IndexFunc(invariants.All, func(inv *invariants.Invariant) bool { return &inv.Rule == r })]
	}
	return t.messageCheck.Tally(r)
}
