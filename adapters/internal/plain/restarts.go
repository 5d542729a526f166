package plain

import (
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// This file reads the end and the start of a server's process. A Restart that shows a leader has either kept that role, or shows the
// state before the crash.

// stops reads the end of a process. A program may log it after it has cleared its commit index, or pad it with zeros.
// A simulation may write only this line for a restart, with the whole state after it.
func (d *decoder) stops(c spec.State) {
	d.forgetCopy()
	if d.isLabelled() && c.Role == spec.Follower && d.s.hasLostState(c) && d.keepsStoredState(c) {
		d.restart(c)
		return
	}
	if !d.showsOwnValues() || d.l.isZero(names.Term) {
		own := d.state()
		c = spec.State{Has: own.Has & spec.HasTerm, CurrentTerm: own.CurrentTerm}
	}
	if c.CommitIndex == 0 {
		d.excuse(&c, spec.HasCommit)
	}
	d.step(spec.Stop, c)
	d.s.hasStopped = true
}

// hasLostState reports whether the state c of a follower lacks the role or the commit index that s had.
func (s *server) hasLostState(c spec.State) bool {
	return s.role > spec.Follower || c.CommitIndex < s.commit
}

// starts reads a line that may say that its server has started.
func (d *decoder) starts(c spec.State) {
	l, shown := d.l, c
	d.s.loadedCommit = c.CommitIndex
	isLikely := l.event.Certainty == names.Likely
	keepsRole := c.Role == spec.Leader
	isAfterCrash := d.showsLoadedState(c)
	if c.Role == spec.Follower && d.s.role > spec.Follower && c.CurrentTerm == d.s.term && d.s.heard <= d.s.term {
		d.use.endsRole = true
	}
	if has(&c, spec.HasCommit) && c.CommitIndex < d.s.commit {
		d.refute(l.title, fmt.Sprintf("has lost its commit index on this line, so %s shows the state after the crash", l.title))
		d.use.showsAfter |= spec.HasCommit
	}
	if d.mayPrecedeStep() && l.event.Step == names.Restart {
		keepsRole = d.restartsInRole(&c)
	}
	switch {
	case c.Role > spec.Follower && (isLikely || l.event.Step == names.Recover): // it has only been paused, or has started a task
	case keepsRole && d.c.WholeRun && l.isStated(), c.Role > spec.Follower && isAfterCrash: // the rules reject that
		d.restart(c)
	case c.Role > spec.Follower: // the line shows the state before the crash
		d.judged |= c.Has
		if d.isRecorded() {
			d.takeStateBefore(shown)
		}
		d.restart(spec.State{})
		d.excuseKeptRole(shown)
	case isLikely:
		d.mayRestart(c)
	default:
		d.restart(c)
	}
}

// showsLoadedState reports whether the recorded state c of a Restart must be from after the crash.
func (d *decoder) showsLoadedState(c spec.State) bool {
	switch {
	case !d.isRecorded():
		return false
	case c.CommitIndex < d.s.commit, c.Role == spec.Leader && d.use.showsAfter&spec.HasCommit != 0 && d.c.Complete:
		return true
	}
	return !d.c.WholeRun && d.use.endsRole && !d.c.logsEarly
}

// restartsInRole reports whether a Restart with the state c leaves a candidate or a leader. If the line repeats its server's commit index,
// it may be from before the crash, and that index leaves c. Only such a line, or a known habit, excuses a leader.
func (d *decoder) restartsInRole(c *spec.State) bool {
	d.readLog(c)
	isLeaderWithoutLog := c.Role == spec.Leader && !has(c, spec.HasLastIndex)
	fitsLog := c.CommitIndex <= c.LastIndex || isLeaderWithoutLog // a higher one is a fault before the crash too
	followsCrash := has(c, spec.HasCommit) && c.CommitIndex < d.s.commit
	if c.Role == spec.Leader && (followsCrash || c.CurrentTerm > d.s.led) { // before the crash, it has not led that term either
		return true
	}
	if n := c.CommitIndex; fitsLog && (d.actionsPrecede() || n != 0 && n == d.s.commit) {
		d.excuse(c, spec.HasCommit)
	} else if c.Role == spec.Leader && d.use.showsBefore == 0 {
		return true
	}
	return d.afterStep(*c, inRole(spec.Follower)).Role != spec.Follower
}

// actionsPrecede reports whether the program's other actions show the role from before their steps.
func (d *decoder) actionsPrecede() bool {
	showsNewRole := d.c.showsAfter&spec.HasRole != 0 || d.c.roleAtWin == spec.Leader && d.isRecorded()
	return d.c.roleAtWin == spec.Candidate || d.c.logsEarly && !showsNewRole
}

const keptRole = "restart as leader"

// excuseKeptRole keeps a Restart whose recorded state c is taken for the one before the crash.
func (d *decoder) excuseKeptRole(c spec.State) {
	if c.Role != spec.Leader || !d.isRecorded() {
		return
	}
	why := fmt.Sprintf("server %s restarted as Leader of term %d; a restart begins as Follower", d.c.NameOf(d.s.id), c.CurrentTerm)
	d.s.crashedIn = c.CurrentTerm
	hasFollowedCrash := d.use.endsRole && d.c.Complete // an earlier Restart has, whatever the other actions do
	if !d.c.restartsPrecede && (!d.actionsPrecede() || hasFollowedCrash) {
		d.raise(keptRole, fmt.Sprintf("the Restart of %s shows a Leader; if that is its state before the crash, log the one that it has loaded", d.c.NameOf(d.s.id)))
	}
	d.addExcuse(d.ownAction("Restart"), conventions.KeptRole, why)
	if d.c.Complete && !d.hasExcuse(d.l.title) { // otherwise a later Restart may follow one without a line
		d.addExcuse(d.l.title, conventions.KeptRole, why)
	}
}

// testKeptRole refutes that excuse if the server still leads that term on its next line. It confirms it if nothing else has ended that role.
func (d *decoder) testKeptRole() {
	s := d.s
	if s.crashedIn == 0 || d.l.role == spec.UnknownRole {
		return
	}
	switch keepsTerm := d.l.number[d.l.first(names.OwnTerm, names.Term)] == s.crashedIn; {
	case d.l.role == spec.Leader && keepsTerm:
		d.refute(d.ownAction("Restart"), "still leads that term, so the Restart does not show the state before the crash")
	case keepsTerm && !d.l.stepsDown(), d.l.event.Step == names.Timeout:
		d.c.restartsPrecede = true
		conventions.Settle(&d.c.Recording, keptRole)
	}
	s.crashedIn = 0
}

// mayRestart reads a line such as "transport started". A program starts many things, so this is the start of the server only
// if the event has come before a server's first term, or if it shows a term that the server has left behind.
func (d *decoder) mayRestart(c spec.State) {
	s := d.s
	switch {
	case s.term == 0 && !s.stoodBlindly: // nothing has happened yet that a restart could lose
		d.use.precedesTerm = true
		d.guesses = s.guesses
		d.step(spec.Observe, c)
	case s.hasStopped, d.use.precedesTerm && (s.role != spec.Follower || c.Has != 0), has(&c, spec.HasTerm) && d.mayHaveLostTerm(c.CurrentTerm):
		d.restart(c)
	case s.role == spec.Leader: // if it is one, it has ended that role
		s.skipped = d.l.title
	}
}

func (d *decoder) restart(c spec.State) {
	l, s := d.l, d.s
	shown := c
	mayBeOfProgram := c.CommitIndex != 0 && !d.showsOwnValues() // it may log what it hopes to commit, such as the end of its log
	if mayBeOfProgram {
		forget(&c, spec.HasCommit)
	}
	if l.has(names.SnapshotIndex) && c.CommitIndex < d.position(names.SnapshotIndex) { // it has yet to load its snapshot, which is committed
		d.excuse(&c, spec.HasCommit)
	}
	lacksEntries := l.has(names.Count) && l.number[names.Count] < s.commit
	if lacksEntries && !d.holds(conventions.Compaction) {
		path := l.paths[names.Count]
		d.ask(path, fmt.Sprintf("at this restart %q is below the commit index %d. If it is not the length of the log, map it to ignore. If it is",
			path, s.commit), fmt.Sprintf("keys: {%q: logLength}", keyInEvent(path, l.title)))
	}
	if d.isAction() && s.hasLeft(&c) && c.LastTerm > max(c.CurrentTerm, 1) { // the machine lets it lose a term on which nobody has acted yet
		d.raise("entry above term", fmt.Sprintf("%s restarts in term %d with an entry of term %d", d.c.NameOf(s.id), c.CurrentTerm, c.LastTerm))
	}
	d.noteKeptTerm(c)
	d.restartRewrite(c)
	s.relayed = relayedCommit{}
	d.step(spec.Restart, c)
	d.forgetCopy()
	if s.restart(d.guesses); d.startsEmpty(c) {
		d.add(spec.Observe).After, s.loadable.hidesStart = spec.State{Has: spec.HasApplied}, false
	}
	if has(&c, spec.HasCommit) { // for more than it has loaded, it needs another request
		s.told.commit, s.told.allowed = min(s.told.commit, c.CommitIndex), min(s.told.allowed, c.CommitIndex)
	}
	if mayBeOfProgram {
		d.doubtKey(l.keyOfCommit())
		d.step(spec.Observe, shown)
	}
}

// startsEmpty reports whether the state c of a Restart is the initial one, so that no state machine on disk can have applied anything.
func (d *decoder) startsEmpty(c spec.State) bool {
	l := d.l
	hasData := max(c.LastIndex, l.number[names.Applied], l.number[names.SnapshotIndex], d.c.Profile.BootstrapTerm) > 0
	return d.isAction() && has(&c, spec.HasTerm) && c.CurrentTerm == 0 && !d.s.hasLeftTerm0 && !hasData && d.knowsOrder()
}

// restart forgets the volatile state of s.
func (s *server) restart(guesses []conventions.Guess) {
	s.role, s.commit, s.commitTerm, s.nextTerm, s.guesses = spec.Follower, 0, 0, 0, guesses
	s.hasStopped, s.restartsNext, s.owesResignIn, s.inherited, s.lastApply, s.mayHaveApplied = false, false, 0, 0, 0, 0
	s.recorded.applied, s.recorded.openLabel, s.keptCommit = 0, "", 0
	s.loadable.add(max(s.lastSnapshot, s.recorded.snapshot.Index))
	s.loadable.hidesStart = true
}
