package plain

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// Between its actions, a program may print its whole state from the middle of a step, such as a leader that has taken a higher term and not yet
// stepped down. Raft has no such state. This file keeps it from the machine, and prevents a pass unless the server's next line ends that step.

// unfinished is the step in whose middle the last line of a server may stand.
type unfinished struct {
	kind      midStep
	term, end uint64  // on that line
	vote      spec.ID // likewise
	isFinal   bool    // an earlier one has never ended, so the doubt stays
}

type midStep uint8

const (
	noMidStep    midStep = iota
	entering             // it has a new term, and its old role or vote
	storing              // likewise for a leader, on the line of the write
	steppingDown         // likewise, on the line of the step down itself
	writing              // it has changed its log, and the line of the request is yet to come
	loading              // it is a new process, and the line of its Restart is yet to come
)

// stepsWithinOthers are those whose labels may stand there. A tick or a timer begins a step of its own.
var stepsWithinOthers = []names.Step{names.Unknown, names.UpdateTerm, names.BecomeFollower, names.Persist}

// withholdsState reports whether the current line may stand in the middle of a step, and then awaits the end of that.
func (d *decoder) withholdsState() bool {
	l, s := d.l, d.s
	if s.restartsNext || d.hasRestartLabel() { // either promises the loaded state
		return false
	}
	if d.startsAsFollower() {
		d.await(loading, "has lost its commit index, and no Restart follows")
		return true
	}
	if !d.hasMereLabel() {
		return d.withholdsPartialWrite() || d.withholdsWrite() || d.announcesCommit()
	}
	d.takeNextTerm()
	switch c := d.localState(); {
	case d.isLoading(c):
		s.unfinished.isFinal = s.unfinished.isFinal || !l.mayStandInStart()
		d.await(loading, "has lost its term or its commit index, and no Restart follows")
	case s.hasStopped, !slices.Contains(stepsWithinOthers, l.event.Step), l.has(names.Applied) && d.position(names.Applied) < s.recorded.applied:
		return false
	case d.persistsWithinResign(c): // it shows nothing new, and the next line must show the effect
	case d.isWriting(c):
		d.awaitRequest()
	case d.isEntering(c):
		mayKeepRole := s.unfinished.kind != noMidStep && c.Role == spec.Leader // the two lines may be two steps
		s.unfinished.isFinal = s.unfinished.isFinal || mayKeepRole
		d.awaitRole(entering)
	case d.mayPrecedeTimeout(c):
		d.entersTerm(c.CurrentTerm) // a whole step leads there too, so nothing is doubted
	default:
		return false
	}
	return true
}

// persistsWithinResign reports whether a Persist with the state c repeats that of a Resign which has preceded its step.
func (d *decoder) persistsWithinResign(c spec.State) bool {
	s := d.s
	if d.l.event.Step != names.Persist || !s.recorded.resignsNext || s.recorded.isOutdated {
		return false
	}
	return c.Role == spec.Leader && c.CurrentTerm == s.term && c.VotedFor == s.vote && c.CommitIndex == s.commit && d.keepsLog()
}

func (d *decoder) await(kind midStep, why string) {
	u := &d.s.unfinished
	isOtherStep := u.kind != noMidStep && u.kind != loading && u.term != d.termOnLine()
	u.isFinal = u.isFinal || isOtherStep
	u.kind, u.term, u.end, u.vote = kind, d.termOnLine(), d.endOnLine(), d.recordedVote().VotedFor
	d.raise(d.ownAction("unfinished step"), d.c.NameOf(d.s.id)+" "+why)
}

// termOnLine returns the server's own term on the current line, or else on its earlier ones.
func (d *decoder) termOnLine() uint64 {
	if d.l.hasTerm() {
		return d.l.recordedTerm()
	}
	return max(d.s.term, d.s.unfinished.term)
}

func (d *decoder) awaitRole(kind midStep) {
	why := "has entered term %d, and no line ends that step"
	if d.l.role == spec.Leader {
		why = "shows itself as Leader of term %d, which it has not won"
	}
	d.await(kind, fmt.Sprintf(why, d.l.recordedTerm()))
}

// followUnfinished takes a line that has reached the machine. was is what the one before it has shown.
func (d *decoder) followUnfinished(was recordedState) {
	l, s, u := d.l, d.s, &d.s.unfinished
	term := l.recordedTerm()
	cannotHaveWon := term == l.number[names.MessageTerm] || d.c.Counted && was.term != 0        // otherwise its win may lack a line
	hasEffect := d.isAction() && (l.event.Step != names.UpdateTerm || l.has(names.MessageTerm)) // see [decoder.isRoleAction]
	switch isUnelected := l.role == spec.Leader && term > s.led && cannotHaveWon; {
	case isUnelected && l.event.Step == names.Persist:
		d.awaitRole(storing)
	case isUnelected && l.stepsDown() && !hasEffect:
		d.awaitRole(steppingDown)
	case u.kind != noMidStep:
		d.finish((l.role != spec.Leader || u.kind == entering) && d.endsStep(was))
	}
}

// finish stops waiting for the unfinished step. Its doubt stays unless it has ended.
func (d *decoder) finish(hasEnded bool) {
	u := &d.s.unfinished
	if *u = (unfinished{isFinal: u.isFinal || !hasEnded}); !u.isFinal {
		conventions.Settle(&d.c.Recording, d.ownAction("unfinished step"))
	}
}

