package msgcheck

import "github.com/tracecheck/tracecheck/spec"

// A follower that accepts a leader's request must adopt its term. Many handlers fill in their reply before they do so, which
// explains one reply with the older term. It cannot explain a second.

// outdatedReply is a reply in which a follower accepts a request, and shows a term below its leader's.
type outdatedReply struct {
	term     uint64 // in the reply; 0 if there is no such reply
	at       spec.Ref
	to       spec.ID
	subject  uint64 // the line of its request, or else its matchIndex. A copy of the reply has the same
	reported bool
}

// acceptsWithTerm reports whether a reply accepts an AppendEntries, shows a term, and has had no earlier line.
func (w *Checker) acceptsWithTerm(reply *spec.Message) bool {
	return reply.Type == spec.AppendEntriesResponse && reply.Success && reply.Term != 0 && !w.at.arrivesLate
}

// adoptsTerm checks a reply whose request is known. A heartbeat without a position promises nothing.
func (w *Checker) adoptsTerm(request *sent, reply *spec.Message) {
	if w.acceptsWithTerm(reply) && request.Has&spec.MsgLogIndex != 0 && reply.Term < request.Term {
		w.noteOutdated(reply, request.Term, uint64(request.at))
	}
}

// adoptsTermAlone checks a reply that has a line of its own.
func (w *Checker) adoptsTermAlone(reply *spec.Message) {
	if !w.acceptsWithTerm(reply) {
		return
	}
	request, led := w.requestOf(reply), w.server(reply.To).led
	if request != nil && request.uniqueID && !w.isApart() {
		w.adoptsTerm(request, reply)
		return
	}
	// A reply that acknowledges no entry may answer a request of any earlier term: that is how etcd tells an old leader of its term.
	acknowledged := max(reply.Match, reply.LogIndex)
	if acknowledged > 0 && reply.Term < led && !w.mayHaveLed(reply.To, reply.Term) {
		w.noteOutdated(reply, led, acknowledged)
	}
}

// mayHaveLed reports whether a server may have sent requests as the leader of a term.
func (w *Checker) mayHaveLed(id spec.ID, number uint64) bool {
	if w.hasLeader(number) {
		return w.find(number).leader == id
	}
	return w.lost || !w.promised() || w.predates(number)
}

func (w *Checker) noteOutdated(reply *spec.Message, leaderTerm, subject uint64) {
	first := &w.server(reply.From).outdated
	if first.term != reply.Term {
		*first = outdatedReply{term: reply.Term, at: w.at.ref, to: reply.To, subject: subject}
		return
	}
	mayBeCopy := first.subject == subject && !w.deliveries // a trace that shows deliveries marks each copy as late
	if first.reported || mayBeCopy {
		return
	}
	first.reported = true
	f := w.report(StaleRequestRefused, reply.From, leaderTerm, &w.at, spec.FieldMessageTerm, spec.FieldMessageResult)
	f.Message = sprintf("server %s accepted a request of %s, the leader of term %d, but stays in term %d", w.name(reply.From), w.name(reply.To), leaderTerm, reply.Term)
	f.Allowed = sprintf("a reply with term %d", leaderTerm)
	f.Help = "it may adopt a later term only from vote requests, and not from AppendEntries"
	w.because(f, first.at, reply.From, first.to, "accepts a request of a later term, and answers with term %d", reply.Term)
	w.because(f, w.at.ref, reply.From, reply.To, "does so again, so it has not just filled in one reply too early")
}
