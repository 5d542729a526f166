package main

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
)

// independent reports whether the traces can be checked in parallel: all are regular files, and no output needs to see
// each line.
func (r *checkRun) independent(jobs []*check.Job) bool {
	watched := r.context > 0 || r.outs.page() != nil || r.metrics != nil || r.specification != nil
	return len(jobs) > 1 && !watched && !slices.ContainsFunc(jobs, func(j *check.Job) bool { return !j.Rereadable() })
}

// checked is a trace that waits for its turn to be reported.
type checked struct {
	driver *check.Driver
	err    error // why it could not be opened
	took   time.Duration
}

// parallel checks traces on all cores and reports them in their order.
func (r *checkRun) parallel(jobs []*check.Job) error {
	var awaited atomic.Int64 // the trace that is reported next; only it may draw a progress bar
	work := func(i int) checked {
		bar := progress{w: r.stderr, began: time.Now()}
		defer bar.clear()
		d, err := jobs[i].Check(r.given, func(t *check.Trace, once bool) *check.Driver {
			d := r.driver(t, once, false)
			bar.trace, d.Stop = t, r.interrupt.requested.Load
			d.Seen = func(*ingest.Record) error {
				if awaited.Load() == int64(i) {
					bar.line()
				}
				return nil
			}
			return d
		})
		return checked{d, err, time.Since(bar.began)}
	}
	for i, c := range check.InOrder(len(jobs), work) {
		var err error
		if c.err != nil {
			err = r.reportUnreadable(jobs[i].Title(), i, c.err)
		} else {
			err = r.conclude(c.driver, true, c.took)
		}
		if err != nil || r.interrupt.requested.Load() {
			return err
		}
		awaited.Add(1)
	}
	return nil
}
