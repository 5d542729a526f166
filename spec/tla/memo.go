package tla

import "github.com/tracecheck/tracecheck/spec/tla/value"

// memo keeps one T for each choice of some bound names, such as each pair i, j of servers.
type memo[T any] struct {
	slots   []int // of the names
	entries map[uint64]*entry[T]
	last    *entry[T] // the one that was asked for last
}

type entry[T any] struct {
	names []value.Value
	next  *entry[T] // the one that followed last time; quantifiers always go in the same order
	data  T
}

// mostChoices is how many entries a memo keeps. When it is full it starts again.
const mostChoices = 4096

// of returns the T for the present values of the names. It is zero for a new choice.
func (m *memo[T]) of(f *frame) *T {
	if m.last == nil || len(m.entries) > mostChoices {
		m.entries, m.last = make(map[uint64]*entry[T]), &entry[T]{}
	}
	if !m.fits(m.last.next, f) {
		m.last.next = m.find(f)
	}
	m.last = m.last.next
	return &m.last.data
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
