package survivors

import (
	"cmp"
	"slices"
)

// A Result is what the disks of a cluster say together.
type Result struct {
	System *System
	Disks  []*Disk // by name

	Voters    []string // the ids of the latest voters; empty if unknown
	Missing   []string // those of them without a disk, or without one that can be read to its end
	Majority  bool     // the disks of a majority of the voters are here, and can be read
	Assumed   bool     // some disks have no member id, and are assumed to be voters
	Committed uint64   // the highest index that any disk shows to be committed

	Best *Disk // its log would win an election; nil if no disk holds anything
	Pick *Disk // the disk for a new cluster; nil without Best, and if disks contradict each other

	Only      []Only
	Conflicts []Conflict
}

// Certain reports whether it is known that Best holds every committed entry.
func (r *Result) Certain() bool { return r.Majority && !r.Assumed && len(r.Conflicts) == 0 }

// Fate says what became of an entry.
type Fate string

// The fates of an entry that only one disk holds.
const (
	Committed Fate = "committed"
	Perhaps   Fate = "may have been committed"
	Never     Fate = "not committed"
)

// Only is a range of entries that no other disk holds.
type Only struct {
	Disk     *Disk
	From, To uint64
	Terms    []uint64 // in which they were written, in order
	Fate     Fate
}

// Compare compares the disks of the members of one cluster, each of another member.
func Compare(disks []*Disk) *Result {
	r := &Result{Disks: slices.Clone(disks)}
	slices.SortFunc(r.Disks, func(a, b *Disk) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Path, b.Path)) })
	if len(r.Disks) == 0 {
		return r
	}
	r.System = r.Disks[0].System
	for _, d := range r.Disks {
		r.Committed = max(r.Committed, d.Commit)
	}
	quorum := r.quorum()
	r.Best = r.first(func(a, b *Disk) bool { return a.Last().after(b.Last()) })
	r.Conflicts = conflicts(r.Disks)
	if r.Majority && !r.Assumed && len(r.Conflicts) == 0 {
		r.Conflicts = overwritten(r.Disks, r.Best)
	}
	if r.Best == nil {
		return r
	}
	if len(r.Conflicts) == 0 {
		r.Pick = r.first(r.keepsMore)
	}
	for _, d := range r.Disks {
		r.only(d, quorum)
	}
	return r
}

// first returns the best disk, preferring undamaged ones. It returns nil if all are empty.
func (r *Result) first(better func(a, b *Disk) bool) (best *Disk) {
	for _, d := range r.Disks {
		if d.Last().Index == 0 {
			continue
		}
		if best == nil || d.lost() == "" && best.lost() != "" || (d.lost() == "") == (best.lost() == "") && better(d, best) {
			best = d
		}
	}
	return best
}

// keepsMore reports whether a new cluster made from a keeps more than one made from b. Committed entries count first.
func (r *Result) keepsMore(a, b *Disk) bool {
	if x, y := r.settled(a), r.settled(b); x != y {
		return x > y
	}
	return a.Last().after(b.Last())
}

// settled is the highest index, known to be committed, that a new cluster made from d would keep.
func (r *Result) settled(d *Disk) uint64 {
	known := min(d.Commit, d.Last().Index)
	if r.System.CommittedOnly {
		return known
	}
	// Another disk can vouch for the entries that it shares with d. If they agree up to 9 and it has committed 7, the
	// first 7 entries of d are committed.
	for _, other := range r.Disks {
		known = max(known, min(common(d, other), other.Commit))
	}
	return known
}

// only finds the entries that only d holds, and whether they were committed.
func (r *Result) only(d *Disk, q quorum) {
	// from is the first index that d shares with nobody. Its entries up to known are committed.
	from, known := uint64(1), d.Commit
	for _, other := range r.Disks {
		if other != d {
			same := common(d, other)
			from, known = max(from, same+1), max(known, min(same, other.Commit))
		}
	}
	last := d.Last().Index
	if len(r.Disks) < 2 || from > last {
		return
	}
	if known >= from {
		r.add(d, from, min(known, last), Committed)
		from = known + 1
	}
	fate := Perhaps
	switch {
	case len(r.Conflicts) > 0: // Raft's guarantees do not hold, so nothing can be ruled out
	case r.Certain() && d != r.Best:
		fate = Never // the log that holds all committed entries does not have them
	case !q.possible(d): // even with all missing voters, no majority had them
		fate = Never
	}
	r.add(d, from, last, fate)
}

func (r *Result) add(d *Disk, from, to uint64, fate Fate) {
	if from > to {
		return
	}
	o := Only{Disk: d, From: from, To: to, Fate: fate}
	for i := range d.Log {
		if e := &d.Log[i]; e.Last >= from && e.Index <= to && (len(o.Terms) == 0 || o.Terms[len(o.Terms)-1] != e.Term) {
			o.Terms = append(o.Terms, e.Term)
		}
	}
	if len(o.Terms) == 0 {
		o.Terms = []uint64{d.Snapshot.Term}
	}
	r.Only = append(r.Only, o)
}
