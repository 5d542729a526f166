package tla

import "github.com/tracecheck/tracecheck/spec/tla/value"

// memo keeps one T for each choice of some bound names, such as each pair i, j of servers.
type memo[T any] struct {
	slots   []int // of the names
	entries map[uint64]*entry[T]
	last    *entry[T] // the one that was asked for last
	room    int       // how many entries it may have
	wasted  bool      // when it was last full, none of its entries had been asked for twice
}

type entry[T any] struct {
	names  []value.Value
	next   *entry[T] // the one that followed last time; quantifiers always go in the same order
	reused bool      // it was asked for again since it was made, or since the memo was last full
	data   T
}

// The room of a memo. It grows while the entries are in use.
const (
	leastChoices = 4096
	mostChoices  = 1 << 16
)

// of returns the T for the present values of the names. It is zero for a new choice.
func (m *memo[T]) of(f *frame) *T {
	if len(m.entries) >= m.room {
		m.makeRoom()
	}
	if m.fits(m.last.next, f) {
		m.last.next.reused = true
	} else {
		m.last.next = m.find(f)
	}
	m.last = m.last.next
	return &m.last.data
}

// makeRoom drops the entries that are not in use. If too many are, it drops all.
func (m *memo[T]) makeRoom() {
	kept := make(map[uint64]*entry[T])
	for key, e := range m.entries {
		if e.reused {
			kept[key] = e
		}
		e.reused = false
		e.next = nil
	}
	if 2*len(kept) > mostChoices {
		kept = make(map[uint64]*entry[T])
	}
	m.wasted = len(kept) == 0 && len(m.entries) > 0
	m.entries = kept
	m.room = max(leastChoices, 2*len(kept))
	m.last = &entry[T]{}
}

func (m *memo[T]) find(f *frame) *entry[T] {
	names := make([]value.Value, 0, 8)
	for _, s := range m.slots {
		names = append(names, f.local[s])
	}
	key := value.HashOf(names)
	e := m.entries[key]
	if e == nil {
		e = &entry[T]{}
		m.entries[key] = e
	} else if m.fits(e, f) {
		e.reused = true
		return e
	}
	*e = entry[T]{names: append(e.names[:0], names...)} // replaces another choice with the same hash
	return e
}

func (m *memo[T]) fits(e *entry[T], f *frame) bool {
	if e == nil {
		return false
	}
	for i, s := range m.slots {
		if v := f.local[s]; v != e.names[i] && !value.Identical(v, e.names[i]) {
			return false
		}
	}
	return true
}
