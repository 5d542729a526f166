package main

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// TestRepeatFilter: what happens again is news in a new term and after a quiet minute, and a flood of it is not printed.
func TestRepeatFilter(t *testing.T) {
	var o repeatFilter
	rule, now := &spec.Rule{ID: "V01"}, time.Unix(1000, 0)
	found := func(server spec.ID, term uint64, unlisted bool) bool {
		return o.shouldPrint(&report.Finding{Finding: &replay.Finding{Breach: spec.Breach{Rule: rule, Server: server}, Term: term, Unlisted: unlisted}}, now)
	}
	require.True(t, found(1, 1, false))
	require.False(t, found(1, 1, true), "a repeat")
	require.True(t, found(1, 500, true), "a new term")
	require.True(t, found(2, 500, true), "another server, beyond the limit of the report")
	now = now.Add(quietPeriod / 2)
	require.False(t, found(1, 500, true))
	now = now.Add(quietPeriod)
	require.True(t, found(1, 500, true), "it was quiet before")
	printed := 0
	for term := range uint64(1000) {
		now = now.Add(time.Millisecond)
		if found(1, 1000+term, true) {
			printed++
		}
	}
	require.LessOrEqual(t, printed, repeatBurst)
	require.GreaterOrEqual(t, printed, repeatBurst/2)
}
