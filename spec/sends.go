package spec

// A message that is sent is a set of claims about its sender.

// sends checks a message that s sends.
func (m *Machine) sends(s *server, msg *Message) {
	// The receipt may be missing from the log, so the receiver may act on the message from now on.
	if m.early() && msg.To != Nil {
		if to := m.server(msg.To); msg.Has&MsgTerm != 0 {
			m.arrives(to, msg)
		} else {
			m.termless(to, msg.Type)
		}
	}
	if msg.Type == InstallSnapshotRequest && msg.To != Nil {
		s.chunksSentTerm = msg.Term
		m.server(msg.To).chunksReceivedTerm.raise(msg.Term, m.by)
	}
	if m.Group.Profile.CommitMayFall && (msg.Type == AppendEntriesResponse || msg.Type == HeartbeatResponse) {
		s.commitFall.answers(&m.action.After)
	}
	if msg.relays() {
		m.restsOnCommit(s, msg.Commit, SendsOwnCommit)
	}
	switch {
	// A pre-vote may carry a term that its sender has not entered, so it says nothing about the sender's state.
	case msg.Type == PreVoteRequest:
		m.asksForPreVote(s, msg)
		return
	case msg.Type == PreVoteResponse:
		m.preVotes(s, msg)
		return
	case msg.Has&MsgTerm == 0:
		return
	case m.Group.Profile.SendsAfterStepDown && m.sentAfterStepDown(s, msg):
		if msg.Type != RequestVoteRequest {
			m.sendsLate(s, msg)
		}
		return
	case s.term.is(msg.Term):
		m.decide(termRule(msg), Holds)
	case m.answeredAside(s, msg):
		return
	case !m.speaksIn(s, msg):
		return
	}
	switch msg.Type {
	case RequestVoteRequest:
		m.asksForVote(s, msg)
	case RequestVoteResponse:
		if msg.Success {
			m.grants(s, msg)
		}
	case AppendEntriesRequest, HeartbeatRequest, InstallSnapshotRequest:
		m.sendsAsLeader(s, msg)
	case AppendEntriesResponse:
		m.answersLeader(s, msg)
	}
	if m.believes(ShowsPersist) && msg.Type != TimeoutNow {
		m.writtenFirst(s, msg)
	}
}

// termRule returns the rule that a message breaks if it does not carry its sender's term.
func termRule(msg *Message) *Rule {
	if msg.Type == RequestVoteResponse && msg.Success {
		return VoteInCurrentTerm
	}
	return MessageTerm
}

// speaksIn checks the term of a message when its sender s is not known to be in that term. It returns false if the rest
// of the message should not be checked.
func (m *Machine) speaksIn(s *server, msg *Message) bool {
	rule := termRule(msg)
	truth := Holds
	switch {
	case s.term.Lo.By.Ref == 0: // no line has shown its term yet
		truth = Unknown
	case msg.Term < s.term.Lo.N && m.Group.Profile.ReplyInRequestTerm && msg.mayRefuse():
		m.decide(rule, Unknown)
		return false
	case msg.Term > s.term.Lo.N && m.action.After.Has&HasTerm != 0: // this very line shows its term
		m.wrongTerm(s, msg.Term, rule)
		return false
	case msg.Type == RequestVoteRequest && !m.announced(): // the line that names its election may come later
		s.term.upTo(msg.Term, m.by)
	}
	m.claimTerm(s, msg.Term, rule)
	m.decide(rule, truth)
	return s.term.Lo.N == msg.Term
}

