package spec

import "github.com/tracecheck/tracecheck/internal/conventions"

// This file widens the possible states of a server by what it may have done between two of its lines: an election, an append or a
// restart. If the trace promises a line for every step, that is almost nothing.
//
// For each kind of line that may be missing, [Machine.widenByUnloggedSteps] widens a variable before the line is judged. The try and
// assume methods run later, and only for a value that nothing else explains.

// everything is what a trace must promise so that nothing happens between two lines.
const everything = ShowsTerm | ShowsRole | ShowsVote | ShowsReceives | ShowsSends | ShowsLastIndex | ShowsConfig |
	ShowsRestart | ShowsApply | ShowsSnapshots

// widenByUnloggedSteps widens the state of s by the steps that the trace does not promise to show.
func (m *Machine) widenByUnloggedSteps(s *server) {
	// The snapshot and the state machine.
	if m.missing.linesOf(ShowsSnapshots) {
		s.snapshot.covers.upTo(Any, m.by)
	}
	switch {
	case !m.missing.linesOf(ShowsApply|ShowsRestart) || !s.applied.shown(): // lastApplied changes only on lines, or is unknown anyway
	case !m.missing.linesOf(ShowsApply|ShowsReceives) && m.Group.Recorded: // a restart without a line can only take the state machine back
		s.applied.floorAt(Bound{})
	default:
		s.applied.forget()
	}
	if !m.missing.linesOf(everything&^(ShowsSnapshots|ShowsApply)) && !s.unseen.requests { // all other steps have lines
		return
	}

	// Messages and restarts.
	if m.missing.wholeMessages {
		s.unseen.allowRequests()
		s.unseen.allowAnswers()
	}
	stillLeads := m.hasConvention(conventions.Restarts) && m.action.After.Role == Leader && m.inOwnTerm(s)
	if m.missing.linesOf(ShowsRestart) && !stillLeads {
		s.commit.floorAt(Bound{0, s.commit.Lo.By}) // a restart forgets it
	}

	// Elections. If each message has a line at one end, those lines limit what s can have won.
	if m.missing.oneEndOfMessages {
		m.allowOwnSteps(s)
		return
	}
	m.allowUnseenElections(s)
	m.allowUnseenRequests(s) // last, since it depends on the roles
}

// allowUnseenElections widens the term, the role, the vote and the configuration of s, as far as they may change without a line.
func (m *Machine) allowUnseenElections(s *server) {
	// Whole elections may be hidden: s may have won one and appended entries.
	if m.missing.linesOf(ShowsRole | ShowsTerm) {
		if s.role.possible != only(Leader) || m.missing.linesOf(ShowsTerm) { // otherwise it can have led only its present term
			s.logs.allowAppendsIn(Any)
		}
		s.role.allow(everyRole)
		s.unseen.allowAnswers()
		s.term.upTo(Any, m.by)
	}
	if m.missing.linesOf(ShowsVote) && s.vote.may(Nil) { // a known vote stays for the rest of the term
		s.vote.allowAny()
	}
	if m.missing.linesOf(ShowsConfig) {
		s.voters.countBy(0, 0) // unknown
	}
}

// allowDroppingUnsigned allows a server to drop the entries after its last signature, as it may in a new term. A leader
// keeps them.
func (m *Machine) allowDroppingUnsigned(s *server) {
	if m.Group.Profile.SignedCommits && s.role.possible != only(Leader) {
		for i := range s.logs.all() {
			s.logs.of[i].setShortestEnd(s.signatures.last)
		}
	}
}

// allowOwnSteps widens the state of s by its own steps, whose lines may be missing. Every message still has its send
// or its receipt.
func (m *Machine) allowOwnSteps(s *server) {
	s.term.upTo(Any, m.by)
	if m.missing.byDesign(ShowsConfig) {
		s.voters.countBy(0, 0) // unknown
	}
	// It can campaign by itself. But to lead it needs votes, and those would have left a line.
	mayHaveUnseenVotes := s.unseen.answers || m.votesUnseen()
	mayLead := s.role.possible.has(Leader) || mayHaveUnseenVotes || m.mayWin(s) != Fails
	s.role.allow(everyRole &^ only(Leader))
	if mayLead {
		s.role.allow(everyRole)
		s.tally.matchOf(s.id).upTo(Any, m.by) // a leader counts its own log without a message
		s.logs.allowAppendsIn(Any)
	}
	m.allowUnseenRequests(s)
}

