package clients

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/replicas"
)

// jump says that a consumer read offset to after offset from. Most jumps pass markers and aborted records.
type jump struct {
	from, to position
	within   bool // both are in the result of one poll
	between  int  // how many records it read between the two, if the history only counts them
}

// follow notes where a poll does not continue with the next offset.
func (p *partition) follow(c *client, op *Op, poll Poll) {
	if poll.Loose {
		return
	}
	last, within := c.positions[p], false
	step := func(offset int64, between int) {
		next := position{offset, op}
		if last.op != nil && (offset != last.offset+1 || !within) {
			p.jumps = append(p.jumps, jump{last, next, within, between})
		}
		last, within = next, true
	}
	for _, r := range poll.Records {
		if r.Offset < 0 {
			last.op = nil
			continue
		}
		step(r.Offset, 0)
	}
	if poll.Count > 0 {
		step(poll.First, 0)
	}
	if poll.Count > 1 {
		step(poll.Last, poll.Count-2)
	}
	if c.positions != nil {
		c.positions[p] = last
	}
}

// between returns the known offsets above from and below to.
func (p *partition) between(from, to int64) []int64 {
	i, _ := slices.BinarySearch(p.offsets, from+1)
	k, _ := slices.BinarySearch(p.offsets, to)
	return p.offsets[i:max(i, k)]
}

// sent returns the successful send of the record at an offset; nil if the history has none.
func (s *slot) sent() *sighting {
	for i := range s.seen {
		if x := &s.seen[i]; !x.read && !x.gone && x.Outcome == OK {
			return x
		}
	}
	return nil
}

// due reports whether an offset holds a record that every consumer must get: it exists, and it was not aborted.
// Trusted says that the disk has the same log that the consumer read.
func (p *partition) due(offset int64, trusted bool) bool {
	s := p.slots[offset]
	if trusted && s.disk != nil && offset < p.disk.High {
		return !s.disk.marker && s.disk.txn == nil || s.ended(replicas.Commit)
	}
	// Without the disk, somebody must have read the record. A successful send, or read_committed, shows that it was not
	// aborted.
	r := s.reader()
	return r != nil && (s.sent() != nil || r.ReadCommitted == spec.Holds && p.aborter(offset, r) == nil)
}

// exists returns the evidence for a record that is due.
func (p *partition) exists(offset int64) spec.Evidence {
	if r := p.slots[offset].reader(); r != nil {
		return r.evidence(offset)
	}
	return p.disk.says(offset, "has a committed record there")
}

// confirms reports whether the disk has what consumers read at an offset.
func (p *partition) confirms(offset int64) bool {
	s := p.slots[offset]
	return s != nil && s.reader() != nil && s.reader().stored
}

// retained reports whether the start of a jump still existed afterwards. If not, retention may have overtaken the consumer.
func (p *partition) retained(j jump) bool {
	if j.within || p.confirms(j.from.offset) && p.confirms(j.to.offset) {
		return true
	}
	// Retention deletes from the front. If somebody later read the jump's start or the next offset, the skipped records
	// still existed.
	for _, offset := range p.between(j.from.offset-1, j.from.offset+2) {
		if slices.ContainsFunc(p.slots[offset].seen, func(x sighting) bool { return x.read && j.to.op.before(x.Op) }) {
			return true
		}
	}
	return false
}

func (j jump) evidence() []spec.Evidence {
	switch {
	case j.between > 0:
		return []spec.Evidence{j.to.op.says("reads only %s from offset %d to %d", records(j.between+2), j.from.offset, j.to.offset)}
	case j.from.op == j.to.op:
		return []spec.Evidence{j.to.op.says("reads offset %d right after offset %d", j.to.offset, j.from.offset)}
	}
	return []spec.Evidence{j.from.op.says("reads up to offset %d", j.from.offset), j.to.op.says("continues at offset %d", j.to.offset)}
}

// unless says what may have happened between two polls that the history does not show.
func (j jump) unless() string {
	if j.from.op == j.to.op || j.to.op.Numbered {
		return ""
	}
	return "a line is missing between the two polls, or the consumer's position was reset"
}

// jumps checks that consumers neither go back nor skip a record.
func (h *History) jumps(p *partition) {
	rewritten := p.rewritten // then consumers go back to where the logs differ
	unread := map[int64]bool{}
	for _, j := range p.jumps {
		switch op := j.to.op; {
		case j.to.offset > j.from.offset:
			if h.passes(p, j, unread); !rewritten {
				h.skips(p, j)
			}
		case !rewritten:
			h.breach(InOrder, p, op, j.unless(), fmt.Sprintf("%s reads offset %d after it has read offset %d, without a seek or a rebalance", op.Client, j.to.offset, j.from.offset), j.evidence()...)
		}
	}
	if len(unread) > 0 {
		h.unknown("%s: consumers passed %s that Kafka acknowledged and nobody read; the disks would show whether compaction or retention is the cause", p.name, records(len(unread)))
	}
}

// skips looks for records that exist and that a jump leaves out.
func (h *History) skips(p *partition, j jump) {
	var due []int64
	trusted := p.confirms(j.to.offset)
	for _, offset := range p.between(j.from.offset, j.to.offset) {
		if p.due(offset, trusted) {
			due = append(due, offset)
		}
	}
	if len(due) <= j.between {
		h.verified(InOrder)
		return
	}
	op, unless := j.to.op, j.unless()
	if !p.uncompacted {
		// A record that others read only earlier was probably compacted since.
		later := slices.ContainsFunc(p.slots[due[0]].seen, func(x sighting) bool { return x.read && op.before(x.Op) })
		if !later || p.disk != nil && p.disk.Compacted {
			return
		}
		unless = "the topic is compacted, and another replica still had the record; if it is not, add --assume cleanup.policy=delete"
	}
	if p.retained(j) {
		h.breach(InOrder, p, op, unless, fmt.Sprintf("%s skips %s between offsets %d and %d", op.Client, records(len(due)-j.between), j.from.offset, j.to.offset),
			append([]spec.Evidence{p.exists(due[0])}, j.evidence()...)...)
	}
}

// passes looks for acknowledged records that a jump leaves out and that nobody has seen since. They are lost, unless the
// cleaner may have removed them. Then they are added to unread.
func (h *History) passes(p *partition, j jump, unread map[int64]bool) {
	if j.between > 0 {
		return
	}
	for _, offset := range p.between(j.from.offset, j.to.offset) {
		s := p.slots[offset]
		switch x := s.sent(); {
		case x == nil || s.reader() != nil || p.disk != nil && offset < p.disk.end:
			// Not acknowledged, read by somebody, or left to the disk to decide.
		case p.uncompacted && j.unless() == "" && p.retained(j):
			delete(unread, offset)
			h.lose(p, offset, []*sighting{x}, h.Durable, j.to.op.says("reads offset %d after offset %d, and nobody reads offset %d", j.to.offset, j.from.offset, offset))
		default:
			unread[offset] = true
		}
	}
}
