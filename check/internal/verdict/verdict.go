// Package verdict decides the verdict of a report.
//
// The replay says what the rules have found. The verdict also depends on how much of the input was read, on what the story
// says, and on other evidence that is added later.
package verdict

import (
	"errors"
	"slices"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story"
)

// Decide gives a trace its verdict after its last line. readErr is why the input was not read to its end; nil if it was.
func Decide(r *report.Report, readErr error) {
	s := r.Summary
	separateGenerations(r)
	if r.Adapter != "" && r.Against == "" {
		s.Weigh(r.Lines.Checked, r.Lines.Unrecognised)
	}
	switch {
	case r.Adapter == "" && errors.As(readErr, new(decode.Unknown)):
		s.Verdict = replay.Inconclusive
	case r.Acquitted > 0:
		s.Verdict = replay.Inconclusive
	case s.Verdict == replay.Violation || s.Verdict == replay.Alarm:
		// Damage prevents a pass, but never hides a violation or an alarm.
	case r.Lines.Damaged > 0 || readErr != nil:
		s.Verdict = replay.DamagedInput
	case r.FewSteps():
		s.Verdict = replay.Inconclusive
	case statesLoss(r):
		s.Verdict = replay.Loss
	case s.Verdict == replay.Conforms && slices.ContainsFunc(r.Findings, passedOver):
		s.Verdict = replay.Inconclusive
	}
}

// AddHeld decides again, after data folders, backups or status output have been added to a report. Beside logs they
// can only make the verdict worse.
func AddHeld(r *report.Report) {
	s, held := r.Summary, r.Held
	switch {
	case s.Violations > 0:
		s.Verdict = replay.Violation
	case s.Alarms > 0:
		s.Verdict = replay.Alarm
	case held.Unread != "" && r.Incomplete != "interrupted":
		s.Verdict = replay.DamagedInput
	case s.Verdict == replay.DamagedInput:
	case s.Open > 0, r.Incomplete == "interrupted", held.Alone && !held.Settled:
		s.Verdict = replay.Inconclusive
	case held.Alone:
		s.Verdict = replay.Conforms
	}
}

// AddHistory decides again, after the history of some clients has been added to a report. Beside logs it can only make
// the verdict worse.
func AddHistory(r *report.Report) {
	s := r.Summary
	switch {
	case s.Violations > 0:
		s.Verdict = replay.Violation
	case s.Verdict == replay.Alarm, s.Verdict == replay.DamagedInput:
	case r.Lines.Damaged > 0, r.Incomplete != "" && r.Incomplete != "interrupted":
		s.Verdict = replay.DamagedInput
	case s.Open > 0, len(r.History.Undecided) > 0, r.Incomplete == "interrupted":
		s.Verdict = replay.Inconclusive
	case r.History.Alone:
		s.Verdict = replay.Conforms
	}
}

// statesLoss reports whether the lines state a loss, in a trace that would otherwise conform. It may also fall short of that
// only because few rules had something to check.
func statesLoss(r *report.Report) bool {
	s := r.Summary
	if r.Story == nil || !slices.ContainsFunc(r.Story.Incidents, (*story.Incident).Loss) || slices.ContainsFunc(r.Findings, passedOver) {
		return false
	}
	inDoubt := s.Open > 0 || s.Mixed || s.Spoilt || !replay.Understood(r.Lines.Checked, r.Lines.Unrecognised)
	return s.Verdict == replay.Conforms || s.Exercised > 0 && !inDoubt
}

// passedOver reports whether a finding says that lines were not checked.
func passedOver(f *report.Finding) bool { return f.Rule == adapters.RecordsMissing }

// Unreadable returns the report for a trace that cannot be opened, or that no adapter reads.
func Unreadable(name string, err error) *report.Report {
	r := &report.Report{Tool: "tracecheck", Trace: name, Incomplete: err.Error(), Summary: &replay.Summary{}, Groups: &spec.Groups{}}
	Decide(r, err)
	return r
}

// Acquit makes the violations of a specification inconclusive, because the built-in machine accepts the trace.
func Acquit(r *report.Report) {
	s := r.Summary
	r.Acquitted = s.Violations
	s.Open += s.Violations
	s.Violations = 0
	for _, f := range r.Findings {
		if !f.Rule.Quality() {
			f.Open, f.Doubtful = true, true
			f.Help = "the built-in machine accepts this trace, so look for the fault in the specification, its constants or the mapping"
		}
	}
	Decide(r, nil)
}

// Doubt makes the violations of a finished trace inconclusive. unless says what else would explain them.
func Doubt(r *report.Report, unless string) {
	s := r.Summary
	s.Open += s.Violations
	s.Violations = 0
	s.Verdict = replay.Inconclusive
	doubt := func(f *replay.Finding) {
		if !f.Rule.Quality() {
			f.Open, f.Unless = true, unless
		}
	}
	for _, f := range r.Findings {
		doubt(f.Finding)
	}
	for i := range s.Findings {
		doubt(&s.Findings[i])
	}
}
