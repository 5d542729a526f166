package drive

import (
	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check/internal/events"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/skipped"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// Pass is one reading of a trace from its start.
type Pass struct {
	*Driver
	Trace *Trace
	Job   int // its place in [check.Batch.Jobs]

	// Prompt means that findings should be printed as they arise, because the trace is live or [Options.Prompt] asks for
	// it. They are then not in [Result.Pending].
	Prompt bool
}

// Watcher follows one pass. Every field may be nil. An error ends the run. Unless a watcher has Line or Decoded, the lines
// that say nothing may be only counted.
type Watcher struct {
	Line    func(*ingest.Record) error                                 // before a line is checked
	Decoded func(*ingest.Record, *spec.Action, adapters.Outcome) error // the same, with what the adapter made of it
	Action  func(*spec.Action, *spec.Group, int64)                     // before an action is replayed, with its time in ns
	Found   func(*report.Finding) error
	After   func() // after a line is checked, and a few times a second while a live trace waits for one

	// Skipped is called before Line, in place of the calls for a run of quiet lines. With it, a trace is skimmed if it can
	// fetch them later; see [Trace.Fetch].
	Skipped func(skipped.Run)

	Event func(events.Event) // news of a live trace

	// Withdrawn is called if the pass ends without a result, because another one covers its lines.
	Withdrawn func()
}

// Watch adds a watcher. Watchers are called in the order in which they were added.
func (d *Driver) Watch(w Watcher) {
	fetches := w.Line != nil && w.Skipped != nil && d.trace.again != nil
	if fetches {
		w.Line = d.trace.withSkipped(w)
	}
	d.Seen = then(d.Seen, w.Line)
	d.Found = then(d.Found, w.Found)
	d.everyLine = d.everyLine || w.Line != nil && !fetches || w.Decoded != nil
	if w.Decoded != nil {
		d.decoded = append(d.decoded, w.Decoded)
	}
	if w.Event != nil {
		d.events = append(d.events, w.Event)
	}
	if w.Withdrawn != nil {
		d.withdrawn = append(d.withdrawn, w.Withdrawn)
	}
	if before := d.Acts; w.Action != nil && before != nil {
		d.Acts = func(a *spec.Action, g *spec.Group, at int64) {
			before(a, g, at)
			w.Action(a, g, at)
		}
	} else if w.Action != nil {
		d.Acts = w.Action
	}
	if before := d.After; w.After != nil && before != nil {
		d.After = func() {
			before()
			w.After()
		}
	} else if w.After != nil {
		d.After = w.After
	}
}

// then returns a hook that calls first, and second unless first fails. Either may be nil.
func then[T any](first, second func(T) error) func(T) error {
	switch {
	case second == nil:
		return first
	case first == nil:
		return second
	}
	return func(v T) error {
		if err := first(v); err != nil {
			return err
		}
		return second(v)
	}
}

// withdraw tells the watchers that there will be no result.
func (d *Driver) withdraw() {
	for _, withdrawn := range d.withdrawn {
		withdrawn()
	}
}

// deliver gives the watchers an event.
func (d *Driver) deliver(e events.Event) {
	for _, watcher := range d.events {
		watcher(e)
	}
}
