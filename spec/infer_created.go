package spec

// Only the leader of a term creates entries of that term. So the entry 5@3, on any line of any server, proves that the leader of
// term 3 has won with fewer than five entries. This file tells Leader Completeness of such entries.

// mayNameEntry reports whether a line has the term of an entry. Most have none, and save the call of [Machine.noteCreatedEntries].
func (a *Action) mayNameEntry() bool {
	return len(a.Entries) > 0 || a.Term != 0 || a.After.lastTerm() != 0
}

// noteCreatedEntries records each entry that a line of s names by index and term.
func (m *Machine) noteCreatedEntries(s *server, a *Action) {
	if a.Flags&Tentative != 0 { // the entries may never be created
		return
	}
	for i := range a.Entries {
		m.noteCreated(s, a.Entries[i].Index, a.Entries[i].Term)
	}
	m.noteCreated(s, a.Index, a.Term)
	m.noteCreated(s, a.After.LastIndex, a.After.lastTerm())
}

// noteCreated records one entry. Most prove nothing new: after 5@3, the entry 6@3 is a weaker limit on the winner's log.
func (m *Machine) noteCreated(s *server, index, term uint64) {
	isImplied := term == m.created.Term && index >= m.created.Index
	if index == 0 || isImplied || term <= m.Group.Profile.BootstrapTerm { // no leader creates bootstrapped entries
		return
	}
	m.created = Entry{Index: index, Term: term}
	if !m.lineHasFinding { // such a line proves nothing
		m.AddFact(&Fact{Kind: Sent, Server: s.id, Term: term, Index: index, Known: true})
	}
}
