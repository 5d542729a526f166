package spec

// This file takes what the calls beside a recording of states say about its servers. A call is no step of the machine.

// takeCall takes a leader's request, or a reply that agrees.
func (m *Machine) takeCall(msg *Message) {
	if msg.Type == AppendEntriesRequest {
		m.claimsToLead(m.server(msg.From), msg)
	} else {
		m.countsReply(msg)
	}
}

// claimsToLead checks that the sender of a leader's request can have won its term by now.
func (m *Machine) claimsToLead(s *server, request *Message) {
	leader := m.leaderOf(request.Term)
	if leader == s.id || !m.isOrderedRun() {
		return
	}
	m.was = m.State(s.id)
	if leader != Nil { // Election Safety reports it
		m.AddFact(&Fact{Kind: Elected, Server: s.id, Term: request.Term})
	} else if m.believes(ShowsVote) {
		m.senderHasWon(s, s, request)
	}
	if leader != Nil || len(m.Breaches) > 0 {
		m.usurpedTerm = request.Term
	}
}

// followsUsurper lets s have any log and commit index, if a server that does not lead has sent requests in its term. A
// follower cannot tell those from its leader's, so only their sender is at fault.
func (m *Machine) followsUsurper(s *server, c *State) {
	if c.CurrentTerm == m.usurpedTerm && m.usurpedTerm != 0 && c.Role == Follower {
		s.logs = anyLog(m.by)
		s.commit.upTo(c.CommitIndex, m.by)
		m.runBefore = Run{}
	}
}

// countsReply lets a vote or an acknowledgement that a call shows count towards a majority, since the state of its sender may be
// written just after it. If that server shows its disk, only that counts.
func (m *Machine) countsReply(reply *Message) {
	from := m.server(reply.From)
	if from.stored.Has != 0 {
		return
	}
	got := m.answersIn(m.server(reply.To), reply.Term)
	if got == nil {
		return
	}
	if reply.Type == RequestVoteResponse {
		from.hasAnsweredAhead = got.granted.AddNew(from.id) || from.hasAnsweredAhead
		return
	}
	from.hasAnsweredAhead = from.hasAnsweredAhead || reply.Match > from.logs.of[0].End || reply.Match > got.matchOf(from.id).Hi.N
	got.matchOf(from.id).upTo(reply.Match, m.by)
}
