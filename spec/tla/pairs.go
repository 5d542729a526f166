package tla

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// Invariants speak of all pairs of entries: \A i, j \in DOMAIN h : h[i].key = h[j].key => i = j. That is the same as
// \A i \in DOMAIN h : \A j \in DOMAIN h : …, in which the inner quantifier has a memory for each i. As long as h[i] is the
// same, it only looks at the new j. So a new entry costs one pass through h, and not one for each entry.

// pairwise compiles \A with several names in an invariant. It uses the plain form while the last set is small, and
// whenever a memory would not help.
func (c *compiler) pairwise(e *syntax.Expr, env *scope, plain eval) eval {
	last := e.Binds[len(e.Binds)-1]
	isSeveral := len(e.Binds) > 1 || len(last.Names) > 1
	if !c.growing || !isSeveral || last.Tuple {
		return plain
	}
	others := slices.Clone(e.Binds)
	others[len(others)-1].Names = last.Names[:len(last.Names)-1]
	outer, names := c.ranges(others, env, false)

	setEnv := names
	for range len(last.Names) - 1 { // the set does not know the names that are bound to it
		setEnv = setEnv.up
	}
	if _, fixed := c.compile(last.Set, setEnv, false); fixed { // it does not grow
		return plain
	}
	set := c.body(outer.innermost(), last.Set, setEnv, false)
	inner := c.withMemory(set, last.Names[len(last.Names)-1], e, names)
	if inner == nil {
		return plain
	}
	nested := quantified(outer, inner, value.No)
	return func(f *frame) value.Value {
		isLarge := false
		outer.each(f, func() bool { isLarge = hasMany(set(f)); return !isLarge })
		if isLarge {
			return nested(f)
		}
		return plain(f)
	}
}

// withoutDifference turns \A j \in S \ {i} : P into \A j \in S : j # i => P, which does not build a set for each i. It
// returns nil for other forms.
func (c *compiler) withoutDifference(e *syntax.Expr, env *scope) *syntax.Expr {
	b := e.Binds[0]
	if e.Kind != syntax.All || !isOperator(b.Set, `\`) {
		return nil
	}
	removed := b.Set.Args[1]
	if removed.Kind != syntax.Set || len(removed.Args) != 1 || mentions(removed, b.Names[0]) {
		return nil
	}
	if _, isName := c.slotOf(removed.Args[0], env); !isName {
		return nil
	}
	call := func(operator string, args ...*syntax.Expr) *syntax.Expr {
		return &syntax.Expr{Kind: syntax.Call, Place: e.Place, Name: operator, Args: args}
	}
	x := *e
	x.Binds = []syntax.Bind{{Names: b.Names, Set: b.Set.Args[0]}}
	x.Args = []*syntax.Expr{call("=>", call("#", named(b.Names[0]), removed.Args[0]), e.Args[0])}
	return &x
}

// forNone returns \A x \in S : ~P for the \E in ~\E x \in S : P, because only \A has a memory.
func forNone(exists *syntax.Expr) *syntax.Expr {
	all := *exists
	all.Kind = syntax.All
	all.Args = []*syntax.Expr{{Kind: syntax.Call, Place: exists.Place, Name: "~", Args: exists.Args}}
	return &all
}
