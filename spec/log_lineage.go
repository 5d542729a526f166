package spec

import (
	"cmp"
	"maps"
	"slices"
)

// This file stores the logs of all servers as one tree, like the branches of a git repository, and compares any two of them.

// Lineage describes all logs of a group in one structure.
//
// In Raft, an index and a term identify an entry and everything before it. One leader appends all entries of a term,
// in order. So it is enough to store one [Run] per term: its first index and the entry before that. A log is then
// just its last entry, a [Tip]. Looking up an index or comparing two logs walks over terms, never over entries.
// For example, the logs 1@1 2@1 3@2 and 1@1 2@1 3@3 4@3 are three runs. The runs of terms 2 and 3 both have Low 3 and Parent 2@1.
// A run is rooted if its start is known like that. A line that shows only 9@5 gives a run that is not rooted.
//
// Log Matching holds as long as every new piece agrees with the lineage. If one does not, the term gets a second run,
// a variant. Later lines are then checked against what the trace claims.
type Lineage struct {
	runs   []Run // runs[0] stands for "not known"
	byTerm map[uint64]RunID

	varied []uint64 // terms that have more than one run
	free   []RunID  // the places of runs that were forgotten; see [Lineage.Forget]
	kept   int      // how many terms the last Forget has left

	cachedTerm uint64 // the last term looked up; most lines repeat it
	cachedRun  RunID
}

// RunID names a run of a [Lineage]; zero is "not known".
type RunID int32

// Tip is a position in a log: the entry at Index, of run Run, and with it
// everything before. Index 0 is the empty log. A Run of zero at a positive
// index means that the term of that entry is not known.
type Tip struct {
	Index uint64
	Run   RunID
}

// hasKnownTerm reports whether t is an entry whose term is known. It is false for the empty log.
func (t Tip) hasKnownTerm() bool { return t.Run != 0 }

// Run is the stretch of entries of one term. A watcher holds thousands, so the small fields stand together.
type Run struct {
	Term   uint64
	Low    uint64 // lowest index known to be of this term; the first of all if Rooted
	End    uint64 // highest index known to exist; Low-1 while a leader has appended nothing
	Parent Tip    // meaningful if Rooted; its Run may be unknown
	Ref    Ref    // the line that showed the leader, or the first entry
	Leader ID     // who led the term; Nil if not known
	Rooted bool   // Low is the run's first index and Parent the entry before it

	// These fields say where a configuration entry may hide; see config_from_log.go.
	isElectionShown                 bool   // the trace shows the election of the term's leader; only then do the next fields count
	byPromise                       bool   // some entries count as ordinary ones only because no line calls them configurations
	kindsShownAfter, kindsShownUpTo uint64 // the indexes between which the kind of each entry is known

	// far is an earlier run of the same log, or 0. It is 1, 3, 7, 15, … runs back, so that a walk over n terms takes
	// about log n steps.
	far   RunID
	skips int32 // how many runs back
}

// NewLineage returns an empty lineage.
func NewLineage() *Lineage {
	return &Lineage{runs: make([]Run, 1, 4), byTerm: make(map[uint64]RunID)}
}

// Run returns the run of that id. The run of zero is empty and must not be changed.
func (l *Lineage) Run(id RunID) *Run { return &l.runs[id] }

// Find returns the current run of a term; zero if none is known.
func (l *Lineage) Find(term uint64) RunID {
	if term != l.cachedTerm || l.cachedRun == 0 {
		l.cachedTerm = term
		l.cachedRun = l.byTerm[term]
	}
	return l.cachedRun
}

// Open returns the current run of a term, and creates one without entries if needed. Term 0 has no entries and no run.
func (l *Lineage) Open(term uint64) RunID {
	if id := l.Find(term); id != 0 || term == 0 {
		return id
	}
	return l.add(Run{Term: term})
}

func (l *Lineage) add(r Run) RunID {
	id := RunID(len(l.runs))
	if n := len(l.free); n > 0 {
		id, l.free = l.free[n-1], l.free[:n-1]
		l.runs[id] = r
	} else {
		l.runs = append(l.runs, r)
	}
	l.byTerm[r.Term] = id
	l.cachedTerm = r.Term
	l.cachedRun = id
	return id
}

// hasTermAfter reports whether a later term is known to have a leader or an entry.
func (l *Lineage) hasTermAfter(term uint64) bool {
	for i := len(l.runs) - 1; i > 0; i-- { // the latest ones mostly stand last
		if l.runs[i].Term > term {
			return true
		}
	}
	return false
}

