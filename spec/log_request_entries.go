package spec

// This file checks that the entries in an AppendEntries request are consecutive, and are those of its leader's log. The machine
// assumes that a follower stores its leader's entries, so a corrupted request would otherwise go unnoticed.

// checkEntriesInRow checks that the entries which a request lists follow its prevLogIndex.
func (m *Machine) checkEntriesInRow(s *server, a *Action) {
	msg := &a.Message
	if msg.Has&MsgLogIndex == 0 || msg.Entries != uint64(len(a.Entries)) { // the line lacks prevLogIndex, or lists only some entries
		return
	}
	for i := range a.Entries {
		index, due := a.Entries[i].Index, msg.LogIndex+uint64(i)+1
		if index == due || index == 0 { // 0: not shown
			continue
		}
		if b := m.breaks(SendsOwnLog, s, Fails); b != nil {
			b.Message = sprintf("the request of leader %s to %s has entry %d in the place of entry %d; its prevLogIndex is %d",
				m.Name(msg.From), m.Name(msg.To), m.written(index), m.written(due), m.written(msg.LogIndex))
			b.Allowed = "entries that follow prevLogIndex without a gap"
			m.finish(b, sprintf("shows entry %d in the request", m.written(index)), FieldMessageIndex, FieldEntryIndex)
		}
		return
	}
}

// namesEntries reports whether a line has a request that shows the terms of some entries.
func (a *Action) namesEntries() bool {
	return a.Message.Type == AppendEntriesRequest && (len(a.Entries) > 0 || a.Message.Has&MsgLastTerm != 0)
}

// foreignEntry returns an entry of a request that the log of its term's leader does not have; index 0 if there is none.
func (m *Machine) foreignEntry(a *Action) (index, term uint64) {
	msg := &a.Message
	isForeign := func(index, term uint64) bool {
		if index == 0 || term == 0 {
			return false
		}
		leadersTerm, known := m.Lineage.Term(m.leaderLog(msg.Term, index))
		return known && leadersTerm != term
	}
	for i := range a.Entries {
		if e := &a.Entries[i]; isForeign(e.Index, e.Term) {
			return e.Index, e.Term
		}
	}
	// The line may show only the term of the last entry.
	if end := msg.LogIndex + msg.Entries; msg.Has&MsgLogIndex != 0 && msg.Entries > 0 && isForeign(end, msg.LastTerm) {
		return end, msg.LastTerm
	}
	return 0, 0
}

// noteWrongRequest remembers that a request is already wrong when s sends it. It is judged there, and not again when it arrives.
func (m *Machine) noteWrongRequest(s *server, a *Action) {
	if index, _ := m.foreignEntry(a); index != 0 || m.isFaulty() {
		s.led.noteWrongEntries(a.Message.Term)
	}
}

// checkArrivesAsSent checks that the entries which s receives are those of the leader's log.
func (m *Machine) checkArrivesAsSent(s *server, a *Action) {
	msg := &a.Message
	// Only the log of the term's leader is known. A request that was wrong from the start was judged when it was sent.
	if m.leaderOf(msg.Term) != msg.From || m.server(msg.From).led.wrongEntriesTerm == msg.Term {
		return
	}
	m.checkEntriesInRow(s, a)
	index, term := m.foreignEntry(a)
	if index == 0 {
		return
	}
	t := m.leaderLog(msg.Term, index)
	b := m.breaks(SendsOwnLog, s, Fails)
	if b == nil {
		return
	}
	b.Message = sprintf("server %s received entry %s from leader %s of term %d, whose log has %s there",
		m.Name(s.id), m.position(index, term), m.Name(msg.From), msg.Term, m.TipText(t))
	b.Allowed = "a request with " + m.TipText(t)
	b.Help = "the request may share memory with a log that has changed since it was sent"
	m.finish(b, "receives entry "+m.position(index, term), FieldEntryIndex, FieldEntryTerm)
}
