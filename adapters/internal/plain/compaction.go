package plain

import (
	"fmt"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// Once a server has a snapshot, the list of its log may begin anywhere up to that. This file finds the index at which it begins.

// baseOfLog returns the index before the first entry of the log on a line, and whether that is known.
func (d *decoder) baseOfLog() (base uint64, isKnown bool) {
	switch {
	case !d.l.has(names.Log), !d.holds(conventions.Compaction):
		return 0, true
	case !d.l.has(names.SnapshotIndex):
		return 0, d.needsNoSnapshotIndex()
	case d.c.Conventions.Denies(conventions.LogAfterSnapshot), d.l.has(names.MessageTerm) && d.l.mayOfferSnapshot(d.l.paths[names.SnapshotIndex]):
		return 0, false
	case !d.showsSnapshot():
		return 0, true
	}
	return d.position(names.SnapshotIndex), true
}

// needsNoSnapshotIndex reports whether the list in a whole state shows its own place, although some server has a snapshot. It needs indexes, or its
// last index beside it, or a whole run without a snapshot of this server. A list that ends too early suggests one that has no line.
func (d *decoder) needsNoSnapshotIndex() bool {
	l, s := d.l, d.s
	if !d.isRecorded() {
		return false
	}
	end, isPlaced := l.lengthOfList(), d.c.WholeRun && d.c.isReadFromStart && !s.hasCompacted
	switch {
	case gjson.Get(l.text(names.Log), "0.index").Exists():
		end, isPlaced = l.highestEnd(), true
	case l.has(names.OwnLastIndex):
		isPlaced = end == d.position(names.OwnLastIndex)
	}
	return isPlaced && end >= max(l.number[names.Commit], l.number[names.Applied], s.lastSnapshot)
}

func (l *line) lengthOfList() uint64 { return gjson.Get(l.text(names.Log), "#").Uint() }

// skipList takes a list whose place is unknown. Wherever it begins, it and the server's last Snapshot must cover the committed entries.
func (d *decoder) skipList() {
	s := d.s
	s.hasCompacted = true
	knowsSnapshot := s.lastSnapshot != 0 && s.writes.snapshotIn == 0 && d.l.event.Step == names.Restart
	if knowsSnapshot && s.lastSnapshot+d.l.lengthOfList() < s.commit {
		d.raise("lost entry", fmt.Sprintf(`%s restarts with a log that is too short for its snapshot up to %d and its committed entries up to %d; add "snapshotIndex" to check it`,
			d.c.NameOf(s.id), s.lastSnapshot, s.commit))
	}
}

// guessLogAfterSnapshot takes a list without indexes to begin after its snapshot. That is sure if a server's first snapshot leaves the end where it was.
func (d *decoder) guessLogAfterSnapshot(base uint64, length int) {
	was := d.s.log
	if isFirst := len(was) > 0 && was[0].Index == 1; isFirst && (d.isRecorded() || d.isAction()) && base+uint64(length) == uint64(len(was)) {
		d.suppose(conventions.LogAfterSnapshot, true)
	}
	if length > 0 && !d.holds(conventions.LogAfterSnapshot) {
		d.guess(conventions.LogAfterSnapshot.Guess())
	}
}

// mayHaveCompacted reports whether a snapshot that no line shows would explain why a log has become shorter than its commit index.
func mayHaveCompacted(was, log []spec.Entry, commit uint64) bool {
	keepsFirst := len(log) > 0 && len(was) > 0 && log[0].HasHash && log[0] == was[0]
	endsBeforeCommit := len(log) == 0 && commit > 0 || len(log) > 0 && log[len(log)-1].Index < commit
	return endsBeforeCommit && len(log) < len(was) && !keepsFirst
}
