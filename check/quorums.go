package check

import (
	"context"
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/find"
	"github.com/tracecheck/tracecheck/check/internal/verdict"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/loss"
)

// This file gives one report for the server logs and the on-disk metadata logs of the same KRaft quorum. They complement each other: a
// log line proves a commit, and a disk shows what was committed. But they cannot be merged into one order, so each is replayed by
// itself, and the result for the disks is then added to the report on the server logs.

// attachMetadata gives the job of some metadata logs to that of the server logs which name its ids, if there is exactly one.
func (b *Batch) attachMetadata() {
	if !readsEvidence(&b.options) || b.options.Separate || b.options.Live {
		return
	}
	for _, disks := range slices.Clone(b.Jobs) {
		isOfQuorum := find.QuorumOf(disks.found())
		if isOfQuorum == nil {
			continue
		}
		logs := slices.DeleteFunc(slices.Clone(b.Jobs), func(j *Job) bool { return !j.Rereadable() || !isOfQuorum(j.found()) })
		if len(logs) == 1 && logs[0].metadata == nil {
			logs[0].metadata = disks
			b.Jobs = slices.DeleteFunc(b.Jobs, func(j *Job) bool { return j == disks })
		}
	}
}

// checkMetadata returns the result of the job's metadata logs, or nil if it has none.
func (j *Job) checkMetadata(ctx context.Context, o Options) (*Result, error) {
	if j.metadata == nil {
		return nil, nil
	}
	o.Prompt = false // nobody watches this replay
	results, err := j.metadata.Run(ctx, o, nil)
	if err != nil {
		return nil, err
	}
	return &results[0], nil
}

// inMetadata marks a ref (a position in the input) as one in the metadata logs. The refs of log lines are smaller, and those of
// partitions have the highest bit.
const inMetadata spec.Ref = 1 << 62

// takeIn adds the result of some metadata logs to a report, and returns its part.
func takeIn(r *report.Report, result *Result) []verdict.Part {
	if result == nil || result.Err != nil {
		return nil
	}
	from, place := result.Report, r.Place
	r.Trace, r.Census = r.Trace+", "+from.Trace, from.Census
	r.Place = func(ref spec.Ref) report.Position {
		if ref>>62 == 1 {
			return from.Place(ref &^ inMetadata)
		}
		return place(ref)
	}
	takeElections(r.Summary, from.Summary.Account)
	s := from.Summary
	part := verdict.Part{
		Findings: from.Findings, Unlisted: verdict.UnlistedIn(from), Left: from.Left, Enough: s.Verdict == replay.Conforms,
		Lines: from.Lines, Coverage: s.Coverage, Notes: s.Notes, Incomplete: from.Incomplete, Status: from.Health,
		Aspects: slices.DeleteFunc(slices.Clone(s.Aspects), func(a replay.Aspect) bool { return a.Topic == replay.TopicElections }),
	}
	part.Basis.List = from.Assumed
	return []verdict.Part{part}
}

// takeElections adds the unclean elections that only the metadata logs show.
func takeElections(s *replay.Summary, from *loss.Account) {
	if from == nil {
		return
	}
	if s.Account == nil {
		s.Account = &loss.Account{Scope: from.Scope}
	}
	for _, e := range from.Elections {
		if !slices.ContainsFunc(s.Account.Elections, func(known loss.Election) bool { return known.Of == e.Of && known.Epoch == e.Epoch }) {
			e.Ref |= inMetadata
			s.Account.Elections = append(s.Account.Elections, e)
		}
	}
}
