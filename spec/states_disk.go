package spec

import "slices"

// This file checks recorded states that also show the server's disk; see [Action.Stored]. With asynchronous writes, the disk lags
// behind the memory. Only what is on the disk counts towards a majority, and a restart must keep it.
//
// Three values describe a disk. a.Stored is what the current line shows. s.stored is the copy of that which stays until the server's
// next state. s.disk is what a restart must keep, in any kind of trace; see restart_disk.go. A state passes through them in this order:
//
//  1. [Machine.checkKeepsStored] or [Machine.allowDroppingUnstored] compares it with s.stored, which is still that of the previous state.
//  2. [Machine.store] replaces s.stored before the step is judged, since the step may count on the write.
//  3. [Machine.finishDisk] copies the term and the vote to s.disk after the step, which is thus judged by the earlier ones.

// shownDisk is what the states of a server show of its disk.
type shownDisk struct {
	State    // in its last state; zero if that shows nothing
	by       Mark
	lastVote ballot // the last vote that any state has shown as stored

	unstored []ballot // the votes for others that the server has had only in memory

	acknowledged Tip  // the last entry whose acknowledgement has reached a leader beside its state; see states_beside.go
	arrival      Mark // that line
}

func (d *shownDisk) show(disk *State, by Mark)  { d.State, d.by = *disk, by }
func (d *shownDisk) showVote(vote ballot)       { d.lastVote = vote }
func (d *shownDisk) acknowledge(t Tip, by Mark) { d.acknowledged, d.arrival = t, by }
func (d *shownDisk) forget()                    { d.State = State{} }

// store records what a line shows to be on the disk of s, and delivers the answers that have waited for it.
func (m *Machine) store(s *server, disk *State) {
	s.stored.show(disk, m.by)
	m.acknowledgeDisk(s)
}

// acknowledgeDisk lets the leader that created the last stored entry of s count that copy.
func (m *Machine) acknowledgeDisk(s *server) {
	disk := &s.stored.State

	// A commit counts the copies of an entry of the leader's own term. The answer may leave after s has entered a later term.
	leader := m.leaderOf(disk.LastTerm)
	if leader == s.id {
		m.countOwnDisk(s)
	} else if leader != Nil {
		m.handleAppendEntriesResponse(m.server(leader), s.id, disk.LastTerm, disk.LastIndex)
	}
}

// storeVote records the vote of a state, if it has one, as being on the disk of s.
func (m *Machine) storeVote(s *server, c *State) {
	vote := ballot{term: c.CurrentTerm, candidate: c.VotedFor}
	if vote.candidate == Nil || vote == s.stored.lastVote {
		return
	}
	s.stored.showVote(vote)
	s.disk.term.raise(c.CurrentTerm, m.by)
	m.noteDurableVote(s, c.CurrentTerm, c.VotedFor)
}

// finishDisk records that a restart must keep the stored term and vote of s, and lets the candidate count that vote.
func (m *Machine) finishDisk(s *server) {
	s.disk.term.raise(s.stored.CurrentTerm, m.by)
	m.storeVote(s, &s.stored.State)
	if s.stored.VotedFor != Nil {
		m.handleRequestVoteResponse(m.server(s.stored.VotedFor), s.id, s.stored.CurrentTerm)
	}
}

// countOvertakenVotes delivers the votes of s whose write was joined with that of a later term. With that term on its disk, s cannot vote in theirs again.
func (m *Machine) countOvertakenVotes(s *server, a *Action) {
	now := ballot{term: a.After.CurrentTerm, candidate: a.After.VotedFor}
	for _, vote := range s.stored.unstored {
		if vote.term < min(now.term, s.stored.CurrentTerm) && a.Kind != Restart {
			m.noteDurableVote(s, vote.term, vote.candidate)
			m.handleRequestVoteResponse(m.server(vote.candidate), s.id, vote.term)
		}
	}
	isUnstored := now.candidate != Nil && now.candidate != s.id && !s.hasStoredVote(now.term, now.candidate)
	s.stored.followUnstored(now, isUnstored, a.Kind == Restart)
}

// followUnstored takes the vote of a state, and drops those that the disk has passed or the server has lost.
func (d *shownDisk) followUnstored(now ballot, isUnstored, restarts bool) {
	d.unstored = slices.DeleteFunc(d.unstored, func(vote ballot) bool { return restarts || vote.term < d.CurrentTerm || vote.term >= now.term })
	if isUnstored {
		d.unstored = append(d.unstored, now)
	}
}

// hasStoredVote reports whether the vote that s has in memory may be on its disk.
func (s *server) hasStoredVote(term uint64, candidate ID) bool {
	disk := &s.stored.State
	if disk.Has == 0 { // no line shows its disk
		return true
	}
	return disk.CurrentTerm == term && (disk.Has&HasVote == 0 || disk.VotedFor == candidate)
}

