package spec

import "slices"

// This file checks the voter's side of an election (raft.tla HandleRequestVoteRequest, Raft §5.2, §5.4.1). A server votes once in
// a term, for a candidate that has asked and whose log is up to date.
//
// A trace can show a vote in four ways. A new guard on votes must consider each:
//
//   - as a sent answer: [Machine.checkGrant]
//   - as a value of votedFor: [Machine.claimVote]
//   - as a new votedFor in a recording of states: also [Machine.checkVotesByShownLog] in states_causes.go
//   - as a received answer whose send has no line: [Machine.judgeUnsentVote] in restart_candidate.go
//
// All four report an outdated candidate through [Machine.checkVotesUpToDate]. Other files judge the term of a grant (machine_send.go),
// a candidate's vote for another server (states.go), whether a vote was stored and kept (restart_disk.go, restart_quorum.go), an
// observer's vote (config_observers.go), and two votes in any order of lines (invariants/vote_once.go). Votes in a trace that has
// only RPCs are judged without the machine, in replay/internal/msgcheck/votes.go.
//
// The id and the text of a new rule go into rules_votes.go, and its name at the end of [Rules] in rules.go.

// logPlace marks a message that shows both the index and the term of a log position.
const logPlace = MsgLogIndex | MsgLogTerm

// receiveElectionMessage widens the state of s by a message of an election.
func (m *Machine) receiveElectionMessage(s *server, msg *Message) {
	// Even a granted pre-vote may carry the voter's own term, if somebody has begun that term.
	mayBeOwnTerm := msg.Type == PreVoteResponse && (msg.Term <= m.highestTerm || !m.allShown())
	if msg.updatesTerm() || mayBeOwnTerm {
		s.highestTermReceived.raise(msg.Term, m.by)
	}
	if msg.relaysCommit() {
		s.commitFromVotes = max(s.commitFromVotes, msg.Commit)
		s.commit.upTo(msg.Commit, m.by)
		s.commitLimit.raise(msg.Commit, m.by)
	}
	switch msg.Type {
	case RequestVoteRequest, PreVoteRequest:
		if len(s.voteRequests.of) == maxRequests { // drop stale requests before the inbox overflows
			s.voteRequests.of = slices.DeleteFunc(s.voteRequests.of, func(r request) bool { return r.Term < s.term.Lo.N })
		}
		// If the answer will have no line, judgeUnsentVote needs to know whether s had to refuse every copy of this request.
		earlier := s.voteRequests.last(msg.Type, msg.From, msg.Term)
		mayBeGranted := earlier != nil && !earlier.wasBehindOnArrival
		r := s.voteRequests.add(msg, m.by)
		r.wasBehindOnArrival = m.Group.Profile.VoteAnswersUnsent && !mayBeGranted && !m.mayGrant(s, r)
		// A request for a later term waits in the inbox until s enters that term; see [Machine.setVotesIn].
		asksNow := msg.Type == RequestVoteRequest && msg.Term == s.term.Lo.N
		if asksNow && s.vote.may(Nil) && m.mayGrant(s, r) {
			s.vote.Of.Add(msg.From)
		}
	case RequestVoteResponse:
		if msg.Success || msg.Has&MsgSuccess == 0 { // a result that is not shown may be a grant
			if a := m.answersIn(s, msg.Term); a != nil {
				a.granted.Add(msg.From)
			}
		}
	}
}

