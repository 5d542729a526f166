package value

import "slices"

// Function returns the function that has these values for these keys, which are in any order
// and all different. It keeps both slices.
func Function(keys, items []Value) Value {
	if !slices.IsSortedFunc(keys, compare) {
		order := make([]int, len(keys))
		for i := range order {
			order[i] = i
		}
		slices.SortFunc(order, func(i, j int) int { return compare(keys[i], keys[j]) })
		k, v := make([]Value, len(keys)), make([]Value, len(keys))
		for i, j := range order {
			k[i], v[i] = keys[j], items[j]
		}
		keys, items = k, v
	}
	return function(keys, items)
}

// Sorted is [Function] for keys that are sorted already, such as the names of a record's fields.
func Sorted(keys, items []Value) Value { return function(keys, items) }

func function(keys, items []Value) Value {
	n := len(keys)
	if n == 0 {
		return empty
	}
	if keys[0] == Int(1) && keys[n-1] == Int(int64(n)) {
		return Tuple(items...)
	}
	o := &object{kind: KindFunction, keys: keys, items: items, hash: 11}
	for i, k := range keys {
		o.hash = plus(o.hash, pair(k, items[i]))
		o.unknown = o.unknown || k.vague() || items[i].vague()
	}
	return Value{o, 0}
}

func pair(k, v Value) uint64 { return mix(3*k.Hash() + v.Hash()) }

// Record returns a record. Names and values are kept.
func Record(names []string, items []Value) Value {
	keys := make([]Value, len(names))
	for i, n := range names {
		keys[i] = String(n)
	}
	return Function(keys, items)
}

// find returns where a key is among sorted ones.
func find(keys []Value, k Value) (int, bool) {
	if len(keys) > 12 {
		return slices.BinarySearchFunc(keys, k, compare)
	}
	for i := range keys { // usually it is the very same string
		if keys[i] == k {
			return i, true
		}
	}
	for i := range keys {
		if keys[i].o.hash == k.o.hash && Identical(keys[i], k) {
			return i, true
		}
	}
	return 0, false
}

// Apply returns f[x].
func Apply(f, x Value) Value {
	o := f.o
	if x.o.kind == KindString && o.kind == KindFunction && len(o.keys) <= 12 { // the most common case
		for i := range o.keys {
			if o.keys[i].o == x.o {
				return o.items[i]
			}
		}
	}
	switch o.kind {
	case KindSequence:
		if x.o == integer && x.n >= 1 && x.n <= int64(len(o.items)) {
			return o.items[x.n-1]
		}
	case KindFunction:
		if i, ok := find(o.keys, x); ok && (!x.vague() || surely(x, o.keys[i])) {
			return o.items[i]
		}
	case KindNetwork:
		if o.net.has(f, x) == Yes {
			return Int(1)
		}
	}
	return Unknown
}

// Field returns the value of a record's field and its place among the fields; at is a guess
// at the place, which saves the search.
func Field(r Value, name Value, at int) (Value, int) {
	o := r.o
	if o.kind != KindFunction && o.kind != KindUnknown || r.isHeap() {
		return Unknown, at
	}
	if at < len(o.keys) && o.keys[at] == name {
		return o.items[at], at
	}
	if i, ok := find(o.keys, name); ok {
		return o.items[i], i
	}
	return Unknown, at
}

// At returns f[x] if x is the key at this place, see [Place]. It is small enough to be inlined.
func At(f, x Value, place int) (v Value, ok bool) {
	if o := f.o; o.kind == KindFunction && uint(place) < uint(len(o.keys)) && o.keys[place] == x {
		return o.items[place], true
	}
	return Value{}, false
}

// Set returns [f EXCEPT ![x] = v].
func Set(f, x, v Value) Value {
	o := f.o
	switch o.kind {
	case KindSequence, KindFunction:
	case KindNetwork:
		return o.net.add(f, x)
	default:
		return Unknown
	}
	if x.vague() || o.unknown && partly(o.keys) {
		return anywhere(f, x, v)
	}
	if o.kind == KindSequence {
		if x.o != integer || x.n < 1 || x.n > int64(len(o.items)) {
			return f
		}
		items := slices.Clone(o.items)
		items[x.n-1] = v
		return Tuple(items...)
	}
	i, ok := find(o.keys, x)
	if !ok || o.items[i] == v && !v.IsUnknown() {
		return f
	}
	g := withItems(o.items)
	g.kind, g.keys, g.items[i] = KindFunction, o.keys, v
	g.hash = plus(minus(o.hash, pair(x, o.items[i])), pair(x, v))
	g.unknown = v.vague() || o.unknown && partly(g.items)
	return Value{g, 0}
}

// withItems returns a new object with a copy of the items. For a few, one allocation holds both.
func withItems(items []Value) *object {
	if len(items) > 4 {
		return &object{items: slices.Clone(items)}
	}
	both := &struct {
		object
		room [4]Value
	}{}
	both.items = both.room[:copy(both.room[:], items):len(items)]
	return &both.object
}

