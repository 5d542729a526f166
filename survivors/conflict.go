package survivors

import (
	"cmp"
	"fmt"

	"github.com/tracecheck/tracecheck/internal/hidden"
)

// A Conflict is a pair of disks that cannot both come from a cluster that follows Raft.
type Conflict struct {
	Rule, Name string // the invariant that does not hold
	A, B       *Disk
	Text       string
	Help       string // its causes, and what to copy; only [Disk.Findings] have one

	Index uint64 // of the entry in which they differ; 0 if there is no single one

	// Stale: the disks would not contradict each other if some were copied earlier than others. Lag: even within one term.
	Stale, Lag bool

	otherKinds bool // the two have entries of different kinds at one place
}

// findConflicts reports the first contradiction of each pair of disks. If there is none, it holds the elections that the
// disks allow.
func (r *Result) findConflicts() {
	for _, d := range r.Disks {
		r.Conflicts = append(r.Conflicts, d.Findings...)
	}
	for i, a := range r.Disks {
		for _, b := range r.Disks[i+1:] {
			if c := contradiction(a, b); c != nil {
				r.Conflicts = append(r.Conflicts, *c)
			}
			r.forced = cmp.Or(r.forced, forcedOf(a, b))
		}
	}
	if len(r.Conflicts) > 0 {
		return
	}
	if c := cmp.Or(r.forgottenCommit(), r.forgottenTerm(), r.twoClusters()); c != nil {
		c.Stale = true
		r.Conflicts = append(r.Conflicts, *c)
	}
}

// contradiction returns the first contradiction between two logs, or nil.
func contradiction(a, b *Disk) *Conflict {
	for _, find := range []func(a, b *Disk) *Conflict{matching, safety, completeness, leftBehind, safetyOfReplaced} {
		if c := cmp.Or(find(a, b), find(b, a)); c != nil {
			return c
		}
	}
	return nil
}

// matching is Log Matching: if two logs have an entry with the same index and term, they are the same up to there.
func matching(a, b *Disk) *Conflict {
	end := common(a, b)
	for i := range a.Log {
		e := &a.Log[i]
		if e.Last > end {
			return nil
		}
		other, ok := b.entry(e.Index)
		text, otherKinds := "", ok && e.Kind != other.Kind
		switch {
		case !ok:
		case other.Term != e.Term:
			text = fmt.Sprintf("%s has %s and %s has %s, but later, at %s, they have the same entry",
				a.Name, a.System.Show(ID{e.Index, e.Term}), b.Name, a.System.Show(ID{e.Index, other.Term}), a.System.Show(ID{end, a.term(end)}))
		case other.Index == e.Index && other.Last == e.Last && other.Sum != e.Sum:
			text = fmt.Sprintf("%s and %s both have entry %s, with different content", a.Name, b.Name, a.System.Show(ID{e.Index, e.Term}))
			if otherKinds {
				text += fmt.Sprintf(": on %s it is %s, and on %s %s", a.Name, e.Kind, b.Name, other.Kind)
			} else if e.Kind != 0 {
				text += fmt.Sprintf(": on both it is %s", e.Kind)
			}
		}
		if text != "" {
			return &Conflict{Rule: "I03", Name: "log-matching", A: a, B: b, Index: e.Index, Text: text, otherKinds: otherKinds}
		}
	}
	return nil
}

// differOnce reports whether two logs differ in exactly one entry, and have an equal one after it.
func differOnce(a, b *Disk) bool {
	differing, healed := 0, false
	for _, e := range a.Log {
		if other, ok := b.entry(e.Index); ok {
			healed = other == e
			if !healed {
				differing++
			}
		}
	}
	return differing == 1 && healed
}

// safety is State Machine Safety: no two members commit different entries at one index.
func safety(a, b *Disk) *Conflict {
	index := common(a, b) + 1 // the first index at which they differ
	x, y := a.term(index), b.term(index)
	if x == 0 || y == 0 || index > min(a.Commit, b.Commit) {
		return nil
	}
	return &Conflict{Rule: "I05", Name: "state-machine-safety", A: a, B: b, Index: index, Text: fmt.Sprintf(
		"%s shows that %s was committed, and %s that %s was", a.Name, a.System.Show(ID{index, x}), b.Name, a.System.Show(ID{index, y}))}
}

// safetyOfReplaced is [safety] for what a had committed before a snapshot replaced its log. The disks may have agreed ever since.
func safetyOfReplaced(a, b *Disk) *Conflict {
	formerB := &Disk{Log: hidden.Replaced(b)}
	for _, own := range hidden.Replaced(a) {
		other, isCommitted := formerB.entry(own.Index)
		if !isCommitted && own.Index <= b.Commit {
			other, isCommitted = b.entry(own.Index)
		}
		if isCommitted && other != own {
			return &Conflict{Rule: "I05", Name: "state-machine-safety", A: a, B: b, Index: own.Index, Text: fmt.Sprintf(
				"%s had committed %s before a snapshot replaced its log, and %s has committed another entry there, %s",
				a.Name, a.System.Show(ID{own.Index, own.Term}), b.Name, a.System.Show(ID{other.Index, other.Term}))}
		}
	}
	return nil
}

// completeness checks Leader Completeness: the leader of a later term has every committed entry. The
// commit happened in a's latest term or earlier. So an entry of a still later term comes from a leader
// that must have had it.
func completeness(a, b *Disk) *Conflict {
	last, at := b.Last(), min(a.Commit, a.Last().Index)
	term := a.term(at)
	if b.unfit() != "" || term == 0 || a.Term == 0 || last.Term <= max(a.Term, a.Last().Term) || common(a, b) >= at {
		return nil
	}
	return &Conflict{Rule: "I04", Name: "leader-completeness", A: a, B: b, Text: fmt.Sprintf(
		"%s shows that %s was committed, and the log of %s ends with %s, of a later term, without it", a.Name, a.System.Show(ID{at, term}), b.Name, a.System.Show(last))}
}
