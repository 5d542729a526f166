package replay

import (
	"fmt"

	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/internal/ruletopic"
	"github.com/tracecheck/tracecheck/invariants"
	"github.com/tracecheck/tracecheck/replay/internal/msgcheck"
	"github.com/tracecheck/tracecheck/spec"
)

// This file makes findings inconclusive if a recording of states shows less than its header promises. A correct leader seems to lack
// a majority, for example, if the states of its voters are missing. These are the signs: a server's states begin late, their numbers
// have a gap, an old state follows newer ones, a clock is too coarse to order two files, or a key of the header is misspelt.
// Each is only a guess, so it switches off no check.

// beginningOfRun is what the first states say about where a recording begins.
type beginningOfRun struct {
	hasStates     bool
	mayBeUnderWay bool    // the very first state is no initial one: the cluster was running already, or was bootstrapped
	firstCampaign uint64  // the term of the first election that is recorded from its start; 0 if there is none
	late          spec.ID // a server whose first steps are missing; Nil if none is known
}

// hasSeenCampaign reports whether some election is recorded from its start.
func (b *beginningOfRun) hasSeenCampaign() bool { return b.firstCampaign != 0 }

// watchBeginning looks for a server whose first steps are missing. a is a state that has been judged, and isFirst says that its
// server has had none before.
func (t *trial) watchBeginning(a *spec.Action, isFirst bool) {
	b, state := &t.beginning, &a.After
	isInitial := isInitialState(state)
	isIdleJoiner := isInitial && t.group.Voters != 0 && !t.group.ConfigOf(t.group.Voters).IsVoter(a.Server) // it may start at any time
	if !b.hasStates && !isIdleJoiner {
		b.hasStates, b.mayBeUnderWay = true, isFirst && !isInitial
	}
	hasKnownOrigin := !isFirst || isInitial || campaignsFromTermOne(state) // the state before this one is recorded, or is the empty one
	if !b.hasSeenCampaign() && state.Role >= spec.Candidate && hasKnownOrigin {
		b.firstCampaign = state.CurrentTerm
	}
	if hasKnownOrigin || b.late != spec.Nil {
		return
	}
	// This is the server's first state, and it is no initial one.
	hasOwnFile := t.group.Conventions.Holds(conventions.InOrder) // the header promises one clock for the files of several processes
	tookPart := state.Role >= spec.Candidate || state.VotedFor != spec.Nil
	isBeforeRecording := !b.hasSeenCampaign() || state.CurrentTerm < b.firstCampaign
	lacksElection := tookPart && isBeforeRecording
	switch {
	case lacksElection && (b.mayBeUnderWay || hasOwnFile): // the election of its term is not in the recording
		b.late = a.Server
	case hasOwnFile && t.hasFindings(): // a restart may have overwritten its file, and a finding may stem from the lost steps
		b.late = a.Server
	}
}

// isInitialState reports whether a server that starts empty can show this state first: it is idle, or begins the first election.
func isInitialState(state *spec.State) bool {
	hasVoted := state.Role != spec.Candidate && state.VotedFor != spec.Nil
	return state.LastIndex == 0 && state.CurrentTerm <= 1 && !hasVoted
}

// campaignsFromTermOne reports whether a state begins the first election of servers that start in term 1, as those of raft.tla do.
// If they start in term 0, a later first state may still show that the run was under way.
func campaignsFromTermOne(state *spec.State) bool {
	return state.Role == spec.Candidate && state.CurrentTerm == 2 && state.LastIndex == 0
}

// guessesOfStates returns the guesses that make any breach of a rule inconclusive in a recording of states, or nil.
func (t *trial) guessesOfStates(r *spec.Rule) assume.List {
	switch key := conventions.Misspelt(&t.group.Recording); {
	case r.Invariant() && r.Topics.HasAny(ruletopic.SingleVote|ruletopic.Leaders): // two votes or two leaders need only their two lines
	case key != "":
		return assume.LocalGuess(assume.KeysMean, fmt.Sprintf("%q in the header means nothing", key), fmt.Sprintf("%q in the header was meant to allow it", key))
	case t.guessesEndsOfLogs() && !isOfTermsOrVotes(r): // those compare no commit index with a log
		return assume.LocalGuess(assume.KeysMean, `"lastLogIndex" counts from 1`,
			`"lastLogIndex" counts from 0, as "commitIndex" does; add "conventions":{"endsFromZero":true} to the header, or false if it does not`)
	case t.beginning.late != spec.Nil && isOfMembership(r): // every reading takes the first voters that it sees for the founders
		return t.guessesOfWholeRun()
	case r == spec.CommitQuorum && t.beginning.mayBeUnderWay && !t.beginning.hasSeenCampaign(): // only recorded RPCs show the leader
		return assume.LocalGuess(assume.InOrder, "the recording has the first steps of the run",
			`the recording begins after the election; record from the first start, or else leave out "wholeRun"`)
	}
	return nil
}

