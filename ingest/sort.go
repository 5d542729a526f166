package ingest

import (
	"cmp"
	"hash/maphash"
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/ingest/internal/spool"
)

// A search engine returns its hits by its own coarse times, or in no order at all. The lines have times of their own, which
// are often finer, so an export that has lost their order is sorted by those. A log whose wrappers keep their order is
// never sorted: where its time goes back, a clock was set back or two threads have raced.

// disorder counts the records whose order neither their own times nor those of their wrappers explain.
type disorder struct {
	stamps       Stamps
	own, wrapper int64 // of the last record with a time
	forwards     int   // if the oldest line is meant to come first
	backwards    int
	pairs, ties  int // records that follow another; those of them whose wrappers are too coarse to tell
}

func (d *disorder) see(rec *Record) {
	if rec.Time == 0 || rec.continues {
		return
	}
	stamp, ok := d.stamps.Of(rec)
	if !ok {
		return
	}
	grain := int64(time.Millisecond)
	if rec.Time%int64(time.Second) == 0 {
		grain = int64(time.Second)
	}
	step := stamp.Time - d.own
	tied := rec.Time == d.wrapper && max(step, -step) < grain // the wrappers are too coarse to tell
	if d.pairs++; tied && step != 0 {
		d.ties++
	}
	switch {
	case d.own == 0:
	case step < 0 && (tied || rec.Time < d.wrapper):
		d.forwards++
	case step > 0 && (tied || rec.Time > d.wrapper):
		d.backwards++
	}
	d.own, d.wrapper = stamp.Time, rec.Time
}

// shuffledFrom is how many such records show a lost order. Fewer are a clock that was set back.
const shuffledFrom = 3

func (d *disorder) shuffled() bool { return d.shows(min(d.forwards, d.backwards)) }

// shows reports whether so many records out of order are a lost order. Without ties they must be a third of all, since a
// journal keeps its order however often its clock is set back.
func (d *disorder) shows(records int) bool {
	return records >= shuffledFrom && (d.ties >= shuffledFrom || 3*records >= d.pairs)
}

// mostSorted is the largest log that is sorted, in bytes. That is done in memory.
const mostSorted = 256 << 20

// entry is a line with a time, and those without one that follow it.
type entry struct {
	own, wrapper int64
	records      []Record
}

// sort puts the lines of a part in the order of their times. Lines that the times leave in no order are [Unplaced].
func (p *Part) sort() {
	if p.log.Size > mostSorted {
		return
	}
	entries, shuffled := p.entries()
	if !shuffled {
		return
	}
	alignZones(entries)
	byTime := func(a, b entry) int { return cmp.Or(cmp.Compare(a.own, b.own), cmp.Compare(a.wrapper, b.wrapper)) }
	slices.SortStableFunc(entries, byTime)
	p.log, p.backwards = new(spool.Spool).New(), false
	for i, e := range entries {
		if i > 0 && byTime(entries[i-1], e) == 0 {
			e.records[0].Flaws |= Unplaced
		}
		for k := range e.records {
			keep(p.log, &e.records[k])
		}
	}
}

// entries reads a part, and reports whether it is shuffled. A line that was sent again shows no disorder.
func (p *Part) entries() (entries []entry, shuffled bool) {
	src := fromSpool(p.log, p.backwards, nil, p.File, 0, nil)
	defer src.Close()
	var d disorder
	var stamps Stamps
	seen := map[uint64]bool{}
	var rec Record
	for src.Next(&rec) {
		rec.Data = slices.Clone(rec.Data)
		if hash := maphash.Bytes(lineSeed, rec.Data); !seen[hash] {
			seen[hash] = true
			d.see(&rec)
		}
		stamp, dated := stamps.Of(&rec)
		if dated && !rec.continues || entries == nil {
			entries = append(entries, entry{own: stamp.Time, wrapper: rec.Time})
		}
		last := &entries[len(entries)-1]
		last.records = append(last.records, rec)
	}
	return entries, d.shows(d.forwards) && src.Err() == nil
}

// alignZones moves the lines that have only the time of their wrapper into the time zone of the others.
func alignZones(entries []entry) {
	var ahead []int64
	for _, e := range entries {
		if e.own != e.wrapper && e.wrapper != 0 {
			ahead = append(ahead, e.own-e.wrapper)
		}
	}
	if len(ahead) == 0 {
		return
	}
	slices.Sort(ahead)
	zone := int64(time.Duration(ahead[len(ahead)/2]).Round(15 * time.Minute))
	for i := range entries {
		if e := &entries[i]; e.own == e.wrapper {
			e.own += zone
		}
	}
}
