package plain

import (
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// The action Apply takes one entry. But many programs write one line for all that they have applied at a time, which must not read as a skip.

// appliesBatch adds the entries that a line with the state c applies up to the index last, and reports whether they are a batch.
func (d *decoder) appliesBatch(c spec.State, last uint64) bool {
	l, s := d.l, d.s
	if l.hasCommand() || last <= s.lastApply+1 || !d.isLabelled() && !d.isAction() {
		return false
	}
	switch entries := d.appliedEntries(last); {
	case entries != nil:
		for _, e := range entries {
			a := d.add(spec.Apply)
			a.After.Has, a.After.CommitIndex = c.Has&spec.HasCommit, c.CommitIndex
			a.Index, a.Term, a.Entries = e.Index, e.Term, append(a.Entries, e)
		}
	case l.has(names.Index), last > max(d.position(names.Commit), s.commit):
		return false
	case l.has(names.EntryTerm) && !d.isLabelled(): // otherwise it has only lastApplied, which may rise by several entries, as between two states
		return false
	}
	s.lastApply = last
	d.add(spec.Observe).After = spec.State{Has: spec.HasApplied, AppliedIndex: last}
	return true
}

// appliedEntries returns the entries that a line lists up to the index last, or else the first of them. It returns nil if the line
// does not say where they begin.
func (d *decoder) appliedEntries(last uint64) []spec.Entry {
	first := d.position(names.FirstIndex)
	if d.l.has(names.Entries) {
		entries := d.list(names.Entries)
		n := uint64(len(entries))
		if n == 0 || n > last-d.s.lastApply || d.l.has(names.FirstIndex) && first+n-1 != last { // it may be the whole log
			return nil
		}
		number(entries, last-n+1)
		return entries
	}
	if !d.l.has(names.FirstIndex) {
		first = last + 1 - min(d.l.number[names.Count], last)
	}
	if first <= d.s.lastApply || first >= last { // it may be where the log begins, or its length
		return nil
	}
	return []spec.Entry{{Index: first}}
}

// doubtSkippedApply allows that a label without a command stands for several committed entries, if its index skips some.
func (d *decoder) doubtSkippedApply(index uint64) {
	mayBeBatch := d.isLabelled() && !d.l.namesAction() && !d.l.hasCommand()
	if mayBeBatch && index > d.s.lastApply+1 && index <= d.position(names.Commit) {
		d.doubtEvent()
	}
}
