package drive

import (
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/merge"
	"github.com/tracecheck/tracecheck/check/internal/verdict"
	"github.com/tracecheck/tracecheck/report"
)

// Finding and decoding the logs takes guesses. Where the lines speak against one, it gives neither a pass nor a violation.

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

// doubtMisread makes the violations of a finished report inconclusive if a log cannot be read as it stands.
func (d *Driver) doubtMisread() {
	logs, ok := d.trace.Input.(interface{ Misleads() bool })
	isViolation := func(f *report.Finding) bool { return !f.Open && !f.Rule.Quality() && !f.Rule.Alarm() }
	if r := d.Report; ok && logs.Misleads() && slices.ContainsFunc(r.Findings, isViolation) {
		verdict.Doubt(r, "the lines of a log are not in the order in which the server wrote them")
	}
}