// Forget bounds the memory of an endless trace. It keeps the runs of the latest terms, and those that held returns. That must
// be every run which a [Tip] outside the lineage names. What preceded them is then unknown, as in a trace that begins in the
// middle. It does nothing until latest/8 further terms have been added.
func (l *Lineage) Forget(latest int, held func() map[RunID]bool) {
	slack := (latest + 7) / 8
	if len(l.byTerm) <= max(l.kept, latest)+slack {
		return
	}
	terms := slices.Sorted(maps.Keys(l.byTerm))
	floor, kept := terms[len(terms)-latest], held()
	for i := range l.runs {
		id, r := RunID(i), &l.runs[i]
		if r.Term == 0 || r.Term >= floor || kept[id] { // a free place has term 0
			continue
		}
		if l.byTerm[r.Term] == id {
			delete(l.byTerm, r.Term)
		}
		*r = Run{}
		l.free = append(l.free, id)
	}
	// Cut the links to the forgotten runs.
	for i := range l.runs {
		r := &l.runs[i]
		if l.runs[r.Parent.Run].Term == 0 {
			r.Parent.Run = 0
		}
		if l.runs[r.far].Term == 0 {
			r.far, r.skips = 0, 0
		}
	}
	l.cachedRun = 0
	l.kept = len(l.byTerm)
}

// Variant makes a second run of the term of r, for a trace that contradicts the
// first, and makes it the current one.
func (l *Lineage) Variant(r RunID) RunID {
	l.varied = append(l.varied, l.runs[r].Term)
	old := l.runs[r]
	return l.add(Run{Term: old.Term, Leader: old.Leader, Ref: old.Ref})
}

// Term returns the term of the entry at a tip, 0 for the empty log, and whether
// it is known.
func (l *Lineage) Term(t Tip) (term uint64, known bool) {
	if t.Index == 0 {
		return 0, true
	}
	return l.runs[t.Run].Term, t.Run != 0
}

// Covers reports whether an index is at or after the known start of run r. This saves the walk in most lookups.
func (l *Lineage) Covers(r RunID, index uint64) bool {
	return index > l.runs[r].Low-1 // if Low is 0, which is unknown, this wraps around and is false
}

// At returns the entry at an index of the log that ends with t. The answer is
// not known if the walk meets a part of the lineage that no line has shown; an
// index beyond the end of the log is never known.
func (l *Lineage) At(t Tip, index uint64) (at Tip, known bool) {
	if index == 0 {
		return Tip{}, true
	}
	for steps := 0; index <= t.Index && t.Run != 0 && steps < len(l.runs); steps++ { // the bound guards against cycles
		r := &l.runs[t.Run]
		if r.Low != 0 && index >= r.Low {
			return Tip{index, t.Run}, true
		}
		if !r.Rooted {
			break
		}
		t = l.back(r, index)
	}
	if index == t.Index {
		return t, t.Run != 0
	}
	return Tip{Index: index}, false
}

// back takes one step from a rooted run towards an earlier index, and never past it.
func (l *Lineage) back(r *Run, index uint64) Tip {
	if low := l.runs[r.far].Low; index < low {
		return Tip{low, r.far}
	}
	return r.Parent
}

// Varied reports whether the trace contradicts itself about the entries of a term.
func (l *Lineage) Varied(term uint64) bool { return slices.Contains(l.varied, term) }

// Branch returns the log of the leader of run r, up to index. It returns false if the lineage is not known that far
// back.
func (l *Lineage) Branch(r RunID, index uint64) (Tip, bool) {
	if l.runs[r].Low == 0 {
		return Tip{Index: index}, index == 0
	}
	return l.At(Tip{max(index, l.runs[r].End, l.runs[r].Low), r}, index)
}

// Same reports whether two logs have the same entry at an index, and so the
// same prefix up to it. It fails if either log ends before the index.
func (l *Lineage) Same(a, b Tip, index uint64) Truth {
	if index > a.Index || index > b.Index {
		return Fails
	}
	if a.Run == b.Run && l.Covers(a.Run, index) {
		return Holds
	}
	x, okx := l.At(a, index)
	y, oky := l.At(b, index)
	if !okx || !oky {
		return Unknown
	}
	return Is(x == y)
}

// HasTerm reports whether the entry at an index of a log has the given term.
// Index 0 has term 0. It fails if the log ends before the index.
func (l *Lineage) HasTerm(t Tip, index, term uint64) Truth {
	if index > t.Index {
		return Fails
	}
	at, known := l.At(t, index)
	if !known {
		return Unknown
	}
	has, _ := l.Term(at)
	return Is(has == term)
}

// Common returns the longest common prefix of two logs, and whether it is known.
func (l *Lineage) Common(a, b Tip) (Tip, bool) {
	for range 2 * len(l.runs) { // each log leaves each run once, unless there is a cycle
		if a.Index > b.Index {
			a, b = b, a
		}
		if a.Index == 0 {
			return Tip{}, true
		}
		// a ends no later than b: cut b down to a's length.
		at, known := l.At(b, a.Index)
		if !known || a.Run == 0 {
			break
		}
		if at.Run == a.Run {
			return a, true
		}
		// They differ at a.Index. Step back out of the run with the higher term: it cannot be in the common prefix.
		b = at
		if l.runs[b.Run].Term > l.runs[a.Run].Term {
			a, b = b, a
		}
		later := &l.runs[a.Run]
		if !later.Rooted {
			return Tip{}, false
		}
		a = later.Parent
	}
	return Tip{}, false
}

