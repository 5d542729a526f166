package clients

import "github.com/tracecheck/tracecheck/spec"

// Linearizable is the rule for the history of a register, a key-value store or a set. It is not among [Rules], which are
// about Kafka.
var Linearizable = &spec.Rule{
	ID: "H09", Name: "linearizable",
	Statement: "each operation takes effect at one moment between its call and its return",
	Formula:   "∃ order of the operations: the model allows it ∧ ∀ a, b: return(a) < call(b) ⇒ a precedes b",
	Doc: "An operation that failed had no effect. One that timed out may take effect at any later time, or never. " +
		"The operations of a finding have no such order, whatever the other operations did.",
	Breaks:  "a write of 1 returns, and then a write of 2; a read that begins after that returns 1",
	Allowed: "the same, but the write of 2 timed out",
	Causes:  "a read from a follower or a deposed leader, a write that was acknowledged before it was durable, an entry that a server skipped",
	Cite:    "Herlihy and Wing 1990 · Raft §8 · thesis §6.3, §6.4",
	Needs:   spec.ShowsClientAcks,
}