// gatherVotes sets the votes with which s may win a term. One that was given before a crash of s may arrive after it.
func (m *Machine) gatherVotes(s *server, term uint64) {
	votes := m.answersIn(s, term)
	if votes == nil {
		return
	}
	for _, voter := range m.servers {
		if voter == nil {
			continue
		}
		if v, _ := voter.disk.vote(term); v.candidate == s.id {
			m.handleRequestVoteResponse(s, voter.id, term)
		}
	}
	isOnlyVoter := m.anyConfigInForce(s, func(c *Config) bool { return c.Quorum(SetOf(s.id)) }) != Fails // nobody relies on its vote
	if !isOnlyVoter && !s.hasStoredVote(term, s.id) {
		votes.granted.Remove(s.id)
	}
}

// countOwnDisk limits the copy that leader s may count as its own to what it has stored.
func (m *Machine) countOwnDisk(s *server) {
	if s.stored.Has&HasLastIndex == 0 || s.role.shown != Leader {
		return
	}
	// Only entries of its own term are committed by counting (Raft §5.4.2).
	own := Bound{0, m.by}
	if s.stored.LastTerm == s.term.Lo.N {
		own.N = s.stored.LastIndex
	}
	s.tally.matchOf(s.id).capAt(own)
}

// allowDroppingUnstored lets s drop what it has not stored, as after a failed write. Nobody can have relied on that, so it is as safe as a
// crash. And as in a crash, s must give up leading or campaigning in its term.
func (m *Machine) allowDroppingUnstored(s *server, a *Action) {
	c := &a.After
	if c.Role >= Candidate && a.Kind != Timeout { // it goes on as candidate or leader; a timeout would begin a new term
		return
	}
	vote, isKnown := s.vote.one()
	if isKnown && a.Stored.VotedFor != vote && !s.hasStoredVote(s.term.Lo.N, vote) {
		s.vote.allow(Nil)
	}
	l, one := s.logs.one()
	if !one || c.LastIndex >= l.End {
		return
	}
	// The log has become shorter. The first dropped entry must be on neither disk: if the previous state had stored it, a leader may
	// have counted it, and if this one has, its write did not fail.
	lacksDropped := func(disk *State) bool {
		end := Tip{disk.LastIndex, m.Lineage.Find(disk.LastTerm)}
		return disk.Has&HasLastIndex != 0 && m.Lineage.Same(l.Base, end, c.LastIndex+1) == Fails
	}
	if kept, isKnown := m.Lineage.At(l.Base, c.LastIndex); isKnown && lacksDropped(&s.stored.State) && lacksDropped(a.Stored) {
		s.logs.add(logEndingWith(kept))
	}
}

// checkKeepsStored checks that s restarts with the entries that it had stored. c is its state after the restart.
func (m *Machine) checkKeepsStored(s *server, c *State) {
	stored := Tip{s.stored.LastIndex, m.Lineage.Find(s.stored.LastTerm)}
	mayBeWiped := c.LastIndex == 0 && m.mayBeRemoved(s, s.voters.since.Ref)
	if !stored.hasKnownTerm() || c.Has&HasLastIndex == 0 || mayBeWiped {
		return
	}
	if m.mayHold(s, stored) != Holds { // a write that replaces them may have ended just before the crash
		return
	}
	loaded := Tip{c.LastIndex, m.Lineage.Find(c.lastTerm())}
	truth := m.Lineage.Same(loaded, stored, stored.Index).unless(m.missing.linesOf(ShowsReceives) || c.lastTerm() > s.stored.LastTerm)
	if b := m.breaks(RestartKeepsLog, s, truth); b != nil {
		b.Message = sprintf("the log of server %s ends at %s after a restart; it had stored %s", m.Name(s.id), m.lastText(c), m.lastText(&s.stored.State))
		m.because(b, s.stored.by, "stored log "+m.lastText(&s.stored.State))
		b.Allowed = "a log that has " + m.lastText(&s.stored.State)
		m.finish(b, "shows a log that ends at "+m.lastText(c), FieldLastIndex)
	}
}

// becauseStored explains a missing majority by the disks that the servers have shown.
func (m *Machine) becauseStored(b *Breach, s *server) {
	if s.stored.Has == 0 {
		return
	}
	describe := func(disk *State) string {
		if b.Rule == ElectionQuorum {
			return sprintf("term %d and votedFor %s", disk.CurrentTerm, m.Name(disk.VotedFor))
		}
		return "log " + m.lastText(disk)
	}
	b.Message += sprintf("; on its own disk, %s has %s", m.Name(s.id), describe(&s.stored.State))
	b.Help = `only what is "stored" counts towards a majority`
	for _, other := range m.servers {
		if other != nil && other.stored.Has != 0 {
			m.because(b, other.stored.by, "stored "+describe(&other.stored.State))
		}
	}
}
