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
	p.add(uint64(max(len(a.Entries), 1)))
	if a.Kind != ChangeConfiguration {
		return
	}
	// With DisableConfChangeValidation a leader takes changes while earlier ones wait. Which of them ends which is unknown.
	earlierOnesDone := p.term != s.term.Lo.N || p.unproposed == 0 && s.commit.Lo.N >= p.change
	p.addChange(s.term.Lo.N, earlierOnesDone && m.isSimpleConfig(s.config()), m.by)
	if hidesVoters := len(a.Entries) == 0 || a.Entries[0].Config == 0; hidesVoters { // they will show when the change is applied
		m.noteProposal(s, p.logEnd+1)
	}
}

func (p *proposals) add(entries uint64) { p.pending += entries }

// addChange notes that the last proposal is a change, which either begins anew or follows one that is under way.
func (p *proposals) addChange(term uint64, beginsAnew bool, by Mark) {
	if beginsAnew {
		*p = proposals{logEnd: p.logEnd, pending: p.pending, term: term}
	} else {
		p.allowNextChange(by)
	}
	p.change = p.logEnd + p.pending
}

// compareGrowth notes a line that shows the end of the log of leader s.
func (m *Machine) compareGrowth(s *server, index uint64) {
	firstNew := s.proposals.logEnd + 1
	hasUnproposed := s.proposals.growTo(index, m.by)
	if hasUnproposed && m.isJoint(s.config()) && s.term.is(s.proposals.term) {
		m.noteProposal(s, firstNew)
	}
}

// growTo takes the end of the log, and reports whether it has grown by more than was proposed during a change.
func (p *proposals) growTo(index uint64, by Mark) (hasUnproposed bool) {
	proposedEnd := p.logEnd + p.pending
	if hasUnproposed = p.term != 0 && index > proposedEnd; hasUnproposed {
		p.allowNextChange(by)
		p.change = index
		p.unproposed += index - proposedEnd
	}
	p.logEnd, p.pending = index, 0
	return hasUnproposed
}

// allowNextChange notes that one of the entries since the log was last shown may be a change of the configuration.
func (p *proposals) allowNextChange(by Mark) {
	if p.next.N == 0 {
		p.next = Bound{p.logEnd + 1, by}
	}
}

// leaveJoint notes that the leader of a term leaves its joint configuration. It returns the lowest index that the entry for that may
// have; 0 if it is not known.
func (p *proposals) leaveJoint(term uint64) Bound {
	if term != p.term {
		return Bound{}
	}
	if p.unproposed > 0 {
		p.unproposed--
	}
	return p.next
}
