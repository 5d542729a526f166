package tla

import (
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// In {i \in 1..n : Log[i].v < Log[l].v}, the part Log[l].v is the same for every i. Such a part is hoisted: the first
// round of the loop that needs it evaluates it, and the other rounds take its value from a slot.

// loop is the body of a quantifier, a set or a function, which is evaluated for one member after another.
type loop struct {
	slot    int   // of the bound name; older slots keep their values from round to round
	hoisted []int // the slots of the hoisted parts
}

// hoisting is what the compiler needs to find these parts.
type hoisting struct {
	loop      *loop // the innermost one around the current expression; nil if nothing may be hoisted
	slotsRead []int // by the expressions that are being compiled, the outermost first
	opaque    int   // how many calls were compiled that may read slots which are not in slotsRead

	registerUses int // how often the compiled code has used a register of TLC
}

// begin forgets the hoisted values of the loop's last run.
func (l *loop) begin(f *frame) {
	for _, slot := range l.hoisted {
		f.local[slot] = value.Value{}
	}
}

// inLoop compiles the body of a loop. With a nil loop it compiles something of which no part may be hoisted.
func (c *compiler) inLoop(l *loop, compile func() eval) eval {
	outer := c.loop
	c.loop = l
	body := compile()
	c.loop = outer
	return body
}

// body compiles an expression as the body of a loop.
func (c *compiler) body(l *loop, e *syntax.Expr, env *scope, primed bool) eval {
	return c.inLoop(l, func() eval { return c.expr(e, env, primed) })
}

// newestRead returns the newest slot that an expression reads and does not bind itself; -1 if there is none. Its reads
// begin at an index of slotsRead, and its own slots begin with first.
func (c *compiler) newestRead(index, first int) int {
	free := slices.DeleteFunc(c.slotsRead[index:], func(slot int) bool { return slot >= first })
	slices.Sort(free)
	free = slices.Compact(free)
	c.slotsRead = c.slotsRead[:index+len(free)]
	if len(free) == 0 {
		return -1
	}
	return free[len(free)-1]
}

// isPlain reports whether evaluating an expression costs no more than reading a slot.
func (c *compiler) isPlain(e *syntax.Expr, env *scope) bool {
	if e.Kind == syntax.Prime {
		return c.isPlain(e.Args[0], env)
	}
	m := c.resolve(e, env)
	return m.variable >= 0 || m.bound != nil && m.body == nil && len(m.args) == 0
}

// hoist evaluates a part of the innermost loop only once in each run of that loop.
//
//go:noinline
func (c *compiler) hoist(run eval) eval {
	slot := c.slot()
	c.loop.hoisted = append(c.loop.hoisted, slot)
	return func(f *frame) value.Value {
		if v := f.local[slot]; !v.None() && f.why == nil { // reasons want to know what is read
			return v
		}
		picks, registerUses := f.picks, c.registerUses
		v := run(f)
		isRepeatable := picks == f.picks && // a memory around it must see each pick of CHOOSE
			registerUses == c.registerUses &&
			f.blind == 0 // or else a recursion may have given up
		if isRepeatable {
			f.local[slot] = v
		}
		return v
	}
}

// countingRegisters keeps TLCGet and TLCSet from being hoisted, because the loop may change a register. It returns the
// code of any other call as it is.
func (c *compiler) countingRegisters(call *syntax.Expr, run eval) eval {
	isGet := strings.HasPrefix(call.Name, "TLCGet") && call.Args[0].Text() != `"level"`
	if !isGet && call.Name != "TLCSet" {
		return run
	}
	return func(f *frame) value.Value {
		c.registerUses++
		return run(f)
	}
}

// routineCall compiles the call of a routine. Its body is compiled only once, and also runs outside of this loop.
func (c *compiler) routineCall(r *routine, args []*syntax.Expr, env *scope, compile func() eval) eval {
	takesOperator := slices.ContainsFunc(args, func(a *syntax.Expr) bool { return c.operator(a, env) != nil })
	if r.env != nil || r.home.substitutes() || takesOperator {
		c.opaque++
	}
	return c.inLoop(nil, compile)
}

// substitutes reports whether names of the module may stand for expressions, which may read slots.
func (h *home) substitutes() bool { return h != nil && (h.with != nil || h.outer.substitutes()) }
