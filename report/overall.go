package report

import (
	"io"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/replay"
)

// Overall says what the passes among several traces do not cover, and ends with one line such as
// "118 traces: 116 conform, 1 violation, 1 empty".
func Overall(out io.Writer, rs []*Report) error {
	w := &writer{w: out}
	w.uncheckedOfPasses(rs)
	w.rulesOfAll(rs)
	w.printf("%s\n", overall(rs))
	return w.err
}

// OverallApart is [Overall] for files that were not checked as one cluster, for the reason why. If several are from one
// system, the line says so: two leaders of one term may have gone unnoticed.
func OverallApart(out io.Writer, rs []*Report, why string) error {
	eachIsATest := !slices.ContainsFunc(rs, func(r *Report) bool { return r.History == nil || r.History.Alone })
	if why == "" || !shareAdapter(rs) || eachIsATest {
		return Overall(out, rs)
	}
	switch {
	case strings.Contains(why, "--node"), strings.Contains(why, "--cluster"), slices.ContainsFunc(rs, asks):
	case !slices.ContainsFunc(rs, func(r *Report) bool { return !r.Summary.OwnRecorder && !r.Empty() }):
		why += "; if each file is a run of its own, add --separate"
	default:
		why += "; --cluster NAME=PATH says which files are one cluster"
	}
	w := &writer{w: out}
	w.uncheckedOfPasses(rs)
	w.rulesOfAll(rs)
	w.printf("%s; checked apart, because %s\n", overall(rs), why)
	return w.err
}

// Slim returns a report with only what [Overall] and [Thoroughness] need, for callers that keep those of many traces.
func (r *Report) Slim() *Report {
	s := r.Summary
	return &Report{
		Adapter: r.Adapter, Lines: r.Lines, Use: r.Use, Strict: r.Strict, Needs: r.Needs, Held: r.Held, History: r.History, Assumed: r.Assumed.MayHide(),
		Summary: &replay.Summary{
			Verdict: s.Verdict, Disks: s.Disks, Aspects: s.Aspects, Notes: r.Limits(), Situations: s.Situations, OwnRecorder: s.OwnRecorder, Unseen: s.Unseen,
			Unanswered: r.lacksOnlyElection(), TestResult: s.TestResult,
		},
	}
}

func shareAdapter(rs []*Report) bool {
	seen := map[string]bool{}
	for _, r := range rs {
		if r.Adapter != "" && seen[r.Adapter] {
			return true
		}
		seen[r.Adapter] = true
	}
	return false
}

func overall(rs []*Report) string {
	count := map[string]uint64{}
	for _, r := range rs {
		if r.lacksOnlyElection() {
			count["idle"]++
		} else {
			count[r.verdict()]++
		}
	}
	var parts []string
	for _, kind := range []struct{ verdict, one, more string }{
		{string(replay.Conforms), "conforms", "conform"},
		{string(replay.Violation), "violation", "violations"},
		{string(replay.Alarm), "alarm", "alarms"},
		{string(replay.Loss), "loss", "losses"},
		{string(replay.Inconclusive), "inconclusive", "inconclusive"},
		{string(replay.DamagedInput), "damaged", "damaged"},
		{"flawed", "flawed", "flawed"},
		{"idle", "without an election", "without an election"},
		{"empty", "empty", "empty"},
	} {
		switch n := count[kind.verdict]; n {
		case 0:
		case 1:
			parts = append(parts, "1 "+kind.one)
		default:
			parts = append(parts, prose.Thousands(n)+" "+kind.more)
		}
	}
	text := prose.Plural(len(rs), "trace") + ": " + strings.Join(parts, ", ")
	if all := useOfAll(rs); all != nil && len(all.Untaken) > 0 {
		text += "; none takes " + strings.Join(all.Untaken, ", ")
	}
	return text
}

// verdict returns the verdict as text reports show it. It adds "empty", and "flawed" for a conforming trace that fails
// --strict.
func (r *Report) verdict() string {
	switch {
	case r.Empty():
		return "empty"
	case r.Summary.Verdict == replay.Conforms && r.checksExitCode() != 0:
		return "flawed"
	}
	return string(r.Summary.Verdict)
}
