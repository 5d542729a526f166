package spec

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/conventions"
)

// This file widens the possible states of a server by what it may have done between two of its lines: an election, an append or a
// restart. If the trace promises a line for every step, that is almost nothing.
//
// m.believes(ShowsVote) means that every vote has a line: the adapter promises that, and the machine's [Reading] trusts the promise.
// For each promise that is not believed, [Machine.widenByUnloggedSteps] widens a variable before the line is judged. The try
// methods run later, and only for a value that nothing else explains.

// everything is what a trace must promise so that nothing happens between two lines.
const everything = ShowsTerm | ShowsRole | ShowsVote | ShowsReceives | ShowsSends | ShowsLastIndex | ShowsConfig |
	ShowsRestart | ShowsApply | ShowsSnapshots

// widenByUnloggedSteps widens the state of s by the steps that the trace does not promise to show.
func (m *Machine) widenByUnloggedSteps(s *server) {
	// The snapshot and the state machine.
	if !m.believes(ShowsSnapshots) {
		s.snapshot.covers.upTo(Any, m.by)
	}
	switch {
	case m.believes(ShowsApply|ShowsRestart) || !s.applied.shown(): // lastApplied changes only on lines, or is unknown anyway
	case m.believes(ShowsApply|ShowsReceives) && m.Group.Recorded: // a restart without a line can only take the state machine back
		s.applied.Lo = Bound{}
	default:
		s.applied = unbounded
	}
	if m.believes(everything&^(ShowsSnapshots|ShowsApply)) && !s.hasUnseenRequests { // all other steps have lines
		return
	}

	// Messages and restarts.
	if !m.seesReceipts() {
		s.hasUnseenRequests = true
		s.hasUnseenAnswers = true
	}
	stillLeads := m.hasConvention(conventions.Restarts) && m.action.After.Role == Leader && m.inOwnTerm(s)
	if !m.believes(ShowsRestart) && !stillLeads {
		s.commit.Lo.N = 0 // a restart forgets it
	}

	// Elections. If each message has a line at one end, those lines limit what s can have won.
	if m.deliversOnSend() {
		m.allowOwnSteps(s)
		return
	}
	m.allowUnseenElections(s)
	m.allowUnseenRequests(s) // last, since it depends on the roles
}

// allowUnseenElections widens the term, the role, the vote and the configuration of s, as far as they may change without a line.
func (m *Machine) allowUnseenElections(s *server) {
	// Whole elections may be hidden: s may have won one and appended entries.
	if !m.believes(ShowsRole | ShowsTerm) {
		if s.roles != only(Leader) || !m.believes(ShowsTerm) { // otherwise it can have led only its present term
			s.allowAppendsIn(Any)
		}
		s.roles = everyRole
		s.hasUnseenAnswers = true
		s.term.upTo(Any, m.by)
	}
	if !m.believes(ShowsVote) && s.vote.may(Nil) { // a known vote stays for the rest of the term
		s.vote.Any = true
	}
	if !m.believes(ShowsConfig) {
		s.configs = [2]ConfigID{} // unknown
	}
}

// allowDroppingUnsigned allows a server to drop the entries after its last signature, as it may in a new term. A leader
// keeps them.
func (m *Machine) allowDroppingUnsigned(s *server) {
	if m.Group.Profile.SignedCommits && s.roles != only(Leader) {
		for i := range s.logs.all() {
			s.logs.of[i].setShortestEnd(s.committableIndex)
		}
	}
}

// allowOwnSteps widens the state of s by its own steps, whose lines may be missing. Every message still has its send
// or its receipt.
func (m *Machine) allowOwnSteps(s *server) {
	s.term.upTo(Any, m.by)
	if m.Group.Shows&ShowsConfig == 0 {
		s.configs = [2]ConfigID{} // unknown
	}
	// It can campaign by itself. But to lead it needs votes, and those would have left a line.
	mayHaveUnseenVotes := s.hasUnseenAnswers || m.votesUnseen()
	mayLead := s.roles.has(Leader) || mayHaveUnseenVotes || m.mayWin(s) != Fails
	s.roles |= everyRole &^ only(Leader)
	if mayLead {
		s.roles = everyRole
		s.matchOf(s.id).upTo(Any, m.by) // a leader counts its own log without a message
		s.allowAppendsIn(Any)
	}
	m.allowUnseenRequests(s)
}

// stopAppending notes that the log of s no longer grows by entries of its own.
func (s *server) stopAppending() { s.allowAppendsIn(0) }

