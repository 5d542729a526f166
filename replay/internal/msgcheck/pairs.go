package msgcheck

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// pairs ties replies that are messages of their own to the requests that they name. Either may have the earlier line,
// because each server may write its own file.
type pairs struct {
	recent, older map[exchange]*sent // nil for an id that different requests of one term have
	early         map[exchange][]*loneReply
	queue         []*loneReply // the early replies, oldest first

	// openPreVotes has the ids that pre-votes have had, and how many of those may still get a reply. A server that restarts
	// may give such an id to a real vote request.
	openPreVotes map[exchange]int
}

// maxPairs is how many requests are remembered at least, and how many replies wait for theirs at most.
const maxPairs = 1 << 16

// exchange names a request and its replies.
type exchange struct {
	caller, callee spec.ID
	id             uint64
	aboutVotes     bool
}

// loneReply is a reply that has come without its request.
type loneReply struct {
	spec.Message
	logEnd int64
	at     sourceLine
	line   uint64
	paired bool
}

func aboutVotes(m *spec.Message) bool { return m.Type <= spec.PreVoteResponse }

func exchangeOfReply(m *spec.Message) exchange { return exchange{m.To, m.From, m.ID, aboutVotes(m)} }

// request returns the request with an id, or nil. known is also set if several have that id.
func (p *pairs) request(e exchange) (s *sent, known bool) {
	if s, known = p.recent[e]; !known {
		s, known = p.older[e]
	}
	return s, known
}

// requestOf returns the request that a reply names, or nil.
func (w *Checker) requestOf(reply *spec.Message) *sent {
	if reply.Has&spec.MsgID == 0 {
		return nil
	}
	request, _ := w.pairs.request(exchangeOfReply(reply))
	return request
}

// awaitReply remembers a request whose line has no reply.
func (w *Checker) awaitReply(request *sent) {
	if request.Has&spec.MsgID == 0 {
		return
	}
	p := &w.pairs
	e := exchange{request.From, request.To, request.ID, aboutVotes(&request.Message)}
	kept := *request
	if t := w.find(request.Term); t != nil && !w.isApart() {
		kept.acknowledged = max(t.part(request.To).holds, 0)
	}
	if len(p.recent) == maxPairs || p.recent == nil {
		p.older, p.recent = p.recent, make(map[exchange]*sent)
	}
	before, known := p.request(e)
	kept.uniqueID = !known
	switch {
	case known && before == nil, known && before.Term == request.Term && before.Message != request.Message:
		p.recent[e] = nil
		return
	case known && before.Term == request.Term: // it is sent again, and a reply may be to the first copy
		return
	}
	p.recent[e] = &kept
	p.early[e] = slices.DeleteFunc(p.earlyFor(e), func(r *loneReply) bool {
		if r.paired = r.Term == kept.Term; r.paired {
			kept.acknowledged = 0
			w.atLine(r.at, func() { w.pair(&kept, r.Message, r.logEnd) })
		}
		return r.paired
	})
	if len(p.early[e]) == 0 {
		delete(p.early, e)
	}
}

// notePreVote takes a request that may have arrived, and whose reply would have a line of its own.
func (p *pairs) notePreVote(request *spec.Message) {
	if request.Type != spec.PreVoteRequest || request.Has&spec.MsgID == 0 {
		return
	}
	if p.openPreVotes == nil || len(p.openPreVotes) == maxPairs {
		p.openPreVotes = make(map[exchange]int)
	}
	p.openPreVotes[exchange{request.From, request.To, request.ID, true}]++
}

func (p *pairs) earlyFor(e exchange) []*loneReply {
	if p.early == nil {
		p.early = make(map[exchange][]*loneReply)
	}
	return p.early[e]
}

