package replay

import (
	"fmt"

	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/internal/ruletopic"
	"github.com/tracecheck/tracecheck/spec"
)

// Less evidence never accuses. This file has the signs that a recording of states shows less than its header promises: a file
// begins late, a clock is too coarse to order two files, or a key of the header is misspelt.

// beginningOfRun is what the first states say about where a recording begins.
type beginningOfRun struct {
	hasStates     bool
	mayBeUnderWay bool    // the very first state is no initial one. It may also be bootstrapped
	firstCampaign uint64  // the term of the first election that is recorded from its start; 0 if there is none
	late          spec.ID // a server whose first steps are missing; Nil if none is known
}

// watchBeginning takes a state that has been judged. isFirst says that its server has had none before.
func (t *trial) watchBeginning(a *spec.Action, isFirst bool) {
	b, c := &t.beginning, &a.After
	isInitial := isInitialState(c)
	if !b.hasStates {
		b.hasStates, b.mayBeUnderWay = true, isFirst && !isInitial
	}
	isSeenToBegin := !isFirst || isInitial
	if b.firstCampaign == 0 && c.Role >= spec.Candidate && isSeenToBegin {
		b.firstCampaign = c.CurrentTerm
	}
	if isSeenToBegin || b.late != spec.Nil {
		return
	}
	hasOwnFile := t.group.Conventions.Holds(conventions.InOrder)
	tookPart := c.Role >= spec.Candidate || c.VotedFor != spec.Nil
	isBeforeRecording := b.firstCampaign == 0 || c.CurrentTerm < b.firstCampaign
	lacksElection := tookPart && isBeforeRecording
	switch {
	case lacksElection && (b.mayBeUnderWay || hasOwnFile): // the election of its term is not in the recording
		b.late = a.Server
	case hasOwnFile && t.faulty.Len() > 0: // its process has begun the file anew, and the lost steps are missed already
		b.late = a.Server
	}
}

// isInitialState reports whether a state can be the first of a cluster that starts empty, or the first that differs from those.
func isInitialState(c *spec.State) bool {
	hasVoted := c.Role != spec.Candidate && c.VotedFor != spec.Nil
	return c.LastIndex == 0 && c.CurrentTerm <= 1 && !hasVoted
}

// guessesOfStates returns those on which a breach of a rule rests in a recording of states.
func (t *trial) guessesOfStates(r *spec.Rule) assume.List {
	switch key := conventions.Misspelt(&t.group.Recording); {
	case r.Invariant() && r.Topics.HasAny(ruletopic.SingleVote|ruletopic.Leaders): // two lines prove it, whatever else is unknown
	case key != "":
		return assume.LocalGuess(assume.KeysMean, fmt.Sprintf("%q in the header means nothing", key), fmt.Sprintf("%q in the header was meant to allow it", key))
	case t.beginning.late != spec.Nil && t.group.WholeRun:
		name := t.group.NameOf(t.beginning.late)
		return assume.LocalGuess(assume.InOrder, "the recording has the first steps of server "+name,
			"the states of "+name+` begin late; record them from its first start, and append after a restart, or else leave out "wholeRun"`)
	case r == spec.CommitQuorum && t.beginning.mayBeUnderWay && t.beginning.firstCampaign == 0: // only calls show its leader
		return assume.LocalGuess(assume.InOrder, "the recording has the first steps of the run",
			`the recording begins after the election; record from the first start, or else leave out "wholeRun"`)
	}
	return nil
}

// doubtTie doubts a finding that needs the order of two lines with the same time, and the later ones, which may follow from it.
func (t *trial) doubtTie(f *Finding, a *spec.Action) {
	if a.Flags&spec.Unplaced != 0 && !t.group.Apart {
		t.isMisplaced = true
	}
	if t.isMisplaced {
		f.Doubt("two files have lines with the same time, which happened in the other order; write a finer time")
	}
}
