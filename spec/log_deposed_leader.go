package spec

import "cmp"

// This file checks the requests that a leader sends after it has stepped down; see [Profile.SendsAfterStepDown]. Such a request is
// merely a delayed message if the server could have built it while it led. An entry or a commit index that it has learned since is
// dangerous, because the receiver may still be in the old term.
//
// So the machine keeps a [leadership] from each election on, and raises its limits while the server leads. Afterwards,
// [Machine.sentAfterStepDown] recognizes a late request, and [Machine.checkLateSend] compares it with those limits.

// leadership is the most that a server may have known while it led a term; see [Profile.SendsAfterStepDown].
type leadership struct {
	term   uint64
	commit Bound    // its highest commit index
	match  []uint64 // by ID: the highest acknowledged index
}

// maxLeaderships is for how many of its terms the late requests of a server are checked.
const maxLeaderships = 4

// beginLeadership records what s may know to be committed when it is elected.
func (m *Machine) beginLeadership(s *server) {
	if !m.Group.Profile.SendsAfterStepDown || !s.term.exact() {
		return
	}
	commit := max(s.commit.Hi.N, s.commit.beforeRestart)
	if l, one := s.logs.one(); one && !l.mayBeLonger() { // it cannot have committed more than its log holds
		commit = min(commit, l.End)
	}
	s.led.begin(s.term.Lo.N, Bound{commit, m.by})
}

// allowCountedCommit raises the commit index that s may have reached as leader of its term.
func (s *server) allowCountedCommit(n uint64, by Mark) {
	s.commit.allowCounted(n, by)
	if led := s.led.in(s.term.Lo.N); led != nil {
		led.commit.raise(n, by)
	}
}

// recordLeadership raises the limits of the current leadership of s to its commit index and its matchIndexes.
func (s *server) recordLeadership() {
	led := s.led.in(s.term.Lo.N)
	if led == nil {
		return
	}
	// A snapshot holds only committed entries, and a vote may have brought a commit index too.
	led.commit.raise(max(s.commit.Lo.N, s.snapshot.covers.Lo.N, s.commit.fromVotes), s.commit.Lo.By)
	for id := range s.tally.match {
		if id == len(led.match) {
			led.match = append(led.match, 0)
		}
		led.match[id] = max(led.match[id], s.tally.match[id].Hi.N)
	}
}

// showsDeposedLeader reports whether the line shows s as leader, although the request of a later leader waits in its queue.
func (m *Machine) showsDeposedLeader(s *server) bool {
	return m.leadsDespiteLaterRequest(s) && m.action.After.Role == Leader
}

// keepOwnLog drops the logs that leader s would have after handling the request of a later leader. It still leads, so it has
// every entry of its own term, and none of a later one.
func (m *Machine) keepOwnLog(s *server) {
	term := s.term.Lo.N
	newest := m.leaderLog(term, m.entriesOfTerm(term).End)
	m.tryNarrowingFrom(s, &s.logs, func(l *Log) bool {
		l.noteReaches(newest.Index)
		return m.lastTerm(l) <= term && m.hasPrefix(l, newest) != Fails
	})
}

// replayLateSend takes a leader's request that s sends after it has stepped down.
func (m *Machine) replayLateSend(s *server, msg *Message) {
	if index, term := m.entryOfSuccessor(msg); term != 0 {
		m.reportLate(s, "entry "+m.position(index, term), "its log did not have that entry while it led", Bound{})
		return
	}
	led := s.led.in(msg.Term)
	if led != nil && s.term.Lo.N == msg.Term { // s is still in that term, so its last acknowledgements may be uncounted
		m.countAcknowledgements(s)
	}
	m.checkLateSend(s, msg, led)
}

// checkLateSend compares a late request with what s may have known while it led, which may be nil.
func (m *Machine) checkLateSend(s *server, msg *Message, led *leadership) {
	if led == nil || led.commit.N == Any { // no limit is known
		m.decide(lateRequestFromOwnTerm, Unknown)
		return
	}
	match := uint64(0)
	if int(msg.To) < len(led.match) {
		match = led.match[msg.To]
	}
	const limit = "it had committed at most %d while it led"
	// Without a prevLogIndex, the receiver commits whatever it has. That is safe only up to what it has acknowledged.
	lacksConsistencyCheck := msg.Type == HeartbeatRequest && msg.Has&MsgLogIndex == 0
	switch {
	case msg.Type == InstallSnapshotRequest && msg.LogIndex > led.commit.N: // a snapshot holds only committed entries
		m.reportLate(s, sprintf("a snapshot up to %d", m.written(msg.LogIndex)), sprintf(limit, m.written(led.commit.N)), led.commit)
	case msg.Commit > led.commit.N:
		m.reportLate(s, sprintf("leaderCommit %d", m.written(msg.Commit)), sprintf(limit, m.written(led.commit.N)), led.commit)
	case lacksConsistencyCheck && msg.To != s.id && msg.Commit > match:
		m.reportLate(s, sprintf("leaderCommit %d", m.written(msg.Commit)), sprintf("%s had acknowledged only %d", m.Name(msg.To), m.written(match)), Bound{})
	default:
		m.decide(lateRequestFromOwnTerm, Holds)
	}
}

