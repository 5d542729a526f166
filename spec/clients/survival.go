package clients

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/loss"
)

// survival finds the records that were replaced by others at their offsets.
//
// A disk that lacks a record proves nothing by itself: it may be an old copy, or store values in another encoding.
// It must also have a record that a client saw later, at the same or a higher offset. So this pass goes backwards.
func (h *History) survival(p *partition) {
	stored, first := newest{}, len(h.result.Breaches)
	for _, offset := range slices.Backward(p.offsets) {
		s := p.slots[offset]
		for _, x := range s.seen {
			if x.stored && x.value != (Value{}) {
				stored.add(x.Op)
			}
		}
		winner := s.winner(stored)
		var lost []*sighting
		var proof spec.Evidence
		safe := h.Durable
		for i := range s.seen {
			switch x := &s.seen[i]; {
			// The disk has another committed record here, and it is newer than this sighting.
			case s.disk != nil && !x.stored && offset < p.disk.High && stored.after(x.Op):
				lost, safe = append(lost, x), safe || s.disk.epoch < p.disk.Safe
				proof = p.disk.says(offset, "has another record there, from leader epoch %d", s.disk.epoch)
			case x.differs(winner):
				lost, proof = append(lost, x), winner.evidence(offset)
			default:
				h.kept(p, offset, x)
			}
		}
		h.lose(p, offset, lost, safe, proof)
	}
	slices.Reverse(h.result.Breaches[first:])
}

// differs reports whether two clients certainly saw different records.
func (s *sighting) differs(other *sighting) bool {
	a, b := s.value, other.value
	switch {
	case s == other || s.stored && other.stored:
		return false
	case a.Time == 0 || b.Time == 0:
		return a.Text != b.Text && a.Text != "" && b.Text != ""
	case a.KeySize != b.KeySize || a.Size != b.Size:
		return true
	case s.read == other.read:
		return a.Time != b.Time
	case s.read:
		a, b = b, a
	}
	// A broker acknowledges a retry with the highest timestamp of its batch, so the producer may see a later one.
	return a.Time < b.Time
}

// winner returns the sighting of the record that most likely stayed. If they differ, one was lost in any case, and the choice
// blames Kafka as little as possible. Stored are the operations that the disk confirms from this offset on.
func (s *slot) winner(stored newest) (best *sighting) {
	for i := range s.seen {
		switch x := &s.seen[i]; {
		case best == nil:
			best = x
		case x.committed() != best.committed():
			if x.committed() {
				best = x
			}
		// With equal guarantees the later one wins. A record on a disk that is newer than the other sighting counts as
		// later.
		case x.stored && stored.after(best.Op), !x.before(best.Op) && !(best.stored && stored.after(x.Op)):
			best = x
		}
	}
	return best
}

// kept accounts for a record that nothing contradicts.
func (h *History) kept(p *partition, offset int64, x *sighting) {
	s := p.slots[offset]
	if x.read {
		if x.stored || len(s.seen) > 1 {
			h.verified(OneValue)
		}
		return
	}
	if !x.promised() {
		return
	}
	if x.Acks != "1" && (x.stored || s.reader() != nil) {
		h.verified(Kept)
	}
	switch d := p.disk; {
	case d == nil:
	case x.stored:
		h.result.Stored++
	case offset < d.Start:
		h.result.Deleted++
	case s.disk == nil && d.Compacted && offset < d.end:
		h.result.Compacted++
	default:
		h.result.Missed = append(h.result.Missed, x.missed(p, offset, nil))
	}
}

// reader returns the first read of the record that stayed; nil if nobody read it.
func (s *slot) reader() *sighting {
	for i := range s.seen {
		if x := &s.seen[i]; x.read && !x.gone {
			return x
		}
	}
	return nil
}

// lose reports the records that are gone from an offset, each once. Safe says that no setting allows the loss of a
// committed record there.
func (h *History) lose(p *partition, offset int64, lost []*sighting, safe bool, proof spec.Evidence) {
	for _, first := range lost {
		if first.gone {
			continue
		}
		// If several clients saw the record, use the one with the strongest guarantee.
		x := first
		for _, same := range lost {
			if !same.differs(first) {
				same.gone = true
				if same.committed() && (!x.committed() || x.read && !same.read) {
					x = same
				}
			}
		}
		p.rewritten = p.rewritten || x.committed() || x.Acks == "" // unknown acks may have been acks=all
		switch {
		case !x.read && x.Outcome == Fail: // nobody misses it
		case safe && x.read:
			h.breach(OneValue, p, x.Op, "", fmt.Sprintf("%s read %s at offset %d, but that offset also holds another record", x.Client, x.value, offset), x.evidence(offset), proof)
		case safe && x.committed():
			h.breach(Kept, p, x.Op, "", fmt.Sprintf("%s was acknowledged with acks=all at offset %d, but it is gone", x.value, offset), x.evidence(offset), proof)
		default:
			h.result.Missed = append(h.result.Missed, x.missed(p, offset, &proof))
		}
	}
}

func (s *sighting) missed(p *partition, offset int64, proof *spec.Evidence) loss.Missed {
	m := loss.Missed{Partition: p.name, Offset: uint64(offset), Value: s.value.Text, Seen: s.evidence(offset), Proof: proof, Committed: spec.Unknown}
	switch {
	case s.committed():
		m.Committed = spec.Holds
	case s.Acks != "":
		m.Committed = spec.Fails
	}
	return m
}
