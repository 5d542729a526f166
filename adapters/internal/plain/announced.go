package plain

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// A line "announces" an election if it shows the term before it. This file adds the Timeout step once a later line needs it.
//
// The action Timeout may also begin a pre-vote, which may take long, or fail. Its server can then reach the next term without an election.
// So the step is tentative, and casts no vote, until a line proves the campaign.

// beginElections adds the announced elections that the current line needs.
func (d *decoder) beginElections() {
	l, own := d.l, d.s
	if d.asksBeforeTerm() {
		l.present[names.OwnTerm] = false
	}
	d.confirmFirstTimeout()
	d.notePreVote()
	if l.event.Step == names.BecomePreCandidate { // its term may be the one that it asks about
		return
	}
	if l.event.Step == names.Persist && own.timeouts.mayHaveBegun { // the line of its next Timeout may follow
		return
	}
	if l.event.Step != names.Timeout && !slices.ContainsFunc(d.c.servers, (*server).awaitsCampaign) {
		return
	}
	term := max(l.number[names.NewTerm], l.number[names.OwnTerm])
	if !l.pre { // the term of a pre-vote has not begun
		term = max(term, l.number[names.Term])
	}
	if l.event.Step == names.Timeout && own.hasKeptAsVoter() { // its pre-vote has ended
		d.learnPreVotes()
	}
	switch {
	case l.event.Step != names.Timeout || l.pre:
	case l.hasTerm() && term == own.term && l.title != own.stoodBy && own.timedOut: // both names come before the step
		return
	case l.title != own.stoodBy && own.timedOut && d.use.announces != spec.Holds:
		d.dropAnnouncements()
	case d.isLateElection(term):
		d.learnAnnouncement(false, false)
		d.dropAnnouncements()
		d.proveCampaign(own, term)
	case d.use.announces != spec.Holds && term <= max(own.term, 1)+1: // the line itself is the election
		return
	}
	d.beginElectionOfPeer(cmp.Or(term, own.term))
	if voted := d.named(names.Vote); voted.hasAnnounced(l.number[names.OwnTerm]) && voted != own && voted.id != own.vote && l.namesAction() {
		d.beginElection(voted, false) // a handler that logs on entry shows its vote beside the next message
	}
	d.proveOwnCampaign(term)
	d.followAnnouncer(term)
	d.beginTerm(term)
}

// asksBeforeTerm reports whether a request of the first election repeats the term 0 of its Timeout. It may be an unmarked pre-vote, or
// show the state before that step. A whole run has neither excuse.
func (d *decoder) asksBeforeTerm() bool {
	l, s := d.l, d.s
	staysBehind := l.isZero(names.OwnTerm) && l.number[names.MessageTerm] == 1
	followsTimeout := s.hasAnnounced(1) || s.offer.Term == 1 && s.role == spec.Candidate && !s.hasLeftTerm0
	return staysBehind && followsTimeout && !d.c.WholeRun && l.role == spec.UnknownRole && d.asksForVote()
}

// isLateElection reports whether a new event is the line of an election that we have already added, since an earlier line needed it.
func (d *decoder) isLateElection(term uint64) bool {
	s := d.s
	if d.use.announces != spec.Unknown || s.stoodBy == "" || s.stood != term || term == 0 {
		return false
	}
	return s.unproven == term || d.useOf(s.stoodBy).announces == spec.Holds
}

// beginTerm adds the elections of a term that the line shows, of servers that it does not name. In a whole run, a new term needs one as
// its cause. If several may be that, none is chosen; see [decoder.excuseTerm].
func (d *decoder) beginTerm(term uint64) {
	l := d.l
	isBrought := l.event.IsMessage() && !l.pre && l.has(names.From) && d.messageTerm() == term
	lacksCause := term > d.shared().highestTerm && !isBrought && l.role < spec.Candidate
	isCause := d.c.WholeRun && lacksCause && d.c.announcersOf(term) == 1
	hasFreeName := !l.namesAction() && l.event.Step != names.Timeout && !d.c.hasPreVotes // to read it, we must know who campaigns
	for _, s := range d.c.servers {
		if s.hasAnnounced(term) && !s.timeouts.mayHaveBegun && (isCause || hasFreeName) {
			d.beginElection(s, false)
		}
	}
}

