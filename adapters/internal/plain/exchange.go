package plain

import (
	"cmp"
	"math"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// A line about a message seldom says plainly who asks whom. In {"node":"n1","event":"vote","peer":"n2"}, n1 may be asking n2 for a vote,
// granting one, or receiving one. This file finds that out for [decoder.message]: by the name of the event, else by who campaigns or
// leads, else by the keys. To "ask" here means to be the sender of the request.

// requestOf has the request of each step that is a message.
var requestOf = [math.MaxUint8 + 1]spec.MessageType{
	names.RequestVote: spec.RequestVoteRequest, names.RequestPreVote: spec.PreVoteRequest, names.AppendEntries: spec.AppendEntriesRequest,
	names.Heartbeat: spec.HeartbeatRequest, names.TimeoutNow: spec.TimeoutNow,
	names.BeginQuorumEpoch: spec.HeartbeatRequest, names.EndQuorumEpoch: spec.TimeoutNow, names.Fetch: spec.AppendEntriesRequest,
}

// exchange is the part that a server has in a request and its answer, on one line.
type exchange struct {
	request spec.MessageType
	peer    *server   // nil if the line does not name it
	by      names.Key // that names the peer
	asks    bool      // the server is the one whose request it is
	answer  bool      // the line shows the answer
	result  spec.Truth

	isBareVote bool // the event is only called a vote, which may be the request or the grant
}

// side is the part that the server of an event has had in its exchanges.
type side uint8

const (
	eitherSide side = iota
	askingSide
	answeringSide
)

// exchangeByName returns the request and the result on the current line. It reuses its result.
func (d *decoder) exchangeByName() *exchange {
	l, e := d.l, &d.l.event
	x := &d.x
	*x = exchange{request: requestOf[e.Step], result: cmp.Or(l.result, e.Result)}
	switch {
	case l.pre:
		x.request = spec.PreVoteRequest
	case e.Step == names.Heartbeat && l.hasAny(names.PrevIndex, names.Match):
		x.request = spec.AppendEntriesRequest
	}
	return x
}

// exchange adds the part that the current server has in that message.
func (d *decoder) exchange() *exchange {
	l, e, x := d.l, &d.l.event, d.exchangeByName()
	if e.Step == names.RequestVote && !e.Request {
		x.isBareVote = !l.hasAny(names.EndOffset, names.LastIndex, names.OfferedIndex, names.MessageTerm) // a request has one of them
	}
	sendsRequest := e.MaySendRequest() && (e.Request || d.mayAsk(x, d.s) && !x.isBareVote)
	if sendsRequest && l.has(names.Success) { // "ok" only says that the request has left
		x.result = e.Result
	}
	if l.has(names.Rejected) && e.Receives && !e.Response { // no request says that it is rejected, so a handler that has said so shows its answers
		d.use.showsRejections = d.use.showsRejections || x.result == spec.Fails
		if d.use.showsRejections {
			x.result = cmp.Or(x.result, spec.Holds)
		}
	}
	x.answer = e.Response || x.result != spec.Unknown
	d.findPeer(x)
	// A leader that "receives a heartbeat" of a follower gets the answer.
	namesBothRoles := x.by == names.Voter && d.peer(x.keyOfAsker()) == d.s
	x.answer = x.answer || namesBothRoles && e.Receives
	x.asks = namesBothRoles || d.asks(x)
	if x.isBareVote && !x.answer {
		d.settleBareVote(x)
	}
	return x
}

// keyOfAsker returns the key that names the sender of a request by its role.
func (x *exchange) keyOfAsker() names.Key {
	if x.request == spec.RequestVoteRequest || x.request == spec.PreVoteRequest {
		return names.Candidate
	}
	return names.Leader
}

// findPeer looks for another server on the line. If there is none, the server may be named as its own peer.
func (d *decoder) findPeer(x *exchange) {
	for _, k := range [...]names.Key{names.From, names.To, x.keyOfAsker(), names.Voter, names.Peer, names.Vote} {
		if !d.l.has(k) || k == names.Vote && !x.isBareVote {
			continue
		}
		switch peer := d.peer(k); {
		case peer == nil:
		case peer != d.s:
			x.peer, x.by = peer, k
			return
		case k == names.To && d.l.event.Receives: // that is its own end, and names no sender
		case x.peer == nil:
			x.peer, x.by = peer, k
		}
	}
}

// mayAsk reports whether a server is known to campaign or to lead in the term of the message.
func (d *decoder) mayAsk(x *exchange, s *server) bool {
	term := cmp.Or(d.messageTerm(), d.s.term)
	if s == nil || term == 0 {
		return false
	}
	return s.led == term || x.keyOfAsker() == names.Candidate && s.stood == term
}

// asks reports whether the request is that of the line's own server.
func (d *decoder) asks(x *exchange) bool {
	e := &d.l.event
	isPlainRequest := !x.answer && !x.isBareVote
	switch {
	case e.Sends && x.isBareVote && d.mayAsk(x, x.peer) && !d.mayAsk(x, d.s): // "vote sent"
		return false
	case e.Sends:
		return !x.answer
	case e.Receives && (e.Response || e.Request || isPlainRequest):
		return e.Response
	case x.peer == d.s:
		isRequest := e.Request || e.OfSpec && d.isAction()
		return isRequest && !x.answer && d.c.hasOwnLines // a mere message counts as a receipt
	case e.Step == names.Fetch:
		return d.s.role != spec.Leader && (x.by != names.From || e.Response)
	case isPlainRequest && (x.by == names.From || x.by == names.To):
		return x.by == names.To
	case x.by == names.From && !e.Response && x.request == spec.RequestVoteRequest && d.l.role == spec.Follower && d.peer(names.Vote) == x.peer:
		return false // it has voted for that peer
	case x.by == x.keyOfAsker(), x.by == names.From && !e.Response && d.l.has(names.OfferedIndex) && d.isAction():
		return false
	}
	return d.asksByRoles(x)
}

// asksByRoles decides by who campaigns or leads. Where that is open, the event keeps the side that it has had before.
func (d *decoder) asksByRoles(x *exchange) bool {
	peer := x.peer
	if peer == nil && x.keyOfAsker() == names.Leader {
		peer = d.leaderOf(cmp.Or(d.messageTerm(), d.s.term))
	}
	asks, peerAsks := d.mayAsk(x, d.s), d.mayAsk(x, peer)
	found := answeringSide
	if asks {
		found = askingSide
	}
	switch u := d.use; {
	case asks == peerAsks && u.side != eitherSide:
		return u.side == askingSide
	case asks == peerAsks:
		return d.asksByKeys(x, asks)
	case u.side == askingSide && !asks && x.answer: // it may be a late answer, beside the term that the server has now
		return true
	default:
		u.side = found
		d.inherit(peer)
		return asks
	}
}

// asksByKeys is the last resort. both says that the two servers campaign against each other.
func (d *decoder) asksByKeys(x *exchange, both bool) bool {
	e := &d.l.event
	answerComesFromPeer := x.by == names.From && e.Response
	receivesVote := e.Receives && x.isBareVote
	isReceipt := x.by == names.Voter || answerComesFromPeer || receivesVote
	namesNoEnd := x.by == names.NoKey || x.by == names.Peer
	switch {
	case isReceipt, both && namesNoEnd && e.Response:
		return true
	case !x.answer && x.by == names.To: // Kafka's Vote is a request
		return true
	case x.request == spec.PreVoteRequest, x.request == spec.TimeoutNow: // no step depends on it
		return !x.answer
	case !x.answer && !x.isBareVote: // a follower may log a heartbeat in the same words
		d.doubtDirection(true)
		return true
	}
	logsCampaigns := x.keyOfAsker() == names.Candidate && d.shared().campaigns // so a candidate would be known
	if x.result == spec.Holds && x.by != names.To && x.by != names.Vote && !logsCampaigns {
		d.doubtDirection(false)
	}
	return false
}

// doubtDirection guesses that the server sends the message of the line, which is a request or an answer.
func (d *decoder) doubtDirection(isRequest bool) {
	if e := d.l.event; !d.l.isStated() {
		e.Sends, e.Response = true, !isRequest
		d.guess(d.eventIs(e))
	}
}

// settleBareVote reads "vote" as a grant if its server gives it, and "vote_received" as one that it gets.
func (d *decoder) settleBareVote(x *exchange) {
	e := d.l.event
	gives := !x.asks && !e.Receives && x.by != names.From
	namesVoter := x.by != names.To && x.by != names.NoKey && x.peer != d.s
	if gives || x.asks && !e.Sends && namesVoter {
		x.answer, x.result = true, spec.Holds
	}
	if gives && !d.l.isStated() { // the line may also be written for a refusal
		e.Result = spec.Holds
		d.guess(d.eventIs(e))
	}
}

// messageTerm returns the term that is most likely that of the message.
func (d *decoder) messageTerm() uint64 {
	k := d.l.either(names.MessageTerm, names.ReplyTerm)
	if k == names.NoKey {
		k = d.l.either(names.Term, names.OwnTerm)
	}
	return d.l.number[k]
}

// leaderOf returns the other server that has led a term, or nil.
func (d *decoder) leaderOf(term uint64) *server {
	for _, s := range d.c.servers {
		if s.led == term && term != 0 && s != d.s {
			return s
		}
	}
	return nil
}
