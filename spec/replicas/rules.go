package replicas

import "github.com/tracecheck/tracecheck/spec"

// The rules about copies and their leaders.
var (
	OffsetsRise = &spec.Rule{
		ID: "R01", Name: "offsets-contiguous",
		Statement: "in a replica of a partition each batch begins at the offset where the one before it ends",
		Formula:   "b follows a ⇒ b.baseOffset = a.lastOffset + 1",
		Doc:       "An offset that is used twice is always wrong. A gap is only checked if the topic was never compacted, as far as the metadata log and the disks say: the log cleaner leaves gaps. A log may begin at any offset, because old records are deleted. A missing segment is allowed too: that happens when the disk of a running broker is copied.",
		Breaks:    "a batch with the offsets 40 to 49; then one that begins at 45",
		Allowed:   "a batch with the offsets 40 to 49; then one that begins at 50",
		Causes:    "segments of two brokers in one directory, damage, a restored file",
		Cite:      "UnifiedLog.append",
		Needs:     spec.ShowsContents,
	}
	EpochsRise = &spec.Rule{
		ID: "R02", Name: "leader-epochs-never-fall",
		Statement: "along a replica of a partition the leader epochs of the batches never fall",
		Formula:   "b follows a ⇒ b.partitionLeaderEpoch ≥ a.partitionLeaderEpoch",
		Doc:       "A leader appends to the end of its log, which holds only earlier epochs. Compaction keeps the epochs.",
		Breaks:    "a batch of epoch 6; then one of epoch 5",
		Allowed:   "a batch of epoch 5; then one of epoch 7",
		Causes:    "a replica that was not truncated where it parted from the leader's (KIP-101, KIP-279)",
		Cite:      "KIP-101 · KIP-279 · KAFKA-6361",
		Needs:     spec.ShowsContents,
	}
	CopiesMatch = &spec.Rule{
		ID: "R03", Name: "copies-match",
		Statement: "batches with the same offset and leader epoch are identical in all replicas of a partition, and compacted replicas serve the same keys",
		Formula:   "∀ copies i, j, a ∈ i, b ∈ j: (a.baseOffset, a.epoch) = (b.baseOffset, b.epoch) ⇒ a = b",
		Doc:       "One leader writes the records of an epoch, and followers copy its batches as they are. Batches are compared by their checksums. Each broker compacts independently, so compacted replicas are compared by what a read_committed consumer ends up with. A tombstone equals an absent key. Keys that are written again above the common high watermark are skipped, and so are records below the start of any replica.",
		Breaks:    "broker 1 holds offset 51 of epoch 5 with crc 3714449884, broker 2 with crc 1000101001",
		Allowed:   "broker 1 holds offset 51 of epoch 5, broker 2 offset 51 of epoch 6",
		Causes:    "two leaders in one epoch, a replica that was not truncated where it parted from the leader's, a disk that has changed",
		Cite:      "KIP-101 · KIP-320 · KAFKA-14704",
		Needs:     spec.ShowsContents,
	}
	EpochsListed = &spec.Rule{
		ID: "R06", Name: "epoch-checkpoint-agrees",
		Statement: "leader-epoch-checkpoint lists the epochs in order, and none starts after its first batch",
		Formula:   "epoch e is listed from s ∧ b.epoch = e ⇒ b.baseOffset ≥ s",
		Doc:       "A broker uses this file to find where its log diverges from the leader's. If an epoch starts too late, the broker keeps records that the leader lacks. The first entry is not checked, because it moves when old records are deleted.",
		Breaks:    "epoch 4 listed from offset 70; its first batch at offset 64",
		Allowed:   "epoch 4 listed from offset 64, and no batch of it",
		Causes:    "a file that was not written when the replica was truncated, a restored directory",
		Cite:      "KIP-101, LeaderEpochFileCache",
		Needs:     spec.ShowsContents,
	}
)

