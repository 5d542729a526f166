package plain

import (
	"cmp"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// The action Apply takes one entry. But many programs write one line for all that they have applied at a time, which must not read as a skip.

// takeIndexOfList gives a line that only lists its entries the index of the last one, if they are in order.
func (l *line) takeIndexOfList() {
	indexes := gjson.Get(l.text(names.Entries), "#.index").Array()
	isInOrder := slices.IsSortedFunc(indexes, func(a, b gjson.Result) int { return cmp.Compare(a.Num, b.Num) })
	if n := len(indexes); n > 0 && isInOrder && indexes[n-1].Type == gjson.Number && !l.hasAny(names.Index, names.Applied) {
		l.setNumber(names.Index, indexes[n-1].Uint())
	}
}

// dropLoggersOp forgets a lone "op" on the line of an Apply that names no single entry. Loggers use that key too, and a batch has no one command.
func (d *decoder) dropLoggersOp() {
	l := d.l
	if l.paths[names.Command] != "op" || l.stated[names.Command] || l.hasAny(names.Subject, names.Value) {
		return
	}
	hasRange := !l.mayShowStartOfLog() && l.number[names.FirstIndex] < l.number[names.Index]
	countsBatch := d.position(names.Index) == d.s.lastApply+l.countOfEntries() && (l.number[names.Count] > 1 || l.has(names.Entries))
	repeatsAction := strings.EqualFold(strings.Trim(l.text(names.Command), `"`), l.title)
	mayBeCommand := !hasRange && !countsBatch && !repeatsAction
	hasOtherKeyInLog := (!l.has(names.Index) || l.hasAny(names.FirstIndex, names.Count)) && gjson.Get(l.text(names.Log), "0.command").Exists()
	switch {
	case mayBeCommand && (!hasOtherKeyInLog || strings.Contains(l.text(names.Log), l.text(names.Command))):
		return
	case mayBeCommand:
		d.raise("applied op", d.c.NameOf(d.s.id)+` applies an "op" that its log lacks; if that is no command, call it "_op"`)
	}
	l.setText(names.Command, "")
	l.present[names.Command] = false
}

// followApplyWithoutIndex adds the entries before an index, if the last Apply of the server has had none, and may have been theirs.
func (d *decoder) followApplyWithoutIndex(index uint64) {
	s := d.s
	if s.mayHaveApplied == 0 {
		return
	}
	first, _ := d.firstApplied(index)
	if reached := min(s.mayHaveApplied, max(first, 1)-1); reached > s.lastApply && s.lastApply > 0 { // a first one may be anywhere
		s.lastApply = reached
		d.add(spec.Observe).After = spec.State{Has: spec.HasApplied, AppliedIndex: reached}
	}
	s.mayHaveApplied = 0
}

// isBatch reports whether the line of an Apply says which entries precede its index.
func (l *line) isBatch() bool { return l.hasAny(names.FirstIndex, names.Count, names.Entries) }

// firstApplied returns where the line of an Apply begins, if it ends at the index last, and whether it says so. A count may leave out no-ops.
func (d *decoder) firstApplied(last uint64) (first uint64, isStated bool) {
	if d.l.has(names.FirstIndex) {
		return d.position(names.FirstIndex), true
	}
	if d.l.has(names.Entries) {
		if listed := d.list(names.Entries); len(listed) > 0 && listed[0].Index != 0 {
			return listed[0].Index, true
		}
	}
	return last - min(last, max(d.l.countOfEntries(), 1)-1), false
}

// mayBeBatch reports whether a line may apply several entries, since it skips some committed ones before the index last.
func (d *decoder) mayBeBatch(last uint64) bool {
	l, s := d.l, d.s
	commit := max(d.ownCommit(), s.commit)
	switch {
	case l.showsCommit():
	case l.hasAny(names.FirstIndex, names.Count, names.Entries), !l.has(names.Index): // it shows its batch, and a follower's commit needs no line
		commit = max(commit, d.shared().committed)
	default:
		commit = max(commit, s.told.allowed)
	}
	skipsCommitted := last > s.lastApply+1 && last <= commit
	return skipsCommitted && (d.isLabelled() || d.isAction()) && !d.appliesOnly(last)
}

// appliesOnly reports whether a line says that it applies just the entry at an index.
func (d *decoder) appliesOnly(index uint64) bool {
	l := d.l
	if l.has(names.FirstIndex) {
		return l.hasCommand() || d.position(names.FirstIndex) == index
	}
	return l.hasCommand() || l.countOfEntries() == 1 && l.has(names.Index) // lastApplied may also have passed a no-op
}

// countOfEntries returns how many entries a line lists or counts.
func (l *line) countOfEntries() uint64 {
	return max(l.number[names.Count], gjson.Get(l.text(names.Entries), "#").Uint())
}

// batchOfOne returns the entry at an index, and whether the line applies it as a list of one.
func (d *decoder) batchOfOne(index uint64) (spec.Entry, bool) {
	if !d.l.has(names.Entries) || d.l.hasCommand() || !d.isAction() {
		return spec.Entry{}, false
	}
	entries := d.list(names.Entries)
	if len(entries) != 1 {
		return spec.Entry{}, false
	}
	return entries[0], cmp.Or(entries[0].Index, index) == index
}

// appliesBatch adds the entries that such a line with the state c applies, and reports whether it shows that they are a batch.
func (d *decoder) appliesBatch(c spec.State, last uint64) bool {
	l, s := d.l, d.s
	switch entries := d.appliedEntries(last); {
	case entries != nil:
		items := gjson.Parse(l.text(names.Entries)).Array()
		for i, e := range entries {
			if e.HasHash {
				d.doubtAppliedZeros(&e, items[i].Raw)
			}
			a := d.add(spec.Apply)
			a.After.Has, a.After.CommitIndex = c.Has&spec.HasCommit, c.CommitIndex
			a.Index, a.Term, a.Entries, a.HashedApart = e.Index, e.Term, append(a.Entries, e), true // it may write commands in its own way
		}
	case l.has(names.Index), l.hasAny(names.EntryTerm, names.FirstIndex, names.Count, names.Entries) && !d.isLabelled():
		return false
	default: // lastApplied may rise by several entries, as between two states
	}
	if term := l.number[names.EntryTerm]; term != 0 && l.has(names.Index) && !l.has(names.Entries) {
		d.add(spec.Observe).After = spec.State{Has: spec.HasApplied, AppliedIndex: last - 1}
		return false // that is the term of its last entry
	}
	s.lastApply = last
	d.add(spec.Observe).After = spec.State{Has: spec.HasApplied, AppliedIndex: last}
	return true
}

// appliedEntries returns the entries that a line applies up to the index last, or only the first, or nil if it does not say where they
// begin. A list or a count that includes applied entries may describe the whole log.
func (d *decoder) appliedEntries(last uint64) (entries []spec.Entry) {
	l, applied := d.l, d.s.lastApply
	first, count := d.position(names.FirstIndex), l.number[names.Count]
	if l.has(names.Entries) {
		entries = d.list(names.Entries)
		count = uint64(len(entries))
	}
	switch {
	case count > last-applied:
		return nil
	case len(entries) > 0 && entries[0].Index != 0:
		return entries
	case !l.has(names.FirstIndex) && count == last-applied:
		first = applied + 1
	case first <= applied, first >= last:
		return nil
	}
	if len(entries) == 0 || first+count-1 != last {
		return []spec.Entry{{Index: first}}
	}
	number(entries, first)
	return entries
}