// excuseTerm lets a step enter a term whose Timeout may still come: it is only announced so far, or it is in a file with another clock.
func (d *decoder) excuseTerm(a *spec.Action) {
	term := a.After.CurrentTerm
	mayBeEarly := d.l.event.Step == names.UpdateTerm && d.l.has(names.MessageTerm) && !d.knowsOrder()
	lacksCause := a.Kind != spec.Timeout && term > d.shared().highestTerm
	if lacksCause && !d.isScout && (mayBeEarly || d.c.announcersOf(term) > 0) {
		a.Flags |= spec.Ahead
	}
}

func (c *cluster) announcersOf(term uint64) (n int) {
	for _, s := range c.servers {
		if s.hasAnnounced(term) || s.interrupted == term && s.term < term {
			n++
		}
	}
	return n
}

// awaitsCampaign reports whether a line that shows s to campaign would add a step.
func (s *server) awaitsCampaign() bool {
	return s.timedOut || s.unproven != 0 || s.hasKept(s.term) || s.hasTimedOutAsVoter()
}

func (s *server) hasAnnounced(term uint64) bool { return s.timedOut && term == s.term+1 }

func (l *line) stepsDown() bool {
	return l.event.Step == names.BecomeFollower || l.event.Step == names.UpdateTerm
}

// dropAnnouncements is for a program whose elections turn out to have lines of their own.
func (d *decoder) dropAnnouncements() {
	for _, s := range d.c.servers {
		s.timedOut = false
	}
}

// beginElectionOfPeer reads what a line of a term shows of the other server that it names.
func (d *decoder) beginElectionOfPeer(term uint64) {
	l, e := d.l, &d.l.event
	sendsAnswer := e.Response && !e.Receives
	key := l.first(names.Candidate, names.Leader, names.From, names.Peer)
	switch {
	case (sendsAnswer || e.Result != spec.Unknown) && l.has(names.To):
		key = names.To
	case key == names.NoKey && e.Step != names.Timeout && !l.stepsDown(): // those may show the vote of the term before
		key = names.Vote
	}
	peer := d.named(key)
	sentIn := cmp.Or(l.number[l.first(names.MessageTerm, names.Term)], term)
	isAsker := key == names.Candidate || key == names.Leader || key == names.To || l.namesAction() && !e.Response
	refuses := cmp.Or(l.result, e.Result) == spec.Fails
	hasEarlierElection := cmp.Or(peer.firstStood, term) < term
	hasTermOfRequest := d.termIsSure() && !(sendsAnswer && hasEarlierElection) // a refusal has the term of the voter
	mayBeOld := !hasTermOfRequest && term <= d.shared().highestTerm && (e.Response || hasEarlierElection)
	switch {
	case l.pre, peer == d.s, refuses && mayBeOld:
	case e.MaySendRequest(), key == names.Peer && e.IsMessage() && !e.Receives && l.result == spec.Unknown: // the peer may be the receiver
	case refuses && l.has(names.OwnTerm) && l.number[names.OwnTerm] < sentIn: // nobody enters the term of a pre-vote
	case d.hidesTermOfRequest() && peer.hasAnnounced(sentIn+1): // the request may be of that election
	case e.IsMessage() && isAsker:
		d.proveCampaign(peer, sentIn)
	case peer.hasAnnounced(sentIn):
		d.beginElection(peer, !e.Response && sentIn > d.shared().highestTerm)
	}
}

// named returns the server under a key. Unlike [decoder.peer] it adds none, and returns one with the id Nil instead.
func (d *decoder) named(k names.Key) *server { return d.c.serverOf(d.c.Find(d.resolve(d.l.text(k)))) }

