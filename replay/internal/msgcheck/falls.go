package msgcheck

import "github.com/tracecheck/tracecheck/spec"

// A follower whose replies are messages of their own may report a lower index than before. That alone proves nothing: a
// true matchIndex falls after a late request, too. But then the follower still has the entries, and has no reason to
// refuse a request that builds on them.

// reports is what has passed between a leader and a follower in such messages. Each index is 0 until it is known.
type reports struct {
	sentPrev, sentEnd int64 // the highest prevLogIndex and the highest entry in the leader's requests

	most, last     int64 // the highest index in a reply that agrees, and the latest one
	mostAt, lastAt spec.Ref
	reported       bool // there is a finding about it

	stale int // how many requests of the leader's earlier terms have arrived, and are not rejected yet
}

// noteSent takes a request whose reply may follow on a line of its own.
func (w *Checker) noteSent(request *spec.Message) {
	t := w.find(request.Term)
	if t == nil || request.Type != spec.AppendEntriesRequest || t.leader != request.From {
		return
	}
	r := &t.part(request.To).reports
	if request.Has&spec.MsgLogIndex == 0 {
		r.sentPrev = everything
		return
	}
	r.sentPrev = max(r.sentPrev, int64(request.LogIndex))
	r.sentEnd = max(r.sentEnd, int64(request.LogIndex+request.Entries))
}

// noteStale takes a request that arrives when its sender leads a later term. Its rejection has that term, and may look like any other.
func (w *Checker) noteStale(request *spec.Message) {
	if request.Term >= w.elected || aboutVotes(request) {
		return
	}
	for _, t := range w.terms[w.below(request.Term+1):] {
		if t.leader == request.From {
			t.part(request.To).reports.stale++
		}
	}
}

// noteReport takes a reply on a line of its own. It needs no id, because it considers every request so far; in a file for
// each server, those are not known.
func (w *Checker) noteReport(reply *spec.Message) {
	t := w.find(reply.Term)
	isInOrder := !w.isApart() && !w.at.arrivesLate
	isToLeader := t != nil && t.leader == reply.To
	if !isInOrder || !isToLeader || reply.Type != spec.AppendEntriesResponse {
		return
	}
	if request := w.requestOf(reply); request != nil && request.Term > reply.Term { // it was filled in before its sender adopted that term
		return
	}
	r := &t.part(reply.From).reports
	if !mayAgree(reply) {
		if r.stale > 0 && w.requestOf(reply) == nil {
			r.stale--
		} else if w.mayRefuseForLength(reply, r.last) {
			w.refusesAfterFall(t, reply.From, r)
		}
		return
	}
	index := int64(reply.LogIndex)
	if reply.Has&spec.MsgMatch != 0 {
		index = int64(reply.Match)
	}
	// Entries beyond those that were sent may be an earlier leader's, which the follower may drop. So may the end of its
	// log, and a reply that names its request is judged by that instead.
	paired := w.requestOf(reply) != nil
	saysMatch := reply.Has&spec.MsgMatch != 0 || reply.Has&spec.MsgLogIndex != 0 && !paired
	if !saysMatch || index > r.sentEnd {
		r.last, r.lastAt = 0, 0
		return
	}
	// The end of a log may be that of an earlier leader's entries, unless it is just where the requests end.
	if reply.Success && !paired && (reply.Has&spec.MsgMatch != 0 || index == r.sentEnd) {
		w.hasBasis(t, reply.From, index, reply.Has&spec.MsgMatch != 0 && !t.part(reply.From).basis.heartbeats)
	}
	r.last, r.lastAt = index, w.at.ref
	if index > r.most {
		r.most, r.mostAt = index, w.at.ref
	}
}

// mayRefuseForLength reports whether a log that ends at an index may be the reason for a refusal. It is not if the refusal
// names a request of an earlier term, or one that such a log would accept.
func (w *Checker) mayRefuseForLength(refusal *spec.Message, end int64) bool {
	request := w.requestOf(refusal)
	return request == nil || request.Term == refusal.Term && int64(request.LogIndex) > end
}

// refusesAfterFall reports a refusal that fits the follower's latest report, and not its highest one.
func (w *Checker) refusesAfterFall(t *term, follower spec.ID, r *reports) {
	fitsOnlyFall := r.lastAt != 0 && r.last < r.sentPrev && r.sentPrev <= r.most
	if !fitsOnlyFall || r.reported || w.lost {
		return
	}
	r.reported = true
	f := w.report(spec.TruncateNeedsConflict, follower, t.number, &w.at, spec.FieldMessageResult)
	f.Message = sprintf("server %s acknowledged %d in term %d, then only %d, and then rejected a request, although none began after %d",
		w.name(follower), r.most, t.number, r.last, r.most)
	f.Allowed = sprintf("accepting the request, with a log that still reaches %d", r.most)
	f.Help = "it probably truncates its log after a late request; it may do that only from an entry whose term conflicts"
	f.ByAbsence = true
	f.Unless = "it refused for another reason than a missing entry, such as a compacted log or a request of an earlier term"
	w.because(f, r.mostAt, follower, t.leader, "acknowledges up to %d", r.most)
	w.because(f, r.lastAt, follower, t.leader, "acknowledges only up to %d", r.last)
	w.because(f, w.at.ref, follower, t.leader, "rejects a request")
}
