package tla

import (
	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// sweep finds the members of a long interval for which a condition holds, in a few steps. If the
// condition only ever compares the bound name with other values, each comparison knows up to
// where its answer stays the same, and everything up to the nearest such point is decided at once.
type sweep struct {
	until   int  // the slot of that point
	spoiled bool // the name is also used in another way
}

func (s *sweep) spoil() {
	if s != nil {
		s.spoiled = true
	}
}

// filter returns the members of a set for which the body is true.
func (s *sweep) filter(f *frame, set value.Value, slot int, body eval) value.Value {
	first, last, ok := value.Ends(set)
	if !ok {
		if value.Card(set) == value.Int(0) {
			return set
		}
		return value.Unknown
	}
	found := value.SetOf()
	for x := first; x <= last; {
		f.spend(1)
		f.local[slot], f.local[s.until] = value.Int(x), value.Int(last)
		t := body(f).Truth()
		if t == value.Maybe {
			return value.Unknown
		}
		to, _ := f.local[s.until].AsInt()
		if to = max(x, to); t == value.Yes {
			more := value.Union(found, value.Interval(x, to))
			f.spend(value.Copied(found, more) / 16)
			found = more
		}
		x = to + 1
	}
	return found
}

// compared notes that x is compared with y in the condition: the answer is the same for all
// numbers on the same side of y, and for y itself.
func (s *sweep) compared(f *frame, x, y int64) {
	same := y // x = y
	switch {
	case x > y:
		return
	case x < y:
		same = y - 1
	}
	if to, _ := f.local[s.until].AsInt(); same < to {
		f.local[s.until] = value.Int(same)
	}
}

// swept is a comparison with a name that runs through an interval, see [sweep].
func (c *compiler) swept(e *syntax.Expr, env *scope, primed bool) (eval, bool) {
	of := func(x *syntax.Expr) *binding {
		if x.Kind != syntax.Call || len(x.Args) > 0 {
			return nil
		}
		if b := env.find(x.Name); b != nil && b.sweep != nil {
			return b
		}
		return nil
	}
	left, right := of(e.Args[0]), of(e.Args[1])
	if (left == nil) == (right == nil) {
		return nil, false
	}
	b, other := left, e.Args[1]
	if b == nil {
		b, other = right, e.Args[0]
	}
	y, op, s := c.expr(other, env, primed), binary[e.Name], b.sweep
	c.reads(b.slot)
	c.sawSlot(b.slot, true) // a remembered result would skip the comparison
	return func(f *frame) value.Value {
		x, v := f.local[b.slot], y(f)
		if n, ok := v.AsInt(); ok {
			m, _ := x.AsInt()
			s.compared(f, m, n)
		}
		if left != nil {
			return op(x, v)
		}
		return op(v, x)
	}, true
}
