package plain

import (
	"cmp"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// Without a line, a server may load a snapshot that it has received, or that it has had at a restart. Only its next Apply then shows that.

// noteOfferedSnapshot takes the arrival of a snapshot. If the line lacks its end, that is at most the end of the sender's last one.
func (d *decoder) noteOfferedSnapshot() {
	w := &d.s.writes
	if k := d.l.first(names.SnapshotIndex, names.Index); k != names.NoKey {
		w.offeredEnd = max(w.offeredEnd, d.position(k))
		return
	}
	sender := d.named(names.From)
	w.offeredUpTo = cmp.Or(max(sender.lastSnapshot, sender.recorded.snapshot.Index), spec.Any)
}

// loadBeforeApply adds that load, if the line applies entries up to an index, and the first of them lies beyond the snapshot.
func (d *decoder) loadBeforeApply(last uint64) {
	l, s := d.l, d.s
	first := last - min(last, max(l.countOfEntries(), 1)) + 1
	if l.has(names.FirstIndex) && !l.mayShowStartOfLog() {
		first = d.position(names.FirstIndex)
	}
	if first <= s.lastApply+1 || !d.isAction() {
		return
	}
	end := min(s.writes.offeredUpTo, first-1)
	if s.writes.offeredEnd < first {
		end = max(end, s.writes.offeredEnd)
	}
	if end > s.lastApply {
		d.add(spec.Observe).After = spec.State{Has: spec.HasApplied, AppliedIndex: end}
		s.lastApply, s.writes.offeredUpTo = end, 0
	}
}
