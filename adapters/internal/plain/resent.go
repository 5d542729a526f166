package plain

import (
	"hash/crc32"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/internal/jsonline"
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec/quality"
)

// A shipper may send some lines again. To repeat a state does little harm, but to repeat its action does. This file knows such a copy
// by its bytes, and by a time or a "seq" that goes back.

// recentLines are the last lines of a server that have one of those.
type recentLines struct {
	sums []uint64 // with fewer bits, a long log would lose a line by chance
	time []byte   // on the last one
	seq  uint64   // likewise

	areNumbered  bool // a line that serves no client has had a "seq", so that is no client's number
	endWithCopy  bool
	endWithStart bool // that is a copy of the first line, which a new process may write too before its Restart
}

// maxRecentLines is how many are kept. A shipper sends some hundred lines in a batch.
const maxRecentLines = 1 << 10

// stepsOfClients are those whose lines may have the "seq" of a client's command.
var stepsOfClients = []names.Step{names.ClientRequest, names.Append, names.Apply, names.Acknowledge}

var repeated = adapters.Outcome{Verdict: adapters.Ignored, Why: "repeated line", Warn: quality.RepeatedLine}

// repeatsLine reports whether the current line is such a copy.
func (d *decoder) repeatsLine() bool {
	l, recent := d.l, &d.s.recent
	if !l.has(names.Time) && !l.hasSeq {
		return false
	}
	recent.areNumbered = recent.areNumbered || l.hasSeq && !slices.Contains(stepsOfClients, l.event.Step)
	seq := d.seq()
	if !d.isOfRecording() && !d.c.WholeRun && !l.namesAction() || !l.has(names.Time) && !seq.Exists() {
		return false
	}
	sum, followsCopy := sumOf(d.rec.Data), d.c.followsCopy || recent.endWithCopy
	goesBack := seq.Uint() < recent.seq || isEarlier(l.text(names.Time), jsonline.View(recent.time))
	mayCountAnew := (d.s.restartsNext || l.event.Step.Topic() == names.OfProcess || l.title == "") && !l.hasDate()
	at := -1
	switch last := len(recent.sums) - 1; {
	case goesBack, followsCopy: // a batch may end within the last tick
		at = slices.Index(recent.sums, sum)
	case last >= 0 && recent.sums[last] == sum && (l.hasWholeState() || seq.Exists()): // other steps may be alike within one tick
		at = last
	}
	mayBeRestart := mayCountAnew && (!followsCopy || recent.endWithStart) // a faulty server may come back as it did before, with its clock and its count
	isCopy := at >= 0 && !mayBeRestart
	recent.endWithStart = at == 0 && l.event.Step == names.BecomeFollower && seq.Uint() <= 1 && !followsCopy
	if d.c.followsCopy, recent.endWithCopy = isCopy && !d.member, isCopy; isCopy {
		return true
	}
	if mayCountAnew && (goesBack || at >= 0) {
		recent.sums = nil
	}
	recent.sums = append(recent.sums[max(0, len(recent.sums)+1-maxRecentLines):], sum)
	recent.time, recent.seq = append(recent.time[:0], l.text(names.Time)...), seq.Uint()
	return false
}

var castagnoli = sync.OnceValue(func() *crc32.Table { return crc32.MakeTable(crc32.Castagnoli) })

// sumOf returns two checksums of a line. The processor computes both much faster than a hash that takes one byte at a time.
func sumOf(text []byte) uint64 {
	return uint64(crc32.ChecksumIEEE(text))<<32 | uint64(crc32.Checksum(text, castagnoli()))
}

// isEarlier compares two times as numbers, or else as texts.
func isEarlier(a, b string) bool {
	if len(a) == len(b) {
		return a < b
	}
	if x, y := gjson.Parse(a), gjson.Parse(b); !strings.Contains(a, ":") {
		return x.Float() < y.Float()
	}
	return a < b
}

// seq returns the number that the current line may have; see package recording.
func (d *decoder) seq() gjson.Result {
	if !d.l.hasSeq || !d.s.recent.areNumbered {
		return gjson.Result{}
	}
	return gjson.Get(jsonline.View(d.rec.Data), "seq")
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
