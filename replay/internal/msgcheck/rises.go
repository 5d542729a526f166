package msgcheck

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// A new leader may announce an entry of an earlier term, because it knew as a follower that the entry is committed. But then
// it says so from its first request on. If its commit index rises to such an entry within its term, it has counted the copies
// (Raft Figure 8), even if an earlier leader might have committed the entry.
//
// A low leaderCommit need not be the leader's commit index: some cap it at the end of the request, or at the matchIndex of
// its receiver, and some do so only in heartbeats. And a leader may learn a commit index from a reply.

// The sorts of requests that an implementation may cap in different ways.
const (
	withEntries = iota
	withoutEntries
	numSorts
)

func sortOf(request *spec.Message) int {
	if request.Entries > 0 {
		return withEntries
	}
	return withoutEntries
}

// lowCommit is the lowest leaderCommit of a term that is not capped by the position of its request.
type lowCommit struct {
	index int64
	at    spec.Ref // 0 if there is none
}

// noteLowCommit takes a request. whole says that its line also has the reply.
func (w *Checker) noteLowCommit(request *spec.Message, whole bool) {
	const needed = spec.MsgCommit | spec.MsgLogIndex
	t := w.find(request.Term)
	if t == nil || t.leader != request.From || request.Type != spec.AppendEntriesRequest || request.Has&needed != needed {
		return
	}
	commit, sort := w.counting.committed(int64(request.Commit)), sortOf(request)
	p := t.part(request.To)
	knowsReplies := whole || w.wholeCalls || !w.isApart()
	if knowsReplies && commit > max(w.credit(p).index, p.snapshot, p.reach.named, w.counting.empty()) {
		w.uncapped[sort] = true
	}
	low := &t.lowCommits[sort]
	if int64(request.Commit) < int64(request.LogIndex) && (low.at == 0 || commit < low.index) {
		*low = lowCommit{commit, w.at.ref}
	}
}

// noteRelayedCommit takes a reply, which may pass on its sender's commit index.
func (w *Checker) noteRelayedCommit(reply *spec.Message) {
	if t := w.find(reply.Term); t != nil && reply.Has&spec.MsgCommit != 0 && !w.at.undelivered {
		t.relayed = max(t.relayed, int64(reply.Commit))
	}
}

// committedLater reports whether the leader of a later term has announced an index. A deposed leader that repeats it
// has not counted it.
func (w *Checker) committedLater(t *term, index int64) bool {
	return slices.ContainsFunc(w.terms[w.below(t.number+1):], func(u *term) bool { return u.committed >= index })
}

// risesFrom returns a lower commit index that the leader had in the same term, if it can only have raised it by itself.
func (w *Checker) risesFrom(t *term, k *commit) (before lowCommit, rose bool) {
	if !k.counted || t.relayed >= k.index {
		return before, false
	}
	for sort, low := range t.lowCommits {
		if w.uncapped[sort] && low.at != 0 && low.index < k.index {
			return low, true
		}
	}
	return before, false
}
