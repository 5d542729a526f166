package plain

import (
	"cmp"
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/header"
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// In the paper, a candidate votes for itself at once. The Timeout of raft.tla casts no vote, so its candidate may still vote for a rival.
// A program that uses the names of raft.tla may follow either. Until its lines show which, the machine assumes no vote, and
// a step that is legal only without one prevents a pass.

// takeOwnVote takes what the profile of a header says about a candidate's own vote.
func (d *decoder) takeOwnVote(h *header.Header) {
	if _, isStated := h.Flags["selfVoteOnTimeout"]; isStated || h.Profile.Name == "paper" {
		d.c.Adopt(d.c.Conventions.Stating(conventions.SelfVote, h.Profile.SelfVoteOnTimeout))
	}
}

// learnOwnVote records whether Timeout votes. If it does, an earlier doubt stands, or becomes a finding.
func (d *decoder) learnOwnVote(isCast bool) {
	d.learn(conventions.SelfVote, isCast)
	s := d.s
	mayHaveVotedLater := s.role == spec.Leader && (s.vote == s.id || s.granted.to == s.id) // on the line that has shown its vote
	switch {
	case !isCast:
		conventions.Settle(&d.c.Recording, conventions.SelfVote.String())
	case !mayHaveVotedLater:
		d.refute(conventions.SelfVote.String(), "has its own vote without asking itself, so Timeout casts that vote")
	}
}

// excuseRivalVote keeps the first vote m of a whole run that is legal only if Timeout casts no vote.
func (d *decoder) excuseRivalVote(m spec.Message) {
	s, about := d.s, conventions.SelfVote.String()
	isForRival := m.To != s.id && s.stood == m.Term && s.hasCampaignedIn(m.Term)
	if isForRival && d.isAction() && d.guesses == nil && d.isOwnVoteOpen() && !d.hasExcuse(about) {
		d.addExcuse(about, conventions.RivalVote, fmt.Sprintf("server %s granted its vote to %s in term %d; it had already voted for itself, as a candidate",
			d.c.NameOf(s.id), d.c.NameOf(m.To), m.Term))
	}
}

// openOwnVote leaves the question open at the first line about an election that has a name of raft.tla.
func (d *decoder) openOwnVote() {
	l := d.l
	showsCampaign := l.event.Step == names.RequestVote || l.role == spec.Candidate // an excerpt may begin within one
	isOfElection := l.event.Step == names.Timeout || showsCampaign && !d.shared().campaigns
	if isOfElection && l.event.OfSpec && l.namesAction() && !d.c.Conventions.Knows(conventions.SelfVote) {
		d.c.Adopt(conventions.LeavingOpen(d.c.Conventions, conventions.SelfVote))
	}
}

func (d *decoder) isOwnVoteOpen() bool {
	return conventions.IsOpen(d.c.Conventions, conventions.SelfVote)
}

func (d *decoder) mayVoteAtOnce() bool { return d.isOwnVoteOpen() || d.holds(conventions.SelfVote) }

// mayStoreVoteLate reports whether the profile lets the current server ask for votes before it has stored its own, and it has not won yet.
func (d *decoder) mayStoreVoteLate() bool { return d.c.Profile.AsksBeforeVoting && d.s.led < d.s.stood }

// followOwnVote looks for the answer in a step of the current server.
func (d *decoder) followOwnVote(a *spec.Action) {
	s, c := d.s, &a.After
	lacksVote := has(c, spec.HasVote) && c.VotedFor == spec.Nil
	if d.l.role >= spec.Candidate && d.l.event.Step != names.Timeout && s.term == s.timeouts.unsureTerm {
		s.timeouts.unsureTerm = 0
	}
	mayShowOldTerm := d.l.event.Step == names.Timeout && a.Kind == spec.Observe && !d.l.namesAction() // the role may change first
	mayStepDown := d.l.event.Step == names.Unknown && a.Guesses != nil                                // see [decoder.observeRole]
	if c.Role >= spec.Candidate && a.Flags&spec.Tentative == 0 && !mayShowOldTerm && !mayStepDown {
		d.noteCampaign(s, c.CurrentTerm)
	}
	switch {
	case lacksVote && a.Kind == spec.Timeout:
		d.learnOwnVote(false)
	case a.Kind == spec.Restart && (max(s.led, s.backed, s.askedOthers) < s.campaigned || d.mayStoreVoteLate()): // a crash may lose a vote that nobody has seen
		s.campaigned = 0
	case !d.isOwnVoteOpen():
		if a.Kind == spec.Timeout && cmp.Or(c.VotedFor, s.id) != s.id && d.isAction() && d.followsTimeout() { // the machine would assume a request of that rival
			d.raise("kept vote", fmt.Sprintf("%s begins its election with a vote for %s", d.c.NameOf(s.id), d.c.NameOf(c.VotedFor)))
		}
	case lacksVote && c.Role == spec.Candidate:
		d.learnOwnVote(false)
	case a.Kind == spec.Timeout && c.VotedFor == s.id, a.Kind == spec.BecomeLeader && d.winsByUnloggedVote():
		d.learnOwnVote(true)
	case a.Kind == spec.Timeout && c.VotedFor != spec.Nil && d.followsTimeout(): // it leaves no vote for a rival under either answer
		d.learn(conventions.SelfVote, true)
	case c.VotedFor == s.id && max(s.led, s.backed) == s.term && s.storedIn < s.term: // others have acted on its campaign
		s.storedIn = s.term
		d.storeVote(*c)
	case lacksVote && s.hasCampaignedIn(s.term) && !d.mayNotHaveCampaigned(s, s.term):
		d.doubtOwnVote(s, s.term, "has no vote")
	}
}

// followsTimeout reports whether the state on the line of a Timeout cannot be that of an earlier campaign.
func (d *decoder) followsTimeout() bool {
	return d.l.isAfterStep || d.c.Complete && d.l.role == spec.Candidate && d.s.entered == d.s.term
}

// winsByUnloggedVote reports whether the current server has a majority only with a vote of its own, which has no line.
func (d *decoder) winsByUnloggedVote() bool {
	s, voters := d.s, d.c.ConfigOf(d.c.Voters)
	if !d.c.WholeRun || !d.c.Counted || voters == nil {
		return false
	}
	var votes spec.Set
	for _, voter := range d.c.servers {
		if _, isGranted := d.c.said[said{spec.RequestVoteResponse, voter.id, s.id, s.term}]; isGranted {
			votes.Add(voter.id)
		}
	}
	lacksOne := !voters.Quorum(votes)
	votes.Add(s.id)
	return lacksOne && voters.Quorum(votes)
}

// noteAsker notes the candidate of a vote request. One that asks itself follows raft.tla.
func (d *decoder) noteAsker(x *exchange) {
	if x.request != spec.RequestVoteRequest || x.peer == nil {
		return
	}
	sends, handles := x.asks && !x.answer, !x.asks && !d.l.event.Response
	namesReceiver, namesSender := sends && d.l.hasAny(names.To, names.Peer), handles && d.l.hasAny(names.From, names.Peer)
	switch {
	case x.peer == d.s && (namesReceiver || namesSender && d.isOwnVoteOpen()):
		d.learnOwnVote(false)
	case sends:
		if d.s.timeouts.unsureTerm == d.messageTerm() {
			d.s.timeouts.unsureTerm = 0
		}
		d.noteCampaign(d.s, d.messageTerm())
	case handles:
		term := d.l.number[names.MessageTerm]
		showsVote := !d.l.event.HasDirection() || d.named(names.Vote) == x.peer // so its term is that of the vote
		grantsInTerm := x.result == spec.Holds && (showsVote || x.peer.hasTimedOutAsVoter()) && d.l.hasTerm() && !d.c.logsEarly
		if term == 0 && (d.hasOneElection(x.peer) || grantsInTerm) && x.peer.term == d.messageTerm() && d.l.namesAction() {
			term = x.peer.term
		}
		x.peer.askedOthers = max(x.peer.askedOthers, term)
		d.noteCampaign(x.peer, x.peer.askedOthers)
		d.testLateRequest(x.peer, term)
	}
}

// testLateRequest doubts a request of a term that s has left, if it has voted for a rival in that term. So it does if
// only the line of that rival has shown the vote.
func (d *decoder) testLateRequest(s *server, term uint64) {
	if s.granted.term == term {
		d.testOwnVote(s, term, s.granted.to)
	}
	if !d.isOwnVoteOpen() || term == 0 || term >= s.term {
		return
	}
	if vote, ok := d.recall(subject{kind: voteOf, server: s.id, term: term}); ok && spec.ID(vote.value) != s.id {
		d.doubtOwnVote(s, term, "votes for "+d.c.NameOf(spec.ID(vote.value)))
	}
}

// hasOneElection reports whether s can have asked only in its present term. An excerpt may begin after an earlier election.
func (d *decoder) hasOneElection(s *server) bool {
	return s.firstStood == s.term && !s.timedOut && (d.c.WholeRun || s.term <= 2 || s.offer.Term == s.term)
}

// noteCampaign notes that s has campaigned in a term, while it is open whether that gives it a vote.
func (d *decoder) noteCampaign(s *server, term uint64) {
	if d.isOwnVoteOpen() {
		s.campaigned = max(s.campaigned, term)
		d.testOwnVote(s, s.term, s.vote)
	}
}

// testOwnVote doubts the vote of such a candidate in a term, if it is for a rival.
func (d *decoder) testOwnVote(s *server, term uint64, vote spec.ID) {
	if d.mayVoteAtOnce() && s.hasCampaignedIn(term) && cmp.Or(vote, s.id) != s.id && !d.mayNotHaveCampaigned(s, term) {
		d.doubtOwnVote(s, term, "votes for "+d.c.NameOf(vote))
	}
}

// crashedVote is what the first restart after a server's election has shown.
type crashedVote struct {
	term     uint64 // of that election
	keptTerm bool
}

// noteKeptTerm takes the state c of a restart.
func (d *decoder) noteKeptTerm(c spec.State) {
	if s := d.s; s.crashedVote.term < s.stood && d.isAction() {
		s.crashedVote = crashedVote{term: s.stood, keptTerm: c.CurrentTerm == s.stood && s.unproven != s.stood}
	}
}

// testVoteAfterRestart doubts a vote for a rival, if a restart has kept the term of the server's own election. The machine lets a crash
// lose a vote that nobody has seen, but most programs store it in one write with its term.
func (d *decoder) testVoteAfterRestart() {
	s := d.s
	switch {
	case s.crashedVote != crashedVote{s.term, true}, s.vote == s.id, d.mayStoreVoteLate():
	case d.isOwnVoteOpen():
		d.doubtOwnVote(s, s.term, "votes for "+d.c.NameOf(s.vote))
	case d.holds(conventions.SelfVote):
		d.raise("lost own vote", fmt.Sprintf("%s votes for %s in term %d, in which it has campaigned before a restart; "+
			`if it stores its own vote later than that term, declare "asksBeforeVoting" in the profile`, d.c.NameOf(s.id), d.c.NameOf(s.vote), s.term))
	}
}

func (s *server) hasCampaignedIn(term uint64) bool { return term != 0 && s.campaigned == term }

func (d *decoder) doubtOwnVote(s *server, term uint64, does string) {
	d.raise(conventions.SelfVote.String(), fmt.Sprintf("%s %s in term %d, in which it has campaigned; that is legal only if Timeout casts no vote, "+
		`as in raft.tla; log "votedFor" as it is after each Timeout`, d.c.NameOf(s.id), does, term))
}
