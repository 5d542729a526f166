package tla

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// An inlined operator is the fastest, and shows the compiler what it reads. But layers of operators multiply the code.
// So once a formula has grown large, each large operator in it is compiled once, and called.

// Sizes of compiled code; see [compiler.grow]. Tests lower them.
var (
	largeFormula = 50_000
	largeBody    = 100
)

// sharing is what the compiler needs to compile a body only once.
type sharing struct {
	sizes       map[*syntax.Expr]int      // of each body, where it came out largest
	subroutines map[context][]*subroutine // of the present formula
	takesSteps  *search                   // finds the operators that evaluate an action within an expression
}

// context is a body with all else on which its code depends.
type context struct {
	closure
	usage
	init, judging, typing, nextIsKnown bool
	explains, inCondition              bool
}

// usage says how a caller wants a body compiled.
type usage struct{ primed, asAction, seek bool }

func (c *compiler) contextOf(x closure, u usage) context {
	explains := c.explaining != nil
	return context{x, u, c.init, c.judging, c.typing, c.nextIsKnown, explains, explains && c.explaining.inCondition}
}

// subroutine is an operator that is compiled for many calls. Unlike a [routine], it evaluates an argument only if it needs it,
// so a call means the same as the inlined body.
type subroutine struct {
	byName   []*binding // the arguments that are compiled into it; nil where the caller evaluates one
	isPrimed []bool     // the body needs this argument after the step too
	from, to int        // its slots

	value            eval  // nil for an action
	action           step  // nil if no way leads to the target
	assigns, entries []int // what the action adds to those of the compiler

	caller   *callSite // the latest
	isActive bool
}

// callSite is the code that a caller lends to a subroutine.
type callSite struct {
	args, primedArgs []eval
	then             step // what follows an action
}

// operatorValue compiles the body of an operator as an expression. inner binds its parameters.
func (c *compiler) operatorValue(m meaning, inner *scope, primed bool) eval {
	if !c.isWorthCalling(m) {
		defer c.measure(m.body, c.size)
		return c.expr(m.body, inner, primed)
	}
	s, site := c.subroutineFor(m, inner, usage{primed: primed})
	return func(f *frame) (v value.Value) {
		if f.deep++; f.deep > 2*deepest { // each level of a recursion may call one
			panic(tooMuch{})
		}
		s.enter(f, site, func(f *frame) { v = s.value(f) })
		f.deep--
		return v
	}
}

// operatorAction is [compiler.operatorValue] for an action.
func (c *compiler) operatorAction(m meaning, inner *scope, seek bool, then step) step {
	if !c.isWorthCalling(m) || len(c.recursions) > 0 { // a recursion saves only the slots of what is inlined in it
		defer c.measure(m.body, c.size)
		return c.action(m.body, inner, seek, then)
	}
	s, site := c.subroutineFor(m, inner, usage{primed: c.init, asAction: true, seek: seek})
	if s.action == nil {
		return nil
	}
	if seek {
		c.sites++ // in there, no argument of the line shows what a quantifier around this call binds
	}
	c.assigns = append(c.assigns, s.assigns...)
	c.entries = append(c.entries, s.entries...)
	site.then = then
	return func(f *frame) { s.enter(f, site, s.action) }
}

func (c *compiler) isWorthCalling(m meaning) bool {
	return c.size > largeFormula && c.sizes[m.body] > largeBody
}

// measure notes the size of a body whose code began at start.
func (c *compiler) measure(body *syntax.Expr, start int) {
	c.sizes[body] = max(c.sizes[body], c.size-start)
}

