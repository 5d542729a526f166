package tla

import (
	"math/rand"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// TestLearnedSet: an invariant passes with a learned set exactly if it passes with a stated set of the same members. It is broken only
// if it is broken with a further member too, which takes no step.
func TestLearnedSet(t *testing.T) {
	one, two, idle := value.String("a"), value.String("b"), value.String("c")
	for name, canBreak := range map[string]bool{"Small": true, "Close": true, "Rises": true, "Partial": false, "OneIsSmall": false} {
		options := Options{Init: "Init", Next: "Next", Invariants: []string{name}}
		if name == "Rises" {
			options.Invariants, options.Properties = nil, []string{name}
		}
		with := func(nodes value.Value) *Checker {
			options.Constants = map[string]value.Value{"Node": nodes}
			c, err := New(parse(t, "testdata/learned.tla"), options)
			require.NoError(t, err)
			return c
		}
		learned, stated, larger := with(value.Open(one, two)), with(value.SetOf(one, two)), with(value.SetOf(one, two, idle))
		require.Equal(t, []string{"Node"}, learned.LearnedSets())
		require.Empty(t, stated.LearnedSets())

		r := rand.New(rand.NewSource(1))
		var passes []bool
		wasBroken := false
		for range 300 {
			e := Event{Action: "Add", Args: []Argument{{Value: []value.Value{one, two}[r.Intn(2)]}}}
			isFalse := func(c *Checker) bool {
				require.True(t, c.Step(&e))
				return len(c.Broken())+len(c.StillFalse()) > 0
			}
			isFalse(stated)
			ifLearned, ifLarger := isFalse(learned), isFalse(larger)
			require.Equal(t, stated.AllTrue(), learned.AllTrue(), name)
			if ifLearned {
				require.True(t, ifLarger, name)
				wasBroken = true
			}
			passes = append(passes, learned.AllTrue())
		}
		require.Equal(t, canBreak, wasBroken, name)
		require.Greater(t, len(slices.Compact(passes)), 10, "%s changes its value", name)
	}
}