// asksForVote replays RequestVote.
func (m *Machine) asksForVote(s *server, msg *Message) {
	m.needsRole(s, Candidate, VoteRequestFromCandidate, "asks for a vote")
	s.speaksAs(Candidate, m.by)
	if msg.Has&logPlace != logPlace {
		return
	}
	if m.Group.Profile.SignedCommits {
		m.offersSigned(s, msg)
		return
	}
	outranksWithoutEntries := msg.LogIndex == 0 && msg.LogTerm > max(m.Group.Profile.BootstrapTerm, 1)
	if outranksWithoutEntries && m.emptyLogHasTerm(s, msg) {
		return
	}
	if msg.LogTerm >= msg.Term && m.ignoredRequests(s, msg.LogIndex, msg.LogTerm) {
		m.wrongLog(s, msg.LogIndex, msg.LogTerm, CandidateOffersOwnLog)
	}
	m.logEnds(s, msg.LogIndex, msg.LogTerm, CandidateOffersOwnLog)
	if msg.LogTerm == 0 {
		m.endsInTermZero(s, msg.LogIndex, CandidateOffersOwnLog)
	}
	s.mayAppend(0) // it is no longer a leader
	m.decide(CandidateOffersOwnLog, Holds)
}

// emptyLogHasTerm reports a vote request that gives an empty log a term, with which it would outrank real entries. It
// reports whether s is known to have none.
func (m *Machine) emptyLogHasTerm(s *server, msg *Message) bool {
	if s.logs.reach(1) != Fails { // a log that counts from 0 looks the same
		return false
	}
	if b := m.breaks(CandidateOffersOwnLog, s, Fails); b != nil {
		b.Message = sprintf("server %s asked %s for its vote with a last entry of term %d; its log is empty", m.Name(s.id), m.Name(msg.To), msg.LogTerm)
		b.Allowed = "lastLogTerm 0"
		m.finish(b, "asks for a vote", FieldLastIndex, FieldMessageIndex, FieldMessageLogTerm)
	}
	return true
}

// asksForPreVote checks the log that a request for a pre-vote offers. The request may be older than its line, so it
// narrows nothing.
func (m *Machine) asksForPreVote(s *server, msg *Message) {
	if msg.Has&logPlace != logPlace || m.Group.Profile.SignedCommits || s.snapshot.loading {
		return
	}
	late := s.logs
	if s.logShownAt != m.ref { // it may have handled a request since
		late = m.late(s)
	}
	mayBeOld := m.Group.Profile.SendsAfterStepDown || !m.believes(ShowsRestart)
	truth := late.is(func(l *Log) Truth {
		if !l.whole() || l.Least != 0 || l.Led != 0 {
			return Unknown
		}
		// A log that it had before is not more up to date than the one that it has now.
		last := m.lastTerm(l)
		hasOlderTerm := msg.LogTerm < last && s.role != PreCandidate
		mayBePrefix := msg.LogIndex < l.End && m.hasEntry(l, msg.LogIndex, msg.LogTerm) != Fails
		behind := hasOlderTerm || mayBePrefix
		isCurrent := msg.LogIndex == l.End && (msg.LogTerm == last || l.End == 0)
		return Is(isCurrent).unless(mayBeOld && behind)
	})
	if b := m.breaks(CandidateOffersOwnLog, s, truth); b != nil {
		own := m.logsText(&s.logs)
		b.Message = sprintf("server %s asked %s for a pre-vote with a log that ends at %s; its own ends at %s",
			m.Name(s.id), m.Name(msg.To), position(msg.LogIndex, msg.LogTerm), own)
		b.Allowed = "a request with " + own
		m.finish(b, "asks for a pre-vote", FieldLastIndex, FieldMessageIndex, FieldMessageLogTerm)
	}
}

// ignoredRequests reports whether the line names an entry that only a pending request can bring, and then drops the
// logs that such requests lead to. Call it if s cannot have taken one: it would then be a follower in the entry's term.
func (m *Machine) ignoredRequests(s *server, index, term uint64) bool {
	l := s.logs.of[0] // the log that a line showed last
	needsLeader := term > m.Group.Profile.BootstrapTerm
	logIsKnown := s.logs.n > 0 && l.whole()
	isNew := needsLeader && logIsKnown && m.hasEntry(&l, index, term) == Fails
	if isNew {
		s.logs.set(l, s.logs.by)
	}
	return isNew
}