// guessesEndsOfLogs reports whether commits count from 0 and the ends of logs are read as from 1, in states that do not begin with
// the empty log which would tell.
func (t *trial) guessesEndsOfLogs() bool {
	v := t.group.Conventions
	countsDiffer := v.Holds(conventions.CommitsFromZero) && v.Denies(conventions.EndsFromZero)
	return t.beginning.mayBeUnderWay && countsDiffer && !v.States(conventions.EndsFromZero)
}

func isOfTermsOrVotes(r *spec.Rule) bool {
	return r.ID[0] == 'V' || r.Topics.HasAny(ruletopic.Terms) || r == spec.RestartKeepsVote || r == spec.RestartKeepsTerm
}

func isOfMembership(r *spec.Rule) bool { return r.ID[0] == 'M' }

// guessesOfWholeRun returns the guess that no state is missing, if a line speaks against it. Only the findings that a missing
// line can explain rest on it.
func (t *trial) guessesOfWholeRun() assume.List {
	switch {
	case t.beginning.late != spec.Nil && t.group.WholeRun:
		name := t.group.NameOf(t.beginning.late)
		return assume.LocalGuess(assume.InOrder, "the recording has the first steps of server "+name,
			"the states of "+name+` begin late; record them from its first start, and append after a restart, or else leave out "wholeRun"`)
	case t.lines.hasGuessedNumbers() && t.lines.hasNumberGap:
		return assume.LocalGuess(assume.InOrder, `the gaps in "seq" hold no step`,
			`a line that is missing by its "seq" explains it; if that key does not number the lines, call it "_seq"`)
	}
	return nil
}

const afterOldState = "some states came late or were sent twice; check the file that the servers wrote"

// doubtByLines doubts a finding about a call that needs every line in its place, if the states say otherwise.
func (t *trial) doubtByLines(found *msgcheck.Finding) {
	if guesses := t.guessesOfWholeRun(); guesses != nil {
		found.Unless = guesses[0].Unless
	} else if t.lines.undated.ref != 0 {
		found.Unless = afterOldState
	}
}

// doubtOldState doubts a finding from the first state on that may be late, or sent again. The machine has taken that for a step.
// All states are late if they precede their steps, which only the reader of events allows for.
func (t *trial) doubtOldState(f *Finding) {
	switch {
	case !t.group.OfStates, f.Rule.Timeless:
	case t.lines.undated.ref != 0:
		f.Doubt(afterOldState)
	case conventions.HasLateVotes(&t.group.Recording) && f.Rule != spec.ApplyInOrder: // the index of an Apply is never late
		f.Doubt("the states precede their steps, which cannot be followed once the voters change; write each state after its step")
	}
}

// doubtOpenVotes doubts a win that may lack only the votes of handlers which log on entry. Such a program hides its copies too, so the
// majorities of its commits are doubted from then on. Before that, only those that need a hidden copy are.
func (t *trial) doubtOpenVotes(f *Finding, a *spec.Action) {
	isOpenWin := f.Rule == spec.ElectionQuorum && hidden.BasisOf(a) == hidden.OpenVotes
	t.mayLogOnEntry = t.mayLogOnEntry || isOpenWin
	isOpenCommit := conventions.IsOpenCommit(&t.group.Recording, uint64(a.Ref))
	mayHideCopies := t.mayLogOnEntry || isOpenCommit
	showsCount := t.group.Conventions.Holds(conventions.AckReceipts) && t.group.Conventions.Holds(conventions.Acks) // by the leader's own lines
	needsHiddenCopies := mayHideCopies && (f.Rule == spec.CommitQuorum && !showsCount || f.Rule == &invariants.CommitSafety.Rule)
	needsHiddenCopies = needsHiddenCopies || isOpenCommit && f.Rule == spec.RestartKeepsLog // the copy may have come after the restart
	showsNoCopy := conventions.HasHiddenCopy(&t.group.Recording) && !t.showsFollowerLogs()
	switch {
	case showsNoCopy && (needsHiddenCopies || mayHideCopies && f.Rule == spec.UpToDate):
		f.Doubt(`the followers have stored entries that no line shows; log "success" or the end of the log beside each request that they handle`)
	case isOpenWin, needsHiddenCopies:
		f.Doubt(`the lines of the handlers lack their effects; write each line after its step, with "voteGranted" or "success"`)
	}
}

// doubtTie doubts a finding that needs the order of two lines with the same time, and the later ones, which may follow from it.
func (t *trial) doubtTie(f *Finding, a *spec.Action) {
	g := t.group
	isTiedState := g.OfStates && a.Flags&spec.Unplaced != 0 && !g.Apart
	isTiedEvent := g.Plain && g.Conventions.Holds(conventions.InOrder) && conventions.IsTied(&g.Recording)
	if isTiedState || isTiedEvent {
		t.isMisplaced = true
	}
	if t.isMisplaced && (g.OfStates || f.Rule != spec.RoleGraph) { // the events of one server show its roles
		f.Doubt("two files have lines with the same time, which happened in the other order; write a finer time")
	}
}
