package value

// Patched returns the function on a domain that is like f, except for the keys that f lacks and the members of some
// sets. It calls at for the values of these. It returns no value if building the whole function is the better way: f is
// small, much changes, or something is unknown. Steps measures the work.
func Patched(f, domain Value, exceptions []Value, at func(key Value) Value) (g Value, steps int) {
	if !f.isLargeFunction() || !domain.isLargeSet() {
		return Value{}, 0
	}
	few := f.o.size() / 16 // a change to a tree costs as much as copying that many values
	var keys []Value
	for _, set := range exceptions {
		if !set.IsSet() || !set.canList() || !Listable(set, few) {
			return Value{}, 0
		}
		keys = append(keys, members(set)...)
	}
	steps, ok := Changes(Domain(f), domain, func(key Value) { keys = append(keys, key) })
	if !ok || len(keys) > few {
		return Value{}, steps
	}
	for _, key := range sorted(keys) {
		if In(key, domain) == No {
			f = largeRemove(f, key)
			continue
		}
		v := at(key)
		if v.vague() {
			return Value{}, steps
		}
		f = largePut(f, key, v)
	}
	return f, steps
}

// largeRemove returns a large function without a key, which must be known.
func largeRemove(f, key Value) Value {
	t := treeOf(f)
	i, has := t.keys.search(key)
	if !has {
		return f
	}
	t.keysHash = minus(t.keysHash, asMember(key))
	t.pairsHash = minus(t.pairsHash, pair(key, t.items.at(i)))
	t.keys = t.keys.splice(i, 1)
	t.items = t.items.splice(i, 1)
	return t.function()
}
