package tla

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// Actions as parts of other things: composed with each other, or used as conditions.

// composed is A \cdot B: a step A to a state in between, and from there a step B. A variable that A says nothing about
// keeps its value there.
func (c *compiler) composed(e *syntax.Expr, env *scope, seek bool, then step) step {
	type around struct{ now, next []value.Value }
	var outer []around // a stack, because what follows may be the same composition again

	second := c.action(e.Args[1], env, seek && c.leadsTo(e.Args[1], env), func(f *frame) {
		between := f.now
		f.now = outer[len(outer)-1].now
		then(f)
		f.now = between
	})
	first := c.action(e.Args[0], env, seek && !c.leadsTo(e.Args[1], env), func(f *frame) {
		now, next := f.now, f.next
		between := slices.Clone(next)
		for i, v := range between {
			if v.None() {
				between[i] = now[i]
			}
		}
		f.now, f.next = between, outer[len(outer)-1].next
		second(f)
		f.now, f.next = now, next
	})
	if first == nil || second == nil {
		return nil
	}
	for i := range c.effects {
		c.affects(i, replaced)
	}
	return func(f *frame) {
		depth, next := len(outer), f.next
		outer = append(outer, around{f.now, next})
		defer func() { outer = outer[:depth] }() // also when the work runs out
		f.next = make([]value.Value, len(next))
		first(f)
		f.next = next
	}
}

// enabled is ENABLED A: whether there is a step A from here.
func (c *compiler) enabled(e *syntax.Expr, env *scope) eval {
	return c.possible(e.Args[0], env, func(next []value.Value) []value.Value { return make([]value.Value, len(next)) })
}

// taken is an action as a condition: whether the step from the present state to the next is one of that action.
func (c *compiler) taken(e *syntax.Expr, env *scope) eval {
	was := c.nextIsKnown
	c.nextIsKnown = true
	defer func() { c.nextIsKnown = was }()
	return c.possible(e, env, slices.Clone[[]value.Value])
}

// disjunct is one way of [compiler.likelyFirst].
type disjunct struct {
	run     step
	keeps   []int // the variables that it leaves unchanged
	actions []int // the watched actions in it
}

// How likely a disjunct is to allow a given step.
const (
	sameAction = iota // the step was made by one of its actions
	plausible
	unlikely // it keeps a variable that the step has changed
)

func (d *disjunct) likelihood(f *frame) int {
	changed := func(x int) bool { return !f.next[x].None() && !value.Identical(f.next[x], f.now[x]) }
	switch {
	case slices.ContainsFunc(f.madeBy, func(a int) bool { return slices.Contains(d.actions, a) }):
		return sameAction
	case slices.ContainsFunc(d.keeps, changed):
		return unlikely
	}
	return plausible
}

// likelyFirst is a disjunction of which one way is enough.
func (c *compiler) likelyFirst(disjuncts []*syntax.Expr, env *scope, then step) step {
	ways := make([]disjunct, len(disjuncts))
	outer := c.effects
	defer func() { c.effects = outer }()
	for i, a := range disjuncts {
		c.effects = make([]effect, len(c.variables))
		first := len(c.entries)
		ways[i].run = c.action(a, env, false, then)
		ways[i].actions = slices.Clone(c.entries[first:])
		for x, effect := range c.effects {
			if effect == kept {
				ways[i].keeps = append(ways[i].keeps, x)
			}
			if outer != nil {
				outer[x] = max(outer[x], effect)
			}
		}
	}
	return func(f *frame) {
		f.spend(1)
		for likelihood := sameAction; likelihood <= unlikely; likelihood++ {
			for i := range ways {
				if ways[i].likelihood(f) == likelihood {
					ways[i].run(f)
				}
			}
		}
	}
}

// enough is thrown when one way to take an action is found, and no other is needed.
type enough struct{}

// possible says whether there is a way to take an action, given what is known of the next state.
func (c *compiler) possible(e *syntax.Expr, env *scope, known func(next []value.Value) []value.Value) eval {
	var found value.Truth
	explaining := c.explaining
	c.explaining = nil // it leaves no notes
	defer func() { c.explaining = explaining }()
	run := c.action(e, env, false, func(f *frame) {
		if f.assumed == 0 {
			panic(enough{})
		}
		found = value.Maybe
	})
	c.readsAll()
	noLine := &Event{}
	return func(f *frame) (v value.Value) {
		was := *f
		defer func() {
			switch r := recover(); r {
			case nil:
			case enough{}:
				v = value.True
			default:
				panic(r)
			}
			was.work, was.picked, was.picks = f.work, f.picked, f.picks
			*f = was
		}()
		f.next, f.assumed, f.line, f.why, f.force = known(f.next), 0, noLine, nil, false
		f.probe = nil
		found = value.No
		run(f)
		return found.Value()
	}
}
