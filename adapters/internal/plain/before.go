package plain

import (
	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// An action may have a state under "before". A function that logs that on its return has had the lines of
// the actions within it, so that state may be older than its server's last line.

const pathOfBefore = "before"

// takeBefore adds the values of that state which no such line can have changed. A Restart may show the state of either process there.
func (d *decoder) takeBefore() {
	whole, s := d.l, d.s
	if !whole.hasBefore || !d.isAction() || whole.event.Step.Topic() == names.OfProcess {
		return
	}
	before := parse(d.format, gjson.GetBytes(d.rec.Data, pathOfBefore).Raw)
	d.l = &before
	c := d.localState()
	forget(&c, spec.HasRole|spec.HasApplied) // a leader may step down within its Timeout
	// An action changes the term at most once, and then leaves a follower, unless it is a Timeout.
	lowestTerm := s.formerTerm
	if whole.role > spec.Follower && whole.event.Step != names.Timeout {
		lowestTerm = s.term
	}
	switch entersTerm := whole.recordedTerm() > s.term; {
	case entersTerm, // a line within it would have the new term
		has(&c, spec.HasTerm) && c.CurrentTerm < lowestTerm:
		d.step(spec.Observe, c)
	case !s.hasLeft(c):
		d.takeNewerValues(c)
	}
	d.l, d.judged = whole, 0
}

// takeNewerValues adds the term, the vote and the commit index in c, unless an earlier line of that term may have had them.
func (d *decoder) takeNewerValues(c spec.State) {
	s := d.s
	forget(&c, logEnd)
	if c.VotedFor == spec.Nil || c.VotedFor == s.vote {
		forget(&c, spec.HasVote)
	}
	if c.CommitIndex <= s.commit {
		forget(&c, spec.HasCommit)
	}
	if c.Has&^spec.HasTerm != 0 || c.CurrentTerm > s.term {
		d.record(spec.Observe, c)
	}
}
