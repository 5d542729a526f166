package drive

import (
	"cmp"
	"time"

	"github.com/tracecheck/tracecheck/adapters/recording"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/merge"
	"github.com/tracecheck/tracecheck/ingest"
)

// clock reads the time of the current line.
type clock struct {
	line   *ingest.Record
	merged *merge.Merge // the logs that are read together, which know the times of their lines; nil for one log
	stamps ingest.Stamps
	before int64 // the last time that was read, from which one without a year takes it
	latest int64 // of all times that were read

	skipped int64 // the time of the current line while that is a skipped one; otherwise 0

	mayBeRemark bool // the adapter makes nothing of the current line, so a date in it need not say when it was written
}

// read returns nanoseconds since 1970, or 0 if the line has no time.
func (c *clock) read() int64 {
	now := c.ofLine()
	c.latest = max(c.latest, now)
	return now
}

func (c *clock) ofLine() int64 {
	switch {
	case c.merged != nil:
		return c.merged.Time()
	case c.line == nil:
		return 0
	}
	stamp := ingest.Stamp{Time: c.skipped}
	if stamp.HasYear() {
		return stamp.Time
	}
	if c.mayBeRemark {
		stamp, _ = c.stamps.Logged(c.line)
	} else if c.skipped == 0 {
		stamp, _ = c.stamps.Of(c.line)
	}
	stamp = decode.InYearNear(stamp, c.before)
	c.before = cmp.Or(stamp.Time, c.before)
	return stamp.Time
}

// recorded returns the time that a recorder has given the line, or 0.
func (c *clock) recorded() float64 {
	if c.line == nil {
		return 0
	}
	return recording.TimeOf(c.line.Data)
}

// dateIn returns the first time with a year that some lines show, or 0. In a journal, some lines have only its time, which has none.
func dateIn(lines [][]byte) int64 {
	var stamps ingest.Stamps
	for _, line := range lines {
		if stamp, _ := stamps.Of(&ingest.Record{Data: line}); stamp.HasYear() {
			return stamp.Time
		}
	}
	return 0
}

// skewed reports whether the clocks of the servers are known to disagree, even after they were corrected.
func (c *clock) skewed() bool { return c.merged != nil && c.merged.Skewed() }

// liveClock is the present by the clock of the logs. It runs on after their latest line, and never goes back: if the next line is
// older than the present, it waits for the logs to catch up.
type liveClock struct {
	now, latest int64     // in nanoseconds since 1970
	readAt      time.Time // by our own clock: since when latest is the time of the latest line
}

// since moves the clock, and returns how far it is past the time of the latest line.
func (c *liveClock) since(latest int64, wall time.Time) time.Duration {
	if latest != c.latest || c.readAt.IsZero() {
		c.latest, c.readAt = latest, wall
	}
	c.now = max(c.now, latest+int64(wall.Sub(c.readAt)))
	return time.Duration(c.now - latest)
}
