package tla

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// definitions compiles a module of these lines, which define Init and Next, and returns its checker.
func definitions(t *testing.T, lines string, o Options) *Checker {
	t.Helper()
	m, err := syntax.Parse("test.tla", []byte("---- MODULE test ----\nEXTENDS Integers, Sequences, TLC\n"+lines+"\n===="), nil)
	require.NoError(t, err)
	o.Init, o.Next = "Init", "Next"
	c, err := New(m, o)
	require.NoError(t, err)
	return c
}

// compiledPlain compiles a definition without the memory of an invariant, and returns a function that evaluates it.
func compiledPlain(c *Checker, name string) func(state []value.Value) value.Value {
	run := c.compiler.expr(named(name), nil, false)
	c.frame.grow(c.compiler.slots)
	return func(state []value.Value) (v value.Value) {
		c.frame.now = state
		c.frame.bounded(1<<30, func() { v = run(&c.frame) })
		return v
	}
}

// TestLoopEvaluatesSamePartOnce: the work of two loops adds up if the inner one does not depend on the outer one.
func TestLoopEvaluatesSamePartOnce(t *testing.T) {
	c := definitions(t, `VARIABLE x
Init == x = 100
Next == UNCHANGED x
Odd == {i \in 1..x : i \notin {2 * j : j \in 1..x}}`, Options{})
	require.Equal(t, value.Int(50), value.Card(compiledPlain(c, "Odd")(c.states[0].values)))
	require.Less(t, c.frame.work, 300)
}

// TestLoopKeepsRegisters: a register of TLC changes from round to round, even inside of a definition.
func TestLoopKeepsRegisters(t *testing.T) {
	c := definitions(t, `VARIABLE x
Init == x = 3
Next == UNCHANGED x
Count == IF TLCSet(1, TLCGetOrDefault(1, 0) + 1) THEN TLCGet(1) ELSE 0
Counts == [i \in 1..x |-> Count]`, Options{})
	c.compiler.outside.setLog(nil)
	require.Equal(t, "<<1, 2, 3>>", compiledPlain(c, "Counts")(c.states[0].values).String())
}
