package spec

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
		m.server(msg.From).disk.forgetCrashes() // its lines lag: it may have regained what its restart lost
	}
	if s.unseen.requests && m.showsEffects(a) { // no unseen request is pending any more
		s.unseen.ruleOutRequests()
		s.commit.limitTo(s.commit.Lo)
	}
	// The line shows the state after the message, which may have made s step down.
	// If it still leads, unseen answers must not explain any commit index: a count needs an entry of its own term.
	keepsCounting := m.missing.impliedMessages && s.unseen.answers && a.After.Role == Leader && m.inOwnTerm(s)
	if a.After.Has != 0 && !keepsCounting {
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
		if m.missing.roleChanges || a.After.Has != 0 { // this line may already show the effect
			s.term.upTo(msg.Term, m.by)
		}
	}
	// Then judge the message and its sender, before the effects of the message widen s.
	if msg.Type == RequestVoteResponse && msg.Success && m.Group.Profile.VoteAnswersUnsent {
		m.replayUnsentVote(msg)
	}
	if msg.Success || msg.Type == RequestVoteRequest { // the sender may have had to write to its disk first
		m.notePersisted(msg)
	}
	if msg.Type == AppendEntriesResponse {
		m.claimMatchIndex(s, msg.From, msg)
	}
	if a.namesEntries() {
		m.checkArrivesAsSent(s, a)
	}
	if m.missing.byDesign(ShowsSends) && m.missing.byAuthorsChoice { // the receipt is the only line of this message
		m.replayUnloggedSend(s, a)
	}
	m.allowEffectsOf(s, msg)
}

// showsEffects reports whether a receipt shows what all earlier messages have done to the commit index. It does if the
// server takes one message at a time.
func (m *Machine) showsEffects(a *Action) bool {
	return m.Group.Profile.RolesAnnounced && a.Before.Has&HasCommit != 0 && !m.missing.wholeMessages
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
			s.snapshot.receiveUnknown()
		}
		s.unseen.allowRequests()
		s.allowLoading(Any, m.by)
		m.allowUnseenRequests(s)
	}
	s.unseen.allowAnswers()
	s.unseen.dateBefore(0)
	s.received.allowAnyTerm(m.by)
}

// allowEffectsOf widens the state of s by every effect that the message on the line can have.
func (m *Machine) allowEffectsOf(s *server, msg *Message) {
	if msg.Type <= PreVoteResponse {
		m.receiveElectionMessage(s, msg)
	} else {
		s.received.highestTerm.raise(msg.Term, m.by)
	}
	m.next(s, Receive, nil)
}
