package check

import (
	"context"
	"path/filepath"
	"slices"

	"github.com/tracecheck/tracecheck/adapters/rpc"
	"github.com/tracecheck/tracecheck/check/internal/verdict"
	"github.com/tracecheck/tracecheck/internal/ownlog/names"
	"github.com/tracecheck/tracecheck/internal/ownlog/plain"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// This file gives one report for the states and the calls of one run. They share a file, or have files of their own. The machine replays
// the states and the message check judges the calls, so each way is checked by itself, and the second is added to the report on the first.

// attachCalls gives the job of some calls to that of the states in the same folder, if that folder has one of each.
func attachCalls(jobs []*Job) []*Job {
	type way struct{ folder, adapter string }
	byWay := map[way][]*Job{}
	for _, j := range jobs {
		if paths := j.found().LogPaths(); paths != nil {
			w := way{filepath.Dir(paths[0]), j.found().AdapterName()}
			byWay[w] = append(byWay[w], j)
		}
	}
	for w, calls := range byWay {
		states := byWay[way{w.folder, plain.Name}]
		if w.adapter == rpc.Adapter.Name && len(calls) == 1 && len(states) == 1 && states[0].planned.Cluster.Name == calls[0].planned.Cluster.Name {
			states[0].beside = calls[0]
			jobs = slices.DeleteFunc(jobs, func(j *Job) bool { return j == calls[0] })
		}
	}
	return jobs
}

// mayBePart reports whether a job may have only a part of a run, so that the user should hear why it was not joined with the others.
func (j *Job) mayBePart() bool { return j.beside == nil && !j.planned.Cluster.IsWholeTest() }

// checkOtherWay checks the lines that the adapter of a report has set aside for the other one. It returns their part, and takes
// them out of the part of the first.
func (j *Job) checkOtherWay(ctx context.Context, o Options, r *report.Report, first *verdict.Part) []verdict.Part {
	at := slices.IndexFunc(first.Lines.Reasons, verdict.IsForOtherWay)
	if at < 0 || !j.Rereadable() || j.isOtherWay {
		return nil
	}
	aside := first.Lines.Reasons[at]
	o.Adapter, o.Prompt = &Choice{Adapter: &rpc.Adapter}, false
	if aside.Name == names.WhyState {
		o.Adapter.Adapter = plain.BesideCalls()
	}
	again := &Job{Path: j.Path, planned: j.planned, aliases: j.aliases, isOtherWay: true}
	again.planned.History, again.planned.ServerData = nil, nil
	results, err := again.Run(ctx, o, nil)
	if err != nil || results[0].Err != nil {
		return nil
	}
	second := joinWay(r, results[0].Report)
	second.Lines = report.Lines{}
	second.Findings = slices.DeleteFunc(second.Findings, func(f *report.Finding) bool { // both have met a damaged line
		return slices.ContainsFunc(first.Findings, func(same *report.Finding) bool { return same.Rule == f.Rule && same.Ref == f.Ref })
	})
	verdict.TakeOtherWay(&second)
	verdict.TakeOtherWay(first)
	return []verdict.Part{second}
}

// isOfSameRun reports whether two recordings may be of one run: each server that has states takes part in the calls.
func isOfSameRun(states, calls *report.Report) bool {
	if len(states.Groups.List) == 0 || len(calls.Groups.List) == 0 {
		return false
	}
	ofStates, ofCalls := states.Groups.List[0], calls.Groups.List[0]
	for id := range ofStates.Servers() {
		if ofCalls.Find(ofStates.NameOf(spec.ID(id+1))) == spec.Nil {
			return false
		}
	}
	return true
}

// joinWay adds to a report what another way of recording the same run has covered, and returns the part of that way.
func joinWay(r, from *report.Report) verdict.Part {
	r.Summary.Join(from.Summary)
	for _, f := range from.Findings {
		if f.Server == spec.Nil {
			continue
		}
		theirs := from.Groups.List[f.Group]
		ours := r.Groups.Get(theirs.Name, theirs.Profile, theirs.Shows)
		f.Group, f.Server = ours.Index, ours.Server([]byte(theirs.NameOf(f.Server)))
	}
	return partOf(from)
}
