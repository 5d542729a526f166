package tla

import (
	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// ranged is one name of a quantifier with its set, followed by the other names.
type ranged struct {
	set   eval
	slots []int // several for a tuple
	tuple bool
	next  *ranged
	loop  loop // only that of the last name has hoisted parts
}

// ranges compiles the sets of a quantifier, and binds its names.
func (c *compiler) ranges(binds []syntax.Bind, env *scope, primed bool) (first *ranged, names *scope) {
	link := &first
	for _, b := range binds {
		set := c.expr(b.Set, env, primed)
		var r *ranged
		for _, n := range b.Names {
			if r == nil || !b.Tuple {
				r = &ranged{set: set, tuple: b.Tuple}
				*link, link = r, &r.next
			}
			env = &scope{env, n, &binding{slot: c.slot()}}
			r.slots = append(r.slots, env.slot)
			r.loop.slot = r.slots[0]
		}
	}
	return first, env
}

// innermost returns the loop over the last name.
func (r *ranged) innermost() *loop {
	if r.next != nil {
		return r.next.innermost()
	}
	return &r.loop
}

// each calls do for every choice of the names until it returns false. It returns false itself if
// there may be choices that it does not know.
func (r *ranged) each(f *frame, do func() bool) bool {
	all, _ := r.from(f, do)
	return all
}

func (r *ranged) from(f *frame, do func() bool) (all, on bool) {
	if r == nil {
		return true, do()
	}
	all, on = true, true
	set := r.set(f)
	r.loop.begin(f)
	known := value.Each(set, func(v value.Value) bool {
		f.visit(set, v)
		f.local[r.slots[0]] = v
		for i := 0; r.tuple && i < len(r.slots); i++ {
			f.local[r.slots[i]] = value.Apply(v, value.Int(int64(i+1)))
		}
		more, next := r.next.from(f, do)
		all, on = all && more, next
		return on
	})
	return all && known, on
}

// boundSlots returns the slots of the names that were bound since outer, the first one first.
func boundSlots(names, outer *scope) (slots []int) {
	for e := names; e != outer; e = e.up {
		slots = append([]int{e.slot}, slots...)
	}
	return slots
}

// quantifier is \A or \E as a condition.
func (c *compiler) quantifier(e *syntax.Expr, env *scope, primed bool) eval {
	if e.Kind == syntax.All && !primed {
		if x := c.remembered(e, env); x != nil {
			return x
		}
	}
	run, names := c.ranges(e.Binds, env, primed)
	compile := func() eval { return c.body(run.innermost(), e.Args[0], names, primed) }
	var body eval
	if e.Kind == syntax.All && !primed {
		body = c.changed(boundSlots(names, env), compile)
	} else {
		body = compile()
	}
	switch {
	case e.Kind == syntax.Exists:
		return quantified(run, body, value.Yes)
	case primed:
		return quantified(run, body, value.No)
	}
	return c.pairwise(e, env, quantified(run, body, value.No))
}

// quantified evaluates a body for all choices of the names, until one gives the answer that decides for all.
//
//go:noinline
func quantified(run *ranged, body eval, decides value.Truth) eval {
	return func(f *frame) value.Value {
		answer := decides.Not()
		if !run.each(f, func() bool {
			switch t := body(f).Truth(); t {
			case decides:
				answer = decides
				return false
			case value.Maybe:
				answer = value.Maybe
			}
			return true
		}) && answer != decides {
			return value.Unknown
		}
		return answer.Value()
	}
}

// filter is {x \in S : P}.
func (c *compiler) filter(e *syntax.Expr, env *scope, primed bool) eval {
	b := e.Binds[0]
	if len(e.Binds) > 1 || len(b.Names) > 1 && !b.Tuple {
		fail(e, "a filter has one set only")
	}
	if !primed {
		if x := c.remembered(e, env); x != nil {
			return x
		}
	}
	set := c.expr(b.Set, env, primed)
	slots := make([]int, len(b.Names))
	names := env
	var swept *sweep
	if !b.Tuple && b.Set.Kind == syntax.Call && b.Set.Name == ".." {
		swept = &sweep{until: c.slot()}
	}
	for i, n := range b.Names {
		slots[i] = c.slot()
		names = &scope{names, n, &binding{slot: slots[i], sweep: swept}}
	}
	l := &loop{slot: slots[0]}
	body := c.body(l, e.Args[0], names, primed)
	return func(f *frame) value.Value {
		s := set(f)
		l.begin(f)
		if swept != nil && !swept.spoiled {
			return swept.filter(f, s, slots[0], body)
		}
		return value.Filter(s, func(v value.Value) value.Truth {
			f.visit(s, v)
			f.local[slots[0]] = v
			if b.Tuple {
				for i, s := range slots {
					f.local[s] = value.Apply(v, value.Int(int64(i+1)))
				}
			}
			return body(f).Truth()
		})
	}
}

// mapping is {e : x \in S}.
func (c *compiler) mapping(e *syntax.Expr, env *scope, primed bool) eval {
	run, names := c.ranges(e.Binds, env, primed)
	body := c.body(run.innermost(), e.Args[0], names, primed)
	return func(f *frame) value.Value {
		var items []value.Value
		if !run.each(f, func() bool { items = append(items, f.built(body(f))); return true }) {
			return value.Open(items...)
		}
		return value.SetOf(items...)
	}
}
