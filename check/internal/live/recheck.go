package live

import (
	"context"
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/check/internal/drive"
	"github.com/tracecheck/tracecheck/replay"
)

// Pipes that have ended can be checked once more, as the files that they were copied to. The order of all lines is known
// then, so that decides what had to be left open. Long pipes are spared that if nothing is open.

// copied reports whether all inputs are finished files by now.
func (j *Job) copied() bool {
	return !slices.ContainsFunc(j.inputs, func(in *Input) bool { return in.Pipe != nil && !in.Pipe.Copied() || in.Pipe == nil && in.Live })
}

// endPipes returns the results of inputs that are all copied. Only new findings are pending.
func (j *Job) endPipes(ctx context.Context, c *liveCheck, o drive.Options, began time.Time) ([]drive.Result, error) {
	isLong := func(in *Input) bool { return in.Pipe != nil && in.Pipe.Long() }
	if slices.ContainsFunc(j.inputs, isLong) && j.apart == nil && c.comparedAll() {
		results, err := c.end(false, began)
		if err != nil || c.comparedAll() && !slices.ContainsFunc(results, leavesOpen) {
			return results, err
		}
	}
	c.abandon()
	results, err := j.files.Recheck(ctx, o, c.watch)
	for i := range results {
		results[i].Pending = slices.DeleteFunc(slices.Clone(results[i].Pending), c.seen.Has)
	}
	return results, err
}

// comparedAll reports whether every line so far was checked in one cluster, and in its right place.
func (c *liveCheck) comparedAll() bool {
	if len(c.traces) != 1 {
		return false
	}
	t := c.traces[0]
	if t.merged == nil {
		return len(c.logs) == 1
	}
	order := t.merged.Progress()
	isApart := func(g *liveLog) bool { return g.cluster != t }
	return order.Late == 0 && !order.Undated && !t.lacksLines && !slices.ContainsFunc(c.logs, isApart)
}

// leavesOpen reports whether a result has anything that the finished files may decide otherwise.
func leavesOpen(result drive.Result) bool {
	r := result.Report
	return r.Summary.Verdict != replay.Conforms || len(r.Findings) > 0 || len(r.Assumed.Guesses()) > 0 || drive.MayFailAsWholeRun(r)
}
