package value

// log is memory that sequences share: each is a window into it. Appending to a sequence that
// ends where the memory ends takes the next place in it; any other is copied first.
type log struct {
	items []Value
	marks []mark // marks[i] is about the first i items
	last  Value  // the latest result of SubSeq; invariants ask for the same one many times

	// The first typed items are members of the set with this hash, so a type invariant skips them.
	typed int
	set   uint64
}

// mark is what is known of a prefix.
type mark struct {
	hash    uint64
	unknown int // how many items are unknown or have unknown parts
}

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

func (l *log) add(v Value) {
	m := l.marks[len(l.items)]
	m.hash = plus(times(m.hash, base), v.Hash())
	if v.vague() {
		m.unknown++
	}
	l.items, l.marks = append(l.items, v), append(l.marks, m)
}

// window returns the items from+1 to to as a sequence.
func (l *log) window(from, to int) Value {
	if from >= to {
		return empty
	}
	a, b := l.marks[from], l.marks[to]
	h := b.hash
	if from > 0 {
		h = minus(h, times(a.hash, power(to-from)))
	}
	return Value{&object{
		kind: KindSequence, items: l.items[from:to:to], n: int64(from), log: l,
		hash: ofLength(h, to-from), unknown: b.unknown > a.unknown,
	}, 0}
}

// Append returns a sequence with one more element.
func Append(s, v Value) Value {
	o := s.o
	if o.kind != KindSequence {
		return Unknown
	}
	l, from, n := o.log, int(o.n), len(o.items)
	switch {
	case l != nil && from+n < len(l.items) && surely(l.items[from+n], v): // another state appended the same
		return l.window(from, from+n+1)
	case l == nil || from+n < len(l.items) || from > n+far: // a queue lets go of its old elements, too
		l, from = &log{items: make([]Value, 0, n+n/4+2), marks: make([]mark, 1, n+n/4+3)}, 0
		for _, x := range o.items {
			l.add(x)
		}
	}
	l.add(v)
	return l.window(from, from+n+1)
}

// allIn says whether all elements of a sequence are in a set.
func (o *object) allIn(set Value) Truth {
	l, from, start := o.log, int(o.n), 0
	if l != nil && l.set != set.Hash() {
		l.set, l.typed = set.Hash(), 0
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

// Copied returns how many elements had to be copied to make v of old.
func Copied(old, v Value) int {
	switch {
	case v.o.net != nil && v.o.net != old.o.net:
		return int(v.n)
	case v.o == old.o:
		return 0
	case v.o.log != nil && v.o.log == old.o.log:
		return max(0, len(v.o.items)-len(old.o.items))
	}
	return len(v.o.items) + len(v.o.text)
}

// Concat returns the elements of two sequences in one.
func Concat(s, t Value) Value {
	if s.o.kind == KindString && t.o.kind == KindString && len(s.o.text)+len(t.o.text) <= mostLazy {
		return String(s.o.text + t.o.text)
	}
	if s.o.kind != KindSequence || t.o.kind != KindSequence || len(s.o.items)+len(t.o.items) > most {
		return Unknown
	}
	if len(s.o.items) == 0 {
		return t
	}
	for _, v := range t.o.items {
		s = Append(s, v)
	}
	return s
}

// SubSeq returns the elements from and to with all between them.
func SubSeq(s Value, from, to int64) Value {
	o := s.o
	switch n := int64(len(o.items)); {
	case o.kind != KindSequence:
		return Unknown
	case to < from:
		return empty
	case from < 1 || to > n:
		return Unknown
	case from == 1 && to == n:
		return s
	}
	if l := o.log; l != nil {
		if last := l.last.o; last == nil || last.n != o.n+from-1 || int64(len(last.items)) != to-from+1 {
			l.last = l.window(int(o.n+from-1), int(o.n+to))
		}
		return l.last
	}
	return Tuple(o.items[from-1 : to : to]...)
}

// Len returns the length of a sequence.
func Len(s Value) Value {
	if s.o.kind == KindString && !s.o.model {
		return Int(int64(len(s.o.text)))
	}
	if s.o.kind != KindSequence {
		return Unknown
	}
	return Int(int64(len(s.o.items)))
}

// Elements returns the elements of a sequence, which must not be changed.
func Elements(s Value) (items []Value, ok bool) {
	return s.o.items, s.o.kind == KindSequence
}

// Resize cuts a sequence, or lengthens it with unknown elements.
func Resize(s Value, n int64) Value {
	if s.o.kind != KindSequence {
		s = empty
	}
	if n < 0 || n > most {
		return Unknown
	}
	if int64(len(s.o.items)) >= n {
		return SubSeq(s, 1, n)
	}
	for int64(len(s.o.items)) < n {
		s = Append(s, Unknown)
	}
	return s
}

// SamePrefix returns how many elements two sequences surely have in common at their beginning.
func SamePrefix(s, t Value) int {
	x, y := s.o, t.o
	if x.kind != KindSequence || y.kind != KindSequence {
		return 0
	}
	n := min(len(x.items), len(y.items))
	if x.log != nil && x.log == y.log && x.n == y.n {
		return n
	}
	low, high := 0, n
	for low < high {
		mid := (low + high + 1) / 2
		if equalUpTo(s, t, int64(mid)) == Yes {
			low = mid
		} else {
			high = mid - 1
		}
	}
	return low
}

// CommonPrefix returns up to where the sequences in two functions are the same, for all keys.
func CommonPrefix(f, g Value) int64 {
	const all = 1 << 60
	x, y := f.o, g.o
	switch {
	case f == g:
		return all
	case !f.isFunction() || !g.isFunction() || len(x.items) != len(y.items):
		return 0
	}
	n := int64(all)
	for i, s := range x.items {
		t := y.items[i]
		if s == t {
			continue
		}
		if s.o.kind != KindSequence || t.o.kind != KindSequence || len(x.keys) > 0 && x.keys[i] != y.keys[i] {
			return 0
		}
		n = min(n, int64(SamePrefix(s, t)))
	}
	return n
}

// IsPrefix says whether t begins with s.
func IsPrefix(s, t Value) Truth {
	if s.o.kind != KindSequence || t.o.kind != KindSequence {
		return Maybe
	}
	n := int64(len(s.o.items))
	if n > int64(len(t.o.items)) {
		return No
	}
	return equalUpTo(s, t, n)
}

// equalUpTo says whether SubSeq(s, 1, n) = SubSeq(t, 1, n). It builds neither of them if it can.
func equalUpTo(s, t Value, n int64) Truth {
	marked := func(o *object) bool {
		return o.log != nil && o.n == 0 && !o.unknown && n >= 0 && n <= int64(len(o.items))
	}
	if marked(s.o) && marked(t.o) {
		return Is(s.o.log.marks[n].hash == t.o.log.marks[n].hash)
	}
	return Equal(SubSeq(s, 1, n), SubSeq(t, 1, n))
}
