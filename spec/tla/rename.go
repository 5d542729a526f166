package tla

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// renamer puts the names of a [symmetry] in the place of each other. Its slices have an element for each name.
type renamer struct {
	of *symmetry

	free  []int    // the class of a name that may be replaced; 0 for any other
	roles []uint64 // a hash of all places where a free name stands, which does not depend on the free names themselves
	to    []int    // which name replaces it

	uses    []use // those that were met so far
	budget  int   // how many more parts may be looked at
	isVague bool  // a part is unknown
	sorted  []int // memory for [renamer.sortByRole]
}

// use is one place where a free name stands.
type use struct {
	name  int
	place uint64 // a hash of the values around it
}

// How many parts of values are looked at. Values share their parts, so a small one may have very many.
const (
	mostStateParts    = 10_000
	mostConstantParts = 1_000_000
)

func newRenamer(y *symmetry) renamer {
	n := len(y.names)
	return renamer{of: y, free: make([]int, n), roles: make([]uint64, n), to: make([]int, n)}
}

// findRoles computes the roles of the free names in some values. It returns false if the values cannot be renamed,
// because they are too large or partly unknown.
func (r *renamer) findRoles(values []value.Value, mostParts int) bool {
	r.uses = r.uses[:0]
	r.budget = mostParts
	r.isVague = false
	r.shapeOfList(values)
	clear(r.roles)
	for _, u := range r.uses {
		r.roles[u.name] += u.place
	}
	return r.budget >= 0 && !r.isVague
}

// shape returns a hash of a value in which all free names of a class count as the same. It notes their uses.
func (r *renamer) shape(v value.Value) uint64 {
	r.budget--
	r.isVague = r.isVague || !isConcrete(v)
	if r.budget < 0 || r.isVague {
		return 0
	}
	switch v.Kind() {
	case value.KindString:
		if i := r.of.placeOf(v); i >= 0 && r.free[i] > 0 {
			r.uses = append(r.uses, use{name: i})
			return uint64(r.free[i])
		}
	case value.KindSequence:
		items, _ := value.Contents(v)
		return r.shapeOfList(items)
	case value.KindSet, value.KindFunction:
		return r.shapeOfUnordered(v)
	}
	return v.Hash()
}

func (r *renamer) shapeOfList(items []value.Value) (sum uint64) {
	for i, item := range items {
		first := len(r.uses)
		sum += r.enclose(first, blend(uint64(i), r.shape(item)))
	}
	return sum
}

// shapeOfUnordered is the shape of a set or a function.
func (r *renamer) shapeOfUnordered(v value.Value) uint64 {
	sum, keys := uint64(v.Kind()), value.Keys(v)
	items, _ := value.Contents(v)
	for i, item := range items {
		first, key := len(r.uses), uint64(0)
		if keys != nil {
			key = r.enclose(first, r.shape(keys[i]))
		}
		sum += r.enclose(first, blend(key, r.shape(item)))
	}
	return sum
}

// enclose notes that the uses from first on stand in a value of some shape, and returns that shape.
func (r *renamer) enclose(first int, shape uint64) uint64 {
	for i := first; i < len(r.uses); i++ {
		r.uses[i].place = blend(r.uses[i].place, shape)
	}
	return shape
}

func blend(a, b uint64) uint64 {
	h := (a*0x9e3779b97f4a7c15 ^ b + 1) * 0xd6e8feb86659fd93
	return h ^ h>>32
}

// isConcrete reports whether all parts of a value are known, and can be listed.
func isConcrete(v value.Value) bool {
	if v.Partly() || v.Kind() == value.KindNetwork {
		return false
	}
	return v.Kind() != value.KindSet || !value.Card(v).IsUnknown()
}

// keepAll lets each name stand for itself.
func (r *renamer) keepAll() {
	for i := range r.to {
		r.to[i] = i
	}
}

// sortByRole gives the first free name of a class to the one with the lowest role, and so on.
func (r *renamer) sortByRole(class []int) {
	r.sorted = r.sorted[:0]
	for _, i := range class {
		if r.free[i] > 0 {
			r.sorted = append(r.sorted, i)
		}
	}
	slices.SortFunc(r.sorted, func(a, b int) int { return cmp.Or(cmp.Compare(r.roles[a], r.roles[b]), a-b) })
	rest := r.sorted
	for _, i := range class {
		if r.free[i] > 0 {
			r.to[rest[0]] = i
			rest = rest[1:]
		}
	}
}

// renamed returns a concrete value with its names replaced.
func (r *renamer) renamed(v value.Value) value.Value {
	switch v.Kind() {
	case value.KindString:
		if i := r.of.placeOf(v); i >= 0 && r.to[i] != i {
			return r.of.names[r.to[i]].value
		}
	case value.KindSet, value.KindSequence, value.KindFunction:
		items, _ := value.Contents(v)
		items, hasNewItems := r.allRenamed(items)
		keys, hasNewKeys := r.allRenamed(value.Keys(v))
		switch {
		case !hasNewItems && !hasNewKeys:
		case v.Kind() == value.KindSet:
			return value.SetOf(items...)
		case v.Kind() == value.KindSequence:
			return value.Tuple(items...)
		default:
			return value.Function(keys, items)
		}
	}
	return v
}

// allRenamed returns a copy of some values with their names replaced, or the same slice if that changes none.
func (r *renamer) allRenamed(values []value.Value) (_ []value.Value, isCopy bool) {
	for i, v := range values {
		w := r.renamed(v)
		if w == v {
			continue
		}
		if !isCopy {
			values = slices.Clone(values)
			isCopy = true
		}
		values[i] = w
	}
	return values, isCopy
}
