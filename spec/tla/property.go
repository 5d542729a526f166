package tla

import (
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// A PROPERTY of a plain specification is a conjunction. Its parts []P and [][A]_v can be false of a finite log, and are checked as invariants
// are. Every other part, such as <>P or fairness, makes the property one that the report names as skipped.

// temporal returns the search for an operator that is about whole behaviours.
func temporal() *search {
	return newSearch(func(e *syntax.Expr, _ meaning) value.Truth {
		return value.Is(isFairness(e) || slices.Contains([]string{"[]", "<>", "~>", "-+->"}, e.Name)).Or(value.Maybe)
	})
}

func isFairness(e *syntax.Expr) bool {
	name := e.Name
	if e.Kind == syntax.Call && len(e.Names) > 0 { // WF_Instance!vars(A)
		name = e.Names[0]
	}
	return strings.HasPrefix(name, "WF_") || strings.HasPrefix(name, "SF_")
}

// has runs a search in an expression of any module.
func (c *compiler) has(s *search, x closure) (found bool) {
	c.within(x.home, func() { found = c.finds(s, x.body, x.env) })
	return found
}

// temporalParts returns the conjuncts of a formula, through the definitions that have temporal operators.
func (c *compiler) temporalParts(formula closure) (parts []closure) {
	c.within(formula.home, func() {
		c.grow(formula.body)
		x, _ := c.unfold(formula.body, formula.env)
		switch {
		case !c.has(temporal(), x):
			parts = []closure{formula}
		case x.body.Kind != syntax.And:
			parts = []closure{x}
		default:
			for _, e := range x.body.Args {
				parts = append(parts, c.temporalParts(closure{e, x.env, x.home})...)
			}
		}
	})
	return parts
}

// operand returns the operand of []X or <>X.
func (x closure) operand(operator string) (_ closure, ok bool) {
	if x.body.Name != operator || len(x.body.Args) != 1 {
		return x, false
	}
	return closure{x.body.Args[0], x.env, x.home}, true
}

// compileProperty adds the safety parts of a property to the invariants.
func (c *Checker) compileProperty(name string) {
	k, whole := c.compiler, true
	var parts []closure
	if k.try(func() { parts = k.temporalParts(closure{named(name), nil, k.main}) }) != nil || c.module.Defs[name] == nil {
		parts, whole = nil, false
	}
	for _, part := range parts {
		err := k.try(func() {
			always, isAlways := part.operand("[]")
			switch {
			case !k.has(temporal(), part) && k.outside.hasLog(): // only for where it indexes the log
				c.invariant(name, part)
			case !k.has(temporal(), part): // about the first state, which a log need not begin with
				whole = whole && c.holdsAtFirst(part)
			case !isAlways || k.has(temporal(), always):
				whole = false
			case always.body.Kind == syntax.Box:
				c.invariants = append(c.invariants, c.stepInvariant(name, always))
			default:
				c.invariants = append(c.invariants, c.invariant(name, always))
			}
		})
		whole = whole && err == nil
	}
	if !whole {
		c.skip(name)
	}
}

// skip notes a formula that is not checked, or not whole.
func (c *Checker) skip(name string) {
	if !slices.Contains(c.skipped, name) {
		c.skipped = append(c.skipped, name)
	}
}

// holdsAtFirst reports whether a condition is true in every initial state.
func (c *Checker) holdsAtFirst(at closure) bool {
	i := c.condition("", at)
	return !slices.ContainsFunc(c.states, func(s *state) bool { return c.truth(i, []*state{s}) != value.Yes })
}

// stepInvariant compiles [A]_v. Most steps of a property about a few variables leave these unchanged, so that comes first.
func (c *Checker) stepInvariant(name string, box closure) *invariant {
	k, ways := c.compiler, subscripted(box.body)
	slices.Reverse(ways.Args)
	i := &invariant{name: name, onSteps: true, at: closure{box.body.Args[0], box.env, box.home}}
	k.within(box.home, func() {
		i.run = k.forKnownMembers(func() eval { return k.taken(ways, box.env) })
	})
	c.frame.grow(k.slots)
	return i
}

// truthOfStep says whether a step from one of some states to one of others meets a property. It is No if none does.
func (c *Checker) truthOfStep(i *invariant, from, to []*state) value.Truth {
	f, t := &c.frame, value.Is(len(from) == 0)
	next := f.next
	done := f.bounded(c.options.Work+c.Steps, func() {
		for _, before := range from {
			for k := 0; k < len(to) && t == value.No; k++ {
				f.now, f.next = before.values, to[k].values
				f.everyPick(func() bool {
					t = t.Or(i.run(f).Truth())
					return t == value.No
				})
			}
		}
	})
	f.next = next
	return c.account(i, t, done)
}

// stepFalsified says why the last step does not meet a property.
func (c *Checker) stepFalsified(i *invariant) *Reason {
	states := c.states
	defer func() { c.states = states }()
	c.states = c.before
	return c.noting(func(f *frame) {
		k := c.compiler
		var run step
		k.within(i.at.home, func() { run = k.action(i.at.body, i.at.env, false, func(*frame) {}) })
		f.grow(k.slots)
		f.line, f.next = &Event{}, slices.Clone(states[0].values)
		run(f)
	}).best
}
