package plain

import (
	"slices"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// The paper counts entries from 1. A program may count each family of positions in its own way, which only some values show:
// an entry 0, or a position -1.

// shiftOf has the convention that says how the values of a key differ from the paper's.
var shiftOf = [names.NumKeys]conventions.Convention{
	names.Index: conventions.IndexesFromZero, names.FirstIndex: conventions.IndexesFromZero, names.SnapshotIndex: conventions.IndexesFromZero,

	names.LastIndex: conventions.EndsFromZero, names.OwnLastIndex: conventions.EndsFromZero, names.OfferedIndex: conventions.EndsFromZero,
	names.PrevIndex: conventions.EndsFromZero, names.Match: conventions.EndsFromZero,

	names.Commit: conventions.CommitsFromZero, names.NewCommit: conventions.CommitsFromZero,
	names.LeaderCommit: conventions.CommitsFromZero, names.Applied: conventions.CommitsFromZero,

	names.Length: conventions.DummyEntry,
}

// position returns a position on the current line, as the paper counts.
func (d *decoder) position(k names.Key) uint64 {
	switch {
	case d.l.negative[k]:
		return 0
	case k == names.EndOffset: // it is exclusive, and counted from 0
		return d.l.number[k]
	}
	return d.count(shiftOf[k], d.l.number[k])
}

// count converts a position. Once one above 0 has been read as the paper's, it is too late for another way of counting.
func (d *decoder) count(shift conventions.Convention, position uint64) uint64 {
	if position > 0 && !d.c.Conventions.Knows(shift) {
		d.learn(shift, false)
	}
	switch {
	case !d.holds(shift):
		return position
	case shift == conventions.DummyEntry:
		return max(position, 1) - 1
	}
	return position + 1
}

var stepsOfOneEntry = []names.Step{names.ClientRequest, names.Append, names.Apply}

// learnNumbering looks for the values that only another way of counting has.
func (d *decoder) learnNumbering() {
	l, step := d.l, d.l.event.Step
	if step.Topic() == names.KRaftMessage && !d.holds(conventions.Fetches) {
		d.learn(conventions.Fetches, true)
		d.learn(conventions.CommitsFromZero, false)   // a high watermark is exclusive, and -1 if it is unknown
		d.learn(conventions.AppliesEveryEntry, false) // control records are not applied
		d.suppose(conventions.IndexesFromZero, true)
	}
	d.dropIndexOfRefusal()
	if l.isZero(names.Index) && slices.Contains(stepsOfOneEntry, step) && l.result != spec.Fails {
		d.countsFromZero(conventions.IndexesFromZero)
	}
	if l.hasNegative(names.LastIndex, names.OwnLastIndex, names.OfferedIndex, names.PrevIndex) {
		d.countsFromZero(conventions.EndsFromZero)
		d.countsFromZero(conventions.IndexesFromZero)
	}
	if !d.holds(conventions.Fetches) {
		d.learnCommitNumbering()
	}
	if l.has(names.Length) {
		d.suppose(conventions.DummyEntry, d.lengthHasDummy())
	}
	if l.has(names.Log) && l.hasWholeState() && d.holds(conventions.CommitsFromZero) && d.mayEndsCountFromZero() {
		d.suppose(conventions.EndsFromZero, true)
	}
	if d.showsSnapshot() {
		if l.number[names.SnapshotIndex] == 0 {
			d.countsFromZero(conventions.IndexesFromZero)
		}
		d.learn(conventions.Compaction, true)
	}
}

// mayEndsCountFromZero is for a whole state whose commit index does. Requests count as the log does. If no line has shown that, so does the
// first matchIndex that reaches a leader, if it is one below the length of its sender's log.
func (d *decoder) mayEndsCountFromZero() bool {
	l := d.l
	isAnswer := l.has(names.Match) && !l.negative[names.Match] && l.role == spec.Leader
	return d.holds(conventions.IndexesFromZero) || isAnswer && l.number[names.Match]+1 == d.named(names.From).end
}

func (d *decoder) learnCommitNumbering() {
	l := d.l
	if l.hasNegative(names.Commit, names.NewCommit, names.LeaderCommit) {
		d.countsFromZero(conventions.CommitsFromZero)
	}
	commitsEntry0 := l.event.Step == names.AdvanceCommit && l.isZero(l.keyOfCommit())
	if commitsEntry0 && d.holds(conventions.IndexesFromZero) {
		d.suppose(conventions.CommitsFromZero, true)
	}
}

// lengthHasDummy reports whether the first length in a trace is one too many.
func (d *decoder) lengthHasDummy() bool {
	l, length := d.l, d.l.number[names.Length]
	if l.event.Step == names.ClientRequest && l.has(names.Index) {
		return length == l.number[names.Index]+1 && !d.holds(conventions.IndexesFromZero)
	}
	const firstElection = 2 // at the latest
	mayHaveEntries := d.c.elected || l.role == spec.Leader || l.event.Step == names.BecomeLeader || l.event.Step.Topic() == names.OfLog ||
		l.number[names.Match] > 0
	return length == 1 && !mayHaveEntries && l.number[l.first(names.OwnTerm, names.Term)] <= firstElection
}

func (l *line) isZero(k names.Key) bool { return l.has(k) && l.number[k] == 0 && !l.negative[k] }

func (l *line) hasNegative(keys ...names.Key) bool {
	return l.hasMinusOne && slices.ContainsFunc(keys, func(k names.Key) bool { return l.negative[k] })
}

// countsFromZero takes a sign that a family of positions is counted from 0. It asks if earlier lines were read otherwise.
func (d *decoder) countsFromZero(shift conventions.Convention) {
	d.suppose(shift, true)
	if !d.holds(shift) && !d.c.Conventions.States(shift) {
		d.ask("firstIndex", "this line suggests that the log counts from 0, and earlier ones did not. If it does", "firstIndex: 0")
	}
}

// counter tests whether the key for an index only numbers the lines.
type counter struct {
	lines     uint64 // so far
	last      uint64 // the index on the last one
	others    uint64 // how many of them were about no entry
	disproved bool   // a line had no index, or none above the last
}

// dropCounter forgets an index that has risen on every line so far, including lines that are about no entry.
func (d *decoder) dropCounter() {
	l, n := d.l, &d.counter
	if n.disproved || l.header != "" || l.stated[names.Index] {
		return
	}
	index := l.number[names.Index]
	if n.disproved = !l.has(names.Index) || n.lines > 0 && index <= n.last; n.disproved {
		return
	}
	n.lines, n.last = n.lines+1, index
	if l.event.Step.Topic() != names.OfLog {
		n.others++
	}
	l.present[names.Index] = !n.countsLines()
}

func (n *counter) countsLines() bool {
	const enough = 2 // one line that is about no entry may show the end of an empty log
	return !n.disproved && n.others >= enough
}

// showsSnapshot reports whether the line has one. If commits count from 0, index 0 with a term is the first entry.
func (d *decoder) showsSnapshot() bool {
	l := d.l
	endsAtZero := l.number[names.SnapshotTerm] > 0 && l.isZero(names.SnapshotIndex) && d.holds(conventions.CommitsFromZero) && !d.c.Epochs
	return l.number[names.SnapshotIndex] > 0 || endsAtZero
}
