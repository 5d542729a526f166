package spec

import "slices"

// This file checks a candidate that crashes, and then wins the same term. That matters for libraries with [Profile.AsksBeforeVoting].
//
// A request for votes is a promise: the voter relies on the term and the log in it. A candidate that asks before it has
// stored them may lose both in a crash, and campaign in the same term again. Two guards make this safe, as in the action Win of
// formal/core/Core.tla: the winner must still have the log that it offered, and it must not win one term twice.

// maxWins is how many of its elections are remembered for a server whose disk may lack their terms.
const maxWins = 8

// mayForgetTerm reports whether a crash may take the term in which a candidate has asked for votes.
func (p *Profile) mayForgetTerm() bool { return p.AsksBeforeVoting && !p.StoresTermFirst }

// offered is the log for which a vote was given. If that is not known, it is the empty log, which every winner has.
type offered struct {
	term                uint64 // of the election; 0 if there is no vote
	lastIndex, lastTerm uint64
	by                  Mark // the vote
}

// outranks reports whether o is more up to date than a log that ends with index@term.
func (o *offered) outranks(index, term uint64) bool {
	return o.lastTerm > term || o.lastTerm == term && o.lastIndex > index
}

// noteLogVotedFor records the log for which s grants a vote. If several requests may have led to the vote, it takes the least up to date.
func (m *Machine) noteLogVotedFor(s *server, vote *Message) {
	o := m.server(vote.To).campaigns.votedLog(s.id)
	for i := range s.received.fromCandidates.of {
		r := &s.received.fromCandidates.of[i]
		answered := r.is(RequestVoteRequest, vote.To, vote.Term) && m.mayGrant(s, r)
		if answered && (o.term != vote.Term || o.outranks(r.LogIndex, r.LogTerm)) {
			*o = offered{vote.Term, r.LogIndex, r.LogTerm, m.by}
		}
	}
	if o.term != vote.Term || s.askedUnseen(vote.Term) { // the request is unknown
		*o = offered{term: vote.Term}
	}
}

// checkWinsWithOfferedLog checks that s, which has crashed in its term, needs no vote that was given for a log that it has lost.
func (m *Machine) checkWinsWithOfferedLog(s *server) {
	term := s.knownTerm()
	l, one := s.logs.one()
	crashedInTerm := s.disk.crashedIn >= term
	logIsKnown := one && l.isFullyKnown()
	if !crashedInTerm || !logIsKnown || s.unseen.answers { // votes without a line may replace those that are void
		return
	}
	withPresentLog := &request{Message: Message{Has: logPlace, LogIndex: l.End, LogTerm: m.lastTerm(l)}}
	mayVoteAgainUnseen := m.missing.anyLine || m.missing.order
	validVotes := s.tally.granted
	var voidVote *offered // one that was given for a log which s has lost
	for id := range s.campaigns.votedLogs {
		o := &s.campaigns.votedLogs[id]
		isCounted := o.term == term && validVotes.Has(ID(id))
		isLost := isCounted && o.lastIndex > 0 && o.outranks(withPresentLog.LogIndex, withPresentLog.LogTerm)
		if isLost && !(mayVoteAgainUnseen && m.mayGrant(m.server(ID(id)), withPresentLog)) {
			validVotes.Remove(ID(id))
			voidVote = o
		}
	}
	truth := m.anyConfigInForce(s, func(c *Config) bool { return voidVote == nil || c.Quorum(validVotes) })
	if b := m.breaks(winnerHasOfferedLog, s, truth); b != nil {
		lost := m.position(voidVote.lastIndex, voidVote.lastTerm)
		b.Message = sprintf("server %s became Leader of term %d with a log that ends at %s; it needs the vote of %s, which was given for a log up to %s that it has lost in a crash",
			m.Name(s.id), term, m.logText(l), m.Name(voidVote.by.server()), lost)
		m.because(b, voidVote.by, "votes for a log that ends at "+lost)
		m.becauseRestart(b, s)
		b.Allowed = sprintf("a new election in term %d", term+1)
		b.Help = storeBeforeAsking
		m.finish(b, sprintf("becomes leader of term %d", term), FieldAction, FieldTerm, FieldLastIndex)
	}
}

const storeBeforeAsking = "send requests for votes only after the new term is on stable storage"

// checkWinsOnce checks that s has not won its term before a restart.
func (m *Machine) checkWinsOnce(s *server) {
	if !s.term.exact() || m.missing.byDesign(ShowsSends) {
		return
	}
	d, term := &s.disk, s.term.Lo.N
	i := slices.IndexFunc(d.wins, func(win Bound) bool { return win.N == term })
	if d.crashedIn < term || m.Group.Servers() == 1 { // nobody has seen what a lone server has lost
		return
	}
	if b := m.breaks(termWonOnce, s, Is(i < 0 || d.wins[i].By.Ref > s.lines.start)); b != nil {
		b.Message = sprintf("server %s became Leader of term %d a second time; it has forgotten the first in a crash, and may now write other entries with the same index and term",
			m.Name(s.id), term)
		m.because(b, d.wins[i].By, sprintf("term %d", term))
		m.becauseRestart(b, s)
		b.Allowed = sprintf("a new election in term %d", term+1)
		b.Help = storeBeforeAsking
		m.finish(b, sprintf("becomes leader of term %d", term), FieldAction, FieldTerm)
	}
}

// noteEarlyRequest records that a request for votes has arrived, although its sender s may not have stored the term.
func (m *Machine) noteEarlyRequest(s *server, term uint64) {
	s.disk.askedTerm.raise(term, m.by)
	if m.canJudgeLoss(s, term) && !s.term.isUnread && !m.missing.order { // the request has outlived a crash
		m.noteForgottenTerm(s, s.term.Lo.N)
	}
}

// noteForgottenTerm records a [Hazard] if a restart has left s below a term in which its request for votes has arrived.
func (m *Machine) noteForgottenTerm(s *server, term uint64) {
	if asked := s.disk.askedTerm; term < asked.N && term >= s.disk.term.N {
		m.noteHazard("forgotten-term", "server %s has forgotten term %d in a crash, although its request for votes in that term has reached %s",
			m.Name(s.id), asked.N, m.Name(asked.By.server()))
		s.disk.dropAskedTerm()
	}
}

// replayUnsentVote checks a vote at its arrival, because its sending has no line; see [Profile.VoteAnswersUnsent]. The voter
// has decided at some time since the request came, so its log must have been ahead both then and now.
func (m *Machine) replayUnsentVote(vote *Message) {
	voter := m.server(vote.From)
	r := voter.received.fromCandidates.last(RequestVoteRequest, vote.To, vote.Term)
	wasAhead := r != nil && r.wasBehindOnArrival
	mayHaveLostEntries := voter.disk.crashedIn >= vote.Term
	if wasAhead && !mayHaveLostEntries && !voter.askedUnseen(vote.Term) {
		m.handleRequestVoteRequest(voter, grant{form: remoteVote, offer: r})
	}
}
