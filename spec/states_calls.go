package spec

// This file takes what the calls beside a recording of states say about its servers. A call is no step of the machine.

// takeCall takes a leader's request, or a reply that agrees.
func (m *Machine) takeCall(msg *Message) {
	if msg.Type == AppendEntriesRequest {
		m.checkClaimToLead(m.server(msg.From), msg)
	} else {
		m.countReply(msg)
	}
}

// checkClaimToLead checks that the sender of a leader's request can have won its term by now.
func (m *Machine) checkClaimToLead(s *server, request *Message) {
	leader := m.leaderOf(request.Term)
	if leader == s.id || !m.isOrderedRun() {
		return
	}
	m.was = m.State(s.id) // a finding prints this state, and no step has set it for a call
	if leader != Nil {    // Election Safety reports it
		m.AddFact(&Fact{Kind: Elected, Server: s.id, Term: request.Term})
	} else if m.believes(ShowsVote) {
		m.checkSenderHasWon(s, s, request) // s stands for the receiver too, so that its own voters are counted
	}
	if leader != Nil || len(m.Breaches) > 0 { // another server leads, or s lacks the votes
		m.usurpedTerm = request.Term
	}
}

// allowFollowingUsurper lets s have any log and commit index, if a server that does not lead has sent requests in its term. A
// follower cannot tell those from its leader's, so only their sender is at fault.
func (m *Machine) allowFollowingUsurper(s *server, c *State) {
	if c.CurrentTerm == m.usurpedTerm && m.usurpedTerm != 0 && c.Role == Follower {
		s.logs = anyLog(m.by)
		s.commit.upTo(c.CommitIndex, m.by)
		m.runBefore = Run{} // so its entries are not compared with those that the true leader has shown
	}
}

// countReply lets a vote or an acknowledgement that a call shows count towards a majority, since the state of its sender may be
// written just after it. If that server shows its disk, only that counts.
func (m *Machine) countReply(reply *Message) {
	from := m.server(reply.From)
	if from.stored.Has != 0 {
		return
	}
	got := m.answersIn(m.server(reply.To), reply.Term)
	if got == nil {
		return
	}
	if reply.Type == RequestVoteResponse {
		if !got.granted.Has(from.id) {
			from.hasAnsweredAhead = true
		}
		got.granted.Add(from.id)
		return
	}
	match := got.matchOf(from.id)
	if reply.Match > from.logs.lastShown().End || reply.Match > match.Hi.N {
		from.hasAnsweredAhead = true
	}
	match.upTo(reply.Match, m.by)
}