// Lead records who leads a term. If it is known that its log ends with t when it is
// elected, the term's entries will follow t. Lead reports whether that agrees with what
// is known; if not, the term goes on with a variant.
func (l *Lineage) Lead(term uint64, leader ID, t Tip, known bool, ref Ref) (RunID, bool) {
	id := l.Open(term)
	if r := &l.runs[id]; id != 0 && r.Leader == Nil {
		r.Leader = leader
		r.Ref = ref
	}
	if !known || id == 0 {
		return id, true
	}
	return l.follow(id, t, ref)
}

// follow records that the first entry of a run follows t.
func (l *Lineage) follow(id RunID, t Tip, ref Ref) (RunID, bool) {
	r := &l.runs[id]
	// A run with an entry at 5 cannot begin after entry 7. And once its start is known, t must be the same parent.
	agrees := r.Low == 0 || r.Low > t.Index
	if r.Rooted {
		termUnknown := r.Parent.Run == 0 || t.Run == 0
		agrees = r.Parent.Index == t.Index && (r.Parent.Run == t.Run || termUnknown)
	}
	if !agrees {
		id = l.Variant(id)
		r = &l.runs[id]
	}
	if !r.Rooted || r.Parent.Run == 0 {
		l.root(r, t, ref)
	}
	return id, agrees
}

// root fixes where a run begins: right after the entry t.
func (l *Lineage) root(r *Run, t Tip, ref Ref) {
	r.Rooted = true
	r.Parent = t
	r.Low = t.Index + 1
	r.End = max(r.End, t.Index)
	r.Ref = cmp.Or(r.Ref, ref)
	// Set the shortcut [Run.far].
	if p := &l.runs[t.Run]; p.Rooted && p.Low <= t.Index {
		r.far = t.Run
		r.skips = 1
		if f := &l.runs[p.far]; p.far != 0 && f.skips == p.skips { // two equal jumps become one
			r.far = f.far
			r.skips = 2*p.skips + 1
		}
	}
}

// Extend appends an entry of a term to the log that ends with t and returns the
// new tip. It reports whether the new piece agrees with what is known: the
// breach of Log Matching appears exactly where it does not.
func (l *Lineage) Extend(t Tip, term uint64, ref Ref) (Tip, bool) {
	next := Tip{t.Index + 1, t.Run}
	agrees := true
	switch {
	case term == 0, t.Run == 0 && t.Index > 0: // one of the two terms is unknown, so they may be equal
		return l.Saw(next.Index, term, ref)
	case t.Run == 0 || l.runs[t.Run].Term != term: // the first entry of a term
		next.Run, agrees = l.follow(l.Open(term), t, ref)
	}
	r := &l.runs[next.Run]
	r.End = max(r.End, next.Index)
	return next, agrees
}

// Learn records that the log which ends with t has an entry of a term at an index. That
// may show where a run begins, and what it follows.
func (l *Lineage) Learn(t Tip, index, term uint64, ref Ref) {
	for range l.runs { // the bound guards against cycles
		if t.Run == 0 || index >= t.Index {
			return
		}
		r := &l.runs[t.Run]
		switch {
		case r.Rooted && r.Parent.Run != 0: // this link is known, so walk further back
			t = l.back(r, index)
			continue
		case !r.Rooted && r.Term == term: // the run reaches further back than we knew
			if r.Low == 0 || index < r.Low {
				r.Low = index
			}
		case r.Rooted && r.Parent.Index == index, !r.Rooted && r.Low == index+1: // the entry right before the run
			if id := l.Find(term); id != 0 && l.runs[id].Rooted && index < l.runs[id].Low {
				return // it contradicts what is known
			}
			parent, _ := l.Saw(index, term, ref)
			l.root(&l.runs[t.Run], parent, ref)
		}
		return
	}
}

// Saw records that an entry of a term exists at an index, without knowing what
// precedes it, and returns its tip. It reports whether that agrees with what is
// known; if not, the term goes on with a variant.
func (l *Lineage) Saw(index, term uint64, ref Ref) (Tip, bool) {
	if index == 0 || term == 0 {
		return Tip{Index: index}, true
	}
	id := l.Open(term)
	// If term 3 is known to begin at index 8, there can be no entry 6@3.
	agrees := !l.runs[id].Rooted || index >= l.runs[id].Low
	if !agrees {
		id = l.Variant(id)
	}
	r := &l.runs[id]
	if !r.Rooted && (r.Low == 0 || index < r.Low) {
		r.Low = index
	}
	r.End = max(r.End, index)
	r.Ref = cmp.Or(r.Ref, ref)
	return Tip{index, id}, agrees
}
