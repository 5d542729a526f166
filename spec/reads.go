package spec

// Reads that do not go through the log: Raft §8, thesis §6.4.

// reads holds what the reads that have begun must reflect.
type reads struct {
	acknowledged Bound // the highest index that any server has acknowledged to a client
	waiting      map[readKey]beganRead
}

// maxWaitingReads bounds the reads that are remembered, because many are never answered.
const maxWaitingReads = 1 << 12

type readKey struct {
	server ID
	id     uint64
}

// beganRead is the state of the cluster when a read began.
type beganRead struct {
	by           Mark
	acknowledged Bound
	term         uint64 // the reader's
	overtaken    Bound  // if the reader was leader: the highest index that a later leader had committed
}

// beginRead replays the arrival of a client's read at s.
func (m *Machine) beginRead(s *server, id uint64) {
	if m.reads.waiting == nil || len(m.reads.waiting) == maxWaitingReads {
		m.reads.waiting = make(map[readKey]beganRead)
	}
	key := readKey{s.id, id}
	if _, again := m.reads.waiting[key]; again {
		return // the answer may be to the first one
	}
	began := beganRead{by: m.by, acknowledged: m.reads.acknowledged, term: s.term.Lo.N}
	if s.role == Leader {
		began.overtaken = m.committedAfter(s)
	}
	m.reads.waiting[key] = began
}

// committedAfter returns the highest index that is known to be committed in a later term than that of s.
func (m *Machine) committedAfter(s *server) (highest Bound) {
	for _, o := range m.servers {
		if o == nil || o.term.Lo.N <= s.term.Lo.N || m.leaderOf(o.term.Lo.N) == s.id {
			continue
		}
		if first := m.firstOwn(o); first != 0 && o.commit.Lo.N >= first {
			highest.raise(o.commit.Lo.N, o.commit.Lo.By)
		}
	}
	return highest
}

// read replays the answer to a read.
func (m *Machine) read(s *server, a *Action) {
	m.afterOwnCommit(s, ReadAfterOwnCommit, "serves a read")
	key := readKey{s.id, a.ReadID}
	began, known := m.reads.waiting[key]
	delete(m.reads.waiting, key)
	if !known || a.Index == 0 {
		m.decide(readIsFresh, Unknown)
		return
	}
	missed := began.acknowledged
	how := "had acknowledged %d to a client"
	stillLeads := s.role == Leader && s.term.Lo.N == began.term
	if a.Index >= missed.N && stillLeads {
		missed = began.overtaken
		how = "had committed %d in a later term"
	}
	b := m.breaks(readIsFresh, s, Is(a.Index >= missed.N))
	if b == nil {
		return
	}
	b.Message = sprintf("server %s answered a read from index %d; before that read began, %s "+how, m.Name(s.id), a.Index, m.Name(missed.By.server()), missed.N)
	m.because(b, missed.By, sprintf("index %d", missed.N))
	m.Because(b, began.by.Ref, s.id, "receives the read")
	b.Allowed = sprintf("an answer from index %d or later, or none", missed.N)
	b.Help = "a leader must hear from a majority after the read has begun, or hold a lease (thesis §6.4)"
	// Only clocks order the lines of different logs, and they may be wrong.
	b.Doubtful = m.Group.Apart && missed.By.server() != s.id
	m.finish(b, sprintf("answers it from index %d", a.Index), FieldEntryIndex, FieldRole)
}