// The rules about idempotent producers. A broker forgets a producer that has written nothing for a day, by the times of its
// records, and then takes any sequence. So only what was written in the last hours before the disks stopped is checked.
var (
	NoRepeats = &spec.Rule{
		ID: "E01", Name: "no-sequence-twice",
		Statement: "a partition never holds a record of an idempotent producer twice",
		Formula:   "(producerId, producerEpoch, sequence) is unique in a log",
		Doc:       "The same value at two offsets is allowed: the producer may have sent it again under a new epoch. Not checked where the broker may have forgotten the producer, in compacted topics, and in __consumer_offsets, whose batches all have sequence 0.",
		Breaks:    "producer 4 writes the sequences 10 to 14 in epoch 0; then 12 to 14 in epoch 0",
		Allowed:   "producer 4 writes the sequences 10 to 14 in epoch 0; then 0 to 2 in epoch 1",
		Causes:    "a broker that lost the state of its producers in a change of leader",
		Cite:      "KIP-98, ProducerStateManager",
		Needs:     spec.ShowsContents,
	}
	NoGaps = &spec.Rule{
		ID: "E02", Name: "sequences-without-gap",
		Statement: "the sequence numbers of an idempotent producer have no gaps",
		Formula:   "b follows a of one producerId and epoch ⇒ b.baseSequence = a.lastSequence + 1",
		Doc:       "The leader rejects a batch if the one before it is missing. So a gap means that records were lost after the leader had accepted them. It has the same exceptions as E01.",
		Breaks:    "producer 4 writes the sequences 10 to 14; then 20 to 22",
		Allowed:   "producer 4 writes the sequences 10 to 14; then 15",
		Causes:    "records that were lost from the middle of a log, a leader without the state of its producers",
		Cite:      "KIP-98 · KIP-360, ProducerAppendInfo.checkSequence",
		Needs:     spec.ShowsContents,
	}
	ProducerEpochsRise = &spec.Rule{
		ID: "E03", Name: "producer-epochs-never-fall",
		Statement: "along a partition the epoch of a producer never falls",
		Formula:   "b follows a of one producerId ⇒ b.producerEpoch ≥ a.producerEpoch",
		Doc:       "A higher epoch fences the old producer instance. The leader must reject its later writes.",
		Breaks:    "producer 4 writes in epoch 6; then in epoch 5",
		Allowed:   "producer 4 writes in epoch 5; then in epoch 7",
		Causes:    "a fenced producer that was let in (a zombie), a leader without the state of its producers",
		Cite:      "KIP-98 · KIP-890, ProducerAppendInfo.checkProducerEpoch",
		Needs:     spec.ShowsContents,
	}
	EpochBeginsAtZero = &spec.Rule{
		ID: "E04", Name: "producer-epoch-begins-at-zero",
		Statement: "the first record of a producer's new epoch has sequence 0",
		Formula:   "b follows a of one producerId ∧ b.producerEpoch > a.producerEpoch ⇒ b.baseSequence = 0",
		Doc:       "It has the same exceptions as E01.",
		Breaks:    "producer 4 writes sequence 14 in epoch 0; then sequence 15 in epoch 1",
		Allowed:   "producer 4 writes sequence 14 in epoch 0; then sequence 0 in epoch 1",
		Causes:    "records that were lost, a leader without the state of its producers",
		Cite:      "KIP-360, ProducerAppendInfo.checkSequence",
		Needs:     spec.ShowsContents,
	}
	SnapshotAgrees = &spec.Rule{
		ID: "E05", Name: "producer-snapshot-agrees",
		Statement: "a producer snapshot agrees with the log before it",
		Formula:   "N.snapshot[p] = (epoch, last sequence, open transaction) of p below offset N",
		Doc:       "A broker starts from its latest snapshot. A wrong one makes it accept duplicates or reject valid batches. A snapshot may leave out producers that have expired.",
		Breaks:    "producer 4 has written up to sequence 14; 00000000000000000120.snapshot says 11",
		Allowed:   "producer 4 is not in the snapshot",
		Causes:    "a snapshot that was not removed when the log was cut",
		Cite:      "KIP-98, ProducerStateManager",
		Needs:     spec.ShowsContents,
	}
)

// The rules about transactions that one partition is enough for.
var (
	EpochAfterMarker = &spec.Rule{
		ID: "X07", Name: "nothing-after-the-end",
		Statement: "a producer writes nothing in the epoch of a transaction that has ended, if each transaction has an epoch of its own",
		Formula:   "b follows marker m of one producerId ⇒ b.producerEpoch ≥ m.producerEpoch",
		Doc:       "With transaction.version 2 the marker has a higher epoch than the data. So late records are rejected, instead of joining the next transaction. With older versions data and marker share an epoch, so the rule is not checked.",
		Breaks:    "the marker of producer 4 in epoch 8; then data of epoch 7",
		Allowed:   "the marker of producer 4 in epoch 8; then data of epoch 8, the next transaction",
		Causes:    "a late write that was let in: a transaction that hangs, or a record that joins the wrong one (KAFKA-14402)",
		Cite:      "KIP-890 · KAFKA-17754",
		Needs:     spec.ShowsContents,
	}
	AbortsIndexed = &spec.Rule{
		ID: "X08", Name: "aborted-transactions-indexed",
		Statement: "the transaction index of a segment lists exactly the aborted transactions that have data in the log",
		Formula:   "N.txnindex = {(producerId, first, last) : an ABORT marker at last in the segment, data from first on}",
		Doc:       "Consumers with isolation.level=read_committed learn from this file what to skip. If an entry is missing they read records that were aborted. Not checked in compacted topics, and at the end of a log that was copied or killed while it was written.",
		Breaks:    "producer 4 has data from offset 10 on and an ABORT marker at 14; the index has no entry that ends at 14",
		Allowed:   "an ABORT marker of a producer that has written nothing into the partition, and no entry",
		Causes:    "a log cleaner that drops entries (KAFKA-13727, KAFKA-20036), a file that was restored",
		Cite:      "KIP-98, TransactionIndex",
		Needs:     spec.ShowsContents,
	}
	OnlyTransactional = &spec.Rule{
		ID: "X09", Name: "only-transactional-while-open",
		Statement: "a producer with an open transaction in a partition writes only transactional records there",
		Formula:   "open(p) ∧ b.producerId = p ⇒ b.isTransactional",
		Doc:       "The leader rejects anything else.",
		Breaks:    "transactional data of producer 4; then a batch of it that is not transactional, without a marker between",
		Allowed:   "transactional data of producer 4, and a batch of producer 5 that is not transactional",
		Causes:    "a marker that is missing",
		Cite:      "ProducerAppendInfo.updateEntry",
		Needs:     spec.ShowsContents,
	}
)

// Rules are those that a [Partition] judges.
var Rules = []*spec.Rule{
	OffsetsRise, EpochsRise, CopiesMatch, EpochsListed,
	NoRepeats, NoGaps, ProducerEpochsRise, EpochBeginsAtZero, SnapshotAgrees,
	EpochAfterMarker, AbortsIndexed, OnlyTransactional,
}
