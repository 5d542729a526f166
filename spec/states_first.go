package spec

import "slices"

// This file takes the first states of a whole run as given. A library or its test may put entries, a snapshot, a term and a vote
// on a disk before any server has led.

// presetTerm gives s the term with which it starts, and the vote if that comes with a log.
func (m *Machine) presetTerm(s *server, c *State) {
	startsAsFollower := s.lastLine == 0 && c.Role == Follower
	if !startsAsFollower || m.leader != Nil {
		return
	}
	switch {
	case c.VotedFor == Nil:
		s.term.upTo(c.CurrentTerm, m.by)
	case c.LastIndex > 0 && m.server(c.VotedFor).timeoutTerm == 0: // otherwise it may answer a recorded candidate, and is judged
		m.enter(s, c.CurrentTerm)
		s.vote = votedFor(c.VotedFor, m.by)
	}
}

// bootstrapLog gives s the first entries of its log, which no leader has written.
func (m *Machine) bootstrapLog(s *server, a *Action) {
	c, highest := &a.After, m.Group.Profile.BootstrapTerm
	isFirst := s.lastLine == 0
	// No line is lost, so nothing has reached s yet. It has only what was put on its disk, in a term up to that of the bootstrap.
	if isFirst && m.believes(ShowsReceives) {
		m.startEmpty(s)
		s.term.upTo(highest, m.by)
	}
	nobodyHasLed := m.leader == Nil && c.Role != Leader
	mayBootstrap := isFirst || s.logs.onlyEmpty() && nobodyHasLed // a test may start a server, and bootstrap it afterwards
	if !mayBootstrap || c.LastIndex == 0 || c.LastTerm > highest {
		return
	}
	last := m.rootBootstrap(a)
	s.logs.set(Log{Base: last, End: c.LastIndex}, m.by)
	m.allowLogsOnDisk(s)
	m.bootstrapEnd = max(m.bootstrapEnd, c.LastIndex)
	s.commit.upTo(c.LastIndex, m.by)
	m.MaxCommit = max(m.MaxCommit, min(c.SnapshotIndex, c.LastIndex))
	m.noteAssumption("bootstrap")
}

// rootBootstrap adds the bootstrapped log on a line to the lineage, and returns its last entry if that has a term. The terms
// that the line does not show stay unknown.
func (m *Machine) rootBootstrap(a *Action) (last Tip) {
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
		if m.Lineage.Find(e.Term) == 0 && e.Index == last.Index+1 {
			m.extend(last, e.Term)
		}
		last = m.saw(e.Index, e.Term)
	}
	return last
}

// showsLastTermZero reports whether the last entry of a first state has term 0, and not an unknown one.
func (a *Action) showsLastTermZero() bool {
	c := &a.After
	if c.Has&HasLastTerm != 0 {
		return c.LastTerm == 0
	}
	n := len(a.Entries)
	return c.CurrentTerm == 0 && n > 0 && a.Entries[n-1].Kind != UnknownEntry
}

// ofTermZero returns the end of a log whose entries all have term 0. [Lineage.Find] does not know their run, because
// everywhere else that number means an unknown term.
func (l *Lineage) ofTermZero(index uint64, ref Ref) Tip {
	id := slices.IndexFunc(l.runs, func(r Run) bool { return r.Term == 0 && r.Rooted })
	if id < 0 {
		id = len(l.runs)
		l.runs = append(l.runs, Run{Low: 1, Rooted: true, Ref: ref})
	}
	l.runs[id].End = max(l.runs[id].End, index)
	return Tip{index, RunID(id)}
}