// needsRole checks that s has the role that a step needs. deed says what it does.
func (m *Machine) needsRole(s *server, r Role, rule *Rule, deed string) {
	if b := m.breaks(rule, s, s.is(r)); b != nil {
		b.Message = sprintf("server %s %s in term %d; it is %s, and only a %s does that", m.Name(s.id), deed, s.term.Lo.N, s.role, r)
		b.Allowed = sprintf("becoming %s first", r)
		m.finish(b, deed, FieldAction, FieldRole, FieldTerm)
	}
}

// is reports whether s has a role. It holds if a line has shown that one last, though the
// server may have stepped down since.
func (s *server) is(r Role) Truth {
	switch {
	case !s.roles.has(r):
		return Fails
	case s.role == r || s.roles == only(r):
		return Holds
	}
	return Unknown
}

// speaksAs infers the role of s from a message, if no line has shown its role in this term.
func (s *server) speaksAs(r Role, by Mark) {
	if s.role == UnknownRole && s.roles.has(r) {
		s.role = r
		s.rolesBy = by
	}
}

// sendsAsLeader checks AppendEntries, heartbeats and snapshots.
func (m *Machine) sendsAsLeader(s *server, msg *Message) {
	if s.role == Leader && s.roles.has(Leader) {
		m.decide(AppendFromLeader, Holds)
	} else {
		m.needsLeader(s, AppendFromLeader, sent[msg.Type])
	}
	m.leads(s.id, msg.Term)
	if msg.Has&MsgLeaderMatch != 0 {
		m.keepsMatch(s, msg.To, msg)
	}
	switch {
	case msg.Type == AppendEntriesRequest && msg.Has&logPlace == logPlace && msg.LogIndex+msg.Entries > 0:
		m.sendsEntries(s, msg)
	case msg.Type == InstallSnapshotRequest && msg.Has&MsgLogIndex != 0 && msg.LogIndex > 0:
		m.restsOnCommit(s, msg.LogIndex, SnapshotCommitted)
		if msg.Has&MsgLogTerm != 0 && msg.LogTerm != 0 {
			m.claimEntryTerm(s, msg.LogIndex, msg.LogTerm, SnapshotTerm)
		}
	}
	if msg.Has&MsgCommit == 0 {
		return
	}
	if msg.Type == HeartbeatRequest && msg.To != s.id {
		m.heartbeatWithinMatch(s, msg)
	}
	if m.action.shows(HasCommit) {
		m.restsOnCommit(s, msg.Commit, SendsOwnCommit)
	} else { // the line shows no commit index, so infer it from leaderCommit
		m.commitsAtLeast(s, msg.Commit, SendsOwnCommit)
	}
}

// sendsEntries checks that the entries which a request names are in the log of s.
func (m *Machine) sendsEntries(s *server, msg *Message) {
	names := func(index, term uint64) {
		if term > msg.Term && m.ignoredRequests(s, index, term) {
			m.wrongEntry(s, index, term, SendsOwnLog)
		}
		m.claimEntryTerm(s, index, term, SendsOwnLog)
	}
	if msg.LogIndex > 0 {
		names(msg.LogIndex, msg.LogTerm)
		if msg.LogTerm != msg.Term { // it may be the last entry before the leader's own term
			m.Lineage.Learn(Tip{msg.LogIndex + 1, m.Lineage.Find(msg.Term)}, msg.LogIndex, msg.LogTerm, m.ref)
		}
	}
	m.entriesInRow(s, m.action)
	end := msg.LogIndex + msg.Entries
	if msg.Has&MsgLastTerm != 0 && msg.Entries > 0 {
		names(end, msg.LastTerm)
	}
	if truth := m.reaches(s, end); truth == Fails {
		m.wrongEntry(s, end, 0, SendsWithinLog)
	} else {
		m.decide(SendsWithinLog, truth)
	}
}

// reaches reports whether the log of s, a leader, reaches an index. It may have grown since a
// line has shown it, unless the current one does.
func (m *Machine) reaches(s *server, index uint64) Truth {
	switch a := m.action; {
	case a.After.Has&HasLastIndex != 0:
		return Is(index <= a.After.LastIndex)
	case a.Before.Has&HasLastIndex != 0:
		return Is(index <= a.Before.LastIndex)
	}
	return s.logs.reach(index)
}

