package replicas

// producer is what a broker remembers of a producer in one copy.
type producer struct {
	epoch    int16 // -1 before its first batch
	marked   bool  // a marker has raised the epoch
	known    bool  // the last sequence is known
	whole    bool  // the log shows where the open transaction begins, if there is one
	sequence int32 // the last of the epoch; -1 if there is none yet
	first    int32 // the first of the epoch that the log shows
	open     int64 // where the open transaction begins; -1 if there is none
	openBy   int64 // see [Transactional.OpenBy]
	last     int64 // the offset of the last record with data; -1 if the epoch has none yet
	at       int64 // the offset of the last record or marker
	time     int64 // the timestamp of that batch, in milliseconds since 1970

	transactions *Transactional // those that have ended; nil if none has
}

// Memory is how long every broker remembers an idle producer, in milliseconds: half of the default of
// producer.id.expiration.ms.
const Memory = 12 * 60 * 60 * 1000

// produce judges a batch by what its producer has written before.
func (p *Partition) produce(copy int, c *Copy, b *Batch) {
	if len(c.Snapshots) > 0 && c.Snapshots[0].At <= b.Base {
		p.snapshots(copy, c, b.Base)
	}
	w := c.latest
	if w == nil || c.last.Producer != b.Producer {
		if w = c.producers[b.Producer]; w == nil {
			if c.producers == nil {
				c.producers = make(map[int64]*producer)
			}
			w = &producer{epoch: -1, sequence: -1, open: -1, last: -1, whole: c.first == 0}
			c.producers[b.Producer] = w
		}
		c.latest = w
	}
	switch b.Kind {
	case Abort, Commit:
		p.end(copy, c, b, w)
	case Data:
		p.write(copy, c, b, w)
	}
}

// write checks a batch of data and updates its producer.
func (p *Partition) write(copy int, c *Copy, b *Batch, w *producer) {
	// A broker accepts any sequence from a producer that it has forgotten. So check only if the last batch is recent and
	// not deleted.
	if w.epoch >= 0 && p.Fresh > 0 && min(w.time, b.Time) >= p.Fresh && b.Time-w.time < Memory && w.at >= c.Start {
		p.inSequence(copy, b, w)
	}
	if w.open >= 0 {
		if !b.Transactional {
			p.breach(OnlyTransactional, copy, b, true, "producer %d writes outside of its transaction, which is open since offset %d", b.Producer, w.open).
				because(p, copy, w.open, "begins the transaction")
		} else {
			p.tallies[onlyTransactional].Verified++
		}
	} else if b.Transactional {
		w.open, w.openBy = b.Base, 0
		c.opened = append(c.opened, w)
	}
	if b.ProducerEpoch != w.epoch || w.first < 0 || !w.known {
		w.first = b.Sequence
	}
	w.epoch, w.marked, w.known = b.ProducerEpoch, false, true
	w.sequence, w.last, w.at, w.time = b.lastSequence(), b.Last, b.Last, b.Time
}

// inSequence judges the epoch and the sequence of data.
func (p *Partition) inSequence(copy int, b *Batch, w *producer) {
	switch {
	case b.ProducerEpoch < w.epoch && w.marked:
		p.breach(EpochAfterMarker, copy, b, true, "producer %d writes in epoch %d, and a marker has ended its transaction with epoch %d", b.Producer, b.ProducerEpoch, w.epoch)
		return
	case b.ProducerEpoch < w.epoch:
		p.breach(ProducerEpochsRise, copy, b, true, "producer %d writes in epoch %d after it wrote in epoch %d", b.Producer, b.ProducerEpoch, w.epoch).
			because(p, copy, w.at, "has epoch %d", w.epoch)
		return
	}
	if w.marked {
		p.tallies[epochAfterMarker].Verified++
	}
	p.tallies[producerEpochsRise].Verified++
	switch next := follows(w.sequence); {
	case b.ProducerEpoch > w.epoch || w.sequence < 0 && w.known: // the first data of an epoch
		if b.Sequence != 0 {
			p.breach(EpochBeginsAtZero, copy, b, true, "producer %d begins epoch %d with sequence %d", b.Producer, b.ProducerEpoch, b.Sequence)
			return
		}
		p.tallies[epochBeginsAtZero].Verified++
	case !w.known: // only markers so far, so any sequence may follow
	case b.Sequence == next:
		p.tallies[noGaps].Verified++
		p.tallies[noRepeats].Verified++
	case b.Sequence < next && b.Sequence >= w.first:
		p.breach(NoRepeats, copy, b, true, "producer %d has written sequence %d of epoch %d before", b.Producer, b.Sequence, b.ProducerEpoch).
			because(p, copy, w.at, "ends with sequence %d", w.sequence)
	default:
		p.breach(NoGaps, copy, b, true, "producer %d continues with sequence %d of epoch %d, but the next one is %d", b.Producer, b.Sequence, b.ProducerEpoch, next).
			because(p, copy, w.at, "ends with sequence %d", w.sequence)
	}
}

// end notes the end of a transaction.
func (p *Partition) end(copy int, c *Copy, b *Batch, w *producer) {
	w.mark(c, b)
	if b.Kind == Abort && w.open >= 0 {
		first := w.open
		if !w.whole {
			first = -1 // it may have begun in what was deleted
		}
		c.aborted = append(c.aborted, Aborted{Producer: b.Producer, First: first, Last: b.Base})
	}
	if b.ProducerEpoch < w.epoch && p.Fresh > 0 && min(w.time, b.Time) >= p.Fresh {
		p.breach(ProducerEpochsRise, copy, b, true, "a marker ends a transaction of producer %d in epoch %d, and it has reached epoch %d", b.Producer, b.ProducerEpoch, w.epoch)
	}
	// A marker with a new epoch resets the sequence. If it is the first that we see of the producer, the sequence stays
	// unknown.
	if b.ProducerEpoch != w.epoch {
		w.marked, w.known, w.sequence, w.last, w.first = true, w.epoch >= 0, -1, -1, -1
	}
	w.epoch, w.open, w.whole, w.at, w.time = b.ProducerEpoch, -1, true, b.Base, b.Time
}
