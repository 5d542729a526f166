package replicas

// Written is what the transactions of all producers have left in a partition, by the copy of its latest leader.
type Written struct {
	Copy      int // its number
	Producers map[int64]*Transactional
	// First and Last are the times of the first and the last marker, by the clocks of brokers, in milliseconds since 1970.
	First, Last int64
	LastMarker  int64 // the offset of the last one
	Compacted   bool  // markers may be missing, now or in a later copy
	Whole       bool  // none is missing: the log cleaner has removed nothing yet
}

// Transactional is what a producer's transactions have left in a partition.
type Transactional struct {
	Ended []Ended // the last of them, the oldest first
	Whole bool    // these are all
	Open  int64   // where the open one begins; -1 if there is none
	Epoch int16   // of the open one
	// OpenBy is the time of the first marker after Open, of any producer; 0 if there is none. The times of data prove nothing,
	// because producers choose them.
	OpenBy int64
}

// Ended is the marker of a transaction.
type Ended struct {
	Offset int64
	Epoch  int16
	Data   int16 // the epoch of its data; -1 if it has none here
	Commit bool
}

// remembered is how many ended transactions of a producer are kept for a partition.
const remembered = 2048

// mark notes the marker of a transaction.
func (w *producer) mark(c *Copy, b *Batch) {
	if w.transactions == nil {
		w.transactions = &Transactional{Whole: c.first == 0 && c.Start == 0}
	}
	t := w.transactions
	if len(t.Ended) == remembered {
		t.Ended, t.Whole = append(t.Ended[:0], t.Ended[remembered/2:]...), false
	}
	e := Ended{Offset: b.Base, Epoch: b.ProducerEpoch, Data: -1, Commit: b.Kind == Commit}
	if w.open >= 0 {
		e.Data = w.epoch
	}
	t.Ended = append(t.Ended, e)
	if c.firstMarker == 0 {
		c.firstMarker = b.Time
	}
	for _, other := range c.opened {
		other.openBy = b.Time
	}
	c.opened = c.opened[:0]
	c.lastMarker, c.lastMarkerAt = b.Time, b.Base
}

// written returns what the transactions have left; nil if there were none.
func (p *Partition) written(copy int) *Written {
	if copy < 0 {
		return nil
	}
	c := p.Copies[copy]
	all := &Written{Copy: copy, Producers: map[int64]*Transactional{}, First: c.firstMarker, Last: c.lastMarker, LastMarker: c.lastMarkerAt,
		Compacted: p.Compacted, Whole: c.first == 0 && c.Start == 0 && !c.gap}
	for id, w := range c.producers {
		// The log cleaner never passes an open transaction. So if it has passed this one, it has removed the marker.
		if p.Compacted && w.open < c.cleaned {
			w.open = -1
		}
		t := w.transactions
		if t == nil {
			if w.open < 0 {
				continue
			}
			t = &Transactional{}
		}
		t.Open, t.Epoch, t.OpenBy = w.open, w.epoch, w.openBy
		all.Producers[id] = t
	}
	if len(all.Producers) == 0 {
		return nil
	}
	return all
}
