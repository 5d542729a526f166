package plain

import (
	"fmt"

	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// Once a follower has appended at the end of its log, that whole log is its leader's, and no later request of the term conflicts with it.
// This file finds a Truncate after that. Some programs cut the log before each write, so the entries may come back at once.

// leadersCopy is what the actions Append and Truncate have shown of a follower's log in one term.
type leadersCopy struct {
	term       uint64
	end        uint64 // the highest index that it has appended
	counted    uint64 // likewise on the lines that only count their entries; those are added once it has acknowledged them
	overwrites bool   // its first Append began within its old log, so the line of that truncation may follow
	cutFrom    uint64 // it has removed those entries from here on, and has not written all of them again; otherwise 0
	isCutShort bool   // the request before that cut did not have them
}

func (c *leadersCopy) isCut() bool { return c.cutFrom != 0 }

// followCopy takes a follower's Append. entries is nil if the line only counts them, or may repeat a request.
func (d *decoder) followCopy(entries []spec.Entry) {
	copied := &d.s.copied
	if len(entries) == 0 {
		if copied.isCut() && d.mayWriteUpTo(copied.end) {
			d.excuseCut()
		}
		d.countCopy()
		return
	}
	if term := d.termOnLine(); copied.term != term {
		*copied = leadersCopy{term: term, overwrites: entries[0].Index <= d.s.end}
	}
	if last := entries[len(entries)-1].Index; last >= copied.end && d.isAction() {
		d.excuseCut()
		copied.end = last
	}
}

// countCopy takes an Append that only counts its entries.
func (d *decoder) countCopy() {
	copied := &d.s.copied
	if !d.isAction() {
		return
	}
	if term := d.termOnLine(); copied.term != term {
		*copied = leadersCopy{term: term, overwrites: true} // no line need have shown the end of its old log
	}
	end, _ := d.endOfBatch()
	copied.counted = max(copied.counted, end)
}

// mayWriteUpTo reports whether the entries that a line counts reach an index, or it hides where they end.
func (d *decoder) mayWriteUpTo(index uint64) bool {
	end, isShown := d.endOfBatch()
	return !isShown || end >= index
}

// testConflict doubts a Truncate in a term, from an index on, if that removes entries of its leader.
func (d *decoder) testConflict(term, from uint64) {
	copied := &d.s.copied
	if copied.isCut() {
		return
	}
	if copied.term != term || copied.overwrites {
		*copied = leadersCopy{term: term}
	}
	if from > copied.end {
		return
	}
	copied.cutFrom, copied.isCutShort = max(from, 1), d.s.request.Entries > 0 && !d.s.isAskedFor(copied.end)
	name := d.c.NameOf(d.s.id)
	if d.shared().highestTerm <= term { // otherwise the line may precede the change of its term, and only an answer rules that out
		d.raise(d.needlessCut(), fmt.Sprintf("%s removes entry %d, which matches the log of its leader, and does not write it again", name, copied.end))
	}
	d.addExcuse(d.needlessCut(), conventions.NeedlessCut,
		fmt.Sprintf("server %s removed entries from %d on; its log matched that of the leader of term %d up to %d", name, from, term, copied.end))
}

// followYes takes a follower's yes m. That brings the removed entries back, or ends its request without them.
func (d *decoder) followYes(m spec.Message) {
	copied := &d.s.copied
	if m.Type == spec.AppendEntriesResponse && m.Match < d.s.end { // a yes without an index ends its request too
		d.endRewrite("answers its leader first")
	}
	switch {
	case m.Type != spec.AppendEntriesResponse, m.Term != copied.term:
	case !copied.isCut(): // the line of any truncation for those entries is overdue
		copied.end, copied.overwrites = max(copied.end, min(m.Match, copied.counted)), false
	case m.Match >= copied.end && copied.isCutShort && !d.s.isAskedFor(copied.end): // it answers an earlier request
	case m.Has&spec.MsgMatch == 0, m.Match >= copied.end:
		d.excuseCut()
	case d.s.hasFrom(m.Term, copied.end): // without an earlier yes, it may have undone a write that failed
		d.refute(d.needlessCut(), fmt.Sprintf("accepts a request that ends at %d", m.Match))
	}
}

// isAskedFor reports whether the last request of s has no answer yet, and reaches an index.
func (s *server) isAskedFor(index uint64) bool {
	return s.request.LogIndex+s.request.Entries >= index
}

// followRefusal takes a follower's no. If it has not acknowledged the removed entries, it has undone a write that failed.
func (d *decoder) followRefusal() {
	if copied := &d.s.copied; copied.isCut() && !d.s.hasFrom(copied.term, copied.end) {
		d.forgetCopy()
	}
}

// compactCopy takes a Snapshot up to an index. That explains no cut if it holds only entries which its server has committed and kept.
func (d *decoder) compactCopy(reach uint64) {
	if copied := &d.s.copied; reach > d.s.highestCommit || copied.isCut() && reach >= copied.cutFrom {
		d.forgetCopy()
	}
}

// forgetCopy drops what is known of the log, and any doubt about it. A snapshot may replace that log, and a stop or a crash may tear its last write.
func (d *decoder) forgetCopy() {
	d.excuseCut()
	d.s.copied = leadersCopy{}
}

// excuseCut settles that doubt.
func (d *decoder) excuseCut() {
	if d.s.copied.isCut() {
		conventions.Settle(&d.c.Recording, d.needlessCut())
		d.s.copied.cutFrom = 0
	}
}

// needlessCut names that doubt.
func (d *decoder) needlessCut() string {
	return d.ownAction(fmt.Sprint("Truncate in term ", d.s.copied.term))
}
