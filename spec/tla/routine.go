package tla

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// routine is a recursive operator or function. It is compiled once and called: the slots that it
// uses are saved around a call.
type routine struct {
	def      *syntax.Def
	env      *scope
	home     *home
	params   []int
	from, to int // its slots
	run      [2]eval
	state    [2]progress

	known results   // of the calls from outside, if it depends on its arguments only
	last  lastValue `state:"-"` // of a function

	// Operators among the parameters are put in, so there is a routine for each choice of them.
	operators []*binding // nil where a parameter is a value
	others    []*routine
}

// lastValue is what a recursive function has returned last, within one application from outside. A body that names F[i - 1]
// several times would otherwise take exponential time.
type lastValue struct {
	isApplied       bool // such an application is under way
	way             int
	argument, value value.Value
}

// progress says how far a routine is compiled.
type progress uint8

const (
	notBegun progress = iota
	underWay
	finished
)

// deepest is how deep recursion may go.
const deepest = 2000

// routineOf returns the routine that a name stands for; nil if it is something else.
func (c *compiler) routineOf(m meaning) *routine {
	if m.bound != nil {
		return m.bound.routine
	}
	if m.body == nil || m.def == nil || !onDemand(m.def) && !m.def.Module.Recursive[m.def.Name] {
		return nil
	}
	key := cached{def: m.def, home: m.home, init: c.init}
	if c.recursive[key] == nil {
		c.recursive[key] = &routine{def: m.def, home: m.home}
	}
	return c.recursive[key]
}

// onDemand reports whether a function is computed for one argument at a time, because it is
// recursive or its domain is infinite.
func onDemand(d *syntax.Def) bool {
	return d.Function && (mentions(d.Body, d.Name) || slices.ContainsFunc(d.Body.Binds, func(b syntax.Bind) bool {
		return mentions(b.Set, "Nat") || mentions(b.Set, "Int") || mentions(b.Set, "Seq")
	}))
}

// with returns the routine for a call that passes these operators.
func (r *routine) with(operators []*binding) *routine {
	if !slices.ContainsFunc(operators, func(b *binding) bool { return b != nil }) {
		return r
	}
	for _, o := range r.others {
		if slices.Equal(o.operators, operators) {
			return o
		}
	}
	o := &routine{def: r.def, env: r.env, home: r.home, operators: operators}
	for i, b := range operators {
		if b != nil {
			o.env = &scope{o.env, r.def.Params[i], b}
		}
	}
	r.others = append(r.others, o)
	return o
}

// calls compiles the call of a routine. A function that is used without an argument is built
// from all its values.
func (c *compiler) calls(e *syntax.Expr, given []*syntax.Expr, r *routine, env *scope, primed bool) eval {
	if r.def.Function {
		return c.whole(r, primed)
	}
	if len(given) != len(r.def.Params) {
		fail(e, "%s takes %d arguments, and has %d here", e.Name, len(r.def.Params), len(given))
	}
	operators := make([]*binding, len(given))
	var args []eval
	for i, a := range given {
		if operators[i] = c.operator(a, env); operators[i] == nil {
			args = append(args, c.expr(a, env, primed))
		}
	}
	return c.call(r.with(operators), args, primed)
}

// call calls a routine with arguments that are evaluated at once.
func (c *compiler) call(r *routine, args []eval, primed bool) eval {
	way := 0
	if primed {
		way = 1
	}
	growing, judging := c.growing, c.judging
	c.judging = false // actions call the same routine
	c.growing = false // the memory of an invariant cannot be entered twice
	c.within(r.home, func() { c.routine(r, way, primed) })
	c.growing, c.judging = growing, judging
	c.readsAnything()
	isOutside := r.state[way] == finished
	remembers := isOutside && c.outside.hasLog() && c.isPure(r)
	return func(f *frame) value.Value {
		if f.blind > 3 { // nobody knows when this ends
			return value.Unknown
		}
		var few [4]value.Value
		given := few[:0]
		for _, a := range args {
			given = append(given, a(f))
		}
		if remembers && f.why == nil {
			return r.known.evaluate(f, given, func(f *frame) value.Value { return r.apply(f, way, given, isOutside) })
		}
		return r.apply(f, way, given, isOutside)
	}
}

