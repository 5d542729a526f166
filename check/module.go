package check

import (
	"context"
	"os"
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/drive"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// Events may have the whole state of their server on each line. No module follows such events, but Core.tla can judge their states.
// So a finished input is read again, as states.

// hasStatesForCore reports whether that reading can add to a report.
func (j *Job) hasStatesForCore(r *report.Report) bool {
	hasWholeStates := func(g *spec.Group) bool { return g.WholeRun && conventions.HasWholeStates(&g.Recording) }
	return r.Groups != nil && slices.ContainsFunc(r.Groups.List, hasWholeStates) && j.Rereadable()
}

// addOpinionOfCore gives a report the second opinion that it would have as one of states. A line that is no legal state may be a
// legal event, as when it shows the state before its step. So a refusal is left out unless the events have a finding too.
func (j *Job) addOpinionOfCore(ctx context.Context, o Options, r *report.Report) {
	if o.Module || !j.hasStatesForCore(r) {
		return
	}
	t, err := j.Open(os.Stdin, o.Adapter)
	if err != nil {
		return
	}
	defer t.Close()
	if m := drive.OpinionOfCore(ctx, t, drive.AsStates(o)); m != nil && (m.Refused == 0 || len(r.Findings) > 0) {
		r.Summary.SecondOpinion = m
	}
}

// requireCore is for --spec raft. Such events conform if the machine accepts them as events, and both it and the module accept them
// as states. Otherwise the first result stands.
func (j *Job) requireCore(ctx context.Context, o Options, first []Result, watch func(Pass)) ([]Result, error) {
	r := first[0].Report
	hasNoFinding := first[0].Err == nil && r.Summary.Verdict == replay.Inconclusive && len(r.Findings) == 0
	asEvents := o
	asEvents.Module = false
	if !hasNoFinding || !j.hasStatesForCore(r) || !j.passes(ctx, asEvents) || !j.passes(ctx, drive.AsStates(o)) {
		return first, nil
	}
	return j.runOnce(ctx, drive.AsStates(o), watch) // a watcher must see the pass that is reported, and no failed one
}

// passes runs a job that nobody watches, and reports whether its trace conforms.
func (j *Job) passes(ctx context.Context, o Options) bool {
	o.Prompt = false
	results, err := j.runOnce(ctx, o, func(Pass) {})
	return err == nil && len(results) == 1 && results[0].Err == nil && results[0].Report.Summary.Verdict == replay.Conforms
}
