package partitions

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/loss"
	"github.com/tracecheck/tracecheck/spec/metadata"
)

// election is an unclean election. Every controller logs it, and every copy of the metadata log has it.
type election struct {
	mark
	epoch    uint64 // 0 if unknown
	offset   uint64 // in the metadata log, which tells elections apart whose epoch is unknown
	leader   int
	holders  []int // the brokers that were in sync last; nil if only the new leader's log shows the election
	rejoined []int // those that the metadata log shows in sync again

	newDirectory bool // see [metadata.Election.NewDirectory]
}

// Record takes the unclean elections that a record of the metadata log holds, or that it says more about.
func (l *Ledger) Record(r *metadata.Record, ref spec.Ref) {
	ids := func(brokers []int32) (all []int) {
		for _, id := range brokers {
			all = append(all, int(id))
		}
		return all
	}
	for _, e := range r.Unclean {
		l.seen++
		p := l.partition(&Event{Partition: e.Partition, Topic: e.Topic.String()})
		p.elect(election{
			mark: mark{ref: ref}, epoch: uint64(e.Epoch), offset: e.Offset, leader: int(e.Leader),
			holders: ids(e.Holders), rejoined: ids(e.Rejoined), newDirectory: e.NewDirectory,
		})
	}
}

// elect adds an election, or what is new about a known one.
func (p *partition) elect(e election) {
	for i := range p.unclean {
		known := &p.unclean[i]
		if e.epoch != 0 && e.epoch == known.epoch || e.offset != 0 && e.offset == known.offset {
			known.newDirectory = known.newDirectory || e.newDirectory
			if known.holders == nil {
				known.holders = e.holders
			}
			if len(e.rejoined) > len(known.rejoined) {
				known.rejoined = e.rejoined
			}
			return
		}
	}
	p.unclean = append(p.unclean, e)
}

// election returns the unclean election that began a leadership, or nil.
func (p *partition) election(l *leadership) *election {
	for i := range p.unclean {
		if e := &p.unclean[i]; l != nil && e.epoch == l.epoch && e.epoch != 0 {
			return e
		}
	}
	return nil
}

// holders returns the brokers that may have had records which the leader of an election lacks.
func (p *partition) holders(e *election) []int {
	all := slices.Clone(e.holders)
	if before := p.previous(&leadership{epoch: e.epoch}); all == nil && before != nil {
		all = append(slices.Clone(before.inSync), before.broker)
	}
	slices.Sort(all)
	return slices.DeleteFunc(slices.Compact(all), func(broker int) bool { return broker == e.leader })
}

// winnerStatus is what is known of the winner of an unclean election. Kafka has two kinds. A replica that was not in sync may be
// elected if the topic allows it. And with eligible leader replicas, a partition waits for its last leader; if that has
// crashed, Kafka calls its election unclean too, whatever the topic allows.
type winnerStatus uint8

const (
	statusUnknown winnerStatus = iota
	notInSync
	lastInSync // the controllers list it among those that were in sync last
	ledBefore  // no controller's line is there, and the last leader that the brokers show is the winner itself
	emptied    // it has come back without the directory of its replica
)

func (p *partition) winnerStatus(e *election) winnerStatus {
	before := p.previous(&leadership{epoch: e.epoch})
	switch {
	case e.newDirectory:
		return emptied
	case slices.Contains(e.holders, e.leader):
		return lastInSync
	case e.holders != nil, before != nil && before.broker != e.leader:
		return notInSync
	case before != nil:
		return ledBefore
	}
	return statusUnknown
}

// describe puts an unclean election into words. losses are those of its partition.
func (p *partition) describe(e *election, losses []*gone) loss.Election {
	said := loss.Election{Of: p.name, Epoch: e.epoch, Leader: e.leader, Ref: e.ref, Time: e.time}
	holders := p.holders(e)
	for _, broker := range holders {
		r := p.replica(broker)
		follows := r != nil && e.epoch != 0 && r.epoch >= e.epoch
		if !follows && !slices.Contains(e.rejoined, broker) {
			said.Holders = append(said.Holders, broker)
		}
	}
	winnerStatus := p.winnerStatus(e)
	hidden.SetNewDisk(&said, winnerStatus == emptied && !p.hasKeptLog(p.leadership(e.epoch)), p.topic)
	said.Message = p.headline(e, winnerStatus)
	switch {
	case said.Holders != nil:
		said.Message += fmt.Sprintf(". %s may hold the only copy of committed records", capital(brokers(said.Holders)))
	case slices.ContainsFunc(losses, func(g *gone) bool { return p.election(g.by) == e }):
		said.Message += ". That caused a loss"
	case len(holders) > 0:
		said.Message += fmt.Sprintf(". Since then %s came back, and any records that the leader lacked are gone", brokers(holders))
	case winnerStatus == statusUnknown, winnerStatus == notInSync:
		said.Message += ". Any other replica may hold records that it lacks"
	}
	return said
}

