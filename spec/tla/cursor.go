package tla

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// A trace specification does not declare where it is in its log. Nearly all of them index the log by a variable, as in
// Log[l], or by TLCGet("level"). This file finds that place.

// byLevel stands for TLCGet("level") in the place of a variable.
const byLevel = -1

// cursor is an expression Sequence[variable + offset], where the sequence is the same in every state.
type cursor struct {
	variable, offset int
	sequence         eval
	fromLog          bool // the sequence is computed from the log

	items []value.Value // of the sequence, once it is evaluated
}

// position returns the index that the cursor has in a state, from 1.
func (r *cursor) position(values []value.Value, level int) (index int, known bool) {
	if r.variable == byLevel {
		return level + r.offset, true
	}
	n, known := values[r.variable].AsInt()
	return int(n) + r.offset, known
}

// noteCursor looks at an application while Next is compiled.
func (c *compiler) noteCursor(e *syntax.Expr, env *scope, primed bool) {
	r, ok := c.index(closure{e.Args[1], env, c.home}, primed)
	if !ok {
		return
	}
	cursors, lowest := c.cursors, c.lowest
	c.cursors = nil
	var fixed bool
	r.sequence, fixed = c.compile(e.Args[0], env, false)
	c.cursors, c.lowest = cursors, lowest
	if fixed {
		r.fromLog = c.finds(c.readingLog(), e.Args[0], env)
		*cursors = append(*cursors, r)
	}
}

// readingLog returns the search for the call that reads the log.
func (c *compiler) readingLog() *search {
	return newSearch(func(e *syntax.Expr, _ meaning) value.Truth { return value.Is(c.outside.logCalls[e]).Or(value.Maybe) })
}

// index reads an index as a variable or the level, plus a number. In the next state it is one more.
func (c *compiler) index(at closure, primed bool) (r cursor, ok bool) {
	c.within(at.home, func() {
		c.grow(at.body)
		x, m := c.unfold(at.body, at.env)
		e := x.body
		inner := func(e *syntax.Expr) closure { return closure{e, x.env, x.home} }
		switch {
		case m.variable >= 0:
			r, ok = cursor{variable: m.variable}, true
		case e.Name == "TLCGet" && len(e.Args) == 1 && e.Args[0].Text() == `"level"`:
			r, ok = cursor{variable: byLevel}, true
		case m.bound != nil && m.bound.from != nil:
			r, ok = c.index(m.bound.from.closure, primed)
			return
		case e.Kind == syntax.Prime:
			r, ok = c.index(inner(e.Args[0]), true)
			return
		case (e.Name == "+" || e.Name == "-") && len(e.Args) == 2 && e.Args[1].Kind == syntax.Literal:
			n, _ := e.Args[1].Value.AsInt()
			if e.Name == "-" {
				n = -n
			}
			r, ok = c.index(inner(e.Args[0]), primed)
			r.offset += int(n)
			return
		}
		if primed {
			r.offset++
		}
	})
	return r, ok
}

// chooseCursor returns the cursor that points to the next line; nil if there is none. Others look ahead or back.
func (c *Checker) chooseCursor(all []cursor) *cursor {
	var usable []cursor
	for _, r := range all {
		c.aside(func() { r.items, _ = value.Elements(r.sequence(&c.frame)) })
		index, known := r.position(c.states[0].values, 1)
		if r.fromLog && known && index >= 1 {
			usable = append(usable, r)
		}
	}
	if len(usable) == 0 {
		return nil
	}
	distance := func(r cursor) int { return max(2*r.offset, -2*r.offset+1) } // 0, then 1, then -1
	best := slices.MinFunc(usable, func(a, b cursor) int {
		if len(a.items) != len(b.items) {
			return len(b.items) - len(a.items)
		}
		return distance(a) - distance(b)
	})
	return &best
}

// advancingSearch returns the search for an assignment that moves a cursor.
func (c *compiler) advancingSearch(r *cursor) *search {
	return newSearch(func(e *syntax.Expr, _ meaning) value.Truth {
		if c.assigned(e, nil) != r.variable {
			return value.Maybe
		}
		same, _ := c.isVariable(e.Args[1], nil)
		return value.Is(same != r.variable)
	})
}

// findLogCalls returns the calls of ndJsonDeserialize that read the log, among all that some formulas use. A
// specification may also read its settings in this way, but it indexes only the log by a variable.
func (c *compiler) findLogCalls(formulas []string) map[*syntax.Expr]bool {
	callsIn := func(e *syntax.Expr) (calls []*syntax.Expr) {
		c.finds(newSearch(func(x *syntax.Expr, _ meaning) value.Truth {
			if x.Kind == syntax.Call && x.Name == "ndJsonDeserialize" {
				calls = append(calls, x)
			}
			return value.Maybe
		}), e, nil)
		return calls
	}
	all, indexed := make(map[*syntax.Expr]bool), make(map[*syntax.Expr]bool)
	s := newSearch(func(e *syntax.Expr, _ meaning) value.Truth {
		if e.Kind == syntax.Call && e.Name == "ndJsonDeserialize" {
			all[e] = true
		}
		if e.Kind == syntax.Apply && c.finds(c.changing, e.Args[1], nil) && !c.finds(c.changing, e.Args[0], nil) {
			if _, isCursor := c.index(closure{e.Args[1], nil, c.home}, false); isCursor {
				for _, call := range callsIn(e.Args[0]) {
					indexed[call] = true
				}
			}
		}
		return value.Maybe
	})
	for _, name := range formulas {
		c.finds(s, named(name), nil)
	}
	if len(indexed) > 0 {
		return indexed
	}
	return all
}