// claimVote checks the claim that s has voted for a candidate in its term; Nil is nobody.
func (m *Machine) claimVote(s *server, c *State) {
	candidate := c.VotedFor
	if s.vote.is(candidate) {
		m.decide(VoteKept, Holds)
		if s.vote.By.Ref < s.startedAt { // unchanged by the restart
			s.vote.By = m.by
			if _, proven := s.disk.vote(s.term.Lo.N); proven {
				m.decide(RestartKeepsVote, Holds)
			}
		}
		return
	}
	truth := m.explainVote(s, c)
	request := s.voteRequests.last(RequestVoteRequest, candidate, s.term.Lo.N)
	switch {
	case truth != Fails && request != nil && m.impliesMessages():
		// No line shows the answer, so the rule is counted here. It cannot fail, since the log may have grown after the vote.
		const mayHaveGrown = true
		m.decide(UpToDate, m.upToDate(s, request).unless(mayHaveGrown))
	case truth == Fails && s.vote.may(Nil): // it was free to vote, but not for this candidate
		m.checkVote(s, candidate, s.term.Lo.N, request)
		brokeHiddenRule := m.isFaulty() && !m.lineHasFinding
		truth = truth.unless(brokeHiddenRule) // it has changed no vote, so that must not be reported instead
	}
	m.decideVoteKept(s, candidate, truth)
	s.vote = votedFor(candidate, m.by)
}

// explainVote reports whether s may have the vote in c. If need be, it assumes a restart that lost an unwritten vote, or a later term
// that no line has shown.
func (m *Machine) explainVote(s *server, c *State) Truth {
	isPossible := m.mayHaveVoted(s, c.VotedFor)
	if !isPossible && m.tryRestartInTerm(s) {
		isPossible = m.mayHaveVoted(s, c.VotedFor)
	}
	switch {
	case !isPossible:
		return Fails.unless(m.tryLaterTerm(s, c))
	case s.vote.Any: // nothing was known of its vote
		return Unknown
	}
	return Holds
}

// decideVoteKept counts whether s may show a vote for a candidate. If not, it reports that s has changed its vote, or lost it in a restart.
func (m *Machine) decideVoteKept(s *server, candidate ID, truth Truth) {
	rule := VoteKept
	term := s.term.Lo.N
	given, proven := s.disk.vote(term)
	if proven && s.vote.By.Ref < s.startedAt && m.Group.Shows&ShowsRestart != 0 { // otherwise a restart is only a guess
		rule = RestartKeepsVote
	}
	if b := m.breaks(rule, s, truth); b != nil {
		was, _ := s.vote.one()
		b.Message = sprintf("server %s shows votedFor %s in term %d; it had voted for %s in that term",
			m.Name(s.id), m.Name(candidate), term, m.Name(was))
		if was == s.id && s.vote.By.Ref == m.ref { // only this step implies that vote
			b.Message = sprintf("server %s shows votedFor %s in term %d; as %s it must have voted for itself",
				m.Name(s.id), m.Name(candidate), term, s.role)
		}
		if rule == RestartKeepsVote {
			b.Message = sprintf("server %s restarted with votedFor %s in term %d; it had voted for %s in that term",
				m.Name(s.id), m.Name(candidate), term, m.Name(given.candidate))
			if !m.lineIsState { // no state shows that a vote has arrived
				b.Message += sprintf(", and %s has seen it", m.Name(given.candidate))
			}
			b.Help = "the server must store its vote before it answers (Raft Figure 2)"
			m.because(b, s.rolesBy, "")
		}
		b.Allowed = sprintf("votedFor %s, or any vote after term %d", m.Name(was), term)
		m.finish(b, sprintf("shows votedFor %s", m.Name(candidate)), FieldTerm, FieldVote)
	}
}

// mayHaveVoted reports whether s may have voted for a candidate: a line showed that vote, or s had not voted and the
// candidate has asked.
func (m *Machine) mayHaveVoted(s *server, candidate ID) bool {
	switch {
	case s.vote.may(candidate):
		return true
	case !s.vote.may(Nil):
		return false
	case candidate == s.id && s.roles.has(Candidate):
		return true // its request to itself need not have a line
	case candidate == s.id && s.timeoutTerm == s.term.Lo.N && !m.believes(ShowsSends):
		return true // it has campaigned in this term, and may have voted before it stepped down
	}
	r := s.voteRequests.last(RequestVoteRequest, candidate, s.term.Lo.N)
	return s.askedUnseen(s.term.Lo.N) || r != nil && m.mayGrant(s, r)
}

