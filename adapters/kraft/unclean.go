package kraft

import (
	"bytes"
	"slices"

	"github.com/tracecheck/tracecheck/spec/partitions"
)

// uncleanTag begins what each controller logs if a partition's new leader was not in its ISR. The line lists what changed:
//
//	UNCLEAN partition change for orders-0 with topic ID pSob…: isr: [] -> [2], leader: -1 -> 2,
//	leaderRecoveryState: RECOVERED -> RECOVERING, leaderEpoch: 3 -> 4, elr: [1] -> [], lastKnownElr: [1] -> [], …
const uncleanTag = "UNCLEAN partition change for "

// uncleanChange decodes such a line. Kafka also writes it for two elections that are clean, and those return false: the
// leader is an eligible leader replica (ELR), or has just caught up in a reassignment.
func uncleanChange(b []byte, e *partitions.Event) bool {
	name, changes, ok := bytes.Cut(b, []byte(":"))
	name, topic, _ := bytes.Cut(name, []byte(" with topic ID "))
	e.Kind, e.Partition, e.Topic = partitions.ElectedUnclean, string(name), string(topic)
	before, leader := changeOf(changes, "leader")
	_, epoch := changeOf(changes, "leaderEpoch")
	if !ok || len(leader) != 1 || len(epoch) != 1 {
		return false
	}
	e.Broker, e.Leader, e.Epoch = leader[0], leader[0], uint64(epoch[0])
	isr, _ := changeOf(changes, "isr")
	elr, _ := changeOf(changes, "elr")
	if e.InSync = slices.Concat(isr, elr); len(e.InSync) == 0 {
		e.InSync, _ = changeOf(changes, "lastKnownElr")
	}
	replicas, _ := changeOf(changes, "replicas")
	caughtUp := before != nil && replicas != nil
	return bytes.Contains(changes, []byte("-> RECOVERING")) || !caughtUp && !slices.Contains(elr, e.Leader)
}

// changeOf reads the numbers on both sides of " isr: [1, 3] -> [2]". The -1 of no leader gives none.
func changeOf(changes []byte, field string) (before, now []int) {
	rest, _ := after(changes, " "+field+": ")
	old, rest, found := bytes.Cut(rest, []byte(" -> "))
	if !found {
		return nil, nil
	}
	return numbers(old), numbers(rest)
}

// numbers reads "7" or "[1, 3]".
func numbers(b []byte) (all []int) {
	b, more := bytes.CutPrefix(b, []byte("["))
	for {
		n, rest, ok := id(b)
		if !ok {
			return all
		}
		all = append(all, n)
		if b, ok = bytes.CutPrefix(rest, []byte(", ")); !ok || !more {
			return all
		}
	}
}
