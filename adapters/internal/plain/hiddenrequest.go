package plain

import (
	"cmp"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// If a handler logs its state on entry (onentry.go) and hides its request, no line tells in which term it has voted, or whether it has
// taken entries. This file places its answer by the elections of the sender, or makes it a guess.

// hidesTermOfRequest reports whether the current line is of a handler that logs on entry, and does not show the term of its request.
func (d *decoder) hidesTermOfRequest() bool {
	return d.c.logsOnEntry && d.s.handler.isSet && d.s.handler.hidesRequest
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

// doubtHiddenRequest makes the steps of such a handler likely, unless its answer has only one place. A yes to a server that cannot have asked
// in the term on that line is taken to be for its latest election.
func (d *decoder) doubtHiddenRequest(x *exchange) {
	h, c := &d.s.handler, &d.s.handler.state
	switch {
	case !h.isSet, !h.hidesRequest, x.result == spec.Fails:
	case d.use.showsAfter&termOrVote != 0, d.lastTermOnLine(x, c.State) > c.CurrentTerm: // it follows its step, since no earlier state has an entry of a later term
	case x.result == spec.Unknown, x.peer == nil:
		hidesGrant := h.mayHideVote && x.result == spec.Holds && has(&c.State, spec.HasVote) && d.isElectionAhead()
		if d.c.logsOnEntry || d.c.logsEarly || hidesGrant {
			d.doubtEffect(c.State)
		}
	case x.request == spec.RequestVoteRequest && c.VotedFor == x.peer.id && !d.c.logsOnEntry: // it shows its effect
	case !d.knowsOrder() && x.peer.latestElection() <= c.CurrentTerm && d.mayAnswerLaterElection(x.peer, c.State):
		d.doubtEffect(c.State)
	case c.CurrentTerm < x.peer.latestElection():
		isBeforeFirst := c.CurrentTerm < cmp.Or(x.peer.firstStood, x.peer.latestElection())
		lacksVote := x.request == spec.RequestVoteRequest && has(&c.State, spec.HasVote) && c.VotedFor != x.peer.id
		if d.c.logsOnEntry = d.c.logsOnEntry || isBeforeFirst && d.c.showsAfter&termOrVote == 0 && !d.s.hasLeft(&c.State); !d.c.logsOnEntry {
			return
		}
		hasOneElection := x.peer.firstStood == 0 || x.peer.firstStood == x.peer.latestElection()
		if hasOneElection && x.request == spec.RequestVoteRequest && d.knowsOrder() { // in any other term, this vote is a fault
			d.proveCampaign(x.peer, x.peer.latestElection())
		} else {
			d.doubtEffect(c.State)
		}
		if isBeforeFirst || lacksVote {
			d.l.setNumber(names.MessageTerm, x.peer.latestElection())
		}
	}
}

// mayAnswerLaterElection reports whether a handler with the state c may say yes for a term that the file of its peer has yet to reach.
// A second vote in one term writes the same line, so that takes two of three signs.
func (d *decoder) mayAnswerLaterElection(peer *server, c spec.State) bool {
	hasLeader := d.s.followed == c.CurrentTerm && c.CurrentTerm != 0
	hasChosen := d.l.grantsWithoutVote() && c.VotedFor != spec.Nil || d.l.grantsVote() && hasLeader // so it has no reason to vote in that term
	lacksElection := peer.stood != c.CurrentTerm
	return d.c.logsOnEntry && (lacksElection || hasChosen) || lacksElection && hasChosen
}

// lastTermOnLine returns the term of the last entry in the state c of a handler, or 0 if the line does not show it.
func (d *decoder) lastTermOnLine(x *exchange, c spec.State) uint64 {
	if x.request != spec.AppendEntriesRequest || !has(&c, spec.HasVote) { // a bare key may describe the request
		return c.LastTerm
	}
	if c.CurrentTerm < d.shared().highestTerm { // that saves parsing most logs
		if log := d.list(names.Log); len(log) > 0 {
			return log[len(log)-1].Term
		}
	}
	return max(c.LastTerm, d.l.number[names.LastTerm])
}

// doubtEffect guesses that the handlers have done no more than the lines show. The vote in the state c of this line needs no guess.
func (d *decoder) doubtEffect(c spec.State) {
	isNew := c.CurrentTerm > d.s.term || c.CurrentTerm == d.s.term && c.VotedFor != d.s.vote
	if has(&c, spec.HasVote) && isNew && c.VotedFor != d.s.id {
		c.Has &= termOrVote | spec.HasRole
		d.observeVote(c)
	}
	g := d.eventAsRead()
	g.Text = conventions.ShownInTime
	d.guess(g)
}
