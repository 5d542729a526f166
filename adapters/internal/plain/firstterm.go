package plain

import (
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// A cluster starts in term 0 or 1. So a first Timeout that shows term 1 may have raised the term, or not yet. Until term 1 is seen to have
// an election, a line of that event with a new term is read both ways: as an election, and as the announcement of the next.

// firstTimeout is what such a line has shown. It is zero if there is none, and once the question is decided.
type firstTimeout struct {
	title       string
	showsEffect bool // a role or an earlier term suggests that it has raised the term
	deniesVote  bool // we have concluded from it that Timeout casts no vote
}

// noteFirstTimeout takes the state of a Timeout that is about to be read as an election.
func (d *decoder) noteFirstTimeout(c spec.State) {
	if c.CurrentTerm != 1 || c.VotedFor == d.s.id || d.shared().campaigns || !d.l.isStated() && !d.c.WholeRun {
		return
	}
	if d.isAction() && c.Role == spec.Candidate { // a cluster starts with followers
		d.use.showsAfter |= spec.HasRole
	}
	d.c.first = firstTimeout{title: d.l.title, showsEffect: d.s.hasTerm || c.Role == spec.Candidate, deniesVote: has(&c, spec.HasVote) && d.isOwnVoteOpen()}
}

// isTimeoutOpen reports whether the current Timeout may show that its event comes before the new term, or after it.
func (d *decoder) isTimeoutOpen() bool {
	return d.c.first.title == d.l.title && (!d.c.first.showsEffect || d.use.announces == spec.Holds)
}

// confirmFirstTimeout decides the question, if the line shows an election in term 1, or announces one.
func (d *decoder) confirmFirstTimeout() {
	first := d.c.first
	if first.title == d.l.title && !d.c.WholeRun && d.l.isZero(names.OwnTerm) && d.use.announces == spec.Holds { // no election leads to term 0
		d.c.first = firstTimeout{}
		return
	}
	if first.title == "" {
		return
	}
	winsShownTerm := d.isAction() && d.isRecorded() && d.showsOwnWin() && d.s.timeouts.began == d.l.recordedTerm() && d.useOf(first.title).announces != spec.Holds
	if !winsShownTerm && !d.showsElectionInTerm1() {
		return
	}
	switch u := d.useOf(first.title); {
	case u.announces != spec.Holds || d.timeoutNames() > 1:
	case d.c.WholeRun, d.c.hasKeptTerm():
		d.doubtFirstTimeout("term 1 has an election")
	default: // the line of a later Timeout is missing
		u.announces = spec.Fails
	}
	d.c.first = firstTimeout{}
	d.dropAnnouncements()
}

// showsElectionInTerm1 reports whether the line shows that a Timeout of term 1 has led to a request or a win in that term.
func (d *decoder) showsElectionInTerm1() bool {
	l, e := d.l, &d.l.event
	asker := d.s
	if k := l.first(names.Candidate, names.Leader, names.From); k != names.NoKey && !e.Response {
		asker = d.named(k)
	}
	switch {
	case l.pre || d.messageTerm() != 1, !d.c.WholeRun && asker.firstStood != 1: // an excerpt may begin under an earlier leader
		return false
	case l.role == spec.Leader, e.Step == names.BecomeLeader, e.Step == names.ClientRequest,
		e.Receives && d.isAction() && l.number[names.OwnTerm] == 1 && d.named(names.Vote).id != spec.Nil: // a cluster starts without votes
		return true
	case e.Step == names.UpdateTerm, e.Receives && l.result == spec.Unknown, // its own term may be from before the message
		e.Receives && !e.Response && d.c.WholeRun && asker.firstStood > 1: // whose sender has not campaigned in term 1
		return d.termIsSure()
	}
	return e.IsMessage() && !(e.Response && l.result == spec.Fails) // that may refuse a pre-vote
}

// testOneHabit doubts a Timeout with the state c that raises the term itself, although an earlier one was taken for an announcement.
func (d *decoder) testOneHabit(c spec.State) {
	raisesTerm := c.CurrentTerm > d.shared().highestTerm && d.c.announcersOf(c.CurrentTerm) == 0
	if raisesTerm && d.use.announces == spec.Holds && d.isAction() && d.knowsOrder() && !d.c.hasPreVotes {
		d.doubtFirstTimeout("this line begins a term")
	}
}

func (d *decoder) doubtFirstTimeout(sign string) {
	d.raise("first term", fmt.Sprintf("%s, so %s shows the new term; then an earlier one has kept its term, or has no line", sign, d.c.first.title))
}

// forgetFirstElection takes a sign that Timeout comes before the new term. Nobody has then campaigned in term 1 of a whole run.
func (d *decoder) forgetFirstElection() {
	for _, s := range d.c.servers {
		if s.firstStood == 1 && d.c.WholeRun {
			s.firstStood = 0
		}
	}
}

// reopenOwnVote takes back what the first Timeout has said about a candidate's vote, if it turns out to have been no election.
func (d *decoder) reopenOwnVote() {
	first := &d.c.first
	if !first.deniesVote || d.useOf(first.title).announces != spec.Holds {
		return
	}
	first.deniesVote = false
	d.c.Adopt(conventions.LeavingOpen(d.c.Conventions, conventions.SelfVote))
	for _, s := range d.c.servers {
		s.campaigned = 0
	}
}
