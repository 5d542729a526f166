package html

// mail finds the line that sent a message. If several messages look the same it finds none, because a
// wrong arrow is worse than no arrow.
type mail struct{ young, old map[uint64]letter }

// letter is a message on its way.
type letter struct {
	line  uint64
	alike int // how many identical messages may also be in flight
}

// maxLetters bounds the memory: two generations of messages that never arrived.
const maxLetters = 1 << 13

func (m *mail) put(key, line uint64) {
	l, waits := m.get(key)
	if waits {
		l.alike++
	}
	l.line = line
	if len(m.young) >= maxLetters || m.young == nil {
		m.old, m.young = m.young, make(map[uint64]letter)
	}
	m.young[key] = l
}

// take returns the line that sent a message which arrives.
func (m *mail) take(key uint64) (line uint64, certain bool) {
	l, sent := m.get(key)
	if sent && l.alike > 0 {
		l.alike--
		m.young[key] = l
		return 0, false
	}
	return l.line, sent
}

// get takes a letter out.
func (m *mail) get(key uint64) (l letter, ok bool) {
	if l, ok = m.young[key]; !ok {
		l, ok = m.old[key]
	}
	delete(m.young, key)
	delete(m.old, key)
	return l, ok
}
