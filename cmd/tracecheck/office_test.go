package main

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
)

func TestLeadersOfAnAskedCluster(t *testing.T) {
	var o office
	for minute, answer := range []struct {
		leader string
		term   uint64
		want   check.EventKind
	}{
		{"n1", 2, check.Elected},
		{"n1", 2, ""},
		{"", 0, ""}, // an election is under way
		{"n2", 3, check.Elected},
		{"", 0, ""},
		{"", 0, check.LeaderLost},
		{"", 0, ""},
		{"n2", 3, check.LeaderStays},
		{"n2", 5, check.Elected},
	} {
		e, changed := o.see(answer.leader, answer.term, time.Unix(int64(60*minute), 0))
		require.Equal(t, answer.want != "", changed, "minute %d", minute)
		if changed {
			require.Equal(t, answer.want, e.Kind, "minute %d", minute)
		}
	}
	require.Equal(t, check.Leadership{Changes: 2, Leaderless: 3 * time.Minute}, o.Leadership)
}
