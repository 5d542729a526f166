package value

import (
	"iter"
	"slices"
)

// table finds the positions of messages by a hash. Several may have the same hash.
type table struct {
	heads []int32 // by bucket: its newest row, counted from 1; the length is a power of two
	rows  []row
}

type row struct {
	hash     uint32
	position int32
	earlier  int32 // the row before it in its bucket, counted from 1; 0 if there is none
}

func (t *table) add(hash uint64, position int) {
	t.rows = append(t.rows, row{hash: uint32(hash), position: int32(position)})
	first := len(t.rows) - 1
	if len(t.rows) > len(t.heads) {
		t.heads, first = make([]int32, max(16, 2*len(t.heads))), 0
		t.rows = slices.Grow(t.rows, len(t.heads)-len(t.rows))
	}
	for i := first; i < len(t.rows); i++ {
		head := &t.heads[t.rows[i].hash&uint32(len(t.heads)-1)]
		t.rows[i].earlier, *head = *head, int32(i+1)
	}
}

// find lists the positions that may have this hash, the newest first. The loop may add rows: those
// with the same hash stay in one bucket.
func (t *table) find(hash uint64) iter.Seq[int] {
	return func(yield func(int) bool) {
		if len(t.heads) == 0 {
			return
		}
		for i := t.heads[hash&uint64(len(t.heads)-1)]; i > 0; i = t.rows[i-1].earlier {
			if r := t.rows[i-1]; r.hash == uint32(hash) && !yield(int(r.position)) {
				return
			}
		}
	}
}

// index finds messages by the values of some fields.
type index struct {
	table
	fields []Value
	seen   int   // how many messages of the network it covers
	vague  []int // messages that have something unknown in these fields
}

// index returns the index for these fields, brought up to date.
func (s *network) index(fields []Value) *index {
	at := slices.IndexFunc(s.indexes, func(x *index) bool { return slices.EqualFunc(x.fields, fields, Identical) })
	if at < 0 {
		at, s.indexes = len(s.indexes), append(s.indexes, &index{fields: slices.Clone(fields)})
	}
	x := s.indexes[at]
	var few [12]Value
	values := append(few[:0], fields...)
next:
	for ; x.seen < len(s.messages); x.seen++ {
		m := s.messages[x.seen]
		for i, f := range slices.Backward(fields) { // mappings name the common fields first
			k := Place(m, f)
			if k < 0 {
				continue next // a message of another kind
			}
			values[i] = m.o.item(k)
		}
		if partly(values) {
			x.vague = append(x.vague, x.seen)
		} else {
			x.add(HashOf(values), x.seen)
		}
	}
	return x
}
