package tla

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// primedArgument is an argument or a LET that has a prime in it. It is evaluated where it is used, since the action may
// assign variables in between. A large one keeps its value until that happens, or each layer would multiply the work.
type primedArgument struct {
	slot int // has the number of the last evaluation; it is cleared when the name is bound anew
	code map[context]eval

	evaluations int64
	value       value.Value   // of the last one
	now, next   []value.Value // at that time
}

// primedValue compiles a use of such an argument as a value.
func (c *compiler) primedValue(b *binding, primed bool) eval {
	a, key := b.withPrime, c.contextOf(b.closure, usage{primed: primed})
	if a.code[key] == nil {
		c.within(b.home, func() {
			c.apart(func() { a.code[key] = a.remembering(c.expr(b.body, b.env, primed)) })
		})
	}
	c.reads(a.slot)
	c.readsAnything()
	return a.code[key]
}

func (a *primedArgument) remembering(run eval) eval {
	return func(f *frame) value.Value {
		isKnown := f.local[a.slot] == value.Int(a.evaluations) && f.why == nil // reasons want to know what is read
		if isKnown && slices.Equal(a.next, f.next) && slices.Equal(a.now, f.now) {
			return a.value
		}
		f.spend(1)
		a.value = run(f)
		a.now, a.next = append(a.now[:0], f.now...), append(a.next[:0], f.next...)
		a.evaluations++
		f.local[a.slot] = value.Int(a.evaluations)
		return a.value
	}
}
