package value

import "slices"

// BagPlus returns the bag a (+) b. A bag is a function from what is in it to how often.
func BagPlus(a, b Value) Value {
	if a.o.kind == KindNetwork || b.o.kind == KindNetwork {
		return intoNetwork(a, b)
	}
	return count(a, b, 1)
}

// BagMinus returns a (-) b.
func BagMinus(a, b Value) Value {
	if a.o.kind == KindNetwork {
		return taken(a)
	}
	return count(a, b, -1)
}

func count(a, b Value, sign int64) Value {
	if !a.isFunction() || !b.isFunction() || partly(a.o.items) || partly(b.o.items) {
		return Unknown
	}
	switch {
	case len(b.o.items) == 0:
		return a
	case len(a.o.items) == 0 && sign > 0:
		return b
	}
	mine := domain(a)
	keys, items := slices.Clone(mine), slices.Clone(a.o.items)
	for i, k := range domain(b) {
		if (a.o.unknown || k.vague()) && slices.ContainsFunc(mine, func(m Value) bool { return Equal(m, k) == Maybe }) {
			return Unknown
		}
		n := b.o.items[i].n * sign
		if j, ok := find(mine, k); ok {
			items[j] = Int(items[j].n + n)
		} else {
			keys, items = append(keys, k), append(items, Int(n))
		}
	}
	left := 0
	for i := range keys {
		if items[i].n > 0 {
			keys[left], items[left] = keys[i], items[i]
			left++
		}
	}
	return Function(keys[:left], items[:left])
}

// BagOf returns the bag that has every member of a set once.
func BagOf(s Value) Value {
	if s = finite(s); Card(s).IsUnknown() {
		return Unknown
	}
	keys := members(s)
	items := make([]Value, len(keys))
	for i := range items {
		items[i] = Int(1)
	}
	return function(keys, items)
}
