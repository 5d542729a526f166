package order

import "github.com/tracecheck/tracecheck/spec"

// letter is a message that was sent: its key, and when and where.
type letter struct {
	key   uint64
	time  int64 // by the sender's clock; 0 if not shown
	grain int64
	ref   spec.Ref

	granted  bool // an answer that says yes
	recalled bool // it may never have left, see [Merge.answersAgain]
}

// The sizes of each generation of [mail]. A message that arrives after both have filled up counts as never sent.
const (
	maxLetters = 1 << 13
	fewLetters = 1 << 9 // if only elections are logged. That is still a hundred elections or more
)

// frequent has a bit for each type of message that a leader sends all the time. Ordinary logs do not show them.
const frequent = 1<<spec.AppendEntriesRequest | 1<<spec.HeartbeatRequest

// mailSize returns the size of a generation of mail. With the larger one, a watcher of ordinary logs would grow for months.
func (m *Merge) mailSize() int {
	if len(m.groups.List) > 1 {
		return maxLetters // thousands of groups may hold an election at once
	}
	for i := range m.streams {
		if m.streams[i].sends&frequent != 0 {
			return maxLetters
		}
	}
	return fewLetters
}

// mail is the messages to one server, as sets by open addressing. When the younger
// one is full the older one is forgotten.
type mail struct{ young, old letters }

type letters struct {
	slots []letter
	count int
}

// find returns a message that was sent, or nil.
func (m *mail) find(key uint64) *letter {
	if l := m.young.find(key); l != nil {
		return l
	}
	return m.old.find(key)
}

// put adds a message. Among identical ones the first counts, because a receipt may belong to any of them.
func (m *mail) put(l letter, size int) *letter {
	if was := m.young.find(l.key); was != nil {
		was.recalled = false
		return was
	}
	if was := m.old.find(l.key); was != nil && !was.recalled {
		l = *was // keep it as long as the new one
	}
	if m.young.count >= size {
		m.young, m.old = m.old, m.young
		clear(m.young.slots)
		m.young.count = 0
	}
	if 2*m.young.count >= len(m.young.slots) {
		m.young.grow()
	}
	return m.young.put(l)
}

func (s *letters) find(key uint64) *letter {
	if s.count == 0 {
		return nil
	}
	mask := uint64(len(s.slots) - 1)
	for i := key & mask; s.slots[i].key != 0; i = (i + 1) & mask {
		if s.slots[i].key == key {
			return &s.slots[i]
		}
	}
	return nil
}

// put adds a message that is not there to slots of which at least half are free.
func (s *letters) put(l letter) *letter {
	mask := uint64(len(s.slots) - 1)
	i := l.key & mask
	for s.slots[i].key != 0 {
		i = (i + 1) & mask
	}
	s.slots[i] = l
	s.count++
	return &s.slots[i]
}

func (s *letters) grow() {
	was := s.slots
	s.slots, s.count = make([]letter, max(64, 2*len(was))), 0
	for _, l := range was {
		if l.key != 0 {
			s.put(l)
		}
	}
}