// askedUnseen reports whether s may have a vote request of a term that is not in its inbox.
func (s *server) askedUnseen(term uint64) bool {
	return s.hasUnseenRequests || s.voteRequests.incomplete(term)
}

// checkGrant checks an answer that grants a vote (HandleRequestVoteRequest).
func (m *Machine) checkGrant(s *server, msg *Message) {
	// If s has won this term as the only voter, its vote is spent, even if a crash has lost it.
	if won := s.disk.wonAlone; won.N != 0 && won.N == msg.Term {
		s.vote = votedFor(s.id, won.By)
	}
	votedAt := s.vote.By.Ref
	// Granting the same candidate again is allowed, because a request can be repeated.
	mayVote := func() bool { return s.vote.may(msg.To) || s.vote.may(Nil) }
	truth := Is(mayVote())
	if truth == Fails && m.tryRestartInTerm(s) { // a restart without a line may have lost an unstored vote
		truth = Is(mayVote())
	}
	if s.vote.Any {
		truth = Unknown
	}
	r := s.voteRequests.last(RequestVoteRequest, msg.To, msg.Term)
	if b := m.breaks(OneVotePerTerm, s, truth); b != nil {
		was, _ := s.vote.one()
		b.Message = sprintf("server %s granted its vote to %s in term %d; it had already voted for %s",
			m.Name(s.id), m.Name(msg.To), msg.Term, m.Name(was))
		m.becauseSent(b, r)
		b.Allowed = sprintf("%s → %s reject (term %d), or any grant after %s reaches term ≥ %d",
			m.Name(s.id), m.Name(msg.To), msg.Term, m.Name(s.id), msg.Term+1)
		b.Help = "the usual cause is a server that grants a vote without testing votedFor, or clears votedFor within a term, as when a candidate steps down"
		if mayHaveRestarted := votedAt < s.startedAt; mayHaveRestarted {
			b.Help = sprintf("a restart of %s that lost its vote would look like this. Without one, %s", m.Name(s.id), b.Help)
		}
		m.finish(b, "grants in the same term to another candidate", FieldTerm, FieldVote, FieldMessageTerm, FieldMessageResult)
	}
	// A candidate's request to itself needs no line. It may repeat that vote later, when its log has outgrown the request.
	unasked := r == nil && s.roles.has(Candidate)
	repeated := s.vote.may(s.id) && (r == nil || !m.mayGrant(s, r))
	ownVote := msg.To == s.id && (unasked || repeated)
	s.vote = votedFor(msg.To, m.by)
	if ownVote {
		return
	}
	if m.Group.Profile.SelfVoteOnTimeout { // otherwise a candidate may not have voted yet
		s.inferRole(Follower, m.by)
	}
	m.checkVote(s, msg.To, msg.Term, r)
	m.noteLogVotedFor(s, msg)
	if r == nil { // some lines show the candidate's log in the answer
		asks := Message{Has: msg.Has, From: msg.To, Term: msg.Term, LogIndex: msg.LogIndex, LogTerm: msg.LogTerm}
		m.checkVotesUpToDate(s, &request{Message: asks}, UpToDate, "its vote")
	}
}

// checkPreVote checks an answer that grants a pre-vote. If it may answer several requests, one that s may grant is enough.
func (m *Machine) checkPreVote(s *server, msg *Message) {
	if !msg.Success || msg.Has&MsgSuccess == 0 || s.askedUnseen(msg.Term) {
		return
	}
	var r *request
	for i := range s.voteRequests.of {
		// The answer carries the term of the request, or the voter's own, which is lower.
		o := &s.voteRequests.of[i]
		answered := o.Type == PreVoteRequest && o.From == msg.To && o.Term >= msg.Term
		if answered && (r == nil || !m.mayGrant(s, r)) {
			r = o
		}
	}
	m.checkVotesUpToDate(s, r, PreVoteUpToDate, "a pre-vote")
}

