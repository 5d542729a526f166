package roster

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/tracecheck/tracecheck/ingest"
)

// TestPeerWithoutYearsSpansPause: a journal's times have no year, and are compared with those of a file all the same.
func TestPeerWithoutYearsSpansPause(t *testing.T) {
	at := func(year, hour int) int64 { return time.Date(year, time.June, 1, hour, 0, 0, 0, time.UTC).UnixNano() }
	logOf := func(year, from, to int) *Log {
		return &Log{survey: survey{first: ingest.Stamp{Time: at(year, from)}, last: at(year, to)}}
	}
	for own, other := range map[int]int{2028: 1970, 1970: 2028} {
		spans := func(peer *Log) bool { return (&Server{Logs: []*Log{peer}}).spans(logOf(own, 1, 3), logOf(own, 5, 7)) }
		assert.True(t, spans(logOf(other, 2, 6)))
		assert.False(t, spans(logOf(other, 4, 6)), "it begins in the pause")
		assert.False(t, spans(logOf(other, 2, 4)), "it ends in the pause")

		paused := logOf(other, 2, 6)
		paused.Pauses = []Pause{{at(other, 3), at(other, 5)}}
		assert.False(t, spans(paused), "it pauses too")
	}
}

// TestPeerWithoutYearsLastsAsLongAsPause: two hours of a journal do not begin in one September and end in the next.
func TestPeerWithoutYearsLastsAsLongAsPause(t *testing.T) {
	logOf := func(year int, month time.Month, hours time.Duration) *Log {
		from := time.Date(year, month, 1, 0, 0, 0, 0, time.UTC)
		return &Log{survey: survey{first: ingest.Stamp{Time: from.UnixNano()}, last: from.Add(hours * time.Hour).UnixNano()}}
	}
	spans := func(peer *Log) bool {
		return (&Server{Logs: []*Log{peer}}).spans(logOf(2027, time.February, 1), logOf(2027, time.September, 1))
	}
	assert.False(t, spans(logOf(1970, time.September, 2)))
	assert.True(t, spans(logOf(1970, time.February, 220*24)))
}
