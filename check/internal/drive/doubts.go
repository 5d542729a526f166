package drive

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/merge"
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

// skippedLog says why a trace must not pass if a skipped file may be the log that one of its servers lacks. Otherwise it returns "".
func (t *Trace) skippedLog() string {
	logs, merged := t.Input.(*merge.Merge)
	if !merged || t.unread == "" {
		return ""
	}
	absent := logs.WithoutLogs()
	if len(absent) == 0 {
		return ""
	}
	return "these lines name " + absent[0] + ", whose log is not among them, and " + t.unread + " was skipped because it cannot be read as a log; " +
		"if it is that log, turn it into plain text, and otherwise name only the logs as arguments"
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
	case d.trace.misleads() && slices.ContainsFunc(r.Findings, breaksRule):
		verdict.Doubt(r, outOfOrder)
	default:
		if unless := d.otherExplanation(); unless != "" {
			verdict.Doubt(r, unless)
		}
	}
}

// breaksRule reports whether a finding is a certain violation, as opposed to a server's own alarm or a flaw of the trace.
func breaksRule(f *report.Finding) bool { return !f.Open && !f.Rule.Quality() && !f.Rule.Alarm() }

const outOfOrder = "the lines of a log are not in the order in which the server wrote them"

// misleads is [decode.Decoder.Misleads] for any input.
func (t *Trace) misleads() bool {
	logs, ok := t.Input.(interface{ Misleads() bool })
	return ok && logs.Misleads()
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
