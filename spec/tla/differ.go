package tla

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// Where two values differ that a condition wants to be equal.

// changed makes a false UNCHANGED the comparison of the first variable that changes. It reports whether there is one.
func (n *notes) changed(c *compiler, f *frame, variables *syntax.Expr, env *scope, r *Reason) bool {
	list, _ := c.tupleOfVariables(variables, env)
	at := slices.IndexFunc(list, func(x int) bool { return !f.next[x].None() && value.Equal(f.next[x], f.now[x]) == value.No })
	if at < 0 {
		return false
	}
	x := list[at]
	n.read(x)
	r.Left, r.Right, r.Sides = f.next[x], f.now[x], [2]string{n.names[x] + "'", n.names[x]}
	return true
}

// shortValue is the length of the longest value that a reader can compare with another at a glance.
const shortValue = 40

// whereDifferent narrows the sides of a false equation to the first part in which they differ, while they are long.
func (n *notes) whereDifferent(f *frame, r *Reason) {
	for !r.Left.Partly() && !r.Right.Partly() && max(len(n.show(r.Left)), len(n.show(r.Right))) > shortValue {
		a, b := r.Left, r.Right
		left, right := bracketed(r.Sides[0]), bracketed(r.Sides[1])
		switch {
		case a.IsSet() && b.IsSet():
			r.Left, r.Right = value.Minus(a, b), value.Minus(b, a)
			r.Sides = [2]string{left + ` \ ` + right, right + ` \ ` + left}
			return
		case !isFunction(a) || !isFunction(b):
			return
		}
		key := firstDifference(a, b)
		if key.None() {
			r.Left, r.Right, r.Sides = value.Domain(a), value.Domain(b), [2]string{"DOMAIN " + left, "DOMAIN " + right}
			continue
		}
		selector := n.selector(key, key.Kind() == value.KindString && !key.IsModel() && isIdentifier(key.String()))
		r.Left, r.Right, r.Sides = value.Apply(a, key), value.Apply(b, key), [2]string{left + selector, right + selector}
		n.narrowAll(f, value.Domain(a), key, selector)
	}
}

// narrowAll narrows what was read of the functions with a domain to one key.
func (n *notes) narrowAll(f *frame, domain, key value.Value, selector string) {
	for i, read := range n.reads {
		if v := read.of(f.now); n.quotes && isFunction(v) && value.Identical(value.Domain(v), domain) {
			n.reads[i] = read.part(key, selector)
		}
	}
}

// firstDifference returns a key for which two functions have different values; none if they differ only in their keys.
func firstDifference(a, b value.Value) (found value.Value) {
	value.Each(value.Domain(a), func(key value.Value) bool {
		if value.Equal(value.Apply(a, key), value.Apply(b, key)) == value.No {
			found = key
		}
		return found.None()
	})
	return found
}

func isFunction(v value.Value) bool {
	return v.Kind() == value.KindFunction || v.Kind() == value.KindSequence
}

func isIdentifier(text string) bool {
	return text != "" && !slices.ContainsFunc([]byte(text), func(c byte) bool {
		return c != '_' && (c < '0' || c > '9') && (c|' ' < 'a' || c|' ' > 'z')
	})
}

// bracketed puts an expression into parentheses if an operator could not follow it as it is.
func bracketed(text string) string {
	depth := 0
	for _, c := range text {
		switch {
		case c == '(' || c == '[' || c == '{':
			depth++
		case c == ')' || c == ']' || c == '}':
			depth--
		case c == ' ' && depth == 0:
			return "(" + text + ")"
		}
	}
	return text
}