// isPure reports whether the value of a routine depends on nothing but its arguments.
func (c *compiler) isPure(r *routine) bool {
	isClosed := r.env == nil && r.home.with == nil
	return isClosed && c.isConstant(meaning{closure: closure{body: r.def.Body, home: r.home}})
}

// apply is [routine.enter], unless a function has just had that argument.
func (r *routine) apply(f *frame, way int, given []value.Value, isOutside bool) value.Value {
	switch {
	case !r.def.Function:
		return r.enter(f, way, given)
	case isOutside: // the names and variables that it reads may have other values now
		defer func(outer lastValue) { r.last = outer }(r.last)
		r.last = lastValue{isApplied: true}
	case r.last.argument == given[0] && r.last.way == way:
		return r.last.value
	}
	v := r.enter(f, way, given)
	if r.last.isApplied && !v.Partly() {
		r.last = lastValue{true, way, given[0], v}
	}
	return v
}

// enter evaluates the body of a routine.
func (r *routine) enter(f *frame, way int, given []value.Value) value.Value {
	if f.deep++; f.deep > deepest {
		panic(tooMuch{})
	}
	f.spend(1 + (r.to-r.from)/8)
	top := len(f.saved)
	f.saved = append(f.saved, f.local[r.from:r.to]...)
	for i, slot := range r.params {
		if len(given) < len(r.params) { // f[a, b] is f[<<a, b>>]
			f.local[slot] = value.Apply(given[0], value.Int(int64(i+1)))
		} else {
			f.local[slot] = given[i]
		}
	}
	v := r.run[way](f)
	copy(f.local[r.from:r.to], f.saved[top:])
	f.saved = f.saved[:top]
	f.deep--
	return v
}

// routine compiles the body of a routine, unless that has begun already.
func (c *compiler) routine(r *routine, way int, primed bool) {
	if r.state[way] != notBegun {
		return
	}
	r.state[way] = underWay
	first := c.slots
	names := r.def.Params
	body := r.def.Body
	if r.def.Function {
		for _, b := range body.Binds {
			if b.Tuple && len(body.Binds) > 1 {
				fail(body, "a recursive function with a tuple beside other arguments is not supported")
			}
			names = append(names, b.Names...)
		}
		body = body.Args[0]
	}
	if r.operators != nil {
		names = nil
		for i, n := range r.def.Params {
			if r.operators[i] == nil {
				names = append(names, n)
			}
		}
	}
	inner := r.env
	if r.params == nil {
		for range names {
			r.params = append(r.params, c.slot())
		}
		r.from = first
	}
	for i, n := range names {
		inner = &scope{inner, n, &binding{slot: r.params[i]}}
	}
	c.commutes(r)
	r.run[way] = c.expr(body, inner, primed)
	r.to = c.slots
	r.state[way] = finished
}

// whole is a recursive function as a value.
func (c *compiler) whole(r *routine, primed bool) eval {
	var domain eval
	c.within(r.home, func() { domain = c.expr(domainOf(r.def.Body), r.env, primed) })
	slot := c.slot()
	one := c.call(r, []eval{func(f *frame) value.Value { return f.local[slot] }}, primed)
	return func(f *frame) value.Value { return build(f, domain(f), slot, one) }
}

// domainOf returns the domain of [x \in S, y \in T |-> …], which is S \X T.
func domainOf(function *syntax.Expr) *syntax.Expr {
	product := &syntax.Expr{Kind: syntax.Call, Name: `\X`, Place: function.Place}
	for _, b := range function.Binds {
		for i := 0; i < len(b.Names) && (i == 0 || !b.Tuple); i++ {
			product.Args = append(product.Args, b.Set)
		}
	}
	if len(product.Args) == 1 {
		return product.Args[0]
	}
	return product
}

// readsAnything notes a call of code that was compiled elsewhere. No invariant can remember a result that depends on it.
func (c *compiler) readsAnything() {
	c.readsAll()
	for _, p := range c.prefixes {
		p.bad = true
	}
	for _, r := range c.choices {
		r.bad = true
	}
}

// readsAll notes that the current expression may read any variable.
func (c *compiler) readsAll() {
	c.reads(-1)
	for i := range len(c.variables) {
		c.saw(i)
	}
}
