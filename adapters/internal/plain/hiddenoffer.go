package plain

import (
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// In a file for each server, a vote may be read before the election that its candidate has announced (members.go). If no line shows the
// request, the machine cannot compare their logs. This file compares them: first with the candidate's last line, then with its line in that term.

// earlyVote is such a vote, whose voter had a newer log than the last line of the candidate.
type earlyVote struct {
	term uint64
	last spec.Entry // of the voter
}

// testHiddenOffer doubts a vote for the candidate s, if its log is behind the voter's. During a pre-vote, it may still take entries.
func (d *decoder) testHiddenOffer(s *server) {
	voter, term := d.s, s.term+1
	last := spec.Entry{Index: voter.end, Term: voter.endTerm}
	showsOnlyState := d.l.event.Step == names.RequestVote && d.l.result == spec.Unknown && d.named(names.Vote) == s
	showsOnlyGrant := d.l.grantsVote() && d.showsOnlyOwnLog() // without states, a no-op may have had no line
	isNew := voter.vote != s.id || voter.term < term
	votes := isNew && d.termOnLine() == term && (showsOnlyState || showsOnlyGrant)
	if !d.isAction() || !votes || !s.isBehind(last) {
		return
	}
	name, candidate := d.c.NameOf(voter.id), d.c.NameOf(s.id)
	d.raise(d.attempt(s), fmt.Sprintf("%s votes for %s in term %d, although the last line of %[2]s shows an older log than its own", name, candidate, term))
	if d.showsLogEnd() && d.keepsLog() && last.Term < term { // so the voter had that log when it voted
		s.earlyVote = earlyVote{term, last}
		d.addExcuse(offerOf(s), conventions.StaleVote,
			fmt.Sprintf("server %s granted its vote to %s in term %d; the candidate's log is less up to date than its own", name, candidate, term))
	}
}

// showsOnlyOwnLog reports whether the line of a vote shows the end of the voter's log, and not that of the candidate's.
func (d *decoder) showsOnlyOwnLog() bool {
	l := d.l
	if l.has(names.LastIndex) { // beside a role and a vote, a bare key belongs to the state
		return l.role != spec.UnknownRole && !l.event.HasDirection() && d.mayBeOwnEnd(spec.Message{LogIndex: d.position(names.LastIndex)})
	}
	return d.showsLogEnd() && !l.has(names.OfferedIndex)
}

// testShownOffer takes a state c that shows the end of the log. From its Timeout until it steps down, the log of a server can only grow.
func (d *decoder) testShownOffer(c spec.State) {
	if s := d.s; c.Role >= spec.Candidate && c.CurrentTerm == s.earlyVote.term && s.isBehind(s.earlyVote.last) {
		d.refute(offerOf(s), "still shows that log in the term of its election")
	}
}

// offerOf names the excuse of such a vote.
func offerOf(s *server) string { return fmt.Sprint("offer of ", s.id) }

// isBehind reports whether the log of s is known to be less up to date than one that ends with an entry.
func (s *server) isBehind(last spec.Entry) bool {
	if s.endTerm == 0 {
		return s.end == 0 && last.Term != 0
	}
	return s.endTerm < last.Term || s.endTerm == last.Term && s.end < last.Index
}