// proveOwnCampaign looks for what only a candidate or a leader does, on a line of a term.
func (d *decoder) proveOwnCampaign(term uint64) {
	l, s, e := d.l, d.s, &d.l.event
	getsVote := e.Step == names.RequestVote && !l.pre && e.Response && e.Receives && l.result == spec.Holds && l.has(names.MessageTerm)
	wins := d.showsOwnWin()
	isCandidate := s.role == spec.Candidate || s.role == spec.UnknownRole && s.offer.Term == max(s.term, 1)
	needsNextTerm := s.backed > s.term || !isCandidate // otherwise it may win the term that it is in
	switch {
	case wins && !l.hasTerm() && s.timedOut && needsNextTerm:
		d.beginElection(s, true)
	case l.role >= spec.Candidate && !l.stepsDown():
		d.proveCampaign(s, term)
	case d.asksForVote() && l.has(names.OwnTerm) && l.number[names.OwnTerm] < d.messageTerm(): // it states that it is not in that term
	case wins, getsVote, d.asksForVote():
		d.proveCampaign(s, d.messageTerm())
	}
}

func (d *decoder) showsOwnWin() bool {
	return d.l.event.Step == names.BecomeLeader && cmp.Or(d.named(names.Leader).id, d.s.id) == d.s.id
}

func (d *decoder) asksForVote() bool {
	l, e := d.l, &d.l.event
	sends := e.Sends || e.Request && !e.Receives && l.has(names.To) && d.named(names.To) != d.s
	return e.Step == names.RequestVote && !l.pre && sends && !e.Response && cmp.Or(l.result, e.Result) == spec.Unknown
}

// followAnnouncer decides by a line of a term whether the election that its server has announced begins, is over, or may still come.
func (d *decoder) followAnnouncer(term uint64) {
	l, s, e := d.l, d.s, &d.l.event
	isTold := e.Step == names.BecomeFollower || e.Step == names.UpdateTerm && l.hasAny(names.From, names.MessageTerm)
	isNext, hasRival := term == s.term+1, s.term < d.shared().highestTerm
	mayShowElection := d.c.showsAfter&spec.HasRole == 0 && (s.role == spec.PreCandidate || !hasRival) // as the state before this step
	switch {
	case !s.timedOut:
	case isNext && l.role == spec.Candidate && (s.role == spec.Follower || s.provenElsewhere == term || mayShowElection): // it steps down from that election
		d.beginElection(s, false)
	case isNext && isTold && d.messageTerm() <= term && d.leaderOf(term) == nil: // a candidate would have no reason to step down
		s.timedOut = false
		if l.role == spec.Candidate { // unless the line precedes its step; the file of a voter may yet show that
			s.elections.add(term)
		}
	case isNext && e.Step == names.Timeout && l.role == spec.Follower && !hasRival && d.isAction() && d.c.Counted && d.c.announcersOf(term) == 1:
		d.raise("no candidate", fmt.Sprintf("%s is a follower in term %d, which only its own Timeout can have begun", d.c.NameOf(s.id), term))
		fallthrough
	case isNext, hasRival && term > s.term:
		s.timeouts.mayPreVote = s.timeouts.mayPreVote || isTold || !isNext // a message has brought it here
		d.beginElection(s, false)
	default:
		d.staysInTerm(term)
	}
}

