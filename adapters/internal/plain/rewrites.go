package plain

import (
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// An Append that hides the end of its log ends that log. But many followers write each entry of a request that is sent again, each on a line
// of its own. So the Append of an earlier entry removes nothing if the later ones follow before any answer, election or other write.

// heldEntries are those that the leader of a term has brought a follower, and that it must still have.
type heldEntries struct {
	term, end uint64
	written   uint64 // the last one that an Append has had; only a handler has shown the later ones
	next      uint64 // the one that it must write again next; 0 if it owes none
}

// rewritesEntry reports whether the same leader has brought a follower later entries than those of its Append. A list that is written again
// is a whole request, so no more lines follow it.
func (d *decoder) rewritesEntry(entries []spec.Entry) bool {
	s := d.s
	isEarlier := len(entries) > 0 && entries[len(entries)-1].Index < s.end && s.end <= s.held.end
	mayGoOn := isEarlier && (!d.l.has(names.Entries) || entries[0].Index > s.held.written)
	return mayGoOn && s.held.term == d.termOnLine() && d.isAction() && !d.showsLogEnd()
}

// followRewrite takes a follower's Append, and reports whether it leaves the later entries to the lines that follow.
func (d *decoder) followRewrite(entries []spec.Entry) (isUnfinished bool) {
	held := &d.s.held
	switch {
	case held.next == 0:
	case len(entries) == 0 || entries[0].Index != held.next || held.term != d.termOnLine():
		d.endRewrite("goes on with another write")
	case entries[len(entries)-1].Index >= d.s.end:
		conventions.Settle(&d.c.Recording, d.rewrite())
	}
	if !d.rewritesEntry(entries) {
		if len(entries) > 0 {
			end := entries[len(entries)-1].Index
			*held = heldEntries{term: d.termOnLine(), end: end, written: end}
		}
		return false
	}
	last := entries[len(entries)-1].Index
	if held.next == 0 {
		why := fmt.Sprintf(`%s ends its log at entry %d, which it had already, and does not write again up to %d; if it keeps the later entries, add "ownLastIndex" to Append`,
			d.c.NameOf(d.s.id), last, d.s.end)
		d.raise(d.rewrite(), why)
		d.addExcuse(d.rewrite(), conventions.NeedlessCut, "server "+why)
	}
	held.next, held.written = last+1, max(held.written, last)
	return true
}

// holdReceived takes the line of a message, before which the log has had some end. If a handler shows its new end, the lines of those
// entries may still follow.
func (d *decoder) holdReceived(end uint64) {
	switch s := d.s; {
	case s.end == end, d.l.event.Step != names.AppendEntries, s.role == spec.Leader:
	case s.held.term == s.term:
		s.held.end = s.end
	case s.held.next == 0:
		s.held = heldEntries{term: s.term, end: s.end}
	}
}

// endRewrite takes a step that comes before those lines.
func (d *decoder) endRewrite(step string) {
	if held := &d.s.held; held.next != 0 {
		d.refute(d.rewrite(), step)
		held.next = 0
	}
}

// restartRewrite takes a restart with the state c. The crash may have interrupted those lines, and taken the entries that it has not acknowledged.
func (d *decoder) restartRewrite(c spec.State) {
	s := d.s
	if s.held.next = 0; !has(&c, spec.HasLastIndex) && !s.hasFrom(s.held.term, s.end) {
		s.held = heldEntries{}
	}
}

// rewrite names that doubt.
func (d *decoder) rewrite() string {
	return d.ownAction(fmt.Sprint("rewrite in term ", d.s.held.term))
}
