package msgcheck

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// Within a term, a follower keeps what it has acknowledged. A refusal that says where its log ends can show that it has
// not, but only if the refused request was built after the acknowledgement: a leader may have several on their way.

// lateRequest is a request that a follower has accepted after it had acknowledged more.
type lateRequest struct {
	end int64
	at  spec.Ref
}

const maxLate = 8

// acceptsLate notes an accepted request, if it ends before what its receiver has acknowledged.
func (w *Checker) acceptsLate(t *term, follower spec.ID, end int64) {
	p := t.part(follower)
	if end >= p.holds || end == none {
		return
	}
	if len(p.late) == maxLate {
		p.late = slices.Delete(p.late, 0, 1)
	}
	p.late = append(p.late, lateRequest{end, w.at.ref})
}

// becauseCut adds the late request that ends just where a log ends afterwards, if there is one.
func (w *Checker) becauseCut(f *Finding, t *term, follower spec.ID, end int64) {
	for _, r := range slices.Backward(t.part(follower).late) {
		if r.end == end {
			w.because(f, r.at, follower, t.leader, "accepts a late request that ends at %d", end)
			f.Help = "its log ends just where the late request does, so it probably truncates its log after each request; " +
				"it may do that only from an entry whose term conflicts"
			return
		}
	}
}

// keepsAcknowledged checks a refusal that says where the follower's log ends.
func (w *Checker) keepsAcknowledged(request *sent, reply *spec.Message, logEnd int64) {
	t := w.term(request.Term)
	prev := int64(request.LogIndex)
	fromLeader := request.Type == spec.AppendEntriesRequest && request.Has&spec.MsgLogIndex != 0 && t.leader == request.From
	if !fromLeader || reply.Term != request.Term {
		return
	}
	p := t.part(request.To)
	if p.holds < prev || prev <= w.counting.empty() {
		return
	}
	if reply.Success {
		w.fails(spec.TruncateNeedsConflict, spec.Holds)
	}
	if logEnd == 0 || logEnd >= prev {
		return
	}
	commit := w.commitNeeding(t, request)
	if max(commit, request.acknowledged) < prev {
		w.fails(spec.TruncateNeedsConflict, spec.Unknown)
		return
	}
	follower := w.name(request.To)
	f := w.report(spec.TruncateNeedsConflict, request.To, t.number, &w.at, spec.FieldMessageIndex, spec.FieldMessageResult)
	f.Message = sprintf("server %s rejected the entries after %d in term %d, because its log ends at %d; it had acknowledged %d to the same leader",
		follower, prev, t.number, logEnd, p.holds)
	f.Allowed = sprintf("accepting the request, with a log that still reaches %d", p.holds)
	f.Help = "it may truncate its log without a conflict" + w.orRestart(request.To, p.holdsAt, f.Ref, ", or have lost entries in a restart")
	f.ByAbsence = request.acknowledged < prev
	if t.committed > prev {
		f.Unless = "it has compacted its log beyond that index, and its refusal then counts in another way"
	}
	w.because(f, p.holdsAt, request.To, t.leader, "acknowledges up to %d", p.holds)
	w.becauseCut(f, t, request.To, logEnd)
	if f.ByAbsence {
		w.because(f, request.at, t.leader, request.To, "announces that %d is committed, which needs the acknowledgement of %s, so this request came after it", commit, follower)
	}
	w.because(f, w.at.ref, request.To, t.leader, "rejects, and says that its log ends at %d", logEnd)
}

// commitNeeding returns the commit index of a request if it needs the acknowledgement of the request's receiver, or none.
func (w *Checker) commitNeeding(t *term, request *sent) int64 {
	voters := w.votersIn(t, t.leader)
	allAcknowledgements := w.hearsAll(spec.AppendEntriesResponse) && !w.predates(t.number) && len(w.pairs.queue) == 0
	if voters == nil || !allAcknowledgements || request.Has&spec.MsgCommit == 0 {
		return none
	}
	commit := w.counting.committed(int64(request.Commit))
	others := with(w.followersWith(t, commit), t.leader)
	others.Remove(request.To)
	// In a file for each server, the acknowledgements of the others may still come.
	unordered := w.isApart() && request.at != w.at.ref
	if unordered || voters.Quorum(others) || t.part(request.To).holds < commit || w.leadersEntry(t, commit).term != t.number {
		return none
	}
	return commit
}
