package replay

import (
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/kraft"
	"github.com/tracecheck/tracecheck/spec/partitions"
)

// This file passes the lines about Kafka's partitions to the ledger that works out which data was lost; see [Summary.Account]. A
// [Finding] is something that the protocol forbids, while a loss is something that the settings allow.

// Loss is the verdict on a trace that breaks no rule, and in which data was lost.
const Loss Verdict = "loss"

// noteUncleanElections passes a record of Kafka's metadata log to the ledger, with the unclean elections that the machine found in it.
func (c *Checker) noteUncleanElections(a *spec.Action) {
	if own, ok := a.Own.(*kraft.Action); ok && own.Kind == kraft.RecordHeld {
		c.ledger.Record(own.Record, a.Ref)
	}
}

// Ledger returns what the lines so far show of Kafka's partitions.
func (c *Checker) Ledger() *partitions.Ledger { return &c.ledger }

// tryLedger passes an action about data to the ledger, and reports whether a was one.
func (c *Checker) tryLedger(a *spec.Action) bool {
	e, ok := a.Own.(*partitions.Event)
	if ok {
		c.ledger.See(e, a.Ref)
	}
	return ok
}
