package clients

import "github.com/tracecheck/tracecheck/spec"

// The rules about the histories of clients.
var (
	Kept = &spec.Rule{
		ID: "H01", Name: "acknowledged-is-kept",
		Statement: "a record that was acknowledged with acks=all stays at its offset",
		Formula:   "send(p, v) = o with acks=all ⇒ log(p)[o] = v",
		Doc:       "It is a violation only if the metadata log shows that every leader was elected from the in-sync replicas, or with --assume durable=true. Otherwise it is reported as a loss, like a record with acks=1. Deleted and compacted records are not lost.",
		Breaks:    "value 7 is acknowledged at offset 40 with acks=all; after a clean election, offset 40 holds value 9",
		Allowed:   "the same with acks=1, or after an unclean election",
		Causes:    "a leader that acknowledges too early, or an in-sync replica whose disk lost the end of its log",
		Cite:      "KIP-101 · KIP-966 · Jepsen's lost-write",
		Needs:     spec.ShowsClientAcks,
	}
	AbortedUnread = &spec.Rule{
		ID: "H04", Name: "aborted-is-not-read",
		Statement: "a consumer with read_committed never reads a record of an aborted transaction",
		Formula:   "v ∈ poll(read_committed) ⇒ ¬aborted(v)",
		Doc:       "The history has to show the isolation level, or the consumer has to show it by leaving out another aborted record. A failed send outside of a transaction may still be written and read.",
		Breaks:    "a transaction sends value 7 and aborts; a consumer with read_committed reads value 7",
		Allowed:   "the commit of that transaction timed out, so its outcome is unknown",
		Causes:    "a delayed commit that ends the next transaction (KAFKA-17754), a damaged transaction index",
		Cite:      "KIP-98 · KAFKA-17754 · Adya's G1a",
		Needs:     spec.ShowsClientAcks,
	}
	OneValue = &spec.Rule{
		ID: "H05", Name: "one-value-per-offset",
		Statement: "a record that a consumer has read is never replaced by another one",
		Formula:   "(o, v) ∈ poll(p) ⇒ log(p)[o] = v",
		Doc:       "Consumers only get committed records. As with H01, it is reported as a loss if an unclean election may explain it.",
		Breaks:    "one consumer reads value 7 at offset 40, and another one reads value 9 there",
		Allowed:   "value 7 is acknowledged at offset 40 with acks=1, and all consumers read value 9 there",
		Causes:    "a high watermark that is too high, replicas that have diverged",
		Cite:      "KIP-279 · KIP-320 · Jepsen's inconsistent-offsets",
		Needs:     spec.ShowsClientAcks,
	}
	InOrder = &spec.Rule{
		ID: "H06", Name: "read-in-order",
		Statement: "a consumer reads the records of a partition in order, and skips none",
		Formula:   "o' is read after o ⇒ o' > o ∧ no readable record lies between them",
		Doc:       "It is checked within each poll, and between the polls of assigned partitions. A consumer that subscribed may move with any rebalance. Markers, aborted records, and what compaction or retention may have removed do not count as skipped.",
		Breaks:    "a poll returns offsets 40 and 42; offset 41 holds a committed record",
		Allowed:   "a poll returns offsets 40 and 42; offset 41 holds a marker",
		Causes:    "a transaction index that hides committed records, a client that loses its position",
		Cite:      "Jepsen's poll-skip and nonmonotonic-poll",
		Needs:     spec.ShowsClientAcks,
	}
	Atomic = &spec.Rule{
		ID: "H07", Name: "transaction-ends-as-reported",
		Statement: "a transaction ends in every partition the way its producer was told",
		Formula:   "committed(t) ⇒ ∀ v ∈ t: marker(v) = COMMIT; aborted(t) ⇒ ∀ v ∈ t: marker(v) = ABORT",
		Doc:       "It needs a history and the disks. A transaction whose outcome is unknown may end either way.",
		Breaks:    "commitTransaction succeeds; the marker behind one of its records is ABORT",
		Allowed:   "commitTransaction times out; the markers are ABORT",
		Causes:    "a delayed request that ends the next transaction (KAFKA-17754)",
		Cite:      "KIP-98 · KIP-890 · KAFKA-17754",
		Needs:     spec.ShowsClientAcks,
	}
	ExactlyOnce = &spec.Rule{
		ID: "H08", Name: "processed-exactly-once",
		Statement: "the committed transactions of a consumer group process each input record exactly once",
		Formula:   "the offsets that committed transactions of a group read neither overlap nor leave a record out",
		Doc:       "It needs a numbered history with the fields group and transactional-id. It is not checked if a member commits, assigns or reads outside of a transaction.",
		Breaks:    "one committed transaction reads offsets 40 to 44, and the next one 43 to 49",
		Allowed:   "the first of the two was aborted",
		Causes:    "an application that does not rewind after an abort, a zombie that was not fenced, offsets that were reset by hand",
		Cite:      "KIP-98 · KIP-447",
		Needs:     spec.ShowsClientAcks,
	}
)

// Rules are those that a [History] checks.
var Rules = []*spec.Rule{Kept, AbortedUnread, OneValue, InOrder, Atomic, ExactlyOnce}