// entryOfSuccessor returns an entry in a request that the leader of its term cannot have had; term 0 if there is none.
func (m *Machine) entryOfSuccessor(msg *Message) (index, term uint64) {
	leadersPrevTerm, known := m.Lineage.Term(m.leaderLog(msg.Term, msg.LogIndex))
	namesPrevious := msg.LogIndex > 0 && msg.LogTerm != 0
	prevDiffers := known && namesPrevious && msg.LogTerm != leadersPrevTerm
	switch {
	case prevDiffers || msg.LogTerm > msg.Term:
		return msg.LogIndex, msg.LogTerm
	case msg.LastTerm > msg.Term:
		return msg.LogIndex + msg.Entries, msg.LastTerm
	}
	return m.foreignEntry(m.action)
}

// reportLate reports what a late request carries, and why s cannot have had that as leader.
func (m *Machine) reportLate(s *server, what, why string, commit Bound) {
	b, msg := m.broken(lateRequestFromOwnTerm, s), &m.action.Message
	if b == nil {
		return
	}
	b.Message = sprintf("server %s sent %s a request of term %d with %s after it had stepped down; %s",
		m.Name(s.id), m.Name(msg.To), msg.Term, what, why)
	m.BecauseLeader(b, msg.Term)
	m.because(b, commit.By, sprintf("commit at most %d", m.written(commit.N)))
	b.Allowed = sprintf("a request that it could have built while it led term %d", msg.Term)
	b.Help = "read the term, the entries and the commit index of a request together, and only while leading"
	m.finish(b, "sends "+what, FieldMessageTerm, FieldMessageIndex, FieldMessageCommit)
}

// sentAfterStepDown reports whether a message may be left over from an earlier leadership or candidacy; see
// [Profile.SendsAfterStepDown]. Such a message says nothing about the sender's current state.
func (m *Machine) sentAfterStepDown(s *server, msg *Message) bool {
	hasLeftTerm := 0 < msg.Term && msg.Term < max(s.term.Lo.N, s.disk.term.N)
	switch msg.Type {
	case AppendEntriesRequest, HeartbeatRequest, InstallSnapshotRequest:
		steppedDown := hasLeftTerm || s.role.is(Leader) != Holds
		return steppedDown && m.mayHaveLed(s, msg.Term)
	case RequestVoteRequest:
		if vote, isOnDisk := s.disk.vote(msg.Term); hasLeftTerm { // only a vote for another server rules out that it campaigned then
			return !isOnDisk || vote.candidate == s.id
		}
		// It may have campaigned in its current term, and the election is over.
		mayHaveCampaigned := s.vote.may(s.id) || s.campaigns.lastTerm == msg.Term // the Timeout of raft.tla casts no vote
		if msg.Term != s.term.Lo.N || !mayHaveCampaigned {
			return false
		}
		showsRequests := m.missing.impliedMessages && !m.missing.implies(ImpliedEntries|ImpliedCommits) && !m.missing.causes
		// A candidate has no entry of its own term, and has removed none since it built its request.
		isImpossible := m.action.After.Role == Candidate && (msg.LogTerm >= msg.Term || m.action.After.isBehind(msg))
		mayHaveFollowed := (!showsRequests || s.commit.toldInTerm >= msg.Term) && !isImpossible
		return !s.role.possible.has(Candidate) || m.leaderOf(msg.Term) != Nil && mayHaveFollowed
	}
	return false
}

// isBehind reports whether a state shows a log that is less up to date than the one which a request for a vote offers.
func (c *State) isBehind(request *Message) bool {
	const end = HasLastIndex | HasLastTerm
	return c.Has&end == end && cmp.Or(cmp.Compare(c.LastTerm, request.LogTerm), cmp.Compare(c.LastIndex, request.LogIndex)) < 0
}

// mayHaveLed reports whether s has led a term, or may have led it without a line that shows it.
func (m *Machine) mayHaveLed(s *server, term uint64) bool {
	if leader := m.leaderOf(term); leader != Nil {
		return leader == s.id
	}
	mayHaveWonUnseen := term <= s.led.unseenUpTo || m.missing.linesOf(ShowsRole|ShowsTerm) && term <= s.term.Lo.N
	// In its current term, a former leader is a follower that has voted for itself.
	leadershipIsOver := term < s.term.Lo.N || s.role.shown == Follower && s.vote.may(s.id)
	return mayHaveWonUnseen && leadershipIsOver
}
