package spec

// A recording of states may also have calls: lines that show an RPC between two servers; see [Call]. A call changes no variable of
// Raft. This file uses calls for two things that states cannot show:
//
//   - A request reveals a usurper, which is a server that sends AppendEntries in a term that it has not won.
//   - A reply reveals a vote or a copy before the next state of its sender does.

// takeCall handles one message of a call. Package replay passes only a leader's request, a granted vote or an acknowledgement.
func (m *Machine) takeCall(msg *Message) {
	if msg.Type == AppendEntriesRequest {
		m.takeRequestOfLeader(m.server(msg.From), msg)
	} else {
		m.countReply(msg)
	}
}

// takeRequestOfLeader checks that the sender of a leader's request can have won its term by now.
func (m *Machine) takeRequestOfLeader(s *server, request *Message) {
	leader := m.leaderOf(request.Term)
	if leader == s.id || m.missing.causes { // s has won, or its votes need not be on earlier lines
		return
	}
	m.stateBefore = m.State(s.id) // a finding prints this state, and no step has set it for a call
	if leader != Nil {            // Election Safety reports it
		m.AddFact(&Fact{Kind: Elected, Server: s.id, Term: request.Term})
	} else if !m.missing.linesOf(ShowsVote) {
		m.inferSendersWin(s, s, request) // s stands for the receiver too, so that its own voters are counted
	}
	if leader != Nil || len(m.Breaches) > 0 { // another server leads, or s lacks the votes
		m.usurpedTerm = request.Term
	}
}

// allowFollowingUsurper lets s have any log, and the commit index of its state c, if a usurper has sent requests in its term. A
// follower cannot tell a usurper from its leader, so only the usurper is at fault.
func (m *Machine) allowFollowingUsurper(s *server, c *State) {
	if c.CurrentTerm == m.usurpedTerm && m.usurpedTerm != 0 && c.Role == Follower {
		s.logs.forget(m.by)
		s.commit.upTo(c.CommitIndex, m.by)
		m.runBefore = Run{} // so its entries are not compared with those that the true leader has shown
	}
}

// countReply lets a vote or an acknowledgement that a call shows count towards a majority, since the state of its sender may be
// written just after it. If the answer is news, hasAnsweredAhead keeps [Machine.canJudgeLoss] from trusting the sender's last state.
func (m *Machine) countReply(reply *Message) {
	sender := m.server(reply.From)
	if showsDisk := sender.stored.Has != 0; showsDisk { // then only the disk counts; see states_disk.go
		return
	}
	received := m.answersIn(m.server(reply.To), reply.Term)
	if received == nil { // the receiver has left that term
		return
	}
	if reply.Type == RequestVoteResponse {
		if !received.granted.Has(sender.id) {
			sender.lines.showAnswerAhead()
		}
		m.handleRequestVoteResponse(m.server(reply.To), sender.id, reply.Term)
		return
	}
	match := received.acknowledged(sender.id)
	if reply.Match > sender.logs.lastShown().End || reply.Match > match.Hi.N {
		sender.lines.showAnswerAhead()
	}
	m.handleAppendEntriesResponse(m.server(reply.To), sender.id, reply.Term, reply.Match)
}
