package metadata

import (
	"fmt"
	"slices"
)

// Election is an unclean election: its leader was not known to have every committed record of the partition.
type Election struct {
	Topic     UUID
	Partition string // "orders-3"
	Offset    uint64 // of its record
	Epoch     int32  // the leader epoch that it begins; 0 if the image does not know it
	Leader    int32
	Holders   []int32 // the brokers that were in sync last, and so may have records that the leader lacks
	Rejoined  []int32 // those of them that are in sync again, and so have dropped such records

	// NewDirectory says that the leader has registered without the directory of its replica. All other replicas are then Holders.
	NewDirectory bool
}

// watchElections sets [Record.Unclean] for a change of p that is yet to be applied.
func (p *partition) watchElections(r *Record, topic string) {
	if emptied := p.emptiedLeader(r); emptied != None || p.electsUncleanly(r) {
		e := &Election{Topic: r.Topic, Partition: fmt.Sprintf("%s-%d", topic, r.Partition), Offset: r.Offset, Leader: r.Leader}
		if p.hasEpochs && r.Leader != Same {
			e.Epoch = p.leaderEpoch + 1
		}
		if e.Holders = slices.Concat(p.isr.List, p.elr.List); len(e.Holders) == 0 {
			e.Holders = slices.Clone(p.lastKnownElr.List)
		}
		if emptied != None {
			e.Leader = emptied
			e.NewDirectory, e.Holders = true, slices.DeleteFunc(slices.Clone(p.replicas.List), p.isEmptied)
		}
		p.unclean = append(p.unclean, e)
		r.Unclean = append(r.Unclean, e)
		return
	}
	for _, e := range p.unclean {
		for _, broker := range e.Holders {
			if slices.Contains(r.Isr.List, broker) && !slices.Contains(e.Rejoined, broker) {
				e.Rejoined = append(e.Rejoined, broker)
				r.Unclean = append(r.Unclean, e)
			}
		}
	}
	p.unclean = slices.DeleteFunc(slices.Clone(p.unclean), func(e *Election) bool { return len(e.Rejoined) == len(e.Holders) })
}

// electsUncleanly reports whether a change of p is an unclean election. Since Kafka 3.2 its record says so, unless the
// leader of an earlier one is still recovering.
func (p *partition) electsUncleanly(r *Record) bool {
	if r.Leader < 0 || r.Recovering {
		return r.Leader >= 0
	}
	known := p.isr.Known && p.elr.Known && p.adding.Known
	wasInSync := slices.Contains(p.isr.List, r.Leader) || slices.Contains(p.elr.List, r.Leader)
	// One record admits a replica that has caught up, ends a reassignment, and makes that replica the leader.
	caughtUp := p.leader != None && r.Replicas.Known
	return known && !wasInSync && !caughtUp
}
