package plain

import (
	"cmp"
	"hash/crc32"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// A program may log each function with the state on its entry. The line of a handler then precedes that of the step down which it calls, and
// that line lacks the rest of the handler's effect. This file recognizes such a pair.

// enteredHandler is the last line of a server, if that handles a request, and may precede its step.
type enteredHandler struct {
	isSet        bool
	state        shownState
	hidesRequest bool // in a whole run, if it says yes, or if a Timeout has preceded its step
	mayHideVote  bool // its state has nothing new
	hasNewVote   bool // for another server
	showsAfter   bool // an earlier line of that action has shown its new term or vote
}

const termOrVote = spec.HasTerm | spec.HasVote

// shownState tells two states apart without parsing their logs.
type shownState struct {
	spec.State
	lastIndex uint64
	logSum    uint32
}

func (d *decoder) shownState() shownState {
	c := d.state()
	defaultTerm(&c, d.l.recordedTerm())
	d.showsBareCommit(&c)
	return shownState{c, d.l.number[names.LastIndex], crc32.ChecksumIEEE([]byte(d.l.text(names.Log)))}
}

// followHandler takes each line, and reports whether it is such a step down whose effect the line of the handler has had already.
func (d *decoder) followHandler() (isWithin bool) {
	l, s := d.l, d.s
	if !d.c.timeoutPrecedes && !s.handler.isSet && !d.showsStateToLeave() {
		return false
	}
	h := s.handler
	if s.handler.isSet = false; !l.hasAny(names.OwnTerm, names.Term) || !l.namesAction() || l.isAfterStep || l.pre {
		return false
	}
	isRequest := l.event.Step == names.RequestVote || l.event.Step == names.AppendEntries || l.event.Step == names.Heartbeat
	switch {
	case isRequest && l.event.Receives && !l.event.Response, l.namesStepOfSpec(): // VoteAccepted handles a request too
		d.enterHandler()
	case h.isSet && l.stepsDown() && !l.event.Resigns:
		return d.stepsDownWithin(h)
	}
	return false
}

// showsStateToLeave reports whether the line takes a message that may end its term or its role.
func (d *decoder) showsStateToLeave() bool {
	l := d.l
	switch {
	case !l.event.Receives:
		return false
	case !l.showsMessage():
		return d.c.WholeRun && l.result == spec.Holds
	}
	return l.role == spec.Candidate || l.number[names.OwnTerm] < d.messageTerm()
}

func (d *decoder) enterHandler() {
	s, c := d.s, d.shownState()
	hides := (d.c.timeoutPrecedes || d.l.result == spec.Holds) && d.c.WholeRun && !d.l.showsMessage()
	hidesVote := hides && d.l.event.Step == names.RequestVote
	hasNewVote := c.VotedFor != s.vote && cmp.Or(c.VotedFor, s.id) != s.id
	if isFirst := s.handler.state.Has == 0; isFirst && hidesVote && hasNewVote { // no other step can have cast it
		d.use.showsAfter |= spec.HasVote
	}
	if hides && !hidesVote && !s.hasTerm && c.CurrentTerm > 1 { // nor brought that term
		d.use.showsAfter |= spec.HasTerm
	}
	s.handler = enteredHandler{
		isSet: true, state: c, hidesRequest: hides, mayHideVote: hidesVote && c.CurrentTerm == s.term && c.VotedFor == s.vote,
		hasNewVote: hasNewVote, showsAfter: d.use.showsAfter&termOrVote != 0,
	}
}

// stepsDownWithin takes a step down that follows the line of a handler.
func (d *decoder) stepsDownWithin(h enteredHandler) bool {
	s, shown := d.s, d.shownState()
	hasNewTerm, hasYielded := h.state.CurrentTerm < s.term, h.state.Role == spec.Candidate && s.role == spec.Follower
	showsGrant := h.hasNewVote && h.state.VotedFor == s.vote // so it is no state on entry
	followsOwnStep := d.messageTerm() == s.term && shown == h.state.asFollowerIn(s.term)
	mayLag := d.l.has(names.Vote) && s.vote != spec.Nil && hasNewTerm || d.showsLogEnd() // otherwise the line needs no excuse
	switch {
	case h.showsAfter:
	case (hasNewTerm || hasYielded) && mayLag && !showsGrant && followsOwnStep: // but not the vote or the write
		d.confirmEffect(&shown.State)
		return true
	case shown != h.state, !d.c.logsOnEntry && (!d.c.timeoutPrecedes || d.c.showsAfter&termOrVote != 0):
	case hasNewTerm, hasYielded && mayLag:
		return true
	case h.mayHideVote && h.state.Role <= spec.Follower && s.role <= spec.Follower && d.isElectionAhead():
		d.c.logsOnEntry = true
		d.doubtEffect(h.state.State)
	}
	return false
}

// asFollowerIn returns the state after a step down in a term.
func (c shownState) asFollowerIn(term uint64) shownState {
	if term > c.CurrentTerm {
		c.CurrentTerm, c.VotedFor = term, spec.Nil
	}
	c.Role = min(c.Role, spec.Follower)
	return c
}
