package plain

import (
	"cmp"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// A program may log each function with the state on its entry. The line of a handler then precedes that of the step down which it calls, and
// both show the old term. If the handler also hides its request, no line tells in which term it has voted, or whether it has taken entries.

// enteredHandler is the last line of a server, if that handles a request.
type enteredHandler struct {
	title        string // empty if it does not
	term         uint64 // the server's own on that line
	isVote       bool
	hidesRequest bool
}

// followHandler takes each line, and reports whether it is such a step down whose effect the line of the handler has had already.
func (d *decoder) followHandler() (isWithin bool) {
	l, s, h := d.l, d.s, d.s.handler
	if s.handler.title = ""; !l.hasAny(names.OwnTerm, names.Term) || !d.isAction() || l.isAfterStep() {
		return false
	}
	switch {
	case l.event.Receives && !l.event.Response:
		s.handler = enteredHandler{l.title, l.recordedTerm(), l.event.Step == names.RequestVote, !l.showsMessage()}
	case h.title == "", !l.stepsDown(), l.event.Resigns, l.recordedTerm() != h.term:
	case h.term < s.term:
		return true
	case h.isVote && d.timeoutPrecedes() && h.hidesRequest:
		d.c.earlyHandler = cmp.Or(d.c.earlyHandler, h.title)
		d.doubtEffect()
	}
	return false
}

// doubtHiddenRequest makes the steps of such a handler likely. If it says yes to a server of a later term, the request is likely of that term.
func (d *decoder) doubtHiddenRequest(x exchange) {
	l, term := d.l, d.s.handler.term
	if d.s.handler.title == "" || !d.s.handler.hidesRequest {
		return
	}
	var latest, first uint64 // the terms in which the peer has campaigned, if the line says yes to it
	if x.result == spec.Holds && x.peer != nil {
		if latest = x.peer.stood; x.peer.timedOut && x.request == spec.RequestVoteRequest {
			latest = x.peer.term + 1
		}
		first = cmp.Or(x.peer.firstStood, latest)
	}
	if term < first && d.timeoutPrecedes() {
		d.c.earlyHandler = cmp.Or(d.c.earlyHandler, l.title)
	}
	if d.c.earlyHandler == "" {
		return
	}
	if d.doubtEffect(); term < latest {
		l.setNumber(names.MessageTerm, latest)
	}
}

// timeoutPrecedes reports whether the lines of Timeout have the old term.
func (d *decoder) timeoutPrecedes() bool {
	u := d.uses[spec.Timeout.String()]
	return u != nil && u.announces == spec.Holds
}

// doubtEffect guesses that the handlers have done no more than the lines show.
func (d *decoder) doubtEffect() {
	g := d.eventAsRead()
	g.Text = "each vote and each copy is shown in time, although the handlers log before their steps"
	d.guess(g)
}
