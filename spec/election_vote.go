package spec

import "github.com/tracecheck/tracecheck/internal/conventions"

// This file serves [Machine.handleRequestVoteRequest], the voter's side of an election (Raft §5.2, §5.4.1). However a trace shows a
// vote, it becomes a [grant] for that action, so a new guard on votes belongs there. Only the votes in a trace that has nothing but RPCs
// are judged without the machine, in replay/internal/msgcheck/votes.go.

// voteForm is the way in which a line shows a vote.
type voteForm uint8

const (
	remoteVote voteForm = iota // the voter casts it in another step than the one being replayed, so only the logs can be compared
	sentVote                   // an answer that grants it
	shownVote                  // a value of votedFor, which may be older than its line
)

// grant is a vote, and what its line can decide about it.
type grant struct {
	form      voteForm
	candidate ID
	term      uint64

	request         *request // the candidate's last one in that term; nil if none has arrived
	needsRequest    bool     // false for a candidate's own vote, and for one that earlier lines explain
	offer           *request // has the candidate's log; nil if there is nothing to compare
	logMayHaveGrown bool     // that of the voter, since the vote

	votedAt    Ref   // of a sentVote: the line of the voter's previous vote
	isPossible Truth // of a shownVote: whether earlier lines explain it
}

// logPlace marks a message that shows both the index and the term of a log position.
const logPlace = MsgLogIndex | MsgLogTerm

// receiveElectionMessage widens the state of s by a message of an election.
func (m *Machine) receiveElectionMessage(s *server, msg *Message) {
	// Even a granted pre-vote may carry the voter's own term, if somebody has begun that term.
	mayBeOwnTerm := msg.Type == PreVoteResponse && (msg.Term <= m.highestTerm || !m.allShown())
	if msg.updatesTerm() || mayBeOwnTerm {
		s.received.highestTerm.raise(msg.Term, m.by)
	}
	if msg.relaysCommit() {
		s.commit.hearVote(msg.Commit, m.by)
	}
	if msg.Type == RequestVoteRequest || msg.Type == PreVoteRequest {
		if len(s.received.fromCandidates.of) == maxRequests { // drop stale requests before the inbox overflows
			s.received.fromCandidates.dropIf(func(r *request) bool { return r.Term < s.term.Lo.N })
		}
		// If the answer will have no line, replayUnsentVote needs to know whether s had to refuse every copy of this request.
		earlier := s.received.fromCandidates.last(msg.Type, msg.From, msg.Term)
		mayBeGranted := earlier != nil && !earlier.wasBehindOnArrival
		r := s.received.fromCandidates.add(msg, m.by)
		r.wasBehindOnArrival = m.Group.Profile.VoteAnswersUnsent && !mayBeGranted && !m.mayGrant(s, r)
		// A request for a later term waits in the inbox until s enters that term; see [Machine.setVotesIn].
		asksNow := msg.Type == RequestVoteRequest && msg.Term == s.term.Lo.N
		if asksNow && s.vote.may(Nil) && m.mayGrant(s, r) {
			s.vote.allow(msg.From)
		}
	}
}

// claimVote checks the claim that s has voted for a candidate in its term; Nil is nobody.
func (m *Machine) claimVote(s *server, c *State) {
	candidate := c.VotedFor
	if s.vote.is(candidate) {
		m.decide(VoteKept, Holds)
		if s.vote.By.Ref < s.lines.start { // unchanged by the restart
			s.vote.cast(candidate, m.by)
			if _, proven := s.disk.vote(s.term.Lo.N); proven {
				m.decide(RestartKeepsVote, Holds)
			}
		}
		return
	}
	g := grant{form: shownVote, candidate: candidate, isPossible: m.explainVote(s, c)}
	g.term = s.term.Lo.N
	g.request = s.received.fromCandidates.last(RequestVoteRequest, candidate, g.term)
	switch {
	case g.isPossible != Fails && m.missing.impliedMessages: // no line shows the answer, so the logs are compared here
		g.offer, g.logMayHaveGrown = g.request, true
	case g.isPossible == Fails && s.vote.may(Nil): // it was free to vote, but not for this candidate
		g.offer, g.needsRequest = g.request, true
	}
	m.handleRequestVoteRequest(s, g)
}

// explainVote returns whether s may have the vote in c. If need be, it assumes a restart that lost an unwritten vote, or a later term
// that no line has shown.
func (m *Machine) explainVote(s *server, c *State) Truth {
	if !m.mayHaveVoted(s, c.VotedFor) && m.mayHaveRestartedUnseen(s) {
		m.assumeRestartInTerm(s)
	}
	if m.mayHaveVoted(s, c.VotedFor) {
		return Holds.ifKnown(!s.vote.Any)
	}
	isInLaterTerm := m.tryLaterTerm(s, c)
	return Fails.unless(isInLaterTerm)
}

// checkVoteKept checks that a shown vote replaces no other, within a term or across a restart.
func (m *Machine) checkVoteKept(s *server, g *grant) {
	rule := VoteKept
	_, isProven := s.disk.vote(g.term)
	if isProven && s.vote.By.Ref < s.lines.start && !m.missing.byDesign(ShowsRestart) { // otherwise a restart is only a guess
		rule = RestartKeepsVote
	}
	brokeHiddenRule := g.needsRequest && m.isFaulty() && !m.lineHasFinding // it has changed no vote, so that must not be reported instead
	if b := m.breaks(rule, s, g.isPossible.unless(brokeHiddenRule)); b != nil {
		m.reportChangedVote(b, s, g.candidate)
	}
}

