package plain

import (
	"fmt"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// Once a server has a snapshot, the list of its log may begin anywhere up to that. This file finds the index at which it begins.

// baseOfLog returns the index before the first entry of the log on a line, and whether that is known.
func (d *decoder) baseOfLog() (base uint64, isKnown bool) {
	switch {
	case !d.l.has(names.Log):
		return 0, true
	case !d.holds(conventions.Compaction):
		return 0, d.c.WholeRun || !d.l.listsOnlyTail() && !d.mayBeginWithSnapshot() // the line of its snapshot may be missing
	case !d.l.has(names.SnapshotIndex):
		return 0, d.needsNoSnapshotIndex()
	case d.c.Conventions.Denies(conventions.LogAfterSnapshot), d.l.has(names.MessageTerm) && d.l.mayOfferSnapshot(d.l.paths[names.SnapshotIndex]):
		return 0, false
	case !d.showsSnapshot():
		return 0, true
	}
	return d.position(names.SnapshotIndex), true
}

// listsLog reports whether the line has a list whose place is known.
func (d *decoder) listsLog() bool {
	_, isPlaced := d.baseOfLog()
	return isPlaced && d.l.has(names.Log)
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
	case l.listsIndexes():
		end, isPlaced = l.highestEnd(), true
	case l.has(names.OwnLastIndex):
		isPlaced = end == d.position(names.OwnLastIndex)
	}
	return isPlaced && end >= max(l.number[l.keyOfCommit()], l.number[names.Applied], s.lastSnapshot)
}

// listsOnlyTail reports whether a list without indexes has fewer entries than both the last index and the commit index beside it.
func (l *line) listsOnlyTail() bool {
	return l.has(names.OwnLastIndex) && !l.has(names.SnapshotIndex) && !l.listsIndexes() && l.lengthOfList() < min(l.number[names.OwnLastIndex], l.number[l.keyOfCommit()])
}

// mayBeginWithSnapshot reports whether the first list of a server in an excerpt is empty beside a commit index, and no list since has shown its place.
func (d *decoder) mayBeginWithSnapshot() bool {
	l := d.l
	if d.c.WholeRun || d.s.logText != "" || !d.isRecorded() || l.hasAny(names.SnapshotIndex, names.OwnLastIndex) || l.listsIndexes() {
		return false
	}
	return l.number[l.keyOfCommit()] > 0 && l.recordedTerm() > 0 && (l.lengthOfList() == 0 || d.s.hasCompacted)
}

func (l *line) listsIndexes() bool { return gjson.Get(l.text(names.Log), "0.index").Exists() }

func (l *line) lengthOfList() uint64 { return gjson.Get(l.text(names.Log), "#").Uint() }

// precedesLoad reports whether a follower's Persist has the commit index of another server's snapshot, beside a list without a place. The machine
// could not explain that before the line of the Snapshot.
func (d *decoder) precedesLoad() bool {
	if d.l.event.Step != names.Persist || !d.l.has(names.Log) || d.showsLogEnd() {
		return false
	}
	c := d.localState()
	_, exists := d.recall(subject{kind: snapshotAt, index: c.CommitIndex})
	return exists && c.CommitIndex > d.s.commit && d.mayTakeRequest(c)
}

// followCompaction drops a list that has lost only committed entries at its beginning, before the line of its Snapshot. A program stores
// that list first, and a crash may then take the line.
func (d *decoder) followCompaction() {
	l, s := d.l, d.s
	restarts := l.event.Step == names.Restart && d.holds(conventions.Compaction)
	showsDisk := (l.event.Step == names.Persist || restarts) && l.namesAction()
	mayHideFirstSnapshot := l.has(names.Log) && !l.has(names.SnapshotIndex) && !s.hasCompacted
	if !showsDisk || !mayHideFirstSnapshot {
		return
	}
	length, was := l.lengthOfList(), uint64(len(s.log))
	covered := s.commit
	if d.holds(conventions.Compaction) { // it may load the snapshot of another server
		covered = d.shared().committed
	}
	if length >= was || was-length > covered || !strings.HasSuffix(s.logText, strings.TrimPrefix(l.text(names.Log), "[")) || l.listsIndexes() {
		return
	}
	mayHaveLostEnd := strings.HasPrefix(s.logText, strings.TrimSuffix(l.text(names.Log), "]"))
	if c := d.localState(); mayHaveLostEnd && (restarts || d.isWriting(c) || s.hasLeft(&c)) {
		return
	}
	l.setText(names.Log, "")
	s.hasCompacted = restarts
	d.raise(d.ownAction("Snapshot"), fmt.Sprintf(`the log of %s has lost entries, and no Snapshot follows; if it has one, add "snapshotIndex"`, d.c.NameOf(s.id)))
}

// skipList takes a list whose place is unknown. Wherever it begins, it and the server's last Snapshot must cover what the step has to keep.
func (d *decoder) skipList() {
	s := d.s
	if !d.holds(conventions.Compaction) && d.mayBeginWithSnapshot() {
		d.raise("first list", fmt.Sprintf(`the log of %s ends before its commit index; if it has a snapshot, add "snapshotIndex"`, d.c.NameOf(s.id)))
	}
	s.hasCompacted = true
	knowsSnapshot := s.lastSnapshot != 0 && s.writes.snapshotIn == 0
	if kept := d.mustKeep(); knowsSnapshot && kept > 0 && s.lastSnapshot+d.l.lengthOfList() < kept {
		d.raise("lost entry", fmt.Sprintf(`%s has had entry %d, and its log is too short for that after a snapshot up to %d; add "snapshotIndex" to check it`,
			d.c.NameOf(s.id), kept, s.lastSnapshot))
	}
}

// hidesWrite reports whether a follower's handler shows neither its request, nor where the list of its log ends.
func (d *decoder) hidesWrite() bool {
	return d.l.has(names.Log) && d.l.role == spec.Follower && d.s.request.Type == spec.NoMessage && !d.showsLogEnd()
}

// mustKeep returns the last entry that must survive a Restart, or a server's own Snapshot. For any other step it is 0.
func (d *decoder) mustKeep() uint64 {
	switch s, l := d.s, d.l; {
	case l.event.Step == names.Restart:
		return s.commit
	case l.event.Step != names.Snapshot, !l.has(names.Index), s.lastSnapshot > s.commit, l.text(names.Log) == "":
	case s.role == spec.Leader && s.firstOwn != 0, d.holds(conventions.Writes):
		return s.end
	case s.hasFrom(s.term, s.commit):
		return s.writes.reach
	}
	return 0
}

// guessLogAfterSnapshot takes a list without indexes to begin after its snapshot. That is sure if a server's first snapshot leaves the end where it was.
func (d *decoder) guessLogAfterSnapshot(base uint64, length int) {
	was := d.s.log
	isFirst := len(was) > 0 && was[0].Index == 1
	keepsEnd := base+uint64(length) == uint64(len(was))
	if isFirst && keepsEnd && (d.isRecorded() || d.isAction()) {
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
