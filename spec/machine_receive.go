package spec

import "cmp"

// This file replays a message that arrives. The server may handle it now, later or never, so it only adds to the possible states:
// after leaderCommit 9, a commit index of 7 becomes one from 7 to 9.

// replayReceipt replays the arrival of a message at s.
func (m *Machine) replayReceipt(s *server, a *Action) {
	msg := &a.Message
	// First, correct what is known about earlier lines of the sender and of s.
	if a.Flags&Unsent != 0 {
		m.server(msg.From).unbound() // some of the sender's lines are missing
		m.everyChangeSeen = false
	}
	if a.Flags&(Unsent|Unplaced) != 0 && msg.From != Nil && int(msg.From) < len(m.servers) {
		m.server(msg.From).disk.crashedIn = 0 // its lines lag: it may have regained what its restart lost
	}
	if s.hasUnseenRequests && m.showsEffects(a) { // no unseen request is pending any more
		s.hasUnseenRequests = false
		s.commit.Hi = s.commit.Lo
		s.commit.upTo(s.commitLimit.N, s.commitLimit.By)
	}
	// The line shows the state after the message, which may have made s step down.
	if a.After.Has != 0 {
		m.allowStepDown(s)
		if msg.Type == RequestVoteResponse { // or win
			m.widenByUnloggedSteps(s)
		}
	}
	if msg.Has&MsgTerm == 0 {
		m.receiveWithoutTerm(s, msg.Type)
		return
	}
	if msg.updatesTerm() {
		m.highestTerm = max(m.highestTerm, msg.Term)
		if !m.roleChangesHaveLines() || a.After.Has != 0 { // this line may already show the effect
			s.term.upTo(msg.Term, m.by)
		}
	}
	// Then judge the message and its sender, before the effects of the message widen s.
	if msg.Type == RequestVoteResponse && msg.Success && m.Group.Profile.VoteAnswersUnsent {
		m.judgeUnsentVote(msg)
	}
	if msg.Success || msg.Type == RequestVoteRequest { // the sender may have had to write to its disk first
		m.notePersisted(msg)
	}
	if msg.Type == AppendEntriesResponse && msg.Has&MsgLeaderMatch != 0 {
		m.checkKeepsMatch(s, msg.From, msg)
	}
	if a.namesEntries() {
		m.checkArrivesAsSent(s, a)
	}
	if m.Group.Shows&ShowsSends == 0 && m.isOwnTrace() { // the receipt is the only line of this message
		m.judgeUnloggedSend(s, a)
	}
	m.allowEffectsOf(s, msg)
}

// showsEffects reports whether a receipt shows what all earlier messages have done to the commit index. It does if the
// server takes one message at a time.
func (m *Machine) showsEffects(a *Action) bool {
	return m.Group.Profile.RolesAnnounced && a.Before.Has&HasCommit != 0 && m.seesReceipts()
}

// receiveWithoutTerm handles a message whose term is not shown. It may be of any term, so it counts like a message without a line.
func (m *Machine) receiveWithoutTerm(s *server, t MessageType) {
	switch t {
	case TimeoutNow: // an election has its own line
		return
	case RequestVoteResponse, PreVoteResponse, AppendEntriesResponse, HeartbeatResponse, InstallSnapshotResponse:
		// An answer cannot change the log.
	default:
		if t == InstallSnapshotRequest || t == NoMessage {
			s.snapshot.lastReceived = request{}
			s.snapshot.allReceived.unlisted = Any
		}
		s.hasUnseenRequests = true
		s.allowLoading(Any, m.by)
		m.allowUnseenRequests(s)
	}
	s.hasUnseenAnswers = true
	s.newerEntryIndex = 0
	s.highestTermReceived = Bound{Any, m.by}
}

// allowEffectsOf widens the state of s by every effect that the message can have.
func (m *Machine) allowEffectsOf(s *server, msg *Message) {
	if msg.Type <= PreVoteResponse {
		m.receiveElectionMessage(s, msg)
		return
	}
	s.highestTermReceived.raise(msg.Term, m.by)
	switch msg.Type {
	case AppendEntriesResponse, InstallSnapshotResponse:
		m.noteAcknowledgement(s, msg)
	case AppendEntriesRequest, HeartbeatRequest, InstallSnapshotRequest:
		m.noteLeaderRequest(s, msg)
	}
}

