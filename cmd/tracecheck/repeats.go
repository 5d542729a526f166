package main

import (
	"time"

	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// repeatFilter decides which findings of a live check are printed. A report lists a finding once and counts
// its repeats. But the person on call needs to know when it happens again, in a new term or after a quiet
// period.
type repeatFilter struct {
	last map[repeatKey]*occurrence
	room float64   // a token bucket: how many repeats may be printed now
	at   time.Time // when room was last filled up
}

// repeatKey identifies findings that count as repeats of each other.
type repeatKey struct {
	rule   *spec.Rule
	group  uint32
	server spec.ID
	open   bool // the finding is inconclusive
}

// occurrence is the highest term and the latest time of such a finding.
type occurrence struct {
	term uint64
	seen time.Time
}

const (
	// After this long without a repeat, the next one is printed again.
	quietPeriod = time.Minute
	// The size of the token bucket, and the time to gain one token.
	repeatBurst = 20
	perRepeat   = 10 * time.Second
	// maxRepeatKeys bounds the memory. When it is reached, the filter starts over.
	maxRepeatKeys = 10_000
)

// shouldPrint reports whether to print a finding. One that the report lists is always printed.
func (o *repeatFilter) shouldPrint(f *report.Finding, now time.Time) bool {
	if o.last == nil || len(o.last) >= maxRepeatKeys {
		o.last = make(map[repeatKey]*occurrence)
	}
	if o.at.IsZero() {
		o.room, o.at = repeatBurst, now
	}
	key := repeatKey{f.Rule, f.Group, f.Server, f.Open}
	before := o.last[key]
	if before == nil {
		before = &occurrence{}
		o.last[key] = before
	}
	again := f.Term > before.term || now.Sub(before.seen) >= quietPeriod
	before.seen = now
	if !f.Unlisted || again {
		before.term = max(before.term, f.Term)
	}
	if !f.Unlisted {
		return true
	}
	o.room = min(repeatBurst, o.room+float64(now.Sub(o.at))/float64(perRepeat))
	o.at = now
	if !again || o.room < 1 {
		return false
	}
	o.room--
	return true
}
