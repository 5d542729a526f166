package partitions

import (
	"cmp"
	"math"
	"slices"
)

// once counts each lost record once, for the first leader that lacked it. Losses whose leader has no lines come first.
func (p *partition) once(all []*gone) (left []*gone) {
	began := func(g *gone) uint64 {
		if g.by == nil {
			return 0
		}
		return g.by.epoch
	}
	slices.SortStableFunc(all, func(a, b *gone) int { return cmp.Compare(began(a), began(b)) })
	for _, g := range all {
		for _, first := range left {
			if p.share(first, g) {
				first.take(g)
			}
		}
		if g.from < g.to {
			left = append(left, g)
		}
	}
	return left
}

// take moves the overlap of two losses, and what follows it, from the later one to g.
func (g *gone) take(later *gone) {
	if later.to > g.to { // their brokers show it
		g.cuts = append(g.cuts, later.cuts...)
	}
	if later.high > max(g.high, g.from) {
		g.shown = later.shown
	}
	g.to, g.high = max(g.to, later.to), max(g.high, later.high)
	later.to = max(g.from, later.from)
}

// share reports whether two losses may be of the same records: those of one offset and one epoch.
func (p *partition) share(a, b *gone) bool {
	offset := max(a.from, b.from)
	if offset >= min(a.to, b.to) {
		return false
	}
	aFirst, aLast := p.written(a, offset)
	bFirst, bLast := p.written(b, offset)
	return aFirst <= bLast && bFirst <= aLast
}

// written returns the range of epochs in which the records of g, from offset on, may have been written.
func (p *partition) written(g *gone, offset uint64) (first, last uint64) {
	first = math.MaxUint64
	log := func(from, to uint64) { // a log with records of these epochs
		for i := range p.leaders {
			if l := &p.leaders[i]; l.epoch <= to && l.start <= offset {
				from = max(from, l.epoch)
			}
		}
		first, last = min(first, from), max(last, to)
	}
	if g.shown != nil {
		log(0, g.shown.epoch)
	}
	for _, c := range g.cuts {
		if c.of.known {
			log(c.kept, c.of.was)
		} else {
			first, last = min(first, c.kept), max(last, c.of.epoch-1)
		}
	}
	return first, last
}
