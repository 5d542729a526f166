package report

import (
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/replay"
)

// ExitCode is the exit status for a verdict.
func ExitCode(v replay.Verdict) int {
	switch v {
	case replay.Violation, replay.Alarm:
		return 1
	case replay.DamagedInput:
		return 3
	case replay.Inconclusive:
		return 4
	}
	return 0
}

// Worse returns the worse of two exit statuses, in the order 5, 1, 3, 4, 0.
func Worse(a, b int) int {
	for _, code := range []int{5, 1, 3, 4} {
		if a == code || b == code {
			return code
		}
	}
	return 0
}

// Empty reports whether there was nothing in the trace: no lines, or only blank ones and headers.
func (r *Report) Empty() bool {
	idle := r.Lines.Blank
	for _, reason := range r.Lines.Reasons {
		if reason.Kind == "ignored" && reason.Name == "header" && r.Summary.Quality == 0 {
			idle += reason.Count
		}
	}
	return r.Incomplete == "" && r.Lines.Read == idle && r.Summary.Disks.Partitions == 0 && r.Held == nil && r.History == nil
}

// isIdle reports whether a trace has nothing to check, and nothing that went unread.
func (r *Report) isIdle() bool { return r.Empty() || r.lacksOnlyElection() }

// lacksOnlyElection reports whether the recording of a test is inconclusive only because it ends before anybody leads.
func (r *Report) lacksOnlyElection() bool {
	s := r.Summary
	switch {
	case !r.isOfTest() && s.TestResult == "":
		return false
	case r.hasRows(): // the mapping may lack the row of an election
		return false
	case s.Verdict != replay.Inconclusive, !s.Unanswered, r.Empty():
		return false
	case s.Open+s.Quality > 0, len(s.Left) > 0, r.Lines.Unrecognised > 0, r.Incomplete != "":
		return false
	}
	return s.Elections == 0
}

// unreadable reports whether the trace could not be opened, or no adapter reads it.
func (r *Report) unreadable() bool { return r.Incomplete != "" && r.Adapter == "" }

// ExitCode is the exit status for the trace by itself. A strict check also fails if a
// line was not recognised, if the trace itself is flawed, if rules checked nothing for lack of a key, or if a
// specification was checked only in part.
func (r *Report) ExitCode() int { return Worse(r.checksExitCode(), r.healthExitCode()) }

// checksExitCode is [Report.ExitCode] whatever the health is.
func (r *Report) checksExitCode() int {
	code := ExitCode(r.Summary.Verdict)
	if a := r.Summary.Account; r.failsOn("loss") && a.Lost() || r.failsOn("committed-loss") && a.LostCommitted() {
		code = Worse(code, 1)
	}
	if (r.failsOn("loss") || r.failsOn("committed-loss")) && (r.gaveUpData() || r.leaderWithNewDisk() != nil) {
		code = Worse(code, 1)
	}
	if r.failsOn("hazard") && len(r.Summary.Hazards) > 0 {
		code = Worse(code, 1)
	}
	lacksKey := slices.ContainsFunc(r.Summary.Gaps, func(g replay.Gap) bool { return !g.Partly })
	if r.Strict && (r.Lines.Unrecognised > 0 || r.Summary.Quality > 0 || lacksKey) {
		code = Worse(code, 3)
	}
	if r.Strict && r.Use != nil && r.Use.Partial {
		code = Worse(code, 4)
	}
	return code
}

// failsOn reports whether a value is among those of --fail-on.
func (r *Report) failsOn(value string) bool {
	return slices.Contains(strings.Split(r.FailOn, ","), value)
}

// deciding returns the reports that count for the exit status. Idle traces do not, unless the check is strict or all
// are idle.
func deciding(rs []*Report) []*Report {
	var rest []*Report
	for _, r := range rs {
		if !r.isIdle() || r.Strict {
			rest = append(rest, r)
		}
	}
	if rest == nil { // nothing was checked
		return rs
	}
	return rest
}

// ExitCodeOf is the exit status for several traces: the worst of those that decide.
func ExitCodeOf(rs []*Report) int {
	code := 0
	for _, r := range deciding(rs) {
		code = Worse(code, r.ExitCode())
	}
	return code
}

// VerdictOf is the verdict for several traces: the worst of those that decide.
func VerdictOf(rs []*Report) replay.Verdict {
	worstFirst := []replay.Verdict{replay.Violation, replay.Alarm, replay.DamagedInput, replay.Inconclusive, replay.Loss}
	rs = deciding(rs)
	for _, v := range worstFirst {
		if slices.ContainsFunc(rs, func(r *Report) bool { return r.Summary.Verdict == v }) {
			return v
		}
	}
	return replay.Conforms
}

// Verdict is what the finding by itself would make of its trace. It is empty for a finding about the trace.
func (f *Finding) Verdict() replay.Verdict {
	if f.class() == aboutTrace {
		return ""
	}
	return replay.Verdict(f.class())
}
