package clients

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/replicas"
)

// Disk is the newest copy of a partition. It may still be older than the history.
type Disk struct {
	Broker      string                      // "broker 2"
	At          func(offset int64) spec.Ref // returns the position of an offset
	Start       int64                       // records below it were deleted
	High        int64                       // records below it are committed
	Compacted   bool
	Uncompacted bool // both are false if it is unknown

	// Safe is a leader epoch. All leaders before it were elected from the in-sync replicas, so none of them may lack a
	// committed record. It is 0 without the metadata log.
	Safe int32
	// Unclean: some leader was elected that may have lacked committed records.
	Unclean bool

	compared, matched int // sightings at its offsets, and how many of them it confirms

	partition *partition
	end       int64
	open      map[int64]*transaction // by producer id
	ahead     []jump                 // that start at or after the last record, by their start
	covered   int64                  // the jumps that started earlier end here
}

// Stored is a record on a disk.
type Stored struct {
	Offset int64
	Epoch  int32 // of the leader that wrote it
	Kind   replicas.Kind
	Value  []byte
	Stamp
	BatchTime int64 // the highest timestamp of its batch
	Producer  int64 // -1 outside of a transaction
}

// onDisk is what is kept of a Stored record.
type onDisk struct {
	epoch  int32
	marker bool
	txn    *transaction // nil outside of one
}

type transaction struct {
	end    replicas.Kind // Commit or Abort; Data while it is open
	marker int64         // its offset
	epoch  int32         // of the leader that wrote the marker
}

// Compare adds the disk of a partition after the last operation. It reports whether the history names the partition.
// If so, pass all records to [Disk.See].
func (h *History) Compare(name string, d *Disk) bool {
	p := h.partitions[name]
	if p == nil {
		return false
	}
	p.disk, d.partition = d, p
	p.uncompacted = (p.uncompacted || d.Uncompacted) && !d.Compacted
	p.rewritten = d.Unclean
	d.ahead = slices.SortedFunc(slices.Values(p.jumps), func(a, b jump) int { return cmp.Compare(a.from.offset, b.from.offset) })
	return true
}

// See adds the next record. Only those are kept that a client saw or jumped over.
func (d *Disk) See(r *Stored) {
	if r.Offset != d.end { // a marker may be among the missing records
		clear(d.open)
	}
	d.end = r.Offset + 1
	var txn *transaction
	if r.Producer >= 0 {
		txn = entry(&d.open, r.Producer)
		if r.Kind != replicas.Data {
			if r.Offset < d.High { // a marker above the high watermark may still be truncated
				*txn = transaction{r.Kind, r.Offset, r.Epoch}
			}
			delete(d.open, r.Producer)
		}
	}
	for ; len(d.ahead) > 0 && d.ahead[0].from.offset < r.Offset; d.ahead = d.ahead[1:] {
		d.covered = max(d.covered, d.ahead[0].to.offset)
	}
	if r.Offset < d.Start || d.partition.slots[r.Offset] == nil && r.Offset >= d.covered {
		return
	}
	s := entry(&d.partition.slots, r.Offset)
	s.disk = &onDisk{r.Epoch, r.Kind != replicas.Data, txn}
	for i := range s.seen {
		s.seen[i].stored = !s.disk.marker && s.seen[i].value.stored(r)
		if d.compared++; s.seen[i].stored {
			d.matched++
		}
	}
}

// dropForeignDisks ignores the disks if they contradict most of the history. Then they are probably from another run,
// and a few values match by chance.
func (h *History) dropForeignDisks() {
	compared, matched := 0, 0
	for _, p := range h.partitions {
		if p.disk != nil {
			compared, matched = compared+p.disk.compared, matched+p.disk.matched
		}
	}
	if 3*matched >= compared { // at least a third match
		return
	}
	h.unknown("the disks match only %d of %s in the history, so the two are not compared; they may be from different runs, or encode values differently", matched, records(compared))
	for _, p := range h.partitions {
		p.disk, p.uncompacted = nil, h.Uncompacted
		for _, s := range p.slots {
			s.disk = nil
			for i := range s.seen {
				s.seen[i].stored = false
			}
		}
	}
}

func (d *Disk) says(offset int64, format string, args ...any) spec.Evidence {
	return spec.Evidence{Ref: d.At(offset), Server: d.Broker, What: fmt.Sprintf(format, args...)}
}

// ended reports whether the disk has a record here whose transaction ended in a certain way.
func (s *slot) ended(how replicas.Kind) bool {
	return s.disk != nil && !s.disk.marker && s.disk.txn != nil && s.disk.txn.end == how
}

// newest is the last operation of each file among some operations.
type newest map[int]*Op

func (n newest) add(op *Op) {
	if last := n[op.File]; last == nil || last.began < op.began {
		n[op.File] = op
	}
}

// after reports whether one of the operations began after op ended.
func (n newest) after(op *Op) bool {
	for _, last := range n {
		if op.before(last) {
			return true
		}
	}
	return false
}
