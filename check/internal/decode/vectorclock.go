package decode

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// byVectorClock is the [Input] of one file in which several processes have written lines with vector clocks. It reads the
// whole file, and yields the lines in an order that the clocks allow.
type byVectorClock struct {
	*Stream
	clock   func(line []byte) int64
	records []clocked // those that are left; nil before the first call of Next
}

type clocked struct {
	ingest.Record
	clock int64
}

// inClockOrder returns the input for a file. That is the stream itself, unless its first lines have vector clocks.
func inClockOrder(s *Stream, clock func(line []byte) int64) Input {
	if clock == nil || !slices.ContainsFunc(s.Head(SniffLines), func(line []byte) bool { return clock(line) != 0 }) {
		return s
	}
	return &byVectorClock{Stream: s, clock: clock}
}

func (s *byVectorClock) Next(rec *ingest.Record, a *spec.Action) (out adapters.Outcome, ok bool) {
	if s.records == nil {
		s.sort()
	}
	if len(s.records) == 0 {
		return out, false
	}
	*rec, s.records = s.records[0].Record, s.records[1:]
	return s.Decode(rec, a), true
}

// sort reads all lines. One without a clock stays behind the line before it.
func (s *byVectorClock) sort() {
	s.records = []clocked{}
	for next := (clocked{}); s.Source.Next(&next.Record); {
		kept := next
		kept.Data = bytes.Clone(next.Data)
		kept.clock = cmp.Or(s.clock(next.Data), next.clock)
		next.clock = kept.clock
		s.records = append(s.records, kept)
	}
	slices.SortStableFunc(s.records, func(a, b clocked) int { return cmp.Compare(a.clock, b.clock) })
}
