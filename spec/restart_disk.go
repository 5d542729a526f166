package spec

// This file tracks what each server must have on stable storage (Raft Figure 2).
//
// A crash may come before a write, so a server can lose any state that nobody has seen. But it must write before it answers, so an
// answer that arrives proves the write.
//
// "Proven" always means that, or that a line shows the write as durable. restart.go checks each restart against it.

// disk bounds what a server has on stable storage: at least what is proven, at most everything it ever had.
type disk struct {
	term  Bound     // the highest term that is proven to be there
	votes [4]ballot // the proven votes of the highest terms; an unused slot has candidate Nil

	// proof is the last entry that is proven to be there, because the server has acknowledged it to the leader of proofTerm.
	// A later leader may have made the server remove it since.
	proof     Tip
	proofTerm uint64
	proofBy   Mark

	logs     Logs            // the disk holds a prefix of one of these
	logTerms [maxLogs]uint64 // the term in which the server had each of them

	askedTerm Bound   // the highest term in which its request for votes has arrived; the disk may lack that term
	wins      []Bound // the last terms that it has won

	wonAlone Bound // the last term that it has won as the only voter; the disk may lack that too

	crashedIn uint64 // the highest term in which it was before a restart; 0 if unknown

	showsWrites      bool   // the trace has shown a term on stable storage
	votesUnknownUpTo uint64 // votes up to this term may have been written before the trace, or are no longer in votes
}

// ballot is a vote that its candidate has received.
type ballot struct {
	term      uint64
	candidate ID
	by        Mark
}

// vote returns the proven vote of a term.
func (d *disk) vote(term uint64) (ballot, bool) {
	for _, v := range d.votes {
		if v.term == term && v.candidate != Nil {
			return v, true
		}
	}
	return ballot{}, false
}

// recallVote narrows the vote of s to the one that is proven for its term, if there is one.
func (s *server) recallVote() {
	if v, ok := s.disk.vote(s.term.Lo.N); ok && s.term.exact() {
		s.vote = votedFor(v.candidate, v.by)
	}
}

