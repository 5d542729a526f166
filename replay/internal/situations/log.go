package situations

import "slices"

// point is the position of an entry.
type point struct {
	index int64
	term  uint64
}

// behind reports whether a log that ends at p is less up to date than one that ends at other.
func (p point) behind(other point) bool {
	return p.term < other.term || p.term == other.term && p.index < other.index
}

// log is the last known entry of each term, in ascending order.
type log []point

// maxLog is how many terms of a log are kept.
const maxLog = 32

func (l log) last() point {
	if len(l) == 0 {
		return point{}
	}
	return l[len(l)-1]
}

// termAt returns the term of an entry, or 0 if the log ends before it.
func (l log) termAt(index int64) uint64 {
	term := uint64(0)
	for i := len(l) - 1; i >= 0 && l[i].index >= index; i-- {
		term = l[i].term
	}
	return term
}

// add notes that the log has an entry, and drops what contradicts that.
func (l *log) add(p point) {
	if p.term == 0 || l.termAt(p.index) == p.term {
		return
	}
	if n := len(*l); n > 0 && (*l)[n-1].term == p.term && (*l)[n-1].index < p.index {
		(*l)[n-1] = p
		return
	}
	kept := slices.DeleteFunc(*l, func(q point) bool {
		return q.term <= p.term && q.index >= p.index || q.term >= p.term && q.index <= p.index
	})
	at, _ := slices.BinarySearchFunc(kept, p, func(q, p point) int { return int(q.index - p.index) })
	*l = slices.Insert(kept, at, p)
	if len(*l) > maxLog {
		*l = slices.Delete(*l, 0, 1)
	}
}

// endAt makes an entry the last one.
func (l *log) endAt(p point) {
	*l = slices.DeleteFunc(*l, func(q point) bool { return q.term >= p.term || q.index >= p.index })
	l.add(p)
}

// follow takes a leader's log up to an index, and reports whether that replaces entries.
func (l *log) follow(leader log, end int64) (replaces bool) {
	term := leader.termAt(end)
	if term == 0 || l.termAt(end) == term {
		return false
	}
	shared := min(end, l.last().index)
	replaces = len(*l) > 0 && l.termAt(shared) != leader.termAt(shared)
	*l = append((*l)[:0], leader...)
	l.endAt(point{end, term})
	return replaces
}
