package value

import "slices"

// network is every message that was ever sent. The real network may lose, repeat and reorder
// them, so none ever leaves it. Values share it: each knows how many of the messages it has.
type network struct {
	messages     []Value
	whole, taken *object  // of its values, see [Taken]
	hashes       []uint64 // hashes[n] is the hash of the first n messages
	places       table    // finds a message by its hash
	indexes      []*index
	vague        []int // the messages of which parts are unknown
	resent       []int // old messages that were sent again lately
	lost         bool  // old messages were forgotten: what is not here may have been sent
}

// remembered is how many messages a network has at most. Then it keeps only the newest quarter.
const remembered = 1 << 14

// Network returns a network with its first messages. It stands for a set of messages, for a bag, and
// for a function from messages to how many there are.
func Network(first Value) Value { return intoNetwork(Value{newNetwork(0).whole, 0}, first) }

func newNetwork(room int) *network {
	s := &network{messages: make([]Value, 0, room), hashes: append(make([]uint64, 0, room+1), mix(3))}
	s.whole, s.taken = &object{kind: KindNetwork, net: s}, &object{kind: KindNetwork, net: s, open: true}
	return s
}

// place returns where a message is.
func (s *network) place(m Value) (at int, ok bool) {
	for at := range s.places.find(m.Hash()) {
		if Identical(s.messages[at], m) {
			return at, true
		}
	}
	return 0, false
}

func (s *network) has(v, m Value) Truth {
	if i, ok := s.place(m); ok && int64(i) < v.n && (!m.vague() || surely(s.messages[i], m)) {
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
	at, known := s.place(m)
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
	t := newNetwork(min(n+far, remembered))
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
	s.places.add(m.Hash(), len(s.messages))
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
	try := func(m Value) bool {
		for i, f := range fields {
			if v := Apply(m, f); v != values[i] && Equal(v, values[i]) == No {
				return true
			}
		}
		return do(m)
	}
	if s.o.kind != KindNetwork || len(fields) == 0 {
		return Each(s, try)
	}
	net := s.o.net
	x := net.index(fields)
	for at := range x.find(HashOf(values)) {
		if int64(at) < s.n && !try(net.messages[at]) {
			return true
		}
	}
	for _, at := range x.vague {
		if int64(at) < s.n && !try(net.messages[at]) {
			return true
		}
	}
	return !net.lost
}

// intoNetwork adds the members of a set, or the keys of a function, to a network.
func intoNetwork(f, g Value) Value {
	if f.o.kind != KindNetwork {
		f, g = g, f
	}
	if g.o.kind == KindNetwork {
		return f
	}
	if g.isBag() {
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
