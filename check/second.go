package check

import (
	"context"
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/verdict"
	"github.com/tracecheck/tracecheck/internal/census"
	"github.com/tracecheck/tracecheck/internal/judge"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// A job may have a second one beside it, whose lines cannot be merged with its own: see quorums.go. This file runs that
// one, and adds its result to the report.

// checkBeside returns the result of the job beside j, or nil if there is none.
func (j *Job) checkBeside(ctx context.Context, o Options) (*Result, error) {
	if j.beside == nil {
		return nil, nil
	}
	o.Prompt = false // nobody watches this replay
	results, err := j.beside.Run(ctx, o, nil)
	if err != nil {
		return nil, err
	}
	return &results[0], nil
}

// inSecond marks a ref (a position in the input) as one of the second job. The refs of the first are smaller, and those of
// partitions have the highest bit.
const inSecond spec.Ref = 1 << 62

// takeIn adds the report of a second job to that of the first, and returns its part.
func takeIn(r, from *report.Report) verdict.Part {
	place := r.Place
	r.Trace += ", " + from.Trace
	r.Place = func(ref spec.Ref) report.Position {
		if ref>>62 == 1 {
			return from.Place(ref &^ inSecond)
		}
		return place(ref)
	}
	takeElections(r.Summary, from.Summary.Account)
	takeModule(r.Summary, from.Summary.Module)
	if from.Census != nil || census.Rows(from.InDoubt) != nil {
		r.Census, r.InDoubt = from.Census, from.InDoubt
	}
	part := partOf(from)
	for i := range part.Notes {
		if part.Notes[i].At != 0 {
			part.Notes[i].At |= inSecond
		}
	}
	return part
}

// takeModule adds what a built-in module has made of the second job.
func takeModule(s *replay.Summary, from *replay.Module) {
	m := s.Module
	if m == nil || from == nil {
		return
	}
	m.Allowed, m.Unchecked = m.Allowed+from.Allowed, m.Unchecked || from.Unchecked
	if m.Refused == 0 && from.Refused != 0 {
		m.Refused = from.Refused | inSecond
	}
	if m.Stop == 0 && from.Stop != 0 {
		m.Stop, m.WhyStop = from.Stop|inSecond, from.WhyStop
		s.Doubt = spec.Doubt{Ref: m.Stop, Why: m.WhyStop}
	}
}

// partOf returns what a finished report adds to another one about the same cluster.
func partOf(from *report.Report) verdict.Part {
	s := from.Summary
	part := verdict.Part{
		Findings: from.Findings, Unlisted: verdict.UnlistedIn(from), Left: from.Left, Enough: s.Verdict == replay.Conforms,
		Lines: from.Lines, Coverage: s.Coverage, Notes: s.Notes, Incomplete: from.Incomplete, Status: from.Health,
		Aspects: slices.DeleteFunc(slices.Clone(s.Aspects), func(a replay.Aspect) bool { return a.Topic == replay.TopicElections }),
	}
	part.Basis.List = from.Assumed
	if s.Account.Lost() {
		part.Losses = []judge.Claim{{Is: judge.Loss, Stated: true}}
	}
	return part
}