// prepareGrant returns the vote in an answer that s sends. If s has voted otherwise, it first assumes a restart that has lost that vote.
func (m *Machine) prepareGrant(s *server, msg *Message) grant {
	// If s has won this term as the only voter, its vote is spent, even if a crash has lost it.
	if won := s.disk.wonAlone; won.N != 0 && won.N == msg.Term {
		s.vote.cast(s.id, won.By)
	}
	g := grant{form: sentVote, candidate: msg.To, term: msg.Term, votedAt: s.vote.By.Ref}
	if !s.vote.isFreeFor(msg.To) && m.mayHaveRestartedUnseen(s) {
		m.assumeRestartInTerm(s)
	}
	g.request = s.received.fromCandidates.last(RequestVoteRequest, msg.To, msg.Term)

	// A candidate's request to itself needs no line. It may repeat that vote later, when its log has outgrown the request.
	mayArriveLate := m.missing.impliedMessages && s.campaigns.lastTerm == msg.Term // after its election is decided
	unasked := g.request == nil && (s.role.possible.has(Candidate) || mayArriveLate)
	mayBeFirst := m.Group.WholeRun && m.missing.impliedMessages && s.vote.may(Nil) // no line has cast it
	repeated := s.vote.may(s.id) && (g.request == nil || !mayBeFirst && !m.mayGrant(s, g.request))
	handlesAsFollower := m.Group.WholeRun && s.role.possible == only(Follower) && g.request != nil && g.request.by.Ref == m.ref // like any other request
	if msg.To == s.id && (unasked || repeated && !handlesAsFollower) {
		return g
	}
	g.offer, g.needsRequest = g.request, true
	if g.offer == nil { // some lines show the candidate's log in the answer
		g.offer = &request{Message: Message{Has: msg.Has, From: msg.To, Term: msg.Term, LogIndex: msg.LogIndex, LogTerm: msg.LogTerm}}
	}
	return g
}

// noteRequestGranted records what a vote says about its request and about the role of s.
func (m *Machine) noteRequestGranted(s *server, g *grant) {
	if !g.needsRequest {
		return
	}
	if g.request != nil {
		m.noteAssumedDelivery(s, g.request.by)
	}
	if g.form != sentVote {
		return
	}
	if m.Group.Profile.SelfVoteOnTimeout || conventions.IsOpen(m.Group.Conventions, conventions.SelfVote) { // otherwise a candidate may not have voted yet
		s.role.infer(Follower, m.by)
	}
	m.noteLogVotedFor(s, &m.action.Message)
}

// mayLackVoteRequest reports whether a request of a term may have reached s without being in its inbox.
func (m *Machine) mayLackVoteRequest(s *server, term uint64) bool {
	return s.askedUnseen(term) || m.missing.wholeMessages
}

// mayHaveVoted reports whether s may have voted for a candidate: a line showed that vote, or s had not voted and the
// candidate has asked.
func (m *Machine) mayHaveVoted(s *server, candidate ID) bool {
	switch {
	case s.vote.may(candidate):
		return true
	case !s.vote.may(Nil):
		return false
	case candidate == s.id && s.role.possible.has(Candidate):
		return true // its request to itself need not have a line
	case candidate == s.id && s.campaigns.lastTerm == s.term.Lo.N && m.missing.linesOf(ShowsSends):
		return true // it has campaigned in this term, and may have voted before it stepped down
	}
	r := s.received.fromCandidates.last(RequestVoteRequest, candidate, s.term.Lo.N)
	return s.askedUnseen(s.term.Lo.N) || r != nil && m.mayGrant(s, r)
}

// askedUnseen reports whether s may have a vote request of a term that is not in its inbox.
func (s *server) askedUnseen(term uint64) bool {
	return s.unseen.requests || s.received.fromCandidates.incomplete(term)
}

// checkPreVote checks an answer that grants a pre-vote. If it may answer several requests, one that s may grant is enough.
func (m *Machine) checkPreVote(s *server, msg *Message) {
	if !msg.Success || msg.Has&MsgSuccess == 0 || s.askedUnseen(msg.Term) {
		return
	}
	var r *request
	for i := range s.received.fromCandidates.of {
		// The answer carries the term of the request, or the voter's own, which is lower.
		o := &s.received.fromCandidates.of[i]
		answered := o.Type == PreVoteRequest && o.From == msg.To && o.Term >= msg.Term
		if answered && (r == nil || !m.mayGrant(s, r)) {
			r = o
		}
	}
	if b := m.breaks(PreVoteUpToDate, s, m.upToDate(s, r)); b != nil {
		m.reportOutdatedCandidate(b, s, &grant{offer: r}, "a pre-vote")
	}
}

// mayGrant reports whether the log of a candidate may be good enough for s.
func (m *Machine) mayGrant(s *server, r *request) bool { return m.upToDate(s, r) != Fails }

// upToDate is logOk: the log of the candidate is at least as up to date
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
