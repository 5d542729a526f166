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
