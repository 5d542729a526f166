package tla

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// A RECURSIVE operator may be an action. Unlike a [routine], it does not return to its caller when it reaches its end: it
// calls what follows the call, and may try other ways afterwards. So the slots of the caller are put back for what
// follows, and its own for the other ways.

// recursion is a recursive action, compiled for one call from outside and for the calls within.
type recursion struct {
	of     *routine
	byName []*binding // the arguments that are put in; nil where one is passed as a value
	seek   bool       // see [compiler.action]

	params   []int // the slots of the values
	from, to int   // all its slots
	body     step  // nil if no way leads to the target

	current *activation // nil outside of a call
}

// activation is a call that has not reached its end.
type activation struct {
	caller *activation   // nil for the call from outside
	slots  []value.Value // as the caller has left them
	then   step

	doubts int // how many conditions before the call were unknown, or passed over
	blind  int // how many calls up to this one came after another such condition
}

const (
	mostBlind  = 3 // calls after an unknown condition. Such a recursion may never end
	mostByName = 2 // versions of an operator that get new actions as arguments; later ones get their values
	mostNested = 6 // versions of an operator inside each other; later calls are only conditions
)

// recursiveAction compiles the call of a recursive operator in an action.
func (c *compiler) recursiveAction(e *syntax.Expr, env *scope, r *routine, seek bool, then step) step {
	condition := c.guard(e, env, then)
	if r.def.Function || !seek && !c.isAction(e, env) {
		return condition
	}
	nested := c.versionsOf(r)
	wanted := &recursion{of: r, seek: seek}
	given := c.resolve(e, env).args
	var args []eval
	for _, a := range given {
		b := c.byName(a, env, nested < mostByName)
		wanted.byName = append(wanted.byName, b)
		if b == nil {
			args = append(args, c.expr(a, env, c.init))
		}
	}

	if i := slices.IndexFunc(c.recursions, wanted.isLike); i >= 0 {
		if seek {
			c.sites++ // in there, no argument of the line shows what a quantifier around this call binds
		}
		return c.recursions[i].call(e, args, then)
	}
	if nested == mostNested {
		return condition
	}
	variables := c.assignedIn(func() { c.compileRecursion(wanted) })
	run := wanted.call(e, args, then)
	switch {
	case wanted.body == nil:
		return nil
	case seek:
		return run
	case len(variables) == 0:
		return condition
	case len(args) < len(given): // a condition would only get the values of the arguments
		return run
	}
	return unlessAssigned(variables, run, condition)
}

// versionsOf returns how many versions of an operator are being compiled.
func (c *compiler) versionsOf(r *routine) (n int) {
	for _, outer := range c.recursions {
		if outer.of == r {
			n++
		}
	}
	return n
}

// byName returns the binding of an argument that is more than a value: an operator, an action or a variable. It returns
// nil for any other. Without mayBeNew, an action or a variable only counts if it is a parameter that is passed on.
func (c *compiler) byName(a *syntax.Expr, env *scope, mayBeNew bool) *binding {
	if b := c.operator(a, env); b != nil {
		return b
	}
	_, isVariable := c.isVariable(a, env)
	switch m := c.resolve(a, env); {
	case !isVariable && !c.isAction(a, env):
		return nil
	case m.bound != nil && m.body != nil && len(m.args) == 0:
		return m.bound
	case mayBeNew:
		return &binding{slot: -1, closure: closure{a, env, c.home}}
	}
	return nil
}

func (r *recursion) isLike(other *recursion) bool {
	return r.of == other.of && r.seek == other.seek && slices.Equal(r.byName, other.byName)
}

// compileRecursion binds the parameters, and compiles the body.
func (c *compiler) compileRecursion(r *recursion) {
	r.from = c.slots
	inner := r.of.env
	for i, b := range r.byName {
		if b == nil {
			b = c.byValue()
			r.params = append(r.params, b.memo)
		}
		inner = &scope{inner, r.of.def.Params[i], b}
	}
	c.recursions = append(c.recursions, r)
	c.within(r.of.home, func() { r.body = c.action(r.of.def.Body, inner, r.seek, r.end) })
	c.recursions = c.recursions[:len(c.recursions)-1]
	r.to = c.slots
}

// byValue returns the binding of a parameter that gets a value. TLC forbids a prime on it; here that gives an unknown value.
func (c *compiler) byValue() *binding {
	slot := c.slot()
	unknown := closure{body: &syntax.Expr{Kind: syntax.Literal, Value: value.Unknown}, home: c.home}
	read := func(f *frame) value.Value { return f.local[slot] }
	return &binding{slot: -1, memo: slot, value: read, from: &origin{closure: unknown, primed: c.init}}
}

// call returns the step that runs the body with these values.
func (r *recursion) call(e *syntax.Expr, args []eval, then step) step {
	return func(f *frame) {
		if r.body == nil || f.probe != nil && f.probe.passed {
			return
		}
		a := &activation{caller: r.current, then: then, doubts: f.assumed + f.forced}
		if a.caller != nil {
			a.blind = a.caller.blind
			if a.doubts > a.caller.doubts {
				a.blind++
			}
		}
		if a.blind > mostBlind {
			f.goOn(value.Maybe, e, then)
			return
		}
		given := make([]value.Value, len(args))
		for i, arg := range args {
			given[i] = arg(f)
		}
		r.enter(f, a, given)
	}
}

func (r *recursion) enter(f *frame, a *activation, given []value.Value) {
	if f.deep >= deepest {
		panic(tooMuch{})
	}
	f.spend(1 + (r.to-r.from)/8)
	a.slots = slices.Clone(f.local[r.from:r.to])
	defer func() { // a probe or ENABLED may end the call early, and go on in the caller
		r.current = a.caller
		copy(f.local[r.from:r.to], a.slots)
	}()
	for i, slot := range r.params {
		f.local[slot] = given[i]
	}
	r.current = a
	f.deep++
	r.body(f)
	f.deep--
}

// end follows the body. It goes on after the call, with the slots of the caller.
func (r *recursion) end(f *frame) {
	f.spend(1 + (r.to-r.from)/8)
	a, top := r.current, len(f.saved)
	f.saved = append(f.saved, f.local[r.from:r.to]...)
	copy(f.local[r.from:r.to], a.slots)
	r.current = a.caller
	f.deep--

	a.then(f)

	f.deep++
	r.current = a
	copy(f.local[r.from:r.to], f.saved[top:])
	f.saved = f.saved[:top]
}
