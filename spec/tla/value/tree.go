package value

// tree holds a large set or function that changes a few keys at a time. All of it is known.
//
// A value gets a tree with its first such change. It has the same kind, hash and order as without one.
// An interval or a sequence keeps its tree: when ids arrive out of order, the next gap comes soon.
type tree struct {
	keys  *rope // sorted; the members of a set
	items *rope // the values of a function; nil for a set

	keysHash  uint64 // of the keys as a [KindSet]
	pairsHash uint64 // of keys and items as a [KindFunction]

	within Value  // the set that [tree.allIn] was last asked about; may be none
	mark   *class // stands for that set in the nodes, without keeping it alive
}

// large is the size from which a tree is cheaper than a copy. Tests lower it, to no less than 2.
var large = 256

// InTree reports whether a value is stored so that [Changes] finds a few changes quickly, wherever they are.
func InTree(v Value) bool { return v.o.tree != nil }

// isLargeSet reports whether a change to a set should go through a tree.
func (v Value) isLargeSet() bool {
	return (v.o.kind == KindSet || v.o.kind == KindInterval) && bound(v) >= int64(large) && !v.vague() && small(v)
}

// isLargeFunction reports whether a change to a function should go through a tree.
func (v Value) isLargeFunction() bool { return v.o.size() >= large && v.isFunction() && !v.o.unknown }

// isFew reports whether a set is known, and so small that its members can be handled one at a time.
func (v Value) isFew() bool {
	return (v.o.kind == KindSet || v.o.kind == KindInterval) && bound(v) <= short && !v.vague()
}

// treeOf returns the tree of a large set or function, or builds one.
func treeOf(v Value) tree {
	if InTree(v) {
		return *v.o.tree
	}
	t, keys := tree{keysHash: none.o.hash, pairsHash: noPairs}, members(v)
	if v.isFunction() {
		keys, t.items = domain(v), newRope(v.o.items)
		for i, k := range keys {
			t.pairsHash = plus(t.pairsHash, pair(k, v.o.items[i]))
		}
	}
	for _, k := range keys {
		t.keysHash = plus(t.keysHash, asMember(k))
	}
	t.keys = newRope(keys)
	return t
}

// ends returns the first and the last key, if the keys form an interval.
func (t *tree) ends() (first, last int64, ok bool) {
	a, b := t.keys.first, t.keys.at(t.keys.size-1)
	return a.n, b.n, a.o == integer && b.o == integer && b.n-a.n == int64(t.keys.size-1)
}

// set returns the set of the keys.
func (t tree) set() Value {
	if t.keys.size < large {
		return set(t.keys.all())
	}
	t = tree{keys: t.keys, keysHash: t.keysHash}
	if first, last, ok := t.ends(); ok {
		return Value{&object{kind: KindInterval, n: first, grown: true, tree: &t}, last}
	}
	return Value{&object{kind: KindSet, hash: t.keysHash, tree: &t}, 0}
}

// function returns the function from the keys to the items.
func (t tree) function() Value {
	if first, _, ok := t.ends(); ok && first == 1 {
		hash, _ := t.items.polynomial()
		return Value{&object{kind: KindSequence, hash: ofLength(hash, t.items.size), tree: &t}, 0}
	}
	return Value{&object{kind: KindFunction, hash: t.pairsHash, tree: &t}, 0}
}

// allIn says whether all items are in a set. A type invariant asks this of each version, and only new nodes are read.
func (t *tree) allIn(set Value) Truth {
	if t.within.None() || !Identical(t.within, set) {
		t.within, t.mark = set, &class{}
	}
	return t.items.allIn(set, t.mark)
}

// largeWith returns a large set with x, which must be known.
func largeWith(s, x Value) Value {
	if In(x, s) == Yes {
		return s
	}
	t := treeOf(s)
	i, _ := t.keys.search(x)
	t.keys, t.keysHash = t.keys.splice(i, 0, x), plus(t.keysHash, asMember(x))
	return t.set()
}

// largeWithout returns a large set without x, which must be known.
func largeWithout(s, x Value) Value {
	if In(x, s) == No {
		return s
	}
	t := treeOf(s)
	i, _ := t.keys.search(x)
	t.keys, t.keysHash = t.keys.splice(i, 1), minus(t.keysHash, asMember(x))
	return t.set()
}

// largePut returns a large function that maps a key, old or new, to v. Both must be known.
func largePut(f, key, v Value) Value {
	t := treeOf(f)
	switch i, has := t.keys.search(key); {
	case !has:
		t.keys, t.items = t.keys.splice(i, 0, key), t.items.splice(i, 0, v)
		t.keysHash = plus(t.keysHash, asMember(key))
	case t.items.at(i) == v:
		return f
	default:
		t.pairsHash = minus(t.pairsHash, pair(key, t.items.at(i)))
		t.items = t.items.splice(i, 1, v)
	}
	t.pairsHash = plus(t.pairsHash, pair(key, v))
	return t.function()
}

// The methods below read the keys and items of an object, whether or not it has a tree.

// size returns the number of items.
func (o *object) size() int {
	if o.tree != nil {
		return o.tree.keys.size
	}
	return len(o.items)
}

// item returns one item.
func (o *object) item(i int) Value {
	if o.tree != nil {
		return o.tree.item(i)
	}
	return o.items[i]
}

// allItems returns the items. The first call copies them out of a tree.
func (o *object) allItems() []Value {
	if o.tree != nil {
		return o.tree.allItems()
	}
	return o.items
}

// allKeys returns the keys; a set or a sequence has none. The first call copies them out of a tree.
func (o *object) allKeys() []Value {
	if o.tree != nil && o.kind == KindFunction {
		return o.tree.keys.all()
	}
	return o.keys
}

// key returns one key of a [KindFunction].
func (o *object) key(i int) Value {
	if o.tree != nil {
		return o.tree.keys.at(i)
	}
	return o.keys[i]
}

// find returns where x is among the members of a [KindSet], or the keys of a [KindFunction].
func (o *object) find(x Value) (int, bool) {
	switch {
	case o.tree != nil:
		return o.tree.keys.search(x)
	case o.kind == KindSet:
		return find(o.items, x)
	}
	return find(o.keys, x)
}

// contents returns what an object without a tree has in its items.
func (t *tree) contents() *rope {
	if t.items == nil {
		return t.keys
	}
	return t.items
}

func (t *tree) item(i int) Value { return t.contents().at(i) }

func (t *tree) allItems() []Value { return t.contents().all() }
