package order

import "github.com/tracecheck/tracecheck/spec"

// In a program's own events any send may lack a line, so a receipt cannot wait for one. If their times are equal too, or absent, a
// follower would often commit before its leader. This file breaks such ties in favour of a line whose causes have been taken.

// readiness says how much a line seems to need of lines that are still to come. The lowest goes first.
type readiness uint8

const (
	isElection readiness = iota // it needs nothing, and the other lines of its term need it
	isReady
	mayLackSend   // no line has sent its message, nor any other of that kind
	needsMajority // a win or a commit, whose answers may have no lines
	lacksCause    // it follows a step that no line has shown yet
)

// standing is how far a server has come.
type standing struct{ term, commit, end, endTerm uint64 }

// after returns the standing after the steps of a line, and the last role that they show.
func (at standing) after(a *spec.Action) (_ standing, role spec.Role) {
	for ; a != nil; a = a.Then {
		c := &a.After
		at.term = max(at.term, c.CurrentTerm)
		if c.Has&spec.HasCommit != 0 {
			at.commit = c.CommitIndex
		}
		if c.Has&spec.HasLastIndex != 0 {
			at.end, at.endTerm = c.LastIndex, c.LastTerm
		} else if n := len(a.Entries); n > 0 && a.Kind == spec.ClientRequest { // so that a later line with that end is no write
			at.end, at.endTerm = a.Entries[n-1].Index, a.Entries[n-1].Term
		}
		if c.Has&spec.HasRole != 0 {
			role = c.Role
		}
	}
	return at, role
}

// causes is what the events that were taken have shown in a group.
type causes struct {
	leader standing // the highest of the latest one
	commit uint64   // the highest of any server
	sent   mail     // by their fingerprints, and by their envelopes
	logged uint64   // the kinds of messages whose sends have had lines, by bit
	whole  uint64   // those that have had the same fields at both ends

	misses [2 * spec.NumMessageTypes]int // by kind; see [mostMisses]
}

// causesOf returns nil unless a line is an event.
func (m *Merge) causesOf(l *Line) *causes {
	if l.Action == nil || !m.groups.List[l.Action.Group].Plain {
		return nil
	}
	for int(l.Action.Group) >= len(m.causes) {
		m.causes = append(m.causes, causes{})
	}
	return &m.causes[l.Action.Group]
}

// noteCauses takes the next line of s.
func (m *Merge) noteCauses(s *stream) {
	c := m.causesOf(s.line)
	if c == nil {
		return
	}
	now, role := s.standing.after(s.line.Action)
	c.commit = max(c.commit, now.commit)
	isBootstrapped := role == spec.Follower && c.leader.term == 0 && now.term <= 1 && now.end > 0 // the others need no leader for that log either
	if s.standing = now; role == spec.Leader && now.term >= c.leader.term || isBootstrapped {
		c.leader = standing{term: now.term, commit: max(now.commit, c.leader.commit), end: now.end}
	}
	for a := s.line.Action; a != nil; a = a.Then {
		switch msg := &a.Message; {
		case a.Kind == spec.Send:
			c.logged |= kindOf(msg)
			c.sent.put(letter{key: fingerprint(msg)}, fewLetters)
			c.sent.put(letter{key: envelope(*msg)}, fewLetters)
		case a.Kind == spec.Receive && c.sent.find(fingerprint(msg)) != nil:
			c.whole |= kindOf(msg)
		}
	}
}

// kindOf tells apart what programs log in different places, such as a yes and a refusal.
func kindOf(msg *spec.Message) uint64 {
	if msg.Success {
		return 1 << (spec.NumMessageTypes + msg.Type)
	}
	return 1 << msg.Type
}

func fingerprint(msg *spec.Message) uint64 { return mix(msg.Fingerprint(), 0) }

// envelope is the fingerprint of the fields that both ends of a message show.
func envelope(msg spec.Message) uint64 {
	if msg.Type == spec.HeartbeatRequest { // a receiver that hides the entries cannot tell
		msg.Type = spec.AppendEntriesRequest
	}
	rough := spec.Message{Type: msg.Type, Has: spec.MsgTerm | spec.MsgSuccess, From: msg.From, To: msg.To, Term: msg.Term, Success: msg.Success}
	return mix(rough.Fingerprint(), 1)
}

