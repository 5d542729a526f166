package check

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/check/internal/drive"
	"github.com/tracecheck/tracecheck/check/internal/verdict"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/internal/plain"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// This file double-checks a pass of plain events, which are a program's own JSON lines. In a whole run (--whole-run), the cluster starts
// empty and every step has a line, so stricter rules apply: a leader or a commit without a logged majority is a violation.
//
// Most such traces are whole runs, although nobody has declared that. So before one passes, it is checked again as a whole run. A rule
// that fails then is no violation, since lines may be missing, but it prevents the pass. This is only tried if the trace logs votes
// and has fixed voters, so that majorities can be counted.

const (
	shortestRun  = 60     // in steps; a shorter trace is more likely an excerpt, or written by hand
	rereadSteps  = 50_000 // only so many are read again, so that a long trace does not take twice the time
	rereadOthers = 20_000 // likewise for the other lines
)

// signsOfGaps are the rules that an excerpt or a sample breaks first, since it lacks the cause of a step.
var signsOfGaps = []*spec.Rule{
	spec.TermHasCause, spec.TermIncrements, spec.RoleGraph, spec.GrantAnswersRequest, spec.AppendNeedsRequest, spec.Contiguous,
	spec.FollowerCommitTold, spec.ApplyInOrder, spec.CommitWithinLog,
}

// mayBeWholeRun reports whether a trace of plain events has what a whole run needs, and was not checked as one.
func mayBeWholeRun(r *report.Report) bool {
	if r.Adapter != plain.Name || len(r.Groups.List) != 1 {
		return false
	}
	g := r.Groups.List[0]
	hasMajorities := g.Conventions.Holds(conventions.Votes) && g.Conventions.Holds(conventions.FixedVoters)
	namesEachOnce := spec.CountServers(r.Groups.List) == g.Servers() // no peer goes by its address
	isLongRun := r.Summary.Actions >= shortestRun && !g.Conventions.Denies(conventions.InOrder)
	return hasMajorities && namesEachOnce && isLongRun && !g.WholeRun
}

// doubtPass withdraws a pass if the trace begins like a whole run, and breaks a rule when it is checked as one.
func (j *Job) doubtPass(ctx context.Context, o Options, r *report.Report, lines *verdict.Part) {
	s := r.Summary
	if s.Verdict != replay.Conforms || !mayBeWholeRun(r) {
		return
	}
	if !j.Rereadable() {
		s.Notes = append(s.Notes, replay.Note{Topic: "file", Text: "a pipe is read only once; as a file, these lines would also be " +
			"tried as a whole run, which finds a leader or a commit without a majority"})
		return
	}
	flags := "--whole-run"
	if g := r.Groups.List[0]; !g.Declared() {
		for id := range g.Servers() {
			o.Voters = append(o.Voters, g.NameOf(spec.ID(id+1)))
		}
		flags += " --voters " + strings.Join(slices.Sorted(slices.Values(o.Voters)), ",")
	}
	t, err := j.Open(os.Stdin, o.Adapter)
	if err != nil {
		return
	}
	defer t.Close()
	o.WholeRun, o.Once, o.Live = true, true, false
	d := NewDriver(t, o)
	first, firstTerm, steps := r.Groups.List[0].Conventions, uint64(0), 0
	d.Stop = func() bool { return ctx.Err() != nil || steps > rereadSteps || d.Report.Lines.Ignored > rereadOthers }
	d.Acts = func(a *spec.Action, g *spec.Group, _ int64) {
		if !first.Holds(conventions.FollowerLogs) && !first.Holds(conventions.Acks) { // so no commit can show its majority
			g.Adopt(g.Conventions.Supposing(conventions.FollowerLogs, false))
		}
		steps++
		firstTerm = cmp.Or(firstTerm, a.After.CurrentTerm, a.Message.Term)
	}
	drive.Skim(d)
	const firstElection = 2 // the highest term in which a whole run may begin
	if d.Run() != nil || firstTerm > firstElection || len(d.Report.Findings) == 0 {
		return
	}
	f := d.Report.Findings[len(d.Report.Findings)-1]
	if f.Rule.Quality() || slices.Contains(signsOfGaps, f.Rule) {
		return
	}
	s.Doubt.Ref, s.Doubt.Why = f.Ref, fmt.Sprintf("unless lines are missing, this breaks %s: %s; if none are, add %s", f.Rule.ID, f.Message, flags)
	lines.Left.Add(assume.Unchecked, s.Doubt.Why)
}
