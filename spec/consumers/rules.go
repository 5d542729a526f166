package consumers

import "github.com/tracecheck/tracecheck/spec"

// The rules about consumer groups.
var (
	OneOwner = &spec.Rule{
		ID: "G01", Name: "one-owner",
		Statement: "in a consumer group no partition belongs to two members at a time",
		Formula:   "∀ members m ≠ n: owned(m) ∩ owned(n) = ∅",
		Doc:       "This is for the new protocol (KIP-848). A member owns its assigned partitions, and those that it has not revoked yet. It is checked after each batch, except in the compacted part of the log.",
		Breaks:    "member a owns orders-0 and orders-1, member b owns orders-1",
		Allowed:   "member b is to get orders-1 as soon as a has given it up",
		Causes:    "a coordinator that assigns a partition before it is given up (KAFKA-16147)",
		Cite:      "KIP-848 · KAFKA-16147",
		Needs:     spec.ShowsContents,
	}
	OneOwnerClassic = &spec.Rule{
		ID: "G02", Name: "one-owner-in-a-generation",
		Statement: "in a generation of a classic consumer group no partition is assigned to two members",
		Formula:   "∀ members m ≠ n of one generation: assigned(m) ∩ assigned(n) = ∅",
		Doc:       "Only checked for the assignors that come with Kafka: range, roundrobin, sticky and cooperative-sticky. Others may share partitions on purpose, as Kafka Streams does.",
		Breaks:    "generation 7 assigns orders-1 to members a and b",
		Allowed:   "generation 7 assigns orders-1 to a, generation 8 to b",
		Causes:    "a leader of the group that computes the assignment from old subscriptions",
		Cite:      "ConsumerPartitionAssignor",
		Needs:     spec.ShowsContents,
	}
	everyPartitionOwned = &spec.Rule{
		ID: "G03", Name: "every-partition-owned",
		Statement: "in a stable consumer group every partition of a subscribed topic has an owner",
		Formula:   "stable ⇒ ∀ partitions p of subscribed topics that existed before the assignment: ∃ member m: p ∈ owned(m)",
		Doc: "A partition is known to be older than the assignment if that has a higher one of its topic. If the metadata log shows that the topic was never deleted, " +
			"it is also enough that the group has owned it before, or that the topic was created with it and another of its partitions is assigned. " +
			"Only checked for the assignors that come with Kafka. cooperative-sticky may leave a partition without an owner for one generation. " +
			"An assignment counts only if it is the last one, or has lasted for a minute: some clients first join without metadata, and fix that at once.",
		Breaks:  "generation 7 assigns orders-0 and orders-2, and nobody gets orders-1",
		Allowed: "generation 7 assigns orders-0 and orders-1; orders-2 is added afterwards",
		Causes:  "an assignor that drops a partition, a leader of the group with outdated metadata",
		Cite:    "ConsumerPartitionAssignor · KIP-848",
		Needs:   spec.ShowsContents,
	}
	GroupEpochsRise = &spec.Rule{
		ID: "G04", Name: "group-epochs-never-fall",
		Statement: "the generation or epoch of a consumer group never falls, and no member is ahead of it",
		Formula:   "epoch' ≥ epoch ∧ ∀ members m: epoch(m) ≤ epoch",
		Doc:       "A deleted group starts again at 0.",
		Breaks:    "generation 8; then generation 7",
		Allowed:   "generation 8; the group is deleted; generation 1",
		Causes:    "two coordinators at a time: a member of the past may commit offsets",
		Cite:      "KIP-848, GroupMetadataManager",
		Needs:     spec.ShowsContents,
	}
	OffsetsKept = &spec.Rule{
		ID: "G08", Name: "offsets-kept",
		Statement: "the committed offset of a partition that a member consumes is not deleted",
		Formula:   "deleted(offset of p) ⇒ p belongs to no member ∨ p was deleted",
		Doc:       "Offsets expire after offsets.retention.minutes, but not while the group consumes the partition. Only checked if the metadata log shows that the topic was never deleted.",
		Breaks:    "orders-1 is assigned to member a, and its offset is deleted: after the next restart a begins where auto.offset.reset says",
		Allowed:   "the group has no members any more",
		Causes:    "a group that was rebalancing when the offsets were looked through (KAFKA-13636)",
		Cite:      "KIP-211 · KAFKA-13636",
		Needs:     spec.ShowsContents,
	}
	offsetsRise = &spec.Rule{
		ID: "G09", Name: "offsets-never-fall",
		Statement: "the committed offset of a consumer group never falls",
		Formula:   "committed'(g, p) ≥ committed(g, p)",
		Doc: "Kafka lets a client seek back, and an administrator reset a group. So this is a violation only with --assume rewinds=false; " +
			"otherwise the report only names the offset. An offset in a transaction counts when that commits. A deleted offset or topic starts anew.",
		Breaks:  "group billing commits offset 120 of orders-0, and then offset 80",
		Allowed: "offset 80 is in a transaction that aborts",
		Causes:  "a late retry of an asynchronous commit, a former owner of the partition, auto.offset.reset after a truncation",
		Cite:    "OffsetMetadataManager.replay",
		Needs:   spec.ShowsContents,
	}
)

// Rules are those that a [Coordinator] judges.
var Rules = []*spec.Rule{OneOwner, OneOwnerClassic, GroupEpochsRise, OffsetsKept, everyPartitionOwned, offsetsRise}

const (
	oneOwner = iota
	oneOwnerClassic
	groupEpochsRise
	offsetsKept
	everyOwned
	neverFall
	numRules
)
