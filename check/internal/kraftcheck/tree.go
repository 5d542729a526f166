package kraftcheck

import (
	"cmp"
	"maps"
	"math"
	"reflect"
	"slices"
)

// leadership is what all replicas show of one leader's epoch. Leaderships form a tree, since logs may diverge.
type leadership struct {
	run                  // the first that shows it, with the end of the longest
	parent   *leadership // of the record before its first; nil if that is not shown
	children []*leadership
	heir     *leadership // the latest among itself and its descendants

	// writes has the records of voters, and a data record wherever a log ends, logs part, or a commit ends. That record
	// stands for all data before it.
	writes map[uint64]write

	held      map[int]position // what replicas have fetched by its end at the latest
	committed *Source          // the proof that it has committed; nil if there is none
}

// position is the end of a log. As in an election, the epoch of the last record counts first.
type position struct {
	of  *leadership // nil for an empty log
	end uint64
}

func (p position) epoch() uint64 {
	if p.of == nil {
		return 0
	}
	return p.of.epoch
}

func (p position) compare(q position) int {
	return cmp.Or(cmp.Compare(p.epoch(), q.epoch()), cmp.Compare(p.end, q.end))
}

// trees merges the replicas. It returns the leaderships of each behaviour, by their epochs. A further behaviour begins
// wherever no replica shows what came before, or who was elected.
func (d *Disks) trees() (trees [][]*leadership) {
	all, of := d.merge()
	for _, l := range slices.Backward(all) { // children come first
		if l.parent != nil && l.heir.epoch >= l.parent.heir.epoch {
			l.parent.heir = l.heir
		}
	}
	for _, r := range d.runs {
		if of[r].mark(r.last, r.end); !r.isContinued {
			of[r].lastWith(r.end).held[r.holder] = position{of[r], r.end}
		}
	}
	treeOf := map[*leadership]int{}
	for _, l := range all {
		if c := d.commits[l.epoch]; c.end > l.start {
			l.mark(c.Source, c.end)
			l.lastWith(c.end).committed = &c.Source
		}
		switch {
		case l.parent != nil:
			treeOf[l] = treeOf[l.parent]
		case l.isFounding() && all[0].isFounding() && l != all[0]: // both began with empty logs, so they share tree 0
		default:
			treeOf[l], trees = len(trees), append(trees, nil)
		}
		trees[treeOf[l]] = append(trees[treeOf[l]], l)
	}
	for _, tree := range trees {
		slices.SortStableFunc(tree, func(a, b *leadership) int { return cmp.Compare(a.epoch, b.epoch) })
	}
	return trees
}

// merge returns all leaderships by their first offsets, and that of each run.
func (d *Disks) merge() (all []*leadership, of map[*run]*leadership) {
	of = map[*run]*leadership{}
	inEpoch := map[uint64][]*leadership{}
	slices.SortStableFunc(d.runs, func(a, b *run) int { return cmp.Compare(a.start, b.start) })
	for _, r := range d.runs {
		at := slices.IndexFunc(inEpoch[r.epoch], func(l *leadership) bool { return l.includes(r, of[r.before]) })
		if at < 0 {
			l := &leadership{run: *r, writes: map[uint64]write{}, held: map[int]position{}}
			l.heir, at = l, len(inEpoch[r.epoch])
			all, inEpoch[r.epoch] = append(all, l), append(inEpoch[r.epoch], l)
		}
		l := inEpoch[r.epoch][at]
		of[r], l.end, l.election = l, max(l.end, r.end), cmp.Or(l.election, r.election)
		if l.parent == nil && of[r.before] != nil && r.election != nil {
			l.parent = of[r.before]
			l.parent.children = append(l.parent.children, l)
		}
		for _, w := range r.changes {
			l.writes[w.offset] = w
		}
	}
	return all, of
}

// includes reports whether a run of the same epoch, which starts no earlier, is a copy of this leader's records.
func (l *leadership) includes(r *run, parent *leadership) bool {
	if r.isCut() {
		return r.start <= l.end
	}
	sameElection := l.election == nil || r.election == nil || reflect.DeepEqual(l.election, r.election)
	sameParent := l.parent == nil || parent == nil || l.parent == parent
	return r.start == l.start && sameElection && sameParent
}

// isCut reports whether the first records of the epoch are in a snapshot or a gap.
func (r *run) isCut() bool { return !r.hasLeaderChange && r.before == nil && r.start > 0 }

func (l *leadership) isFounding() bool { return l.start == 0 && l.election != nil }

// mark makes sure that a record of the behaviour ends at an offset.
func (l *leadership) mark(s Source, end uint64) {
	isLeaderChange := l.hasLeaderChange && end == l.start+1
	if _, has := l.writes[end-1]; !has && !isLeaderChange {
		l.writes[end-1] = write{Source: s, offset: end - 1}
	}
}

// lastWith returns the last leadership whose log has the records of l up to an offset. No later one can send or commit them.
func (l *leadership) lastWith(end uint64) *leadership {
	last := l
	for _, child := range l.children {
		if child.start >= end && child.heir.epoch >= last.epoch {
			last = child.heir
		}
	}
	return last
}

func (l *leadership) offsets() []uint64 { return slices.Sorted(maps.Keys(l.writes)) }

// assumedElection is a unanimous one, among the first voters that any later record names.
func (l *leadership) assumedElection() *election {
	voters, at := []int{max(l.holder, 0)}, uint64(math.MaxUint64)
	for _, w := range l.writes {
		if w.voters != nil && w.offset < at {
			voters, at = w.voters, w.offset
		}
	}
	for _, child := range l.children {
		if child.election.voters != nil && child.start <= at {
			voters, at = child.election.voters, child.start
		}
	}
	return &election{voters[0], voters, voters}
}
