package spec

import (
	"cmp"

	"github.com/tracecheck/tracecheck/internal/conventions"
)

// This file infers the messages that a program does not log. If every step has a line, the other servers' lines bound those
// messages: a vote can arrive only if a voter gave it, and an entry only if a leader has it.
//
// [Machine.implyRequests] delivers such requests before a step, and [Machine.implyAnswers] the answers after it. The usual guards
// then judge the step.

// Implied is a set of kinds of messages that may arrive without a line.
type Implied uint8

// The kinds.
const (
	ImpliedRequests Implied = 1 << iota
	ImpliedVotes
	ImpliedAcks
	ImpliedEntries // requests that bring entries
	ImpliedCommits // requests that bring a commit index
	ImpliedCopies  // no line has shown what a follower stores, so each may have stored everything
	ImpliedWrites  // a follower may also write those entries without a line
	ImpliedBatches // the line of a follower's write may omit its first entries
)

// maxImpliedTerms is how many leaders a server may have followed between two lines before its log counts as unknown.
const maxImpliedTerms = 16

// implyRequests delivers to s the requests that its step may rest on.
func (m *Machine) implyRequests(s *server, a *Action) {
	term := max(s.term.Lo.N, a.After.CurrentTerm)
	if term == s.led.resignedTerm && a.After.Has&HasTerm != 0 && term != 0 { // s has stepped down, and cannot win that term again
		s.role.allowOnly(only(Follower) | only(PreCandidate))
	}
	if a.shows(HasTerm) { // none of its elections so far has had a higher one
		s.campaigns.beginUpTo(0)
	}
	m.dropImpliedAnswers()
	m.implyVoteRequest(s, a, term)
	leads := s.role.shown == Leader && term == s.term.Lo.N
	if !leads && a.showsCopy() {
		m.learn(conventions.FollowerLogs, true)
	}
	if m.missing.linesOf(ShowsReceives) { // then any message is possible anyway; see infer_unseen_requests.go
		return
	}
	s.received.highestTerm.raise(m.highestTerm, m.by) // s may have heard of any term that a line has shown
	if s.vote.may(s.id) || s.vote.may(Nil) {          // its own vote needs no message
		s.tally.granted.Add(s.id)
	} else if !m.Group.Profile.SelfVoteOnTimeout && s.term.is(term) { // it has given that vote to a rival
		s.tally.granted.Remove(s.id)
	}
	if a.Kind == Receive && a.Message.Type != RequestVoteResponse {
		m.learn(conventions.Receipts, true)
	}
	if leads {
		// A leader takes no requests. Its acknowledgements cannot be counted if lines are lost, if nothing shows the followers'
		// copies, or if a commit needs another quorum than a majority.
		hidesCopies := m.missing.implies(ImpliedCopies) && !m.hasConvention(conventions.Receipts)
		s.unseen.beginCount(m.missing.lostLines || hidesCopies || m.hasConvention(conventions.CommitQuorum))
		return
	}
	m.implyLeaderRequests(s, a, term)
}

// dropImpliedAnswers takes back the answers that were delivered without a line, once it turns out that each arrival has one. It
// leaves them if a win or a commit may already rest on them.
func (m *Machine) dropImpliedAnswers() {
	ended := m.lastImplied &^ m.Group.Implied
	m.lastImplied = m.Group.Implied
	if ended == 0 || m.missing.causes {
		return
	}
	for _, s := range m.servers {
		if s == nil {
			continue
		}
		if ended&ImpliedVotes != 0 && !m.hasSeenLeader() {
			s.tally.dropVotes()
		}
		if ended&ImpliedAcks != 0 && m.MaxCommit == 0 {
			s.tally.dropAcknowledgements(s.id)
		}
	}
}

// implyLeaderRequests gives follower s the commit index and the entries that a leader may have sent it by a term.
func (m *Machine) implyLeaderRequests(s *server, a *Action, term uint64) {
	if a.answersLeader() && s.received.owesAnswer || !m.hasSeenLeader() { // the request has a line, or nobody can have sent one
		return
	}
	if m.missing.implies(ImpliedCommits) {
		if max(a.After.CommitIndex, a.Index) > s.commit.Hi.N { // the request had no line, so its answer has none either
			m.learn(conventions.AckReceipts, false)
		}
		s.commit.upTo(m.MaxCommit, m.by)
	}
	if m.missing.implies(ImpliedEntries) {
		m.implyEntries(s, a, term)
	}
}

func (a *Action) answersLeader() bool {
	return a.Kind == Send && a.Message.Type == AppendEntriesResponse
}

