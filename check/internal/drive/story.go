package drive

import (
	"cmp"
	"path/filepath"
	"strings"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/merge"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/skipped"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story"
)

// beginStory makes the story see the trace.
func (d *Driver) beginStory(o Options) {
	t, w := d.trace, story.New(d.clock.read)
	w.Endless = o.Live
	w.Printed = t.adapter.Printed || decode.TraitsOf(t.adapter).Mapped
	w.Groups = t.Groups
	w.Adapter, w.Untested = t.adapter.Name, t.adapter.Tested == ""
	d.clock.before = t.date
	w.Basis = d.namedBasis
	if c, ok := t.Input.(*merge.Merge); ok && len(c.Servers()) > 1 {
		d.clock.merged = c
		w.Merged = true
		w.Log, w.ClockError, w.ClockSince, w.Skewed = c.Server, c.ClockError, c.ClockSince, c.Skewed
		w.EndsWithProcess = c.EndsWithProcess
	} else {
		w.File = strings.Trim(filepath.Base(t.Name), "<>") // the copy of <stdin> is named without them
		w.Backwards = t.backwards
	}
	if r, ok := t.Input.(*records); ok {
		w.Log = func() string { return r.server }
	}
	d.story = w
	d.Checker.Watch = w.See
	if t.adapter.OwnLog {
		d.Checker.Watch = seeUnlessOfTest(w)
	}
	if t.endsWithStates { // a file on a disk is no sign of life
		d.Checker.Watch = func(a *spec.Action, b *spec.Book) {
			if !t.readsAppendix {
				w.See(a, b)
			}
		}
	}
}

// seeUnlessOfTest returns [story.Watch.See] for the log of the user's own program. Once a second server writes into the same log,
// that is the output of a test. Its servers are no processes, so they have neither incidents nor a health.
func seeUnlessOfTest(w *story.Watch) func(*spec.Action, *spec.Book) {
	var first string
	return func(a *spec.Action, b *spec.Book) {
		if w.Printed && !w.Merged {
			writer := b.Group.NameOf(a.Server)
			first = cmp.Or(first, writer)
			w.Printed = writer == first
		}
		w.See(a, b)
	}
}

// readsProcesses reports whether the lines are sure to be those of processes, and cannot turn out to be the output of a test.
func (d *Driver) readsProcesses() bool {
	return d.story != nil && d.story.Printed && (d.story.Merged || !d.trace.adapter.OwnLog)
}

// annotate reads what a line that is replayed says about its process.
func (d *Driver) annotate(rec *ingest.Record, a *spec.Action) {
	if d.story == nil || !d.story.Printed {
		return
	}
	if a.Kind == spec.Restart && a.Note.Kind == spec.NoNote {
		a.Note, _ = adapters.FindTrouble(rec.Data)
	}
	adapters.ReadCause(rec.Data, &a.Note)
}

// noteForStory passes a line that is not replayed to the story.
func (d *Driver) noteForStory(rec *ingest.Record, a *spec.Action) {
	if d.story == nil {
		return
	}
	d.skippedForStory(rec)
	a.Ref = rec.Ref
	n := &a.Note
	adapters.ReadCause(rec.Data, n)
	switch {
	case n.Kind != spec.NoNote && n.Kind != spec.HarnessRemark && a.Server == spec.Nil: // it is about the log's own process
		if n.Peer != spec.Nil {
			n.Other = d.trace.Groups.List[a.Group].NameOf(n.Peer)
			n.Peer = spec.Nil
		}
		d.story.Hear(a, nil)
	case n.Kind != spec.NoNote && (d.groups == nil || d.selected(a.Group)):
		d.story.Hear(a, d.trace.Groups.List[a.Group])
	default:
		d.clock.mayBeRemark = true
		d.story.Lives(spec.Nil, rec.Ref)
		d.clock.mayBeRemark = false
	}
}

// skippedForStory tells the story when the lines were written that skimming has skipped before a quiet one.
func (d *Driver) skippedForStory(rec *ingest.Record) {
	times, _ := rec.Parsed.([]skipped.Time)
	source, _ := ingest.SplitRef(rec.Ref)
	for _, t := range times {
		d.clock.skipped = t.At
		d.story.Lives(spec.Nil, ingest.MakeRef(source, t.Line))
	}
	d.clock.skipped = 0
}

// alarmForStory tells the story what an alarm says about the process.
func (d *Driver) alarmForStory(rec *ingest.Record, rule *spec.Rule) {
	if d.story == nil {
		return
	}
	if rule == adapters.LogLost {
		d.story.LostEntries(rec.Ref)
	}
	if n, _ := adapters.FindTrouble(rec.Data); n.Kind == spec.Dies {
		adapters.ReadCause(rec.Data, &n)
		d.story.Hear(&spec.Action{Ref: rec.Ref, Note: n}, nil)
	}
}
