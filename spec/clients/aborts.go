package clients

import (
	"fmt"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/replicas"
)

// aborter returns the aborted transaction that sent what a consumer read; nil if the history has none.
func (p *partition) aborter(offset int64, read *sighting) *Op {
	for i := range p.slots[offset].seen {
		if x := &p.slots[offset].seen[i]; !x.read && !x.gone && x.aborted() && !x.differs(read) {
			return x.Op
		}
	}
	// A failed send often has no offset. Within one test its value identifies it.
	if op := p.senders[read.value.Text]; op != nil && op.File == read.File && op.aborted() {
		return op
	}
	return nil
}

// isolation finds the consumers that show read_committed by leaving out an aborted record.
func (h *History) isolation(p *partition) {
	if !p.uncompacted || p.rewritten { // compaction or a loss would leave out records too
		return
	}
	for _, j := range p.jumps {
		c := h.client(j.to.op)
		// Only a gap inside one poll proves it. Between two polls the consumer may have moved.
		if c.filters != nil || !j.within || j.between > 0 {
			continue
		}
		for _, offset := range p.between(j.from.offset, j.to.offset) {
			if p.aborter(offset, &sighting{}) != nil {
				c.filters = new(j.to.op.says("leaves out the aborted offset %d of %s, so it uses read_committed", offset, p.name))
				break
			}
		}
	}
}

// aborts checks that transactions end as their producers were told, and that aborted ones stay hidden.
func (h *History) aborts(p *partition) {
	if p.rewritten && !h.Durable { // a marker may have been lost
		return
	}
	for _, offset := range p.offsets {
		s := p.slots[offset]
		for i := range s.seen {
			switch x := &s.seen[i]; {
			case x.gone:
			case x.read:
				h.hidden(p, offset, x)
			case x.stored && (s.ended(replicas.Commit) || s.ended(replicas.Abort)):
				h.atomic(p, offset, x)
			}
		}
	}
}

// hidden checks that a consumer with read_committed did not read an aborted record.
func (h *History) hidden(p *partition, offset int64, x *sighting) {
	s, filters := p.slots[offset], h.client(x.Op).filters
	known := x.ReadCommitted == spec.Holds || filters != nil
	if x.ReadCommitted == spec.Fails || !known && !x.Numbered { // outside of a test, Kafka's default is likely
		return
	}
	var why []spec.Evidence
	unless := ""
	switch op := p.aborter(offset, x); {
	case x.stored && s.ended(replicas.Abort):
		why = append(why, p.disk.says(s.disk.txn.marker, "has the ABORT marker of its transaction"))
	case op != nil:
		why = append(why, op.says("sends %s in a transaction that is aborted", x.value))
		if op.Transactional != spec.Holds {
			unless = "the producer does not use transactions; if it does, add --assume transactional=true"
		}
	default:
		if sent := s.sent(); x.stored && s.ended(replicas.Commit) || sent != nil && sent.Transactional == spec.Holds {
			h.verified(AbortedUnread)
		}
		return
	}
	if !known {
		unless = "the consumer uses read_uncommitted; if it does not, add --assume isolation.level=read_committed"
	} else if x.ReadCommitted != spec.Holds {
		why = append(why, *filters)
	}
	h.breach(AbortedUnread, p, x.Op, unless, fmt.Sprintf("%s reads %s at offset %d, but its transaction was aborted", x.Client, x.value, offset),
		append(why, x.evidence(offset))...)
}

// atomic compares the outcome that a producer saw with the marker after its record.
func (h *History) atomic(p *partition, offset int64, x *sighting) {
	txn := p.slots[offset].disk.txn
	if x.Outcome == Info || x.Transactional == spec.Fails {
		return
	}
	if (x.Outcome == OK) == (txn.end == replicas.Commit) {
		h.verified(Atomic)
		return
	}
	outcome, marker, unless := "committed", "ABORT", ""
	if x.Outcome == Fail {
		outcome, marker = "aborted", "COMMIT"
	}
	if !h.Durable && txn.epoch >= p.disk.Safe {
		unless = "an unclean election lost the right marker; the metadata log would show that"
	}
	h.breach(Atomic, p, x.Op, unless, fmt.Sprintf("%s %s a transaction, but the marker for its record at offset %d says %s", x.Client, outcome, offset, marker),
		p.disk.says(txn.marker, "has the %s marker", marker), x.evidence(offset))
}
