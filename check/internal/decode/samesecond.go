package decode

import (
	"bytes"
	"time"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/ingest/lazy"
	"github.com/tracecheck/tracecheck/spec"
)

// sameSecond watches lines with the same time, in a log that shows only whole seconds. A whole election fits into one
// second. Sorting such a log shuffles those lines, although no time stamp goes back.
type sameSecond struct {
	second   int64
	terms    map[writer]uint64 // the highest term of each server in that second
	last     []byte
	rising   int  // how many lines came alphabetically after the previous line of their second
	unsorted bool // one came before it, so sort(1) has not touched the log
}

// alphabetical is how many lines must be in alphabetical order before we no longer take it for chance.
const alphabetical = 8

// fraction finds a finer time, such as the line's own after that of syslog.
var fraction = lazy.MustCompile(`\d\d:\d\d:\d\d[.,]\d`)

// shuffled reports whether the lines seem to be sorted by their text, or a term goes back within a second.
func (t *sameSecond) shuffled(line []byte, stamp ingest.Stamp, a *spec.Action) bool {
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
	return t.termFalls(a) || t.rising >= alphabetical && !t.unsorted
}

func (t *sameSecond) termFalls(a *spec.Action) bool {
	if (a.Before.Has|a.After.Has)&spec.HasTerm == 0 {
		return false
	}
	if t.terms == nil {
		t.terms = make(map[writer]uint64)
	}
	w, term := writer{a.Group, a.Server}, max(a.Before.CurrentTerm, a.After.CurrentTerm)
	t.terms[w] = max(t.terms[w], term)
	return term < t.terms[w]
}
