package value

import (
	"slices"
	"sort"
)

// rope is a list that is cheap to change anywhere. It is a B-tree: a change copies one path from the
// root to a leaf, and shares all other nodes with the old version. No node points to an old version.
//
// Nodes split when they are full and vanish when they are empty. They never merge, so the depth is
// logarithmic in the number of values that were ever inserted.
type rope struct {
	size  int
	first Value   // guides the search in a sorted rope
	parts []*rope // nil in a leaf; none of them is empty
	flat  []Value // all values; above the leaves it is nil until [rope.all] is called

	hash, scale uint64 // see [rope.polynomial]; scale is 0 until that is called
	typed       *class // marks the set that has all values, see [tree.allIn]; may be nil
}

// widest is how many values a leaf has at most, and how many parts any other node. Tests lower it.
var widest = 32

func leaf(values []Value) *rope {
	r := &rope{size: len(values), flat: values}
	if len(values) > 0 {
		r.first = values[0]
	}
	return r
}

func branch(parts []*rope) *rope {
	r := &rope{parts: parts, first: parts[0].first}
	for _, p := range parts {
		r.size += p.size
	}
	return r
}

// nodes spreads a list evenly over as few nodes as possible.
func nodes[T any](list []T, node func([]T) *rope) (level []*rope) {
	for left := (len(list) + widest - 1) / widest; left > 0; left-- {
		own := list[:len(list)/left]
		if left > 1 || level != nil { // a shared array would keep replaced neighbours alive
			own = slices.Clone(own)
		}
		level, list = append(level, node(own)), list[len(own):]
	}
	return level
}

// root joins nodes, at least one, into a rope.
func root(level []*rope) *rope {
	for len(level) > 1 {
		level = nodes(level, branch)
	}
	return level[0]
}

// newRope returns a rope of at least one value.
func newRope(values []Value) *rope { return root(nodes(values, leaf)) }

// locate returns which part has position i, and the position within it. The end belongs to the last part.
func (r *rope) locate(i int) (part, within int) {
	for part < len(r.parts)-1 && i >= r.parts[part].size {
		i -= r.parts[part].size
		part++
	}
	return part, i
}

// down returns the part that has position i, and the position within it.
func (r *rope) down(i int) (*rope, int) {
	part, i := r.locate(i)
	return r.parts[part], i
}

func (r *rope) at(i int) Value {
	for r.flat == nil {
		r, i = r.down(i)
	}
	return r.flat[i]
}

// search returns where a value is in a sorted rope, or where it belongs.
func (r *rope) search(v Value) (at int, found bool) {
	for r.flat == nil {
		k := sort.Search(len(r.parts)-1, func(k int) bool { return compare(r.parts[k+1].first, v) > 0 })
		for _, p := range r.parts[:k] {
			at += p.size
		}
		r = r.parts[k]
	}
	i, found := slices.BinarySearchFunc(r.flat, v, compare)
	return at + i, found
}

// splice drops 0 or 1 values at position i, and inserts others there. The result must not be empty.
func (r *rope) splice(i, drop int, insert ...Value) *rope { return root(r.spliced(i, drop, insert)) }

// spliced returns the nodes that replace r: none, one or two.
func (r *rope) spliced(i, drop int, insert []Value) []*rope {
	if r.parts == nil {
		return nodes(slices.Concat(r.flat[:i], insert, r.flat[i+drop:]), leaf)
	}
	k, i := r.locate(i)
	return nodes(slices.Concat(r.parts[:k], r.parts[k].spliced(i, drop, insert), r.parts[k+1:]), branch)
}

// leaves yields the values in order, a slice at a time. It returns false as soon as yield does.
func (r *rope) leaves(yield func([]Value) bool) bool {
	if r.flat != nil {
		return yield(r.flat)
	}
	for _, p := range r.parts {
		if !p.leaves(yield) {
			return false
		}
	}
	return true
}

// all returns the values as a slice, which it builds only once.
func (r *rope) all() []Value {
	if r.flat == nil {
		flat := make([]Value, 0, r.size)
		r.leaves(func(values []Value) bool { flat = append(flat, values...); return true })
		r.flat = flat
	}
	return r.flat
}

// polynomial returns the hash that [Tuple] computes of the values, and base^size.
func (r *rope) polynomial() (hash, scale uint64) {
	switch {
	case r.scale != 0:
	case r.parts == nil:
		for _, v := range r.flat {
			r.hash = plus(times(r.hash, base), v.Hash())
		}
		r.scale = power(r.size)
	default:
		for _, p := range r.parts {
			hash, scale := p.polynomial()
			r.hash = plus(times(r.hash, scale), hash)
		}
		r.scale = power(r.size)
	}
	return r.hash, r.scale
}

// allIn says whether all values are in a set. It skips the nodes that have the mark of that set.
func (r *rope) allIn(set Value, mark *class) Truth {
	if r.typed == mark {
		return Yes
	}
	for _, p := range r.parts {
		if in := p.allIn(set, mark); in != Yes {
			return in
		}
	}
	for i := 0; r.parts == nil && i < r.size; i++ {
		if in := In(r.flat[i], set); in != Yes {
			return in
		}
	}
	r.typed = mark
	return Yes
}

// shared returns a number of values that are one in memory, from position i of a and position j of b on.
// More may follow, but it returns 0 only if the first two are not. It looks at one path in each rope.
func shared(a *rope, i int, b *rope, j int) (n int) {
	if a == b && i == j {
		return a.size - i
	}
	for a.parts != nil || b.parts != nil {
		if a.parts != nil && b.parts != nil {
			k, inA := a.locate(i)
			l, inB := b.locate(j)
			for ; inA == inB && k < len(a.parts) && l < len(b.parts) && a.parts[k] == b.parts[l]; k, l = k+1, l+1 {
				n += a.parts[k].size
			}
			if n > 0 {
				return n - inA
			}
		}
		heightA, heightB := a.height(), b.height()
		if heightA >= heightB {
			a, i = a.down(i)
		}
		if heightB >= heightA {
			b, j = b.down(j)
		}
	}
	for end := min(a.size-i, b.size-j, widest); n < end && a.flat[i+n] == b.flat[j+n]; {
		n++
	}
	return n
}

// height is the distance to the leaves, which is the same for all of them.
func (r *rope) height() (n int) {
	for ; r.parts != nil; r = r.parts[0] {
		n++
	}
	return n
}
