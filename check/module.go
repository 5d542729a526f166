package check

import (
	"context"
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/drive"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/spec"
)

// Events may have the whole state of their server on each line. No module follows such events, but Core.tla can judge their states.
// So with --spec raft, they conform if the machine accepts them as events, and both it and the module accept them as states.

// askModuleAboutStates returns the result of that second check if it passes, and otherwise the first.
func (j *Job) askModuleAboutStates(ctx context.Context, o Options, first Result) Result {
	hasWholeStates := func(g *spec.Group) bool { return conventions.HasWholeStates(&g.Recording) }
	hasNoFinding := first.Err == nil && first.Report.Summary.Verdict == replay.Inconclusive && len(first.Report.Findings) == 0
	if !o.Module || !hasNoFinding || !j.Rereadable() || !slices.ContainsFunc(first.Report.Groups.List, hasWholeStates) {
		return first
	}
	asEvents := o
	asEvents.Module = false
	if _, passes := j.passes(ctx, asEvents); !passes {
		return first
	}
	if second, passes := j.passes(ctx, drive.AsStates(o)); passes {
		return second
	}
	return first
}

// passes runs a job that nobody watches, and reports whether its trace conforms.
func (j *Job) passes(ctx context.Context, o Options) (Result, bool) {
	o.Prompt = false
	results, err := j.runOnce(ctx, o, func(Pass) {})
	if err != nil || len(results) != 1 || results[0].Err != nil {
		return Result{}, false
	}
	return results[0], results[0].Report.Summary.Verdict == replay.Conforms
}
