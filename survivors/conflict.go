package survivors

import "fmt"

// A Conflict is a pair of disks that cannot both come from a cluster that follows Raft.
type Conflict struct {
	Rule, Name string // the invariant that does not hold
	A, B       *Disk
	Text       string
}

// conflicts compares each pair of disks, and reports the first contradiction of each.
func conflicts(disks []*Disk) (all []Conflict) {
	for i, a := range disks {
		for _, b := range disks[i+1:] {
			for _, find := range []func(a, b *Disk) *Conflict{matching, safety, completeness} {
				c := find(a, b)
				if c == nil {
					c = find(b, a)
				}
				if c != nil {
					all = append(all, *c)
					break
				}
			}
		}
	}
	return all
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
		text := ""
		switch {
		case !ok:
		case other.Term != e.Term:
			text = fmt.Sprintf("%s has %s and %s has %s, but later, at %s, they have the same entry",
				a.Name, a.System.Show(ID{e.Index, e.Term}), b.Name, a.System.Show(ID{e.Index, other.Term}), a.System.Show(ID{end, a.term(end)}))
		case other.Index == e.Index && other.Last == e.Last && other.Sum != e.Sum:
			text = fmt.Sprintf("%s and %s both have entry %s, with different content", a.Name, b.Name, a.System.Show(ID{e.Index, e.Term}))
		}
		if text != "" {
			return &Conflict{Rule: "I03", Name: "log-matching", A: a, B: b, Text: text}
		}
	}
	return nil
}

// safety is State Machine Safety: no two members commit different entries at one index.
func safety(a, b *Disk) *Conflict {
	index := common(a, b) + 1 // the first index at which they differ
	x, y := a.term(index), b.term(index)
	if x == 0 || y == 0 || index > min(a.Commit, b.Commit) {
		return nil
	}
	return &Conflict{Rule: "I05", Name: "state-machine-safety", A: a, B: b, Text: fmt.Sprintf(
		"%s shows that %s was committed, and %s that %s was", a.Name, a.System.Show(ID{index, x}), b.Name, a.System.Show(ID{index, y}))}
}

// completeness checks Leader Completeness: the leader of a later term has every committed entry. The
// commit happened in a's latest term or earlier. So an entry of a still later term comes from a leader
// that must have had it.
func completeness(a, b *Disk) *Conflict {
	last, at := b.Last(), min(a.Commit, a.Last().Index)
	term := a.term(at)
	if b.lost() != "" || term == 0 || a.Term == 0 || last.Term <= max(a.Term, a.Last().Term) || common(a, b) >= at {
		return nil
	}
	return &Conflict{Rule: "I04", Name: "leader-completeness", A: a, B: b, Text: fmt.Sprintf(
		"%s shows that %s was committed, and the log of %s ends with %s, of a later term, without it", a.Name, a.System.Show(ID{at, term}), b.Name, a.System.Show(last))}
}

// overwritten looks for a committed entry that the next leader would not have, although the disks of a majority are here.
func overwritten(disks []*Disk, best *Disk) []Conflict {
	for _, d := range disks {
		at := min(d.Commit, d.Last().Index)
		if d != best && common(d, best) < at {
			return []Conflict{{Rule: "I04", Name: "leader-completeness", A: d, B: best, Text: fmt.Sprintf(
				"%s shows that everything up to %s was committed, and %s, whose log would win the next election, does not have it",
				d.Name, d.System.Show(ID{at, d.term(at)}), best.Name)}}
		}
	}
	return nil
}