// shownTerm returns the term of s after its next line. The first step of an event may only announce a later one.
func (m *Merge) shownTerm(s *stream) uint64 {
	term := s.term
	for a := s.line.Action; a != nil && m.causesOf(s.line) != nil; a = a.Then {
		if a.After.Has&spec.HasTerm != 0 {
			term = a.After.CurrentTerm
		}
	}
	return term
}

// readinessOf judges the next line of s.
func (m *Merge) readinessOf(s *stream) readiness {
	r := isReady
	if s.counts {
		r = needsMajority
	}
	c, first := m.causesOf(s.line), s.line.Action
	if c == nil {
		return r
	}
	now, role := s.standing.after(first)
	switch {
	case first.Kind == spec.Timeout, first.Kind == spec.BecomePreCandidate:
		return isElection
	case now.term > max(m.term(first.Group), 1) && !begins(first), role == spec.Follower && c.lacksLeader(s.standing, now):
		return lacksCause
	case role == spec.Leader && now.commit > s.standing.commit:
		r = needsMajority
	case role == spec.Follower && copiesEntries(first) && now.term > c.leader.term:
		return lacksCause
	case role == spec.Follower && copiesEntries(first): // its leader may have them without a line, so it only yields to what is ready
		r = mayLackSend
	}
	for a := first; a != nil; a = a.Then {
		if candidate := m.peer(s, a, a.After.VotedFor); candidate != nil && candidate.standing.term < a.After.CurrentTerm {
			return lacksCause
		}
		if sender := m.peer(s, a, a.Message.From); sender != nil && a.Kind == spec.Receive {
			r = max(r, c.readinessOfReceipt(&a.Message, sender))
		}
	}
	return r
}

// copiesEntries reports whether a line begins with a write, and hides the end of the log.
func copiesEntries(a *spec.Action) bool {
	return a.Kind == spec.Observe && len(a.Entries) > 0 && a.Entries[0].Index != 0 && a.After.Has&spec.HasLastIndex == 0
}

// lacksLeader reports whether a follower takes an entry or a commit index that the leader of its term has yet to show.
func (c *causes) lacksLeader(was, now standing) bool {
	commits, writes := now.commit > was.commit, now.end != was.end || now.endTerm != was.endTerm
	if now.term != c.leader.term {
		return now.term > c.leader.term && (commits || writes)
	}
	return commits && now.commit > c.leader.commit || writes && now.end > c.leader.end
}

// peer returns the stream of another server that a step of s names, or nil if that has no further lines.
func (m *Merge) peer(s *stream, a *spec.Action, id spec.ID) *stream {
	if at := m.owner(a.Group, id); at >= 0 && &m.streams[at] != s && !m.streams[at].ended {
		return &m.streams[at]
	}
	return nil
}

func (c *causes) readinessOfReceipt(msg *spec.Message, sender *stream) readiness {
	kind, toAll := kindOf(msg), *msg
	toAll.To = msg.From // a broadcast names its sender as the receiver
	switch {
	case c.sent.find(fingerprint(msg)) != nil:
		return isReady
	case c.whole&kind != 0, sender.standing.term < msg.Term && msg.Type != spec.PreVoteRequest && msg.Type != spec.PreVoteResponse:
		return lacksCause
	case c.sent.find(envelope(*msg)) != nil, c.sent.find(envelope(toAll)) != nil:
		return isReady
	case msg.Type == spec.AppendEntriesRequest && c.lacksWinOrCommit(msg):
		return lacksCause
	case c.logged&kind == 0:
		return mayLackSend
	}
	return lacksCause
}

// lacksWinOrCommit reports whether the sender of a request has yet to show the win or the commit behind it. Some programs log no commits.
func (c *causes) lacksWinOrCommit(request *spec.Message) bool {
	return c.leader.term < request.Term || c.commit != 0 && c.commit < request.Commit
}
