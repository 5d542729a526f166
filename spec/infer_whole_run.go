package spec

import "github.com/tracecheck/tracecheck/internal/conventions"

// A whole run begins in the initial state of Raft, and has a line for every step; see [Group.WholeRun]. The user declares
// that with --whole-run. This file uses it to check more strictly: each server starts empty, and nothing happens between two lines.
// [Machine.applyDeclarations] is the entry point. It also serves a trace that is only complete: no line is missing, but it may begin
// at any time.

// lastInitialTerm is the highest term in which a cluster may start. The paper starts in 0, and raft.tla in 1.
const lastInitialTerm = 1

// isOnFirstLine reports whether s has no line before the current one.
func (s *server) isOnFirstLine() bool { return s.lines.last == 0 }

// hasSeenLeader reports whether the lines so far have revealed a leader of any term.
func (m *Machine) hasSeenLeader() bool { return m.leader != Nil }

// applyDeclarations applies what the author of a trace has declared, before the step of s is replayed.
func (m *Machine) applyDeclarations(s *server, a *Action) {
	g := m.Group
	m.followReader()
	// First, the state in which s starts.
	mayLackLines := m.missing.anyLine || m.missing.lostLines || a.Flags&OwnLinesLost != 0
	switch {
	case mayLackLines: // then s need not be empty
	case g.Profile.BootstrapTerm != 0:
		if g.WholeRun && g.Plain && !g.OfStates && s.isOnFirstLine() {
			m.startBootstrapped(s, a)
		}
	case g.WholeRun && s.isOnFirstLine():
		s.startEmpty(m.by)
		s.voters.countBy(a.Before.Config, a.Before.Config) // it has had no others, so even a win on this line is counted
	case g.Complete && !m.missing.linesOf(ShowsSends|ShowsReceives):
		m.joinFirstElection(s, a)
	}

	// Then what may have reached s since its last line.
	if m.lineIsState {
		m.prepareState(s, a)
	}
	m.followVoters(s, a)
	if m.missing.impliedMessages {
		m.followWrites(s, a)
		m.implyRequests(s, a)
	}

	// Last, rule out the steps that would have had a line.
	m.recallCommit(s, a)
	if g.WholeRun && !m.missing.anyLine {
		m.ruleOutUnseenSteps(s, a)
		m.limitLeaderAppends(s, a)
	}
}

// joinFirstElection rules out messages from before a complete trace, if that shows the first election of its cluster.
func (m *Machine) joinFirstElection(s *server, a *Action) {
	msg := &a.Message
	offersEmptyLog := a.sends(RequestVoteRequest) && msg.Has&MsgLogIndex != 0 && msg.LogIndex == 0
	sawTimeout := s.campaigns.lastTerm != 0 && s.campaigns.lastTerm == msg.Term // the trace has this candidacy from its start
	isFirstTerm := !m.hasSeenLeader() && msg.Term <= lastInitialTerm+1          // nobody can have led before
	switch {
	case offersEmptyLog && sawTimeout && isFirstTerm:
		m.sawFirstElection = true
		s.commit.settle() // nothing was committed before the first election
		s.unseen.ruleOutRequests()
	case m.sawFirstElection && s.isOnFirstLine() && a.Kind == Receive: // another server's first line; no leader can have sent it anything earlier
		s.unseen.ruleOutRequests()
		s.disk.logs.replaceBy(Logs{}) // it has only those that later lines show
	}
}

