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
	overwrites bool   // its first Append began within its old log, so the line of that truncation may follow
	isCut      bool   // it has removed some of those entries, and has not written all of them again
}

// followCopy takes the entries on a follower's Append in a term.
func (d *decoder) followCopy(term uint64, entries []spec.Entry) {
	copied := &d.s.copied
	if len(entries) == 0 || !d.isAction() {
		return
	}
	if copied.term != term {
		*copied = leadersCopy{term: term, overwrites: entries[0].Index <= d.s.end}
	}
	if last := entries[len(entries)-1].Index; last >= copied.end {
		d.excuseCut()
		copied.end = last
	}
}

// testConflict doubts a Truncate in a term, from an index on, if that removes entries of its leader.
func (d *decoder) testConflict(term, from uint64) {
	copied := &d.s.copied
	mayHaveNewLeader := d.shared().highestTerm > term // the line may precede the change of its term
	if copied.isCut {
		return
	}
	if copied.term != term || copied.overwrites || mayHaveNewLeader {
		*copied = leadersCopy{term: term}
	}
	if from > copied.end {
		return
	}
	copied.isCut = true
	name := d.c.NameOf(d.s.id)
	d.raise(d.needlessCut(), fmt.Sprintf("%s removes entry %d, which matches the log of its leader, and does not write it again", name, copied.end))
	d.addExcuse(d.needlessCut(), conventions.NeedlessCut,
		fmt.Sprintf("server %s removed entries from %d on; its log matched that of the leader of term %d up to %d", name, from, term, copied.end))
}

// refuteCut takes a follower's yes m. If that ends its request below the removed entries, they have not come back.
func (d *decoder) refuteCut(m spec.Message) {
	copied := d.s.copied
	wasAcknowledged := d.s.hasFrom(m.Term, copied.end) // otherwise it may have undone a write that failed
	if copied.isCut && wasAcknowledged && m.Term == copied.term && m.Has&spec.MsgMatch != 0 && m.Match < copied.end {
		d.refute(d.needlessCut(), fmt.Sprintf("accepts a request that ends at %d", m.Match))
	}
}

// forgetCopy takes a snapshot or a restart. The one may replace the log, and the other may have torn its last write.
func (d *decoder) forgetCopy() {
	d.excuseCut()
	d.s.copied = leadersCopy{}
}

// excuseCut settles that doubt.
func (d *decoder) excuseCut() {
	if d.s.copied.isCut {
		conventions.Settle(&d.c.Recording, d.needlessCut())
		d.s.copied.isCut = false
	}
}

// needlessCut names that doubt.
func (d *decoder) needlessCut() string {
	return d.ownAction(fmt.Sprint("Truncate in term ", d.s.copied.term))
}
