package tla

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// models are the specifications in testdata that have a Next of their own.
var models = strings.Fields("alias bags bits clock folds forall functions loops modules outer queue recursion repeat sequences sets steps unicode")

// TestModels: the engine and the naive evaluator reach the same states.
func TestModels(t *testing.T) { compareModels(t) }

func compareModels(t *testing.T) {
	for _, name := range models {
		t.Run(name, func(t *testing.T) {
			c := open(t, "testdata/"+name+".tla", Options{Work: 1e7, exact: true})
			require.NoError(t, c.Prepare(""))
			var got []string
			of := &counter{Checker: c, visit: func(s *state) { got = append(got, text(naiveOf(value.Tuple(s.values...)))) }}
			_, unknown := of.count(100_000)
			require.False(t, unknown, "an expression has no value")
			require.Greater(t, len(got), 5)
			slices.Sort(got)
			require.Equal(t, naiveStates(t, c.module, c.options), got)
		})
	}
}

// TestEveryOperator: the models use every operator that is written in Go.
func TestEveryOperator(t *testing.T) {
	used := map[string]bool{"Known": true, "TLCGet": true, "SetToAnySeq": true} // these have no value in TLA+
	for _, name := range models {
		for _, d := range parse(t, "testdata/"+name+".tla").Defs {
			syntax.Walk(d.Body, func(e *syntax.Expr) bool { used[e.Name] = true; return true })
		}
	}
	all := slices.Concat(slices.Sorted(maps.Keys(unary)), slices.Sorted(maps.Keys(binary)), slices.Sorted(maps.Keys(folds)), slices.Sorted(maps.Keys(values)))
	require.Empty(t, slices.DeleteFunc(all, func(name string) bool { return used[name] || strings.HasSuffix(name, " of") }))
}

// open compiles a specification of testdata.
func open(t *testing.T, path string, with Options) *Checker {
	t.Helper()
	m := parse(t, path)
	o, err := Configure(m, nil)
	require.NoError(t, err)
	with.Init, with.Next, with.Constants, with.Instead = o.Init, o.Next, o.Constants, o.Instead
	c, err := New(m, with)
	require.NoError(t, err, fmt.Sprint(path))
	return c
}
