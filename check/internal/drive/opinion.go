package drive

import (
	"context"
	"time"

	"github.com/tracecheck/tracecheck/ingest"
)

// A trace of Kafka's controllers can get a second opinion: besides the reference machine in Go, the TLA+ module KRaft.tla checks it.
// The driver collects the steps in a [userspec.Opinion], and this file runs the module on them after the last line.

// graceOfModule is how long KRaft.tla may still judge after an interrupt, which is the usual end of a live trace.
const graceOfModule = 10 * time.Second

// takeOpinion has KRaft.tla judge the trace, if the options ask for that.
func (d *Driver) takeOpinion() error {
	if d.opinion == nil || d.Checker.Undecided() {
		return nil
	}
	ctx := context.Background()
	if d.Stop() {
		limited, cancel := context.WithTimeout(ctx, graceOfModule)
		defer cancel()
		ctx = limited
	}
	if f := d.Checker.TakeOpinion(d.opinion.Judge(ctx, d.Report)); f != nil {
		return d.list(&ingest.Record{}, f)
	}
	return nil
}
