package tla

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// \A k \in S : A(k) is the conjunction of A(k) for all members, and each conjunct may give variables their values. The
// body is compiled once, and its end leads to its beginning with the next member. So it runs inside of itself, and its
// slots are saved around that.

// conjunction is \A as an action.
type conjunction struct {
	ranges *ranged
	names  []*scope // that it binds, the first one first

	variables []int // that the body may assign
	body      step  // for one member
	rest      step  // the remaining members as a condition, once all of these variables have their values
	finish    step  // after the last member

	// How far it has come is kept in slots, so that a recursion around it saves that too.
	members    int // a sequence: the values of the names, for one member after the other
	position   int // how many of these values were used
	isComplete int // FALSE if the sets may have other members
	from, to   int // all its slots, with those of the body

	later *Reason // the last one that was noted after the end of the body
}

// forAll compiles \A as an action. If the line names an action in it, one of the members has to fit the line.
func (c *compiler) forAll(e *syntax.Expr, env *scope, seek bool, then step) step {
	if seek {
		then = c.exists(e, env, true, then)
	}
	if then == nil {
		return nil
	}
	condition := c.guard(e, env, then)
	if !c.isAction(e, env) {
		return condition
	}

	a := &conjunction{from: c.slots}
	a.members, a.position, a.isComplete = c.slot(), c.slot(), c.slot()
	var inner *scope
	a.ranges, inner = c.ranges(e.Binds, env, c.init)
	for name := inner; name != env; name = name.up {
		a.names = slices.Insert(a.names, 0, name)
	}
	a.variables = c.assignedIn(func() { a.body = c.action(e.Args[0], inner, false, a.again) })
	if a.body == nil || len(a.variables) == 0 {
		return condition
	}
	a.finish = func(f *frame) { f.goOn(f.local[a.isComplete].Truth().Or(value.Maybe), e, then) }
	holds := a.remaining(c.expr(e.Args[0], inner, c.init))
	a.rest = c.guardBy(holds, closure{e.Args[0], inner, c.home}, a.again)
	a.to = c.slots
	return unlessAssigned(a.variables, a.begin, condition)
}

// begin lists the members, and takes the first.
func (a *conjunction) begin(f *frame) {
	var members []value.Value
	allKnown := a.ranges.each(f, func() bool {
		for _, name := range a.names {
			members = append(members, f.local[name.slot])
		}
		return len(members) < mostValues
	})
	a.orderAsTLC(members)
	f.local[a.members] = value.Tuple(members...)
	f.local[a.position] = value.Int(0)
	f.local[a.isComplete] = value.Is(allKnown && len(members) < mostValues).Value()
	a.next(f)
}

// orderAsTLC keeps the first member in its place, and reverses the others. The order matters if one conjunct reads what
// another one assigns.
func (a *conjunction) orderAsTLC(members []value.Value) {
	others := members[min(len(a.names), len(members)):]
	slices.Reverse(others)
	for member := range slices.Chunk(others, len(a.names)) {
		slices.Reverse(member)
	}
}

// next goes on with the next member, or after the last one.
func (a *conjunction) next(f *frame) {
	run := a.body
	switch {
	case a.isAtEnd(f):
		a.finish(f)
		return
	case f.hasAssigned(a.variables):
		run = a.rest
	default:
		a.bindNext(f)
	}
	if f.why == nil {
		run(f)
		return
	}
	before := f.why.best
	run(f)
	if r := f.why.best; r != nil && r != before && r != a.later {
		r.For = a.describe(f) + r.For
	}
}

// again follows the body. When it returns, the body may try another way for its member.
func (a *conjunction) again(f *frame) {
	f.spend(1 + (a.to-a.from)/8)
	top := len(f.saved)
	f.saved = append(f.saved, f.local[a.from:a.to]...)
	before := f.bestReason()
	a.next(f)
	if r := f.bestReason(); r != before {
		a.later = r
	}
	copy(f.local[a.from:a.to], f.saved[top:])
	f.saved = f.saved[:top]
}

// remaining says whether a condition holds for all remaining members. If not, the names stay bound to the one that fails.
func (a *conjunction) remaining(condition eval) eval {
	return func(f *frame) value.Value {
		all := value.Yes
		for all != value.No && !a.isAtEnd(f) {
			a.bindNext(f)
			all = all.And(condition(f).Truth())
		}
		return all.Value()
	}
}

func (a *conjunction) isAtEnd(f *frame) bool {
	return f.local[a.position] == value.Len(f.local[a.members])
}

func (a *conjunction) bindNext(f *frame) {
	f.spend(1)
	members, _ := value.Elements(f.local[a.members])
	position, _ := f.local[a.position].AsInt()
	for _, name := range a.names {
		f.local[name.slot] = members[position]
		position++
	}
	f.local[a.position] = value.Int(position)
}

// describe says which member the names are bound to.
func (a *conjunction) describe(f *frame) (text string) {
	for _, name := range a.names {
		text += fmt.Sprintf("  %s is %.60s", name.name, f.local[name.slot])
	}
	return text
}
