package plain

import (
	"slices"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// The habit of an event is whether its lines come before the new term of an election; see [use.announces]. Its first line decides that.
// But in an excerpt, that line may only seem to raise the term. This file lets a later line correct the habit, until one has proved it.

// habit is the evidence that an event raises terms.
type habit struct {
	lastBegun  uint64 // the highest term whose election it has begun
	unsureTerm uint64 // that of its first line, if the server may have had it before, and has not asked for votes in it
	mayBeLate  bool   // the first request of a server has come before it
}

func (h *habit) noteLateLine(term uint64) { h.mayBeLate, h.lastBegun = true, max(h.lastBegun, term) }

func (u *use) surelyRaisesTerm() bool { return u.announces == spec.Fails && u.habit.unsureTerm == 0 }

func (d *decoder) learnHabit(t timeoutLine) {
	if d.wasCandidate(t.State) || d.showsHabit(t) {
		d.testOneHabit(t.State)
		d.learnAnnouncement(t.hasOldRole, t.keepsTerm)
	}
}

// showsHabit reports whether a line decides the habit of its event.
func (d *decoder) showsHabit(t timeoutLine) bool {
	s, isNewTerm := d.s, t.CurrentTerm > d.shared().highestTerm
	if d.use.announces != spec.Unknown {
		decidesFirstTimeout := d.isTimeoutOpen() && (t.keepsTerm || isNewTerm)
		return decidesFirstTimeout || t.keepsTerm && d.mayHaveMisreadHabit(t.State)
	}
	// In an excerpt, the server may already have been in a term that others have reached.
	hidesTermBefore := !s.hasTerm || t.CurrentTerm == s.term && !t.keepsTerm
	mayHaveHadTerm := hidesTermBefore && t.CurrentTerm != 0 && !isNewTerm
	return !mayHaveHadTerm || has(&t.State, spec.HasRole) || d.c.WholeRun || !d.l.namesAction()
}

// mayHaveMisreadHabit reports whether a Timeout with the state c may keep its term, although earlier ones were read as elections. It may
// if the first one may have done so too, or if none has begun this term.
func (d *decoder) mayHaveMisreadHabit(c spec.State) bool {
	s, h := d.s, d.use.habit
	if s.timeouts.began == c.CurrentTerm && c.VotedFor == s.id && s.timeouts.unsureTerm == 0 { // both of its lines show the effect
		return false
	}
	isUnbegun := h.lastBegun < c.CurrentTerm && !s.leads(c.CurrentTerm)
	if s.role == spec.Candidate && isUnbegun { // it had that role before
		forget(&c, spec.HasRole)
	}
	return d.mayBeginPreVote(c) && h.lastBegun != 0 && (h.unsureTerm != 0 || isUnbegun)
}

// mayBeginPreVote reports whether a Timeout with the state c is an action of an excerpt, and shows no candidate.
func (d *decoder) mayBeginPreVote(c spec.State) bool {
	return !d.c.WholeRun && d.l.namesAction() && c.Role != spec.Candidate
}

// learnAnnouncement decides whether an event comes before the new term, or repeats another.
func (d *decoder) learnAnnouncement(hasOldRole, keepsTerm bool) {
	// Of two names for an election, only one raises the term. A guess without a term is too weak to take that from the other.
	isWeak := d.l.event.Certainty == names.Likely && !d.l.hasTerm()
	raisesTerm := !keepsTerm && !isWeak
	for _, other := range d.uses {
		if other.announces != spec.Unknown && raisesTerm {
			other.announces = spec.Holds
		}
	}
	d.use.announces = spec.Is(hasOldRole || keepsTerm)
	d.reopenOwnVote()
}

// hasElectionLines reports whether one of several events raises terms, so that no announcement stands for an election.
func (d *decoder) hasElectionLines() bool {
	for _, u := range d.uses {
		if u.announces == spec.Fails {
			return d.timeoutNames() > 1
		}
	}
	return false
}

// timeoutNames returns how many events have begun an election.
func (d *decoder) timeoutNames() (n int) {
	for _, u := range d.uses {
		if u.announces != spec.Unknown {
			n++
		}
	}
	return n
}

// noteRaisedTerm takes the state of a Timeout that is about to be read as an election.
func (d *decoder) noteRaisedTerm(c spec.State) {
	s, h, term := d.s, &d.use.habit, c.CurrentTerm
	if !s.hasTerm {
		d.noteUnsureTerm(c)
		return
	}
	if term > d.shared().highestTerm && h.lastBegun != 0 && d.use.surelyRaisesTerm() {
		s.timeouts.raised = term
	}
	followsOwnTimeout := s.stood == s.term && !s.hasAskedIn(s.term) // that may have been the line of its pre-vote
	beginsNextTerm := term == h.lastBegun+1 && term > d.shared().highestTerm
	if beginsNextTerm && !followsOwnTimeout && d.use.announces == spec.Fails {
		h.unsureTerm, d.c.first.showsEffect = 0, d.c.first.title != ""
	}
}

// noteUnsureTerm takes the state of a Timeout on the first line of its server. Above term 1, even a candidate may be one that tries again.
func (d *decoder) noteUnsureTerm(c spec.State) {
	s, h := d.s, &d.use.habit
	isCandidate := c.Role == spec.Candidate || c.VotedFor == s.id
	if !isCandidate {
		s.timeouts.unsureTerm = c.CurrentTerm
	}
	if h.lastBegun == 0 && (!isCandidate || c.CurrentTerm > 1) {
		h.unsureTerm = c.CurrentTerm
	}
}

// confirmHabit notes that the first Timeout of an event was an election, if its term has had a request.
func (d *decoder) confirmHabit(u *use) {
	if slices.ContainsFunc(d.c.servers, func(s *server) bool { return s.hasAskedIn(u.habit.unsureTerm) }) {
		u.habit.unsureTerm = 0
	}
}

// mayNotHaveCampaigned reports whether only a Timeout on its first line says that s has campaigned in a term, and that may have kept the term.
func (d *decoder) mayNotHaveCampaigned(s *server, term uint64) bool {
	if d.c.WholeRun || s.timeouts.unsureTerm != term || s.hasAskedIn(term) {
		return false
	}
	u := d.useOf(s.stoodBy)
	d.confirmHabit(u)
	mayBeOldVote := d.l.event.Step == names.Restart // it may have been cast before the excerpt
	return u.announces != spec.Fails || u.habit.unsureTerm == term && (d.c.hasPreVotes || mayBeOldVote)
}

// wasCandidate reports whether the first Timeout of an excerpt, with the state c, is of a term in which others have answered its server.
func (d *decoder) wasCandidate(c spec.State) bool {
	s, term := d.s, c.CurrentTerm
	isFirst := d.use.habit.lastBegun == 0 && d.knowsOrder() && (!s.hasTerm || s.term == term)
	wasAnswered := term != 0 && max(s.askedOthers, s.backed) == term
	return isFirst && wasAnswered && d.mayBeginPreVote(c) && c.VotedFor != s.id
}