// noteAcknowledgement records a follower's answer to leader s.
func (m *Machine) noteAcknowledgement(s *server, msg *Message) {
	lastAnswerCounts := m.Group.Profile.MatchAsLastSaid
	showsMatch := msg.Has&MsgMatch != 0
	refuses := msg.Has&MsgSuccess != 0 && !msg.Success
	mayFall := m.Group.Profile.CommitMayFall
	mayLowerMatch := lastAnswerCounts || mayFall // then even matchIndex 0 has an effect
	acknowledgesNothing := showsMatch && msg.Match == 0 && !mayLowerMatch
	if refuses || acknowledgesNothing {
		return
	}
	a := m.answersIn(s, msg.Term)
	if a == nil {
		return
	}
	k := a.matchOf(msg.From)
	if mayFall && (!showsMatch || msg.Match < k.Hi.N) { // a later answer may have overtaken this one
		s.commitFall.lateAnswer = max(s.commitFall.lateAnswer, msg.Term)
	}
	if msg.Type == InstallSnapshotResponse { // a snapshot holds only what s has committed
		k.upTo(s.commit.Hi.N, m.by)
		return
	}
	if lastAnswerCounts {
		m.allowLowerMatch(k, msg)
	}
	if !showsMatch {
		k.upTo(Any, m.by)
		return
	}
	k.upTo(msg.Match, m.by)
	// A message that was only sent may never arrive, so only a receipt raises the lower bound.
	if m.by.kind() == Receive {
		k.Lo.raise(msg.Match, m.by)
		m.checkWithinLeaderLog(s, msg)
	}
}

// allowLowerMatch lets an answer replace the matchIndex k, even by a lower one; see [Profile.MatchAsLastSaid]. The old
// value stays possible if the answer may be a refusal, or if it is not certain which answer arrived last.
func (m *Machine) allowLowerMatch(k *Range, msg *Message) {
	k.Lo = Bound{}
	if msg.Has&MsgSuccess != 0 && m.by.kind() == Receive && !m.deliversOnSend() {
		k.Hi = Bound{}
	}
}

// checkWithinLeaderLog checks that nobody acknowledges more than its leader has.
func (m *Machine) checkWithinLeaderLog(s *server, msg *Message) {
	// Only the leader of that term is sure to still have all that it sent.
	if !s.leadsTerm(msg.Term) || msg.From == s.id || m.action.After.Role == Follower {
		return
	}
	if b := m.breaks(AckWithinLeaderLog, s, m.reaches(s, msg.Match)); b != nil {
		b.Message = sprintf("server %s acknowledged %d to leader %s of term %d, whose log ends at %s",
			m.Name(msg.From), m.written(msg.Match), m.Name(s.id), msg.Term, m.logsText(&s.logs))
		m.finish(b, sprintf("receives the acknowledgement of %d", m.written(msg.Match)), FieldLastIndex, FieldMessageIndex)
	}
}

// checkKeepsMatch checks the matchIndex that a leader shows for a peer against the peer's acknowledgements. It may fall to
// 0 if the peer was removed and added again.
func (m *Machine) checkKeepsMatch(s *server, peer ID, msg *Message) {
	// Only the leader of this term has a matchIndex to compare.
	if !s.leadsTerm(msg.Term) || peer == s.id || s.answersTerm != msg.Term {
		return
	}
	p := &m.Group.Profile
	unseenMayLower := m.reading != NothingMissing || p.MatchAsLastSaid || p.CommitMayFall
	lateMayLower := s.hasGotLateAnswer() && !p.MatchAsLastSaid // with that profile, allowLowerMatch has followed it
	if s.hasUnseenAnswers && unseenMayLower || lateMayLower {
		return // an answer without a line may have lowered it, or a late one
	}
	k := s.matchOf(peer)
	kept := msg.LeaderMatch
	before := k.Lo
	truth := Unknown
	switch {
	case kept == before.N:
		truth = Holds
	case kept == 0: // the peer may have been added again
		*k = Range{}
	case kept < before.N:
		truth = Fails
	}
	if b := m.breaks(MatchKeepsAcknowledged, s, truth); b != nil {
		b.Message = sprintf("leader %s of term %d keeps %d as the matchIndex of %s, which has acknowledged %d",
			m.Name(s.id), msg.Term, m.written(kept), m.Name(peer), m.written(before.N))
		m.because(b, before.By, sprintf("matchIndex of %s is %d", m.Name(peer), m.written(before.N)))
		b.Allowed = sprintf("matchIndex %d, or 0 if %s was removed and added again", m.written(before.N), m.Name(peer))
		m.finish(b, sprintf("has matchIndex %d of %s", m.written(kept), m.Name(peer)), FieldPeer, FieldLeaderMatch)
	}
}

