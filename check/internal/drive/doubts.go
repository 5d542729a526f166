package drive

import (
	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/verdict"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story"
)

// Where only a guess has put the lines of several servers in order, they give neither a pass nor a violation.

// unorderedLoss reports a server that has lost data, in one file that has the logs of several as if they were one after the
// other. Their clocks cannot be measured there, so the order does not show whether the others had counted on that data.
func (d *Driver) unorderedLoss() []spec.Breach {
	log, ok := d.trace.Input.(*decode.Stream)
	if !ok || d.story == nil {
		return nil
	}
	if _, inBlocks, _ := log.Concatenated(); !inBlocks {
		return nil
	}
	d.noteJoined()
	for _, i := range d.story.Story(false, false).Incidents {
		if i.Kind == story.Wiped || i.Kind == story.OldCopy {
			message := "a server has lost data here, and the lines of the others may not be in their true order around it; check one file for each server"
			return []spec.Breach{{Rule: adapters.LogsCompared, Ref: i.From.Ref, Message: message}}
		}
	}
	return nil
}

const ofTwoRuns = "these logs are from two runs with the same ids: they have no time in common, and nothing shows that a clock is off"

// doubtViolations makes the violations of a finished report inconclusive if they may compare two clusters.
func (d *Driver) doubtViolations() {
	switch r := d.Report; {
	case r.Summary.Violations == 0:
	case d.mayBeRebuilt():
		verdict.Doubt(r, mayBeBuiltAgain)
	case d.mayBeTwoRuns():
		verdict.Doubt(r, ofTwoRuns)
	}
}

// mayBeTwoRuns reports whether every violation that is listed compares logs that may be from different runs.
func (d *Driver) mayBeTwoRuns() (all bool) {
	for _, f := range d.Report.Findings {
		if f.Open || f.Rule.Quality() {
			continue
		}
		if all = d.comparesTwoRuns(f); !all {
			break
		}
	}
	return all
}

// comparesTwoRuns reports whether the lines of a finding are from logs that may be from different runs.
func (d *Driver) comparesTwoRuns(f *report.Finding) bool {
	lines := []spec.Ref{f.Ref}
	for _, e := range f.Why {
		lines = append(lines, e.Ref)
	}
	return d.clock.merged != nil && d.clock.merged.MayBeOfTwoRuns(lines)
}
