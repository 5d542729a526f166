package value

import "slices"

// Changes calls do for each member that only one of two sets has, or for each key at which two functions differ, in
// order. It returns false, without any call, if it cannot tell. Steps measures the work; it is small for two close
// versions of a tree.
func Changes(old, now Value, do func(Value)) (steps int, ok bool) {
	switch {
	case old == now:
		return 0, true
	case old.o.kind == KindInterval && now.o.kind == KindInterval:
		return 0, movedEnds(old, now, do)
	case !old.canList() || !now.canList() || old.IsSet() != now.IsSet():
		return 0, false
	}
	a, b := listingOf(old), listingOf(now)
	if old.o.kind == KindSequence && now.o.kind == KindSequence {
		a.keys, b.keys = nil, nil
	}
	i, j := 0, 0
	if old.o.log != nil && now.o.log != nil {
		i = SamePrefix(old, now)
		j = i
	}
	for ; i < a.size && j < b.size; steps++ {
		if n := a.shared(i, b, j); n > 0 {
			i, j = i+n, j+n
			continue
		}
		switch order := compare(a.key(i), b.key(j)); {
		case order < 0:
			do(a.key(i))
			i++
		case order > 0:
			do(b.key(j))
			j++
		default:
			if a.items != nil && !Identical(a.items.at(i), b.items.at(j)) {
				do(b.key(j))
			}
			i, j = i+1, j+1
		}
	}
	for ; i < a.size; i++ {
		do(a.key(i))
	}
	for ; j < b.size; j++ {
		do(b.key(j))
	}
	return steps, true
}

// movedEnds is [Changes] for two intervals.
func movedEnds(s, t Value, do func(Value)) (ok bool) {
	from, to := max(s.o.n, t.o.n), min(s.n, t.n) // what both have
	below := Interval(min(s.o.n, t.o.n), min(from-1, to))
	above := Interval(max(from, to+1), max(s.n, t.n))
	if !small(below) || !small(above) {
		return false
	}
	for _, v := range append(members(below), members(above)...) {
		do(v)
	}
	return true
}

// listing is the sorted keys of a set or a function, with the values of the function.
type listing struct {
	size  int
	keys  *rope // nil stands for 1..size
	items *rope // nil for a set
}

// canList reports whether v is a set or a function, and all of it is known.
func (v Value) canList() bool {
	return !v.vague() && (InTree(v) || v.isFunction() || v.o.kind == KindSet || v.o.kind == KindInterval && bound(v) < most)
}

func listingOf(v Value) listing {
	switch o := v.o; {
	case InTree(v):
		return listing{o.size(), o.tree.keys, o.tree.items}
	case o.kind == KindSequence:
		return listing{o.size(), nil, leaf(o.items)}
	case o.kind == KindFunction:
		return listing{o.size(), leaf(o.keys), leaf(o.items)}
	}
	return listing{int(bound(v)), leaf(members(v)), nil}
}

func (l listing) key(i int) Value {
	if l.keys == nil {
		return Int(int64(i + 1))
	}
	return l.keys.at(i)
}

// shared returns how many entries need no comparison, from position i of l and position j of m on.
func (l listing) shared(i int, m listing, j int) (n int) {
	switch {
	case l.keys != nil && m.keys != nil:
		n = shared(l.keys, i, m.keys, j)
	case l.keys == nil && m.keys == nil && i == j:
		n = l.size - i
	}
	if n > 0 && l.items != nil {
		n = min(n, shared(l.items, i, m.items, j))
	}
	return n
}

// Differences calls do for the place of every value that two functions with the same keys do not
// share, with the number of keys. It returns how many there are; -1 if their keys differ.
func Differences(f, g Value, do func(place, of int)) (n int) {
	x, y, size := f.o, g.o, f.o.size()
	switch {
	case x.kind != y.kind || !f.isFunction() || size != y.size() || x.kind == KindSequence && size > far:
		return -1
	case InTree(f) && InTree(g) && x.tree.keys == y.tree.keys:
		Changes(f, g, func(key Value) { do(Place(f, key), size); n++ })
		return n
	}
	if s, t := x.allKeys(), y.allKeys(); len(s) > 0 && &s[0] != &t[0] && !slices.EqualFunc(s, t, Identical) {
		return -1
	}
	s, t := x.allItems(), y.allItems()
	for i := range s {
		if s[i] != t[i] && !Identical(s[i], t[i]) {
			do(i, size)
			n++
		}
	}
	return n
}

// InDomain says whether x is in DOMAIN f. It does not build the domain of a function that is known.
func InDomain(x, f Value) Truth {
	if f.o.kind != KindFunction || f.vague() || x.vague() {
		return In(x, Domain(f))
	}
	_, ok := f.o.find(x)
	return Is(ok)
}

// withKey returns a function that also maps a key to v. All must be known, and f must be a [KindFunction].
func withKey(f, key, v Value, replace bool) Value {
	keys, items := f.o.allKeys(), f.o.allItems()
	i, has := slices.BinarySearchFunc(keys, key, compare)
	switch {
	case has && replace:
		return Set(f, key, v)
	case has:
		return f
	}
	keys = slices.Concat(keys[:i], []Value{key}, keys[i:])
	items = slices.Concat(items[:i], []Value{v}, items[i:])
	if consecutive(keys) && keys[0] == Int(1) {
		return Tuple(items...)
	}
	return Value{&object{kind: KindFunction, keys: keys, items: items, hash: plus(f.o.hash, pair(key, v))}, 0}
}

// withoutMember returns a set without x. Both must be known, and s must be a [KindSet].
func withoutMember(s, x Value) Value {
	i, has := s.o.find(x)
	if !has {
		return s
	}
	items := slices.Concat(s.o.allItems()[:i], s.o.allItems()[i+1:])
	if len(items) == 0 || consecutive(items) {
		return set(items)
	}
	return Value{&object{kind: KindSet, items: items, hash: minus(s.o.hash, asMember(x))}, 0}
}
