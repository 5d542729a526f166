package events_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check/internal/events"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/partitions"
	"github.com/tracecheck/tracecheck/story"
)

// traceOf returns a trace of the log n1.log that gives its events to deliver.
func traceOf(deliver func(events.Event)) events.Trace {
	return events.Trace{
		Report:  &report.Report{Trace: "n1.log", Groups: &spec.Groups{}},
		Place:   func(ref spec.Ref) report.Position { return report.Position{Source: "n1.log", Line: uint64(ref)} },
		Deliver: deliver,
	}
}

var forced = &story.Incident{
	Kind: story.Forced, Ground: story.Stated, Server: "n1", From: story.Place{Ref: 7}, Text: "n1 was forced into a new cluster.", Next: "stop the others",
}

// A log is first checked alone, and then again with its cluster. The watchers hear of its accident once.
func Example() {
	seen := &events.Seen{}
	for range 2 {
		trace := traceOf(func(e events.Event) { fmt.Println(e.At, e.Text, "Next:", e.Next) })
		trace.Seen = seen
		events.NewPublisher(trace, events.Past{}).Incidents([]*story.Incident{forced})
	}
	// Output: n1.log:7 n1 was forced into a new cluster. Next: stop the others
}

// TestAccidentOutlivesStory: a story that has begun again, or has forgotten its start, gets the accident back. One that knows
// better by now does not.
func TestAccidentOutlivesStory(t *testing.T) {
	trace := traceOf(func(events.Event) {})
	first := events.NewPublisher(trace, events.Past{})
	first.Incidents([]*story.Incident{forced})
	reminded := func(p *events.Publisher, s *story.Story) *story.Story {
		p.Remind(s)
		return s
	}
	require.Empty(t, reminded(first, &story.Story{}).Incidents)
	require.Equal(t, []*story.Incident{forced}, reminded(first, &story.Story{Since: story.Place{Ref: 8}}).Incidents)

	next := events.NewPublisher(trace, first.Past())
	next.StoryBeginsAgain()
	down := &story.Incident{Kind: story.Down}
	s := reminded(next, &story.Story{Incidents: []*story.Incident{down}, Outages: []story.Outage{{Incidents: []int{0}}}})
	require.Equal(t, []*story.Incident{forced, down}, s.Incidents)
	require.Equal(t, []int{1}, s.Outages[0].Incidents)
	require.Equal(t, map[string]uint64{"forced": 1}, next.Condition(&partitions.Ledger{}, false).Accidents)
}

// TestSilence: a silence is news after a minute, and then after twice the longest one so far.
func TestSilence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got []events.Kind
		trace := traceOf(func(e events.Event) { got = append(got, e.Kind) })
		p := events.NewPublisher(trace, events.Past{})
		after := func(d time.Duration, lines uint64) []events.Kind {
			time.Sleep(d)
			trace.Report.Lines.Read += lines
			got = nil
			p.Silence(false)
			return got
		}
		require.Empty(t, after(0, 1))
		require.Empty(t, after(time.Minute, 0))
		require.Equal(t, []events.Kind{events.Silent}, after(time.Minute, 0))
		require.Equal(t, []events.Kind{events.SilenceEnds}, after(0, 1))
		require.Empty(t, after(4*time.Minute, 0))
		require.Equal(t, []events.Kind{events.Silent}, after(time.Second, 0))
	})
}
