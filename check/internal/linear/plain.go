package linear

import (
	"cmp"
	"slices"
	"sort"
)

// Most violations are plain: a read returns a value that nobody wrote, or one that was certainly replaced before the read
// began. Two sorts find those, however many operations overlap. Only a history without them is searched.

// beforeAll is the time at which a register has its initial value.
const beforeAll = -1 << 63

// timeline answers questions about the operations on a register without appends, each in logarithmic time.
type timeline struct {
	initial string
	origins map[string]*origin
	writes  witnesses // the writes and swaps that have returned
	reads   witnesses
}

// origin is the operations that write one value.
type origin struct {
	writes    []*Op // in the order of their calls
	latest    []*Op // of writes[:i+1], the one that returns last
	firstSeen *Op   // the operation that returned first after it had found the value; nil if there is none
}

func newTimeline(ops []*Op, initial string) *timeline {
	t := &timeline{initial: initial, origins: map[string]*origin{}}
	for _, o := range ops {
		if o.Kind == Read {
			continue
		}
		from := t.origins[o.Value]
		if from == nil {
			from = &origin{}
			t.origins[o.Value] = from
		}
		latest := o
		if n := len(from.latest); n > 0 && from.latest[n-1].Return > o.Return {
			latest = from.latest[n-1]
		}
		from.writes, from.latest = append(from.writes, o), append(from.latest, latest)
	}
	for _, o := range returned(ops) {
		if value, observes := o.observed(); observes && t.origins[value] != nil {
			t.origins[value].firstSeen = cmp.Or(t.origins[value].firstSeen, o)
		}
		if o.Kind == Read {
			t.reads.add(o)
		} else {
			t.writes.add(o)
		}
	}
	return t
}

// returned returns the operations with a known outcome, in the order in which they returned.
func returned(ops []*Op) []*Op {
	all := slices.DeleteFunc(slices.Clone(ops), func(o *Op) bool { return !o.definite() })
	slices.SortStableFunc(all, func(a, b *Op) int { return cmp.Compare(a.Return, b.Return) })
	return all
}

// witnesses are operations after each of which the register certainly held its Value.
type witnesses struct {
	returns []int64  // rising
	latest  [][2]*Op // of those up to here, the one that began last, and the same among those with another value
}

// add takes the operations in the order in which they returned.
func (w *witnesses) add(o *Op) {
	var two [2]*Op
	if n := len(w.latest); n > 0 {
		two = w.latest[n-1]
	}
	isLater := func(other *Op) bool { return other == nil || o.Call > other.Call }
	switch {
	case two[0] != nil && two[0].Value == o.Value:
		if isLater(two[0]) {
			two[0] = o
		}
	case isLater(two[0]):
		two = [2]*Op{o, two[0]}
	case isLater(two[1]):
		two[1] = o
	}
	w.returns, w.latest = append(w.returns, o.Return), append(w.latest, two)
}

// between returns a witness of another value that lies wholly between two times, or nil.
func (w *witnesses) between(from, to int64, value string) *Op {
	n, _ := slices.BinarySearch(w.returns, to)
	if n == 0 {
		return nil
	}
	for _, o := range w.latest[n-1] {
		if o != nil && o.Value != value && o.Call > from {
			return o
		}
	}
	return nil
}

// plainProof finds a stale read, a lost write or a value that nobody wrote in a history without appends, or returns nil.
// It prefers a loss, and otherwise the earliest violation.
func plainProof(ops []*Op, initial string) *Proof {
	t := newTimeline(ops, initial)
	var first, last *Proof
	for _, o := range returned(ops) {
		if proof := t.refute(o); proof != nil {
			first, last = cmp.Or(first, proof), proof
		}
	}
	if first == nil {
		return nil
	}
	for _, proof := range []*Proof{first, last} {
		if proof.Missed != nil && isLost(ops, proof) {
			proof.Anomaly = LostWrite
			return proof
		}
	}
	return first
}

