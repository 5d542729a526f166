package tla

import (
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// EXCEPT cannot add or remove a key, so specifications build the function anew:
//
//	[k \in DOMAIN m \cup {x} |-> IF k = x THEN v ELSE m[k]]
//	[k \in DOMAIN m \ {x} |-> m[k]]
//
// For all but a few keys, the body is m[k]. If m is large, only these few are evaluated, and the result shares the rest.

// patch is such a function.
type patch struct {
	base       eval   // m
	exceptions []eval // sets of keys. For every other key of m, the body is m[k]
}

// leastPatched is the size from which a function may be stored so that a change is cheaper than a copy.
const leastPatched = 256

// patchOf compiles what a function with one bound name takes from another one. It returns nil if it is of another form.
func (c *compiler) patchOf(function *syntax.Expr, env *scope, primed bool) *patch {
	name := function.Binds[0].Names[0]
	base, exceptions := copies(function.Args[0], name)
	if base == nil {
		return nil
	}
	if r := c.routineOf(c.resolve(base, env)); r != nil { // it is computed for one key at a time
		return nil
	}
	return &patch{c.expr(base, env, primed), c.all(exceptions, env, primed)}
}

// build is [build] for a patch, which may be nil. It returns no value if the whole function has to be built.
func (p *patch) build(f *frame, domain value.Value, slot int, body eval) value.Value {
	if p == nil || value.Size(domain) < leastPatched || f.why != nil {
		return value.Value{}
	}
	base := p.base(f)
	exceptions := make([]value.Value, len(p.exceptions))
	for i, set := range p.exceptions {
		exceptions[i] = set(f)
	}
	v, steps := value.Patched(base, domain, exceptions, func(key value.Value) value.Value {
		f.spend(1)
		f.local[slot] = key
		return f.built(body(f))
	})
	f.spend(steps / 8)
	return v
}

// copies returns m if an expression is m[k] for all keys k of m, except those in some sets. If not, it returns nil.
func copies(e *syntax.Expr, k string) (m *syntax.Expr, exceptions []*syntax.Expr) {
	if e.Kind == syntax.Apply && isName(e.Args[1], k) && !mentions(e.Args[0], k) {
		return e.Args[0], nil
	}
	if e.Kind != syntax.If {
		return nil, nil
	}
	condition, then, otherwise := e.Args[0], e.Args[1], e.Args[2]
	set, isIn := keysOf(condition, k)
	if set == nil {
		return nil, nil
	}
	inside, outside := then, otherwise
	if !isIn {
		inside, outside = otherwise, then
	}
	if m, exceptions := copies(inside, k); m != nil && isOperator(set, "DOMAIN") && isSameName(set.Args[0], m) {
		return m, exceptions
	}
	m, exceptions = copies(outside, k)
	return m, append(exceptions, set)
}

// keysOf reads a condition as k \in S, or as k \notin S. It returns nil if it is neither.
func keysOf(condition *syntax.Expr, k string) (set *syntax.Expr, isIn bool) {
	isComparison := isOperator(condition, "=") || isOperator(condition, "#")
	if !isComparison && !isOperator(condition, `\in`) && !isOperator(condition, `\notin`) {
		return nil, false
	}
	key, other := condition.Args[0], condition.Args[1]
	if isComparison && !isName(key, k) {
		key, other = other, key
	}
	isLoose := strings.HasPrefix(other.Name, "$") // see [compiler.loosely]
	if !isName(key, k) || mentions(other, k) || isLoose {
		return nil, false
	}
	if isComparison {
		return &syntax.Expr{Kind: syntax.Set, Place: other.Place, Args: []*syntax.Expr{other}}, condition.Name == "="
	}
	return other, condition.Name == `\in`
}

// isName reports whether an expression is this name, and nothing else.
func isName(e *syntax.Expr, name string) bool {
	return e.Kind == syntax.Call && e.Name == name && len(e.Args) == 0 && len(e.Names) == 0
}

// isSameName reports whether two expressions are the same name, perhaps with the same fields or named keys behind it.
func isSameName(a, b *syntax.Expr) bool {
	isPath := a.Kind == syntax.Field || a.Kind == syntax.Apply || isName(a, a.Name) && isName(b, b.Name)
	return isPath && a.Kind == b.Kind && a.Name == b.Name && slices.EqualFunc(a.Args, b.Args, isSameName)
}