// staysInTerm reads a line that does not show its server in the term that it has announced.
func (d *decoder) staysInTerm(term uint64) {
	l, s, e := d.l, d.s, &d.l.event
	follows := e.Step == names.AppendEntries && !e.Response && l.result == spec.Holds
	isOfProcess := e.Step.Topic() == names.OfProcess
	isOver := follows || isOfProcess || l.stepsDown()
	if isOver && s.provenElsewhere == s.term+1 {
		d.endProvenAnnouncement()
		return
	}
	if isOfProcess && !l.hasTerm() && !s.timeouts.mayHaveBegun {
		s.interrupted = s.term + 1
	}
	isOwnTerm := l.has(names.OwnTerm) || l.has(names.Term) && (l.has(names.MessageTerm) || e.Step == names.Timeout)
	keepsTerm := isOwnTerm && term == s.term && !isOfProcess // a crash may lose the new term
	if keepsTerm && !s.timeouts.mayHaveBegun && l.namesAction() {
		d.explainKeptTerm()
	}
	mayStillBegin := d.c.hasPreVotes || s.timeouts.mayHaveBegun || !l.hasTerm() && l.namesAction()
	s.timedOut = mayStillBegin && !isOver
}

// proveCampaign notes that s has campaigned in a term.
func (d *decoder) proveCampaign(s *server, term uint64) {
	switch {
	case s.hasAnnounced(term):
		d.beginElection(s, true)
	case d.campaignsAfterTimeout(s, term): // so that Timeout was no pre-vote
		s.timedOut, s.timeouts.keptTerm, s.timeouts.afterVote = false, 0, 0
		d.addFor(s, spec.Timeout, 0, spec.State{Has: spec.HasTerm | spec.HasRole, CurrentTerm: term, Role: spec.Candidate})
	case s.unproven == term && term != 0:
		s.unproven, s.campaigned = 0, term
		if s.term == term && !d.c.Conventions.Denies(conventions.SelfVote) {
			d.addOwnVote(s)
		}
		d.testOwnVote(s, s.voted, s.vote)
	}
}

// addOwnVote adds the vote that a tentative election has left open. After one for a rival it is a grant, so that the finding names a second vote.
func (d *decoder) addOwnVote(s *server) {
	if cmp.Or(s.vote, s.id) == s.id {
		d.addFor(s, spec.Observe, 0, spec.State{Has: spec.HasTerm | spec.HasVote, CurrentTerm: s.term, VotedFor: s.id})
		return
	}
	d.addFor(s, spec.Send, 0, inTerm(s.term)).Message = spec.Message{
		Type: spec.RequestVoteResponse, Has: spec.MsgTerm | spec.MsgSuccess, From: s.id, To: s.id, Term: s.term, Success: true,
	}
}

// beginElection adds the election that s has announced.
func (d *decoder) beginElection(s *server, isProven bool) {
	if isProven && s.hasKeptAsVoter() { // its pre-vote has succeeded
		d.learnPreVotes()
	}
	if s != d.s && d.leavesElectionToOwnFile(s) {
		d.implyVoteRequest(s)
		if isProven {
			s.provenElsewhere = s.term + 1
		}
		return
	}
	isProven = isProven || (s.provenElsewhere == s.term+1 || s.askedOthers == s.term+1 && !d.knowsOrder())
	if isProven && s.timeouts.mayHaveBegun {
		d.useOf(s.stoodBy).announces = spec.Holds
		d.reopenOwnVote()
		d.forgetFirstElection()
	}
	var flags spec.ActionFlags
	if !isProven && (s.timeouts.mayPreVote || s.timeouts.mayHaveBegun || d.c.hasPreVotes) {
		s.unproven, flags = s.term+1, spec.Tentative
	}
	d.addFor(s, spec.Timeout, flags, spec.State{Has: spec.HasTerm | spec.HasRole, CurrentTerm: s.term + 1, Role: spec.Candidate})
}

// addFor adds a step of any server to those of the line.
func (d *decoder) addFor(s *server, kind spec.Kind, flags spec.ActionFlags, c spec.State) *spec.Action {
	own, guesses := d.s, d.guesses
	d.s = s
	d.inherit(s)
	a := &spec.Action{Kind: kind}
	if !d.isScout || s.timeouts.mayHaveBegun { // the merge places a line by its first step
		a = d.add(kind)
	}
	a.Flags = flags
	d.remember(a, c)
	d.s, d.guesses = own, guesses
	return a
}
