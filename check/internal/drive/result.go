package drive

import (
	"time"

	"github.com/tracecheck/tracecheck/report"
)

// Result is what came of one trace.
type Result struct {
	Report  *report.Report
	Pending []*report.Finding // those of the report that no [Pass.Prompt] has delivered
	Bytes   uint64            // read, after decompression
	Took    time.Duration
	Err     error // why the input could not be opened, or not read to its end; the report says so too
}

// ResultOf returns the result of a driver that has finished.
func ResultOf(d *Driver, began time.Time) Result {
	return Result{Report: d.Report, Bytes: d.Bytes, Took: time.Since(began), Err: d.Err()}
}

// Unopened is the result for a trace that cannot be opened.
func Unopened(o *Options, name string, err error) Result {
	r := Unreadable(name, err)
	r.Version, r.Strict = o.Version, o.Strict
	return Result{Report: r, Err: err}
}
