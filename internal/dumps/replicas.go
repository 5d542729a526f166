package dumps

import (
	"cmp"
	"maps"
	"slices"

	"github.com/tracecheck/tracecheck/internal/lists"
)

// Replica is the sections that were printed of one disk at one time.
type Replica []*Section

// Replicas divides some sections, in the order in which they were printed. Hosts use equal paths, so a file that is dumped again
// begins another replica. That may be another node, or the same one at a later time.
func Replicas(sections []*Section) []Replica {
	all := divide(sections, (*Section).repeats)
	if len(all) == 1 { // a snapshot that contradicts its own log is a fault
		return all
	}
	// A host may keep older files than the one before it, so its dump begins where the offsets fall. If that needs more replicas, the
	// files were not named in their order.
	inOrder, inAnyOrder := divide(sections, (*Section).cannotFollow), divide(sections, (*Section).excludes)
	if len(inOrder) > len(inAnyOrder) {
		return inAnyOrder
	}
	return inOrder
}

func divide(sections []*Section, isApart func(a, b *Section) bool) (all []Replica) {
	latest := map[string]int{} // by directory
	for _, s := range sections {
		at, known := latest[s.Dir]
		if !known || slices.ContainsFunc(all[at], func(other *Section) bool { return isApart(s, other) }) {
			at, all = len(all), append(all, nil)
		}
		all[at], latest[s.Dir] = append(all[at], s), at
	}
	return all
}

// repeats reports whether two sections have some of the same offsets.
func (s *Section) repeats(other *Section) bool {
	overlap := s.start == other.start || max(s.start, other.start) < min(s.end, other.end)
	return overlap && s.Kind == other.Kind && s.Kind != Foreign
}

// excludes reports whether no sound disk has both sections.
func (s *Section) excludes(other *Section) bool {
	return s.repeats(other) || s.replacesTailOf(other) || other.replacesTailOf(s)
}

// cannotFollow reports whether no sound disk has s after another section, in the order of their names.
func (s *Section) cannotFollow(other *Section) bool {
	return s.excludes(other) || s.Kind == other.Kind && s.Kind != Foreign && s.start < other.start
}

// replacesTailOf reports whether s is a snapshot that ends within a segment, but in a later epoch.
func (s *Section) replacesTailOf(segment *Section) bool {
	return s.Kind == Snapshot && segment.start < s.end && s.end <= segment.end && s.epoch > segment.epoch && segment.epoch > 0
}

// of returns the sections of one kind, in the order of their offsets.
func (r Replica) of(kind Kind) Replica {
	some := slices.DeleteFunc(slices.Clone(r), func(s *Section) bool { return s.Kind != kind })
	slices.SortStableFunc(some, func(a, b *Section) int { return cmp.Compare(a.start, b.start) })
	return some
}

// Gap returns the first offsets that are missing between two segments. Both results are 0 if there are none.
func (r Replica) Gap() (from, to uint64) {
	segments := r.of(Segment)
	for i := 1; i < len(segments); i++ {
		if from, to = segments[i-1].end, segments[i].start; from < to {
			return from, to
		}
	}
	return 0, 0
}

// LacksNoOps reports whether a filter has left holes within the segments, and no batch of one NO_OP record. It may have cut the end of each segment too.
func (r Replica) LacksNoOps() bool {
	return slices.ContainsFunc(r, func(s *Section) bool { return s.hasHoles }) && !slices.ContainsFunc(r, func(s *Section) bool { return s.hasNoOps })
}

// HasSnapshotOf reports whether a snapshot holds all records before an offset, so that a node may have deleted them.
func (r Replica) HasSnapshotOf(offset uint64) bool {
	return slices.ContainsFunc(r.of(Snapshot), func(s *Section) bool { return s.end >= offset })
}

// LacksSegment reports whether r's gap cannot be the one between a stale host and a host that has purged its log. That one would
// have a snapshot after the gap, and neither would have one within it. all is the sections of every host.
func (r Replica) LacksSegment(all Replica) bool {
	from, to := r.Gap()
	after := lists.Filter(all.of(Segment), func(s *Section) bool { return s.start == to })
	before := lists.Filter(all.of(Segment), func(s *Section) bool { return s.start < to && s.end == to })
	if len(before) >= len(after) || len(r.of(Snapshot)) == 0 { // the hosts' files are mixed up, or snapshots were not dumped
		return false
	}
	return !all.HasSnapshotOf(to) || slices.ContainsFunc(r.of(Snapshot), func(s *Section) bool { return from < s.end && s.end < to })
}

// FitsTogether reports whether the contents alone suggest one disk: the segments adjoin, and the snapshots are of their cluster.
func (r Replica) FitsTogether() bool {
	_, afterGap := r.Gap()
	isStranger := func(s *Section) bool { return s.end > 0 && !r.of(Segment).IsRelated(Replica{s}) }
	return afterGap == 0 && len(divide(r, (*Section).excludes)) == 1 && !slices.ContainsFunc(r.of(Snapshot), isStranger)
}

// IsRelated reports whether two replicas share a random id or the first batch of a segment, and so are of one cluster.
func (r Replica) IsRelated(other Replica) bool {
	theirs := other.marks()
	for mark := range r.marks() {
		if theirs[mark] {
			return true
		}
	}
	return false
}

func (r Replica) marks() map[string]bool {
	marks := map[string]bool{}
	for _, s := range r {
		maps.Copy(marks, s.ids)
		marks[s.firstBatch] = true
	}
	delete(marks, "")
	return marks
}
