package drive

import (
	"github.com/tracecheck/tracecheck/check/internal/merge"
	"github.com/tracecheck/tracecheck/ingest"
)

// clock reads the time of the current line. That is slow, so the story asks only at important lines.
type clock struct {
	line   *ingest.Record
	merged *merge.Merge // the logs that are read together, which know the times of their lines; nil for one log
	stamps ingest.Stamps
}

// read returns nanoseconds since 1970, or 0 if the line has no time.
func (c *clock) read() int64 {
	switch {
	case c.merged != nil:
		return c.merged.Time()
	case c.line == nil:
		return 0
	}
	stamp, _ := c.stamps.Of(c.line)
	return stamp.Time
}

// skewed reports whether the clocks of the servers are known to disagree, even after they were corrected.
func (c *clock) skewed() bool { return c.merged != nil && c.merged.Skewed() }