// headline says who was elected, and why Kafka calls that unclean.
func (p *partition) headline(e *election, s winnerStatus) string {
	became := fmt.Sprintf("broker %d became leader", e.leader)
	if e.epoch != 0 {
		became += fmt.Sprintf(" of epoch %d", e.epoch)
	}
	switch s {
	case emptied:
		return fmt.Sprintf("records of %s may be lost: %s with a new log directory, and only that disk of broker %d shows whether they were moved there",
			p.name, became, e.leader)
	case lastInSync:
		return fmt.Sprintf("%s waited for a member of its last ISR: %s after a crash. "+
			"Kafka counts that as an unclean election, because a crash may cost the end of a log", p.name, became)
	case ledBefore:
		return fmt.Sprintf("%s got its last known leader back: %s. Kafka counts that as an unclean election, "+
			"as it does after a crash of the last member of the ISR; controller.log would show who that was", p.name, became)
	case notInSync:
		return fmt.Sprintf("%s had an unclean election: %s, though it was not in the ISR", p.name, became)
	}
	return fmt.Sprintf("%s had an unclean election: %s, and no line shows who was in the ISR before", p.name, became)
}

// ExcuseMoves sets aside the elections of leaders with a new log directory, if hasKept says that their records were moved there, and nothing
// shows a loss. topic is the id of the partition's topic.
func (l *Ledger) ExcuseMoves(hasKept func(partition, topic string, leader int, epoch uint64) bool) {
	for _, same := range l.partitions {
		for _, p := range same {
			var remaining []election
			for _, e := range p.unclean {
				if e.newDirectory && len(p.cuts) == 0 && hasKept(p.name, p.topic, e.leader, e.epoch) {
					p.moved = append(p.moved, e)
				} else {
					remaining = append(remaining, e)
				}
			}
			p.unclean = remaining
		}
	}
}

// hasKeptLog reports whether a broker has restarted, and then begun to lead with records, among them all that are known to be committed.
// l may be nil. The first line of a process does not show that, since it may repeat an epoch that began long before.
func (p *partition) hasKeptLog(l *leadership) bool {
	return l.hasLineOfRestart() && l.restart != 0 && l.start > 0 && l.start >= p.committedBefore(l)
}

// committedBefore returns the highest high watermark that the last leader or any replica has shown before a leadership.
func (p *partition) committedBefore(l *leadership) (high uint64) {
	if before := p.previous(l); before != nil {
		high = before.high
	}
	for _, r := range slices.Concat(p.past, p.followers) {
		if r.epoch < l.epoch && !p.isOfOtherTopic(r) {
			high = max(high, r.high)
		}
	}
	return high
}

// isOfOtherTopic reports whether the lines of its broker show that a replica only has the name of the partition.
func (p *partition) isOfOtherTopic(r *replica) bool {
	if r.topic == "" {
		return r.generation < p.replica(r.broker).generation
	}
	return p.topic != "" && r.topic != p.topic
}

// listKeptLogs lets an account of the brokers' logs refute what one of the disks suspects or excuses.
func (p *partition) listKeptLogs(a *loss.Account) {
	for i := range p.leaders {
		switch l := &p.leaders[i]; {
		case p.hasKeptLog(l):
			hidden.AddLeadersLog(a, p.name, p.topic, l.epoch, hidden.KeptLog)
		case l.hasLineOfRestart() && l.start < p.committedBefore(l):
			hidden.AddLeadersLog(a, p.name, p.topic, l.epoch, hidden.ShortLog)
		}
	}
	for i := range p.moved {
		hidden.AddMove(a, p.describe(&p.moved[i], nil))
	}
}

// urgentFirst sorts elections by their harm, and otherwise by their time.
func urgentFirst(a, b loss.Election) int {
	return cmp.Or(cmp.Compare(urgency(&b), urgency(&a)), cmp.Compare(a.Ref, b.Ref))
}

// urgency is highest if all records may be gone. Next come those that can still be saved.
func urgency(e *loss.Election) int {
	if hidden.HasNewDisk(e) {
		return 2
	}
	return min(len(e.Holders), 1)
}

// capital begins "broker 2" with a capital.
func capital(brokers string) string { return "B" + brokers[1:] }