// noteLeaderRequest records a leader's request, which s may handle at any time.
func (m *Machine) noteLeaderRequest(s *server, msg *Message) {
	m.noteLeader(msg.From, msg.Term)
	if msg.Type == InstallSnapshotRequest {
		s.snapshot.lastReceived = request{Message: *msg, by: m.by}
		s.snapshot.allReceived.add(msg)
	}
	if msg.Term < s.term.Lo.N { // from a stale leader, so s must refuse it
		return
	}
	s.roles |= only(Follower)

	// The request may move the commit index.
	allowed := m.commitAllowedBy(msg)
	if m.Group.Profile.CommitsPastRequest {
		s.matchedCommit = max(s.matchedCommit, allowed)
		allowed = max(allowed, msg.Commit)
	}
	s.commit.upTo(allowed, m.by)
	if m.Group.Profile.CommitMayFall && msg.Type != InstallSnapshotRequest {
		s.commitFall.noteRequest(leastCommit(msg))
	}
	if msg.Term > s.commitLimitTerm { // the first request of a new leader
		s.commitLimitTerm = msg.Term
		s.commitTerm = max(s.commitTerm, msg.Term)
		s.formerCommitLimit = s.commitLimit.N
	}
	s.commitLimit.raise(allowed, m.by)

	// Unless it is a heartbeat, it may also change the log.
	switch msg.Type {
	case HeartbeatRequest:
		return
	case InstallSnapshotRequest:
		s.allowLoading(allowed, m.by)
	}
	m.queueRequest(s, msg)
}

// queueRequest puts entries or a snapshot into the inbox of s, and adds the logs that s would have after handling them.
func (m *Machine) queueRequest(s *server, msg *Message) {
	// Drop the requests that are stale, or whose entries s already has. A snapshot whose position is not shown goes too, because it
	// would allow any log for the rest of the term.
	of := s.leaderRequests.of
	n := 0
	for i := range of {
		r := &of[i]
		canCompare := s.logs.hasOne() && (!r.entriesUnknown || r.Type == InstallSnapshotRequest)
		if r.Term < s.term.Lo.N || canCompare && m.hasPrefix(s.logs.lastShown(), r.log) == Holds {
			continue
		}
		of[n] = *r
		n++
	}
	s.leaderRequests.of = s.leaderRequests.of[:n]
	r := s.leaderRequests.add(msg, m.by)
	r.log = m.leaderLog(r.Term, r.end())
	r.entriesUnknown = r.hidesEntries()
	if r.Term > s.term.Lo.N || s.roles != only(Leader) { // a leader takes no entries in its own term
		m.allowHandling(&s.logs, r)
	}
}

// commitAllowedBy returns the highest commit index that a request allows its receiver: min(leaderCommit, index of the
// last new entry).
func (m *Machine) commitAllowedBy(msg *Message) uint64 {
	const complete = MsgCommit | MsgLogIndex | MsgEntries
	switch {
	case msg.Type == AppendEntriesRequest && msg.Has&complete == complete:
		return min(msg.Commit, msg.LogIndex+msg.Entries)
	case msg.Type == InstallSnapshotRequest:
		return cmp.Or(msg.LogIndex, Any) // no snapshot ends at 0, so the index is not shown
	case msg.Has&MsgCommit != 0:
		return msg.Commit
	case msg.Type == HeartbeatRequest && m.Group.Profile.BareHeartbeats:
		return 0
	}
	return Any
}