// refute returns the proof that an operation cannot have found what it did, or nil.
func (t *timeline) refute(o *Op) *Proof {
	value, observes := o.observed()
	if !observes {
		return nil
	}
	by, grounds, written := t.writtenBy(value, o)
	if !written {
		return &Proof{Anomaly: Unwritten, Ops: []*Op{o}, Culprit: o}
	}
	missed := cmp.Or(t.writes.between(by, o.Call, value), t.reads.between(by, o.Call, value))
	if missed == nil {
		return nil
	}
	proof := &Proof{Anomaly: StaleRead, Ops: append(grounds, missed, o), Culprit: o, Missed: missed}
	if from := t.origins[missed.Value]; missed.Kind == Read && from != nil {
		first := from.writes[0]
		hasReplacedIt := len(from.writes) == 1 && first.Kind == Swap && first.Expected == value
		proof.MissedMayBeStale = first.Call <= by && !hasReplacedIt
	}
	sortByCall(proof.Ops)
	return proof
}

// writtenBy returns the time by which every write that may have given an observer its value has taken effect, and the
// operations that show it. written is false if nothing can have given it that value.
func (t *timeline) writtenBy(value string, observer *Op) (by int64, grounds []*Op, written bool) {
	from, begun := t.origins[value], 0
	if from != nil {
		begun = sort.Search(len(from.writes), func(i int) bool { return from.writes[i].Call > observer.Return })
	}
	if begun == 0 {
		return beforeAll, nil, value == t.initial
	}
	write, seen := from.latest[begun-1], from.firstSeen
	isOnlySource := len(from.writes) == 1 && value != t.initial
	if isOnlySource && seen != observer && seen != write && write.Call <= seen.Return && seen.Return < write.Return {
		return seen.Return, []*Op{write, seen}, true
	}
	return write.Return, []*Op{write}, true
}

// readsForLoss is how many reads must miss a write before it is called lost. A single one may have asked a server that lags.
const readsForLoss = 2

// readsWithout returns the operations that have looked for what a proof's culprit has missed, after that was last seen. It returns
// nil if it shows again. wasRead says whether any operation has found it.
func readsWithout(ops []*Op, p *Proof, has func(value string) bool) (reads []*Op, wasRead bool) {
	lastSeen := p.Missed.Return
	for _, o := range ops {
		if value, observes := o.observed(); observes && o.definite() {
			reads = append(reads, o)
			if has(value) {
				lastSeen, wasRead = max(lastSeen, o.Return), true
			}
		}
	}
	if lastSeen >= p.Culprit.Call {
		return nil, wasRead
	}
	return slices.DeleteFunc(reads, func(o *Op) bool { return o.Call <= lastSeen }), wasRead
}

// allFindNothing reports whether the register was empty in each of some reads.
func allFindNothing(reads []*Op) bool {
	return !slices.ContainsFunc(reads, func(o *Op) bool {
		value, _ := o.observed()
		return value != ""
	})
}

// isLost reports whether what the culprit of a stale read has missed never shows again, in several reads. A later write leaves no
// way to tell, unless the value had been read and the register was empty from then on.
func isLost(ops []*Op, p *Proof) bool {
	reads, wasRead := readsWithout(ops, p, func(value string) bool { return value == p.Missed.Value })
	if len(reads) < readsForLoss || p.MissedMayBeStale && isLegalWithout(ops, p.Missed, p.Culprit) {
		return false
	}
	written, other := int64(beforeAll), int64(beforeAll) // when the last write of it, and of another value, returned
	for _, o := range ops {
		switch {
		case o.Kind == Read:
		case o.Value == p.Missed.Value:
			written = max(written, min(o.Return, p.Missed.Return))
		case o.definite():
			other = max(other, o.Return)
		}
	}
	return written > other || written != beforeAll && wasRead && allFindNothing(reads)
}

// isLegalWithout reports whether only one operation refutes what another has found.
func isLegalWithout(ops []*Op, witness, o *Op) bool {
	others := slices.DeleteFunc(slices.Clone(ops), func(other *Op) bool { return other == witness })
	return newTimeline(others, "").refute(o) == nil // a write has given o its value, so the initial one does not matter
}
