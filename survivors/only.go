package survivors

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
	Terms    []uint64 // in which they were written, in order, as far as the disk still shows that
	Fate     Fate

	compacted bool // some are only in a snapshot, which does not record their terms
}

// only finds the entries that only d holds, and whether they were committed.
func (r *Result) only(d *Disk) {
	from := uint64(1) // the first index that d shares with nobody
	for _, other := range without(r.all(), d) {
		from = max(from, r.sharedUpTo(d, other)+1)
	}
	last := d.Last().Index
	if len(r.Disks) < 2 || from > last {
		return
	}
	if known := r.committedOn(d); known >= from {
		r.add(d, from, known, Committed)
		from = known + 1
	}
	// That no other disk has an entry proves nothing, because the others may be old copies. But a leader that was elected
	// in a later term without it would have had it, if it were committed.
	fate := Perhaps
	if r.Certain() && r.Best.Last().Term > d.Last().Term {
		fate = Never
	}
	r.add(d, from, last, fate)
}

// sharedUpTo is the index up to which other has all that d has, in its log or in its database.
func (r *Result) sharedUpTo(d, other *Disk) uint64 {
	inLog := common(d, other)
	switch {
	case r.wentWrong(other) != "":
		return inLog
	case inLog == other.Last().Index: // its log is lost from here on, and what its database has applied is what was committed
		return max(inLog, other.Applied)
	}
	return max(inLog, min(other.Applied, r.committedOn(d)))
}

func (r *Result) add(d *Disk, from, to uint64, fate Fate) {
	if from > to {
		return
	}
	o := Only{Disk: d, From: from, To: to, Fate: fate, compacted: d.term(from) == 0}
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