// endsStep reports whether the current line shows the result of the unfinished step.
func (d *decoder) endsStep(was recordedState) bool {
	s, u, step := d.s, d.s.unfinished, d.l.event.Step
	keepsTerm := d.l.recordedTerm() == u.term
	switch u.kind {
	case storing:
		return step == names.Timeout || keepsTerm
	case steppingDown: // a crash also ends a role that the step has kept
		return step == names.Timeout || keepsTerm && step.Topic() != names.OfProcess
	case writing:
		return keepsTerm && s.end >= u.end && (s.end != was.end || s.endTerm != was.endTerm || d.writesUpTo(u.end))
	case loading:
		return step.Topic() == names.OfProcess
	}
	mayVoteTwice := u.vote != spec.Nil && u.vote != s.id && d.c.serverOf(u.vote).stood == u.term && cmp.Or(s.vote, u.vote) != u.vote
	return keepsTerm && !mayVoteTwice && step.Topic() != names.OfProcess
}

// changesOnlyTerm reports whether the state c has a higher term than the last one, and no other new value than a role.
func (d *decoder) changesOnlyTerm(c spec.State) bool {
	s := d.s
	return c.CurrentTerm > s.term && c.CommitIndex == s.commit && d.keepsLog() && (c.VotedFor == s.vote || c.VotedFor == spec.Nil)
}

// mayTimeOut reports whether the line of a Timeout into the term of c may follow.
func (d *decoder) mayTimeOut(c spec.State) bool {
	namesTimeouts := !d.shared().campaigns || d.uses[spec.Timeout.String()] != nil
	return c.CurrentTerm == d.s.term+1 && namesTimeouts && !d.c.logsEarly
}

// isEntering reports whether the state c differs from the last one only by its term, and no whole step leads to it.
func (d *decoder) isEntering(c spec.State) bool {
	s := d.s
	if !d.c.Complete || !d.changesOnlyTerm(c) || d.l.event.Step == names.Persist { // see [decoder.observeLabelled]
		return false
	}
	hearsOfTerm := c.CurrentTerm <= d.shared().highestTerm
	isUnordered := !d.knowsOrder() // the Timeout of that term may stand later
	switch {
	case c.Role == spec.Leader:
		return s.role == c.Role && (hearsOfTerm || isUnordered)
	case d.c.logsEarly:
		return false
	case c.Role == spec.Candidate:
		return s.role == c.Role && s.stoodBy == spec.Timeout.String() && (hearsOfTerm || isUnordered || d.mayTimeOut(c))
	case !hearsOfTerm && !isUnordered:
		return d.mayTimeOut(c)
	}
	mayVoteAgain := d.c.serverOf(c.VotedFor).stood >= c.CurrentTerm && !d.c.hasSent(spec.RequestVoteResponse) // no vote has had an action
	return c.VotedFor != spec.Nil && !mayVoteAgain
}

// mayPrecedeTimeout reports whether a follower without a vote may have raised its term itself, although another server has that term already.
func (d *decoder) mayPrecedeTimeout(c spec.State) bool {
	isIdle := c.Role == spec.Follower && d.s.vote == spec.Nil && d.s.unfinished.kind == noMidStep
	return d.c.WholeRun && isIdle && d.changesOnlyTerm(c) && d.mayTimeOut(c)
}

// isLoading reports whether the state c may be that of a new process which is still reading its disk.
func (d *decoder) isLoading(c spec.State) bool {
	l, s := d.l, d.s
	if c.Role != spec.Follower || c.CurrentTerm > s.term || c.CommitIndex > l.number[names.SnapshotIndex] {
		return false
	}
	namesRestarts := !d.c.logsEarly && (d.c.hasMarkers || d.uses[spec.Restart.String()] != nil)
	switch isEmpty := c.CurrentTerm == 0 && s.term > 0 && l.highestEnd() == 0; {
	case isEmpty:
		return namesRestarts && l.mayStandInStart() || l.event.Step == names.Unknown
	case l.event.Step.Topic() == names.OfProcess:
		return false
	case s.unfinished.kind == loading:
		return l.mayStandInStart()
	}
	mayBeLoaded := l.mayStandInStart() || c.CurrentTerm == s.term && d.keepsLog()
	return d.c.Counted && namesRestarts && mayBeLoaded && !s.hasStopped && c.CommitIndex < s.commit
}

// startsAsFollower reports whether a BecomeFollower has just the stored state of its server. A constructor may call that action, as in etcd-io/raft.
func (d *decoder) startsAsFollower() bool {
	if d.l.event.Step != names.BecomeFollower || !d.isRecorded() || !d.isAction() {
		return false
	}
	s, c := d.s, d.localState()
	hasLostCommit := c.CommitIndex < s.commit && c.CommitIndex == d.position(names.SnapshotIndex)
	isAsStored := c.CurrentTerm == s.term && c.VotedFor == s.vote && d.keepsLog()
	return c.Role == spec.Follower && hasLostCommit && isAsStored
}

func (l *line) mayStandInStart() bool {
	return l.event.Step == names.Restart || slices.Contains(stepsWithinOthers, l.event.Step)
}
