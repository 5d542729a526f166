package report

import (
	"cmp"
	"slices"
)

// fault is the findings that show one thing. A log, a disk, status output and a client may all show that the data of one member
// differ.
type fault struct {
	proof    *Finding   // the one that says most
	agreeing []*Finding // the others
	sameStep []*Finding // the invariants that the step of the proof breaks too
}

// evidenceKind is where a finding was seen. The kinds that say more about a member's data come first.
type evidenceKind int

const (
	inDatabase evidenceKind = iota // it shows which keys differ
	inLog
	inStatus
	inHistory // it shows only what a client has made of it
)

func (f *Finding) evidenceKind() evidenceKind {
	switch {
	case f.Operations != nil:
		return inHistory
	case f.Pos.Unit != "":
		return inDatabase
	case f.Ref == 0:
		return inStatus
	}
	return inLog
}

// faults groups findings, in the order of the first of each group. Verbose options keep them all apart.
func (r *Report) faults(findings []*Finding, o TextOptions) (all []fault) {
	type subject struct {
		member string
		group  int
	}
	differing := make(map[subject]bool)
	for _, f := range findings {
		if member := r.deviant(f); member != "" && !o.Verbose {
			differing[subject{member, int(f.Group)}] = true
		}
	}
	index := make(map[subject]int)
	joinsSteps := r.isOfTest() && !o.Verbose
	for _, f := range findings {
		if n := len(all); joinsSteps && endsInNewRule(all) && f.followsFrom(all[n-1].proof) {
			all[n-1].sameStep = append(all[n-1].sameStep, f)
			continue
		}
		of := subject{cmp.Or(r.deviant(f), f.answeredBy()), int(f.Group)}
		if both := r.onlyDifference(findings, f.answeredBy()); both != nil && !differing[of] {
			of = subject{r.deviant(both), int(both.Group)}
		}
		k, seen := index[of]
		switch {
		case !differing[of] || !seen:
			index[of] = len(all)
			all = append(all, fault{proof: f})
		case f.evidenceKind() < all[k].proof.evidenceKind():
			all[k].proof, all[k].agreeing = f, slices.Insert(all[k].agreeing, 0, all[k].proof)
		default:
			all[k].agreeing = append(all[k].agreeing, f)
		}
	}
	return all
}

// endsInNewRule reports whether the last fault is the first of its rule. Only that one is written in full.
func endsInNewRule(all []fault) bool {
	last := len(all) - 1
	return last >= 0 && slices.IndexFunc(all, func(x fault) bool { return x.proof.Rule == all[last].proof.Rule }) == last
}

// followsFrom reports whether f is about an invariant that the step of an earlier finding breaks too, with the same certainty.
func (f *Finding) followsFrom(earlier *Finding) bool {
	isSameStep := f.Step != "" && f.Ref == earlier.Ref && f.Group == earlier.Group
	isOtherInvariant := f.Rule.Invariant() && f.Rule != earlier.Rule && f.evidenceKind() == inLog
	return isSameStep && isOtherInvariant && f.class() == earlier.class()
}

// deviant returns the member whose data a violation shows to differ, or "" for any other finding.
func (r *Report) deviant(f *Finding) string {
	switch {
	case f.class() != violation || f.Rule.ID != "I09":
		return ""
	case f.evidenceKind() == inLog && f.Server != 0:
		return r.Groups.List[f.Group].Label(f.Server)
	}
	return f.Deviant
}

// onlyDifference returns the one finding about differing data, if it is from status output and has a member on either side. Status
// does not show which side is right, so a wrong answer of either agrees with it.
func (r *Report) onlyDifference(findings []*Finding, member string) *Finding {
	if member == "" {
		return nil
	}
	all := slices.DeleteFunc(slices.Clone(findings), func(f *Finding) bool { return r.deviant(f) == "" })
	if len(all) != 1 || all[0].evidenceKind() != inStatus {
		return nil
	}
	for _, e := range all[0].Why {
		if e.Server == member {
			return all[0]
		}
	}
	return nil
}

// answeredBy returns the server that has given a client the answer that cannot be, or "".
func (f *Finding) answeredBy() string {
	k := slices.IndexFunc(f.Operations, func(o Operation) bool { return o.Culprit })
	if k < 0 || f.class() != violation {
		return ""
	}
	return f.Why[k].Peer
}

// alsoRows returns a row for each other kind of evidence that agrees with the proof. Databases get one for each of their parts.
func (x fault) alsoRows() (rows []string) {
	told := map[evidenceKind]bool{x.proof.evidenceKind(): true}
	for _, f := range x.agreeing {
		kind, text := f.evidenceKind(), f.labelled(f.Message)
		if told[kind] && kind != inDatabase {
			continue
		}
		told[kind] = true
		if kind == inHistory {
			text = f.answeredBy() + " has broken " + f.Rule.ID + " " + f.Rule.Name + ": " + text
		}
		rows = append(rows, text+" ("+f.Pos.String()+")")
	}
	return rows
}
