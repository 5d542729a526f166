package spec

// This file has the ten actions of Raft, under their names in raft.tla. Each checks its preconditions, and then has its effects. The
// comments quote the specification, in which i is the server s, and give the id of each rule. A precondition that fails is a breach. The
// effects follow all the same, since the real server has taken the step.
//
// A value is a range of possibilities, so a precondition holds, fails or is unknown. A method named check only judges. One named claim
// judges a value on the line, and then adopts it.

// next is Next: it takes one step of s. after is the state that the line shows after it.
func (m *Machine) next(s *server, step Kind, after *State) {
	switch msg := &m.action.Message; {
	case step == Timeout && after.Role == PreCandidate && after.CurrentTerm <= s.term.Hi.N:
		m.beginPreVote(s)
	case step == Timeout:
		m.timeout(s, after)
	case step == Send && msg.Type == RequestVoteRequest:
		m.requestVote(s, msg)
	case step == Send && msg.Type == RequestVoteResponse && msg.Success: // a server may always refuse
		m.handleRequestVoteRequest(s, m.prepareGrant(s, msg))
	case step == Receive && msg.Type == RequestVoteResponse && !msg.refuses():
		m.handleRequestVoteResponse(s, msg.From, msg.Term)
	case step == BecomeLeader:
		m.becomeLeader(s, after)
	case step == Send && msg.isFromLeader():
		m.appendEntries(s, msg)
	case step == Receive && msg.isFromLeader():
		m.handleAppendEntriesRequest(s, msg)
	case step == AdvanceCommitIndex:
		m.advanceCommitIndex(s, after.CommitIndex, nil)
	case step == ClientRequest, step == ChangeConfiguration:
		m.clientRequest(s, m.action)
	case step == Restart:
		m.restart(s, after, true)
	default: // acknowledgements, pre-votes, snapshots, applying and reads
		m.otherStep(s, step, m.action)
	}
}

// timeout begins an election.
func (m *Machine) timeout(s *server, after *State) {
	was, term, showsTerm := s.term.Lo, after.CurrentTerm, after.Has&HasTerm != 0
	hasBegun := m.mayHaveBegunElection(s, after) // its request for votes came before this line

	// V06: state[i] ∈ {Follower, Candidate}
	if b := m.breaks(RoleGraph, s, s.role.isNot(Leader)); b != nil {
		m.reportCampaignOfLeader(b, s, Candidate)
	}
	// V05: the term is a new one. In a whole run, checkTermRisesByOne has limited it to the next.
	if showsTerm && !hasBegun {
		m.excuseRepeatedTerm(s, term)
		if b := m.breaks(TermIncrements, s, Is(term > s.term.Lo.N).ifKnown(was.hasLine())); b != nil {
			m.reportOldTerm(b, s, term, was.N)
		}
	}

	// currentTerm[i] ← currentTerm[i] + 1, which empties votesGranted[i]
	m.enterTermOfElection(s, after, hasBegun)
	// state[i] ← Candidate
	s.role.become(Candidate, m.by)
	if showsTerm && hasBegun { // that request has had the other effects
		if m.Group.Profile.SelfVoteOnTimeout {
			s.vote.cast(s.id, m.by)
		}
		return
	}
	// votedFor[i] ← Nil, or i with [Profile.SelfVoteOnTimeout]
	m.setCandidateVote(s)
	s.unseen.beginCount(m.missing.wholeMessages)
	m.checkConfigLagOfCandidate(s)
}

// requestVote asks for a vote. A candidate may ask a server again, so votesResponded is not kept. As for every message,
// replaySend has checked that mterm = currentTerm[i] (V15).
func (m *Machine) requestVote(s *server, msg *Message) {
	// V09: state[i] = Candidate
	m.checkRole(s, Candidate, VoteRequestFromCandidate, "asks for a vote")
	s.role.infer(Candidate, m.by)
	if s.vote.is(s.id) { // the arrival of this request will prove that vote durable
		s.campaigns.askWithOwnVote(msg.Term)
	}

	// V10: mlastLogIndex = Len(log[i]) ∧ mlastLogTerm = LastTerm(log[i])
	switch {
	case msg.Has&logPlace != logPlace: // the line does not show them
	case m.Group.Profile.SignedCommits:
		m.claimOfferedSignature(s, msg)
	default:
		m.claimOfferedLog(s, msg)
	}
}

