package events

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/report"
)

type titles []string

func (t titles) Titles() []string { return t }
func (titles) Covered() bool      { return false }

// TestATraceThatBeginsAgainDoesNotRepeatItsHealth: the log of n3 joins a cluster whose health is known.
func TestATraceThatBeginsAgainDoesNotRepeatItsHealth(t *testing.T) {
	var said []string
	seen, now := &Seen{}, time.Unix(0, 0)
	show := func(logs titles, third health.Condition) {
		deliver := func(e Event) { said = append(said, e.Text) }
		p := NewPublisher(Trace{Report: &report.Report{}, Deliver: deliver, Seen: seen, Logs: logs}, Past{})
		for range 5 {
			now = now.Add(time.Second)
			p.Health(health.Assess(health.Group{
				Source: health.Logs, List: health.Stated, SeesLinks: true, Claims: []health.Claim{{Leader: "n1", By: "n1"}},
				Members: []health.Member{{Name: "n1", Condition: health.Stores}, {Name: "n2", Condition: health.Stores}, {Name: "n3", Condition: third}},
			}), now, now)
		}
	}
	show(titles{"n1", "n2"}, health.Absent)
	show(titles{"n3", "n1", "n2"}, health.Absent)
	show(titles{"n3", "n1", "n2"}, health.Stores)
	require.Equal(t, []string{
		"The cluster is degraded. n1 leads. n3 is away. Of 3 voters, no further one may fail",
		"The cluster works. n1 leads. Of 3 voters, 1 may fail",
	}, said)
}