// showsCopy reports whether the line of a follower shows what it has stored.
func (a *Action) showsCopy() bool {
	campaigns := a.Kind == Timeout || a.Kind == BecomeLeader || a.Message.Type == RequestVoteResponse
	namesEntry := len(a.Entries) > 0 && a.Entries[0] != Entry{}
	writes := namesEntry && !a.truncates()          // it may truncate what it has appended as leader
	showsEnd := a.After.LastIndex > 0 && !campaigns // the log of a candidate may be one that it wrote as leader
	showsWrite := a.Kind == Observe && (writes || a.shows(HasLastIndex))
	return a.answersLeader() || showsEnd || showsWrite
}

// implyVoteRequest delivers the request of the candidate for which s votes on this line.
func (m *Machine) implyVoteRequest(s *server, a *Action, term uint64) {
	candidate := a.After.VotedFor
	if a.grantsVote() {
		candidate = a.Message.To
	}
	repeatsVote := s.vote.is(candidate) && s.term.is(term) && a.Kind != Send
	needsRequest := candidate != Nil && candidate != s.id && !repeatsVote
	if !needsRequest || m.hasNotCampaigned(m.server(candidate), term) {
		return
	}
	c := m.server(candidate)
	implied := Message{Type: RequestVoteRequest, Has: MsgTerm, From: candidate, To: s.id, Term: term}
	// Add the log with which the candidate has campaigned, if a line has shown it.
	if o := c.campaigns.offeredIn(term); o != nil {
		implied.Has |= logPlace
		implied.LogIndex, implied.LogTerm = o.lastIndex, o.lastTerm
	} else if c.campaigns.lastKnown.Term == term && term != 0 {
		implied.Has |= logPlace
		implied.LogIndex, implied.LogTerm = c.campaigns.lastKnown.LogIndex, c.campaigns.lastKnown.LogTerm
	}
	mayHaveAsked := max(c.campaigns.lastTerm, c.campaigns.termlessUpTo, c.term.Lo.N) >= term || c.campaigns.offeredIn(term) != nil
	switch r := s.received.fromCandidates.last(RequestVoteRequest, candidate, term); {
	case r == nil && mayHaveAsked: // no line has the request
		m.receiveElectionMessage(s, &implied)
	case r != nil && r.Has&logPlace != logPlace: // a line has the request, without the candidate's log
		r.Message = implied
	}
}

// implyEntries lets the log of s follow each leader since its last line, as far as this line needs it.
func (m *Machine) implyEntries(s *server, a *Action, term uint64) {
	if a.After.Has&HasTerm == 0 { // s may be in any term that a line has shown
		term = max(term, m.highestTerm)
	}
	needed := a.neededIndex()
	omitsCopies := !m.hasConvention(conventions.FollowerLogs) && (m.MaxCommit > 0 || m.missing.implies(ImpliedCopies))
	firstTerm := s.term.Lo.N
	if m.showsEveryWrite() { // then only the line of a write or a truncation changes the log
		knowsTerm := a.shows(HasTerm) || s.term.Lo.N == term
		switch {
		case !a.mayTakeEntries():
			return
		case a.truncates() && knowsTerm:
			m.allowTruncation(s, term)
			s.lines.showTruncation(Bound{a.Entries[0].Index, m.by})
			return
		case a.writesEntries() && a.Flags&Tentative == 0 && knowsTerm: // they come from the leader of that term
			firstTerm = term
			m.checkAppendsAfterPrev(s, &a.Entries[0], term)
			m.noteInheritedBy(term, a)
		}
	}
	if omitsCopies || term-firstTerm > maxImpliedTerms {
		s.logs.forget(m.by)
		return
	}
	if needed == 0 {
		return
	}
	// The leader of each term may have sent its log from index 1 up to the needed entry.
	onlyAsks := a.Message.Type == RequestVoteRequest && !a.shows(HasLastIndex|HasCommit|HasApplied)
	for k := range term - firstTerm + 1 {
		t := firstTerm + k
		ofTerm := m.entriesOfTerm(t)
		if ofTerm.Leader == Nil || ofTerm.Leader == s.id ||
			onlyAsks && t == a.Message.Term { // a candidate has nothing from the winner of its term
			continue
		}
		if !ofTerm.Rooted || needed == Any && m.hidesAppends() { // the log of that leader is unknown, or its end
			s.logs.forget(m.by)
			return
		}
		r := request{Message: Message{Type: AppendEntriesRequest, Term: t, Entries: needed}}
		if needed == Any {
			r.Entries = max(ofTerm.End, ofTerm.Low) // all that lines have shown, or at least the term's first entry
		}
		r.log = m.leaderLog(t, r.Entries)
		m.allowHandling(&s.logs, &r)
	}
}

