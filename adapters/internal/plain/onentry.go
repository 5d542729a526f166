package plain

import (
	"cmp"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// A program may log each function with the state on its entry. The line of a handler then precedes that of the step down which it calls, and
// both show the same state. If the handler also hides its request, no line tells in which term it has voted, or whether it has taken entries.

// enteredHandler is the last line of a server, if that handles a request in a program whose Timeout precedes its step.
type enteredHandler struct {
	isSet        bool
	state        shownState
	hidesRequest bool
	mayHideVote  bool // its state has nothing new
}

// shownState tells two states apart without parsing their logs.
type shownState struct {
	spec.State
	lastIndex uint64
	logSize   int
}

func (d *decoder) shownState() shownState {
	c := d.state()
	defaultTerm(&c, d.l.recordedTerm())
	d.showsBareCommit(&c)
	return shownState{c, d.l.number[names.LastIndex], len(d.l.text(names.Log))}
}

// followHandler takes each line, and reports whether it is such a step down whose effect the line of the handler has had already.
func (d *decoder) followHandler() (isWithin bool) {
	l, s := d.l, d.s
	if !d.c.timeoutPrecedes {
		return false
	}
	h := s.handler
	if s.handler.isSet = false; !l.hasAny(names.OwnTerm, names.Term) || !d.isAction() || l.isAfterStep() || l.pre {
		return false
	}
	isVote := l.event.Step == names.RequestVote
	switch {
	case l.event.Receives && !l.event.Response && (isVote || l.event.Step == names.AppendEntries || l.event.Step == names.Heartbeat):
		c, hides := d.shownState(), !l.showsMessage()
		s.handler = enteredHandler{true, c, hides, isVote && hides && c.CurrentTerm == s.term && c.VotedFor == s.vote}
	case !h.isSet, !l.stepsDown(), l.event.Resigns, d.shownState() != h.state:
	case h.state.CurrentTerm < s.term:
		return d.c.showsAfter&(spec.HasTerm|spec.HasVote) == 0
	case h.mayHideVote && h.state.Role <= spec.Follower && s.role <= spec.Follower && d.isElectionAhead():
		d.c.logsOnEntry = true
		d.doubtEffect()
	}
	return false
}

// isElectionAhead reports whether another server has begun an election in a term that the current one has not shown.
func (d *decoder) isElectionAhead() bool {
	for _, other := range d.c.servers {
		if other.latestElection() > d.s.term {
			return true
		}
	}
	return false
}

// latestElection returns the last term in which s has campaigned, or is about to.
func (s *server) latestElection() uint64 {
	if s.timedOut {
		return s.term + 1
	}
	return s.stood
}

// doubtHiddenRequest makes the steps of such a handler likely, unless its line places its answer. A yes to a server that cannot have asked
// in the term on that line is likely for its latest election.
func (d *decoder) doubtHiddenRequest(x exchange) {
	h, c := &d.s.handler, &d.s.handler.state
	switch {
	case !h.isSet, !h.hidesRequest, x.result == spec.Fails:
	case x.result == spec.Unknown, x.peer == nil:
		if d.c.logsOnEntry || d.c.logsEarly {
			d.doubtEffect()
		}
	case x.request == spec.RequestVoteRequest && c.VotedFor == x.peer.id && !d.c.logsOnEntry: // it shows its effect
	case c.CurrentTerm < x.peer.latestElection():
		isBeforeFirst := c.CurrentTerm < cmp.Or(x.peer.firstStood, x.peer.latestElection())
		lacksVote := x.request == spec.RequestVoteRequest && has(&c.State, spec.HasVote) && c.VotedFor != x.peer.id
		if d.c.logsOnEntry = d.c.logsOnEntry || isBeforeFirst && d.c.showsAfter&(spec.HasTerm|spec.HasVote) == 0; !d.c.logsOnEntry {
			return
		}
		if d.doubtEffect(); isBeforeFirst || lacksVote {
			d.l.setNumber(names.MessageTerm, x.peer.latestElection())
		}
	}
}

// doubtEffect guesses that the handlers have done no more than the lines show.
func (d *decoder) doubtEffect() {
	g := d.eventAsRead()
	g.Text = "each vote and each copy is shown in time, although the handlers log before their steps"
	d.guess(g)
}
