package value

import (
	"slices"
	"strings"
)

var empty = Value{&object{kind: KindSequence, hash: mix(99)}, 0}

// Tuple returns a sequence of these elements, which it keeps.
func Tuple(items ...Value) Value {
	if len(items) == 0 {
		return empty
	}
	o := &object{kind: KindSequence, items: items}
	var h uint64
	for _, v := range items {
		h = plus(times(h, base), v.Hash())
		o.unknown = o.unknown || v.vague()
	}
	o.hash = ofLength(h, len(items))
	return Value{o, 0}
}

func ofLength(h uint64, n int) uint64 { return mix(h ^ uint64(n)<<40) }

// Append returns a sequence with one more element.
func Append(s, v Value) Value {
	o := s.o
	if o.kind != KindSequence {
		return Unknown
	}
	// Once something has needed all elements in a row, a log serves the sequence better than a tree.
	if InTree(s) && o.tree.items.flat == nil && !v.vague() {
		return largePut(s, Int(int64(o.size()+1)), v)
	}
	if l, end := o.log, int(o.n)+o.size(); l != nil && end < len(l.items) && surely(l.items[end], v) {
		return l.window(int(o.n), end+1) // another state appended the same
	}
	l, from := o.growable()
	l.add(v)
	return l.window(from, len(l.items))
}

// allIn says whether all elements of a sequence are in a set.
func (o *object) allIn(set Value) Truth {
	if o.tree != nil {
		return o.tree.allIn(set)
	}
	l, from, start := o.log, int(o.n), 0
	if l != nil && (l.set.None() || !Identical(l.set, set)) {
		l.set, l.typed = set, 0
	} else if l != nil {
		start = max(0, l.typed-from)
	}
	for i := start; i < len(o.items); i++ {
		if in := In(o.items[i], set); in != Yes {
			return in
		}
		if l != nil && l.typed == from+i {
			l.typed++
		}
	}
	return Yes
}

// Copied returns how many elements had to be copied to make v of old. A changed tree counts in full,
// because any later operation may copy its elements once.
func Copied(old, v Value) int {
	switch {
	case v.o.net != nil && v.o.net != old.o.net:
		return int(v.n)
	case v.o == old.o, v.o.kind == KindInterval:
		return 0
	case InTree(v) && InTree(old) && v.o.tree.contents() == old.o.tree.keys: // DOMAIN
		return 0
	case v.o.log != nil && v.o.log == old.o.log:
		return max(0, v.o.size()-old.o.size())
	}
	return v.o.size() + len(v.o.text)
}

// Concat returns the elements of two sequences in one.
func Concat(s, t Value) Value {
	if s.o.kind == KindString && t.o.kind == KindString && len(s.o.text)+len(t.o.text) <= mostLazy {
		return String(s.o.text + t.o.text)
	}
	if s.o.kind != KindSequence || t.o.kind != KindSequence || s.o.size()+t.o.size() > most {
		return Unknown
	}
	if s.o.size() == 0 {
		return t
	}
	for _, v := range t.o.allItems() {
		s = Append(s, v)
	}
	return s
}

// SubSeq returns the elements from and to with all between them.
func SubSeq(s Value, from, to int64) Value {
	o := s.o
	switch n := int64(o.size()); {
	case s.isText():
		return substring(o.text, from, to)
	case o.kind != KindSequence:
		return Unknown
	case to < from:
		return empty
	case from < 1 || to > n:
		return Unknown
	case from == 1 && to == n:
		return s
	case to-from < short && n > far: // a message with a few entries must not keep an old log alive
		return Tuple(slices.Clone(o.allItems()[from-1 : to])...)
	}
	if l := o.log; l != nil {
		if last := l.last.o; last == nil || last.n != o.n+from-1 || int64(len(last.items)) != to-from+1 {
			l.last = l.window(int(o.n+from-1), int(o.n+to))
		}
		return l.last
	}
	return Tuple(o.allItems()[from-1 : to : to]...)
}

// Len returns the length of a sequence.
func Len(s Value) Value {
	if s.isText() {
		return textLen(s.o.text)
	}
	if s.o.kind != KindSequence {
		return Unknown
	}
	return Int(int64(s.o.size()))
}

// Elements returns the elements of a sequence, which must not be changed.
func Elements(s Value) (items []Value, ok bool) {
	return s.o.allItems(), s.o.kind == KindSequence
}

// Resize cuts a sequence, or pads it with unknown elements. If nothing is known about a long
// sequence it stays unknown, because every later line might have to build it again.
func Resize(s Value, n int64) Value {
	if s.o.kind != KindSequence && n <= 4*far {
		s = empty
	}
	if s.o.kind != KindSequence || n < 0 || n > most {
		return Unknown
	}
	if int64(s.o.size()) >= n {
		return SubSeq(s, 1, n)
	}
	l, from := s.o.growable()
	for len(l.items) < from+int(n) {
		l.add(Unknown)
	}
	return l.window(from, len(l.items))
}

// SamePrefix returns how many leading elements of two sequences are [Identical].
func SamePrefix(s, t Value) int {
	if s.o.kind != KindSequence || t.o.kind != KindSequence {
		return 0
	}
	var c comparison
	return c.prefix(s.o, t.o)
}

// CommonPrefix returns up to where the sequences in two functions are the same, for all keys.
func CommonPrefix(f, g Value) int64 {
	const all = 1 << 60
	x, y := f.o, g.o
	switch {
	case f == g:
		return all
	case !f.isFunction() || !g.isFunction() || x.size() != y.size() || !slices.Equal(x.allKeys(), y.allKeys()):
		return 0
	}
	n := int64(all)
	for i, s := range x.allItems() {
		t := y.item(i)
		if s == t {
			continue
		}
		if s.o.kind != KindSequence || t.o.kind != KindSequence {
			return 0
		}
		n = min(n, int64(SamePrefix(s, t)))
	}
	return n
}

// IsPrefix says whether t begins with s.
func IsPrefix(s, t Value) Truth {
	if s.isText() && t.isText() {
		return Is(strings.HasPrefix(t.o.text, s.o.text))
	}
	if s.o.kind != KindSequence || t.o.kind != KindSequence {
		return Maybe
	}
	n := int64(s.o.size())
	if n > int64(t.o.size()) {
		return No
	}
	if s.o.log != nil && t.o.log != nil && !s.o.unknown && !t.o.unknown { // saves building the prefix
		return Is(SamePrefix(s, t) == int(n))
	}
	return Equal(s, SubSeq(t, 1, n))
}
