package value

import "slices"

// far is how many elements are compared one by one where parts are unknown. Beyond that the
// answer is Maybe: walking over a long log at every line would take too long.
const far = 64

// Equal says whether two values are equal.
func Equal(a, b Value) Truth {
	x, y := a.o, b.o
	switch {
	case x.kind == KindUnknown || y.kind == KindUnknown:
		return Maybe
	case x == y && a.n == b.n:
		return Yes
	case x.kind <= KindString || y.kind <= KindString:
		return Is(x.kind == KindString && Identical(a, b))
	case x.kind == KindLazy || y.kind == KindLazy:
		return equalLazy(a, b)
	case x.kind == KindNetwork || y.kind == KindNetwork:
		return Maybe
	case !x.unknown && !y.unknown && !x.open && !y.open:
		return Is(Identical(a, b))
	case x.kind == KindSequence && y.kind == KindSequence && x.size() > far:
		return Is(x.size() == y.size()).And(Maybe)
	case tangled(x, 1) || tangled(y, 1):
		return Maybe
	case a.IsSet() && b.IsSet():
		if fewer(x, y) || fewer(y, x) {
			return No
		}
		return Subset(a, b).And(Subset(b, a))
	case partly(x.allKeys()) || partly(y.allKeys()):
		return Maybe
	case x.kind != y.kind || x.size() != y.size():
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
	if vague == 0 {
		return false
	}
	paths *= 1 + vague
	return paths > 1024 || slices.ContainsFunc(items, func(v Value) bool { return v.o.unknown && tangled(v.o, paths) })
}

// fewer reports whether a set surely has fewer members than another one.
func fewer(x, y *object) bool {
	return x.kind == KindSet && y.kind == KindSet && !x.open && !y.unknown && x.size() < y.size()
}

// equalParts compares two sequences of one length, or two functions.
func equalParts(x, y *object) Truth {
	for i, k := range x.allKeys() {
		if !Identical(k, y.key(i)) {
			return No
		}
	}
	answer := Yes
	for i := range x.allItems() {
		if i == far {
			return Maybe
		}
		if answer = answer.And(Equal(x.item(i), y.item(i))); answer == No {
			return No
		}
	}
	return answer
}
