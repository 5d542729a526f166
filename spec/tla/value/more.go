package value

import "slices"

// Size returns how many members, elements or values an operation on v goes through at most. Each
// member of a lazy set counts several times, because it has to be built first.
func Size(v Value) int {
	switch {
	case !v.IsSet():
		return v.o.size() + len(v.o.text)/16
	case !small(v) || v.o.kind == KindNetwork:
		return 0
	case v.o.kind == KindLazy:
		return int(v.o.n) * (16 + len(v.o.keys))
	}
	return int(bound(v))
}

// Contents returns what a fold goes through: members, elements, or the values of a
// function.
func Contents(v Value) (items []Value, ok bool) {
	switch v.o.kind {
	case KindSequence, KindFunction:
		return v.o.allItems(), true
	case KindNetwork:
		return v.o.net.messages[:v.n], !v.o.net.lost
	case KindSet, KindInterval, KindLazy:
		s := finite(v)
		return members(s), !Card(s).IsUnknown()
	}
	return nil, false
}

// InBag returns each thing in a bag as often as it is there.
func InBag(b Value) (items []Value, ok bool) {
	if b.o.kind == KindNetwork {
		return Contents(b)
	}
	if !b.isBag() {
		return nil, false
	}
	for i, k := range domain(b) {
		n, known := b.o.item(i).AsInt()
		if !known || n+int64(len(items)) > mostLazy {
			return nil, false
		}
		for range n {
			items = append(items, k)
		}
	}
	return items, true
}

// Range returns the set of all values of a function or a sequence.
func Range(f Value) Value {
	if !f.isFunction() {
		return Unknown
	}
	return SetOf(slices.Clone(f.o.allItems())...)
}

// Permutations returns the set of all bijections from a set to itself.
func Permutations(s Value) Value {
	return arranged(s, func(keys, items []Value) Value { return function(keys, items) })
}

// Orders returns the set of all sequences that have every member of a set once.
func Orders(s Value) Value {
	return arranged(s, func(_, items []Value) Value { return Tuple(items...) })
}

// arranged returns what as makes of every order of the members.
func arranged(s Value, as func(keys, items []Value) Value) Value {
	if s = finite(s); !s.IsSet() || s.o.open || s.o.unknown || bound(s) > 7 {
		return Unknown
	}
	keys := members(s)
	var all []Value
	var place func(items []Value)
	place = func(items []Value) {
		if len(items) == len(keys) {
			all = append(all, as(keys, slices.Clone(items)))
			return
		}
		for _, k := range keys {
			if !slices.Contains(items, k) {
				place(append(items[:len(items):len(items)], k))
			}
		}
	}
	place(nil)
	return SetOf(all...)
}

// Finite reports whether a value is one that can be written down.
func Finite(v Value) bool { return v.o.kind < KindNetwork }

// Extreme returns the greatest or the least member of a set of integers.
func Extreme(s Value, greatest bool) Value {
	first, last := Int(s.o.n), Int(s.n)
	if n := s.o.size(); s.o.kind == KindSet && n > 0 && !s.o.open {
		first, last = s.o.item(0), s.o.item(n-1)
	} else if s.o.kind != KindInterval {
		return Unknown
	}
	switch {
	case first.o != integer || last.o != integer:
		return Unknown
	case greatest:
		return last
	}
	return first
}
