package tla

import (
	"math"
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// Invariants compare every entry of a log with a number that rises: log[i][n].term < currentTerm[l].
// An entry that was below the old number is also below the new one, so the comparison has the same
// answer. After an election we only go back to the first entry that was not below it.

// bar is such a number, as one [memory] last saw it.
type bar struct {
	height value.Value
	below  int64 // for every n up to this one, all that was compared with the height was lower
}

// move sets the height, and returns up to which n the comparisons keep their answers.
func (b *bar) move(to value.Value) (good int64) {
	if !b.height.None() && value.Identical(b.height, to) {
		return math.MaxInt64
	}
	if isLess(b.height, to) {
		good = b.below
	}
	*b = bar{to, math.MaxInt64}
	return good
}

func isLess(a, b value.Value) bool {
	x, ok := a.AsInt()
	y, ok2 := b.AsInt()
	return ok && ok2 && x < y
}

// barred compiles a comparison with v[x] in the condition of a [prefix], if x is bound outside.
func (c *compiler) barred(e *syntax.Expr, env *scope, primed bool) (eval, bool) {
	if len(c.prefixes) == 0 || primed {
		return nil, false
	}
	p := c.prefixes[len(c.prefixes)-1]
	if len(c.choices) > 0 && c.choices[len(c.choices)-1].slot > p.slot {
		return nil, false // a remembered result would skip the comparison
	}
	for side, a := range e.Args {
		if a.Kind != syntax.Apply {
			continue
		}
		x := c.resolve(a.Args[1], env).bound
		if v, ok := c.isVariable(a.Args[0], env); ok && p.isOutside(x) {
			var sides [2]eval
			inputs := p.inputs
			sides[side] = c.expr(a, env, false)
			p.inputs = inputs // the bar watches v[x] instead
			other := c.expr(e.Args[1-side], env, false)
			sides[1-side] = p.measured(other, element{v, x.slot})
			return applied2(e.Name, sides[0], sides[1]), true
		}
	}
	return nil, false
}

// measured adds a bar, and notes the first n for which an operand reaches it.
func (p *prefix) measured(operand eval, height element) eval {
	at := len(p.bars)
	p.bars = append(p.bars, height)
	return func(f *frame) value.Value {
		v := operand(f)
		if m := p.current; m != nil && !isLess(v, m.bars[at].height) {
			m.bars[at].below = min(m.bars[at].below, m.good)
		}
		return v
	}
}

// exchanged turns \A n \in 1..k : \A l \in Leaders : P into \A l \in Leaders : \A n \in 1..k : P.
// Each l then has its own memory, which outlasts changes of the set. It returns nil for other forms.
func exchanged(e *syntax.Expr) *syntax.Expr {
	indexes := func(b syntax.Bind) bool { return b.Set == nil || mentions(b.Set, "..") || mentions(b.Set, "DOMAIN") }
	around := func(e, body *syntax.Expr) *syntax.Expr {
		x := *e
		x.Args = []*syntax.Expr{body}
		return &x
	}
	inner, names := e.Args[0], slices.Clone(e.Binds[0].Names)
	if inner.Kind == syntax.Let {
		for _, d := range inner.Defs {
			if names = append(names, d.Name); d.Instance != nil {
				return nil
			}
		}
		inner = inner.Args[0]
	}
	if e.Kind != syntax.All || inner.Kind != syntax.All || len(inner.Binds) != 1 || !indexes(e.Binds[0]) || indexes(inner.Binds[0]) {
		return nil
	}
	b, body := inner.Binds[0], inner.Args[0]
	if slices.ContainsFunc(names, func(n string) bool { return mentions(b.Set, n) || slices.Contains(b.Names, n) }) {
		return nil
	}
	if inner != e.Args[0] {
		body = around(e.Args[0], body)
	}
	return around(inner, around(e, body))
}
