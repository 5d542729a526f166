package verdict_test

import (
	"fmt"
	"io"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check/internal/verdict"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/story"
)

// judged returns the report of a long log, of which the replay has said v.
func judged(v replay.Verdict) *report.Report {
	return &report.Report{Lines: report.Lines{Read: 1000, Checked: 1000}, Summary: &replay.Summary{Verdict: v, Exercised: 10}}
}

// A damaged line prevents a pass, but hides no violation.
func Example() {
	for _, v := range []replay.Verdict{replay.Conforms, replay.Violation} {
		r := judged(v)
		r.Lines.Damaged = 1
		verdict.Decide(r, nil)
		fmt.Println(r.Summary.Verdict == replay.DamagedInput)
	}
	// Output:
	// true
	// false
}

func TestDecide(t *testing.T) {
	forced := func(ground story.Ground) func(*report.Report) {
		return func(r *report.Report) {
			r.Story = &story.Story{Incidents: []*story.Incident{{Kind: story.Forced, Ground: ground}}}
		}
	}
	passedOver := func(r *report.Report) {
		r.Findings = []*report.Finding{{Finding: &replay.Finding{}}}
		r.Findings[0].Rule = adapters.RecordsMissing
	}
	for name, c := range map[string]struct {
		change  func(*report.Report)
		readErr error
		want    replay.Verdict
	}{
		"nothing else is known":     {func(*report.Report) {}, nil, replay.Conforms},
		"the input is cut":          {func(*report.Report) {}, io.ErrUnexpectedEOF, replay.DamagedInput},
		"a line states a loss":      {forced(story.Stated), nil, replay.Loss},
		"a loss is only inferred":   {forced(story.Inferred), nil, replay.Conforms},
		"some lines were not taken": {passedOver, nil, replay.Inconclusive},
	} {
		r := judged(replay.Conforms)
		c.change(r)
		verdict.Decide(r, c.readErr)
		require.Equal(t, c.want, r.Summary.Verdict, name)
	}
}

// TestDoubt: a violation that something else would explain is left open.
func TestDoubt(t *testing.T) {
	r := judged(replay.Violation)
	r.Summary.Violations = 2
	verdict.Doubt(r, "a key was misread")
	require.Equal(t, replay.Inconclusive, r.Summary.Verdict)
	require.EqualValues(t, 2, r.Summary.Open)
	require.Zero(t, r.Summary.Violations)
}
