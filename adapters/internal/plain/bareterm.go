package plain

import (
	"cmp"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// A handler may show its state beside a bare term that is new to its server. That is the term of the state if the line follows its step, and
// only the request's if it precedes it. This file decides when the state belongs to that term.

// hasEnteredBareTerm reports whether the server of an action has entered the new term beside its message, whichever of the two that term
// describes: its last line has announced the term, or its log ends with an entry of it.
func (d *decoder) hasEnteredBareTerm() bool {
	l, term := d.l, d.l.number[names.Term]
	if term <= d.s.term || !d.isAction() {
		return false
	}
	lastListed := gjson.Get(l.text(names.Log), "@reverse.0.term").Uint()
	return term == d.s.nextTerm || term == cmp.Or(lastListed, l.number[l.first(names.OwnLastTerm, names.LastTerm)])
}

// takeTermOfVote gives the state c that term, if its vote does not fit the last one of the server. That is a guess, unless a whole run shows a
// new vote for the sender.
func (d *decoder) takeTermOfVote(x *exchange, c *spec.State) {
	l := d.l
	isNew := has(c, spec.HasVote) && c.VotedFor != d.s.vote
	fitsNoEarlierTerm := d.c.WholeRun && d.named(names.Vote).firstStood == l.number[names.Term]
	hidesMessage := l.namesAction() && (has(c, spec.HasRole) || fitsNoEarlierTerm) && !l.hasPeer()
	grants := d.showsGrant(x, *c)
	if !grants && (!isNew || !hidesMessage) {
		return
	}
	if !d.c.WholeRun && !d.s.hasTerm {
		d.observeBeginning(*c)
	}
	setTerm(c, l.number[names.Term])
	if !d.c.WholeRun || !isNew {
		d.guess(keyIs(keyInEvent(l.paths[names.Term], l.title), names.OwnTerm))
	}
}

// observeBeginning adds the log and the commit index in the first state c of a server. A vote changes neither, so they need no guess, and they
// limit what it may have committed before its lines begin.
func (d *decoder) observeBeginning(c spec.State) {
	forget(&c, spec.HasRole|spec.HasVote)
	d.showsBareCommit(&c)
	d.step(spec.Observe, c)
}

// showsGrant reports whether only the state c of a handler shows that it votes for the sender.
func (d *decoder) showsGrant(x *exchange, c spec.State) bool {
	handlesRequest := d.l.namesAction() && x.request == spec.RequestVoteRequest && !x.asks && x.result == spec.Unknown
	if !handlesRequest || x.peer == nil || x.peer == d.s || c.VotedFor != x.peer.id {
		return false
	}
	mayBeEarly := !d.c.WholeRun || d.c.timeoutPrecedes || d.c.logsEarly // it would then have the vote of the last term
	return c.VotedFor != d.s.vote || !mayBeEarly
}
