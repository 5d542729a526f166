package drive

import (
	"time"

	"github.com/tracecheck/tracecheck/internal/health"
)

// This file handles a trace that comes from polling a running Kafka quorum (kraft://), and not from logs.

// askedHealth returns the health of a quorum that tracecheck polls, and nil for any other trace.
func (d *Driver) askedHealth() *health.Health {
	if h := d.statusHealth(); h != nil && h.Groups[0].Source == health.Answers {
		return h
	}
	return nil
}

// now returns the time of the current line of a live trace, in ns. The answer to a poll has no timestamp, but it has just arrived, so
// the wall clock stands in.
func (d *Driver) now() int64 {
	if d.askedHealth() != nil {
		return time.Now().UnixNano()
	}
	return d.clock.read()
}
