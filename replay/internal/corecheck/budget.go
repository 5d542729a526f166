package corecheck

import "github.com/tracecheck/tracecheck/internal/prose"

// Budget is what a second opinion has spent on all groups of a trace. It counts steps, so the answer does not depend on the clock.
type Budget struct{ spent uint64 }

// budgetOfTrace is how many states and new entries a second opinion takes.
const budgetOfTrace = 20_000

var budgetIsSpent = "it has used up its budget of " + prose.Plural(budgetOfTrace, "state") + " and entries"

// spend reports whether the budget covers some more states and entries. A nil one covers any.
func (b *Budget) spend(n uint64) bool {
	if b == nil {
		return true
	}
	b.spent += n
	return b.spent <= budgetOfTrace
}

// spareWork returns how much work a group may take beyond that for its steps.
func (b *Budget) spareWork() uint64 {
	if b == nil {
		return maxWork
	}
	return 0
}
