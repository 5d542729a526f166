package value

import "slices"

// A lazy set is not built. It stores how it is made of other sets, which is enough to test and to
// list its members. It is plain data, so a state that holds one can be saved.

// form is how a lazy set is made of the sets in its items.
type form uint8

const (
	naturals form = iota
	integers
	allStrings
	sequences  // Seq(items[0])
	powerset   // SUBSET items[0]
	product    // the functions f with f[keys[i]] \in items[i]
	union      // items[0] \cup items[1]
	difference // items[0] \ items[1]
)

var formNames = [...]string{"Nat", "Int", "STRING", "a set of sequences", "a set of subsets", "a set of functions", "a union", "a difference"}

const (
	huge     = 1 << 30 // the size of every finite set that is at least this large
	endless  = 1 << 31 // the size of a set that cannot be listed
	mostLazy = 1 << 16 // larger lazy sets and intervals are never built
	heaviest = 1 << 12 // bounds how deeply lazy sets nest, and so the cost of a membership test
)

// The infinite sets of TLA+.
var (
	Naturals = lazy(naturals, endless, nil)
	Integers = lazy(integers, endless, nil)
	Strings  = lazy(allStrings, endless, nil)
)

// lazy returns a set with at most size members.
func lazy(f form, size int64, keys []Value, sets ...Value) Value {
	h, weight, open := mix(uint64(f)+77), int64(1), false
	for _, k := range keys {
		h = mix(times(h, 7) + k.Hash())
	}
	for _, s := range sets {
		h = mix(times(h, 7) + s.Hash())
		open = open || !complete(s)
		switch {
		case s.o.kind != KindLazy:
		case f >= union:
			weight += s.n
		default:
			weight = max(weight, 2*s.n)
		}
	}
	if weight > heaviest {
		return Unknown
	}
	return Value{&object{kind: KindLazy, form: f, unknown: true, open: open, keys: keys, items: sets, n: size, hash: h}, weight}
}

// bound returns how many members [Each] lists at most: a number up to huge, or endless.
func bound(s Value) int64 {
	switch s.o.kind {
	case KindSet:
		return int64(s.o.size())
	case KindInterval:
		return min(s.n-s.o.n+1, huge)
	case KindNetwork:
		return s.n
	case KindLazy:
		return s.o.n
	}
	return endless
}

// Listable reports whether s is a set with at most n known members.
func Listable(s Value, n int) bool { return bound(s) <= int64(n) }

// small reports whether an operation may go through all members of s.
func small(s Value) bool {
	n := bound(s)
	return n <= mostLazy || s.o.kind == KindSet || s.o.grown && (n < most || InTree(s))
}

// Built returns a lazy set as an ordinary one if it is small enough, and any other value as it is.
// Only ordinary sets have the same hash when they are equal.
func Built(v Value) Value {
	if v.o.kind == KindLazy {
		if s := finite(v); s.IsSet() {
			return s
		}
	}
	return v
}

// Sequences returns Seq(s).
func Sequences(s Value) Value { return lazy(sequences, endless, nil, s) }

// Powerset returns SUBSET s.
func Powerset(s Value) Value {
	if n := bound(s); n < 64 {
		return lazy(powerset, 1<<min(n, 30), nil, s)
	}
	return lazy(powerset, endless, nil, s)
}

// Product returns the functions that map each of the sorted keys into the set at the same index:
// [S -> T], a set of records, or S \X T.
func Product(keys, sets []Value) Value {
	size := int64(1)
	for _, s := range sets {
		switch n := bound(s); {
		case Identical(s, none):
			return none
		case n == endless || size == endless || len(keys) > 256:
			size = endless
		default:
			size = min(size*n, huge)
		}
	}
	return lazy(product, size, keys, sets...)
}

// Functions returns [s -> t].
func Functions(s, t Value) Value {
	if s = finite(s); s.o.unknown {
		return Unknown
	}
	keys := members(s)
	return Product(keys, slices.Repeat([]Value{t}, len(keys)))
}

// either is the union of two sets, of which one is lazy or too large to list.
func either(s, t Value) Value {
	if max(bound(s), bound(t)) == endless {
		return lazy(union, endless, nil, s, t)
	}
	return lazy(union, min(bound(s)+bound(t), huge), nil, s, t)
}

