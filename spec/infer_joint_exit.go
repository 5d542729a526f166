package spec

// This file infers the index of the entry that ends a joint configuration in etcd's raft. That library traces every proposal
// except this one. So if a leader has proposed two entries and its log grows by three, one of them may be it.
//
// For example:
//
//	the log ends at 10                   logEnd 10
//	the leader proposes a joint change   pending 1, change 11
//	the log ends at 11                   logEnd 11, pending 0
//	it proposes two commands             pending 2
//	the log ends at 14                   silent 1, next 12, change 14
//
// One of the entries 12 to 14 had no proposal. So when the leader leaves the joint configuration, it must have committed at least 12.

// proposals compares what a leader proposes with how its log grows.
type proposals struct {
	logEnd  uint64 // as a line has last shown it
	pending uint64 // proposals since that line

	// The change of the configuration that is under way.
	term       uint64 // in which it was proposed; 0 if there is none
	change     uint64 // the index that its entry has at most
	next       Bound  // the first entry after it that may be another change; 0 if there is none yet
	unproposed uint64 // how many entries after it had no proposal, and have not been applied
}

// tracksProposals reports whether the implementation may leave a joint configuration by an entry without a line.
func (m *Machine) tracksProposals() bool {
	// Together, these two switches describe etcd's raft.
	return m.Group.Profile.ConfigOnApply && m.Group.Profile.RolesAnnounced
}

// countProposal notes a proposal of leader s.
func (m *Machine) countProposal(s *server, a *Action) {
	p := &s.proposals
	p.pending += uint64(max(len(a.Entries), 1))
	if a.Kind != ChangeConfiguration {
		return
	}
	// With DisableConfChangeValidation a leader takes changes while earlier ones wait. Which of them ends which is unknown.
	earlierOnesDone := p.term != s.term.Lo.N || p.unproposed == 0 && s.commit.Lo.N >= p.change
	if earlierOnesDone && m.isSimpleConfig(s.config()) {
		*p = proposals{logEnd: p.logEnd, pending: p.pending, term: s.term.Lo.N} // a new change begins
	} else {
		p.allowNextChange(m.by)
	}
	p.change = p.logEnd + p.pending
	if hidesVoters := len(a.Entries) == 0 || a.Entries[0].Config == 0; hidesVoters { // they will show when the change is applied
		m.noteProposal(s, p.logEnd+1)
	}
}

// compareGrowth notes a line that shows the end of the log of leader s.
func (m *Machine) compareGrowth(s *server, index uint64) {
	p := &s.proposals
	isChanging, proposedEnd := p.term != 0, p.logEnd+p.pending
	if isChanging && index > proposedEnd { // the log has grown by more than was proposed
		p.allowNextChange(m.by)
		p.change = index
		p.unproposed += index - proposedEnd
		if m.isJoint(s.config()) && s.term.is(p.term) {
			m.noteProposal(s, p.logEnd+1)
		}
	}
	p.logEnd = index
	p.pending = 0
}

// allowNextChange notes that one of the entries since the log was last shown may be a change of the configuration.
func (p *proposals) allowNextChange(by Mark) {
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
	if p.unproposed > 0 {
		p.unproposed--
	}
	return p.next
}
