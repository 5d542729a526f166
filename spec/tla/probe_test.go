package tla

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// TestProbesRuleOutNoStep: Next as a condition, which uses probes, is true of every step that Next takes without them.
func TestProbesRuleOutNoStep(t *testing.T) {
	for _, name := range models {
		t.Run(name, func(t *testing.T) {
			c := open(t, "testdata/"+name+".tla", Options{Work: 1e7, exact: true})
			require.NoError(t, c.Prepare(""))
			var states []*state
			of := &counter{Checker: c, visit: func(s *state) { states = append(states, s) }}
			of.count(100_000)

			k, next := c.compiler, &invariant{watched: &watched{}}
			require.NoError(t, k.try(func() { next.run = k.taken(named(c.options.Next), nil) }))
			c.frame.grow(k.slots)
			steps := 0
			for _, from := range states[:min(len(states), 50)] {
				var successors []*state
				require.True(t, c.frame.bounded(1e7, func() { successors = c.successors([]*state{from}, &Event{}) }))
				for _, to := range successors {
					if to != from { // a line without an action may also be no step
						steps++
						require.Equal(t, value.Yes, c.truthOfStep(next, []*state{from}, []*state{to}), "%v to %v", from.values, to.values)
					}
				}
			}
			require.Positive(t, steps)
		})
	}
}