// notePersisted records what a received message proves about its sender's disk. A granted vote and an acknowledgement are
// proofs. So is a vote request, if candidates persist their own vote first.
func (m *Machine) notePersisted(msg *Message) {
	p := &m.Group.Profile
	sender := m.server(msg.From)
	isInOrder := m.action.Flags&Unplaced == 0 // otherwise the sender's next lines may be older than the message
	agrees := msg.Has&MsgSuccess != 0 && msg.Success
	switch {
	case msg.Type == AppendEntriesResponse && agrees:
		if !isInOrder || msg.Has&MsgMatch == 0 || msg.Match == 0 {
			return
		}
		m.noteDurableLog(sender, m.leaderLog(msg.Term, msg.Match), msg.Term)
	case msg.Type == RequestVoteResponse && agrees:
		m.noteDurableVote(sender, msg.Term, msg.To)
	case msg.Type == RequestVoteRequest && p.SelfVoteOnTimeout && !p.AsksBeforeVoting:
		votedForItself := sender.term.is(msg.Term) && sender.vote.is(sender.id)
		if votedForItself || !m.mayBeOutsider(sender) { // a candidate that is no voter need not vote for itself
			m.noteDurableVote(sender, msg.Term, sender.id)
		}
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
	// The vote of the lowest term drops out. That may be this one, because messages can be very late.
	b := ballot{term, candidate, m.by}
	for i := range s.disk.votes {
		if v := &s.disk.votes[i]; v.term <= b.term {
			*v, b = b, *v
		}
	}
	s.disk.votesUnknownUpTo = max(s.disk.votesUnknownUpTo, b.term)
}

// noteDurableLog notes that s has acknowledged the log up to t to the leader of a term.
func (m *Machine) noteDurableLog(s *server, t Tip, term uint64) {
	d := &s.disk
	switch {
	case !t.hasKnownTerm() || term < d.proofTerm || t == d.proof: // unknown, outdated or repeated
		return
	case t.Index < d.proof.Index && m.Lineage.Same(d.proof, t, t.Index) == Holds:
		return // it has more than that
	}
	d.proof = t
	d.proofTerm = term
	d.proofBy = m.by
	if d.logs.n < 2 { // there is no other log to rule out
		return
	}
	// The acknowledgement rules out the older logs that lack t.
	n := 0
	for i := range d.logs.all() {
		l := d.logs.of[i]
		if d.logTerms[i] <= term && m.hasPrefix(&l, t) == Fails {
			continue // it had replaced that log by then
		}
		d.logs.of[n] = l
		d.logTerms[n] = d.logTerms[i]
		n++
	}
	d.logs.n = n
}

// allowLogsOnDisk notes that the current logs of s may reach its disk.
func (m *Machine) allowLogsOnDisk(s *server) {
	d := &s.disk
	if d.logs.any {
		return
	}
next:
	for k := range s.logs.all() {
		l := s.logs.of[k]
		l.ruleOutShorter() // any prefix may be on disk anyway
		for i := range d.logs.all() {
			o := &d.logs.of[i]
			if *o == l {
				continue next
			}
			// If l extends o, it replaces o: the prefixes of 9@2 include those of 7@2. This keeps the list short.
			sameRun := o.Base.Run == l.Base.Run && o.Base.hasKnownTerm()
			extends := o.End <= l.End && o.Base == l.Base
			if !extends && o.End <= l.End && o.End == o.Base.Index {
				extends = sameRun || m.hasPrefix(&l, o.Base) == Holds
			}
			if extends {
				*o = l
				d.logTerms[i] = s.term.Lo.N
				continue next
			}
		}
		d.logs.add(l)
		if d.logs.n > 0 {
			d.logTerms[d.logs.n-1] = s.term.Lo.N
		}
	}
}

// noteStored records what a line shows as persisted or as handed to the application.
func (m *Machine) noteStored(s *server, a *Action) {
	c := &a.After
	if a.Flags&HandsOut != 0 && s.commit.exact() {
		m.checkAndRecordCommit(s, s.commit.Lo.N, Unknown, true) // final, since the application has it
	}
	candidate, voteIsKnown := s.vote.one()
	if a.Flags&Persisting != 0 && voteIsKnown && s.term.exact() {
		m.AddFact(&Fact{Kind: Persisted, Server: s.id, Peer: candidate, Term: s.term.Lo.N})
	}
	if a.Flags&Durable == 0 {
		return
	}
	d := &s.disk
	if c.Has&HasTerm != 0 {
		d.term.raise(c.CurrentTerm, m.by)
		if !d.showsWrites { // the first write in the trace: earlier votes are unknown
			d.showsWrites = true
			d.votesUnknownUpTo = c.CurrentTerm
			if c.Has&HasVote != 0 && c.CurrentTerm > 0 {
				d.votesUnknownUpTo-- // the vote of this term is known, too
			}
		}
	}
	if c.Has&HasVote != 0 && c.VotedFor != Nil && s.term.exact() {
		m.noteDurableVote(s, s.term.Lo.N, c.VotedFor)
	}
	// This line shows the whole log as durable, so no earlier log can come back after a crash.
	l, one := s.logs.one()
	showsWholeLog := one && c.Has&HasLastIndex != 0 && l.isFullyKnown()
	if showsWholeLog && l.End > 0 {
		d.proof = l.Base
		d.proofTerm = s.term.Lo.N
		d.proofBy = m.by
		d.logs = Logs{}
		m.allowLogsOnDisk(s)
	}
}

// checkWrittenFirst checks that the term and the vote are on stable storage before a message that depends on them is sent.
// It needs a trace that shows persistence.
func (m *Machine) checkWrittenFirst(s *server, msg *Message) {
	if m.action.Flags&Durable != 0 { // the line shows the write and the message
		m.noteStored(s, m.action)
	}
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
	writtenUnseen := !d.showsWrites || d.votesUnknownUpTo >= msg.Term || !m.believes(ShowsVote)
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
