package replicas

import (
	"github.com/tracecheck/tracecheck/internal/census"
	"github.com/tracecheck/tracecheck/internal/lists"
)

// Copy is what one broker has of a partition.
type Copy struct {
	Name   string // "broker 3"
	Broker string // its id; a broker may have several disks, or an older copy of one

	Start  int64   // the first offset that was not deleted; 0 if it is not known
	High   int64   // its last checkpointed high watermark; 0 if unknown
	Listed []Epoch // leader-epoch-checkpoint

	// Snapshots are its producer snapshots, by offset.
	Snapshots []Snapshot

	begun     bool    // a batch was read, so first and last are valid
	first     int64   // the offset of the first batch
	last      Batch   // the latest
	epochs    []Epoch // as the batches show them
	producers map[int64]*producer
	latest    *producer // whose batch came last
	aborted   []Aborted // in the present segment, with data
	gap       bool      // something is missing between its batches, or in one
	cleaned   int64     // the log cleaner has come at least this far, if the gaps are its work

	firstMarker, lastMarker int64 // their times
	lastMarkerAt            int64
	opened                  []*producer // whose transactions began after the last marker
}

// Epoch says where the records of a leader's epoch begin.
type Epoch struct {
	Epoch int32
	Start int64
	end   int64 // the offset after its last remaining record; the log cleaner may have removed later ones
}

// end returns the offset after the last record.
func (c *Copy) end() int64 {
	if !c.begun {
		return 0
	}
	return c.last.Last + 1
}

// listed compares leader-epoch-checkpoint with the batches.
func (p *Partition) listed(copy int, c *Copy) {
	for i, e := range c.Listed {
		if i == 0 {
			continue // it moves up when old records are deleted
		}
		if before := c.Listed[i-1]; e.Epoch <= before.Epoch || e.Start < before.Start {
			p.breachAt(EpochsListed, copy, e.Start, int64(e.Epoch), false, "leader-epoch-checkpoint of %s lists epoch %d from offset %d after epoch %d from offset %d",
				c.Name, e.Epoch, e.Start, before.Epoch, before.Start)
			continue
		}
		p.tallies[epochsListed].Verified++
		for _, own := range c.epochs {
			if own.Epoch == e.Epoch && own.Start < e.Start {
				p.breachAt(EpochsListed, copy, own.Start, int64(e.Epoch), false, "leader-epoch-checkpoint of %s lists epoch %d from offset %d, and its first batch is at offset %d",
					c.Name, e.Epoch, e.Start, own.Start)
			}
		}
	}
}

// Departure says that a copy diverges from the latest leader's copy at offset From. When the
// broker comes back it drops it.
type Departure struct {
	Copy, Leader int // numbers of copies
	From, To     int64
	Epoch, Last  int32 // of the first and the last record that part
	Next         int32 // the epoch that begins at From in the other copy
	High         int64 // the high watermark of the copy
}

// departures compares each copy with the one of the highest epoch.
func (p *Partition) departures(latest int) (all []Departure) {
	for k, c := range p.Copies {
		if k == latest || !c.begun {
			continue
		}
		own, next, departs := c.log().DepartureFrom(p.Copies[latest].log())
		if from := max(next.Start, own.Start); departs && from >= c.Start {
			all = append(all, Departure{
				Copy: k, Leader: p.witness(latest, c.Broker, own.Number, next), From: from, To: c.end(),
				Epoch: own.Number, Last: c.last.Epoch, Next: next.Number, High: c.High,
			})
		}
	}
	return all
}

// log returns the epochs of a copy.
func (c *Copy) log() *census.Log {
	convert := func(e Epoch) census.Epoch { return census.Epoch{Number: e.Epoch, Start: e.Start, End: e.end} }
	return &census.Log{Listed: lists.Map(c.Listed, convert), Epochs: lists.Map(c.epochs, convert)}
}

// latest returns the copy with the highest leader epoch, and among those the longest; -1 if there is none.
func (p *Partition) latest() (latest int) {
	latest = -1
	for k, c := range p.Copies {
		if latest < 0 || c.newer(p.Copies[latest]) {
			latest = k
		}
	}
	return latest
}

// witness returns a copy on another broker that agrees on where epoch next begins, or else latest.
func (p *Partition) witness(latest int, broker string, epoch int32, next census.Epoch) int {
	for k, c := range p.Copies {
		if after, found := c.log().EpochAfter(epoch); found && after == next && c.Broker != broker {
			return k
		}
	}
	return latest
}

// newer compares two copies by leader epoch, then by length.
func (c *Copy) newer(other *Copy) bool {
	a, b := c.lastEpoch(), other.lastEpoch()
	return a > b || a == b && c.end() > other.end()
}

func (c *Copy) lastEpoch() (last int32) {
	last = -1
	for _, list := range [][]Epoch{c.Listed, c.epochs} {
		if n := len(list); n > 0 {
			last = max(last, list[n-1].Epoch)
		}
	}
	return last
}

// Forget says that some batches of a copy are missing or unreadable. No rule looks across the gap.
func (p *Partition) Forget(copy int) {
	c := p.Copies[copy]
	c.begun, c.producers, c.latest, c.aborted = false, nil, nil, nil
	c.firstMarker, c.opened = 0, nil
}
