package plain

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// A Timeout that keeps its term, where others have raised theirs, is a fault or begins a pre-vote. This file leaves that to later lines.
// It was a fault if its server then campaigns in the kept term. Otherwise the trace passes once some line shows that it has pre-votes.

// preVotes names the doubt whether an announced election may fail to begin.
const preVotes = "pre-votes"

// notePreVote looks for a pre-vote on the current line.
func (d *decoder) notePreVote() {
	l := d.l
	begins := l.event.Step == names.BecomePreCandidate || l.event.Step == names.Timeout && l.pre
	if begins {
		d.c.marksPreVotes = true
	}
	if begins || l.pre || l.role == spec.PreCandidate {
		d.learnPreVotes()
	}
}

// notePreVoteMessage looks for a pre-vote that no Timeout has begun, although its start must lie within the log.
func (d *decoder) notePreVoteMessage(x *exchange) {
	s := x.peer
	if x.asks {
		s = d.s
	}
	if x.request != spec.PreVoteRequest || s == nil || s.timedOut || s.timeouts.keptTerm != 0 {
		return
	}
	if x.result == spec.Holds {
		s.timeouts.preVoted = max(s.term, d.s.term) // no voter of a later term grants it, and another clock may put that term later
	}
	elected := s.timeouts.began
	switch {
	case !x.asks && !d.knowsOrder(): // another clock may put the Timeout later
	case d.l.event.Response && x.result != spec.Holds: // a refusal has the term of the voter
	case d.c.WholeRun && d.messageTerm() > 1: // only a new cluster begins an election without a timer
		d.c.marksPreVotes = true
	case elected == 0, max(s.led, s.offer.Term, s.timeouts.raised) != elected: // that Timeout may itself have begun the pre-vote
	case x.asks && !x.answer, d.messageTerm() == elected+1: // otherwise it may be from before the election
		d.c.marksPreVotes = true
	}
}

// learnPreVotes notes that a server can stay in its term after a Timeout.
func (d *decoder) learnPreVotes() {
	d.c.hasPreVotes = true
	conventions.Settle(&d.c.Recording, preVotes)
}

// mayBreakHabit reports whether a Timeout with the state c may begin a pre-vote, although its event raises terms. A program may log both
// under one name.
func (d *decoder) mayBreakHabit(c spec.State) bool {
	s, lastBegun := d.s, d.use.habit.lastBegun
	switch {
	case !d.keepsTerm(c), d.use.announces != spec.Fails, !d.l.namesAction():
		return false
	case c.Role == spec.Follower && !d.c.marksPreVotes && !d.l.isAfterStep: // the line itself denies an election
		return true
	case c.Role >= spec.Candidate, s.role == spec.Leader, d.c.marksPreVotes:
		return false
	case d.mayTimeoutBeginPreVotes():
		return true
	case c.VotedFor == s.id:
		return false
	case d.c.WholeRun: // a new cluster may skip the pre-vote of its first election
		return lastBegun == 1 && s.term == 1 && s.stood == 0 && d.c.elected
	case s.timeouts.unsureTerm == s.term && s.term < lastBegun && !s.hasAskedIn(s.term): // it lags, and its first line may have kept that term too
		return true
	}
	return s.role <= spec.Follower && cmp.Or(s.vote, c.VotedFor, s.id) != s.id // it has voted for another
}

// changesNothing reports whether a Timeout leaves the whole state of a follower as it was, although its event raises terms. It is then no step.
func (d *decoder) changesNothing(t timeoutLine) bool {
	staysFollower := t.Role == spec.Follower && (d.s.role == spec.Follower || d.c.WholeRun && !d.s.hasTerm)
	return d.isRecorded() && staysFollower && t.keepsTerm && d.use.announces == spec.Fails
}

// testKeptTerm takes a Timeout that is about to be read as an announcement.
func (d *decoder) testKeptTerm(t timeoutLine) {
	s := d.s
	breaksHabit := t.breaksHabit && d.use.announces == spec.Fails                     // otherwise it has corrected the habit
	endsPreVote := s.timeouts.preVoted == s.term && s.term != 0 && !d.c.hasKeptTerm() // then it should begin the election
	showsPreVote := d.mayTimeoutBeginPreVotes() && !endsPreVote || t.hasOldRole && !d.c.WholeRun
	if breaksHabit && !showsPreVote && !d.changesNothing(t) && t.Role != spec.PreCandidate && !d.repeatsOtherEvent(t) {
		d.raise(preVotes, fmt.Sprintf(`the Timeout of %s keeps term %d, and earlier ones have raised theirs; if it only begins a pre-vote, add "preVote":true to it`,
			d.c.NameOf(s.id), t.CurrentTerm))
	}
	isVoter := s.isMereVoter() && s.campaigned < s.term
	if t.keepsTerm && isVoter && d.l.namesAction() {
		s.timeouts.afterVote = s.term
	}
	repeatsElection := t.keepsTerm && s.timeouts.began == t.CurrentTerm && d.l.namesAction()
	if (breaksHabit || repeatsElection) && d.timeoutNames() == 1 {
		s.timeouts.keptTerm = t.CurrentTerm
	}
}

