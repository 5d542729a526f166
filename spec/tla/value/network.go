package value

import "slices"

// network is every message that was ever sent. The real network may lose, repeat and reorder
// them, so none ever leaves it. Values share it: each knows how many of the messages it has.
type network struct {
	messages     []Value
	whole, taken *object        // of its values, see [Taken]
	hashes       []uint64       // hashes[n] is the hash of the first n messages
	places       map[uint64]int // where a message is, by its hash
	indexes      []*index
	vague        []int // the messages of which parts are unknown
	resent       []int // old messages that were sent again lately
	lost         bool  // old messages were forgotten: what is not here may have been sent
}

// index finds messages by what they have in some fields.
type index struct {
	fields  []Value
	latest  map[uint64]int32 // by the hash of the fields: the latest message, counted from 1
	earlier []int32          // by message: the one before it with the same hash; 0 if there is none
	vague   []int            // messages that have something unknown in these fields
}

// remembered is how many messages a network has at most. Then it keeps only the newest quarter.
const remembered = 1 << 14

// Network returns a network with its first messages. It stands for a set of messages, for a bag, and
// for a function from messages to how many there are.
func Network(first Value) Value { return intoNetwork(Value{newNetwork(0).whole, 0}, first) }

func newNetwork(room int) *network {
	s := &network{places: make(map[uint64]int, room), messages: make([]Value, 0, room), hashes: append(make([]uint64, 0, room+1), mix(3))}
	s.whole, s.taken = &object{kind: KindNetwork, net: s}, &object{kind: KindNetwork, net: s, open: true}
	return s
}

func (s *network) has(v, m Value) Truth {
	if i, ok := s.places[m.Hash()]; ok && int64(i) < v.n && (!m.vague() || surely(s.messages[i], m)) {
		return Yes
	}
	if s.lost || m.vague() {
		return Maybe
	}
	for _, i := range s.vague {
		if int64(i) < v.n && Equal(s.messages[i], m) != No {
			return Maybe
		}
	}
	return No
}

// add returns the network with one more message.
func (s *network) add(v, m Value) Value {
	n := int(v.n)
	at, known := s.places[m.Hash()]
	if known && at < n {
		if at < remembered*3/4 && n >= remembered*3/4 && !slices.Contains(s.resent, at) && len(s.resent) < remembered/16 {
			s.resent = append(s.resent, at)
		}
		return v
	}
	if known && at == n { // another possible state has sent the same
		return Value{v.o, int64(n + 1)}
	}
	if len(s.messages) != n || n >= remembered {
		s = s.copy(n)
	}
	s.keep(m)
	if v.o.open {
		return Value{s.taken, int64(len(s.messages))}
	}
	return Value{s.whole, int64(len(s.messages))}
}

// copy returns a network of its own for the first n messages, or for the newest of them.
func (s *network) copy(n int) *network {
	from := 0
	if n >= remembered {
		from = n - remembered/4
	}
	t := newNetwork(n)
	t.lost = s.lost || from > 0
	for _, at := range s.resent {
		if at < from {
			t.keep(s.messages[at])
		}
	}
	for _, m := range s.messages[from:n] {
		t.keep(m)
	}
	return t
}

func (s *network) keep(m Value) {
	s.places[m.Hash()] = len(s.messages)
	if m.vague() {
		s.vague = append(s.vague, len(s.messages))
	}
	s.hashes = append(s.hashes, plus(s.hashes[len(s.messages)], asMember(m)))
	s.messages = append(s.messages, m)
}

// Matching calls do for the messages that have these values in these fields, the latest first,
// until it returns false. It returns false if there may be others. Of any other set than a
// network it looks at every member.
func Matching(s Value, fields, values []Value, do func(Value) bool) (all bool) {
	if s.o.kind != KindNetwork || len(fields) == 0 {
		return Each(s, func(m Value) bool {
			for i, f := range fields {
				if Equal(Apply(m, f), values[i]) == No {
					return true
				}
			}
			return do(m)
		})
	}
	net := s.o.net
	x := net.index(fields)
	for at := x.latest[hashOf(values)]; at > 0; at = x.earlier[at-1] {
		if int64(at) <= s.n && !do(net.messages[at-1]) {
			return true
		}
	}
	for _, at := range x.vague {
		if int64(at) < s.n && !do(net.messages[at]) {
			return true
		}
	}
	return !net.lost
}

func hashOf(values []Value) (h uint64) {
	for _, v := range values {
		h = mix(h + v.Hash())
	}
	return h
}

func (s *network) index(fields []Value) *index {
	var x *index
	for _, c := range s.indexes {
		if slices.EqualFunc(c.fields, fields, identical) {
			x = c
		}
	}
	if x == nil {
		x = &index{fields: slices.Clone(fields), latest: make(map[uint64]int32, len(s.messages))}
		s.indexes = append(s.indexes, x)
	}
	var few [12]Value
	values := append(few[:0], fields...)
next:
	for at := len(x.earlier); at < len(s.messages); at++ {
		x.earlier = append(x.earlier, 0)
		for i, f := range fields {
			if values[i] = Apply(s.messages[at], f); values[i].IsUnknown() && Place(s.messages[at], f) < 0 {
				continue next // a message of another kind, without this field
			}
		}
		if partly(values) {
			x.vague = append(x.vague, at)
			continue
		}
		h := hashOf(values)
		x.earlier[at], x.latest[h] = x.latest[h], int32(at+1)
	}
	return x
}

// intoNetwork adds the members of a set, or the keys of a function, to a network.
func intoNetwork(f, g Value) Value {
	if f.o.kind != KindNetwork {
		f, g = g, f
	}
	if g.o.kind == KindNetwork {
		return f
	}
	if g.isFunction() {
		for _, m := range domain(g) {
			f = f.o.net.add(f, m)
		}
	} else if !small(g) || !Each(g, func(m Value) bool { f = f.o.net.add(f, m); return true }) {
		return Unknown
	}
	return f
}

// taken marks a network from which a message was taken.
func taken(v Value) Value { return Value{v.o.net.taken, v.n} }

// Taken reports whether a message was taken out of a network, and returns it without that mark.
// If the network is unknown, a message may have been taken.
func Taken(v Value) (Value, bool) {
	if v.o.kind != KindNetwork || !v.o.open {
		return v, v.IsUnknown()
	}
	return Value{v.o.net.whole, v.n}, true
}
