package plain

import (
	"cmp"
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// UpdateTerm names the sender of a later term, and not its message. The machine would assume that message, so this file looks for its sender's lines.

// testNewTerm doubts an UpdateTerm that only a message without a line explains.
func (d *decoder) testNewTerm() {
	s, sender := d.s, d.peer(names.From)
	showsSends := d.c.hasSent(spec.RequestVoteRequest)
	switch {
	case sender == nil || !showsSends && !d.l.isAfterStep:
	case showsSends && sender == s && s.stood < s.term:
		d.raise("own term", fmt.Sprintf("%s takes term %d from a message of its own", d.c.NameOf(s.id), s.term))
	case showsSends && sender.hasTerm && max(sender.term, sender.heard) < s.term && !sender.hasAnnounced(s.term):
		if !d.c.Counted {
			sender.quotedTerm = max(sender.quotedTerm, s.term)
		}
		d.raise(unsentTerm(sender), fmt.Sprintf("%s takes term %d from %s, whose lines have not reached that term", d.c.NameOf(s.id), s.term, d.c.NameOf(sender.id)))
	case showsSends && d.c.Counted && sender.hasJustTimedOutIn(s.term): // its next line may be that send
		sender.quotedTerm = s.term
		d.raise(unsentTerm(sender), fmt.Sprintf("%s takes term %d from %s, which has sent nothing since its Timeout", d.c.NameOf(s.id), s.term, d.c.NameOf(sender.id)))
	case cmp.Or(s.vote, sender.id) != sender.id:
		d.raise("kept vote", keptVote(d.c.NameOf(s.id), s.term, d.c.NameOf(s.vote)))
	}
}

// hasJustTimedOutIn reports whether the last line of s has made it a candidate of a term.
func (s *server) hasJustTimedOutIn(term uint64) bool {
	return s.hasJustEntered && s.role == spec.Candidate && s.term == term
}

// settleQuotedTerm ends that doubt at a line of the sender that reaches the term, if its lines may be late. That line may precede its step.
func (d *decoder) settleQuotedTerm() {
	s := d.s
	if s.quotedTerm == 0 {
		return
	}
	reached := max(s.term, d.l.number[names.OwnTerm])
	switch {
	case d.l.pre: // its term has not begun
	case d.l.event.Step == names.Timeout && d.use.announces != spec.Fails:
		reached = max(reached, d.termOnLine()) + 1
	default:
		reached = max(reached, d.termOnLine(), d.l.number[names.MessageTerm])
	}
	if s.quotedTerm <= reached {
		s.quotedTerm = 0
		conventions.Settle(&d.c.Recording, unsentTerm(s))
	}
}

func unsentTerm(sender *server) string { return fmt.Sprint("unsent term of ", sender.id) }

func keptVote(voter string, term uint64, candidate string) string {
	return fmt.Sprintf("%s enters term %d with a vote for %s; UpdateTerm leaves no vote", voter, term, candidate)
}