// handleRequestVoteRequest grants a vote. A [grant] says which of the preconditions its line can decide. For a sent answer,
// replaySend has checked that mterm = currentTerm[i] (V08).
func (m *Machine) handleRequestVoteRequest(s *server, g grant) {
	// V01: votedFor[i] ∈ {Nil, j}
	isFree := Is(s.vote.isFreeFor(g.candidate)).ifKnown(!s.vote.Any)
	if b := m.breaksIf(g.form == sentVote, OneVotePerTerm, s, isFree); b != nil {
		m.reportSecondVote(b, s, &g)
	}
	// V04: j has asked for it in this term
	wasAsked := Is(g.request != nil).unless(m.mayLackVoteRequest(s, g.term))
	if b := m.breaksIf(g.needsRequest, GrantAnswersRequest, s, wasAsked); b != nil {
		m.reportUnaskedVote(b, s, &g)
	}
	// V03: logOk
	logOK := m.upToDate(s, g.offer).unless(g.logMayHaveGrown)
	if b := m.breaksIf(g.offer != nil, UpToDate, s, logOK); b != nil {
		m.reportOutdatedCandidate(b, s, &g, "its vote")
	}
	// V02 and P01 stand for V01 if the line shows only the value of votedFor.
	if g.form == shownVote {
		m.checkVoteKept(s, &g)
	}

	// votedFor[i] ← j
	if g.form != remoteVote {
		s.vote.cast(g.candidate, m.by)
		m.noteRequestGranted(s, &g)
	}
}

// handleRequestVoteResponse counts a granted vote, whether a line shows it arriving or only shows that it was given. A refusal changes
// only votesResponded.
func (m *Machine) handleRequestVoteResponse(s *server, voter ID, term uint64) {
	// m.mterm = currentTerm[i]. Each term has its own answers, so a stale vote is not counted, and a win by it breaks V07.
	votes := m.answersIn(s, term)
	if votes == nil {
		return
	}

	// votesGranted[i] ← votesGranted[i] ∪ {j}
	votes.granted.Add(voter)
}

// becomeLeader wins an election. after is nil if the win has no line of its own, and a later step of s reveals it.
func (m *Machine) becomeLeader(s *server, after *State) {
	if after != nil {
		m.claimStateOfWinner(s, after)
		if s.role.possible == only(Leader) { // an earlier line has already revealed the win
			return
		}
		// V06: state[i] = Candidate
		m.checkRole(s, Candidate, RoleGraph, "becomes leader")
	}
	votes := m.recallElection(s)
	// V07: votesGranted[i] ∈ Quorum
	if b := m.breaks(ElectionQuorum, s, m.mayWin(s).unless(votes.mayBeMore || votes.mayBeOfLaterTerm)); b != nil {
		m.reportMinorityWin(b, s)
	}
	// These go beyond raft.tla, in which a crash loses nothing and the voters never change.
	m.checkWinAfterCrashes(s)
	m.checkVotersOfWinner(s)

	m.recordWin(s, votes)
	// matchIndex[i] ← 0 for all others. A leader may try any nextIndex, so that is not kept.
	m.initLeaderState(s, s.term.Lo.N)
	// state[i] ← Leader
	s.role.become(Leader, m.by)
	s.logs.forgetEndIfLed(&m.Lineage, s.term.Lo.N)
	s.logs.allowAppendsIn(s.knownTerm()) // its first entry may belong to this step
}

// appendEntries sends a leader's request: any number of entries, a heartbeat or a snapshot. It does not demand i ≠ j.
func (m *Machine) appendEntries(s *server, msg *Message) {
	// V11: state[i] = Leader
	m.inferWin(s)
	m.checkRole(s, Leader, AppendFromLeader, sent[msg.Type])
	m.noteLeader(s.id, msg.Term)
	m.claimMatchIndex(s, msg.To, msg)

	// L12, L13: mprevLogIndex, mprevLogTerm and mentries are those of log[i]
	switch msg.Type {
	case AppendEntriesRequest:
		m.claimSentEntries(s, msg)
	case InstallSnapshotRequest:
		m.claimSentSnapshot(s, msg)
	}
	// C12: mcommitIndex ≤ commitIndex[i]
	if msg.Has&MsgCommit != 0 {
		m.claimSentCommit(s, msg)
	}
}

