package rows

import (
	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/spec"
)

// Many test runners print nothing between two tests. This file recognises the next test by its steps: the cluster is back at its first
// election, and nobody goes on from the old state. A fault of one server looks different, since the others keep their terms.

// latestFirstTerm is that of the first election in a library that bootstraps in term 1. A log that begins later is an excerpt.
const latestFirstTerm = 2

// elections is what the steps of one group have shown of its terms.
type elections struct {
	first, won uint64   // the terms of the first election and of the highest win; 0 until there is one
	active     spec.Set // the servers that have reached the first term
	emptied    spec.Set // those that have started below it since the last win

	again uint64   // the highest term of a campaign since the first election has begun again; 0 unless it has
	back  spec.Set // the servers that have campaigned since
}

// startsOver takes the next step with a term, and reports whether it shows that the whole cluster has started over.
func (e *elections) startsOver(step *row, self spec.ID, term uint64) bool {
	campaigns, wins := step.kind == spec.Timeout, step.kind == spec.BecomeLeader
	switch {
	case campaigns, wins:
		e.elect(self, term, campaigns)
	case step.kind == spec.Restart && term < e.first:
		e.emptied.Add(self)
	case term > e.again, step.role == spec.Leader: // it goes on from the old state
		e.again = 0
	}
	if term >= max(e.first, 1) {
		e.active.Add(self)
	}
	areAllBack := e.back.Len() >= max(e.active.Len(), 2)
	isOver := e.again != 0 && (wins || areAllBack) && !e.onlySomeRestarted()
	if wins {
		e.won, e.again, e.emptied = max(e.won, term), 0, spec.Set{}
	}
	return isOver
}

// elect takes a campaign or a win.
func (e *elections) elect(self spec.ID, term uint64, campaigns bool) {
	if e.first == 0 {
		e.first = term
	}
	isFirst := term <= e.first && e.first <= latestFirstTerm
	// A server that has missed the first election may hold it late. If it wins too, that is a split brain.
	goesBack := term < e.won || campaigns && e.active.Has(self) || e.emptied.Len() > 0
	switch {
	case e.again == 0 && e.won != 0 && isFirst && goesBack:
		e.again, e.back = term, spec.SetOf(self)
	case e.again != 0 && term <= e.again+1:
		e.again = max(e.again, term)
		e.back.Add(self)
	default:
		e.again = 0
	}
}

// onlySomeRestarted reports whether the log shows empty starts, and too few for a new cluster. That may be smaller than the old one.
func (e *elections) onlySomeRestarted() bool {
	return 0 < e.emptied.Len() && e.emptied.Len() < min(max(e.active.Len(), 2), 3)
}

// watchForNextTest doubts that the lines of a group are one run, if it starts over where nothing would show the start of a test.
func (r *Reader) watchForNextTest(t Trace, step *translation) {
	isDivided := r.progress.isStated || r.runner.isKnown && !r.runner.hasEnded
	if isDivided || r.IsMember || !step.has(currentTerm) && step.row.kind != spec.Restart {
		return
	}
	index := step.group.Index
	if r.elections[index] == nil {
		r.elections = lists.With(r.elections, index, new(elections))
	}
	if r.elections[index].startsOver(step.row, step.self, step.number[currentTerm]) {
		t.Groups.Rows.Mixed = lists.With(t.Groups.Rows.Mixed, index, ranInTurn)
	}
}
