package spec

// This file limits what messages without a line can explain. A server may have received them before the trace began, in a gap, or
// at any time if the trace leaves out receipts; s.unseen.requests and s.unseen.answers say so. They explain almost any log and commit index,
// but not those of a leader in its own term, nor an entry that was created after them.

// unseen says which messages a server may have received without a line.
type unseen struct {
	requests   bool   // a request can change its log, commit index and term
	answers    bool   // an answer can be a vote or an acknowledgement from anybody
	newerEntry uint64 // the index of an entry of its term that was created after those messages; 0 if none is known
}

func (u *unseen) allowRequests()   { u.requests = true }
func (u *unseen) allowAnswers()    { u.answers = true }
func (u *unseen) ruleOutRequests() { u.requests = false }
func (u *unseen) ruleOut()         { u.requests, u.answers = false, false }

// beginCount begins a count of votes or copies, for which earlier answers no longer matter.
func (u *unseen) beginCount(mayMissAnswers bool) { u.answers = mayMissAnswers }

// dateBefore notes that the messages are older than an entry. With index 0, their age is unknown.
func (u *unseen) dateBefore(index uint64) { u.newerEntry = index }

// mayHaveUnseenRequest reports whether an unseen request may have changed the log or the commit index of s.
func (m *Machine) mayHaveUnseenRequest(s *server) bool {
	return s.unseen.requests && (s.role.shown != Leader || !m.inOwnTerm(s))
}

// inOwnTerm reports whether s was the leader, and is still in that term after the current line. Nobody else sends
// entries in that term.
func (m *Machine) inOwnTerm(s *server) bool {
	a := m.action
	term := s.term.Lo.N
	if s.role.shown != Leader || m.leaderOf(term) != s.id {
		return false
	}
	stepsDown := a.Kind == Restart || a.Kind == BecomeFollower
	if stepsDown || max(a.Before.CurrentTerm, a.After.CurrentTerm, a.Message.Term) > term {
		return false
	}
	termShown := a.After.Has&HasTerm != 0 || a.After.Has == 0 && a.Before.Has&HasTerm != 0
	// A line without a term is good enough if a new term would have a line, and nobody has begun one.
	return termShown || !m.missing.linesOf(ShowsTerm) && m.highestTerm == term
}

// allowUnseenRequests makes the log and the commit index of s unknown, if an unseen request may have reached it.
func (m *Machine) allowUnseenRequests(s *server) {
	requestsUnseen := s.unseen.requests || m.electionsOnly()
	if requestsUnseen && s.role.possible != only(Leader) && !m.inOwnTerm(s) {
		s.logs.forget(m.by)
		s.commit.upTo(Any, m.by)
	}
}

// noteNewerEntry notes that the log of a leader ends at an index now. So its next entry is newer than every message so far. Each
// server of its term with unseen messages remembers that entry for [Machine.noteCaughtUp].
func (m *Machine) noteNewerEntry(leader *server, index uint64) {
	for _, s := range m.servers {
		if s == nil || !s.unseen.requests && !s.unseen.answers {
			continue
		}
		// A follower must have heard from this leader. Otherwise its lines may be later than their place suggests.
		heardLeader := s == leader || s.commit.toldInTerm == s.term.Lo.N
		if s.unseen.newerEntry == 0 && s.term.Lo.N == leader.knownTerm() && heardLeader {
			s.unseen.dateBefore(index + 1)
			s.tally.matchOf(s.id).upTo(Any, m.by) // its own copy counts without any message
		}
	}
}

// noteCaughtUp forgets the unseen messages once s has committed a newer entry. If entry 8 was created after them, they
// bring, acknowledge and commit at most entry 7.
func (m *Machine) noteCaughtUp(s *server) {
	committedNewer := s.unseen.newerEntry != 0 && s.commit.Lo.N >= s.unseen.newerEntry
	if committedNewer && s.term.exact() && !m.missing.wholeMessages {
		s.unseen.ruleOut()
		s.snapshot.markOffersComplete()
	}
}
