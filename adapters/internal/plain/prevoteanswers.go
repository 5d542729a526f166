package plain

import (
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// Many programs have one type for the answers to votes and to pre-votes, so they can mark only the requests. This file tells those answers apart.

// followPreVote finds the answers to a pre-vote in a program that marks only the requests, or nothing.
func (d *decoder) followPreVote(x *exchange) {
	s := d.s
	if x.keyOfAsker() != names.Candidate {
		return
	}
	staysBehind := x.result == spec.Fails && d.l.has(names.OwnTerm) && d.l.number[names.OwnTerm] < d.messageTerm()
	mayBePreVote := d.c.hasPreVotes || d.c.hasSent(spec.RequestVoteRequest) && d.c.Counted // a true request would have had its line
	isOnlyAnnounced := !x.asks && x.peer != nil && x.peer.hasAnnounced(d.messageTerm())
	if staysBehind && isOnlyAnnounced && mayBePreVote && !d.c.logsEarly { // neither end has entered that term
		x.request = spec.PreVoteRequest
		return
	}
	namesAsker := !x.asks && x.peer != nil
	if !x.answer {
		if s.inPreVote = x.request == spec.PreVoteRequest; namesAsker {
			s.askers.note(x.peer.id, s.inPreVote)
		}
		return
	}
	d.use.marksPreVotes = d.use.marksPreVotes || d.l.pre && d.l.event.Response && d.l.event.HasDirection()
	if mayLackMark := !d.l.has(names.PreVote) && !d.use.marksPreVotes; mayLackMark && d.answersPreVote(x) {
		x.request = spec.PreVoteRequest
	}
	if namesAsker && x.request == spec.PreVoteRequest && x.result == spec.Holds {
		d.keepSaid(said{spec.PreVoteResponse, s.id, x.peer.id, d.messageTerm()}, 0)
	}
}

// answersPreVote reports whether an answer without a mark belongs to a pre-vote.
func (d *decoder) answersPreVote(x *exchange) bool {
	s, e := d.s, &d.l.event
	switch {
	case x.asks && d.bringsOnlyPreVote(x): // it may arrive after the election has begun
		return true
	case x.asks && e.OfSpec: // a late vote still counts for the campaign before that pre-vote
		return s.inPreVote && s.stood != d.messageTerm()
	case x.asks:
		return s.inPreVote
	case e.OfSpec, !e.Response: // its request is on the same line
		return false
	case x.peer != nil && s.askers.all.Has(x.peer.id): // a voter may handle two requests at a time
		return s.askers.ofPreVotes.Has(x.peer.id)
	}
	return s.inPreVote
}

// bringsOnlyPreVote reports whether the sender of a yes has granted a pre-vote with that term, and no vote.
func (d *decoder) bringsOnlyPreVote(x *exchange) bool {
	if x.peer == nil || x.result != spec.Holds || !d.knowsOrder() {
		return false
	}
	hasSaid := func(t spec.MessageType) bool {
		_, isSaid := d.c.said[said{t, x.peer.id, d.s.id, d.messageTerm()}]
		return isSaid
	}
	logsVotes := d.c.WholeRun // elsewhere, the line of that vote may be lost
	return logsVotes && hasSaid(spec.PreVoteResponse) && !hasSaid(spec.RequestVoteResponse)
}

// askers are the servers that have asked a voter for a vote or a pre-vote.
type askers struct {
	all        spec.Set
	ofPreVotes spec.Set // by their last requests
}

func (a *askers) note(id spec.ID, isPreVote bool) {
	a.all.Add(id)
	if a.ofPreVotes.Remove(id); isPreVote {
		a.ofPreVotes.Add(id)
	}
}
