package tla

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// CHOOSE picks one of the values that a condition allows, always the same one of the same values.
// Nobody knows which: a system may have picked another one than we would. So a step is tried with
// every pick, and a condition is false only if it is false for all of them.

// picked is one choice that was made.
type picked struct {
	from []value.Value
	at   int // which one was taken
}

// choosing replaces trying every pick. With first, CHOOSE takes the first value, which is one of the things that it
// may do. Otherwise it yields what all values have in common, which stands for all picks at once.
type choosing struct {
	first     bool
	hadOthers bool // some CHOOSE had more values than the first
	mayDiffer bool // and TLC's first may be another one: it has our order only for numbers and sets of numbers
}

func (c *choosing) takesFirst() bool { return c != nil && c.first }

// skipOthers notes that a first value was taken, although there may be more.
func (c *choosing) skipOthers(first value.Value) {
	if first.IsSet() {
		first = cmp.Or(value.Example(first), value.Int(0))
	}
	c.hadOthers, c.mayDiffer = true, c.mayDiffer || first.Kind() != value.KindInt
}

// mostCandidates is how many values CHOOSE looks at to learn whether its first is the only one.
const mostCandidates = 50_000

// mostPicks is how many combinations are tried.
const mostPicks = 200

// take returns the value that is picked from these.
func (f *frame) take(from []value.Value) value.Value {
	if f.choosing.takesFirst() {
		f.choosing.skipOthers(from[0])
		return from[0]
	}
	f.picks++
	if f.choosing != nil {
		common := from[0]
		for _, v := range from[1:] {
			common = value.Join(common, v)
		}
		return common
	}
	f.spend(len(f.picked) / 8)
	for _, p := range f.picked {
		if slices.EqualFunc(p.from, from, value.Identical) {
			return from[p.at]
		}
	}
	f.picked = append(f.picked, picked{from: append([]value.Value(nil), from...)})
	return from[0]
}

// everyPick runs something with every combination of what CHOOSE may pick, until it returns false.
func (f *frame) everyPick(run func() bool) {
	f.picked = f.picked[:0]
	for n := 1; run(); n++ {
		last := len(f.picked) - 1
		for ; last >= 0 && f.picked[last].at+1 == len(f.picked[last].from); last-- {
		}
		if last < 0 {
			return
		}
		if n == mostPicks {
			panic(tooMuch{})
		}
		f.picked = f.picked[:last+1]
		f.picked[last].at++
	}
}

// choose is CHOOSE x \in S : P.
func (c *compiler) choose(e *syntax.Expr, env *scope, primed bool) eval {
	b := e.Binds[0]
	if b.Set == nil {
		return c.fresh(e, env, primed)
	}
	if x, ok := c.extreme(e, env, primed); ok {
		return x
	}
	run, names := c.ranges(e.Binds, env, primed)
	body := c.expr(e.Args[0], names, primed)
	slots := boundSlots(names, env)
	first := c.exact || c.anyOrder[e]
	isLazy, set := false, run.set // a lazy set may be too large to go through
	run.set = func(f *frame) value.Value {
		s := set(f)
		isLazy = s.Kind() == value.KindLazy && !value.Listable(s, mostCandidates)
		return s
	}
	return func(f *frame) value.Value {
		var few [8]value.Value
		found := few[:0]
		unsure, isCut, further := false, false, 0
		if !run.each(f, func() bool {
			if len(found) > 0 && isLazy {
				if further++; further > mostCandidates || f.choosing.takesFirst() && further > mostPicks {
					isCut = true
					return false
				}
			}
			switch body(f).Truth() {
			case value.Maybe:
				unsure = true
			case value.Yes:
				v := f.local[slots[0]]
				if b.Tuple {
					items := make([]value.Value, len(slots))
					for i, s := range slots {
						items[i] = f.local[s]
					}
					v = value.Tuple(items...)
				}
				found = append(found, v)
				return !first && (len(found) < 2 || !f.choosing.takesFirst())
			}
			return !unsure
		}) || unsure || len(found) == 0 {
			return value.Unknown
		}
		switch {
		case isCut && !f.choosing.takesFirst():
			panic(tooMuch{})
		case len(found) == 1 && !isCut:
			return found[0]
		}
		return f.take(found)
	}
}

// anyOrder is SetToSeq: the members of a set in any order.
func anyOrder(set eval) eval {
	return func(f *frame) value.Value {
		s := f.built(set(f))
		members, listed := value.Contents(s)
		switch {
		case !listed || !s.IsSet():
			return value.Unknown
		case len(members) < 2:
			return value.Tuple(members...)
		case f.choosing.takesFirst():
			f.choosing.skipOthers(members[0])
			return value.Tuple(members...)
		}
		orders, listed := value.Contents(value.Orders(s))
		if !listed || f.choosing != nil {
			f.picks++
			return value.Tuple(slices.Repeat([]value.Value{value.Unknown}, len(members))...)
		}
		f.spend(len(orders))
		return f.take(orders)
	}
}

// fresh is CHOOSE v : v \notin S, a value like no other. A log may write anything for it that is
// not in S.
func (c *compiler) fresh(e *syntax.Expr, env *scope, primed bool) eval {
	name := "CHOOSE"
	for _, d := range c.module.Defs {
		if d.Body == e {
			name = d.Name
		}
	}
	if p := e.Args[0]; p.Kind == syntax.Call && p.Name == `\notin` && p.Args[0].Name == e.Binds[0].Names[0] {
		if set, fixed := c.compile(p.Args[1], env, primed); fixed {
			return func(f *frame) value.Value { return value.Fresh(name, e.Place.String(), set(f)) }
		}
	}
	return constant(value.Unknown)
}

// extreme recognises CHOOSE x \in S : \A y \in S : x >= y, the largest of a set.
func (c *compiler) extreme(e *syntax.Expr, env *scope, primed bool) (eval, bool) {
	all := e.Args[0]
	if all.Kind != syntax.All || len(all.Binds) != 1 || len(all.Binds[0].Names) != 1 || all.Binds[0].Tuple || e.Binds[0].Tuple {
		return nil, false
	}
	by := all.Args[0]
	is := func(x *syntax.Expr, name string) bool {
		return x.Kind == syntax.Call && len(x.Args) == 0 && x.Name == name
	}
	x, y := e.Binds[0].Names[0], all.Binds[0].Names[0]
	if all.Binds[0].Set.Text() != e.Binds[0].Set.Text() || x == y || by.Kind != syntax.Call || by.Name != ">=" && by.Name != "<=" ||
		!is(by.Args[0], x) || !is(by.Args[1], y) || mentions(all.Binds[0].Set, x) {
		return nil, false
	}
	return c.extremeOf(e.Binds[0].Set, env, primed, by.Name == ">="), true
}

// extremeOf compiles the greatest or the least member of a set. It does not build {a, b}.
func (c *compiler) extremeOf(e *syntax.Expr, env *scope, primed, greatest bool) (x eval) {
	written := closure{e, env, c.home}
	if b := c.resolve(e, env).bound; b != nil && b.from != nil && b.from.primed == primed {
		written = b.from.closure
	}
	if written.body.Kind != syntax.Set || len(written.body.Args) != 2 {
		set := c.expr(e, env, primed)
		return func(f *frame) value.Value { return value.Extreme(f.built(set(f)), greatest) }
	}
	op := "min of"
	if greatest {
		op = "max of"
	}
	c.within(written.home, func() {
		both := c.all(written.body.Args, written.env, primed)
		x = applied2(op, both[0], both[1])
	})
	return x
}
