package value

import "slices"

// log is memory that sequences share: each is a window into it. Items are only ever added.
type log struct {
	items  []Value
	hashes []uint64 // hashes[i] is the hash of the first i items
	vague  []int32  // the positions of the items with unknown parts, in order
	last   Value    // the latest result of SubSeq; invariants ask for the same one many times

	// The first typed items are members of set, so a type invariant skips them.
	typed int
	set   Value

	name     *class     // identifies the log in an overlap, without keeping it alive; nil until needed
	overlaps []*overlap // the newest last
}

// overlap says that items[from:to] of a log are identical to those of another log, shift places later.
type overlap struct {
	with            *class
	from, to, shift int
}

const (
	short        = 8  // sequences up to this length are cheap to copy and to compare
	mostOverlaps = 16 // of one log
)

func (l *log) add(v Value) {
	n := len(l.items)
	if v.vague() {
		l.vague = append(l.vague, int32(n))
	}
	l.items, l.hashes = append(l.items, v), append(l.hashes, plus(times(l.hashes[n], base), v.Hash()))
}

// vagueBefore counts the items with unknown parts among the first n.
func (l *log) vagueBefore(n int) int {
	i, _ := slices.BinarySearch(l.vague, int32(n))
	return i
}

// window returns items[from:to] as a sequence.
func (l *log) window(from, to int) Value {
	if from >= to {
		return empty
	}
	h := l.hashes[to]
	if from > 0 {
		h = minus(h, times(l.hashes[from], power(to-from)))
	}
	return Value{&object{
		kind: KindSequence, items: l.items[from:to:to], n: int64(from), log: l,
		hash: ofLength(h, to-from), unknown: len(l.vague) > 0 && l.vagueBefore(to) > l.vagueBefore(from),
	}, 0}
}

// growable returns a log that ends with this sequence, and where the sequence starts in it. It makes
// a copy if other items follow the sequence, or if a queue has left many old ones behind.
func (o *object) growable() (l *log, from int) {
	old, from, n := o.log, int(o.n), o.size()
	if old != nil && from+n == len(old.items) && from <= n+far {
		return old, from
	}
	l = &log{items: make([]Value, 0, n+n/8+2), hashes: make([]uint64, 1, n+n/8+3)}
	if old == nil || from > 0 || n <= far {
		for _, v := range o.allItems() {
			l.add(v)
		}
		return l, 0
	}
	// A long log was cut at its end. All that we know about the rest stays true.
	l.items, l.hashes = append(l.items, o.allItems()...), append(l.hashes[:0], old.hashes[:n+1]...)
	l.vague = slices.Clone(old.vague[:old.vagueBefore(n)])
	l.set, l.typed = old.set, min(old.typed, n)
	old.overlap(0, l, 0).to = n
	return l, 0
}

// overlap returns how far the items from a position on are known to match those of another log.
// The caller may extend it.
func (l *log) overlap(at int, other *log, otherAt int) *overlap {
	if other.name == nil {
		other.name = &class{}
	}
	for _, o := range slices.Backward(l.overlaps) {
		if o.with == other.name && o.shift == otherAt-at && o.from <= at && at <= o.to {
			return o
		}
	}
	if len(l.overlaps) == mostOverlaps {
		l.overlaps = slices.Delete(l.overlaps, 0, 1)
	}
	o := &overlap{with: other.name, from: at, to: at, shift: otherAt - at}
	l.overlaps = append(l.overlaps, o)
	return o
}