// noteInheritedBy takes a follower's write of entries from the leader of a term. That leader's own entries begin after the older ones.
func (m *Machine) noteInheritedBy(term uint64, a *Action) {
	if leader := m.leaderOf(term); leader != Nil {
		m.server(leader).led.noteInherited(term, a.lastBefore(term))
	}
}

// neededIndex returns the last entry of a leader that can matter to a follower's step. It is Any if the step takes
// entries and does not say which.
func (a *Action) neededIndex() uint64 {
	msg := &a.Message
	needed := max(a.Index, a.After.CommitIndex, a.After.AppliedIndex)
	switch {
	case a.After.Has&HasLastIndex != 0: // a conflict with the next entry may have truncated the log
		return a.After.LastIndex + 1
	case a.Kind == Send && msg.Type == RequestVoteRequest && msg.Has&logPlace == logPlace:
		return msg.LogIndex + 1
	case a.answersLeader() && msg.Success && msg.Has&MsgMatch == 0:
		return Any
	case a.Kind == Send:
		return max(needed, msg.Match)
	case a.writesEntries():
		return cmp.Or(a.Entries[len(a.Entries)-1].Index, Any)
	}
	return needed
}

// implyAnswers delivers the answers that s may give after its step, and notes what later implied messages depend on.
func (m *Machine) implyAnswers(s *server, a *Action) {
	m.noteRoleInTerm(s, a)
	if a.answersLeader() && a.Message.Has&MsgMatch == 0 && !a.Message.refuses() {
		s.lines.hideMatch(m.ref)
	}
	if m.missing.linesOf(ShowsReceives) { // then any answer is possible anyway
		return
	}
	term := s.term.Lo.N
	m.recountQuorums(s)
	if a.After.VotedFor != Nil && !a.shows(HasTerm) {
		m.server(a.After.VotedFor).tally.termless.Add(s.id)
	}
	s.received.followAnswers(a)
	m.implyVote(s, term)
	if m.amongEvents.since != 0 {
		m.keepAnswers(s, a)
	}
	showsStoredLog := s.stored.Has&HasLastIndex != 0 // then only that counts; see [Machine.acknowledgeDisk]
	if m.missing.implies(ImpliedAcks) && !showsStoredLog && !m.awaitsLog(a) {
		if a.After.Has&HasTerm == 0 && a.Kind == Observe { // s may already follow the last known leader
			m.implyAck(s, a, m.leaderTerm)
		}
		m.implyAck(s, a, term)
	}
}

// awaitsLog reports whether a step is a receipt whose result the rest of its line has.
func (m *Machine) awaitsLog(a *Action) bool {
	if a.Kind != Receive || a.shows(HasLastIndex) {
		return false
	}
	isRefused := a.Then != nil && a.Then.answersLeader() && a.Then.Message.refuses()
	return isRefused || conventions.LogsFollowWrites(&m.Group.Recording)
}

// noteRoleInTerm remembers that s has stepped down in its term, or that it campaigns, and with which log.
func (m *Machine) noteRoleInTerm(s *server, a *Action) {
	term := s.term.Lo.N
	if a.After.Role == Follower && a.After.Has&HasTerm != 0 && m.leaderOf(term) == s.id {
		s.led.resign(term)
	}
	if (m.Group.OfStates || m.amongEvents.since != 0) && (s.role.shown >= Candidate || s.vote.is(s.id)) {
		s.campaigns.terms.add(term)
	}
	// A vote may be logged without its request. Remember the log with which s campaigns, to compare such a vote with it.
	if s.campaignsOn(a) {
		if l, ok := m.exactLog(s); ok {
			s.campaigns.noteKnownLog(offered{term, l.End, m.lastTerm(l), m.by}, m.lineIsState || m.Group.WholeRun)
		}
	}
}

// implyVote delivers the vote of s in a term to each candidate that may have got it.
func (m *Machine) implyVote(s *server, term uint64) {
	candidate, isKnown := s.vote.one()
	hasVoted := isKnown && candidate != Nil && s.hasStoredVote(term, candidate)
	if hasVoted && m.missing.implies(ImpliedVotes) {
		m.handleRequestVoteResponse(m.server(candidate), s.id, term)
	}
	if m.missing.linesOf(ShowsVote) && s.role.shown == Follower { // it may have voted for any candidate
		for _, c := range m.servers {
			if c != nil && c.campaigns.lastTerm == term {
				m.handleRequestVoteResponse(c, s.id, term)
			}
		}
	}
}

