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

// A bag may hold things with unknown parts, and two of them may or may not be the same. We then
// keep both with their counts, in a heap. Only bag operators look into a heap; to all others it is
// unknown. Once those things are taken out, it is an ordinary bag again.
func (v Value) isHeap() bool { return v.o.kind == KindUnknown && v.o.open }

func (v Value) isBag() bool { return v.isFunction() || v.isHeap() }

// count adds b to a, or subtracts it if sign is -1.
func count(a, b Value, sign int64) Value {
	switch {
	case !a.isBag() || !b.isBag() || partly(a.o.allItems()) || partly(b.o.allItems()):
		return Unknown
	case b.o.size() == 0:
		return a
	case a.o.size() == 0 && sign > 0:
		return b
	}
	room := a.o.size() + b.o.size()
	keys, items := append(make([]Value, 0, room), domain(a)...), append(make([]Value, 0, room), a.o.allItems()...)
	for i, k := range domain(b) {
		at, found := slices.BinarySearchFunc(keys, k, compare)
		for found && !surely(keys[at], k) {
			at++
			found = at < len(keys) && Identical(keys[at], k)
		}
		if !found {
			keys, items = slices.Insert(keys, at, k), slices.Insert(items, at, Int(0))
		}
		n := items[at].n + sign*b.o.item(i).n
		if items[at] = Int(n); n <= 0 {
			keys, items = slices.Delete(keys, at, at+1), slices.Delete(items, at, at+1)
		}
		if n < 0 && (a.o.unknown || k.vague()) && mayBeAmong(k, keys) {
			return Unknown
		}
	}
	return bag(keys, items)
}

// bag returns a function from sorted keys to their counts, or a heap if two keys may be the same.
func bag(keys, counts []Value) Value {
	for i, k := range keys {
		switch {
		case !k.vague():
		case len(keys) > far:
			return Unknown
		case mayBeAmong(k, keys[:i]) || mayBeAmong(k, keys[i+1:]):
			return Value{&object{kind: KindUnknown, unknown: true, open: true, hash: Unknown.o.hash, keys: keys, items: counts}, 0}
		}
	}
	return function(keys, counts)
}

func mayBeAmong(v Value, list []Value) bool {
	return slices.ContainsFunc(list, func(w Value) bool { return Equal(v, w) != No })
}

// BagOfOne returns the bag that has only v, once.
func BagOfOne(v Value) Value {
	both := []Value{v, Int(1)}
	return function(both[:1:1], both[1:])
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
