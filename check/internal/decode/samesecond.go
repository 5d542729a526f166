package decode

import (
	"bytes"
	"cmp"
	"time"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/ingest/lazy"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/kraft"
)

// sameSecond watches lines with the same time, in a log that shows only whole seconds. A whole election fits into one
// second. Sorting such a log shuffles those lines, although no time stamp goes back.
type sameSecond struct {
	second   int64
	terms    map[writer]uint64 // the highest term of each server in that second
	last     []byte
	rising   int  // how many lines came alphabetically after the previous line of their second
	unsorted bool // one came before it, so sort(1) has not touched the log

	started bool     // a process or a group has started since a term last rose
	fell    spec.Ref // the first line in which a term falls within a second, and without a start; 0 if there is none
}

// alphabetical is how many lines must be in alphabetical order before we no longer take it for chance.
const alphabetical = 8

// fraction finds a finer time, such as the line's own after that of syslog.
var fraction = lazy.MustCompile(`\d\d:\d\d:\d\d[.,]\d`)

// shuffled reports whether the lines seem to be sorted by their text, or a term goes back within a second.
func (t *sameSecond) shuffled(rec *ingest.Record, stamp ingest.Stamp, a *spec.Action) bool {
	line := rec.Data
	if stamp.Grain < int64(time.Second) || fraction().Match(line) {
		return false
	}
	switch order := bytes.Compare(line, t.last); {
	case stamp.Time != t.second:
		t.second = stamp.Time
		clear(t.terms)
	case order > 0:
		t.rising++
	case order < 0:
		t.unsorted = true
	}
	t.last = append(t.last[:0], line...)
	t.started = t.started || a.Kind == spec.Restart
	falls := t.termFalls(a)
	if falls && !t.started {
		t.fell = cmp.Or(t.fell, rec.Ref)
	}
	return falls || t.rising >= alphabetical && !t.unsorted
}

func (t *sameSecond) termFalls(a *spec.Action) bool {
	term, shown := termOf(a)
	if !shown {
		return false
	}
	if t.terms == nil {
		t.terms = make(map[writer]uint64)
	}
	w := writer{a.Group, a.Server}
	if term > t.terms[w] {
		t.terms[w], t.started = term, false
	}
	return term < t.terms[w]
}

// termOf returns the term or the epoch that a step shows.
func termOf(a *spec.Action) (term uint64, shown bool) {
	if own, ok := a.Own.(*kraft.Action); ok {
		return own.To.Epoch, own.To.Name != kraft.Null
	}
	return max(a.Before.CurrentTerm, a.After.CurrentTerm), (a.Before.Has|a.After.Has)&spec.HasTerm != 0
}
