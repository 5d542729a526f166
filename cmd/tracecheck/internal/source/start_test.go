package source

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/ingest/topic"
)

// TestFrom has each value that docs/kafka-topics.md lists for from=.
func TestFrom(t *testing.T) {
	for value, want := range map[string]topic.Start{
		"17":                   {Offset: 17},
		"2026-01-31T12:00:00Z": {Offset: -1, Time: time.Date(2026, 1, 31, 12, 0, 0, 0, time.UTC)},
		"earliest":             {Offset: -1},
		"latest":               {Offset: -1, Last: true},
	} {
		got, err := startOf(value)
		require.NoError(t, err, value)
		require.Equal(t, want, got, value)
	}
	_, err := startOf("yesterday")
	require.ErrorContains(t, err, "from=yesterday is neither an offset")
}
