package spec

import "github.com/tracecheck/tracecheck/internal/conventions"

// This file tracks what each server must have on stable storage (Raft Figure 2).
//
// A crash may come before a write, so a server can lose any state that nobody has seen. But it must write before it answers, so an
// answer that arrives proves the write.
//
// "Proven" always means that, or that a line shows the write as durable. restart.go checks each restart against it.

// recallVote narrows the vote of s to the one that is proven for its term, if there is one.
func (s *server) recallVote() {
	if v, ok := s.disk.vote(s.term.Lo.N); ok && s.term.exact() {
		s.vote.cast(v.candidate, v.by)
	}
}

// notePersisted records what a received message proves about its sender's disk. A granted vote and an acknowledgement are
// proofs. So is a vote request, if candidates persist their own vote first.
func (m *Machine) notePersisted(msg *Message) {
	p := &m.Group.Profile
	sender := m.server(msg.From)
	isInOrder := m.action.Flags&Unplaced == 0 // otherwise the sender's next lines may be older than the message
	agrees := msg.Has&MsgSuccess != 0 && msg.Success
	votedForItself := msg.Type == RequestVoteRequest && sender.vote.is(sender.id) && sender.term.is(msg.Term)
	switch {
	case msg.Type == AppendEntriesResponse && agrees:
		if !isInOrder || msg.Has&MsgMatch == 0 || msg.Match == 0 {
			return
		}
		sender.disk.proveLog(m, m.leaderLog(msg.Term, msg.Match), msg.Term)
	case msg.Type == RequestVoteResponse && agrees:
		m.noteDurableVote(sender, msg.Term, msg.To)
	case msg.Type == RequestVoteRequest && p.SelfVoteOnTimeout && !p.AsksBeforeVoting:
		if votedForItself || !m.mayBeOutsider(sender) { // a candidate that is no voter need not vote for itself
			m.noteDurableVote(sender, msg.Term, sender.id)
		}
	case msg.Type == RequestVoteRequest && conventions.IsOpen(m.Group.Conventions, conventions.SelfVote) && !p.AsksBeforeVoting &&
		(votedForItself || sender.campaigns.votedTerm == msg.Term):
		m.noteDurableVote(sender, msg.Term, sender.id) // a line has shown that vote
	case msg.Type == RequestVoteRequest && p.mayForgetTerm(): // it proves nothing
		if isInOrder && msg.From != msg.To {
			m.noteEarlyRequest(sender, msg.Term)
		}
		return
	case msg.Type == RequestVoteRequest && msg.From != msg.To: // it proves the term alone
	default:
		return
	}
	if isInOrder {
		sender.disk.term.raise(msg.Term, m.by)
	}
}

// noteDurableVote records the fact that s has voted for a candidate.
func (m *Machine) noteDurableVote(s *server, term uint64, candidate ID) {
	isAheadOfVoter := s.id != m.by.server() && m.action.Flags&Unplaced != 0
	m.AddFact(&Fact{Kind: Voted, Server: s.id, Peer: candidate, Term: term, Early: isAheadOfVoter})
	if _, ok := s.disk.vote(term); ok || isAheadOfVoter {
		return // already known, or the next lines of s may be older than the vote
	}
	s.disk.proveVote(ballot{term, candidate, m.by})
}

// allowLogsOnDisk notes that the current logs of s may reach its disk.
func (m *Machine) allowLogsOnDisk(s *server) { s.disk.allowLogs(m, &s.logs, s.term.Lo.N) }

// noteStored records what a line shows as persisted or as handed to the application.
func (m *Machine) noteStored(s *server, a *Action) {
	c := &a.After
	if a.Flags&HandsOut != 0 && s.commit.exact() {
		m.claimCommittedEntry(s, s.commit.Lo.N, Unknown, true) // final, since the application has it
	}
	candidate, voteIsKnown := s.vote.one()
	if a.Flags&Persisting != 0 && voteIsKnown && s.term.exact() {
		m.AddFact(&Fact{Kind: Persisted, Server: s.id, Peer: candidate, Term: s.term.Lo.N})
	}
	if a.Flags&Durable == 0 {
		return
	}
	if c.Has&HasTerm != 0 {
		s.disk.showWrite(c, m.by)
	}
	if c.Has&HasVote != 0 && c.VotedFor != Nil && s.term.exact() {
		m.noteDurableVote(s, s.term.Lo.N, c.VotedFor)
	}
	// This line shows the whole log as durable, so no earlier log can come back after a crash.
	l, one := s.logs.one()
	showsWholeLog := one && c.Has&HasLastIndex != 0 && l.isFullyKnown()
	if showsWholeLog && l.End > 0 {
		s.disk.holdExactly(l.Base, s.term.Lo.N, m.by)
		m.allowLogsOnDisk(s)
	}
}

// checkWrittenFirst checks that the term and the vote are on stable storage before a message that depends on them is sent.
// It needs a trace that shows persistence.
func (m *Machine) checkWrittenFirst(s *server, msg *Message) {
	// If no write was shown yet, the term may have been on disk before.
	d := &s.disk
	truth := Is(s.disk.term.N >= msg.Term).unless(!s.disk.showsWrites)
	if b := m.breaks(TermPersistedFirst, s, truth); b != nil {
		b.Message = sprintf("server %s sent %s of term %d; the last term on its stable storage is %d", m.Name(s.id), msg.Type, msg.Term, d.term.N)
		m.because(b, d.term.By, sprintf("term %d is on disk", d.term.N))
		b.Allowed = sprintf("persisting term %d first", msg.Term)
		m.finish(b, sprintf("sends %s", msg.Type), FieldMessageTerm)
	}
	// Two messages depend on a vote: a grant, and the request of a candidate that votes for itself first.
	candidate := msg.To
	switch {
	case msg.Type == RequestVoteRequest && (m.Group.Profile.AsksBeforeVoting || !m.Group.Profile.SelfVoteOnTimeout):
		return
	case msg.Type == RequestVoteRequest:
		candidate = s.id
	case msg.Type != RequestVoteResponse || !msg.Success:
		return
	}
	v, ok := d.vote(msg.Term)
	// The vote may have been written before the trace began, or the trace may not show votes.
	writtenUnseen := !d.showsWrites || d.votesUnknownUpTo >= msg.Term || m.missing.linesOf(ShowsVote)
	truth = Is(ok && v.candidate == candidate).unless(!ok && writtenUnseen)
	if b := m.breaks(VotePersistedFirst, s, truth); b != nil {
		b.Message = sprintf("server %s sent %s of term %d; its vote for %s is not on its stable storage",
			m.Name(s.id), msg.Type, msg.Term, m.Name(candidate))
		m.because(b, v.by, "votedFor "+m.Name(v.candidate))
		m.because(b, d.term.By, sprintf("term %d is on disk", d.term.N))
		b.Allowed = sprintf("persisting the vote of term %d first", msg.Term)
		m.finish(b, sprintf("sends %s", msg.Type), FieldMessageTerm, FieldMessageResult)
	}
}
