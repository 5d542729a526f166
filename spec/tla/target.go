package tla

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// target is the action that a line names, while Next is compiled for it. Only the ways through
// this action remain, and what a quantifier around it binds is taken from the arguments of the
// line instead of being tried out:
//
//	\E t \in TxId, k \in Key : Write(t, k, v)   t is argument 1, k is argument 2
//	\E m \in messages : Handle(m.to, m)         m is argument 2, and m.to is argument 1
type target struct {
	name  string
	leads *search
	sites int // how many calls of the action were compiled
	hints map[int]map[hint]int

	effects []effect // by variable

	drawn map[int]string // from which constant an argument is taken
	free  map[int]bool   // an argument that is not always taken from that constant
}

// hint says what a bound value has to do with an argument of the action.
type hint struct {
	argument int
	part     int    // the bound value is this element of the argument; 0 if it is all of it
	field    string // or this field of the bound value is the argument
}

// leadsTo reports whether the target is called somewhere in an expression.
func (c *compiler) leadsTo(e *syntax.Expr, env *scope) bool { return c.finds(c.leads, e, env) }

// isTarget is the search of leadsTo. A line may name Send, or Channel!Send.
func (c *compiler) isTarget(e *syntax.Expr, m meaning) value.Truth {
	switch name := c.target.name; {
	case e.Name == "ENABLED" || e.Name == "~":
		return value.No
	case m.def != nil && m.body != nil && (e.Name == name || m.def.Name == name || len(e.Names) > 0 && strings.Join(e.Names, "!")+"!"+e.Name == name):
		return value.Yes
	}
	return value.Maybe
}

// enter compiles the call of an action.
func (c *compiler) enter(e *syntax.Expr, env *scope, seek bool, then step) (s step) {
	m := c.resolve(e, env)
	hit := seek && c.isTarget(e, m) == value.Yes
	var clear []int
	switch r := c.routineOf(m); {
	case r != nil:
		s = c.recursiveAction(e, env, r, seek && !hit, then)
	case m.body == nil:
		return c.guard(e, env, then)
	default:
		body := func(then step) (s step) {
			clear = c.expand(e, m, env, c.init, func(inner *scope) { s = c.operatorAction(m, inner, seek && !hit, then) })
			return s
		}
		if c.explaining != nil && m.def != nil && c.isAction(e, env) {
			s = c.explaining.calling(e.Name, then, body)
		} else {
			s = body(then)
		}
	}
	if s != nil && hit {
		s = c.hit(e, env, s)
	}
	if place, is := c.watched[m.def]; is && s != nil {
		s = entering(place, s)
		c.entries = append(c.entries, place)
	}
	return clearingStep(clear, s)
}

// hit is the call of the action that the line names: its arguments have to be those of the line.
func (c *compiler) hit(e *syntax.Expr, env *scope, then step) step {
	c.sites++
	slots := make([]int, len(e.Args))
	for k, a := range e.Args {
		slot, field := c.trace(a, env)
		if slots[k] = slot; slot >= 0 {
			c.hint(slot, hint{argument: k, field: field})
		} else {
			c.free[k] = true
		}
		if a.Kind == syntax.Tuple {
			for i, part := range a.Args {
				if slot, field := c.trace(part, env); slot >= 0 && field == "" {
					c.hint(slot, hint{argument: k, part: i + 1})
				}
			}
		}
	}
	args := c.all(e.Args, env, c.init)
	return func(f *frame) {
		for k, run := range args {
			if k < len(f.line.Args) && !f.line.Args[k].allows(run(f)) {
				if f.why != nil && !f.line.Args[k].Value.None() {
					f.why.begin()
					text := fmt.Sprintf("  is %s, and the line has %s", run(f), value.Like(f.line.Args[k].Value, run(f)))
					f.why.note(f, Reason{Place: e.Args[k].Place, For: text, slot: slots[k] + 1})
				}
				return
			}
		}
		if f.record {
			f.taken = f.taken[:0]
			for _, run := range args {
				f.taken = append(f.taken, run(f))
			}
		}
		f.held += 100 // what fails from here on says more than a wrong argument
		then(f)
		f.held -= 100
	}
}

