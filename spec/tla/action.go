package tla

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// isAction reports whether an expression may give variables their values: it has a prime or, in
// Init, a variable.
func (c *compiler) isAction(e *syntax.Expr, env *scope) bool { return c.finds(c.actions, e, env) }

// acts is the search of isAction.
func (c *compiler) acts(e *syntax.Expr, m meaning) value.Truth {
	if e.Name == "ENABLED" {
		return value.No
	}
	return value.Is(primes(e) || c.init && m.variable >= 0).Or(value.Maybe)
}

func primes(e *syntax.Expr) bool {
	return e.Kind == syntax.Prime || e.Kind == syntax.Unchanged || e.Kind == syntax.Box || e.Kind == syntax.Angle
}

// subscripted spells out [A]_v and <<A>>_v.
func subscripted(e *syntax.Expr) *syntax.Expr {
	node := func(kind syntax.Kind, name string, args ...*syntax.Expr) *syntax.Expr {
		return &syntax.Expr{Kind: kind, Name: name, Args: args, Place: e.Place}
	}
	same := node(syntax.Unchanged, "", e.Args[1])
	if e.Kind == syntax.Box {
		return node(syntax.Or, "", e.Args[0], same)
	}
	return node(syntax.And, "", e.Args[0], node(syntax.Call, "~", same))
}

// action compiles an action: a step that calls then for every way to take it. With seek, only the
// ways through the action that is the [target] count; it returns nil if there are none.
func (c *compiler) action(e *syntax.Expr, env *scope, seek bool, then step) step {
	c.grow(e)
	if seek && !c.leadsTo(e, env) {
		return nil
	}
	if !seek && !c.isAction(e, env) {
		switch {
		case c.explaining == nil:
			return c.guard(e, env, then)
		case !c.explaining.inCondition:
			return c.inParts(e, env, then)
		}
	}
	switch e.Kind {
	case syntax.And:
		return c.both(e, env, seek, then)
	case syntax.Or:
		return c.either(e, env, seek, then)
	case syntax.If:
		return c.branches(e, env, seek, then)
	case syntax.Case:
		return c.caseActions(e, env, seek, then)
	case syntax.Let:
		inner, clear := c.lets(e, env, c.init)
		return clearingStep(clear, c.action(e.Args[0], inner, seek, then))
	case syntax.Exists:
		return c.exists(e, env, seek, then)
	case syntax.All:
		return c.forAll(e, env, seek, then)
	case syntax.Call:
		if x := c.assigned(e, env); x >= 0 {
			return c.assign(e, x, env, then)
		}
		if e.Name == `\cdot` && len(e.Args) == 2 {
			return c.composed(e, env, seek, then)
		}
		if e.Name == "=>" && len(e.Args) == 2 {
			otherwise := &syntax.Expr{Kind: syntax.Literal, Value: value.True}
			return c.branches(&syntax.Expr{Args: []*syntax.Expr{e.Args[0], e.Args[1], otherwise}}, env, seek, then)
		}
		return c.enter(e, env, seek, then)
	case syntax.Box, syntax.Angle:
		return c.action(subscripted(e), env, seek, then)
	case syntax.Unchanged:
		return c.unchanged(e, env, then)
	}
	return c.guard(e, env, then)
}

func clearingStep(slots []int, then step) step {
	if then == nil || len(slots) == 0 {
		return then
	}
	return func(f *frame) {
		for _, s := range slots {
			f.local[s] = value.Value{}
		}
		then(f)
	}
}

// guard is a condition. Where it is unknown the step goes on, and rests on an assumption.
func (c *compiler) guard(e *syntax.Expr, env *scope, then step) step {
	return c.guardBy(c.expr(e, env, c.init), closure{e, env, c.home}, then)
}

// guardBy is guard for a condition that is compiled already. A reason points to at.
func (c *compiler) guardBy(x eval, at closure, then step) step {
	if c.explaining != nil {
		return c.weighed(x, at, then)
	}
	return func(f *frame) { c.test(f, x(f).Truth(), at, then) }
}

// test goes on if a condition allows it, and notes the reason if it does not.
func (c *compiler) test(f *frame, t value.Truth, at closure, then step) {
	if f.work++; t == value.No && f.why != nil {
		f.why.refuse(c, f, at)
	}
	f.goOn(t, at.body, then)
}

// both is a conjunction. If several conjuncts call the target, the line may mean any of them.
func (c *compiler) both(e *syntax.Expr, env *scope, seek bool, then step) step {
	through := func(sought int) step {
		s := then
		for i := len(e.Args) - 1; i >= 0 && s != nil; i-- {
			s = c.action(e.Args[i], env, i == sought, s)
		}
		return s
	}
	if !seek {
		return through(-1)
	}
	var ways []step
	for i, a := range e.Args {
		if c.leadsTo(a, env) {
			ways = append(ways, through(i))
		}
	}
	return anyOf(ways)
}

// either tries every disjunct.
func (c *compiler) either(e *syntax.Expr, env *scope, seek bool, then step) step {
	disjuncts := e.Args
	if c.explaining != nil {
		disjuncts = c.premisesLast(c.withoutSilent(disjuncts, env), env)
	}
	if c.nextIsKnown {
		return c.likelyFirst(disjuncts, env, then)
	}
	var ways []step
	for _, a := range disjuncts {
		ways = append(ways, c.action(a, env, seek, then))
	}
	return anyOf(ways)
}

// anyOf tries all ways that are not nil.
func anyOf(ways []step) step {
	ways = slices.DeleteFunc(ways, func(s step) bool { return s == nil })
	switch len(ways) {
	case 0:
		return nil
	case 1:
		return ways[0]
	}
	return func(f *frame) {
		f.spend(1)
		for _, s := range ways {
			if s(f); f.hasEnough {
				return
			}
		}
	}
}

// branches is IF. The two branches may both be possible.
func (c *compiler) branches(e *syntax.Expr, env *scope, seek bool, then step) step {
	condition := e.Args[0]
	yes, no := c.action(e.Args[1], env, seek, then), c.action(e.Args[2], env, seek, then)
	switch {
	case yes == nil && no == nil:
		return nil
	case no == nil:
		return c.guard(condition, env, yes)
	case yes == nil:
		return c.guard(&syntax.Expr{Kind: syntax.Call, Name: "~", Args: e.Args[:1], Place: condition.Place}, env, no)
	}
	is, either := c.expr(condition, env, c.init), anyOf([]step{yes, no})
	if e.Kind == syntax.If {
		yes, no = c.blamingCondition(e, e.Args[1], env, yes), c.blamingCondition(e, e.Args[2], env, no)
	}
	return func(f *frame) {
		switch is(f).Truth() {
		case value.Yes:
			yes(f)
		case value.No:
			no(f)
		default:
			f.goOn(value.Maybe, condition, either)
		}
	}
}

// caseActions is CASE: the first arm whose condition holds.
func (c *compiler) caseActions(e *syntax.Expr, env *scope, seek bool, then step) step {
	rest := &syntax.Expr{Kind: syntax.Literal, Value: value.False, Place: e.Place}
	if len(e.Args) > 2 {
		rest = &syntax.Expr{Kind: syntax.Case, Args: e.Args[2:], Place: e.Place}
	}
	return c.branches(&syntax.Expr{Args: []*syntax.Expr{e.Args[0], e.Args[1], rest}}, env, seek, then)
}
