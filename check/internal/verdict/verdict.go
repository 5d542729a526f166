// Package verdict puts what each kind of evidence shows into one report, and has it judged.
//
// Logs, disks, status output and histories each give a [Part]. None of them edits the report, or decides anything: [Conclude]
// derives the findings and the counters of the report from the parts, and takes the verdict from package judge.
package verdict

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/internal/judge"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// Part is what one kind of evidence shows.
type Part struct {
	Findings []*report.Finding
	Unlisted Count         // the findings beyond the limit of the list
	Losses   []judge.Claim // that the settings allow, or that an operator has caused

	Basis  assume.Basis
	Left   assume.Omissions
	Enough bool   // it answers a question, so by itself it has checked enough for a pass
	Lacks  string // otherwise, why not; may be empty. It counts only if no part is enough

	// The rest only describes the evidence. See [report.Report] and [replay.Summary].
	Lines      report.Lines
	Coverage   []replay.Coverage
	Aspects    []replay.Aspect
	Notes      []replay.Note
	Incomplete string
	Data       *report.Held
	History    *report.History
	Status     *health.Health
}

// Count says how many findings there are of each class.
type Count struct{ Violations, Open, Alarms uint64 }

// Add counts a finding with its repeats.
func (c *Count) Add(f *report.Finding) {
	n := 1 + uint64(f.Folded)
	switch f.Verdict() {
	case replay.Violation:
		c.Violations += n
	case replay.Inconclusive:
		c.Open += n
	case replay.Alarm:
		c.Alarms += n
	}
}

// claims returns one for each class that was counted.
func (c Count) claims() (claims []judge.Claim) {
	for is, n := range map[judge.Verdict]uint64{judge.Violation: c.Violations, judge.Inconclusive: c.Open, judge.Alarm: c.Alarms} {
		if n > 0 {
			claims = append(claims, judge.Claim{Is: is})
		}
	}
	return claims
}

// Violates reports whether the part has a violation that rests on no guess so far.
func (p *Part) Violates() bool {
	return slices.ContainsFunc(p.Findings, func(f *report.Finding) bool { return f.Verdict() == replay.Violation && Guesses(f, p.Basis) == nil })
}

func countOf(findings []*report.Finding) (c Count) {
	for _, f := range findings {
		c.Add(f)
	}
	return c
}

// Conclude fills in a report from some parts, and gives it its verdict.
func Conclude(r *report.Report, parts ...Part) {
	s := r.Summary
	r.Findings, r.Assumed, r.Left, r.Lines, r.Incomplete = nil, nil, nil, report.Lines{}, ""
	s.Violations, s.Open, s.Alarms, s.Coverage, s.Aspects = 0, 0, 0, nil, nil
	var judged []judge.Part
	for _, p := range slices.Concat(parts, idleModule(s)) {
		judged = append(judged, p.weigh())
		p.enter(r)
	}
	if s.Violations+s.Alarms+s.Open == 0 && !slices.ContainsFunc(parts, func(p Part) bool { return p.Enough }) {
		for _, p := range parts {
			r.Left.Add(assume.Undecided, p.Lacks)
		}
	}
	s.Verdict = replay.Verdict(judge.Judge(judged...))
	markSummary(s, r.Findings)
}

// idleModule returns an omission if the module that the user has asked for has seen no step. No other evidence makes up for that.
func idleModule(s *replay.Summary) []Part {
	if s.Module == nil || s.Actions+s.Module.Allowed > 0 {
		return nil
	}
	var idle Part
	idle.Left.Add(assume.Undecided, "nothing was checked against "+s.Module.Name)
	return []Part{idle}
}

// Reopen makes all violations of a concluded report inconclusive, because they rest on a further guess.
func Reopen(r *report.Report, guess assume.Assumption) {
	for _, f := range r.Findings {
		if f.Verdict() == replay.Violation {
			Doubt(f, assume.List{guess})
		}
	}
	s := r.Summary
	r.Assumed, s.Open, s.Violations = append(r.Assumed, guess), s.Open+s.Violations, 0
	s.Verdict = replay.Verdict(judge.Judge(judge.Part{Claims: Count{Open: s.Open, Alarms: s.Alarms}.claims(), Left: r.Left}))
	markSummary(s, r.Findings)
}

