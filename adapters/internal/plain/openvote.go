package plain

import (
	"cmp"
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/spec"
)

// A handler that logs its state on entry shows its vote only on the next line of its server, and the candidate may win before that. One
// that logs at its end, and refuses, writes the same line. So until a line shows a vote in time, a win that needs such a handler is marked.
// So is one that needs a handler with neither an answer nor a vote on its line, until any line shows a vote.

// openVote is the last line of a server, if that handles a request for a vote, and may precede the grant.
type openVote struct {
	asker spec.ID // Nil if the line hides it
	term  uint64  // the highest that the request can have; 0 without such a line

	hasSteppedDown bool // since then; on entry, that line still shows the old term
}

// openWin is the last win that may have needed such votes.
type openWin struct {
	leader   spec.ID
	term     uint64
	possible spec.Set // the servers that may have voted for it
	isBlind  bool     // no line had shown a vote
}

const votesOfWin = "votes of a win"

// followOpenVote takes each line once its steps are made. term and vote are those of its server before the line.
func (d *decoder) followOpenVote(term uint64, vote spec.ID) {
	l, s, e := d.l, d.s, &d.l.event
	if l.stepsDown() || e.Step == names.Persist { // a handler may log those before it votes
		s.openVote.hasSteppedDown = s.openVote.hasSteppedDown || l.stepsDown()
		return
	}
	last := s.openVote
	if s.openVote = (openVote{}); last.term != 0 {
		d.testOpenWin()
	}
	if d.c.openWin.isBlind && l.grantsVote() && !l.pre {
		d.refute(votesOfWin, "shows that votes have their lines")
	}
	if d.c.showsVotesInTime || e.Step != names.RequestVote || l.pre || !d.isAction() {
		return
	}
	peer, handles := d.named(names.From), e.Receives && !e.Response
	asked := cmp.Or(l.number[names.MessageTerm], d.latestElectionOf(peer.id))
	hasVoted := (s.vote != vote || s.term != term) && cmp.Or(s.vote, s.id) != s.id
	sendsRequest := !e.Response && (e.Sends || d.hasHandlers && !l.grantsVote()) // beside raft.tla's handlers, "RequestVote" is none
	mayBeOfLast := (e.Receives || sendsRequest) && last.term >= max(s.term, 1) && cmp.Or(last.asker, s.vote) == s.vote
	d.c.showsVotesInTime = hasVoted && !mayBeOfLast
	hasNewTerm := l.recordedTerm() > max(term, last.term, min(asked-1, 1)) // if the request is of a later one, the server may start in term 1
	followsStep := l.isAfterStep || hasNewTerm && !last.hasSteppedDown     // on entry, only an earlier line explains a new term
	switch {
	case l.result == spec.Fails:
		if e.Receives && e.Response && d.messageTerm() >= peer.openVote.term { // the refusal has arrived
			peer.openVote, peer.hidesVoteIn = openVote{}, 0
		}
	case handles && l.has(names.Vote) && !followsStep:
		s.openVote = openVote{asker: peer.id, term: asked}
	case handles && !l.has(names.Vote) && l.result == spec.Unknown:
		s.hidesVoteIn = max(s.hidesVoteIn, asked)
	}
}

// latestElectionOf returns the term of the latest election of a server, or of any other one if id is Nil.
func (d *decoder) latestElectionOf(id spec.ID) (term uint64) {
	for _, s := range d.c.servers {
		if s != d.s && cmp.Or(id, s.id) == s.id {
			term = max(term, s.latestElection())
		}
	}
	return term
}

// markOpenVotes marks the win a, if open votes may complete its majority.
func (d *decoder) markOpenVotes(a *spec.Action) {
	config, term := d.c.ConfigOf(d.c.Voters), a.After.CurrentTerm
	if d.c.showsVotesInTime || config == nil {
		return
	}
	possible, isOpen, isBlind := spec.SetOf(d.s.id), false, false
	for _, voter := range d.c.servers {
		hidesVote := voter.hidesVoteIn >= max(term, 1) && !d.holds(conventions.Votes)
		mayHaveGranted := hidesVote || voter.mayHaveGranted(d.s, term)
		isOpen, isBlind = isOpen || mayHaveGranted, isBlind || hidesVote
		if mayHaveGranted || voter.term > term || voter.term == term && voter.vote == d.s.id { // only the machine knows the vote of an earlier term
			possible.Add(voter.id)
		}
	}
	if !isOpen || !config.Quorum(possible) {
		return
	}
	if hidden.SetBasis(a, hidden.OpenVotes); d.knowsOrder() {
		d.c.openWin = openWin{d.s.id, term, possible, isBlind}
		d.addExcuse(votesOfWin, conventions.UnshownVotes, fmt.Sprintf("server %s became Leader of term %d without the votes of a majority", d.c.NameOf(d.s.id), term))
	}
}

// testOpenWin takes the line that follows an open vote. Whether it precedes its step or not, it shows that vote until the term ends.
func (d *decoder) testOpenWin() {
	l, w := d.l, &d.c.openWin
	showsVote := l.has(names.OwnTerm) && l.has(names.Vote) && l.event.Step.Topic() != names.OfProcess // a crash may have lost it
	if !showsVote || l.number[names.OwnTerm] != w.term || d.named(names.Vote).id == w.leader {
		return
	}
	w.possible.Remove(d.s.id)
	if config := d.c.ConfigOf(d.c.Voters); config != nil && !config.Quorum(w.possible) {
		d.refute(votesOfWin, "has not voted for it in that term")
	}
}

// mayHaveGranted reports whether the open vote of s may be for a candidate in a term.
func (s *server) mayHaveGranted(candidate *server, term uint64) bool {
	isFree := s.term < term || s.term == term && s.vote == spec.Nil
	isAsked := s.openVote.term >= term && cmp.Or(s.openVote.asker, candidate.id) == candidate.id
	mayBeUpToDate := candidate.openCopy.isHidden || candidate.writes.endShownIn == 0 || !candidate.isBehind(spec.Entry{Index: s.end, Term: s.endTerm})
	return isAsked && isFree && mayBeUpToDate
}
