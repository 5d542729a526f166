package spec

// This file limits what messages without a line can explain. A server may have received them before the trace began, in a gap, or
// at any time if the trace leaves out receipts; s.hasUnseenRequests and s.hasUnseenAnswers say so. They explain almost any log and commit index,
// but not those of a leader in its own term, nor an entry that was created after them.

// mayHaveUnseenRequest reports whether an unseen request may have changed the log or the commit index of s.
func (m *Machine) mayHaveUnseenRequest(s *server) bool {
	return s.hasUnseenRequests && (s.role != Leader || !m.inOwnTerm(s))
}

// inOwnTerm reports whether s was the leader, and is still in that term after the current line. Nobody else sends
// entries in that term.
func (m *Machine) inOwnTerm(s *server) bool {
	a := m.action
	term := s.term.Lo.N
	if s.role != Leader || m.leaderOf(term) != s.id {
		return false
	}
	stepsDown := a.Kind == Restart || a.Kind == BecomeFollower
	if stepsDown || max(a.Before.CurrentTerm, a.After.CurrentTerm, a.Message.Term) > term {
		return false
	}
	termShown := a.After.Has&HasTerm != 0 || a.After.Has == 0 && a.Before.Has&HasTerm != 0
	// A line without a term is good enough if a new term would have a line, and nobody has begun one.
	return termShown || m.believes(ShowsTerm) && m.highestTerm == term
}

// allowUnseenRequests makes the log and the commit index of s unknown, if an unseen request may have reached it.
func (m *Machine) allowUnseenRequests(s *server) {
	requestsUnseen := s.hasUnseenRequests || m.electionsOnly()
	if requestsUnseen && s.roles != only(Leader) && !m.inOwnTerm(s) {
		s.logs = anyLog(m.by)
		s.commit.upTo(Any, m.by)
	}
}

// noteNewerEntry notes that the log of a leader ends at an index now. So its next entry is newer than every message so far. Each
// server of its term with unseen messages remembers that entry for [Machine.noteCaughtUp].
func (m *Machine) noteNewerEntry(leader *server, index uint64) {
	for _, s := range m.servers {
		if s == nil || !s.hasUnseenRequests && !s.hasUnseenAnswers {
			continue
		}
		// A follower must have heard from this leader. Otherwise its lines may be later than their place suggests.
		heardLeader := s == leader || s.commitLimitTerm == s.term.Lo.N
		if s.newerEntryIndex == 0 && s.term.Lo.N == leader.knownTerm() && heardLeader {
			s.newerEntryIndex = index + 1
			s.matchOf(s.id).upTo(Any, m.by) // its own copy counts without any message
		}
	}
}

// noteCaughtUp forgets the unseen messages once s has committed a newer entry. If entry 8 was created after them, they
// bring, acknowledge and commit at most entry 7.
func (m *Machine) noteCaughtUp(s *server) {
	committedNewer := s.newerEntryIndex != 0 && s.commit.Lo.N >= s.newerEntryIndex
	if committedNewer && s.term.exact() && m.seesReceipts() {
		s.hasUnseenRequests = false
		s.hasUnseenAnswers = false
		s.markOffersComplete()
	}
}

// seesReceipts reports whether each message that arrives has a line, at one end or the other.
func (m *Machine) seesReceipts() bool { return m.believes(ShowsReceives) || m.deliversOnSend() }

// electionsOnly reports whether the trace may leave out replication: it promises nothing about logs, and has shown no
// AppendEntries so far. Its promise to show all messages then covers only the votes.
func (m *Machine) electionsOnly() bool {
	if m.sawFirstElection && !m.hasSeenLeader() { // there is nothing to leave out yet
		return false
	}
	promisesLogs := m.Group.Shows&(ShowsLastIndex|ShowsLogTerms|ShowsCommit) != 0
	return !promisesLogs && m.messageTypesSeen&(1<<AppendEntriesRequest) == 0
}
