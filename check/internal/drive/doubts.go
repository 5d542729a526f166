package drive

import (
	"cmp"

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

// doubtViolations makes the violations of a finished report inconclusive if they may compare two clusters, or rest on a guessed order.
func (d *Driver) doubtViolations() {
	switch r := d.Report; {
	case r.Summary.Violations == 0:
	case d.mayBeRebuilt():
		verdict.Doubt(r, mayBeBuiltAgain)
	case d.trace.partial != "" && r.Summary.Alarms == 0:
		verdict.Doubt(r, d.trace.partial)
	case d.story != nil && d.story.Joined && d.trace.Groups.LateTies() > 0:
		verdict.Doubt(r, "two names in these lines are one server: the file has lines of several, and shows only later who is who")
	default:
		if unless := d.otherExplanation(); unless != "" {
			verdict.Doubt(r, unless)
		}
	}
}

// otherExplanation says what else would explain the first violation. It returns "" unless each one that is listed has an explanation.
func (d *Driver) otherExplanation() (first string) {
	for _, f := range d.Report.Findings {
		if f.Open || f.Rule.Quality() {
			continue
		}
		unless := d.unless(f)
		if unless == "" {
			return ""
		}
		first = cmp.Or(first, unless)
	}
	return first
}

// unless says what else would explain a violation in merged logs, or returns "".
func (d *Driver) unless(f *report.Finding) string {
	if d.clock.merged == nil {
		return ""
	}
	lines := []spec.Ref{f.Ref}
	for _, e := range f.Why {
		lines = append(lines, e.Ref)
	}
	return d.clock.merged.Unless(lines)
}
