package tla

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// effect is the most that an action may do to a variable.
type effect uint8

const (
	unmentioned effect = iota // the action says nothing, so anything may happen
	kept                      // UNCHANGED
	updated                   // a function gets other values, and keeps its domain
	replaced
)

// affects notes an effect of the action that is being compiled.
func (c *compiler) affects(variable int, e effect) {
	if c.effects != nil {
		c.effects[variable] = max(c.effects[variable], e)
	}
}

// assignedIn compiles an action, and returns the variables that it may assign. Within a recursion that may be any.
func (c *compiler) assignedIn(compile func()) (variables []int) {
	first := len(c.assigns)
	compile()
	for x := range len(c.variables) {
		if len(c.recursions) > 0 || slices.Contains(c.assigns[first:], x) {
			variables = append(variables, x)
		}
	}
	return variables
}

// unlessAssigned takes an action only while it has something to assign. After that the same formula is a condition, which
// goes on once even if it is true in many ways.
func unlessAssigned(variables []int, action, condition step) step {
	return func(f *frame) {
		if f.hasAssigned(variables) {
			condition(f)
		} else {
			action(f)
		}
	}
}

// hasAssigned reports whether all of these variables have their next values.
func (f *frame) hasAssigned(variables []int) bool {
	return !slices.ContainsFunc(variables, func(x int) bool { return f.next[x].None() })
}

// effectOf returns the effect of x' = e.
func (c *compiler) effectOf(x int, e *syntax.Expr, env *scope) effect {
	switch e.Kind {
	case syntax.Except:
		return max(updated, c.effectOf(x, e.Args[0], env))
	case syntax.If:
		return max(c.effectOf(x, e.Args[1], env), c.effectOf(x, e.Args[2], env))
	case syntax.Function:
		set := domainOf(e)
		if c.resolve(set, env).constant.None() {
			break
		}
		if c.init {
			c.domains[x] = set.Name
		} else if c.domains[x] == set.Name {
			return updated
		}
	}
	if y, _ := c.isVariable(e, env); x == y {
		return kept
	}
	return replaced
}

// assigned returns the variable x if an expression is x' = …, x' \in … or x' \subseteq …; else -1.
func (c *compiler) assigned(e *syntax.Expr, env *scope) (x int) {
	if e.Name != "=" && e.Name != `\in` && e.Name != `\subseteq` || len(e.Args) != 2 {
		return -1
	}
	left, m := c.unfold(e.Args[0], env)
	switch {
	case c.init:
		return m.variable
	case left.body.Kind != syntax.Prime:
		return -1
	}
	c.within(left.home, func() { x, _ = c.isVariable(left.body.Args[0], left.env) })
	return x
}

// mostValues is how many members of S we try for x' \in S. If there are more, x becomes unknown.
const mostValues = 50_000

// assign gives x its next value. If x has one already, the expression is a condition.
func (c *compiler) assign(e *syntax.Expr, x int, env *scope, then step) step {
	right, at := c.expr(e.Args[1], env, c.init), closure{e, env, c.home}
	c.assigns = append(c.assigns, x)
	set := func(f *frame, v value.Value) {
		// A new unknown part comes from an expression that failed, such as Head(<<>>).
		failed := v.Partly() && v.Kind() != value.KindLazy && (f.now[x].None() || !f.now[x].Partly())
		if f.next[x] = v; f.why != nil {
			f.why.set[x] = e.Place
		}
		f.goOn(value.Is(!failed).Or(value.Maybe), e, then)
		f.next[x] = value.Value{}
	}
	if e.Name == "=" {
		c.affects(x, c.effectOf(x, e.Args[1], env))
		return func(f *frame) {
			if v := f.built(right(f)); f.next[x].None() {
				set(f, v)
			} else {
				c.test(f, value.Equal(f.next[x], v), at, then)
			}
		}
	}
	c.affects(x, replaced)
	return func(f *frame) {
		s := right(f)
		if e.Name == `\subseteq` {
			s = value.Powerset(s)
		}
		if !f.next[x].None() {
			c.test(f, value.In(f.next[x], s), at, then)
			return
		}
		try := func(v value.Value, in value.Truth) {
			f.spend(1)
			f.goOn(in, e, func(f *frame) { set(f, v) })
		}
		if shown := f.line.shown(x); !shown.None() && !value.Listable(s, 100) {
			value.Members(shown, s, try)
		} else if !value.Listable(s, mostValues) || !value.Each(s, func(v value.Value) bool { try(v, value.Yes); return true }) {
			for _, n := range f.numbers(s) {
				try(n, value.Yes)
			}
			try(value.Any(s), value.Maybe)
		}
	}
}

// unchanged is UNCHANGED, of a variable or a tuple of them.
func (c *compiler) unchanged(e *syntax.Expr, env *scope, then step) step {
	list, ok := c.tupleOfVariables(e.Args[0], env)
	if !ok {
		return c.guard(e, env, then)
	}
	for _, x := range list {
		c.affects(x, kept)
	}
	c.assigns = append(c.assigns, list...)
	for part := range slices.Chunk(list, 64) {
		then = c.keep(part, closure{e, env, c.home}, then)
	}
	return then
}

// keep is UNCHANGED of at most 64 variables.
func (c *compiler) keep(list []int, at closure, then step) step {
	return func(f *frame) {
		given, same := uint64(0), value.Yes // given has a bit for each variable that had its value already
		now, next := f.now, f.next
		for i, x := range list {
			if next[x].None() {
				next[x] = now[x]
			} else if given |= 1 << i; next[x] != now[x] {
				same = same.And(value.Equal(next[x], now[x]))
			}
		}
		for i := 0; f.why != nil && i < len(list); i++ {
			if given>>i&1 == 0 {
				f.why.set[list[i]] = at.body.Place
			}
		}
		c.test(f, same, at, then)
		for _, x := range list {
			if given&1 == 0 {
				next[x] = value.Value{}
			}
			given >>= 1
		}
	}
}

// tupleOfVariables returns the variables in a tuple, which may be made of other tuples.
func (c *compiler) tupleOfVariables(e *syntax.Expr, env *scope) (list []int, ok bool) {
	c.grow(e)
	x, m := c.unfold(e, env)
	if m.variable >= 0 {
		return []int{m.variable}, true
	}
	ok = x.body.Kind == syntax.Tuple
	for i := 0; ok && i < len(x.body.Args); i++ {
		var part []int
		c.within(x.home, func() { part, ok = c.tupleOfVariables(x.body.Args[i], x.env) })
		list = append(list, part...)
	}
	return list, ok
}
