package replay

import (
	"fmt"

	"github.com/tracecheck/tracecheck/invariants"
	"github.com/tracecheck/tracecheck/spec"
)

// This file adds up how often each rule was verified in a group, and how often it was only assumed for lack of values.

// tally returns how often a rule was decided in one group.
func (t *trial) tally(r *spec.Rule) spec.Tally {
	n := t.machineTally(r)
	if t.messageCheck == nil {
		return n
	}
	ofCalls := t.callTally(r)
	// States and calls show the same steps. If either has decided them all, it does not matter what the other had to assume.
	decidedEachStep := func(n spec.Tally) bool { return n.Verified > 0 && n.Assumed == 0 }
	if t.hasStepsAndCalls && (decidedEachStep(n) || decidedEachStep(ofCalls)) {
		n.Assumed, ofCalls.Assumed = 0, 0
	}
	n.Verified += ofCalls.Verified
	n.Assumed += ofCalls.Assumed
	return n
}

// machineTally is [trial.tally] without the message check.
func (t *trial) machineTally(r *spec.Rule) spec.Tally {
	first := &t.first
	if n, ok := t.lines.tally(r); ok {
		return n
	}
	if !r.Invariant() {
		n, _ := first.Decided(r)
		return n
	}
	for k, inv := range invariants.All {
		if &inv.Rule == r {
			n := first.tallies[k]
			if inv.Held != nil {
				n.Verified += inv.Held(first.Book)
			}
			return n
		}
	}
	panic(fmt.Sprintf("replay: rule %s has no tally", r.ID))
}
