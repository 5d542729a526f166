package spec

import "slices"

// This file accepts what a server's first state has on its disk. A whole run normally starts empty, but a library or its test may
// put entries, a snapshot, a term and a vote there before any server has led. Such entries are called bootstrapped, and their
// terms are at most [Profile.BootstrapTerm]. Without this file, the guards would find no election or request that explains them.

// presetTerm accepts the term in c, if that is the first state of s. It accepts a vote too, if the state also has entries.
func (m *Machine) presetTerm(s *server, c *State) {
	startsAsFollower := s.isOnFirstLine() && c.Role == Follower
	if !startsAsFollower || m.hasSeenLeader() {
		return
	}
	switch {
	case c.VotedFor == Nil:
		s.term.upTo(c.CurrentTerm, m.by)
	case c.LastIndex > 0 && m.server(c.VotedFor).hasNeverTimedOut(): // otherwise the vote may be for a recorded election, and is judged
		m.enter(s, c.CurrentTerm)
		s.vote.cast(c.VotedFor, m.by)
	}
}

// hasNeverTimedOut reports whether no line has shown a term in which s began an election.
func (s *server) hasNeverTimedOut() bool { return s.campaigns.lastTerm == 0 }

// startBootstrapped takes the first event of s. Unless that is a start which shows its log, it may have any bootstrapped entries.
func (m *Machine) startBootstrapped(s *server, a *Action) {
	if a.Kind == Restart && a.shows(HasLastIndex) {
		m.bootstrapLog(s, a)
		return
	}
	s.startEmpty(m.by)
	s.term.upTo(m.Group.Profile.BootstrapTerm, m.by)
	s.commit.upTo(m.bootstrapEnd, m.by)
	s.logs.allowAppendsIn(m.Group.Profile.BootstrapTerm)
	m.allowLogsOnDisk(s)
}

// bootstrapLog gives s the first entries of its log, which no leader has written.
func (m *Machine) bootstrapLog(s *server, a *Action) {
	c, bootstrapTerm := &a.After, m.Group.Profile.BootstrapTerm
	isFirstState := s.isOnFirstLine()
	// If no line is lost, no message has reached s before its first state. It has only what was put on its disk.
	if isFirstState && !m.missing.linesOf(ShowsReceives) {
		s.startEmpty(m.by)
		s.term.upTo(bootstrapTerm, m.by)
	}
	nobodyHasLed := !m.hasSeenLeader() && c.Role != Leader
	mayBootstrap := isFirstState || s.logs.onlyEmpty() && nobodyHasLed // a test may start a server, and bootstrap it afterwards
	if !mayBootstrap || c.LastIndex == 0 || c.LastTerm > bootstrapTerm {
		return
	}
	last := m.recordBootstrappedLog(a)
	s.logs.set(Log{Base: last, End: c.LastIndex}, m.by)
	m.allowLogsOnDisk(s)
	m.bootstrapEnd = max(m.bootstrapEnd, c.LastIndex)
	s.commit.upTo(c.LastIndex, m.by)                                  // bootstrapped entries may count as committed
	m.MaxCommit = max(m.MaxCommit, min(c.SnapshotIndex, c.LastIndex)) // those in a snapshot certainly do
	m.noteAssumption("bootstrap")
}

// recordBootstrappedLog adds the entries of a state to the [Lineage], the tree of all logs. It returns the last entry whose term
// the line shows. Other terms stay unknown.
func (m *Machine) recordBootstrappedLog(a *Action) (last Tip) {
	c := &a.After
	shown := slices.Concat([]Entry{{Index: c.SnapshotIndex, Term: c.SnapshotTerm}}, a.Entries, []Entry{{Index: c.LastIndex, Term: c.LastTerm}})
	if a.showsLastTermZero() {
		return m.Lineage.ofTermZero(c.LastIndex, m.ref)
	}
	for _, e := range shown {
		if e.Term == 0 || e.Index <= last.Index { // the snapshot, the list and the last entry may be absent, or overlap
			continue
		}
		// No election says where a bootstrapped term begins. Its first entry does, if it directly follows a known one.
		isNewTerm := m.Lineage.Find(e.Term) == 0
		if isNewTerm && e.Index == last.Index+1 {
			m.recordNextEntry(last, e.Term)
		}
		last = m.recordEntry(e.Index, e.Term)
	}
	return last
}

// showsLastTermZero reports whether the last entry of a first state has term 0, and not an unknown one.
func (a *Action) showsLastTermZero() bool {
	c := &a.After
	if c.Has&HasLastTerm != 0 {
		return c.LastTerm == 0
	}
	// The line lists the entry, and a server in term 0 can have none of a later term.
	n := len(a.Entries)
	return c.CurrentTerm == 0 && n > 0 && a.Entries[n-1].Kind != UnknownEntry
}

// ofTermZero records a log up to an index whose entries all have term 0, and returns its last entry. All such logs share one [Run].
// It is searched for here, because to [Lineage.Find] term 0 means an unknown term.
func (l *Lineage) ofTermZero(index uint64, ref Ref) Tip {
	id := slices.IndexFunc(l.runs, func(r Run) bool { return r.Term == 0 && r.Rooted })
	if id < 0 {
		id = len(l.runs)
		l.runs = append(l.runs, Run{Low: 1, Rooted: true, Ref: ref})
	}
	l.runs[id].End = max(l.runs[id].End, index)
	return Tip{index, RunID(id)}
}
