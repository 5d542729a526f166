package spec

// This file checks reads that do not go through the log (Raft §8, thesis §6.4). The answer must reflect only committed entries,
// and all that any client had been told when the read began.

// reads holds what the reads that have begun must reflect.
type reads struct {
	acknowledged Bound // the highest index that any server has acknowledged to a client
	answered     Bound // the highest index that the answer to a read has reflected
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
	answered     Bound
	term         uint64 // the term of the server that has the read
	overtaken    Bound  // if that server was leader: the highest index that a later leader had committed
}

// beginRead replays the arrival of a client's read at s.
func (m *Machine) beginRead(s *server, id uint64) {
	if m.reads.waiting == nil || len(m.reads.waiting) == maxWaitingReads {
		m.reads.waiting = make(map[readKey]beganRead)
	}
	key := readKey{s.id, id}
	if first, again := m.reads.waiting[key]; again && first.by.Ref > s.lines.start {
		return // the answer may be to the first one, unless a restart has ended that
	}
	m.reads.waiting[key] = m.readBeginsNow(s)
}

func (m *Machine) readBeginsNow(s *server) beganRead {
	began := beganRead{by: m.by, acknowledged: m.reads.acknowledged, answered: m.reads.answered, term: s.term.Lo.N}
	if s.role.shown == Leader {
		began.overtaken = m.committedAfter(s)
	}
	return began
}

// committedAfter returns the highest index that is known to be committed in a later term than that of s.
func (m *Machine) committedAfter(s *server) (highest Bound) {
	for _, o := range m.servers {
		// Skip a later term that s itself leads: then nobody has replaced s.
		if o == nil || o.term.Lo.N <= s.term.Lo.N || m.leaderOf(o.term.Lo.N) == s.id {
			continue
		}
		if first := m.firstIndexOfOwnTerm(o); first != 0 && o.commit.Lo.N >= first { // an entry of that later term is committed
			highest.raise(o.commit.Lo.N, o.commit.Lo.By)
		}
	}
	return highest
}

// read replays the answer to a read.
func (m *Machine) read(s *server, a *Action) {
	m.checkAfterOwnCommit(s, ReadAfterOwnCommit, "serves a read")
	m.checkReadsCommitted(s, a.Index)
	key := readKey{s.id, a.ReadID}
	began, known := m.reads.waiting[key]
	delete(m.reads.waiting, key)
	// If every step has a line, a read without a line for its beginning begins here.
	isOneStep := !known && a.ReadID == 0 && m.Group.WholeRun
	if isOneStep {
		began = m.readBeginsNow(s)
	}
	if known || isOneStep {
		m.checkReadsFresh(s, a, began)
	} else {
		m.decide(readIsFresh, Unknown)
	}
	if !known {
		m.noteAssumption("fresh-reads")
	}
	if !m.lineHasFinding { // a faulty answer demands nothing of later reads
		m.reads.answered.raise(a.Index, m.by)
	}
}

// checkReadsFresh checks that the answer to a read reflects all that clients had learned when the read began.
func (m *Machine) checkReadsFresh(s *server, a *Action, began beganRead) {
	// There are three indexes to reflect. Take the first that the answer misses.
	required := began.acknowledged
	how := "had acknowledged %d to a client"
	if reflects(s, a, required.N) != Fails && a.Index != 0 {
		required = began.answered
		how = "had answered a read from index %d"
	}
	stillLeads := s.role.shown == Leader && s.term.Lo.N == began.term
	if stillLeads && reflects(s, a, required.N) != Fails {
		required = began.overtaken
		how = "had committed %d in a later term"
	}
	b := m.breaks(readIsFresh, s, reflects(s, a, required.N))
	if b == nil {
		return
	}
	from := sprintf("from index %d", m.written(a.Index))
	if a.Index == 0 {
		from = sprintf("without having committed %d", m.written(required.N))
	}
	b.Message = sprintf("server %s answered a read %s; before that read began, %s "+how,
		m.Name(s.id), from, m.Name(required.By.server()), m.written(required.N))
	m.because(b, required.By, sprintf("index %d", m.written(required.N)))
	m.Because(b, began.by.Ref, s.id, "receives the read")
	b.Allowed = sprintf("an answer from index %d or later, or none", m.written(required.N))
	b.Help = "a leader must hear from a majority after the read has begun, or hold a lease (thesis §6.4)"
	if m.missing.order && required.By.server() != s.id { // only clocks order the lines of different logs
		b.Doubt("the clocks of the two servers differ, and the read began earlier")
	}
	if began.by.Ref == m.ref {
		b.Help = "if this read began before that line, show its beginning with BeginRead"
	}
	m.finish(b, "answers it "+from, FieldEntryIndex, FieldRole)
}

// checkReadsCommitted checks that s has committed the last entry that its answer reflects. Index 0 is unknown.
func (m *Machine) checkReadsCommitted(s *server, index uint64) {
	if index == 0 {
		return
	}
	// The state machine may be ahead of the commit index after a restart.
	outlived := index <= s.applied.Lo.N || // a line has shown it applied
		s.committedBeforeRestart(index) ||
		m.mayHaveForgottenCommit(s, index) && !s.leads() // a restart without a line would have ended its leadership
	b := m.breaks(readWithinCommit, s, m.mayBeCommitted(s, index).And(m.mayReach(s, index)).unless(outlived))
	if b == nil {
		return
	}
	b.Message = sprintf("server %s answered a read from index %d; its commit index is %d", m.Name(s.id), m.written(index), m.written(s.commit.Lo.N))
	b.Allowed = "an answer from an index that it has committed, or none"
	if s.role.shown != Leader && index <= m.MaxCommit {
		b.Doubt("it only passed on the answer of its leader")
		b.Help = "record such a read at the leader"
	}
	m.finish(b, sprintf("answers a read from index %d", m.written(index)), FieldEntryIndex, FieldCommit)
}

// mayReach reports whether the log of s may reach an index, if it has handled its pending requests.
func (m *Machine) mayReach(s *server, index uint64) Truth {
	if truth := s.logs.reach(index); truth != Fails {
		return truth
	}
	late := m.logsAfterPending(s)
	return late.reach(index)
}

// reflects reports whether the answer to a read includes the entry at an index. If the line does not say, a leader's
// answer can only include what it holds and has committed. A follower may have asked its leader.
func reflects(s *server, read *Action, index uint64) Truth {
	switch {
	case read.Index != 0:
		return Is(read.Index >= index)
	case s.role.shown == Leader && s.commit.reaches(index).And(s.logs.reach(index)) == Fails:
		return Fails
	}
	return Unknown
}
