package plain

import (
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/spec"
)

// The code for a step takes from a line what that step needs. This file hands the rest to the machine, so that no value is lost whose key
// says that it is the server's own.

// keepOwnTerm adds the server's own term on a line, if no step has had it. before is the term that its earlier lines have shown.
func (d *decoder) keepOwnTerm(before uint64) {
	l, s := d.l, d.s
	k := l.keyOfOwnTerm()
	term := l.number[k]
	switch {
	case k == names.NoKey, term == s.term:
	case !l.isStated(), k == names.OwnTerm && l.guessesOwnTerm:
		if term < before {
			d.testLowerTerm(term)
		}
	case term < before:
		d.showsFormerTerm(k, before)
	case term < s.term: // the line shows the state before its step
		d.use.showsStateBefore, d.c.logsEarly = true, true
	default:
		d.entersTerm(term)
	}
	s.hasJustEntered = s.term > before && !l.event.IsMessage()
}

// showsFormerTerm adds a term that the server has left. One request may have two lines, of which the first enters its term, and the
// second shows the state before it. That is an excuse only if the event is known to show that state.
func (d *decoder) showsFormerTerm(k names.Key, current uint64) {
	l := d.l
	if d.s.hasJustEntered && l.number[names.MessageTerm] == current {
		if d.use.showsStateBefore {
			return
		}
		d.doubtKey(k)
		d.c.logsEarly = true
	}
	d.step(spec.Observe, inTerm(l.number[k]))
}

// entersTerm reads a new term on a line that does not say whether the server campaigns in it. In a whole run each term needs its cause,
// so there the step waits for the server's next lines; see [decoder.takeNextTerm].
func (d *decoder) entersTerm(term uint64) {
	if d.s.nextTerm = term; !d.c.WholeRun {
		d.step(spec.Observe, inTerm(term))
	}
}

// mayCampaignIn reports whether the election of a term may be yet to begin for s.
func (s *server) mayCampaignIn(term uint64) bool {
	hasBackedRival := s.granted.term == term && s.granted.to != s.id // only the line of that rival has shown it
	hasOnlyEntered := term == s.nextTerm && s.role == spec.UnknownRole && s.voted < term && !hasBackedRival
	return term > s.term || term == s.term && hasOnlyEntered
}

// takeNextTerm adds the change of the term that was put off, once the server acts as a follower, or states a lower one. In a whole state, any other counts.
func (d *decoder) takeNextTerm() {
	l, s := d.l, d.s
	if s.nextTerm <= s.term {
		return
	}
	follows := (l.event.Step.Topic() == names.OfLog || l.event.Step == names.AppendEntries) && !l.hasTerm()
	falls := l.isStated() && l.has(names.OwnTerm) && l.number[l.keyOfOwnTerm()] < s.nextTerm
	switch {
	case d.isRecorded() && l.recordedTerm() != s.nextTerm: // the log on the line is of a later time
		d.remember(d.add(spec.BecomeFollower), inTerm(s.nextTerm))
	case follows, falls:
		d.step(spec.BecomeFollower, inTerm(s.nextTerm))
	}
}

// keepOwnVote adds the vote on a documented or mapped line, if no step has had it. A line in the middle of a step may show the vote of
// an earlier term, but not once its server has voted in this one. lastVote is the last term in which its earlier lines have shown that.
func (d *decoder) keepOwnVote(lastVote uint64) {
	l, s := d.l, d.s
	if !l.has(names.Vote) || lastVote != s.term {
		return
	}
	c := inTerm(l.number[l.keyOfOwnTerm()])
	d.showsVote(&c)
	isNews := c.VotedFor != spec.Nil && c.VotedFor != s.vote
	if isNews && c.CurrentTerm == s.term && l.recordedTerm() == s.term { // a bare term may be a later one of the server
		d.step(spec.Observe, c)
	}
}

// keepOwnLog adds what a documented or mapped line shows of the log, the commit index and the state machine, if no step has had it.
func (d *decoder) keepOwnLog() {
	if !d.l.showsVoteOrLog() {
		return
	}
	l, c := d.l, d.state()
	if !l.event.IsMessage() {
		d.showsBareCommit(&c)
	}
	isPutOff := d.isAction() && l.event.Step == names.UpdateTerm && d.s.nextTerm > d.s.term
	if isPutOff && l.has(names.Vote) && !l.has(names.OwnLastIndex) && l.number[names.LastTerm] <= d.s.term { // it has written that log in the old term
		d.showsEnd(&c, names.LastIndex, names.LastTerm)
	}
	if c.CurrentTerm != d.s.term { // see [decoder.keepOwnTerm]
		forget(&c, spec.HasTerm)
	}
	forget(&c, spec.HasRole|spec.HasVote|d.judged&^spec.HasTerm)
	// lastApplied may run ahead of the lines of the applied entries, but only a leader's snapshot takes it beyond the commit index beside it.
	commit := l.keyOfCommit()
	if commit != names.NoKey && l.number[names.Applied] > l.number[commit] && d.position(names.Applied) > d.s.loadable.beforeCommit {
		c.Has, c.AppliedIndex = c.Has|spec.HasApplied, d.position(names.Applied)
		setCommit(&c, d.position(commit))
	}
	if c.Has&^spec.HasTerm != 0 || l.has(names.Log) && d.judged&spec.HasLastIndex == 0 {
		d.step(spec.Observe, c)
	}
}

// keepLeadership adds the leader that a documented or mapped line names, if no step has had it. A line in the middle of a step may still
// name an earlier leader, or call its server one. So it counts only for a server that has not led before, and is only likely.
// hasFollowed says that the server's last vote was for another.
func (d *decoder) keepLeadership(hasFollowed bool) {
	l, s := d.l, d.s
	isOnlyMessage := l.event.IsMessage() && l.role != spec.Leader
	if isOnlyMessage || l.number[l.keyOfOwnTerm()] != s.term || d.leaderOf(s.term) == nil {
		return
	}
	if l.role == spec.Leader && hasFollowed {
		d.doubtKey(l.first(names.NewRole, names.Role))
		d.step(spec.Observe, spec.State{Has: spec.HasTerm | spec.HasRole, CurrentTerm: s.term, Role: spec.Leader})
	}
	if l.event.IsMessage() {
		return
	}
	named := d.named(names.Leader)
	if d.shared().acting.Has(named.id) && named.led == 0 && named.stood != s.term {
		d.doubtKey(names.Leader)
		d.add(spec.Receive).Message = spec.Message{Type: spec.HeartbeatRequest, Has: spec.MsgTerm, From: named.id, To: s.id, Term: s.term}
		hidden.SetBasis(d.last, hidden.KnownLeader)
	}
}

// excuse removes some variables from a state, because a habit of logging explains their values.
func (d *decoder) excuse(c *spec.State, fields spec.StateFields) {
	forget(c, fields)
	d.judged |= fields
}

// doubtKey makes the further steps of the line likely, until a mapping says that the event has some key as we read it.
func (d *decoder) doubtKey(k names.Key) {
	if l := d.l; !l.stated[k] {
		d.guess(keyIs(keyInEvent(l.paths[k], l.title), k))
	}
}

func inTerm(term uint64) spec.State { return spec.State{Has: spec.HasTerm, CurrentTerm: term} }
