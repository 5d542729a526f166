package tla

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// Action is an action that a specification consists of.
type Action struct {
	Name   string
	Params []string
}

// String is the action as it is defined: Acquire(c, l).
func (a Action) String() string {
	return called(a.Name, len(a.Params), func(i int) string { return a.Params[i] })
}

// Call is the action with other arguments.
func (a Action) Call(argument func(i int) string) string {
	return called(a.Name, len(a.Params), argument)
}

// Actions returns the actions that a formula for the next step consists of.
func Actions(m *syntax.Module, next string) []Action {
	return newCompiler(m, Options{}).actionsOf(next)
}

// Actions returns the actions that Next consists of.
func (c *Checker) Actions() []Action { return c.compiler.actionsOf(c.options.Next) }

func (c *compiler) actionsOf(next string) (list []Action) {
	c.eachAction(named(next), func(name string, m meaning) {
		if !slices.ContainsFunc(list, func(a Action) bool { return a.Name == name }) {
			list = append(list, Action{name, m.params})
		}
	})
	if len(list) == 0 {
		list = append(list, Action{Name: next})
	}
	return list
}

// eachAction calls do for every call of an action that a formula consists of.
func (c *compiler) eachAction(next *syntax.Expr, do func(name string, m meaning)) {
	s := newSearch(func(e *syntax.Expr, m meaning) value.Truth {
		if e.Name == "ENABLED" {
			return value.No
		}
		if m.def == nil || m.body == nil || e.Name == next.Name {
			return value.Maybe
		}
		var leaf bool
		c.within(m.home, func() { leaf = c.isAction(m.body, nil) && !c.dispatches(m.body, m.params) })
		if !leaf {
			return value.Maybe
		}
		do(e.Name, m)
		return value.No
	})
	_ = c.try(func() { c.finds(s, next, nil) }) // Prepare reports what is wrong
}

// dispatches reports whether an action only chooses among others. Up(l) == Move(l, 1) does not: it
// adds an argument of its own.
func (c *compiler) dispatches(e *syntax.Expr, params []string) bool {
	if e.Kind == syntax.Call && slices.ContainsFunc(e.Args, func(a *syntax.Expr) bool { return !slices.Contains(params, a.Name) }) {
		return false
	}
	own, chooses := false, e.Kind == syntax.Call
	syntax.Walk(e, func(x *syntax.Expr) bool {
		own = own || primes(x)
		chooses = chooses || slices.Contains([]syntax.Kind{syntax.Or, syntax.Exists, syntax.If, syntax.Case}, x.Kind) && c.isAction(x, nil)
		return !own
	})
	return chooses && !own
}
