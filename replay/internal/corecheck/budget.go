package corecheck

import "github.com/tracecheck/tracecheck/internal/prose"

// Budget is how many states and new entries a second opinion may take in all groups of a trace.
// So its answer does not depend on the clock.
type Budget struct{ Limit, spent uint64 }

func (b *Budget) whySpent() string {
	return "it has used up its budget of " + prose.Thousands(b.Limit) + " states and entries"
}

// spend reports whether the budget covers some more states and entries. A nil one covers any.
func (b *Budget) spend(n uint64) bool {
	if b == nil {
		return true
	}
	b.spent += n
	return b.spent <= b.Limit
}

// spareWork returns how much work a group may take beyond that for its steps.
func (b *Budget) spareWork() uint64 {
	if b == nil {
		return maxWork
	}
	return 0
}
