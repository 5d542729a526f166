package find

import (
	"math"

	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// instant is a point in time, in nanoseconds since 1970. It is 0 for a line without a time. A duration is a [limit.Span].
type instant int64

// forever is later than any line, and leaves room to add a duration.
const forever instant = math.MaxInt64 / 2

// timeOf returns when a line was written.
func timeOf(line record.Place) instant { return instant(line.Time) }

func (t instant) plus(d limit.Span) instant  { return t + instant(d) }
func (t instant) minus(d limit.Span) instant { return t - instant(d) }

// since returns how much later t is than another instant. It is negative if t is earlier.
func (t instant) since(earlier instant) limit.Span { return limit.Span(t - earlier) }

// distanceTo returns how far two instants are apart, in whichever order.
func (t instant) distanceTo(other instant) limit.Span { return max(t.since(other), other.since(t)) }

// stretch is the time from one instant to another.
type stretch struct{ from, to instant }

// at returns the time of the event's first line.
func (e *event) at() instant { return timeOf(e.Place) }

// until returns the time of its last line. An event may stand for a run of like lines.
func (e *event) until() instant { return timeOf(e.Last) }

// took is [spec.Note.Took].
func (e *event) took() limit.Span { return limit.Span(e.Note.Took) }

// within is [spec.Note.Within].
func (e *event) within() limit.Span { return limit.Span(e.Note.Within) }
