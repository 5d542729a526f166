package plain

import (
	"slices"
	"strconv"
	"strings"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/internal/jsonline"
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/spec/quality"
)

// A shipper may send some lines again. To repeat a state does little harm, but to repeat its action does. This file knows such a copy by its time.

// recentLines are the last lines of a server that have a whole state and a time.
type recentLines struct {
	sums []uint64 // with fewer bits, a long log would lose a line by chance
	time uint64   // a hash of the last one's
}

// maxRecentLines is how many are kept. A longer batch only makes its findings inconclusive, as among states.
const maxRecentLines = 16

var repeated = adapters.Outcome{Verdict: adapters.Ignored, Why: "repeated line", Warn: quality.RepeatedLine}

// repeatsLine reports whether the current line is one of those. A faulty server may return to an earlier state within one tick of a clock,
// or by a restart if its clock begins again with each process.
func (d *decoder) repeatsLine() bool {
	l, recent := d.l, &d.s.recent
	if !l.has(names.Time) || !d.isOfRecording() || !l.hasWholeState() {
		return false
	}
	mayRestart := d.s.restartsNext || l.event.Step.Topic() == names.OfProcess || l.title == ""
	if mayRestart && !l.hasDate() {
		recent.sums = nil
	}
	sum, instant := adapters.Hash(jsonline.View(d.rec.Data)), adapters.Hash(l.text(names.Time))
	if at := slices.Index(recent.sums, sum); at >= 0 {
		return at == len(recent.sums)-1 || instant != recent.time
	}
	recent.sums, recent.time = lists.AppendLatest(recent.sums, sum, maxRecentLines), instant
	return false
}

// hasDate reports whether the time of a line is that of a wall clock.
func (l *line) hasDate() bool {
	text := strings.Trim(l.text(names.Time), `"`)
	if t, err := strconv.ParseFloat(text, 64); err == nil {
		return t >= firstDate
	}
	beginsAtZero := strings.HasPrefix(text, "1970") || strings.HasPrefix(text, "00:00")
	return strings.Contains(text, ":") && !beginsAtZero
}
