package value

// Kind is the form of a value.
type Kind uint8

// The forms, in the order in which values are sorted.
const (
	KindUnknown Kind = iota
	KindInt
	KindBool
	KindString   // also a model value
	KindSequence // also a tuple, and the empty function
	KindFunction // also a record
	KindInterval // a set of consecutive integers, at least one
	KindSet      // any other finite set
	KindNetwork  // all messages that were ever sent, see [Network]
	KindLazy     // a set that is only asked for its members, such as Nat
)

// Value is a value of TLA+. The zero Value is none at all: see [Value.None].
type Value struct {
	o *object
	n int64 // an integer, 0 or 1 of a Boolean, the last of an interval, the weight of a lazy set
}

// object is what values share. Only its class and the caches in its tree ever change.
//
// An object with a tree has nil for keys and items. Read them through methods such as [object.item],
// unless the object cannot have a tree: it is a string, a lazy set, or partly unknown.
type object struct {
	kind    Kind
	form    form   // of a lazy set
	unknown bool   // a part is unknown, or it is a lazy set
	open    bool   // a set that may have more members; a network from which a message was taken; a heap
	model   bool   // a string that is a model value, see [Model]
	grown   bool   // an interval that grew member by member, and may be listed like any other set
	hash    uint64 // 0 where it depends on Value.n

	text  string  // a string
	keys  []Value // of a function, sorted
	items []Value // the values of a function, the members of a set (sorted), the elements of a sequence
	n     int64   // the first member of an interval; where a sequence starts in log; the size of a lazy set
	log   *log    // the memory that a sequence shares with others; nil if it has its own
	net   *network
	tree  *tree  // replaces keys and items in a large value that was changed
	class *class // nil until a long comparison finds an identical object
}

var (
	integer = &object{kind: KindInt}
	boolean = &object{kind: KindBool}

	// Unknown is a value of which nothing is known.
	Unknown = Value{&object{kind: KindUnknown, unknown: true, hash: mix(1)}, 0}

	// True and False are the Booleans.
	True, False = Yes.Value(), No.Value()
)

// Int returns an integer.
func Int(n int64) Value { return Value{integer, n} }

// String returns a string, or the model value of that name.
func String(s string) Value {
	h := uint64(14695981039346656037)
	for i := range len(s) {
		h = (h ^ uint64(s[i])) * 1099511628211
	}
	return Value{&object{kind: KindString, text: s, hash: mix(h)}, 0}
}

// Model returns a model value, such as None. It equals the string of that name. A log that shows
// it cannot mean a record or a set.
func Model(name string) Value {
	v := String(name)
	v.o.model = true
	return v
}

// Fresh returns a value that differs from all others: CHOOSE v : v \notin S. The place separates
// values with the same name. A log may write it as anything that is not in S.
func Fresh(name, place string, notIn Value) Value {
	v := String(name)
	v.o.keys, v.o.items = []Value{String(place)}, []Value{notIn}
	return v
}

// Partial returns a record of which only these fields are known, such as a message that the network
// has forgotten. [Field] reads them. For every other operation the value is unknown.
func Partial(fields, values []Value) Value {
	if len(fields) == 0 {
		return Unknown
	}
	known := Function(append([]Value(nil), fields...), append([]Value(nil), values...))
	return Value{&object{kind: KindUnknown, unknown: true, hash: Unknown.o.hash, keys: known.o.keys, items: known.o.items}, 0}
}

// Singletons returns the objects that values recognise by their address. A saved state must refer
// to them, not copy them.
func Singletons() []any { return []any{integer, boolean, Unknown.o} }

// None reports whether v is the zero Value, which stands for no value at all.
func (v Value) None() bool { return v.o == nil }

// Kind returns the form of the value.
func (v Value) Kind() Kind { return v.o.kind }

// IsUnknown reports whether the value counts as [Unknown]. A [Partial] record does.
func (v Value) IsUnknown() bool { return v.o != nil && v.o.kind == KindUnknown }

// Partly reports whether the value, or a part of it, is unknown.
func (v Value) Partly() bool { return v.o.unknown }

// vague reports whether two values that look like v may still differ: a part is unknown, or v is a
// set that may have more members. Whatever holds such a value is partly unknown.
func (v Value) vague() bool { return v.o.unknown || v.o.open && v.o.kind == KindSet }

// Same reports whether two values are one in memory. If they are, they are equal.
func (v Value) Same(w Value) bool { return v == w }

// AsInt returns an integer.
func (v Value) AsInt() (n int64, ok bool) { return v.n, v.o == integer }

// Text returns a string or the name of a model value.
func (v Value) Text() (s string, ok bool) { return v.o.text, v.o.kind == KindString }

// IsModel reports whether v is a model value, and not the string of that name.
func (v Value) IsModel() bool { return v.o.model }

// Hash is equal for identical values. Different values may share a hash too, see [Identical].
func (v Value) Hash() uint64 {
	if v.o.hash != 0 {
		return v.o.hash
	}
	return v.computeHash()
}

func (v Value) computeHash() uint64 {
	switch v.o.kind {
	case KindNetwork:
		return v.o.net.hashes[v.n]
	case KindInt:
		return mix(uint64(v.n) + 0x1234567)
	case KindBool:
		return mix(uint64(v.n) + 0x7654321_0000)
	case KindInterval:
		return mix(mix(uint64(v.n)+3) + uint64(v.o.n))
	}
	return v.o.hash
}
