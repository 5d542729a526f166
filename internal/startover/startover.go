// Package startover recognises the next test in a log by its steps, since many test runners print nothing between two. The cluster is
// then back at its first election, and nobody goes on from the old state. After a fault of one server, the others keep their terms.
package startover

import "github.com/tracecheck/tracecheck/spec"

// latestFirstTerm is that of the first election in a library that bootstraps in term 1. A log that begins later is an excerpt.
const latestFirstTerm = 2

// Elections is what the steps of one group have shown of its terms.
type Elections struct {
	first, won uint64   // the terms of the first election and of the highest win; 0 until there is one
	hasMovedOn bool     // a later term than that of the first win has had a leader
	active     spec.Set // the servers that have reached the first term
	emptied    spec.Set // those that have started below it since the last win

	again uint64   // the highest term of a campaign since the first election has begun again; 0 unless it has
	back  spec.Set // the servers that have campaigned since
}

// Take takes the next step with a term, and whether its server leads. It reports whether the step shows that the whole cluster has started over.
func (e *Elections) Take(kind spec.Kind, self spec.ID, term uint64, leads bool) (startsOver bool) {
	campaigns, wins := kind == spec.Timeout, kind == spec.BecomeLeader
	switch {
	case campaigns, wins:
		e.elect(self, term, campaigns)
	case kind == spec.Restart && term < e.first:
		e.emptied.Add(self)
	case term > e.again, leads: // it goes on from the old state
		e.again = 0
	}
	if term >= max(e.first, 1) {
		e.active.Add(self)
	}
	areAllBack := e.back.Len() >= max(e.active.Len(), 2)
	startsOver = e.again != 0 && (wins || areAllBack) && !e.onlySomeRestarted()
	if wins {
		e.hasMovedOn = e.hasMovedOn || e.won != 0 && term > e.won
		e.won, e.again, e.emptied = max(e.won, term), 0, spec.Set{}
	}
	return startsOver
}

// elect takes a campaign or a win.
func (e *Elections) elect(self spec.ID, term uint64, campaigns bool) {
	if e.first == 0 {
		e.first = term
	}
	isFirst := term <= e.first && e.first <= latestFirstTerm
	// A server that has missed the first election may hold it late. If it wins too, that is a split brain.
	goesBack := e.hasMovedOn || campaigns && e.active.Has(self) || e.emptied.Has(self)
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
func (e *Elections) onlySomeRestarted() bool {
	return 0 < e.emptied.Len() && e.emptied.Len() < min(max(e.active.Len(), 2), 3)
}