// checkFollowsLaterLeaders checks the entry that s commits at n, where the request that told it has no line. That request came from
// a leader of at most the term of s. So every leader since has the entry, and the latest one in any case.
func (m *Machine) checkFollowsLaterLeaders(s *server, n uint64, at Tip) {
	for term := m.highestTerm; term > 0 && m.highestTerm-term <= maxImpliedTerms; term-- {
		if m.leaderOf(term) == Nil {
			continue
		}
		truth := m.Lineage.Same(at, m.leaderLog(term, n), n)
		if truth == Fails {
			m.reportUntoldCommit(s, at, term)
			return
		}
		if !m.action.shows(HasTerm) || term <= s.term.Hi.N { // this leader may be the sender, and earlier ones may lack the entry
			m.decide(FollowerCommitMatched, truth)
			return
		}
	}
}

// reportUntoldCommit reports that s commits an entry which the leader of a term lacks.
func (m *Machine) reportUntoldCommit(s *server, at Tip, term uint64) {
	if b := m.breaks(FollowerCommitMatched, s, Fails); b != nil {
		b.Message = sprintf("server %s committed %s; the leader of term %d lacks that entry, so no leader can have told it that the entry is committed",
			m.Name(s.id), m.TipText(at), term)
		m.BecauseLeader(b, term)
		b.Allowed = "min(leaderCommit, index of the last entry that matches the leader's)"
		m.finish(b, sprintf("shows commit index %d", m.written(at.Index)), FieldCommit, FieldLastIndex)
	}
}

// restartOutcome returns the outcome for a restart that has kept all that is proven to be on its disk. If the server has lost
// something else, the outcome may be Unknown: it may have acknowledged that in a message without a line.
func (m *Machine) restartOutcome(hasLost bool) Truth {
	if hasLost && m.missing.impliedMessages && m.action.Stored == nil {
		return Unknown
	}
	return Holds
}

// persistWonTerm puts the last term that s has led on its disk. Its voters have acted on that term, although no line shows
// its requests arriving.
func (m *Machine) persistWonTerm(s *server) {
	newest := s.term.Lo.N
	for term := newest; term > s.disk.term.N && newest-term < maxImpliedTerms; term-- {
		if ofTerm := m.entriesOfTerm(term); ofTerm.Leader == s.id {
			s.disk.term.raise(term, Mark{ofTerm.Ref, deedOf(&Action{Kind: BecomeLeader, Server: s.id})})
		}
	}
}

// campaignsOn reports whether s begins an election on a line, or asks for a vote in it.
func (s *server) campaignsOn(a *Action) bool {
	asks := a.Kind == Send && a.Message.Type == RequestVoteRequest && a.Message.Term == s.term.Lo.N
	asksAsCandidate := asks && s.role.shown == Candidate // a request may leave after the election is over
	return s.term.exact() && (a.Kind == Timeout || asksAsCandidate)
}

// exactLog returns the log of s if only one is possible.
func (m *Machine) exactLog(s *server) (*Log, bool) {
	l, one := s.logs.one()
	if !one || !l.isFullyKnown() {
		return nil, false
	}
	mayHaveGrown := l.mayBeLonger()                          // a leader appends without a line
	mayBeShorter := l.mayBeShorter() && !m.showsEveryWrite() // it may have stored only a part of a request
	return l, !mayHaveGrown && !mayBeShorter
}

// implyAck tells the leader of a term how much of its log s may hold.
func (m *Machine) implyAck(s *server, a *Action, term uint64) {
	if leader := m.leaderOf(term); leader != Nil && leader != s.id {
		m.handleAppendEntriesResponse(m.server(leader), s.id, term, m.mostHeld(s, a, term))
	}
}

// mostHeld returns that index, after the step a.
func (m *Machine) mostHeld(s *server, a *Action, term uint64) (held uint64) {
	if s.logs.any && (a.Kind == Receive || a.neededIndex() != 0) { // its log is unknown, so go by the line alone
		held = cmp.Or(a.neededIndex(), Any)
	}
	for i := range s.logs.all() {
		l := &s.logs.of[i]
		if l.End == Any {
			held = max(held, a.neededIndex())
			continue
		}
		switch matches := m.hasPrefix(l, m.leaderLog(term, l.End)); {
		case matches == Unknown && (a.answersLeader() || a.Kind == Receive): // its answer says how far it matches
			held = max(held, min(l.End, a.neededIndex()))
		case matches != Fails:
			held = max(held, l.End)
		}
	}
	return held
}
