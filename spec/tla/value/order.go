package value

import (
	"cmp"
	"slices"
	"strings"
)

// Every comparison is exact. Different hashes prove that two values differ. Equal hashes prove
// nothing, so we then compare the parts, and remember the result if that took long.

// Identical reports whether two values have the same known and unknown parts.
func Identical(a, b Value) bool {
	if a.o == b.o {
		return a.n == b.n
	}
	return a.o.hash == b.o.hash && compare(a, b) == 0
}

// compare is the order of keys and members. Numbers and strings sort as people expect. Other
// values sort by their hash, and then by their parts.
func compare(a, b Value) int {
	var c comparison
	return c.values(a, b)
}

// comparison counts the parts that one comparison has visited.
type comparison struct{ visited int }

func (c *comparison) values(a, b Value) int {
	x, y := a.o, b.o
	switch {
	case x.kind != y.kind:
		return cmp.Compare(x.kind, y.kind)
	case x == integer || x == boolean:
		return cmp.Compare(a.n, b.n)
	case a == b:
		return 0
	case x.kind == KindString && x.text != y.text:
		return strings.Compare(x.text, y.text)
	case x.kind == KindString:
		return c.lists(x.keys, y.keys) // see [Fresh]
	case a.Hash() != b.Hash():
		return cmp.Compare(a.Hash(), b.Hash())
	case x.open != y.open:
		return cmp.Compare(Is(x.open), Is(y.open))
	case x.kind == KindInterval:
		return cmp.Or(cmp.Compare(x.n, y.n), cmp.Compare(a.n, b.n))
	case x.kind == KindNetwork:
		return cmp.Or(cmp.Compare(Is(x.net.lost), Is(y.net.lost)), c.unordered(x.net.messages[:a.n], y.net.messages[:b.n]))
	}
	return c.objects(x, y)
}

// objects compares two values of the same kind by their keys and items.
func (c *comparison) objects(x, y *object) int {
	switch {
	case x.class != nil && x.class == y.class:
		return 0
	case x.form != y.form:
		return cmp.Compare(x.form, y.form)
	}
	before, same := c.visited, 0
	if x.log != nil && y.log != nil {
		same = c.prefix(x, y)
	}
	order := 0
	if x.tree == nil || y.tree == nil || !c.twins(x.tree.keys, y.tree.keys) || !c.twins(x.tree.items, y.tree.items) {
		if order = c.lists(x.allKeys(), y.allKeys()); order == 0 {
			order = c.lists(x.allItems()[same:], y.allItems()[same:])
		}
	}
	if order == 0 && c.visited-before > far {
		unite(x, y)
	}
	return order
}

func (c *comparison) lists(s, t []Value) int {
	if len(s) != len(t) || len(s) == 0 || &s[0] == &t[0] {
		return cmp.Compare(len(s), len(t))
	}
	c.visited += len(s)
	for i := range s {
		if s[i] == t[i] {
			continue
		}
		if order := c.values(s[i], t[i]); order != 0 {
			return order
		}
	}
	return 0
}

// twins reports whether a quick look proves two ropes identical. Both may be nil.
func (c *comparison) twins(a, b *rope) bool {
	if a == b || a.size != b.size {
		return a == b
	}
	same, _ := c.skim(a, b)
	return same == a.size
}

// skim returns how many leading values of two ropes are identical. If the ropes share little, it
// stops early and done is false: slices are then faster to compare.
func (c *comparison) skim(a, b *rope) (same int, done bool) {
	for range far {
		if same == min(a.size, b.size) {
			return same, true
		}
		c.visited++
		n := shared(a, same, b, same)
		if n == 0 && c.values(a.at(same), b.at(same)) != 0 {
			return same, true
		}
		same += max(n, 1)
	}
	return same, false
}

// unordered compares the messages of two networks. Usually only the last few differ.
func (c *comparison) unordered(s, t []Value) int {
	for len(s) > 0 && len(t) > 0 && s[0] == t[0] {
		s, t = s[1:], t[1:]
	}
	return c.lists(slices.SortedFunc(slices.Values(s), compare), slices.SortedFunc(slices.Values(t), compare))
}

// class marks objects that were found identical. Without it, comparing values that share their
// parts, such as x' = <<x, x>>, would take exponential time. It keeps none of the objects alive.
type class struct{ size int }

// unite puts two identical objects into the larger of their classes.
func unite(x, y *object) {
	if x.class == nil || y.class != nil && y.class.size > x.class.size {
		x, y = y, x
	}
	if x.class == nil {
		x.class = &class{size: 1}
	}
	y.class = x.class
	x.class.size++
}

// prefix returns how many leading elements of two sequences are identical. For sequences that
// grow, it only looks at the elements that are new since the last call.
func (c *comparison) prefix(x, y *object) (same int) {
	n := min(x.size(), y.size())
	var known *overlap
	if x.log != nil && x.log == y.log && x.n == y.n {
		return n
	}
	if x.log != nil && y.log != nil && n > short {
		known = x.log.overlap(int(x.n), y.log, int(y.n))
		same = min(n, known.to-int(x.n))
	}
	if x.tree != nil && y.tree != nil {
		var done bool
		if same, done = c.skim(x.tree.items, y.tree.items); done {
			return same
		}
	}
	for s, t := x.allItems(), y.allItems(); same < n && (s[same] == t[same] || c.values(s[same], t[same]) == 0); same++ {
		c.visited++
	}
	if known != nil {
		known.to = max(known.to, int(x.n)+same)
	}
	return same
}
