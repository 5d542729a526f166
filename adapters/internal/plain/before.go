package plain

import (
	"slices"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// An action may have a state under "before". A function that logs that on its return has had the lines of the actions within it, so
// that state may be older than its server's last line. Those actions may have changed the log in any way.

const pathOfBefore = "before"

// hasStateBefore reports whether a line has such a state, and not the former value of a client's key.
func hasStateBefore(line gjson.Result) bool {
	return names.CountKeys(line.Get(pathOfBefore), "currentterm", "term", "votedfor", "commitindex") > 0
}

// takeBefore adds the values in that state, if the server's last line does not explain them.
// A Restart may show the state of either process there.
func (d *decoder) takeBefore() {
	l, s := d.l, d.s
	isOfProcess := l.event.Step.Topic() == names.OfProcess
	if isOfProcess && l.event.Step != names.Stop { // a function may still return after that
		s.restartedIn = s.term
	}
	if d.c.showsBefore = d.c.showsBefore || l.hasBefore; d.c.showsBefore {
		s.noteEnd()
	}
	if !l.hasBefore || !d.isAction() || isOfProcess {
		return
	}
	c := d.valuesBefore()
	mayChangeTerm := l.role != spec.Leader || l.event.Step == names.Timeout                    // a lone voter wins within that
	isWithheld := s.told.awaited != 0 || s.unfinished.kind != noMidStep || s.nextTerm > s.term // the machine lacks that last line
	if s.hasLeft(&c) && mayChangeTerm || isWithheld {
		return
	}
	mayVoteWithin := l.recordedTerm() <= s.term // a line within it would have the new term
	if !has(&c, spec.HasTerm) || c.VotedFor == s.vote || c.VotedFor == spec.Nil && mayVoteWithin {
		forget(&c, spec.HasVote)
	}
	if !has(&c, spec.HasTerm) || s.explainsRole(c) {
		forget(&c, spec.HasRole)
	}
	if c.CommitIndex <= s.commit {
		forget(&c, spec.HasCommit)
	}
	if !d.c.Apart { // there it would hide the message of the line from the merge
		d.addLogBefore(&c)
	}
	if c.Has&^spec.HasTerm != 0 || s.changesTerm(&c) {
		d.record(spec.Observe, c)
		d.judged = 0 // the other values of the line have yet to reach the machine
	}
}

// mostEnds is how often the actions within one function may change the end of the log.
const mostEnds = 64

// noteEnd remembers where the lines of s have last left its log.
func (s *server) noteEnd() {
	if end := (spec.Entry{Index: s.end, Term: s.endTerm}); len(s.ends) == 0 || s.ends[len(s.ends)-1] != end {
		s.ends = append(s.ends[max(0, len(s.ends)+1-mostEnds):], end)
	}
}

// addLogBefore adds the log under "before" to that state c, unless it ends where the log of its server has ended earlier.
func (d *decoder) addLogBefore(c *spec.State) {
	whole, before, s := d.l, d.lineBefore(), d.s
	d.l = &before
	defer func() { d.l = whole }()
	shown := d.localState()
	if before.has(names.Log) {
		setLastIndex(&shown, d.endOnLine())
	}
	isEarlierEnd := func(e spec.Entry) bool { return e.Index == shown.LastIndex }
	if !has(&shown, spec.HasLastIndex) || !has(c, spec.HasTerm) || slices.ContainsFunc(s.ends[:len(s.ends)-1], isEarlierEnd) {
		return
	}
	if d.keepsLog() { // to show it again would end a request whose write has yet to come
		return
	}
	c.Has, c.LastIndex, c.LastTerm = c.Has|shown.Has&logEnd, shown.LastIndex, shown.LastTerm
	d.readLog(c)
}

func (d *decoder) lineBefore() line {
	return parse(d.format, gjson.GetBytes(d.rec.Data, pathOfBefore).Raw)
}

// explainsRole reports whether the lines of s explain the role in that state c, now or earlier in its term.
func (s *server) explainsRole(c spec.State) bool {
	switch c.Role {
	case s.role: // the caller may already have raised the term
		return true
	case spec.Follower:
		return s.stood != c.CurrentTerm
	case spec.Candidate:
		return s.stood == c.CurrentTerm || s.timedOut // its election may only be announced so far
	case spec.Leader: // no function outlasts its process
		return s.led == c.CurrentTerm && s.restartedIn < s.led
	}
	return true // a pre-vote needs no line
}

func (d *decoder) valuesBefore() spec.State {
	whole, before := d.l, d.lineBefore()
	d.l = &before
	c := d.localState()
	d.l = whole
	forget(&c, ^(spec.HasTerm | spec.HasRole | spec.HasVote | spec.HasCommit))
	return c
}

// raisesCommit reports whether that state has a commit index below another.
func (d *decoder) raisesCommit(index uint64) bool {
	if !d.l.hasBefore {
		return false
	}
	before := d.valuesBefore()
	return has(&before, spec.HasCommit) && before.CommitIndex < index
}
