package report

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/replay"
)

// One bug breaks the same rule on every server and in every test. So the text explains each rule once, and counts the rest.

// explanation is equal for findings of which only the first is written in full.
type explanation struct {
	rule, class string
	advice      string   // an operator needs the repair of each server
	only        *Finding // set for a finding that no other one can stand for
}

func (r *Report) explanationOf(f *Finding, o TextOptions) explanation {
	switch {
	case o.Verbose, f.Rule.Quality(), f.Rule.Alarm(), r.followsAccident(f):
		return explanation{only: f}
	case r.isOfTest():
		return explanation{rule: f.Rule.ID, class: f.class()}
	case r.Against != "", r.deviant(f) != "": // one rule stands for all of a user's specification, or for all data of a member
		return explanation{only: f}
	}
	return explanation{rule: f.Rule.ID, class: f.class(), advice: f.Help}
}

// isOfTest reports whether the trace is an author's own recording of a Raft, and not the log of a cluster in production.
func (r *Report) isOfTest() bool { return r.Summary.OwnRecorder || r.Summary.Unseen != nil }

// alikeFaults groups the faults that one text explains.
func (r *Report) alikeFaults(findings []*Finding, o TextOptions) [][]fault {
	return lists.GroupBy(r.faults(findings, o), func(x fault) explanation { return r.explanationOf(x.proof, o) })
}

// isExplainedEarlier reports whether the text of a finding in an earlier trace stands for f too. If not, f will stand for those
// of later traces.
func (r *Report) isExplainedEarlier(f *Finding, o TextOptions) bool {
	a, key := o.Asked, r.explanationOf(f, o)
	if a == nil || key.only != nil {
		return false
	}
	if a.explained == nil {
		a.explained = make(map[explanation]*Report)
	}
	if a.explained[key] == nil {
		a.explained[key] = r
	}
	return a.explained[key] != r
}

// onlyRepeats reports whether earlier traces have explained every finding of a trace with a violation.
func (r *Report) onlyRepeats(o TextOptions) bool {
	fresh := lists.Filter(r.Findings, func(f *Finding) bool { return !r.isExplainedEarlier(f, o) })
	return len(fresh) == 0 && r.Summary.Verdict == replay.Violation
}

// repeats counts the findings of one rule that were not written in full.
func (w *writer) repeats(r *Report, alike []fault, o TextOptions) {
	first := alike[0].proof
	count, last, lastRef := 0, first.Pos, first.Ref
	for _, x := range alike {
		f := x.proof
		count += 1 + f.Folded
		if f.Ref >= lastRef {
			last, lastRef = f.Pos, f.Ref
		}
		if f.Folded > 0 && f.LastRef >= lastRef {
			last, lastRef = f.Last, f.LastRef
		}
	}
	rule := first.Rule.ID + " " + first.Rule.Name
	if r.isExplainedEarlier(first, o) {
		w.printf("%s: and %d more like the one above, the first at %s\n", rule, count, first.Pos)
	} else if count > 1 {
		w.printf("%s: %s\n", rule, andMore(count-1, first.Pos, last))
	}
}

// damagingRules say that entries are lost, or differ between servers. Other faults only risk that.
var damagingRules = []string{"I02", "I03", "I04", "I05", "I09", "C09", "L03", "L04", "L05", "P03", "S04", "S05", "S08"}

// violationsByRule groups violations. The rules about lost or differing entries come first.
func violationsByRule(findings []*Finding) [][]*Finding {
	var damage, others []*Finding
	for _, f := range findings {
		switch {
		case f.class() != violation:
		case slices.Contains(damagingRules, f.Rule.ID):
			damage = append(damage, f)
		default:
			others = append(others, f)
		}
	}
	return lists.GroupBy(append(damage, others...), func(f *Finding) string { return f.Rule.ID })
}

// withRepeats counts findings together with those that are folded into them.
func withRepeats(findings []*Finding) (count uint64) {
	for _, f := range findings {
		count += 1 + uint64(f.Folded)
	}
	return count
}

// needsListOfRules reports whether the first violation does not stand for all. isOneFault says that it does for the listed ones.
func (r *Report) needsListOfRules(isOneFault bool) bool {
	rules := violationsByRule(r.Findings)
	hasUnlisted := withRepeats(slices.Concat(rules...)) < r.Summary.Violations
	return len(rules) > 1 && !isOneFault || hasUnlisted && r.isOfTest()
}

// brokenRules writes a sentence for each broken rule.
func (w *writer) brokenRules(r *Report) {
	var listed uint64
	for _, ofRule := range violationsByRule(r.Findings) {
		f, count := ofRule[0], withRepeats(ofRule)
		where := r.at(f.Pos)
		if count > 1 {
			where += fmt.Sprintf(" and %s more", prose.Thousands(count-1))
		}
		w.field(f.Rule.ID, fmt.Sprintf("%s (%s)", f.labelled(f.Message), where))
		listed += count
	}
	if listed >= r.Summary.Violations {
		return
	}
	for _, c := range r.Summary.Coverage {
		isListed := slices.ContainsFunc(r.Findings, func(f *Finding) bool { return f.Rule.ID == c.Rule.ID })
		if c.Broken > 0 && !isListed {
			w.field(c.Rule.ID, fmt.Sprintf("%s against the rule that %s", prose.Plural(c.Broken, "finding"), c.Rule.Statement))
		}
	}
	w.field("", fmt.Sprintf("--max-violations 0 lists %s", prose.Plural(r.Summary.Violations-listed, "further violation")))
}

// rulesOfAll counts the violations of each rule, if several traces have any.
func (w *writer) rulesOfAll(rs []*Report) {
	faulty := lists.Filter(rs, func(r *Report) bool { return r.Summary.Violations > 0 })
	if len(faulty) < 2 {
		return
	}
	var all []*Finding
	traces := make(map[string]int)
	for _, r := range faulty {
		all = append(all, r.Findings...)
		for _, ofRule := range violationsByRule(r.Findings) {
			traces[ofRule[0].Rule.ID]++
		}
	}
	for _, ofRule := range violationsByRule(all) {
		f := ofRule[0]
		w.printf("%s %s: %s in %s, the first at %s\n", f.Rule.ID, f.Rule.Name,
			prose.Plural(withRepeats(ofRule), "violation"), prose.Plural(traces[f.Rule.ID], "trace"), f.Pos)
	}
}
