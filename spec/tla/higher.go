package tla

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// arity returns how many arguments a built-in operator takes; 0 if there is none of that name.
func (c *compiler) arity(name string) int {
	switch {
	case unary[name] != nil:
		return 1
	case binary[name] != nil:
		return 2
	}
	if d := c.commonDef(name); d != nil {
		return len(d.Params)
	}
	return 0
}

// passed is an operator that another one was given.
type passed struct {
	slots []int
	run   eval
}

func (o *passed) call(f *frame, args ...value.Value) value.Value {
	f.spend(1)
	for i, a := range args {
		f.local[o.slots[i]] = a
	}
	return o.run(f)
}

// passed compiles an argument that is an operator.
func (c *compiler) passed(e *syntax.Expr, env *scope, primed bool, params int) *passed {
	b, _ := c.argument(e, env, primed)
	if b.body == nil || len(b.params) != params {
		fail(e, "an operator with %d arguments is needed here", params)
	}
	o, inner := &passed{}, b.env
	for _, p := range b.params {
		s := c.slot()
		o.slots = append(o.slots, s)
		inner = &scope{inner, p, &binding{slot: s}}
	}
	c.within(b.home, func() { o.run = c.expr(b.body, inner, primed) })
	return o
}

// folds are operators that go through a collection. Some pass the element first and some the
// result so far.
var folds = map[string]struct {
	base, over   int // which arguments these are
	elementFirst bool
	backwards    bool
	unordered    bool // the specification leaves the order open
}{
	"FoldSet":      {base: 1, over: 2, elementFirst: true, unordered: true},
	"FoldSeq":      {base: 1, over: 2, elementFirst: true, unordered: true},
	"FoldFunction": {base: 1, over: 2, elementFirst: true, unordered: true},
	"FoldLeft":     {base: 1, over: 2},
	"FoldRight":    {base: 2, over: 1, elementFirst: true, backwards: true},
	"FoldBag":      {base: 1, over: 2},
}

// higher compiles the operators that take operators.
func (c *compiler) higher(e *syntax.Expr, env *scope, primed bool) (eval, bool) {
	switch n := len(e.Args); {
	case n == 3 && folds[e.Name].over > 0:
		return c.fold(e, env, primed), true
	case e.Name == "SelectSeq" && n == 2:
		s, keep := c.expr(e.Args[0], env, primed), c.passed(e.Args[1], env, primed, 1)
		return func(f *frame) value.Value { return selected(f, s(f), keep) }, true
	case e.Name == "CausalOrder" && n == 4:
		log, clock := c.expr(e.Args[0], env, primed), c.passed(e.Args[1], env, primed, 1)
		return func(f *frame) value.Value { return causalOrder(f, log(f), clock) }, true
	case e.Name == "SortSeq" && n == 2:
		s, before := c.expr(e.Args[0], env, primed), c.passed(e.Args[1], env, primed, 2)
		return func(f *frame) value.Value { return sortedBy(f, s(f), before) }, true
	case (e.Name == "SelectInSubSeq" || e.Name == "SelectLastInSubSeq") && n == 4:
		runs := c.all(e.Args[:3], env, primed)
		is := c.passed(e.Args[3], env, primed, 1)
		last := e.Name == "SelectLastInSubSeq"
		return func(f *frame) value.Value { return index(f, runs[0](f), runs[1](f), runs[2](f), is, last) }, true
	case (e.Name == "SelectInSeq" || e.Name == "SelectLastInSeq") && n == 2:
		s, is := c.expr(e.Args[0], env, primed), c.passed(e.Args[1], env, primed, 1)
		last := e.Name == "SelectLastInSeq"
		return func(f *frame) value.Value {
			v := s(f)
			return index(f, v, value.Int(1), value.Len(v), is, last)
		}, true
	}
	return nil, false
}

func (c *compiler) fold(e *syntax.Expr, env *scope, primed bool) eval {
	how := folds[e.Name]
	op := c.passed(e.Args[0], env, primed, 2)
	base, over := c.expr(e.Args[how.base], env, primed), c.operand(e, how.over, env, primed)
	contents := value.Contents
	if e.Name == "FoldBag" {
		contents = value.InBag
	}
	unordered := how.unordered && !c.exact
	if c.outside.hasLog() && e.Name == "FoldSeq" { // a trace specification is written for TLC, which goes from left to right
		unordered = false
	}
	through := func(f *frame, r value.Value, items []value.Value, backwards bool) value.Value {
		for i, x := range items {
			if backwards {
				x = items[len(items)-1-i]
			}
			if how.elementFirst {
				r = op.call(f, x, r)
			} else {
				r = op.call(f, r, x)
			}
		}
		return r
	}
	return func(f *frame) value.Value {
		start := base(f)
		items, ok := contents(over(f))
		if !ok {
			return value.Unknown
		}
		r := through(f, start, items, how.backwards)
		// If the order matters, the system may have used another one than we do.
		if !unordered || value.Identical(r, through(f, start, items, true)) {
			return r
		}
		if f.choosing.takesFirst() {
			f.choosing.hadOthers = true
			return r
		}
		return value.Unknown
	}
}

// selected is SelectSeq(s, keep).
func selected(f *frame, s value.Value, keep *passed) value.Value {
	items, ok := value.Elements(s)
	if !ok {
		return value.Unknown
	}
	var kept []value.Value
	for _, v := range items {
		switch keep.call(f, v).Truth() {
		case value.Yes:
			kept = append(kept, v)
		case value.Maybe:
			return value.Unknown
		}
	}
	return value.Tuple(kept...)
}

// sortedBy is SortSeq(s, before).
func sortedBy(f *frame, s value.Value, before *passed) value.Value {
	items, ok := value.Elements(s)
	if !ok {
		return value.Unknown
	}
	items = slices.Clone(items)
	for i := range items {
		for j := i; j > 0; j-- {
			t := before.call(f, items[j], items[j-1]).Truth()
			if t == value.Maybe {
				return value.Unknown
			} else if t == value.No {
				break
			}
			items[j], items[j-1] = items[j-1], items[j]
		}
	}
	return value.Tuple(items...)
}

// causalOrder sorts a log by its vector clocks. The sum of a clock is greater than that of every clock before it.
func causalOrder(f *frame, log value.Value, clock *passed) value.Value {
	lines, ok := value.Elements(log)
	if !ok {
		return value.Unknown
	}
	sums := make(map[value.Value]int64, len(lines))
	for _, line := range lines {
		counters, ok := value.Contents(clock.call(f, line))
		for i := 0; ok && i < len(counters); i++ {
			var n int64
			n, ok = counters[i].AsInt()
			sums[line] += n
		}
		if !ok {
			return value.Unknown
		}
	}
	return value.Tuple(slices.SortedStableFunc(slices.Values(lines), func(a, b value.Value) int { return cmp.Compare(sums[a], sums[b]) })...)
}

// index returns where the first or the last element is, between two others, for which a
// condition holds; 0 if there is none.
func index(f *frame, s, a, b value.Value, is *passed, last bool) value.Value {
	from, ok := a.AsInt()
	to, ok2 := b.AsInt()
	if !ok || !ok2 {
		return value.Unknown
	}
	for i := from; i <= to; i++ {
		at := i
		if last {
			at = from + to - i
		}
		switch is.call(f, value.Apply(s, value.Int(at))).Truth() {
		case value.Yes:
			return value.Int(at)
		case value.Maybe:
			return value.Unknown
		}
	}
	return value.Int(0)
}