// handleAppendEntriesRequest receives a leader's request. s may handle it now, later or never, so the effects only add to its possible
// states. The rules apply when a later line shows a state that is not among them. The reply is a step of its own, in [Machine.otherStep].
func (m *Machine) handleAppendEntriesRequest(s *server, msg *Message) {
	m.noteLeader(msg.From, msg.Term)
	if msg.Type == InstallSnapshotRequest {
		s.snapshot.receive(msg, m.by)
	}
	// m.mterm ≥ currentTerm[i], or s must refuse. As for every message, replayReceipt has let s enter a later term (V13).
	if msg.Term < s.term.Lo.N {
		return
	}

	// V12: state[i] ← Follower
	s.role.allow(only(Follower))
	// C03, C04: commitIndex[i] ← min(m.mcommitIndex, index of the last new entry), as in Figure 2
	allowed := s.commit.hearLeader(msg, m.commitAllowedBy(msg), &m.Group.Profile, m.by)
	switch msg.Type {
	case HeartbeatRequest: // it leaves the log alone
		return
	case InstallSnapshotRequest:
		s.allowLoading(allowed, m.by)
	}
	// If logOk (L01), log[i] loses the entries that conflict (L03, L04) and gains the new ones (L06).
	r := m.queueRequest(s, msg)
	if r.Term > s.term.Lo.N || s.role.possible != only(Leader) { // a leader takes no entries in its own term
		m.allowHandling(&s.logs, r)
	}
}

// advanceCommitIndex raises the commit index of s to n. Up to s.commit.Hi it may have been told so, and beyond that it must count. rule
// is nil if the line shows n as the commit index, and otherwise that of the step which implies it, such as applying n.
func (m *Machine) advanceCommitIndex(s *server, n uint64, rule *Rule) {
	m.recallKnownCommits(s, n)
	// state[i] = Leader, and a quorum has matchIndex[i][k] ≥ N for some N ≥ n with log[i][N].term = currentTerm[i]
	quorum, hasCounted := Unknown, false
	if n > s.commit.Hi.N && s.role.possible.has(Leader) && !m.lineHasFinding {
		quorum = m.mayCount(s, n)
		hasCounted = quorum != Fails
	}
	if hasCounted {
		m.relyOnCount(s, n, quorum)
	}
	m.excuseUnseenCommit(s, n)

	// C05: n ≤ Len(log[i])
	isInLog := m.claimLogReaches(s, n)
	// C01, C02: a leader has counted n as above. C03: any other server has been told.
	hasCause := m.explainCommit(s, n, hasCounted, quorum)
	m.checkCommitHasCause(s, n, rule, hasCounted, hasCause)

	// commitIndex[i] ← n
	s.commit.advance(n, m.by)
	m.MaxCommit = max(m.MaxCommit, n)
	if isInLog {
		m.claimCommittedEntry(s, n, quorum, false)
	}
}

// clientRequest appends a leader's new entries.
func (m *Machine) clientRequest(s *server, a *Action) {
	// L15: state[i] = Leader
	m.claimRoleBeforeAppend(s, &a.After)
	m.checkRole(s, Leader, EntryOrigin, "appends a new entry")
	m.followProposal(s, a) // M01 to M03, if it changes the voters

	// L08: each new entry has the term currentTerm[i]
	for i := range a.Entries {
		e := &a.Entries[i]
		if b := m.breaksIf(m.isNewWithTerm(s, e), LeaderEntryTerm, s, Is(e.Term == s.term.Lo.N)); b != nil {
			m.reportEntryOfOtherTerm(b, s, e)
		}
	}

	// log[i] ← Append(log[i], entry)
	m.claimWrites(s, a)
}

// restart leaves s only what is on its disk. c is its state afterwards. isCertain is false if the restart is only assumed; then
// messages to s may still be in flight. It has no precondition.
func (m *Machine) restart(s *server, c *State, isCertain bool) {
	logs, voters, wasVoteKnown := s.logs, s.voters, !s.vote.Any
	isNew := m.crash(s, c, isCertain)

	// state[i] ← Follower
	s.role.become(Follower, m.by)
	// commitIndex[i] ← 0, unless it is stored too
	s.commit.restart(isNew, m.by)
	m.limitCommitAfterRestart(s, c, isNew)
	s.applied.forget()

	// P02, P01: currentTerm[i] and votedFor[i] stay, as far as they are proven to be on its disk. Later lines are held to that.
	s.term.restart(s.disk.term, isNew)
	m.readBackVote(s, wasVoteKnown && !isNew)
	// votesGranted[i] ← {}, matchIndex[i] ← 0
	if isCertain {
		m.dropMessages(s)
	}
	// P03: so does log[i]
	m.claimLogReadBack(s, c)
	m.readBackVoters(s, &logs, &voters)
}