// without is s \ t, where s is too large to list.
func without(s, t Value) Value {
	if s.o.kind == KindLazy && s.o.form == difference {
		s, t = s.o.items[0], Union(s.o.items[1], t)
	}
	return lazy(difference, endless, nil, s, t)
}

// Some returns members of an endless set that are worth trying. Most systems count from 0.
func Some(s Value) (list []Value) {
	for i := int64(-1); i <= 12 && s.o.kind == KindLazy; i++ {
		if In(Int(i), s) == Yes {
			list = append(list, Int(i))
		}
	}
	return list
}

// Any returns what all members of a set have in common: the domain, if they are functions.
func Any(s Value) Value {
	if s.o.kind != KindLazy || s.o.form != product {
		return Unknown
	}
	return function(s.o.keys, slices.Repeat([]Value{Unknown}, len(s.o.keys)))
}

// inLazy says whether v is a member of a lazy set.
func (o *object) inLazy(v Value) Truth {
	if v.IsUnknown() || v.o.kind == KindNetwork {
		return Maybe
	}
	switch o.form {
	case naturals, integers:
		return Is(v.o == integer && (v.n >= 0 || o.form == integers))
	case allStrings:
		return Is(v.o.kind == KindString)
	case sequences:
		if v.o.kind != KindSequence {
			return No
		}
		return v.o.allIn(o.items[0])
	case powerset:
		return Is(v.IsSet()).And(Subset(v, o.items[0]))
	case union:
		return In(v, o.items[0]).Or(In(v, o.items[1]))
	case difference:
		return In(v, o.items[0]).And(In(v, o.items[1]).Not())
	}
	if !v.isFunction() || v.o.size() != len(o.keys) || !slices.EqualFunc(domain(v), o.keys, Identical) {
		return No
	}
	answer := Yes
	for i := 0; i < len(o.items) && answer != No; i++ {
		answer = answer.And(In(v.o.item(i), o.items[i]))
	}
	return answer
}

// nth returns member i of a set, for i below its bound. It returns no value if that member also has
// a lower number.
func nth(s Value, i int64) Value {
	o := s.o
	switch {
	case o.kind == KindSet:
		return o.item(int(i))
	case o.kind == KindInterval:
		return Int(o.n + i)
	case o.kind == KindNetwork:
		return o.net.messages[i]
	case o.form == union && i < bound(o.items[0]):
		return nth(o.items[0], i)
	case o.form == union:
		if v := nth(o.items[1], i-bound(o.items[0])); !v.None() && In(v, o.items[0]) != Yes {
			return v
		}
		return Value{}
	}
	items := make([]Value, len(o.keys))
	for k := len(items) - 1; k >= 0; k-- { // a product: each digit of i picks one value
		n := bound(o.items[k])
		items[k], i = nth(o.items[k], i%n), i/n
	}
	for bit := int64(0); o.form == powerset && i>>bit > 0; bit++ {
		if i>>bit&1 == 1 {
			items = append(items, nth(o.items[0], bit))
		}
	}
	switch {
	case slices.ContainsFunc(items, Value.None):
		return Value{}
	case o.form == powerset:
		return SetOf(items...)
	}
	return function(o.keys, items)
}

// complete reports whether the numbers below its bound give all members of a set.
func complete(s Value) bool {
	if s.o.kind == KindNetwork {
		return !s.o.net.lost
	}
	return bound(s) < huge && !s.o.open
}

func equalLazy(a, b Value) Truth {
	if !a.IsSet() || !b.IsSet() {
		return No
	}
	return Subset(a, b).And(Subset(b, a))
}

// eachSubset calls do for the subsets of some members as TLC does, the smallest first. It reports whether do has
// returned true for all.
func eachSubset(all []Value, do func(Value) bool) bool {
	var chosen []Value
	var extend func(from, missing int) bool
	extend = func(from, missing int) bool {
		if missing == 0 {
			return do(SetOf(slices.Clone(chosen)...))
		}
		for i := from; i+missing <= len(all); i++ {
			chosen = append(chosen, all[i])
			if !extend(i+1, missing-1) {
				return false
			}
			chosen = chosen[:len(chosen)-1]
		}
		return true
	}
	for size := range len(all) + 1 {
		if !extend(0, size) {
			return false
		}
	}
	return true
}
