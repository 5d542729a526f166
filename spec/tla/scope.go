package tla

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// scope are the names that are bound around an expression, the nearest first.
type scope struct {
	up   *scope
	name string
	*binding
}

// binding is what a name stands for.
type binding struct {
	slot int // where its value is; -1 if it is none of the following

	// An argument or a LET, evaluated when it is first needed and remembered in a slot. Without
	// one it always has the same value.
	value eval
	memo  int
	from  *origin

	primed func() eval `state:"-"` // compiles the parameter of a [subroutine] under a prime; nil for any other name

	// An operator, or an action that was passed as an argument. It is compiled where it is used.
	closure
	params    []string
	withPrime *primedArgument `state:"-"` // nil for an operator or a variable

	instance *syntax.Def // an INSTANCE in LET
	routine  *routine    // a recursive operator in LET
	sweep    *sweep      // the name runs through an interval
}

// origin is the expression that an argument was written as.
type origin struct {
	closure
	primed bool // its value is that after the step
}

func (e *scope) find(name string) *binding {
	for ; e != nil; e = e.up {
		if e.name == name {
			return e.binding
		}
	}
	return nil
}

// bound compiles a name that is bound around the expression.
func (c *compiler) bound(b *binding, primed bool) eval {
	switch {
	case b.slot < 0 && primed && b.from != nil && !b.from.primed: // P(x) == x' = x + 1
		var x eval
		c.within(b.from.home, func() { x = c.expr(b.from.body, b.from.env, true) })
		return x
	case b.slot < 0:
		if b.memo >= 0 {
			c.reads(b.memo)
			c.sawSlot(b.memo, true)
		}
		if primed && b.primed != nil {
			return b.primed()
		}
		return b.value
	}
	b.sweep.spoil()
	slot := b.slot
	c.reads(slot)
	c.sawSlot(slot, false)
	return func(f *frame) value.Value { return f.local[slot] }
}

// slotOf returns the slot of an expression that is only a bound name.
func (c *compiler) slotOf(e *syntax.Expr, env *scope) (slot int, ok bool) {
	if b := c.resolve(e, env).bound; b != nil && b.slot >= 0 {
		return b.slot, true
	}
	return -1, false
}

// expand binds the parameters of an operator and calls compile in the operator's module. The
// returned slots must be cleared whenever the operator is entered.
func (c *compiler) expand(e *syntax.Expr, m meaning, env *scope, primed bool, compile func(inner *scope)) (clear []int) {
	if len(m.params) != len(m.args) {
		fail(e, "%s takes %d arguments, and has %d here", e.Name, len(m.params), len(m.args))
	}
	c.grow(e)
	inner := m.env
	for i, p := range m.params {
		b, slot := c.argument(m.args[i], env, primed)
		if slot >= 0 {
			clear = append(clear, slot)
		}
		inner = &scope{inner, p, b}
	}
	c.within(m.home, func() { compile(inner) })
	return clear
}

// argument binds an argument or the value of a LET. It is evaluated when it is first needed, and
// remembered in a slot; -1 if it needs none.
func (c *compiler) argument(e *syntax.Expr, env *scope, primed bool) (*binding, int) {
	if b := c.operator(e, env); b != nil {
		return b, -1
	}
	if m := c.resolve(e, env); m.bound != nil && len(m.args) == 0 {
		return m.bound, -1
	}
	if _, isVariable := c.isVariable(e, env); isVariable {
		return &binding{slot: -1, closure: closure{e, env, c.home}}, -1
	}
	if c.isAction(e, env) { // an action, or a value after the step
		a := &primedArgument{slot: c.slot(), code: make(map[context]eval)}
		return &binding{slot: -1, closure: closure{e, env, c.home}, withPrime: a}, a.slot
	}
	x, fixed := c.compile(e, env, primed)
	if fixed {
		return &binding{slot: -1, memo: -1, value: x, from: &origin{closure{e, env, c.home}, true}}, -1
	}
	slot := c.slot()
	return &binding{slot: -1, memo: slot, from: &origin{closure{e, env, c.home}, primed}, value: func(f *frame) value.Value {
		v := f.local[slot]
		if v.None() || f.why != nil { // reasons want to know what is read
			f.spend(1) // each use of it, so nested operators take long
			v = x(f)
			f.local[slot] = v
		}
		return v
	}}, slot
}

// operator returns the operator that an argument is: a LAMBDA or a bare name. It is nil for a value.
func (c *compiler) operator(e *syntax.Expr, env *scope) *binding {
	if e.Kind == syntax.Lambda {
		return &binding{slot: -1, closure: closure{e.Args[0], env, c.home}, params: e.Names}
	}
	m := c.resolve(e, env)
	n := len(m.params)
	if m.def == nil && m.bound == nil && m.home != nil {
		n = c.arity(e.Name)
	}
	switch {
	case n == 0 || len(m.args) > 0:
		return nil
	case m.bound != nil && m.body != nil:
		return m.bound
	}
	call := *e
	b := &binding{slot: -1, closure: closure{&call, env, c.home}}
	for i := range n {
		b.params = append(b.params, fmt.Sprint("argument ", i+1))
		call.Args = append(slices.Clip(call.Args), named(b.params[i]))
	}
	return b
}

// clearing forgets arguments of an earlier call before the code runs.
func clearing(slots []int, x eval) eval {
	if len(slots) == 0 {
		return x
	}
	return func(f *frame) value.Value {
		for _, s := range slots {
			f.local[s] = value.Value{}
		}
		return x(f)
	}
}

// lets binds the definitions of a LET.
func (c *compiler) lets(e *syntax.Expr, env *scope, primed bool) (_ *scope, clear []int) {
	for _, d := range e.Defs {
		b := &binding{slot: -1, closure: closure{d.Body, env, c.home}, params: d.Params}
		switch {
		case d.Instance != nil:
			b.instance = d
		case onDemand(d), slices.Contains(e.Names, d.Name):
			b = &binding{slot: -1, params: d.Params, routine: &routine{def: d, home: c.home}}
			b.routine.env = &scope{env, d.Name, b}
		case len(d.Params) == 0:
			var slot int
			if b, slot = c.argument(d.Body, env, primed); slot >= 0 {
				clear = append(clear, slot)
			}
		}
		env = &scope{env, d.Name, b}
	}
	for s, n := env, len(e.Defs); n > 0; s, n = s.up, n-1 { // recursive operators may call later ones
		if s.routine != nil && slices.Contains(e.Names, s.name) {
			s.routine.env = env
		}
	}
	return env, clear
}