// weigh returns the part as the judge takes it, and marks each violation that rests on a guess as inconclusive.
func (p *Part) weigh() judge.Part {
	judged := judge.Part{Claims: slices.Clone(p.Losses), Assumed: p.Basis.List, Left: p.Left, Enough: p.Enough}
	anyGuessed := false
	for _, f := range p.Findings {
		if f.Verdict() == "" {
			continue
		}
		judged.Claims = append(judged.Claims, claimOf(f, p.Basis))
		if guesses := Guesses(f, p.Basis); guesses != nil {
			Doubt(f, guesses)
			anyGuessed = true
		}
	}
	// An unlisted violation keeps no lines. If none of those that have theirs is certain, it is no more so than they are.
	if anyGuessed && countOf(p.Findings).Violations == 0 {
		p.Unlisted.Violations, p.Unlisted.Open = 0, p.Unlisted.Open+p.Unlisted.Violations
	}
	judged.Claims = append(judged.Claims, p.Unlisted.claims()...)
	return judged
}

func claimOf(f *report.Finding, basis assume.Basis) judge.Claim {
	ofEntries := f.Rule.Invariant() && f.Rule.Needs&spec.ShowsLastIndex != 0 ||
		f.Rule == spec.SendsOwnLog && f.After // uncited lines give a leader's entries their terms, and it has already contradicted some
	return judge.Claim{Is: judge.Verdict(f.Verdict()), Lines: basis.Cite(Lines(&f.Breach)...), Local: f.RestsOn, OfEntries: ofEntries}
}

// Lines returns the lines that a breach cites.
func Lines(b *spec.Breach) []spec.Ref {
	lines := []spec.Ref{b.Ref}
	for _, e := range b.Why {
		lines = append(lines, e.Ref)
	}
	return lines
}

// Guesses returns those that keep a finding from being a violation; usually nil.
func Guesses(f *report.Finding, basis assume.Basis) assume.List {
	return judge.Part{Assumed: basis.List}.Guesses(claimOf(f, basis))
}

// Doubt shows a violation as inconclusive, because it rests on some guesses.
func Doubt(f *report.Finding, guesses assume.List) {
	f.Open, f.RestsOn, f.Unless = true, guesses, guesses[0].Unless
}

// enter adds the part to a report.
func (p *Part) enter(r *report.Report) {
	s, listed := r.Summary, countOf(p.Findings)
	s.Violations += listed.Violations + p.Unlisted.Violations
	s.Open += listed.Open + p.Unlisted.Open
	s.Alarms += listed.Alarms + p.Unlisted.Alarms
	r.Findings = append(r.Findings, p.Findings...)
	r.Assumed, r.Left = append(r.Assumed, p.Basis.List...), append(r.Left, p.Left...)
	r.Incomplete = cmp.Or(r.Incomplete, p.Incomplete)
	r.Held, r.History = cmp.Or(p.Data, r.Held), cmp.Or(p.History, r.History)
	AddStatus(r, p.Status)
	addLines(&r.Lines, p.Lines)
	s.Coverage = addCoverage(s.Coverage, p.Coverage)
	for _, a := range p.Aspects {
		s.Cover(a)
	}
	for _, note := range p.Notes {
		if !slices.Contains(s.Notes, note) { // a report may be concluded twice
			s.Notes = append(s.Notes, note)
		}
	}
}

func addLines(to *report.Lines, more report.Lines) {
	to.Read += more.Read
	to.Checked += more.Checked
	to.Ignored += more.Ignored
	to.Unrecognised += more.Unrecognised
	to.Damaged += more.Damaged
	to.Blank += more.Blank
	to.Reasons = append(to.Reasons, more.Reasons...)
}

// addCoverage adds rows to those of a summary, which are in the order of the rules.
func addCoverage(rows, more []replay.Coverage) []replay.Coverage {
	for _, c := range more {
		at, found := slices.BinarySearchFunc(rows, c, func(a, b replay.Coverage) int { return cmp.Compare(a.Rule.ID, b.Rule.ID) })
		if !found {
			rows = slices.Insert(rows, at, c)
			continue
		}
		row := &rows[at]
		row.Verified += c.Verified
		row.Assumed += c.Assumed
		row.Broken += c.Broken
		row.Missing &= c.Missing
	}
	return rows
}

// markSummary passes the doubts about findings on to the copies that a summary has of them.
func markSummary(s *replay.Summary, findings []*report.Finding) {
	for _, f := range findings {
		if f.RestsOn == nil {
			continue
		}
		for i := range s.Findings {
			if same := &s.Findings[i]; same.Rule == f.Rule && same.Ref == f.Ref {
				same.Open, same.Unless = true, f.Unless
			}
		}
	}
}

// UnlistedIn counts the findings of a concluded report that are beyond the limit of its list.
func UnlistedIn(r *report.Report) Count {
	s, listed := r.Summary, countOf(r.Findings)
	return Count{s.Violations - listed.Violations, s.Open - listed.Open, s.Alarms - listed.Alarms}
}
