package replicas

import "fmt"

// Snapshot is what a broker has written down of the producers, as they were when its log ended at offset At.
type Snapshot struct {
	At        int64
	Producers []Remembered
}

// Remembered is one producer in a snapshot.
type Remembered struct {
	Producer int64
	Epoch    int16
	Sequence int32 // the last; -1 if there is none
	Last     int64 // the offset of the last record; -1 if there is none
	Open     int64 // where the open transaction begins; -1 if there is none
}

// snapshots compares the snapshots up to an offset with the log.
func (p *Partition) snapshots(copy int, c *Copy, end int64) {
	for len(c.Snapshots) > 0 && c.Snapshots[0].At <= end {
		s := &c.Snapshots[0]
		c.Snapshots = c.Snapshots[1:]
		if s.At <= c.end() { // else records are missing before it
			agrees := true
			for i := range s.Producers {
				agrees = p.remembered(copy, c, s.At, &s.Producers[i]) && agrees
			}
			if agrees {
				p.tallies[snapshotAgrees].Verified++
			}
		}
	}
}

// remembered reports whether a producer in a snapshot agrees with the log.
func (p *Partition) remembered(copy int, c *Copy, at int64, r *Remembered) bool {
	w := c.producers[r.Producer]
	if w == nil || w.at < c.Start {
		return true // all that it wrote is deleted
	}
	// A broker forgets an idle producer. If a marker is all that it has seen of it since, it knows no sequence.
	forgotten := r.Sequence == -1 && w.at != w.last
	wrong := ""
	switch {
	case r.Epoch != w.epoch:
		wrong = fmt.Sprintf("epoch %d, and the log has epoch %d", r.Epoch, w.epoch)
	case w.known && r.Sequence != w.sequence && !forgotten:
		wrong = fmt.Sprintf("sequence %d as the last, and the log has %d", r.Sequence, w.sequence)
	case w.whole && r.Open != w.open:
		wrong = fmt.Sprintf("%s, and the log has %s", opened(r.Open), opened(w.open))
	default:
		return true
	}
	p.breachAt(SnapshotAgrees, copy, w.at, r.Producer, true, "%020d.snapshot of %s says of producer %d: %s", at, c.Name, r.Producer, wrong)
	return false
}

func opened(at int64) string {
	if at < 0 {
		return "no open transaction"
	}
	return fmt.Sprintf("a transaction that is open since offset %d", at)
}

// Aborted is an entry of a transaction index, or what should be one: the first record of an aborted transaction, and its
// marker. First is -1 if it is not known.
type Aborted struct {
	Producer    int64
	First, Last int64
}

// Indexed compares a segment that has been read with its transaction index. Up to whole the index is
// known to be complete: beyond, the broker may have been stopped before it wrote an entry.
func (p *Partition) Indexed(copy int, index []Aborted, whole int64) {
	c := p.Copies[copy]
	// Both lists are sorted by the offset of the marker, so walk them together.
	rest, broken := index, p.counts[AbortsIndexed]
	for _, a := range c.aborted {
		for len(rest) > 0 && rest[0].Last < a.Last {
			p.unfounded(copy, c, rest[0])
			rest = rest[1:]
		}
		switch {
		case len(rest) > 0 && rest[0].Last == a.Last:
			e := rest[0]
			rest = rest[1:]
			if e.Producer == a.Producer && (e.First == a.First || a.First < 0) {
				continue
			}
			p.breachAt(AbortsIndexed, copy, a.Last, a.Producer, true, "the transaction index of %s says that the marker at offset %d aborts producer %d from offset %d on, and it aborts producer %d from offset %d on",
				c.Name, a.Last, e.Producer, e.First, a.Producer, a.First)
		case a.Last < whole || len(rest) > 0: // the index is complete up to here, or has later entries
			p.breachAt(AbortsIndexed, copy, a.Last, a.Producer, true, "the transaction index of %s lacks the transaction of producer %d that was aborted at offset %d: consumers read its records, though they should not",
				c.Name, a.Producer, a.Last)
		}
	}
	for _, e := range rest {
		if e.Last < c.end() {
			p.unfounded(copy, c, e)
		}
	}
	if p.counts[AbortsIndexed] == broken {
		p.tallies[abortsIndexed].Verified++
	}
	c.aborted = c.aborted[:0]
}

// unfounded reports an entry without a marker.
func (p *Partition) unfounded(copy int, c *Copy, e Aborted) {
	if e.First < c.first {
		return // its data may be deleted
	}
	p.breachAt(AbortsIndexed, copy, e.Last, e.Producer, true, "the transaction index of %s lists a transaction of producer %d, offsets %d to %d, that was not aborted there: consumers miss its records",
		c.Name, e.Producer, e.First, e.Last)
}

// NotIndexed says that a segment has no index. That is right if nothing in it was aborted, and otherwise the file may not
// have been copied. Whole says that the other files of the folder are here.
func (p *Partition) NotIndexed(copy int, whole bool) {
	c := p.Copies[copy]
	if whole && c.begun && len(c.aborted) == 0 {
		p.tallies[abortsIndexed].Verified++
	}
	c.aborted = c.aborted[:0]
}
