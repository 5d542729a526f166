package plain

import (
	"cmp"
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// Programs log a Timeout before they raise the term, after it, or both. This file decides what one such line means, by the habit of its
// event (habit.go). announced.go adds the election of a line that has come before the new term.

// timeoutLine is what a Timeout shows, beside the earlier lines of its server.
type timeoutLine struct {
	spec.State
	role        spec.Role // that its election would leave
	hasOldRole  bool
	keepsTerm   bool
	breaksHabit bool // see [decoder.mayBreakHabit]
}

// timeouts is what the Timeouts of one server have left open.
type timeouts struct {
	began            uint64 // the term of the last one that was read as an election
	raised           uint64 // like began, but only if the term was new to the cluster, and an earlier one of the server was known
	unsureTerm       uint64 // the term of the first one, if the server may have had that before, until it acts as a candidate in it
	afterVote        uint64 // the last term in which one has followed a vote for another, and no election of its own
	preVoted         uint64 // the last term in which the server was granted a pre-vote that none had begun
	askedAbout       uint64 // the term that its last pre-vote without a mark would begin; see unmarked.go
	earlyCandidateOf uint64 // the next term, while it shows the role Candidate in the old one
	keptTerm         uint64 // the last term that one has kept, although its event has raised terms; see keptterm.go

	mayPreVote   bool // the last one may only have begun a pre-vote
	retries      bool // the server had asked for votes in the term that the last one shows
	mayHaveBegun bool // the last one was read as an election, but may have announced the next; see firstterm.go
}

// timeout reads the start of an election.
func (d *decoder) timeout(c spec.State) {
	d.confirmHabit(d.use)
	if d.isLateTimeout(c) {
		d.use.announces = spec.Fails
		d.step(spec.Observe, c)
		d.noteElection()
		d.s.timedOut = d.c.hasPreVotes && !d.c.marksPreVotes // it may as well begin the next pre-vote
		return
	}
	t := d.compareTimeout(c)
	d.learnHabit(t)
	if d.precedesElection(t) {
		d.announce(t)
	} else {
		d.campaign(t)
	}
}

// isLateTimeout reports whether a line with the state c is that of an election which its server's request or state has already shown.
func (d *decoder) isLateTimeout(c spec.State) bool {
	s := d.s
	lacksLine := s.role == spec.Candidate && s.timeouts.began < s.term && d.c.isReadFromStart
	fitsElection := c.CurrentTerm == s.term && cmp.Or(c.Role, s.role) == s.role
	followsLabel := s.recorded.isOnlyState && d.isAction() && d.use.announces != spec.Holds && !s.hasAskedIn(s.term) // it has shown the middle of this step
	return lacksLine && fitsElection && (followsLabel || d.use.surelyRaisesTerm() && d.timeoutNames() == 1)
}

func (d *decoder) compareTimeout(c spec.State) timeoutLine {
	t := timeoutLine{State: c, role: spec.Candidate, breaksHabit: d.mayBreakHabit(c)}
	if !d.isTimeoutOpen() && !t.breaksHabit && d.isTimeoutAction(c) {
		t.State = d.afterStep(c, inRole(spec.Candidate))
		t.role = t.Role
	}
	t.hasOldRole = has(&t.State, spec.HasRole) && t.Role != t.role && !d.l.has(names.NewTerm)
	t.keepsTerm = d.keepsTerm(t.State)
	return t
}

// isTimeoutAction reports whether a line with the state c is a Timeout that must leave a candidate of a new term.
func (d *decoder) isTimeoutAction(c spec.State) bool {
	raisesTerm := d.use.announces == spec.Fails || d.timeoutNames() == 0 && c.CurrentTerm > max(d.s.term, 1)
	return d.isAction() && raisesTerm &&
		c.Role != spec.PreCandidate && // it begins a pre-vote
		c.Role != spec.Leader // a lone voter wins at once
}

// keepsTerm reports whether the server had the term in c before its Timeout.
func (d *decoder) keepsTerm(c spec.State) bool {
	s := d.s
	switch {
	case !has(&c, spec.HasTerm):
		return false
	case d.wasCandidate(c):
		return true
	case !s.hasTerm && cmp.Or(c.VotedFor, s.id) != s.id: // a new term has no vote for a rival
		return d.mayBeginPreVote(c)
	case c.CurrentTerm != s.term:
		return false
	case s.hasTerm && d.timeoutNames() == 0 && !s.hasJustEntered && d.mayBeginPreVote(c): // it has handled a message in that term
		return true
	}
	return d.isTimeoutOpen() || !s.mayCampaignIn(s.term)
}

// precedesElection reports whether a Timeout is not itself the step that raises the term.
func (d *decoder) precedesElection(t timeoutLine) bool {
	switch {
	case t.keepsTerm && d.hasAskedByEarlyClock():
		return false
	case t.hasOldRole, t.breaksHabit, d.repeatsOtherEvent(t):
		return true
	case t.keepsTerm && !d.l.isStated(): // an earlier line may have seemed to raise the term only because none had shown the term before it
		return true
	}
	return d.use.announces == spec.Holds && (t.keepsTerm || t.Role != spec.Candidate)
}

// repeatsOtherEvent reports whether the election has had a line under another name.
func (d *decoder) repeatsOtherEvent(t timeoutLine) bool {
	s := d.s
	return (t.keepsTerm || s.stoodBlindly) && s.role == spec.Candidate && s.stoodBy != d.l.title
}

// announce reads a Timeout that leaves the term as it is.
func (d *decoder) announce(t timeoutLine) {
	l, s := d.l, d.s
	d.testKeptTerm(t)
	hasAsked := t.keepsTerm && s.hasAskedIn(s.term)
	if hasAsked && s.stoodBy == "" { // this may be the late line of that election
		d.use.habit.noteLateLine(s.term)
	}
	s.stoodBy = l.title
	s.timeouts.retries, s.timeouts.mayPreVote, s.timeouts.mayHaveBegun = hasAsked && !d.use.habit.mayBeLate, l.namesAction(), false

	mayCampaign := !s.leads(max(t.CurrentTerm, s.term)) && !s.observes && !d.changesNothing(t)
	isNoMereTimer := d.use.habit.lastBegun != 0 && d.c.first.title == "" && d.timeoutNames() == 1
	if s.leads(t.CurrentTerm) && l.namesAction() && d.c.Complete && isNoMereTimer && t.Role != spec.Follower {
		d.raise("timeout of leader", fmt.Sprintf("%s has a %s while it leads term %d", d.c.NameOf(s.id), l.title, s.term))
	}
	a := d.step(spec.Observe, t.State)
	if s.hasKept(s.term) && mayCampaign && !has(&t.State, spec.HasRole) { // so that a finding about its campaign can cite this line
		a.Kind = spec.BecomePreCandidate
	}
	impliesElection := l.isStated() || d.c.WholeRun || d.isScout // otherwise a pre-vote may follow, and fail
	s.timedOut = mayCampaign && impliesElection && !d.hasElectionLines()
	d.c.timeoutPrecedes = d.c.timeoutPrecedes || s.timedOut && l.namesAction()
	d.beginTermForMerge()
	conventions.Settle(&d.c.Recording, d.attempt(s))
}

// campaign reads a Timeout as the step that raises the term.
func (d *decoder) campaign(t timeoutLine) {
	l, s, c := d.l, d.s, t.State
	hasOneName := d.timeoutNames() == 1
	if !has(&c, spec.HasTerm) && !hasOneName { // the other name may show it
		s.stoodBy = l.title
		return
	}
	if l.has(names.NewTerm) && c.VotedFor != s.id {
		forget(&c, spec.HasVote)
	}
	if s.role == spec.Leader && s.skipped != "" { // a whole run would have a line for its stepping down, and this may be it
		d.guess(isNoStep(s.skipped))
	}
	if c.CurrentTerm == s.stood && s.term < s.stood { // its last election in that term may have been a pre-vote
		d.guess(s.stoodGuesses...)
	}
	d.noteFirstTimeout(c)
	d.noteRaisedTerm(c)
	setRole(&c, t.role)
	s.stoodBy = l.title
	d.step(spec.Timeout, c)
	d.noteElection()
	s.timeouts.mayHaveBegun = d.c.first.title == l.title && hasOneName
	s.timedOut = s.timeouts.mayHaveBegun
}

// noteElection notes that the current line is the Timeout of its server's term.
func (d *decoder) noteElection() {
	s, h := d.s, &d.use.habit
	s.stoodBy = d.l.title
	s.timeouts.began, s.timeouts.retries, s.timeouts.mayPreVote = s.term, false, d.l.namesAction()
	if d.l.hasTerm() {
		h.lastBegun = max(h.lastBegun, s.term)
	}
}

// hasAskedIn reports whether the last election of s is of a term, and has had a request.
func (s *server) hasAskedIn(term uint64) bool {
	return term != 0 && s.stood == term && max(s.offer.Term, s.askedOthers, s.backed, s.led) == term
}
