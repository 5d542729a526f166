package plain

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// Outside a whole run, a server may have changed its term or its role without a line. So one line says less about whether its action is
// written before the step or after it. This file has what such a log still shows.

// noteBegunTerm takes the state of a Timeout that is about to be read as an election.
func (d *decoder) noteBegunTerm(c spec.State) {
	s, u, term := d.s, d.use, c.CurrentTerm
	showsEffect := s.hasTerm || c.Role == spec.Candidate || c.VotedFor == s.id
	if !showsEffect {
		s.unsureTerm = term
	}
	if u.lastBegun == 0 {
		u.unsureTerm = s.unsureTerm
	}
	followsOwnTimeout := s.stood == s.term && !s.hasAskedIn(s.term) // that may have been the line of its pre-vote
	isNext := term == u.lastBegun+1 && term > d.shared().highestTerm
	raisesTerm := s.hasTerm && isNext && !followsOwnTimeout
	if raisesTerm && u.announces == spec.Fails && !d.c.hasPreVotes {
		u.unsureTerm, d.c.first.showsEffect = 0, d.c.first.title != ""
	}
	u.lastBegun = max(u.lastBegun, term)
}

// confirmBegunTerm notes that the first Timeout of an event was an election, if its term has had a request.
func (d *decoder) confirmBegunTerm(u *use) {
	if slices.ContainsFunc(d.c.servers, func(s *server) bool { return s.hasAskedIn(u.unsureTerm) }) {
		u.unsureTerm = 0
	}
}

// hasAskedIn reports whether the last election of s is of a term, and has had a request.
func (s *server) hasAskedIn(term uint64) bool {
	return term != 0 && s.stood == term && max(s.offer.Term, s.askedOthers, s.backed, s.led) == term
}

// mayHaveMisreadHabit reports whether a Timeout with the state c may keep its term, although earlier ones were read as elections. It may
// if the first one may have done so too, or if none has begun this term.
func (d *decoder) mayHaveMisreadHabit(c spec.State) bool {
	u := d.use
	isLate := d.s.stoodBy == "" && d.s.hasAskedIn(c.CurrentTerm) // no earlier line has announced this election
	isUnbegun := u.lastBegun < c.CurrentTerm && !isLate
	if d.s.role == spec.Candidate && isUnbegun { // it had that role before
		forget(&c, spec.HasRole)
	}
	repeatsPreVote := d.c.hasPreVotes && d.s.unsureTerm == c.CurrentTerm && !d.s.hasAskedIn(c.CurrentTerm)
	isHabitUnproven := u.unsureTerm != 0 || repeatsPreVote || isUnbegun
	return d.mayBeginPreVote(c) && u.lastBegun != 0 && isHabitUnproven
}

func (d *decoder) mayBeginPreVote(c spec.State) bool {
	return !d.c.WholeRun && d.l.namesAction() && c.Role != spec.Candidate
}

// doubtTimeoutOfVoter reports whether a Timeout in the term of its server's vote for another is read as a pre-vote, although its event has raised
// terms. A program may log both under one name. Some line must then show that it has pre-votes.
func (d *decoder) doubtTimeoutOfVoter(c spec.State) bool {
	s := d.s
	isVoter := s.role <= spec.Follower && cmp.Or(s.vote, s.id) != s.id && c.VotedFor != s.id
	if !isVoter || !d.mayBeginPreVote(c) || !d.isOwnVoteOpen() {
		return false
	}
	d.doubtKeptTerm()
	return true
}

func (d *decoder) doubtKeptTerm() {
	if s := d.s; !d.c.hasPreVotes {
		d.raise(preVotes, fmt.Sprintf(`the Timeout of %s keeps term %d, and earlier ones have raised theirs; if it only begins a pre-vote, add "preVote":true to it`,
			d.c.NameOf(s.id), s.term))
	}
}

// isDoubtedVoter reports whether s has had such a Timeout, or one of [decoder.doubtFirstElection].
func (d *decoder) isDoubtedVoter(s *server) bool {
	if !s.timedOut || s.role > spec.Follower || s.stood >= s.term || s.mayHaveBegun {
		return false
	}
	return s.unsureTerm == s.term || s.voted == s.term && d.useOf(s.stoodBy).announces == spec.Fails
}

// mayNotHaveCampaigned reports whether only a Timeout on its first line says that s has campaigned in a term, and that may have kept the term.
func (d *decoder) mayNotHaveCampaigned(s *server, term uint64) bool {
	if d.c.WholeRun || s.unsureTerm != term || s.hasAskedIn(term) {
		return false
	}
	u := d.useOf(s.stoodBy)
	d.confirmBegunTerm(u)
	mayBeOldVote := d.l.event.Step == names.Restart // it may have been cast before the excerpt
	return u.announces != spec.Fails || u.unsureTerm == term && (d.c.hasPreVotes || mayBeOldVote)
}

// wasCandidate reports whether the first Timeout of an excerpt, with the state c, is of a term in which others have answered its server.
func (d *decoder) wasCandidate(c spec.State) bool {
	s, term := d.s, c.CurrentTerm
	isFirst := d.use.lastBegun == 0 && d.knowsOrder() && (!s.hasTerm || s.term == term)
	wasAnswered := term != 0 && max(s.askedOthers, s.backed) == term
	return isFirst && wasAnswered && d.mayBeginPreVote(c) && c.VotedFor != s.id
}

// testShownRole doubts an action whose whole state c lacks its role, if an earlier line of that action has shown it. No missing line explains that.
func (d *decoder) testShownRole(c spec.State) {
	l, s, u := d.l, d.s, d.use
	const fields = spec.HasTerm | spec.HasRole | spec.HasVote | spec.HasCommit
	if d.c.WholeRun || c.Has&fields != fields || !l.namesAction() {
		return
	}
	var before, after spec.Role
	isAfterStep := u.showsAfter&spec.HasRole != 0
	switch {
	case l.event.Resigns:
		before, after = spec.Leader, spec.Follower
	case d.showsOwnWin():
		before, after = spec.Candidate, spec.Leader
	case l.event.Step == names.Timeout && !l.pre && u.announces != spec.Holds && c.CurrentTerm > d.shared().highestTerm:
		before, after = spec.Follower, spec.Candidate
		isAfterStep = isAfterStep || c.VotedFor == s.id && u.lastBegun != 0
	}
	switch {
	case s.role != before:
	case c.Role == after:
		u.showsAfter |= spec.HasRole
	case c.Role == before && isAfterStep:
		d.raise(l.title, fmt.Sprintf("%s is still %s after its %s, although an earlier line of that action shows the new role", d.c.NameOf(s.id), before, l.title))
	}
}
