package msgcheck

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// A reply may name more than its request has brought: the end of the follower's log, or its commit index. That is legal.
// But the end of a log may be that of an earlier leader's entries, so a leader can count it only as far as it has sent its
// own log to that follower, or as far as entries were committed before.

// reach is how much of a leader's log may have reached a follower.
type reach struct {
	known bool  // a request may have arrived
	end   int64 // the highest index in those requests

	named   int64 // the highest index in a reply that is beyond all that; 0 if there is none
	namedAt spec.Ref
	waits   bool // the request that explains it may have a later line
}

// reaches takes a request that may have arrived.
func (w *Checker) reaches(request *sent) {
	w.noteStale(&request.Message)
	if request.Type == spec.InstallSnapshotRequest {
		w.noteSnapshot(&request.Message)
	}
	t := w.find(request.Term)
	if t == nil || request.Type != spec.AppendEntriesRequest || t.leader != request.From {
		return
	}
	p := t.part(request.To)
	_, end := request.extent()
	if missing, blank := request.lacks(); blank && !w.unread.knows(missing) {
		end = everything
	}
	r := &p.reach
	if !r.known || end > r.end {
		r.known, r.end = true, end
	}
	w.noteSentBefore(t, &request.Message, end)
	w.noteBasis(p, &request.Message)
	if r.waits && min(r.named, end) > p.credit {
		knewCommitted := w.announcedIn(&request.Message)
		w.atLine(sourceLine{ref: r.namedAt}, func() { w.mayAcknowledge(t, p.id, min(r.named, end), knewCommitted, false) })
	}
}

// believed returns how much of the index in a reply its leader may count. whole says that the line also has the request.
func (w *Checker) believed(t *term, follower spec.ID, index int64, whole bool) int64 {
	p := t.part(follower)
	r := &p.reach
	if !r.known || index <= r.end {
		return index
	}
	limit := w.asCounted(max(r.end, p.snapshot, w.committedUpTo(t)))
	if index > limit && index > r.named && !w.at.undelivered {
		r.named, r.namedAt, r.waits = index, w.at.ref, whole || w.isApart()
	}
	return min(index, limit)
}

// asCounted returns the highest index by which a reply may name an entry. It may count entries where the requests number them from 0.
func (w *Checker) asCounted(index int64) int64 {
	if w.counting.unwritten && index != everything {
		return index + 1
	}
	return index
}

// committedUpTo returns the highest index that a follower can have committed in a term, without the commits in doubt.
func (w *Checker) committedUpTo(t *term) int64 {
	if t.committed != none && len(t.unproven) == 0 {
		return t.committed
	}
	for _, u := range slices.Backward(w.terms[:w.below(t.number)]) {
		if u.committed != none {
			return u.committed
		}
	}
	return none
}

// inRange checks the position of a request. belowZero is [spec.Call.BelowZero].
func (w *Checker) inRange(request *spec.Message, belowZero int64) {
	t := w.find(request.Term)
	if belowZero == 0 || t == nil || t.outOfRange {
		return
	}
	t.outOfRange = true
	f := w.report(spec.SendsOwnLog, request.From, t.number, &w.at, spec.FieldMessageIndex)
	f.Message = sprintf("leader %s of term %d sends entries after index %d; no log has that position", w.name(request.From), t.number, belowZero)
	f.Allowed = "entries that follow the start of its log, or one of its entries"
	f.Help = "it may lower nextIndex after each rejection without a limit, also after a late or repeated one"
	w.because(f, w.at.ref, request.From, request.To, "sends prevLogIndex %d", belowZero)
}
