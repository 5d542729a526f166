package plain

import (
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// A handler may show "votedFor" beside a bare term that is new to its server. That is the term of the vote if the line follows its step, and
// only the request's if it precedes it. This file decides when the vote belongs to that term.

// takeTermOfVote gives the state c that term, if its vote does not fit the last one of the server. That is a guess, unless a whole run shows a
// new vote for the sender.
func (d *decoder) takeTermOfVote(x exchange, c *spec.State) {
	l := d.l
	isNew := has(c, spec.HasVote) && c.VotedFor != d.s.vote
	hidesMessage := l.namesAction() && has(c, spec.HasRole) && !l.hasPeer()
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
func (d *decoder) showsGrant(x exchange, c spec.State) bool {
	handlesRequest := d.l.namesAction() && x.request == spec.RequestVoteRequest && !x.asks && x.result == spec.Unknown
	if !handlesRequest || x.peer == nil || x.peer == d.s || c.VotedFor != x.peer.id {
		return false
	}
	mayBeEarly := !d.c.WholeRun || d.c.timeoutPrecedes || d.c.logsEarly // it would then have the vote of the last term
	return c.VotedFor != d.s.vote || !mayBeEarly
}
