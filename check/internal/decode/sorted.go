package decode

import (
	"bytes"
	"cmp"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/quality"
)

// textOrder notices that a whole log was sorted by its text. That keeps the order of lines that begin with their time, but
// puts the levels of JSON apart, and moves the banner of each start to one end:
//
//	{"level":"error","ts":"2026-03-01T10:00:09Z",…}      2026-03-01T10:00:09Z [INFO]  agent: Synced node info
//	{"level":"info","ts":"2026-03-01T10:00:01Z",…}       ==> Starting Consul agent...
//	{"level":"warn","ts":"2026-03-01T10:00:05Z",…}       ==> Starting Consul agent...
type textOrder struct {
	unsorted bool // a line has come after a greater one; the other fields are then stale
	last     []byte
	dated    int // lines with a time

	undatedStarts int
	moved         spec.Ref // the first line that the sorting must have moved; 0 if there is none
}

// longestNote is how many lines with a later time somebody may have put above a log.
const longestNote = 2

// see takes a line that was decoded, after d has seen it.
func (o *textOrder) see(rec *ingest.Record, a *spec.Action, d *duplicates) {
	if o.unsorted = bytes.Compare(rec.Data, o.last) < 0; o.unsorted {
		return
	}
	o.last = append(o.last[:0], rec.Data...)
	switch {
	case !d.undated:
		if o.dated > longestNote && d.latest < d.newest-SetBack {
			o.moved = cmp.Or(o.moved, rec.Ref)
		}
		if d.latest == d.newest {
			o.dated++
		}
	case a.Note.Kind == spec.ProcessStarts:
		if o.undatedStarts++; o.undatedStarts == 2 {
			o.moved = cmp.Or(o.moved, rec.Ref)
		}
	}
}

// isSorted reports whether the lines so far are in the order of their text, and not in that of their times.
func (o *textOrder) isSorted() bool { return !o.unsorted && o.moved != 0 && o.dated > longestNote }

func (o *textOrder) flaw() spec.Breach {
	message := "the lines are sorted by their text, and this one is not where the server wrote it; check the log itself"
	return spec.Breach{Rule: quality.OldestLineFirst, Ref: o.moved, Message: message}
}
