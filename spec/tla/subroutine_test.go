package tla

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// callEverything makes every operator count as large, until the test ends.
func callEverything(t *testing.T) {
	formula, body := largeFormula, largeBody
	t.Cleanup(func() { largeFormula, largeBody = formula, body })
	largeFormula, largeBody = -1, -1
}

// A call means the same as the inlined body.
func TestModelsWithCalls(t *testing.T) {
	callEverything(t)
	compareModels(t)
}

// The same holds of calls within calls, unused and primed arguments, and actions that go on in several ways.
func TestStepsWithCalls(t *testing.T) {
	steps := func() (all []string) {
		m, err := NewModel(parse(t, "testdata/layers.tla"), Options{Init: "Init", Next: "Next"})
		require.NoError(t, err)
		for n := range int64(25) {
			next, err := m.Take([]value.Value{value.Int(n / 5), value.Int(n % 5)}, "Next")
			require.NoError(t, err)
			all = append(all, fmt.Sprint(next))
		}
		return all
	}
	inlined := steps()
	callEverything(t)
	require.Equal(t, inlined, steps())
}

// A line that shows the whole state needs only the picks of CHOOSE that lead there. Here there are 720 combinations.
func TestShownStateEndsPicks(t *testing.T) {
	c := definitions(t, `VARIABLE x
Init == x = 0
Next == \E n \in 2..6 : x' = CHOOSE k \in 1..n : TRUE`, Options{})
	require.True(t, c.Step(&Event{After: []Claim{c.Shows(0, value.Int(3))}}))
	require.Zero(t, c.GaveUp)
	require.True(t, c.Step(&Event{}))
	require.Equal(t, 1, c.GaveUp)
}

// Each of 30 layers uses the one below three times, and Next adds 1 to x and to y.
func TestLayers(t *testing.T) {
	const choice = "CASE v % 3 = 0 -> BELOW(v) [] v % 3 = 1 -> BELOW(v + 0) [] OTHER -> BELOW(0 + v)"
	for name, c := range map[string]struct{ before, layer, after string }{
		"values":  {"L0(v) == v + 1", "(v) == " + choice, "Next == x' = L30(x) /\\ y' = L30(x' - 1)"},
		"actions": {"L0(v) == x' = v + 1", "(v) == " + choice, "Next == L30(x) /\\ y' = x'"},
		"in LET":  {"Next == \\E k \\in {1} : LET L0(v) == v + k", "(v) == " + choice, " IN x' = L30(x) /\\ y' = x'"},
		"primes":  {"Next == LET L0 == x'", " == BELOW + BELOW - BELOW", " IN x' = x + 1 /\\ y' = L30"},
		"sets":    {"L0(v) == {v + 1}", "(v) == " + choice, "Next == x' \\in L30(x) /\\ y' = x' /\\ x + 1 \\in L30(y)"},
		"variables": {
			"L0(w) == w' = w + 1", "(w) == CASE w = 0 -> BELOW(w) [] w = 1 -> BELOW(x) [] OTHER -> BELOW(x)", "Next == L30(x) /\\ y' = x'",
		},
		"function": {"", "", "Next == LET F[i \\in 0..30] == IF i = 0 THEN x + 1 ELSE F[i-1] + F[i-1] - F[i-1] IN x' = F[30] /\\ y' = x'"},
	} {
		t.Run(name, func(t *testing.T) {
			lines := []string{"VARIABLES x, y", "Init == x = 0 /\\ y = 0", c.before}
			indent := strings.Repeat(" ", strings.Count(c.before, "LET"))
			for n := 1; n <= 30 && c.layer != ""; n++ {
				lines = append(lines, fmt.Sprint(indent, "L", n, strings.ReplaceAll(c.layer, "BELOW", fmt.Sprint("L", n-1))))
			}
			k := definitions(t, strings.Join(append(lines, c.after), "\n"), Options{})
			require.NoError(t, k.Prepare(""))
			states := k.states
			for n := range int64(4) {
				require.True(t, k.frame.bounded(defaultWork, func() { states = k.successors(states[:1], &Event{}) }))
				require.Equal(t, []value.Value{value.Int(n + 1), value.Int(n + 1)}, states[0].values)
			}
		})
	}
}