// heartbeatWithinMatch checks that a heartbeat commits no more than its receiver has acknowledged. A heartbeat has no
// prevLogIndex to protect the receiver.
func (m *Machine) heartbeatWithinMatch(s *server, msg *Message) {
	acknowledgedUnseen := s.anyAnswer || msg.Commit < s.newerEntryIndex
	if acknowledgedUnseen || m.exposed(s) || msg.Has&MsgLogIndex != 0 {
		return
	}
	k := s.matchOf(msg.To).Hi
	if b := m.breaks(SendsOwnCommit, s, Is(msg.Commit <= k.N)); b != nil {
		b.Message = sprintf("leader %s told %s in a heartbeat that %d is committed; %s has acknowledged %d", m.Name(s.id), m.Name(msg.To), msg.Commit, m.Name(msg.To), k.N)
		m.because(b, k.By, sprintf("matchIndex of %s is %d", m.Name(msg.To), k.N))
		b.Allowed = sprintf("a leaderCommit of at most %d", k.N)
		m.finish(b, sprintf("sends leaderCommit %d", msg.Commit), FieldMessageCommit)
	}
}

// answersLeader checks a follower's acknowledgement or refusal against its log.
func (m *Machine) answersLeader(s *server, msg *Message) {
	switch {
	case msg.Has&MsgSuccess == 0:
		return
	case !msg.Success:
		// A refusal may name one of the follower's entries, to help the leader find the conflict.
		if msg.Has&logPlace == logPlace && msg.LogTerm != 0 {
			m.claimEntryTerm(s, msg.LogIndex, msg.LogTerm, ConflictRemoved)
		}
		return
	case msg.Has&MsgMatch == 0 || msg.Match == 0 || msg.To == s.id: // nothing is acknowledged, or the leader acknowledges its own write
		return
	}
	if s.role != PreCandidate { // the answer may have waited for the disk, and a pre-vote changes nothing
		m.needsRole(s, Follower, StepDownOnAppend, "accepts entries")
	}
	s.speaksAs(Follower, m.by)
	// Acknowledging 7 in term 3 claims that s has the log of the leader of term 3, up to entry 7.
	t := m.branch(msg.Term, msg.Match)
	if l, one := s.logs.one(); one && m.holds(l, t) == Holds {
		l.reaches(t.Index)
		m.decide(AckMatchesLog, Holds)
		return
	}
	if l, one := s.logs.one(); one && m.holds(l, t) == Unknown {
		m.acceptsAfterPrev(s, msg)
	}
	// Drop the logs that contradict the claim. Those that were unknown so far learn it.
	truth := Holds
	if m.keep(s, func(l *Log) bool {
		h := m.holds(l, t)
		if h == Unknown {
			truth = Unknown
			if t.Run != 0 {
				l.Base = t
				l.End = max(l.End, t.Index)
			}
		}
		l.reaches(t.Index)
		return h != Fails
	}) {
		m.decide(AckMatchesLog, truth)
		return
	}
	if b := m.breaks(AckMatchesLog, s, Fails); b != nil {
		b.Message = sprintf("server %s told leader %s of term %d that it holds the log up to %s; its own %s",
			m.Name(s.id), m.Name(msg.To), msg.Term, m.TipText(t), m.hasAt(s, t.Index))
		m.becauseSent(b, s.leaderRequests.last(AppendEntriesRequest, Nil, 0))
		b.Allowed = "acknowledging only entries that match the leader's log"
		m.finish(b, sprintf("acknowledges %d", msg.Match), FieldLastIndex, FieldMessageIndex, FieldMessageResult)
	}
}

// answeredAside reports whether a message may be the answer to a heartbeat that was handled beside the main loop; see
// [Profile.BareHeartbeats]. Its term may be one that s has left meanwhile, or a leader's that no line of s shows yet.
func (m *Machine) answeredAside(s *server, msg *Message) bool {
	return m.Group.Profile.BareHeartbeats && msg.Type == HeartbeatResponse && msg.Term <= max(s.term.Lo.N, s.highestTermReceived.N)
}
