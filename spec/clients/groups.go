package clients

import (
	"fmt"
	"maps"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// group is what may have moved the offsets of a consumer group, apart from its committed transactions.
type group struct {
	manual bool  // a member commits or assigns by itself
	unsure []*Op // transactions whose outcome is unknown
}

func (h *History) inGroup(op *Op) {
	if op.Group == "" {
		return
	}
	switch g := entry(&h.groups, op.Group); {
	case op.Kind == Commit, op.Kind == Assign, len(op.Polls) > 0 && op.Transactional != spec.Holds:
		g.manual = true
	case op.Kind == Data && (op.Outcome == Info || op.Outcome == Invoke):
		g.unsure = append(g.unsure, op)
	}
}

// progress is how far a consumer group has read a partition.
type progress struct {
	last           position
	twice, skipped int // records; a group without transactions is allowed both
}

// deliveries compares what the members of each consumer group read with what the partition holds.
func (h *History) deliveries(p *partition) {
	if p.rewritten {
		return
	}
	var all map[string]*progress
	for _, offset := range p.offsets {
		for _, x := range p.slots[offset].seen {
			if !x.read || x.Group == "" || x.Outcome != OK {
				continue
			}
			g, next := entry(&all, x.Group), position{offset, x.Op}
			// One consumer can be in a test's history and in the recorder's. That is not a second delivery.
			if g.last.op != nil && g.last.op.Numbered == x.Numbered {
				h.delivered(p, g, jump{from: g.last, to: next})
			}
			g.last = next
		}
	}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if n := all[name].twice; n > 0 {
			h.note("%s: consumer group %s read %s again, which a rebalance or a seek allows", p.name, name, records(n))
		}
		if n := all[name].skipped; n > 0 {
			h.unknown("%s: no member of consumer group %s in these histories read %s in the middle", p.name, name, records(n))
		}
	}
}

// delivered checks two reads of a consumer group that are next to each other by offset.
func (h *History) delivered(p *partition, g *progress, j jump) {
	a, b := j.from.op, j.to.op
	// Exactly-once applies only if the history is complete and nothing but transactions moved the offsets.
	exact := b.Numbered && !h.broken && !h.groups[b.Group].manual
	var due []int64
	for _, offset := range p.between(j.from.offset, j.to.offset) {
		if p.uncompacted && p.due(offset, p.confirms(j.to.offset)) {
			due = append(due, offset)
		}
	}
	// A transaction with an unknown outcome may have processed the records in between, if it can have run between a and b.
	couldCommit := func(op *Op) bool { return !b.before(op) && (op.Outcome == Invoke || !op.before(a)) }
	switch twice := j.from.offset == j.to.offset; {
	case twice && exact:
		h.breach(ExactlyOnce, p, b, "", fmt.Sprintf("two committed transactions of consumer group %s process offset %d", b.Group, j.to.offset),
			a.says("reads it and commits"), b.says("reads it again and commits"))
	case twice:
		g.twice++
	case len(due) > 0 && exact && p.retained(j) && !slices.ContainsFunc(h.groups[b.Group].unsure, couldCommit):
		h.breach(ExactlyOnce, p, b, "", fmt.Sprintf("no committed transaction of consumer group %s processes %s between offsets %d and %d", b.Group, records(len(due)), j.from.offset, j.to.offset),
			append([]spec.Evidence{p.exists(due[0])}, j.evidence()...)...)
	case len(due) > 0:
		g.skipped += len(due)
	case exact:
		h.verified(ExactlyOnce)
	}
}

// duplicates counts the values that were sent once and read at several offsets.
func (h *History) duplicates(p *partition) {
	seen, n := map[string]int{}, 0
	for _, offset := range p.offsets {
		if r := p.slots[offset].reader(); r != nil && p.senders[r.value.Text] != nil {
			if seen[r.value.Text]++; seen[r.value.Text] == 2 {
				n++
			}
		}
	}
	if n > 0 {
		h.note("%s: retries wrote %s more than once, which Kafka allows without idempotence or in a new producer epoch", p.name, records(n))
	}
}
