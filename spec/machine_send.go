package spec

// This file checks a message that is sent against the state of its sender: its term, and the role that may send it.
// election_request.go, election_vote.go and log_send.go check what each type of message carries.

// replaySend checks a message that s sends. It notes what the message may cause, then checks its term, and then its contents.
func (m *Machine) replaySend(s *server, msg *Message) {
	// The receipt may be missing from the trace, so the receiver may act on the message from now on.
	if m.missing.oneEndOfMessages && msg.To != Nil {
		if to := m.server(msg.To); msg.Has&MsgTerm != 0 {
			m.allowEffectsOf(to, msg)
		} else {
			m.receiveWithoutTerm(to, msg.Type)
		}
	}
	if msg.Type == InstallSnapshotRequest && msg.To != Nil { // further chunks may follow without lines
		s.led.noteSnapshotSent(msg.Term)
		m.server(msg.To).received.chunksTerm.raise(msg.Term, m.by)
	}
	if m.Group.Profile.CommitMayFall && (msg.Type == AppendEntriesResponse || msg.Type == HeartbeatResponse) {
		s.commit.fall.noteAnswer(&m.action.After)
	}
	if msg.relaysCommit() {
		m.claimRestsOnCommit(s, msg.Commit, SendsOwnCommit)
	}
	switch {
	// A pre-vote may carry a term that its sender has not entered, so it says nothing about the sender's state.
	case msg.Type == PreVoteRequest:
		m.checkPreVoteRequest(s, msg)
		return
	case msg.Type == PreVoteResponse:
		m.checkPreVote(s, msg)
		return
	case msg.Has&MsgTerm == 0:
		return
	case m.Group.Profile.SendsAfterStepDown && m.sentAfterStepDown(s, msg): // it was built in an earlier state
		if msg.Type != RequestVoteRequest { // only a leader's earlier state is remembered
			m.replayLateSend(s, msg)
		}
		return
	case s.term.is(msg.Term):
		m.decide(termRule(msg), Holds)
	case m.mayAnswerBareHeartbeat(s, msg):
		return
	default:
		if isInTerm := m.claimMessageTerm(s, msg); !isInTerm {
			return
		}
	}
	// From here on, s is in the term of the message.
	m.next(s, Send, &m.action.After)
	if !m.missing.linesOf(ShowsPersist) && msg.Type != TimeoutNow { // that message promises nothing that a disk must keep
		if m.action.Flags&Durable != 0 { // the line shows the write and the message
			m.noteStored(s, m.action)
		}
		m.checkWrittenFirst(s, msg)
	}
}

// termRule returns the rule that a message breaks if it does not carry its sender's term.
func termRule(msg *Message) *Rule {
	if msg.Type == RequestVoteResponse && msg.Success {
		return VoteInCurrentTerm
	}
	return MessageTerm
}

// claimMessageTerm checks the term of a message when its sender s is not known to be in that term. It returns false if the rest
// of the message should not be checked.
func (m *Machine) claimMessageTerm(s *server, msg *Message) bool {
	rule := termRule(msg)
	truth := Holds
	switch {
	case !s.term.Lo.hasLine(): // no line has shown its term yet
		truth = Unknown
	case msg.Term < s.term.Lo.N && m.Group.Profile.ReplyInRequestTerm && msg.mayRefuse(): // it echoes a stale request
		m.decide(rule, Unknown)
		return false
	case msg.Term > s.term.Lo.N && m.action.After.Has&HasTerm != 0: // this very line shows its term
		m.reportWrongTerm(s, msg.Term, rule)
		return false
	case msg.Type == RequestVoteRequest && m.missing.roleChanges: // the line that names its election may come later
		s.term.upTo(msg.Term, m.by)
	}
	m.claimTerm(s, msg.Term, rule)
	m.decide(rule, truth)
	return s.term.Lo.N == msg.Term
}

// needsPendingRequest reports whether the line names an entry that only a pending request can bring.
func (m *Machine) needsPendingRequest(s *server, index, term uint64) bool {
	l := s.logs.lastShown()
	needsLeader := term > m.Group.Profile.BootstrapTerm
	logIsKnown := s.logs.isBounded() && l.isFullyKnown()
	return needsLeader && logIsKnown && m.hasEntry(l, index, term) == Fails
}

// ruleOutPendingRequests drops the logs that s would have after handling a pending request.
func (s *server) ruleOutPendingRequests() {
	s.logs.set(*s.logs.lastShown(), s.logs.by)
}

// checkRole checks that s has the role that a step needs. what names the step: "asks for a vote".
func (m *Machine) checkRole(s *server, r Role, rule *Rule, what string) {
	if b := m.breaks(rule, s, s.role.is(r)); b != nil {
		b.Message = sprintf("server %s %s in term %d; it is %s, and only a %s does that", m.Name(s.id), what, s.term.Lo.N, s.role.shown, r)
		b.Allowed = sprintf("becoming %s first", r)
		m.finish(b, what, FieldAction, FieldRole, FieldTerm)
	}
}

// mayAnswerBareHeartbeat reports whether a message may be the answer to a heartbeat that was handled beside the main loop; see
// [Profile.BareHeartbeats]. Its term may be one that s has left meanwhile, or a leader's that no line of s shows yet.
func (m *Machine) mayAnswerBareHeartbeat(s *server, msg *Message) bool {
	return m.Group.Profile.BareHeartbeats && msg.Type == HeartbeatResponse && msg.Term <= max(s.term.Lo.N, s.received.highestTerm.N)
}
