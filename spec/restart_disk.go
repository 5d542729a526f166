package spec

// This file tracks what each server must have on stable storage (Raft Figure 2).
//
// A crash may come before a write, so a server can lose any state that nobody has seen. But it must write before it answers, so an
// answer that arrives proves the write.

// disk bounds what a server has on stable storage: at least what is proven, at most everything it ever had.
type disk struct {
	term  Bound     // the highest term that is proven to be there
	votes [4]ballot // the proven votes of the highest terms; an unused slot has candidate Nil

	// proof is the last log that was acknowledged, to the leader of proofTerm. A later
	// leader may have made the server cut it since.
	proof     Tip
	proofTerm uint64
	proofBy   Mark

	logs  Logs            // the disk holds a prefix of one of these
	since [maxLogs]uint64 // the term in which the server had each of them

	asked Bound   // the highest term in which its request for votes has arrived, and which may not be there
	wins  []Bound // the last terms that it has won

	wonAlone Bound // the last term that it has won as the only voter, which may not be there either

	crashedIn uint64 // the highest term in which it was before a restart; 0 if unknown

	written bool   // the trace has shown a term on stable storage
	from    uint64 // votes up to this term may have been written before the trace, or are no longer in votes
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
	from := m.server(msg.From)
	placed := m.action.Flags&Unplaced == 0 // otherwise the sender's next lines may be older than the message
	yes := msg.Has&MsgSuccess != 0 && msg.Success
	switch {
	case msg.Type == AppendEntriesResponse && yes:
		if !placed || msg.Has&MsgMatch == 0 || msg.Match == 0 {
			return
		}
		m.noteDurableLog(from, m.leaderLog(msg.Term, msg.Match), msg.Term)
	case msg.Type == RequestVoteResponse && yes:
		m.noteDurableVote(from, msg.Term, msg.To)
	case msg.Type == RequestVoteRequest && p.SelfVoteOnTimeout && !p.AsksBeforeVoting:
		votedForItself := from.term.is(msg.Term) && from.vote.is(from.id)
		if votedForItself || !m.mayBeOutsider(from) {
			m.noteDurableVote(from, msg.Term, from.id)
		}
	case msg.Type == RequestVoteRequest && p.mayForgetTerm():
		if placed && msg.From != msg.To {
			m.noteEarlyRequest(from, msg.Term)
		}
		return
	case msg.Type == RequestVoteRequest && msg.From != msg.To: // it proves the term alone
	default:
		return
	}
	if placed {
		from.disk.term.raise(msg.Term, m.by)
	}
}

// noteDurableVote records the fact that s has voted for a candidate.
func (m *Machine) noteDurableVote(s *server, term uint64, candidate ID) {
	early := s.id != m.by.server() && m.action.Flags&Unplaced != 0
	m.AddFact(&Fact{Kind: Voted, Server: s.id, Peer: candidate, Term: term, Early: early})
	if _, ok := s.disk.vote(term); ok || early {
		return // already known, or the next lines of s may be older than the vote
	}
	// The vote of the lowest term drops out. That may be this one, because messages can be very late.
	b := ballot{term, candidate, m.by}
	for i := range s.disk.votes {
		if v := &s.disk.votes[i]; v.term <= b.term {
			*v, b = b, *v
		}
	}
	s.disk.from = max(s.disk.from, b.term)
}

// noteDurableLog notes that s has acknowledged the log up to t to the leader of a term.
func (m *Machine) noteDurableLog(s *server, t Tip, term uint64) {
	d := &s.disk
	switch {
	case t.Run == 0 || term < d.proofTerm || t == d.proof: // unknown, outdated or repeated
		return
	case t.Index < d.proof.Index && m.Lineage.Same(d.proof, t, t.Index) == Holds:
		return // it has more than that
	}
	d.proof = t
	d.proofTerm = term
	d.proofBy = m.by
	if d.logs.n < 2 {
		return
	}
	// The acknowledgement rules out the older logs that lack t.
	n := 0
	for i := range d.logs.all() {
		l := d.logs.of[i]
		if d.since[i] <= term && m.holds(&l, t) == Fails {
			continue // it had replaced that log by then
		}
		d.logs.of[n] = l
		d.since[n] = d.since[i]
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
			sameRun := o.Base.Run == l.Base.Run && o.Base.Run != 0
			extends := o.End <= l.End && o.Base == l.Base
			if !extends && o.End <= l.End && o.End == o.Base.Index {
				extends = sameRun || m.holds(&l, o.Base) == Holds
			}
			if extends {
				*o = l
				d.since[i] = s.term.Lo.N
				continue next
			}
		}
		d.logs.add(l)
		if d.logs.n > 0 {
			d.since[d.logs.n-1] = s.term.Lo.N
		}
	}
}

// noteStored records what a line shows as persisted or as handed to the application.
func (m *Machine) noteStored(s *server, a *Action) {
	c := &a.After
	if a.Flags&HandsOut != 0 && s.commit.exact() {
		m.noteCommitted(s, s.commit.Lo.N, Unknown, true)
	}
	candidate, voted := s.vote.one()
	if a.Flags&Persisting != 0 && voted && s.term.exact() {
		m.AddFact(&Fact{Kind: Persisted, Server: s.id, Peer: candidate, Term: s.term.Lo.N})
	}
	if a.Flags&Durable == 0 {
		return
	}
	d := &s.disk
	if c.Has&HasTerm != 0 {
		d.term.raise(c.CurrentTerm, m.by)
		if !d.written {
			d.written = true
			d.from = c.CurrentTerm
			if c.Has&HasVote != 0 && c.CurrentTerm > 0 {
				d.from-- // the vote of this term is known, too
			}
		}
	}
	if c.Has&HasVote != 0 && c.VotedFor != Nil && s.term.exact() {
		m.noteDurableVote(s, s.term.Lo.N, c.VotedFor)
	}
	// This line shows the whole log as durable, so no earlier log can come back after a crash.
	l, one := s.logs.one()
	showsWholeLog := one && c.Has&HasLastIndex != 0 && l.whole()
	if showsWholeLog && l.End > 0 {
		d.proof = l.Base
		d.proofTerm = s.term.Lo.N
		d.proofBy = m.by
		d.logs = Logs{}
		m.allowLogsOnDisk(s)
	}
}

// checkWrittenFirst checks that the term and the vote are on stable storage before a message that depends on them is sent.
// It needs a log that shows persistence.
func (m *Machine) checkWrittenFirst(s *server, msg *Message) {
	if m.action.Flags&Durable != 0 { // the line shows the write and the message
		m.noteStored(s, m.action)
	}
	// If no write was shown yet, the term may have been on disk before.
	d := &s.disk
	truth := Is(s.disk.term.N >= msg.Term).unless(!s.disk.written)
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
	// The vote may have been written before the trace began, or the log may not show votes.
	writtenUnseen := !d.written || d.from >= msg.Term || !m.believes(ShowsVote)
	truth = Is(ok && v.candidate == candidate).unless(!ok && writtenUnseen)
	if b := m.breaks(VotePersistedFirst, s, truth); b != nil {
		b.Message = sprintf("server %s sent %s of term %d; its vote for %s is not on its stable storage", m.Name(s.id), msg.Type, msg.Term, m.Name(candidate))
		m.because(b, v.by, "votedFor "+m.Name(v.candidate))
		m.because(b, d.term.By, sprintf("term %d is on disk", d.term.N))
		b.Allowed = sprintf("persisting the vote of term %d first", msg.Term)
		m.finish(b, sprintf("sends %s", msg.Type), FieldMessageTerm, FieldMessageResult)
	}
}
