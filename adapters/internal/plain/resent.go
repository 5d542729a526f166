package plain

import (
	"hash/crc32"
	"slices"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/spec/quality"
)

// A shipper may send some lines again. To repeat a state does little harm, but to repeat its action does. This file knows such a copy by its time.

// recentLines are the last lines of a server that have a whole state and a time.
type recentLines struct {
	sums []uint32
	time uint64 // a hash of the last one's
}

// maxRecentLines is how many are kept. A longer batch only makes its findings inconclusive, as among states.
const maxRecentLines = 16

var repeated = adapters.Outcome{Verdict: adapters.Ignored, Why: "repeated line", Warn: quality.RepeatedLine}

// repeatsLine reports whether the current line is one of those. A faulty server may return to an earlier state within one tick of a clock,
// or if its ticks begin again with each process.
func (d *decoder) repeatsLine() bool {
	l := d.l
	if !l.has(names.Time) || !d.isOfRecording() || !l.hasWholeState() {
		return false
	}
	recent, sum, time := &d.s.recent, crc32.ChecksumIEEE(d.rec.Data), adapters.Hash(l.text(names.Time))
	if at := slices.Index(recent.sums, sum); at >= 0 {
		_, isTick := l.tick()
		return at == len(recent.sums)-1 || time != recent.time && !isTick
	}
	recent.sums, recent.time = lists.AppendLatest(recent.sums, sum, maxRecentLines), time
	return false
}
