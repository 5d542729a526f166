package plain

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// Between its actions, a program may print its whole state from the middle of a step, such as a leader that has taken a higher term and not yet
// stepped down. Raft has no such state. This file keeps it from the machine, and prevents a pass until a line has ended that step.

// stepsWithinOthers are those whose labels may stand there. A tick or a timer begins a step of its own.
var stepsWithinOthers = []names.Step{names.Unknown, names.UpdateTerm, names.BecomeFollower, names.Persist}

// isEnteringTerm reports whether the state c differs from the last one only by another server's term, and keeps a role or a vote that must end there.
func (d *decoder) isEnteringTerm(c spec.State) bool {
	s := d.s
	hearsOfTerm := d.c.Counted && c.CurrentTerm > s.term && c.CurrentTerm <= d.shared().highestTerm
	isUnchanged := c.CommitIndex == s.commit && d.l.text(names.Log) == s.logText && (c.VotedFor == s.vote || c.VotedFor == spec.Nil)
	switch {
	case !hearsOfTerm, !isUnchanged, !slices.Contains(stepsWithinOthers, d.l.event.Step):
		return false
	case c.Role == spec.Follower: // it may as well vote for the same candidate again
		return c.VotedFor != spec.Nil && d.knowsOrder() && !d.c.logsEarly && d.c.serverOf(c.VotedFor).stood < c.CurrentTerm
	case c.Role == spec.Candidate: // a further election would have the line of its action
		return s.role == c.Role && s.stoodBy == spec.Timeout.String() && !d.c.logsEarly
	}
	return s.role == c.Role
}

// awaitStepDown doubts the current line until one shows its server as a follower of that term.
func (d *decoder) awaitStepDown() {
	s, term := d.s, d.l.recordedTerm()
	why := fmt.Sprintf("%s has entered term %d with the role or the vote of an earlier term", d.c.NameOf(s.id), term)
	if d.l.role == spec.Leader {
		why = fmt.Sprintf("%s shows itself as Leader of term %d, which it has not won", d.c.NameOf(s.id), term)
	}
	d.raise(d.ownAction("step down"), why)
	s.entering, d.isMidStep = term, true
}

// followStepDown doubts a leader whose role has not reached the machine, and looks for the line that ends a step down.
func (d *decoder) followStepDown(was recordedState) {
	l, s := d.l, d.s
	term := l.recordedTerm()
	isRoleDropped := d.isLabelled() && (l.event.Step == names.Persist || l.stepsDown() && !d.isAction())
	cannotHaveWon := term == l.number[names.MessageTerm] || d.c.Counted && was.term != 0 // otherwise its win may lack a line
	switch {
	case d.isMidStep:
	case l.role == spec.Leader && term > s.led && cannotHaveWon && isRoleDropped:
		d.awaitStepDown()
	case s.entering != 0:
		mayHideRole := l.event.Step.Topic() == names.OfProcess && !was.isPersist // a crash also ends a role that the step has kept
		if l.role != spec.Leader && !mayHideRole && (term == s.entering || l.event.Step == names.Timeout) {
			conventions.Settle(&d.c.Recording, d.ownAction("step down"))
		}
		s.entering = 0
	}
}

// awaitHandler reads the state c of a write that may precede the line of its handler. That line must show the log and the commit index.
func (d *decoder) awaitHandler(c spec.State) {
	d.l.setText(names.Log, "")
	d.excuse(&c, logEnd|spec.HasCommit)
	d.step(spec.Observe, c)
	d.raise(d.ownAction("handler"), fmt.Sprintf("%s stores entries that no request has brought it", d.c.NameOf(d.s.id)))
}

// copiesLeader reports whether a request of the known leader can have given the log and the commit index on a line with the state c.
// Any others must reach the machine. Either server may have compacted its log.
func (d *decoder) copiesLeader(c spec.State) bool {
	leader, log := d.leaderOf(c.CurrentTerm), d.list(names.Log)
	base, _ := d.baseOfLog()
	number(log, base+1)
	differs := func(e spec.Entry) bool {
		original, isListed := leader.entryAt(e.Index)
		return isListed && original != e
	}
	fitsCommit := c.CommitIndex >= d.s.commit && c.CommitIndex <= min(d.l.highestEnd(), d.shared().committed)
	return fitsCommit && c.LastTerm <= leader.endTerm && !slices.ContainsFunc(log, differs)
}

// namesRestarts reports whether each restart has a marker or a line of that action, with the state that its server has loaded.
func (d *decoder) namesRestarts() bool {
	return d.c.Counted && !d.c.logsEarly && (d.c.hasMarkers || d.uses[spec.Restart.String()] != nil)
}

// isUnloaded reports whether the current line may show a new process that has not read its disk yet. A marker rules that out.
func (d *decoder) isUnloaded() bool {
	l := d.l
	isEmpty := l.role == spec.Follower && l.recordedTerm() == 0 && l.highestEnd() == 0
	return isEmpty && d.s.term > 0 && d.hasMereLabel() && d.namesRestarts() && !d.s.restartsNext
}

// testResetCommit looks for a follower that has no commit index any more, under a label that suggests no restart.
func (d *decoder) testResetCommit() {
	l, s := d.l, d.s
	isAnnounced := s.restartsNext || l.event.Step.Topic() == names.OfProcess
	if s.commit > 0 && !isAnnounced && d.position(names.Commit) == 0 && d.hasMereLabel() && d.namesRestarts() {
		d.awaitRestart()
	}
}

// awaitRestart doubts a state that only a new process can have, until the line of its Restart.
func (d *decoder) awaitRestart() {
	d.raise(d.ownAction("start"), d.lacksRestart())
	d.s.isStarting = true
}

// followStart settles that doubt. Any other action makes it final, since a later Restart is that of another process.
func (d *decoder) followStart() {
	if !d.s.isStarting || d.hasMereLabel() {
		return
	}
	if d.s.isStarting = false; d.l.event.Step == names.Restart {
		conventions.Settle(&d.c.Recording, d.ownAction("start"))
	} else {
		d.raise("no restart", d.lacksRestart())
	}
}

func (d *decoder) lacksRestart() string {
	return fmt.Sprintf("%s has lost its term or its commit index without a Restart, although other restarts have that line", d.c.NameOf(d.s.id))
}
