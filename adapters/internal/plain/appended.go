package plain

import (
	"cmp"
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// If followers log their writes, a yes to a new command needs an Append. The machine would let the request itself write it.

// appended is how far the writes of a follower may have reached.
type appended struct {
	last  spec.Entry // of the latest Append that has listed any
	reach spec.Entry // it has no later entry from a leader; the index is [spec.Any] if a line has hidden it
	owed  spec.Entry // the first one beyond that which it has acknowledged; otherwise zero
}

func (a *appended) mayHave(e spec.Entry) bool {
	return cmp.Or(cmp.Compare(a.reach.Term, e.Term), cmp.Compare(a.reach.Index, e.Index)) >= 0
}

// noteAppended takes a follower's write. entries is nil if its line does not list them.
func (d *decoder) noteAppended(entries []spec.Entry) {
	a := &d.s.appended
	reach := spec.Entry{Index: spec.Any, Term: max(d.shared().highestTerm, d.s.heard, d.termOnLine())}
	if len(entries) > 0 {
		a.last = entries[len(entries)-1]
		reach.Term = max(reach.Term, a.last.Term)
		if showsLast := d.l.has(names.Entries) || d.l.hasCommand(); showsLast { // a bare index may only begin a batch
			reach.Index = cmp.Or(a.last.Index, spec.Any)
		}
	}
	d.noteReach(reach)
}

// noteReach takes an entry that the log of the current server may have.
func (d *decoder) noteReach(reach spec.Entry) {
	a := &d.s.appended
	if !a.mayHave(reach) {
		a.reach = reach
	}
	if a.owed.Index != 0 && a.mayHave(a.owed) { // the line of the write was late, or a crash has lost it
		conventions.Settle(&d.c.Recording, d.ownAction(unwrittenYes))
		a.owed = spec.Entry{}
	}
}

const unwrittenYes = "unwritten yes"

// testAppended doubts a follower's yes m, if that ends at a command which its leader has created, and which no write has reached.
func (d *decoder) testAppended(m spec.Message, leader *server) {
	a, e := &d.s.appended, *leader.createdNear(m.Match)
	isNewCommand := m.Match != 0 && e.Index == m.Match && e.Term == m.Term && e.Kind == spec.Command
	if !isNewCommand || a.mayHave(e) || a.owed.Index != 0 {
		return
	}
	if d.l.event.Response && d.isAction() && d.holds(conventions.Writes) && !d.showsLogEnd() { // otherwise the rules judge that log
		a.owed = e
		d.raise(d.ownAction(unwrittenYes), fmt.Sprintf("%s acknowledges entry %d, and no Append writes it", d.c.NameOf(d.s.id), e.Index))
	}
}
