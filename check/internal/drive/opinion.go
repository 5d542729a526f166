package drive

import (
	"context"
	"sync"
	"time"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/spec"
)

// A trace of Kafka's controllers can get a second opinion: besides the reference machine in Go, the TLA+ module KRaft.tla checks it.
// The driver collects the steps in a [userspec.Opinion], and this file runs the module on them after the last line.
// It also prepares the second opinion of Core.tla on a run of states, which package replay asks for.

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

// moduleCaches lets the traces of a folder share the compiled Core.tla.
var moduleCaches = sync.Pool{New: func() any { return new(replay.ModuleCache) }}

// borrowModuleCache gives the options a cache for one trace.
func borrowModuleCache(o *Options) (release func()) {
	cache := moduleCaches.Get().(*replay.ModuleCache)
	o.ModuleCache = cache
	return func() { moduleCaches.Put(cache) }
}

// budgetOfCore returns how many states and entries Core.tla judges without being asked, in a trace of so many bytes.
func budgetOfCore(size int64, o *Options) uint64 {
	switch {
	case o.Live, o.DecodeOnly:
		return 0
	case size > 32e6: // it would seldom reach the end, and speed matters most here
		return 500
	}
	return 20_000 // about half a second
}

// OpinionOfCore reads a trace as far as Core.tla judges it without being asked, and returns what that says; nil if it says nothing.
func OpinionOfCore(ctx context.Context, t *Trace, o Options) *replay.Module {
	defer borrowModuleCache(&o)()
	o.Once, o.SecondOpinion = false, budgetOfCore(t.Size(), &o)
	d, steps := NewDriver(t, o), uint64(0)
	d.Acts = func(*spec.Action, *spec.Group, int64) { steps++ }
	d.Stop = func() bool { return ctx.Err() != nil || steps > 2*o.SecondOpinion } // by then the module has said why it stops
	Unreported(d)
	if o.SecondOpinion == 0 || d.Run() != nil {
		return nil
	}
	return d.Report.Summary.SecondOpinion
}
