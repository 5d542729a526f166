package value

import "slices"

// Changes calls do for each member that only one of two sets has, or for each key at which two functions differ. It
// returns false, without any call, if it cannot tell.
func Changes(old, now Value, do func(Value)) (ok bool) {
	if old == now {
		return true
	}
	a, okA := listingOf(old)
	b, okB := listingOf(now)
	if !okA || !okB || old.IsSet() != now.IsSet() {
		return false
	}
	i, j := 0, 0
	for i < len(a.keys) && j < len(b.keys) {
		order := 0
		if a.keys[i] != b.keys[j] { // nearly all keys were copied, and need no comparison
			order = compare(a.keys[i], b.keys[j])
		}
		switch {
		case order < 0:
			do(a.keys[i])
			i++
		case order > 0:
			do(b.keys[j])
			j++
		default:
			if a.items != nil && a.items[i] != b.items[j] && !Identical(a.items[i], b.items[j]) {
				do(b.keys[j])
			}
			i, j = i+1, j+1
		}
	}
	for _, key := range slices.Concat(a.keys[i:], b.keys[j:]) {
		do(key)
	}
	return true
}

// listing is the sorted keys of a function with their values. A set has only keys.
type listing struct{ keys, items []Value }

// listingOf lists a set or a function, if all of it is known.
func listingOf(v Value) (t listing, ok bool) {
	switch {
	case v.vague():
	case v.isFunction():
		return listing{domain(v), v.o.items}, true
	case v.o.kind == KindSet, v.o.kind == KindInterval && bound(v) < most:
		return listing{keys: members(v)}, true
	}
	return t, false
}

// InDomain says whether x is in DOMAIN f. It does not build the domain of a function that is known.
func InDomain(x, f Value) Truth {
	if f.o.kind != KindFunction || f.vague() || x.vague() {
		return In(x, Domain(f))
	}
	_, ok := find(f.o.keys, x)
	return Is(ok)
}

// withKey returns a function that also maps a key to v. All must be known, and f must not be a sequence.
func withKey(f, key, v Value, replace bool) Value {
	o := f.o
	i, has := slices.BinarySearchFunc(o.keys, key, compare)
	switch {
	case has && replace:
		return Set(f, key, v)
	case has:
		return f
	}
	keys := slices.Concat(o.keys[:i], []Value{key}, o.keys[i:])
	items := slices.Concat(o.items[:i], []Value{v}, o.items[i:])
	if consecutive(keys) && keys[0] == Int(1) {
		return Tuple(items...)
	}
	return Value{&object{kind: KindFunction, keys: keys, items: items, hash: plus(o.hash, pair(key, v))}, 0}
}

// withoutMember returns a set without x. Both must be known, and s must be a [KindSet].
func withoutMember(s, x Value) Value {
	i, has := find(s.o.items, x)
	if !has {
		return s
	}
	items := slices.Concat(s.o.items[:i], s.o.items[i+1:])
	if len(items) == 0 || consecutive(items) {
		return set(items)
	}
	return Value{&object{kind: KindSet, items: items, hash: minus(s.o.hash, asMember(x))}, 0}
}