// allowAppendsIn lets the log of s grow without a line, by entries that it appends as leader of a term. That term may be [Any].
func (s *server) allowAppendsIn(term uint64) {
	if l, one := s.logs.one(); one {
		l.Led = term
		return
	}
	all := s.logs.all()
	s.logs.n = 0
	for _, l := range all {
		l.Led = term
		s.logs.add(l) // merges logs that differed only in Led
	}
}

// forgetEndIfLed makes the end of the log unknown if s may have appended entries as leader of any term but one.
// [Log.Led] holds only one term, so call this before it is overwritten.
func (s *server) forgetEndIfLed(except uint64) {
	for i := range s.logs.all() {
		if l := &s.logs.of[i]; l.mayBeLonger() && l.Led != except {
			l.End = Any
		}
	}
}

// limitAppendsTo records that s is still in the same term. So any entries it appended as leader have that term,
// unless its log was last shown in an earlier one.
func (s *server) limitAppendsTo(term uint64) {
	for i := range s.logs.all() {
		if l := &s.logs.of[i]; l.Led == Any && s.logEndTerm == term {
			l.Led = term
		}
	}
}

// allowLaterTerms widens the term of s to those that it may have entered by now.
func (m *Machine) allowLaterTerms(s *server) {
	s.term.upTo(m.Group.Profile.BootstrapTerm, m.by) // the bootstrap term needs no election
	s.term.upTo(s.highestTermReceived.N, s.highestTermReceived.By)
	s.term.upTo(s.chunksReceivedTerm.N, s.chunksReceivedTerm.By)
	seesItsSteps := !s.hasUnseenRequests && m.believes(ShowsReceives|ShowsRole|ShowsTerm)
	awaitsChunkAnswers := s.chunksSentTerm != 0 && s.chunksSentTerm >= s.term.Lo.N // only the first chunk of a snapshot has lines
	everyKindShown := m.believes(ShowsPreVote) && !m.electionsOnly() && !awaitsChunkAnswers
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

// allShown reports whether every server that a line names has all its lines in this group. A single server may
// have peers that no line names.
func (m *Machine) allShown() bool {
	lacksLines := func(s *server) bool { return s == nil || !s.hasLines }
	g := m.Group
	allNamed := !g.Split && (g.Servers() > 1 || g.Declared())
	return allNamed && len(m.servers) > g.Servers() && !slices.ContainsFunc(m.servers[1:], lacksLines) // id 0 is Nil
}

// tryLaterTerm tries to explain the claim c by moving s to a later term, and reports whether it did. That is impossible
// if a new term would have a line, if c shows the term, or if s is still in its old term after the step.
func (m *Machine) tryLaterTerm(s *server, c *State) bool {
	after := &m.action.After
	staysInTerm := after.Has&HasTerm != 0 && after.CurrentTerm <= s.term.Lo.N
	if m.roleChangesHaveLines() || c.Has&HasTerm != 0 || staysInTerm {
		return false
	}
	m.allowLaterTerms(s)
	if s.term.exact() {
		return false
	}
	// We know only that the term is higher, so any role and any vote are possible in it.
	hi := s.term.Hi
	m.enter(s, s.term.Lo.N+1)
	s.term.Hi = hi
	s.roles = everyRole
	s.vote = Votes{Any: true, By: m.by}
	s.hasUnseenAnswers = true
	return true
}

// tryUnseenRestart tries to explain a claim by a restart without a line, and reports whether that is possible. The
// server keeps its disk. It assumes at most one restart per line.
func (m *Machine) tryUnseenRestart(s *server) bool {
	restartsHaveLines := m.believes(ShowsRestart) || m.hasConvention(conventions.Restarts)
	alreadyAssumed := s.restartedAt == m.ref
	showedStateBefore := m.showedStateBefore // no restart fits between that state and the step
	if restartsHaveLines || alreadyAssumed || showedStateBefore {
		return false
	}
	s.restartedAt = m.ref
	m.crash(s, &State{}, false)
	s.storedTermUnknown = false
	if m.mayBeRemoved(s, s.lastLine) { // it may have come back under its old name, with an empty disk
		m.startFresh(s)
		s.unbound()
	}
	return true
}

// tryRestartInTerm is [Machine.tryUnseenRestart] for a claim that is judged after the term,
// the role and the configuration of its line.
func (m *Machine) tryRestartInTerm(s *server) bool {
	was := *s
	if !m.tryUnseenRestart(s) {
		return false
	}
	// This line has already settled these three. The restart must not undo that.
	s.term = was.term
	s.roles = was.roles
	s.configs = was.configs
	s.vote = Votes{Any: true, By: m.by}
	s.recallVote()
	return true
}
