package replay

import (
	"fmt"
	"slices"
)

// This file lets the watcher of a live recording see the findings that are still held back, because the line of an RPC may arrive
// late.

// Preview returns the violations that the calls so far would have if the trace ended here, and that are not reported yet because
// the message check waits for late lines. One that a late line could still explain is inconclusive. It changes nothing, so the
// findings are reported again when they are due.
func (c *Checker) Preview() (findings []*Finding) {
	for _, t := range c.trials {
		if t == nil || t.messageCheck == nil || !t.hasCalls() {
			continue
		}
		faults := t.faults // restored below, since the test for repeats adds to them
		t.faults = slices.Clone(faults)
		for _, found := range t.messageCheck.Preview() {
			f := &Finding{Breach: *found.Breach, Term: found.Term, strength: t.strengthOf(&found)}
			if c.hidden[f.Rule] || !c.Stands(f) {
				continue
			}
			if t.group.OfStates && t.detectRepeat(f, true) { // the states have shown this fault already
				continue
			}
			if found.ByAbsence { // it rests on a call that has no line so far
				f.Open = true
				f.Unless = fmt.Sprintf("the line of a call is late; this is a violation if none comes within %d lines, or before the input ends", livePatience)
			}
			findings = append(findings, f)
		}
		t.faults = faults
	}
	return findings
}