// pairReply takes a reply that has a line of its own.
func (w *Checker) pairReply(m *spec.Message, logEnd int64) {
	if m.Has&spec.MsgID == 0 {
		w.replyAlone(m)
		return
	}
	p := &w.pairs
	e := exchangeOfReply(m)
	request, known := p.request(e)
	mayAnswerPreVote := p.openPreVotes[e] > 0 && !w.at.arrivesLate
	if mayAnswerPreVote {
		p.openPreVotes[e]--
	}
	namesPreVote := request != nil && request.Type == spec.PreVoteRequest
	switch {
	case mayAnswerPreVote && !namesPreVote: // it may be a vote or a pre-vote, so it counts, but binds nobody
		w.reply(m, true, false)
	case request != nil && hasTermOf(request, m):
		w.pair(request, *m, logEnd)
	case request != nil && !w.isApart(): // in a file for each server, another request with that id may still come
		w.pairAcrossTerms(request, m, logEnd)
	case known && request == nil, p.recent == nil && !w.isApart(): // several requests have that id, or none has any
		w.replyAlone(m)
	default:
		r := &loneReply{Message: *m, logEnd: logEnd, at: w.at, line: w.lines}
		r.at.text = slices.Clone(r.at.text)
		waiting := append(p.earlyFor(e), r)
		p.early[e] = waiting
		p.queue = append(p.queue, r)
		if len(p.queue) > maxPairs {
			w.flushReplies(w.lines - p.queue[maxPairs/2].line)
		}
	}
}

// hasTermOf reports whether a reply has the term of a request, or shows none.
func hasTermOf(request *sent, reply *spec.Message) bool {
	return reply.Has&spec.MsgTerm == 0 || reply.Term == request.Term
}

// pairAcrossTerms takes a reply with another term than the last request with its id. A refusal has a later term. Many handlers
// fill in their reply before they adopt the request's term, and so answer with an earlier one.
func (w *Checker) pairAcrossTerms(request *sent, reply *spec.Message, logEnd int64) {
	mayAnswerEarlierLife := !request.uniqueID && reply.Term < request.Term // a server that restarts may use an id again
	if mayAnswerEarlierLife && request.Type != spec.PreVoteRequest {
		w.pairWithEither(request, reply, logEnd)
		return
	}
	w.pair(request, *reply, logEnd)
}

// pairWithEither takes a reply that may answer a request, or another one of the reply's own term. Like a copy that arrives late,
// it can be counted in both terms, and binds its sender in neither.
func (w *Checker) pairWithEither(request *sent, reply *spec.Message, logEnd int64) {
	asCopy := w.at
	asCopy.arrivesLate = true
	w.atLine(asCopy, func() {
		w.pair(request, *reply, logEnd)
		w.replyAlone(reply)
	})
}

func (w *Checker) pair(request *sent, reply spec.Message, logEnd int64) {
	reply.Type = request.Type + 1 // the reply to a pre-vote may not say that it is one
	w.answers(request, &reply, logEnd)
}

// flushReplies stops waiting for the requests of the replies that are at least that many lines old.
func (w *Checker) flushReplies(age uint64) {
	p := &w.pairs
	for len(p.queue) > 0 && w.lines-p.queue[0].line >= age {
		r := p.queue[0]
		p.queue = p.queue[1:]
		if !r.paired {
			delete(p.early, exchangeOfReply(&r.Message))
			w.atLine(r.at, func() { w.pairLeftOver(r) })
		}
	}
}

// pairLeftOver takes a reply for which no request of its own term has come.
func (w *Checker) pairLeftOver(r *loneReply) {
	switch request := w.requestOf(&r.Message); {
	case request == nil:
		w.replyAlone(&r.Message)
	case request.uniqueID && w.isApart():
		w.pair(request, r.Message, r.logEnd)
	case r.Term < request.Term: // its own request may be older than the trace
		w.pairWithEither(request, &r.Message, r.logEnd)
	default:
		w.replyAlone(&r.Message)
	}
}

// replyAlone takes a reply whose request is not known.
func (w *Checker) replyAlone(m *spec.Message) {
	if m.Type == spec.RequestVoteResponse && m.Success && m.Term != 0 && !w.at.arrivesLate {
		w.unread.loneGrant = true
		w.term(m.Term).countGrant(m.From, m.To)
	}
	_, sharesIDWithPreVote := w.pairs.openPreVotes[exchangeOfReply(m)]
	mayAnswerPreVote := sharesIDWithPreVote && w.isApart() // in one file, the order of the lines has settled that
	w.reply(m, true, !w.at.arrivesLate && !mayAnswerPreVote)
}

// atLine does something as if an earlier line were the current one.
func (w *Checker) atLine(at sourceLine, do func()) {
	current := w.at
	w.at = at
	do()
	w.at = current
}