func (c *compiler) hint(slot int, h hint) {
	if c.hints[slot] == nil {
		c.hints[slot] = make(map[hint]int)
	}
	c.hints[slot][h]++
}

// trace follows an argument to the bound name that it is, or that it is a field of.
func (c *compiler) trace(e *syntax.Expr, env *scope) (slot int, field string) {
	x, m := c.unfold(e, env)
	switch b := m.bound; {
	case x.body.Kind == syntax.Field:
		c.grow(e)
		c.within(x.home, func() { slot, field = c.trace(x.body.Args[0], x.env) })
		if slot >= 0 && field == "" {
			return slot, x.body.Name
		}
	case b != nil && b.from != nil:
		c.within(b.from.home, func() { slot, field = c.trace(b.from.body, b.from.env) })
		return slot, field
	case b != nil:
		return b.slot, ""
	}
	return -1, ""
}

// exists compiles \E as an action: a step for every choice of the names.
func (c *compiler) exists(e *syntax.Expr, env *scope, seek bool, then step) step {
	return c.choice(e.Binds, 0, e, env, seek, then)
}

// choice binds the names of a quantifier from the one at i of the first bind on.
func (c *compiler) choice(binds []syntax.Bind, i int, e *syntax.Expr, env *scope, seek bool, then step) step {
	if len(binds) == 0 {
		return c.action(e.Args[0], env, seek, then)
	}
	b := binds[0]
	if i == len(b.Names) || b.Tuple && i > 0 {
		return c.choice(binds[1:], 0, e, env, seek, then)
	}
	outside := env
	for range i { // the set does not know the names before this one
		outside = outside.up
	}
	set, fixed := c.compile(b.Set, outside, c.init)
	slot := c.slot()
	var parts []int
	inner := &scope{env, b.Names[i], &binding{slot: slot}}
	if b.Tuple {
		inner = env
		for _, n := range b.Names {
			parts = append(parts, c.slot())
			inner = &scope{inner, n, &binding{slot: parts[len(parts)-1]}}
		}
	}
	var trial *probe
	if c.nextIsKnown || c.outside.hasLog() && !c.init {
		trial = &probe{}
		then = trial.end(then)
	}
	before := c.sites
	next := c.choice(binds, i+1, e, inner, seek, then)
	if next == nil {
		return nil
	}
	if c.explaining != nil && c.explaining.inCondition {
		next = naming(b.Names[i], slot, next)
	}
	p := &pick{set: set, slot: slot, parts: parts, next: next, probe: trial, at: b.Set, name: b.Names[i], fixed: fixed}
	if b.Tuple {
		p.name = "<<" + strings.Join(b.Names, ", ") + ">>"
	}
	c.uses(b.Set, outside, func(m meaning) {
		if !m.constant.None() {
			p.constants = append(p.constants, m.constant)
		}
	})
	if seek && !b.Tuple {
		c.give(p, b.Set, c.sites-before)
	}
	return p.run
}

// give says which arguments of the line show the bound value, if they do so for every call of the
// action inside of the quantifier.
func (c *compiler) give(p *pick, set *syntax.Expr, sites int) {
	hints := slices.SortedFunc(maps.Keys(c.hints[p.slot]), func(a, b hint) int { return cmp.Or(a.argument-b.argument, a.part-b.part) })
	for _, h := range hints {
		if c.hints[p.slot][h] != sites {
			continue
		}
		if h.field != "" {
			p.fields = append(p.fields, field{c.text(h.field), h.argument})
			continue
		}
		if p.argument == 0 || h.part == 0 {
			p.argument, p.part = h.argument+1, h.part
		}
		if h.part == 0 {
			c.draw(h.argument, set)
		}
	}
}

// draw notes from which constant an argument is taken.
func (c *compiler) draw(argument int, set *syntax.Expr) {
	old, known := c.drawn[argument]
	if _, is := c.constants[set.Name]; set.Kind != syntax.Call || len(set.Args) > 0 || !is || known && old != set.Name {
		c.free[argument] = true
		return
	}
	c.drawn[argument] = set.Name
}
