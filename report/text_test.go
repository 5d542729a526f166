package report

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/spec/own"
)

// TestStateLabel: a broken invariant of the user's specification shows the state after its line, and the other rules the one before.
func TestStateLabel(t *testing.T) {
	for _, rule := range own.Rules {
		f := &Finding{Finding: &replay.Finding{}}
		f.Rule = rule
		f.Before = "x = 1"
		want := "\n  before  x = 1"
		if rule.Name == "invariant" {
			want = "\n  state   x = 1"
		}
		require.Contains(t, f.text(), want, rule.ID)
	}
}

func TestPlaceInAnOlderPiece(t *testing.T) {
	r := &Report{Trace: "n1.log"}
	require.Equal(t, "n1.log.1:7", r.at(Position{Source: "n1.log.1", Line: 7}))
	require.Equal(t, "line 7", r.at(Position{Source: "n1.log", Line: 7}))
}
