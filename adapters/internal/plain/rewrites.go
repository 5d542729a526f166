package plain

import (
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// An Append that hides the end of its log ends that log. But many followers write each entry of a request that is sent again, each on a line
// of its own. So the Append of an earlier entry removes nothing if the later ones follow before its answer, its next election and any other write.

// rewritesEntry reports whether a follower's Append has one entry, and the same leader has brought it later ones.
func (d *decoder) rewritesEntry(entries []spec.Entry) bool {
	copied := &d.s.copied
	if len(entries) != 1 || entries[0].Index >= copied.end || copied.isCut { // after a Truncate, they are gone
		return false
	}
	return copied.term == d.termOnLine() && d.s.end == copied.end && d.isAction() && !d.l.has(names.Entries) && !d.showsLogEnd()
}

// followRewrite takes a follower's Append, and reports whether it leaves the later entries to the lines that follow.
func (d *decoder) followRewrite(entries []spec.Entry) (isUnfinished bool) {
	copied := &d.s.copied
	switch {
	case copied.nextRewritten == 0:
	case len(entries) == 0 || entries[0].Index != copied.nextRewritten || copied.term != d.termOnLine():
		d.endRewrite("goes on with another write")
	case entries[len(entries)-1].Index >= copied.end:
		conventions.Settle(&d.c.Recording, d.rewrite())
		copied.nextRewritten = 0
	}
	if !d.rewritesEntry(entries) {
		return false
	}
	if copied.nextRewritten == 0 {
		why := fmt.Sprintf(`%s ends its log at entry %d, which it had already, and does not write again up to %d; if it keeps the later entries, add "ownLastIndex" to Append`,
			d.c.NameOf(d.s.id), entries[0].Index, copied.end)
		d.raise(d.rewrite(), why)
		d.addExcuse(d.rewrite(), conventions.NeedlessCut, "server "+why)
	}
	copied.nextRewritten = entries[0].Index + 1
	return true
}

// endRewrite takes a step that comes before those lines.
func (d *decoder) endRewrite(step string) {
	if copied := &d.s.copied; copied.nextRewritten != 0 {
		d.refute(d.rewrite(), step)
		copied.nextRewritten = 0
	}
}

// rewrite names that doubt.
func (d *decoder) rewrite() string {
	return d.ownAction(fmt.Sprint("rewrite in term ", d.s.copied.term))
}