// mayTimeoutBeginPreVotes reports whether the program has pre-votes, and may log them as Timeouts. A whole run would have shown that already.
func (d *decoder) mayTimeoutBeginPreVotes() bool {
	return d.c.hasPreVotes && (!d.c.WholeRun || d.c.hasKeptTerm())
}

func (c *cluster) hasKeptTerm() bool {
	return slices.ContainsFunc(c.servers, func(s *server) bool { return s.timeouts.keptTerm != 0 })
}

// hasKept reports whether s is still in a term that its Timeout has kept.
func (s *server) hasKept(term uint64) bool {
	return term != 0 && s.term == term && s.timeouts.keptTerm == term
}

// hasKeptAsVoter reports whether s has also had no election in that term.
func (s *server) hasKeptAsVoter() bool { return s.hasKept(s.term) && s.stood < s.term }

// campaignsAfterTimeout reports whether a campaign of s in a term, which the line shows, has followed a Timeout in that term.
func (d *decoder) campaignsAfterTimeout(s *server, term uint64) bool {
	acts := s == d.s && (d.showsOwnWin() || d.asksForVote())
	hasAsked := s != d.s && (d.termIsSure() || d.l.result == spec.Holds)
	switch {
	case term != s.term:
		return false
	case s.hasKeptAsVoter():
		return s == d.s || hasAsked
	case s.hasTimedOutAsVoter():
		becomesCandidate := s == d.s && d.l.event.Step == names.Timeout && (s.role == spec.Follower || s.role == spec.PreCandidate)
		return acts || becomesCandidate || hasAsked && d.showsWholeTerm(s)
	}
	return s.hasKept(term) && acts // a message that arrives may be of its earlier election
}

// hasAskedByEarlyClock reports whether another file has shown the request of a voter, which no earlier line of its own accounts for.
func (d *decoder) hasAskedByEarlyClock() bool {
	s := d.s
	hasAsked := !d.knowsOrder() && s.askedOthers == s.term && s.provenElsewhere < s.term
	return hasAsked && s.isMereVoter() && d.showsWholeTerm(s) && d.l.namesAction()
}

// isMereVoter reports whether s has voted for another in its term, and had no election in it.
func (s *server) isMereVoter() bool { return cmp.Or(s.vote, s.id) != s.id && s.stood < s.term }

// showsWholeTerm reports whether an election of s in its term would have had a line.
func (d *decoder) showsWholeTerm(s *server) bool {
	return d.c.WholeRun || d.c.Complete && s.entered == s.term
}

func (s *server) hasTimedOutAsVoter() bool { return s.term != 0 && s.timeouts.afterVote == s.term }

// explainKeptTerm takes a line in the term of its server's Timeout for a sign of pre-votes. But a candidate that goes on in that term may as
// well have failed to raise it.
func (d *decoder) explainKeptTerm() {
	s := d.s
	asksUnderLeader := s.followed == s.term && s.term != 0 && d.termIsSure() // its own term may be from before the election
	goesOn := (s.timeouts.retries || asksUnderLeader) && d.messageTerm() == s.term && (d.showsOwnWin() || d.asksForVote())
	if d.c.hasPreVotes || !goesOn {
		d.learnPreVotes()
		return
	}
	d.raise(preVotes, fmt.Sprintf(`%s still campaigns in term %d after a Timeout in that term; if that has only begun a pre-vote, add "preVote":true to it`,
		d.c.NameOf(s.id), s.term))
}

// testVoteAfterTimeout doubts a vote of the current server for a rival, if only a pre-vote excuses it and no line has shown one.
// If requests have lines, a campaign would have them too. A Timeout in term 1 may have announced nothing.
func (d *decoder) testVoteAfterTimeout() {
	s := d.s
	mayHaveAnnouncedNothing := s.timeouts.mayHaveBegun || s.term == 2 && d.c.first.title != ""
	isExcused := d.c.hasPreVotes || d.c.hasSent(spec.RequestVoteRequest) || mayHaveAnnouncedNothing
	if s.unproven == s.term && s.term != 0 && !isExcused && d.mayVoteAtOnce() {
		d.raise(preVotes, fmt.Sprintf("%s votes for %s in term %d, after a Timeout in the term before; that is legal only if it has not voted for itself, "+
			"as after a lost pre-vote; log BecomeCandidate with the new term", d.c.NameOf(s.id), d.c.NameOf(s.vote), s.term))
	}
}
