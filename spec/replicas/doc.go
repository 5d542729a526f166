// Package replicas checks the copies of one Kafka partition on the disks of brokers.
//
// A copy is a sequence of record batches. The head of a batch says under which leader it was written, by which producer, and
// how a transaction ended, so nothing else is looked at. A [Partition] takes the batches of all copies in the order of their
// offsets. It remembers the producers, and not the records.
//
// Kafka deletes old records, compacts logs, and forgets producers that were silent for a day. Each of these makes a healthy log
// look broken. So a rule says in its Doc what silences it, and what may have one of these causes is not checked.
package replicas
