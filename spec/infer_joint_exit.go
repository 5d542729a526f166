package spec

// This file infers the index of the entry that ends a joint configuration in etcd's raft. That library traces every proposal
// except this one. So if a leader has proposed two entries and its log grows by three, the third may be it.

// proposals compares what a leader proposes with how its log grows.
type proposals struct {
	logEnd  uint64 // as a line has last shown it
	pending uint64 // proposals since that line

	// The change of the configuration that is under way.
	term   uint64 // in which it was proposed; 0 if there is none
	change uint64 // the index that its entry has at most
	next   Bound  // the first entry after it that may be another change; 0 if there is none yet
	silent uint64 // how many entries after it had no proposal, and have not been applied
}

// tracksProposals reports whether the implementation may leave a joint configuration by an entry without a line.
func (m *Machine) tracksProposals() bool {
	return m.Group.Profile.ConfigOnApply && m.Group.Profile.RolesAnnounced
}

// proposes notes a proposal of leader s.
func (m *Machine) proposes(s *server, a *Action) {
	p := &s.proposals
	p.pending += uint64(max(len(a.Entries), 1))
	if a.Kind != ChangeConfiguration {
		return
	}
	if len(a.Entries) == 0 || a.Entries[0].Config == 0 {
		defer m.noteProposal(s, p.logEnd+1)
	}
	// With DisableConfChangeValidation a leader takes changes while earlier ones wait. Which of them ends which is unknown.
	earlierOnesDone := p.term != s.term.Lo.N || p.silent == 0 && s.commit.Lo.N >= p.change
	if earlierOnesDone && m.isSimpleConfig(s.configs[1]) {
		*p = proposals{logEnd: p.logEnd, pending: p.pending, term: s.term.Lo.N, change: p.logEnd + p.pending}
		return
	}
	p.change = p.logEnd + p.pending
	p.mayChangeNext(m.by)
}

// logEndsAt notes a line that shows the end of the log of leader s.
func (m *Machine) logEndsAt(s *server, index uint64) {
	p := &s.proposals
	if p.term != 0 && index > p.logEnd+p.pending {
		p.mayChangeNext(m.by)
		p.change = index
		p.silent += index - p.logEnd - p.pending
		if m.isJoint(s.configs[1]) && s.term.is(p.term) {
			m.noteProposal(s, p.logEnd+1)
		}
	}
	p.logEnd = index
	p.pending = 0
}

// mayChangeNext notes that one of the entries since the log was last shown may be a change of the configuration.
func (p *proposals) mayChangeNext(by Mark) {
	if p.next.N == 0 {
		p.next = Bound{p.logEnd + 1, by}
	}
}

// leaveJoint notes that leader s leaves its joint configuration. It returns the lowest index that the entry for that may
// have; 0 if it is not known.
func (s *server) leaveJoint() Bound {
	p := &s.proposals
	if !s.term.is(p.term) {
		return Bound{}
	}
	if p.silent > 0 {
		p.silent--
	}
	return p.next
}
