package value

import (
	"cmp"
	"slices"
	"strings"
)

// far is how many elements are compared one by one where parts are unknown. Beyond that the
// answer is Maybe: walking over a long log at every line would take too long.
const far = 64

// Equal says whether two values are equal.
func Equal(a, b Value) Truth {
	x, y := a.o, b.o
	switch {
	case x == Unknown.o || y == Unknown.o:
		return Maybe
	case x == y && a.n == b.n:
		return Yes
	case x.kind <= KindString || y.kind <= KindString:
		return Is(x.kind == KindString && y.kind == KindString && x.hash == y.hash && x.text == y.text)
	case x.kind == KindLazy || y.kind == KindLazy:
		return equalLazy(a, b)
	case x.kind == KindNetwork || y.kind == KindNetwork:
		return Maybe
	case !x.unknown && !y.unknown && !x.open && !y.open:
		return Is(x.kind == y.kind && a.Hash() == b.Hash())
	case x.kind == KindSequence && y.kind == KindSequence && len(x.items) > far:
		return Is(len(x.items) == len(y.items)).And(Maybe)
	case tangled(x, 1) || tangled(y, 1):
		return Maybe
	case a.IsSet() && b.IsSet():
		if fewer(x, y) || fewer(y, x) {
			return No
		}
		return Subset(a, b).And(Subset(b, a))
	case partly(x.keys) || partly(y.keys):
		return Maybe
	case x.kind != y.kind || len(x.items) != len(y.items):
		return No
	}
	return equalParts(x, y)
}

// tangled reports whether unknown parts are nested so deeply that a comparison could take
// exponential time. paths counts the ways from the top to values at this depth.
func tangled(o *object, paths int) bool {
	if !o.unknown || o.kind == KindLazy {
		return false
	}
	items, vague := o.items[:min(len(o.items), far)], 0
	for _, v := range items {
		if v.o.unknown && !v.IsUnknown() {
			vague++
		}
	}
	paths *= 1 + vague
	return paths > 1024 || slices.ContainsFunc(items, func(v Value) bool { return tangled(v.o, paths) })
}

// fewer reports whether a set surely has fewer members than another one.
func fewer(x, y *object) bool {
	return x.kind == KindSet && y.kind == KindSet && !x.open && !y.unknown && len(x.items) < len(y.items)
}

// equalParts compares two sequences of one length, or two functions.
func equalParts(x, y *object) Truth {
	for i, k := range x.keys {
		if !identical(k, y.keys[i]) {
			return No
		}
	}
	answer := Yes
	for i := range x.items {
		if i == far {
			return Maybe
		}
		if answer = answer.And(Equal(x.items[i], y.items[i])); answer == No {
			return No
		}
	}
	return answer
}

// identical reports whether two values have the same known and unknown parts.
func identical(a, b Value) bool {
	x, y := a.o, b.o
	switch {
	case x == y:
		return a.n == b.n
	case x.kind != y.kind || x.kind <= KindBool:
		return false
	case x.kind == KindString:
		return x.hash == y.hash && x.text == y.text
	}
	return a.Hash() == b.Hash() && x.open == y.open
}

// Identical reports whether two values are equal in all their known and unknown parts.
func Identical(a, b Value) bool { return identical(a, b) }

// compare is the order in which keys and members are sorted: numbers and strings as people
// expect it, everything else by its hash.
func compare(a, b Value) int {
	x, y := a.o, b.o
	switch {
	case x.kind != y.kind:
		return cmp.Compare(x.kind, y.kind)
	case x.kind <= KindBool:
		return cmp.Compare(a.n, b.n)
	case x == y && a.n == b.n:
		return 0
	case x.kind == KindString:
		return cmp.Or(strings.Compare(x.text, y.text), cmp.Compare(x.hash, y.hash))
	}
	return cmp.Compare(a.Hash(), b.Hash())
}
