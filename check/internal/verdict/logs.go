package verdict

import (
	"errors"
	"slices"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/judge"
	"github.com/tracecheck/tracecheck/internal/oldnames"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/quality"
	"github.com/tracecheck/tracecheck/story"
)

// OfLogs returns the part of the lines that a report has replayed. readErr is why they were not read to their end; nil if
// they were.
func OfLogs(r *report.Report, basis assume.Basis, left assume.Omissions, readErr error) Part {
	settleMixture(r, basis)
	s, listed := r.Summary, countOf(r.Findings)
	basis.List = basis.List.With(s.Assumed)
	less := func(all, some uint64) uint64 { return all - min(all, some) }
	p := Part{
		Findings: r.Findings,
		Unlisted: Count{less(s.Violations, listed.Violations), less(s.Open, listed.Open), less(s.Alarms, listed.Alarms)},
		Losses:   losses(r, basis),
		Basis:    basis,
		Left:     slices.Concat(left, omissions(r, readErr), s.Left),

		Lines: r.Lines, Coverage: s.Coverage, Aspects: s.Aspects, Incomplete: r.Incomplete,
	}
	switch {
	case !s.Unanswered:
		p.Enough = true
	case s.Exercised == 0:
		p.Lacks = "no rule had anything to check"
	default:
		p.Lacks = "the lines show too little"
	}
	return p
}

// settleMixture withdraws the replay's guess that the lines are of one cluster, with the findings that it has caused, if a
// refuted assumption explains them all. The lines are then known to be of two, and what compares those is no finding.
func settleMixture(r *report.Report, basis assume.Basis) {
	isExplained := func(f *report.Finding) bool {
		onlySuspects := f.Rule == quality.OneServerPerName && len(f.Why) == 0
		return onlySuspects || f.RestsOn.Of(assume.Unmixed) != nil && basis.List.Refutes(claimOf(f, basis).Lines...)
	}
	var explained, others []*report.Finding
	for _, f := range r.Findings {
		if isExplained(f) {
			explained = append(explained, f)
		} else {
			others = append(others, f)
		}
	}
	s, spoils := r.Summary, func(f *report.Finding) bool { return f.Rule.Spoils }
	if s.Open == 0 || s.Open+s.Violations != countOf(explained).Open || slices.ContainsFunc(others, spoils) {
		return
	}
	for _, f := range explained {
		uncount(s, f)
	}
	r.Findings, s.Assumed, s.Mixed, s.Jumbled, s.Spoilt = others, nil, false, false, false
	s.Left = slices.DeleteFunc(s.Left, func(o assume.Omission) bool { return o == assume.Incomparable })
	s.Left.Add(assume.Undecided, "the lines are of two clusters, which were not compared")
}

// uncount takes an inconclusive finding, or one about the trace, out of a summary.
func uncount(s *replay.Summary, f *report.Finding) {
	n := 1 + uint64(f.Folded)
	if f.Open {
		s.Open -= n
	} else {
		s.Quality -= n
	}
	if at := slices.IndexFunc(s.Coverage, func(c replay.Coverage) bool { return c.Rule == f.Rule }); at >= 0 {
		s.Coverage[at].Broken -= min(s.Coverage[at].Broken, n)
	}
	s.Findings = slices.DeleteFunc(s.Findings, func(same replay.Finding) bool { return same.Rule == f.Rule && same.Ref == f.Ref })
}

// losses returns what the lines show to be lost without breaking a rule.
func losses(r *report.Report, basis assume.Basis) (claims []judge.Claim) {
	if r.Summary.Account.Lost() {
		claims = append(claims, judge.Claim{Is: judge.Loss, Stated: true})
	}
	if r.Story == nil {
		return claims
	}
	for _, i := range r.Story.Incidents {
		switch {
		case i.Loss():
			claims = append(claims, judge.Claim{Is: judge.Loss, Stated: i.Ground == story.Stated, Lines: basis.Cite(i.From.Ref)})
		case i.RestsOn != nil && i.LossIfTrue():
			claims = append(claims, judge.Claim{Is: judge.Inconclusive})
		}
	}
	return claims
}

// omissions returns what the replay of a report has not checked.
func omissions(r *report.Report, readErr error) (left assume.Omissions) {
	var undamaged interface{ Omission() assume.Omission }
	switch {
	case readErr == nil:
	case r.Adapter == "" && errors.As(readErr, &undamaged):
		left.Add(undamaged.Omission().Reason, readErr.Error())
	default:
		left.Add(assume.Unreadable, readErr.Error())
	}
	if r.Lines.Damaged > 0 {
		left.Add(assume.Unreadable, "some lines could not be read")
	}
	if slices.ContainsFunc(r.Findings, func(f *report.Finding) bool { return f.Rule == adapters.RecordsMissing }) {
		left.Add(assume.Unchecked, "some lines are known to be missing")
	}
	if slices.ContainsFunc(r.Lines.Reasons, func(why report.Reason) bool { return slices.Contains(oldnames.SetAside, why.Name) }) {
		left.Add(assume.Unchecked, "an earlier release has checked only the states or only the calls of the first lines; check the finished file")
	}
	if r.FewSteps() {
		left.Add(assume.Unchecked, "most lines are no steps of the specification")
	}
	if r.Against == "" && !replay.Understood(r.Lines.Checked, r.Lines.Unrecognised) {
		left.Add(assume.Unchecked, "most lines were not recognised")
	}
	return left
}

// Unreadable returns the report for a trace that cannot be opened, or that no adapter reads.
func Unreadable(name string, err error) *report.Report {
	r := &report.Report{Tool: "tracecheck", Trace: name, Incomplete: err.Error(), Summary: &replay.Summary{}, Groups: &spec.Groups{}}
	Conclude(r, OfLogs(r, assume.Basis{}, nil, err))
	return r
}