// checkVote checks that a vote answers a request, r, and that the candidate's log is good enough.
func (m *Machine) checkVote(s *server, candidate ID, term uint64, r *request) {
	if r != nil {
		m.decide(GrantAnswersRequest, Holds)
		m.noteAssumedDelivery(s, r.by)
		m.checkVotesUpToDate(s, r, UpToDate, "its vote")
		return
	}
	truth := Fails.unless(s.askedUnseen(term) || !m.seesReceipts())
	if b := m.breaks(GrantAnswersRequest, s, truth); b != nil {
		b.Message = sprintf("server %s granted its vote to %s in term %d; it has received no vote request from that candidate in that term",
			m.Name(s.id), m.Name(candidate), term)
		m.finish(b, "grants", FieldAction, FieldVote, FieldPeer, FieldMessageTerm)
	}
}

// checkVotesUpToDate checks that the candidate's log is up to date enough for the vote or pre-vote that s grants.
func (m *Machine) checkVotesUpToDate(s *server, r *request, rule *Rule, grant string) {
	if b := m.breaks(rule, s, m.upToDate(s, r)); b != nil {
		own, ends := m.weakestLogText(&s.logs), "ends at"
		if own != m.logsText(&s.logs) {
			ends = "reaches at least"
		}
		b.Message = sprintf("server %s granted %s to %s in term %d; the candidate's log ends at %s, but its own %s %s and is more up to date",
			m.Name(s.id), grant, m.Name(r.From), r.Term, m.position(r.LogIndex, r.LogTerm), ends, own)
		m.becauseSent(b, r)
		b.Allowed = sprintf("%s → %s reject (term %d), or a grant to a candidate whose log ends at %s or later",
			m.Name(s.id), m.Name(r.From), r.Term, own)
		m.finish(b, "grants", FieldLastIndex, FieldVote, FieldMessageResult)
	}
}

// mayGrant reports whether the log of a candidate may be good enough for s.
func (m *Machine) mayGrant(s *server, r *request) bool { return m.upToDate(s, r) != Fails }

// upToDate is the guard of the vote: the log of the candidate is at least as up to date
// as that of s. It fails only if it does for every log that s may have.
func (m *Machine) upToDate(s *server, r *request) Truth {
	if r == nil || r.Has&logPlace != logPlace {
		return Unknown
	}
	truth := m.logsUpToDate(s, r)
	if truth == Unknown && m.stateIsNotAhead(r) {
		return Holds
	}
	return truth.unless(s.snapshot.loading) // it may vote by its old log
}

// logsUpToDate compares the candidate's log with each that s may have.
func (m *Machine) logsUpToDate(s *server, r *request) Truth {
	return s.logs.is(func(l *Log) Truth {
		own := l.Base
		end := l.End // it ends there at least
		endIsKnown := l.Base.Index == l.End
		switch {
		case m.Group.Profile.SignedCommits: // the last entries that may end a commit are compared
			own, _ = m.Lineage.At(l.Base, m.lastSignature(s, l))
			end = own.Index
			endIsKnown = true
		case l.mayBeShorter(): // compare with the shortest log that it may have
			end = l.shortestEnd()
			endIsKnown = false
		case end == Any: // compare with the part that is known
			end = own.Index
		}
		if end < own.Index {
			own, _ = m.Lineage.At(own, end)
		}
		last, known := m.Lineage.Term(own)
		switch {
		case !known:
			return Unknown
		case r.LogTerm < last || r.LogTerm == last && r.LogIndex < end:
			return Fails // it has more entries of that term, or some of a later one
		case endIsKnown:
			return Holds
		}
		return Unknown // the unknown rest of its log may be ahead of the candidate's
	})
}
