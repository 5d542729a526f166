package main

import (
	"time"

	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// occasions decides which findings of a live check are printed. A report lists a finding once and counts
// its repeats. But the person on call needs to know when it happens again, in a new term or after a quiet
// period.
type occasions struct {
	last map[occasion]*occurrence
	room float64   // a token bucket: how many repeats may be printed now
	at   time.Time // when room was last filled up
}

// occasion identifies findings that count as repeats of each other.
type occasion struct {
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
	quiet = time.Minute
	// The size of the token bucket, and the time to gain one token.
	atOnceMost = 20
	perRepeat  = 10 * time.Second
	// mostOccasions bounds the memory. When it is reached, the filter starts over.
	mostOccasions = 10_000
)

// news reports whether to print a finding. One that the report lists is always printed.
func (o *occasions) news(f *report.Finding, now time.Time) bool {
	if o.last == nil || len(o.last) >= mostOccasions {
		o.last = make(map[occasion]*occurrence)
	}
	if o.at.IsZero() {
		o.room, o.at = atOnceMost, now
	}
	key := occasion{f.Rule, f.Group, f.Server, f.Open}
	before := o.last[key]
	if before == nil {
		before = &occurrence{}
		o.last[key] = before
	}
	again := f.Term > before.term || now.Sub(before.seen) >= quiet
	before.seen = now
	if !f.Unlisted || again {
		before.term = max(before.term, f.Term)
	}
	if !f.Unlisted {
		return true
	}
	o.room = min(atOnceMost, o.room+float64(now.Sub(o.at))/float64(perRepeat))
	o.at = now
	if !again || o.room < 1 {
		return false
	}
	o.room--
	return true
}