// anywhere is [f EXCEPT ![x] = v] where x is not known: every value may be v.
func anywhere(f, x, v Value) Value {
	items := slices.Clone(f.o.items)
	for i, k := range domain(f) {
		if Equal(k, x) != No {
			items[i] = Join(items[i], v)
		}
	}
	if f.o.kind == KindSequence {
		return Tuple(items...)
	}
	return function(f.o.keys, items)
}

func partly(items []Value) bool {
	for _, v := range items {
		if v.vague() {
			return true
		}
	}
	return false
}

// domain returns the sorted keys of a function.
func domain(f Value) []Value {
	if f.o.kind != KindSequence {
		return f.o.keys
	}
	keys := make([]Value, len(f.o.items))
	for i := range keys {
		keys[i] = Int(int64(i + 1))
	}
	return keys
}

// Domain returns DOMAIN f.
func Domain(f Value) Value {
	if f.isHeap() {
		return set(f.o.keys)
	}
	switch f.o.kind {
	case KindSequence:
		return Interval(1, int64(len(f.o.items)))
	case KindFunction:
		return set(f.o.keys)
	case KindNetwork:
		return f
	}
	return Unknown
}

// Merge returns f @@ g: both functions in one, where f is stronger.
func Merge(f, g Value) Value {
	if f.o.kind == KindNetwork || g.o.kind == KindNetwork {
		return intoNetwork(f, g)
	}
	if !f.isFunction() || !g.isFunction() {
		return Unknown
	}
	mine, others := domain(f), domain(g)
	switch { // most functions grow by one key, which needs no sorting
	case f.vague() || g.vague():
	case f.o.kind == KindFunction && len(others) == 1:
		return withKey(f, others[0], g.o.items[0], false)
	case g.o.kind == KindFunction && len(mine) == 1:
		return withKey(g, mine[0], f.o.items[0], true)
	}
	if partly(mine) || partly(others) { // two keys may be the same
		return Unknown
	}
	keys, items := slices.Clone(mine), slices.Clone(f.o.items)
	for i, k := range others {
		if _, ok := find(mine, k); !ok {
			keys, items = append(keys, k), append(items, g.o.items[i])
		}
	}
	return Function(keys, items)
}

func (v Value) isFunction() bool { return v.o.kind == KindFunction || v.o.kind == KindSequence }

// Join returns what two values have in common; the rest of it is unknown.
func Join(a, b Value) Value {
	budget := mostLazy
	return join(a, b, &budget)
}

// join looks at no more parts than the budget allows. Values share parts, so there may be 2^n.
func join(a, b Value, budget *int) Value {
	x, y := a.o, b.o
	if Identical(a, b) {
		return a
	}
	switch *budget -= len(x.items); {
	case *budget < 0:
		return Unknown
	case x.kind == KindFunction && y.kind == KindFunction && len(x.keys) == len(y.keys):
		for i := range x.keys {
			if !Identical(x.keys[i], y.keys[i]) {
				return Unknown
			}
		}
	case x.kind == KindSequence && y.kind == KindSequence && len(x.items) == len(y.items) && len(x.items) <= far:
	default:
		return Unknown
	}
	items := make([]Value, len(x.items))
	for i := range items {
		items[i] = join(x.items[i], y.items[i], budget)
	}
	if x.kind == KindSequence {
		return Tuple(items...)
	}
	return function(x.keys, items)
}

// Forget returns a function with the domain of f and unknown values; Unknown if f is no function.
func Forget(f Value) Value {
	if !f.isFunction() {
		return Unknown
	}
	return function(domain(f), slices.Repeat([]Value{Unknown}, len(f.o.items)))
}

// Differences calls do for the place of every value that two functions with the same keys do not
// share, with the number of keys. It returns how many there are; -1 if their keys differ.
func Differences(f, g Value, do func(place, of int)) (n int) {
	x, y := f.o, g.o
	if x.kind != KindFunction || y.kind != KindFunction || len(x.keys) != len(y.keys) || &x.keys[0] != &y.keys[0] && !slices.EqualFunc(x.keys, y.keys, Identical) {
		if x.kind != KindSequence || y.kind != KindSequence || len(x.items) != len(y.items) || len(x.items) > far {
			return -1
		}
	}
	for i := range x.items {
		if x.items[i] != y.items[i] && !Identical(x.items[i], y.items[i]) {
			do(i, len(x.items))
			n++
		}
	}
	return n
}

// Place returns where the value for a key stands among the values of a function; -1 if nowhere.
func Place(f, key Value) int {
	switch f.o.kind {
	case KindSequence:
		if n, ok := key.AsInt(); ok {
			return int(n) - 1
		}
	case KindFunction:
		if i, ok := find(f.o.keys, key); ok {
			return i
		}
	}
	return -1
}