// ruleOutUnseenSteps rules out the changes of role and term that only a step between two lines could explain.
func (m *Machine) ruleOutUnseenSteps(s *server, a *Action) {
	// A server that has entered its term by a message is a follower.
	heardOfTerm := s.term.exact() && s.received.highestTerm.N >= s.term.Lo.N && s.received.highestTerm.N != Any
	followedIntoTerm := heardOfTerm && s.role.shown == UnknownRole && !s.vote.is(s.id)
	if followedIntoTerm && !m.missing.impliedMessages { // an election of its own would have a line
		s.role.become(Follower, s.term.Lo.By)
	}
	// Only a leader can resign.
	resigns := a.Kind == BecomeFollower && a.Before.Role == Leader
	hasOtherRole := s.role.shown == Follower || s.role.shown == Candidate
	if resigns && hasOtherRole {
		s.role.allowOnly(only(s.role.shown))
		m.checkRole(s, Leader, RoleGraph, "resigns")
		a.Before.Role = s.role.shown // the name of the step has only implied the other role
	}
	// A leader cannot campaign. With Leader as its only role, [Machine.timeout] reports that.
	if a.Kind == Timeout && m.leadsUntilTimeout(s, a) {
		s.role.allowOnly(only(Leader))
	}
	// An election raises the term by one.
	if a.Kind != Timeout || a.After.CurrentTerm <= s.term.Lo.N+1 {
		return
	}
	m.allowLaterTerms(s)
	m.checkTermRisesByOne(s, a.After.CurrentTerm)
}

// checkTermRisesByOne checks that s may have been in the term before that of its election.
func (m *Machine) checkTermRisesByOne(s *server, term uint64) {
	hi := s.term.Hi
	if b := m.breaks(TermIncrements, s, s.term.reaches(term-1)); b != nil {
		b.Message = sprintf("server %s became Candidate in term %d; its term was at most %d, and an election raises it by one",
			m.Name(s.id), term, hi.N)
		m.because(b, hi.By, sprintf("term %d", hi.N))
		b.Allowed = sprintf("becoming Candidate of term %d", hi.N+1)
		m.finish(b, sprintf("becomes candidate of term %d", term), FieldAction, FieldTerm)
	}
}

// leadsUntilTimeout reports whether s still leads when it begins an election. Stepping down within its term would have a line.
// Only the message of a later term ends a leadership without one, and the election then has a term above that.
func (m *Machine) leadsUntilTimeout(s *server, timeout *Action) bool {
	term := s.term.Lo.N
	if s.role.shown != Leader || !s.leads() || timeout.Before.Has&HasRole != 0 {
		return false
	}
	if m.missing.linesOf(ShowsRestart) { // it may have come back as a follower
		return false
	}
	if timeout.After.Has&HasTerm != 0 {
		return timeout.After.CurrentTerm == term+1
	}
	return s.received.highestTerm.N <= term
}

// limitLeaderAppends keeps the log of a leader from growing on a step that only sends, commits or applies entries. It leaves the log
// alone until that ends in the leader's term, since the election may append an entry without a line.
// A program may also log an entry after it has sent it.
func (m *Machine) limitLeaderAppends(s *server, a *Action) {
	if a.Kind == ClientRequest || a.Kind == ChangeConfiguration {
		showsEnd := len(a.Entries) > 0 || a.After.Has&HasLastIndex != 0
		if !showsEnd || a.Flags&Tentative != 0 {
			m.learn(conventions.LeaderIndexes, false)
		}
	}
	l, one := s.logs.one()
	// A limit may remain from the time when each request seemed to have a line, so an append always lifts it.
	mayAppend := a.Kind == ClientRequest || a.Kind == Observe && a.shows(HasLastIndex)
	if !one || !s.leads() || m.missing.implies(ImpliedCommits) && !mayAppend {
		return
	}
	if endsInOwnTerm := l.isFullyKnown() && s.term.is(m.lastTerm(l)); !endsInOwnTerm {
		return
	}
	l.Led = s.term.Lo.N // undo the limit of an earlier line
	actsOnCommit := a.Kind == AdvanceCommitIndex || a.Kind == Apply || a.Kind == Acknowledge
	usesLog := a.Kind == Send || actsOnCommit
	if usesLog && !m.hidesAppends() {
		l.stopGrowing()
	}
}
