package spec

// This file defines what the machine knows of one server. Each part is a type of its own, and only that type's methods assign its fields.

// server holds the possible values of one server's variables. A line narrows them to what it shows. A message, or a
// stretch where lines may be missing, widens them. [Machine.Validate] says how the parts relate.
type server struct {
	id   ID
	gaps uint32 // [Machine.gaps] when it was last looked at

	// The variables of raft.tla.
	term     currentTerm
	role     role
	vote     Votes // votedFor, in its current term
	logs     Logs
	commit   commitIndex
	applied  Range // lastApplied
	tally    tally // votesGranted and matchIndex
	voters   voters
	snapshot snapshot
	disk     disk

	// The messages that it may still handle.
	received mailbox
	unseen   unseen

	// What its earlier lines have shown.
	lines     lines
	campaigns campaigns
	led       leaderships
	commits   commitHistory

	// Only in a recording of states.
	stored      shownDisk
	votersInUse votersInUse

	// Only for one library each.
	proposals  proposals  // etcd's raft
	signatures signatures // CCF
}

// config returns the latest configuration of s; 0 if it is unknown.
func (s *server) config() ConfigID { return s.voters.configs[onLine] }

// startEmpty gives s the initial state (raft.tla Init).
func (s *server) startEmpty(by Mark) {
	s.term.between(0, lastInitialTerm, by)
	s.role.become(Follower, by)
	s.vote.cast(Nil, by)
	s.logs.set(Log{}, by)
	s.commit.startEmpty(by)
	s.applied = exactly(0, by)
	s.disk.logs.replaceBy(s.logs)
	s.snapshot = snapshot{noneOfItsOwn: true}
	s.unseen.ruleOut()
}

// catchUpWith applies the gaps in the trace that s has missed, given their total number.
func (s *server) catchUpWith(gaps uint32) {
	if s.gaps != gaps {
		s.gaps = gaps
		s.unbound()
	}
}

// unbound makes every state possible for s. It is used before its first line and after missing lines.
func (s *server) unbound() {
	s.term = currentTerm{Range: unbounded}
	s.role.allow(everyRole)
	s.vote.forget(Mark{})
	s.logs.forget(Mark{})
	s.commit.forget()
	s.applied = unbounded
	s.voters.forget()
	s.snapshot = snapshot{covers: unbounded}
	s.disk.allowUnseenWrites()
	s.unseen = unseen{requests: true, answers: true}
	s.campaigns.forget()
	s.led.forget()
	s.stored.forget()
	s.votersInUse.forget()
	s.proposals = proposals{}
}

// knownTerm is the term that s is in; Any if it is not known.
func (s *server) knownTerm() uint64 {
	if !s.term.exact() {
		return Any
	}
	return s.term.Lo.N
}

// leads reports whether s is the leader, unless it has stepped down without a line.
func (s *server) leads() bool { return s.role.possible&^only(Follower) == only(Leader) }

// leadsTerm reports whether s is known to be in a term, and leads it.
func (s *server) leadsTerm(term uint64) bool { return s.term.is(term) && s.leads() }

// State implements [Protocol]. It omits changes that no line has shown.
func (m *Machine) State(id ID) (c State) {
	if int(id) >= len(m.servers) {
		return c
	}
	s := m.server(id)
	if s.role.possible.has(s.role.shown) {
		c.Role = s.role.shown
		c.Has = HasRole
	}
	c.CurrentTerm = s.term.Lo.N
	c.CommitIndex = s.commit.Lo.N
	c.AppliedIndex = s.applied.Lo.N
	vote, known := s.vote.one()
	c.VotedFor = vote
	c.Config = s.config()
	c.Committable = s.signatures.last
	c.SnapshotIndex = s.snapshot.covers.Lo.N
	c.Has |= HasTerm.when(s.term.shown()) | HasCommit.when(s.commit.shown()) | HasApplied.when(s.applied.shown())
	c.Has |= HasConfig.when(c.Config != 0) | HasSnapshot.when(s.snapshot.covers.exact())
	c.Has |= HasVote.when(known || !s.vote.Any && s.vote.Of.Has(Nil)) // if it may have voted but no line has shown that, report no vote
	if l := s.logs.lastShown(); s.logs.isBounded() && l.End != Any {
		c.LastIndex = l.End
		c.LastTerm = m.lastTerm(l)
		c.Has |= HasLastIndex | HasLastTerm.when(l.isFullyKnown())
	}
	return c
}

// when returns f if it is known, and otherwise no field.
func (f StateFields) when(known bool) StateFields {
	if known {
		return f
	}
	return 0
}

// Last writes the end of the log: "9@4", or "9@?" if the term is not known.
func (c *State) Last() string { return (&Book{Group: &Group{}}).lastText(c) }