// subroutineFor compiles the arguments of a call, and the body unless an earlier call has done so.
func (c *compiler) subroutineFor(m meaning, inner *scope, u usage) (*subroutine, *callSite) {
	n, key := len(m.params), c.contextOf(m.closure, u)
	mayAssign := u.asAction || c.finds(c.takesSteps, m.body, inner)
	byName := make([]*binding, n)
	for i, p := range m.params {
		b := inner.find(p)
		isOperator, isVariableOrAction := len(b.params) > 0 || b.routine != nil, b.body != nil
		if isOperator || isVariableOrAction && mayAssign {
			byName[i] = b
		}
	}
	at := slices.IndexFunc(c.subroutines[key], func(s *subroutine) bool { return slices.EqualFunc(s.byName, byName, c.isSameArgument) })
	if at < 0 {
		s := c.compileSubroutine(m, byName, u)
		at, c.subroutines[key] = len(c.subroutines[key]), append(c.subroutines[key], s)
	}
	s, unknown := c.subroutines[key][at], slices.Repeat([]eval{constant(value.Unknown)}, n)
	site := &callSite{args: unknown, primedArgs: slices.Clone(unknown)}
	c.apart(func() {
		for i, p := range m.params {
			if byName[i] == nil {
				site.args[i] = c.expr(named(p), inner, u.primed)
			}
			if s.isPrimed[i] {
				site.primedArgs[i] = c.expr(named(p), inner, true)
			}
		}
	})
	c.opaque++
	c.readsAnything()
	return s, site
}

// isSameArgument reports whether two arguments that are passed by name need the same code.
func (c *compiler) isSameArgument(a, b *binding) bool {
	if a == nil || b == nil {
		return a == b
	}
	x, isVariable := c.isVariable(named("a"), &scope{nil, "a", a})
	y, _ := c.isVariable(named("b"), &scope{nil, "b", b})
	return a == b || isVariable && x == y
}

func (c *compiler) compileSubroutine(m meaning, byName []*binding, u usage) *subroutine {
	s := &subroutine{byName: byName, isPrimed: make([]bool, len(byName)), from: c.slot()}
	inner := m.env
	for i, b := range byName {
		if b == nil {
			b = s.parameter(i)
		}
		inner = &scope{inner, m.params[i], b}
	}
	c.apart(func() {
		if !u.asAction {
			s.value = c.expr(m.body, inner, u.primed)
			return
		}
		first := len(c.entries)
		s.assigns = c.assignedIn(func() { s.action = c.action(m.body, inner, u.seek, func(f *frame) { s.caller.then(f) }) })
		s.entries = slices.Compact(slices.Sorted(slices.Values(c.entries[first:])))
	})
	s.to = c.slots
	return s
}

// apart compiles code that also runs elsewhere. It may use neither the loop around it nor the memory of an invariant.
func (c *compiler) apart(compile func()) {
	loop, growing, prefixes, choices := c.loop, c.growing, c.prefixes, c.choices
	c.loop, c.growing, c.prefixes, c.choices = nil, false, nil, nil
	compile()
	c.loop, c.growing, c.prefixes, c.choices = loop, growing, prefixes, choices
}

// parameter returns a binding that asks the caller for an argument. It counts as reading the first slot, so it is no constant.
func (s *subroutine) parameter(i int) *binding {
	return &binding{
		slot: -1, memo: s.from,
		value: func(f *frame) value.Value { return s.caller.args[i](f) },
		primed: func() eval {
			s.isPrimed[i] = true
			return func(f *frame) value.Value { return s.caller.primedArgs[i](f) }
		},
	}
}

// enter runs the body for a caller. In F(F(x)), and in the action A(1) /\ A(2), an earlier call is still under way.
func (s *subroutine) enter(f *frame, site *callSite, body step) {
	f.spend(1)
	if s.isActive {
		f.spend((s.to - s.from) / 8)
		caller, slots := s.caller, slices.Clone(f.local[s.from:s.to])
		defer func() { // ENABLED and the limit of work end a call with a panic
			s.caller = caller
			copy(f.local[s.from:s.to], slots)
		}()
	} else {
		defer func() { s.isActive = false }()
	}
	s.caller, s.isActive = site, true
	body(f)
}