// limitAppendsTo records that s is still in the same term. So any entries it appended as leader have that term,
// unless its log was last shown in an earlier one.
func (s *server) limitAppendsTo(term uint64) {
	for i := range s.logs.all() {
		if l := &s.logs.of[i]; l.Led == Any && s.lines.logTerm == term {
			l.Led = term
		}
	}
}

// allowLaterTerms widens the term of s to those that it may have entered by now.
func (m *Machine) allowLaterTerms(s *server) {
	s.term.upTo(m.Group.Profile.BootstrapTerm, m.by) // the bootstrap term needs no election
	s.term.upTo(s.received.highestTerm.N, s.received.highestTerm.By)
	s.term.upTo(s.received.chunksTerm.N, s.received.chunksTerm.By)
	seesItsSteps := !s.unseen.requests && !m.missing.linesOf(ShowsReceives|ShowsRole|ShowsTerm)
	awaitsChunkAnswers := s.led.chunksTerm != 0 && s.led.chunksTerm >= s.term.Lo.N // only the first chunk of a snapshot has lines
	everyKindShown := !m.missing.linesOf(ShowsPreVote) && !m.electionsOnly() && !awaitsChunkAnswers
	switch {
	case seesItsSteps && everyKindShown: // every message that can carry a term is shown, so the highest of them is the limit
	case seesItsSteps && m.allShown() && m.action.Flags&(Unplaced|Ahead) == 0:
		// A message of a kind that is not shown may bring a term. But all servers have lines, in order, so some line has shown it.
		s.term.upTo(m.highestTerm, m.by)
	default: // an unseen message, or a server without lines, may bring any term
		s.term.upTo(Any, m.by)
	}
}

// mayBootstrap reports whether a server in a term may write the first entries of its log
// itself. Such entries are of a term that has no leader.
func (m *Machine) mayBootstrap(term uint64) bool {
	b := m.Group.Profile.BootstrapTerm
	return term <= b && m.leaderOf(b) == Nil
}

// tryLaterTerm tries to explain the claim c by moving s to a later term, and reports whether it did. That is impossible
// if a new term would have a line, if c shows the term, or if s is still in its old term after the step.
func (m *Machine) tryLaterTerm(s *server, c *State) bool {
	after := &m.action.After
	staysInTerm := after.Has&HasTerm != 0 && after.CurrentTerm <= s.term.Lo.N
	if !m.missing.roleChanges || c.Has&HasTerm != 0 || staysInTerm {
		return false
	}
	m.allowLaterTerms(s)
	if s.term.exact() {
		return false
	}
	// We know only that the term is higher, so any role and any vote are possible in it.
	hi := s.term.Hi
	m.enter(s, s.term.Lo.N+1)
	s.term.capAt(hi)
	s.role.allow(everyRole)
	s.vote.forget(m.by)
	s.unseen.allowAnswers()
	return true
}

// mayHaveRestartedUnseen reports whether a restart without a line may explain a claim of s.
func (m *Machine) mayHaveRestartedUnseen(s *server) bool {
	restartsHaveLines := !m.missing.linesOf(ShowsRestart) || m.hasConvention(conventions.Restarts)
	return !restartsHaveLines &&
		s.lines.assumedStart != m.ref && // a second one explains nothing more
		!m.showedStateBefore // no restart fits between that state and the step
}

// assumeRestart replays such a restart. The server keeps its disk.
func (m *Machine) assumeRestart(s *server) {
	m.restart(s, &State{}, false)
	s.term.endReadBack()
	if m.mayBeRemoved(s, s.lines.last) { // it may have come back under its old name, with an empty disk
		m.startFresh(s)
		s.unbound()
	}
}

// assumeRestartInTerm is [Machine.assumeRestart] for a claim that is judged after the term,
// the role and the configuration of its line.
func (m *Machine) assumeRestartInTerm(s *server) {
	term, roles, configs := s.term, s.role.possible, s.voters.configs
	m.assumeRestart(s)
	// This line has already settled these three. The restart must not undo that.
	s.term.floorAt(term.Lo)
	s.term.capAt(term.Hi)
	s.role.allowOnly(roles)
	s.voters.countBy(configs[beforeLine], configs[onLine])
	s.vote.forget(m.by)
	s.recallVote()
}
