package plain

import (
	"fmt"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters/internal/header"
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// This file reads a restart that no event names. A marker or a Crash may announce it, or a label may hide it.

// addPendingRestart adds a restart that has had no line with a state. A marker or a label has announced it, or the server has stopped,
// and now shows the whole state of a follower.
func (d *decoder) addPendingRestart() {
	l, s := d.l, d.s
	isOfProcess, hasStopped := l.event.Step.Topic() == names.OfProcess, s.hasStopped
	d.c.hasMarkers = d.c.hasMarkers || s.restartsNext
	d.c.restartIsContext = d.c.restartIsContext || l.saysRestart && l.role == spec.Leader && s.role == spec.Candidate
	s.restartsNext = s.restartsNext || d.hasRestartLabel() || s.unfinished.kind == loading && d.isLabelled()
	if isOfStop := l.event.Resigns && s.owesResignIn != 0; hasStopped && !isOfProcess && !isOfStop && d.isLabelled() { // in another role, it has only been paused
		hasLostCommit := l.role == spec.Candidate && d.ownCommit() < s.commit
		s.hasStopped, s.restartsNext = false, s.restartsNext || l.role == spec.Follower || l.event.Step == names.Timeout || hasLostCommit
	}
	if d.isRecorded() {
		d.followVolatileState()
	}
	switch {
	case !s.restartsNext, isOfProcess, l.title == "": // a state is that of the restart itself
	case hasStopped && d.hasMereLabel() && l.highestEnd() > s.end: // it has taken entries since
		setLastIndex(&d.add(spec.Restart).After, s.end)
		s.restart(d.guesses)
	case !d.hasMereLabel(), hasStopped && l.role == spec.Candidate:
		d.add(spec.Restart)
		s.restart(d.guesses)
	}
}

// hasRestartLabel reports whether a label beside an action and a whole state says "restart", and the server had something to lose by one.
// The label is only the context of a logger if a win has had it, or if it repeats without a loss.
func (d *decoder) hasRestartLabel() bool {
	l, s := d.l, d.s
	if !l.saysRestart || d.c.restartIsContext || l.role == spec.Leader || !d.isLabelled() {
		return false
	}
	if d.uses[spec.Restart.String()] != nil { // restarts have lines of their own
		return false
	}
	showsLoss := s.role == spec.Leader || d.ownCommit() < s.commit
	mayLoseApplied := s.commit > 0 && !s.recorded.saysRestart && l.hasRestartEvent // a "type" may be that of a command
	return showsLoss || mayLoseApplied
}

// followMarker reads {"restart":"a"} where flags stand for our header. Under the header, the reader of calls does.
func (d *decoder) followMarker() {
	c := d.clusters[d.l.text(names.Group)]
	if c == nil || !header.IsInFlags(d.groups) {
		return
	}
	if id := c.Find(gjson.GetBytes(d.rec.Data, "restart").String()); id != spec.Nil {
		c.serverOf(id).restartsNext = true
	}
}

// mayBeRestart reports whether the label of the current line leaves open that its server restarts, before or after the state beside it.
func (d *decoder) mayBeRestart() bool {
	switch step := d.l.event.Step; {
	case step.Topic() != names.OfProcess:
		return step == names.Unknown && !d.use.keepsLeader
	case d.c.logsEarly: // the actions Restart and Stop allow for that themselves
		return step == names.Recover || !d.l.namesAction()
	}
	return d.hasMereLabel() && d.l.role == spec.Follower // a leader has only been paused
}

// followVolatileState reads such a label as a restart, if a follower's commit index or lastApplied falls on that line or on its next one.
// As among states, only a commit index of 0 is sign enough for a pass. Beside an action, it needs an early line of a start too.
func (d *decoder) followVolatileState() {
	l, s, was := d.l, d.s, &d.s.recorded
	label := was.openLabel
	if u := d.uses[label]; u != nil && (u.keepsLeader || was.leads && l.role == spec.Leader) {
		u.keepsLeader, label = true, ""
	}
	if d.mayBeRestart() {
		label = l.title
	}
	isReadAsRestart := s.restartsNext || l.event.Step.Topic() == names.OfProcess
	if label == "" || isReadAsRestart || !d.c.Counted || l.role != spec.Follower {
		return
	}
	followsEarlyStart := d.c.logsEarly && was.isOfProcess
	switch commit := d.ownCommit(); {
	case commit == 0 && was.commit > 0 && (d.hasMereLabel() || followsEarlyStart):
		s.restartsNext, d.c.GuessedRestart = true, true
	case commit < was.commit, l.has(names.Applied) && d.position(names.Applied) < was.applied:
		s.restartsNext = true
		d.raise("lost state", fmt.Sprintf("%s has committed or applied less than before, which needs a restart; if %q is one, call it Restart",
			d.c.NameOf(s.id), label))
	}
}

// doubtRepeatedApply allows for a restart behind an unknown label, if a server applies an index again.
func (d *decoder) doubtRepeatedApply(index uint64) {
	s := d.s
	if s.unknownLabel != "" && index <= s.lastApply {
		d.guess(isNoStep(s.unknownLabel))
	}
	s.unknownLabel, s.lastApply = "", index
}
