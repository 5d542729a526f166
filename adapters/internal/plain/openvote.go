package plain

import (
	"cmp"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/spec"
)

// A handler that logs its state on entry shows its vote only on the next line of its server, and the candidate may win before that. One
// that logs at its end, and refuses, writes the same line. So until a line shows a vote in time, a win that needs such a handler is marked.

// openVote is the last line of a server, if that handles a request for a vote, and may precede the grant.
type openVote struct {
	isSet bool
	asker spec.ID // Nil if the line hides it

	hasSteppedDown bool // since then; on entry, that line still shows the old term
}

// followOpenVote takes each line once its steps are made. term and vote are those of its server before the line.
func (d *decoder) followOpenVote(term uint64, vote spec.ID) {
	l, s, e := d.l, d.s, d.l.event
	if d.c.showsVotesInTime || l.stepsDown() || e.Step == names.Persist { // a handler may log those before it votes
		s.openVote.hasSteppedDown = s.openVote.hasSteppedDown || l.stepsDown()
		return
	}
	last := s.openVote
	s.openVote = openVote{}
	if e.Step != names.RequestVote || l.pre || !d.isAction() {
		return
	}
	handles := e.Receives && !e.Response
	hasVoted := (s.vote != vote || s.term != term) && cmp.Or(s.vote, s.id) != s.id
	d.c.showsVotesInTime = hasVoted && (!handles || !last.isSet) // otherwise it may be the vote of the last handler
	isStale := l.has(names.MessageTerm) && l.number[names.MessageTerm] < s.term
	followsStep := l.isAfterStep() || l.recordedTerm() > term && !last.hasSteppedDown // a state on entry has the old term
	if handles && l.has(names.Vote) && l.result != spec.Fails && !isStale && !followsStep {
		s.openVote = openVote{isSet: true, asker: d.named(names.From).id}
	}
}

// markOpenVotes marks the win a, if open votes may complete its majority.
func (d *decoder) markOpenVotes(a *spec.Action) {
	config, term := d.c.ConfigOf(d.c.Voters), a.After.CurrentTerm
	if d.c.showsVotesInTime || config == nil {
		return
	}
	possible, isOpen := spec.SetOf(d.s.id), false
	for _, voter := range d.c.servers {
		mayHaveGranted := voter.mayHaveGranted(d.s, term)
		isOpen = isOpen || mayHaveGranted
		if mayHaveGranted || voter.term > term || voter.term == term && voter.vote == d.s.id { // only the machine knows the vote of an earlier term
			possible.Add(voter.id)
		}
	}
	if isOpen && config.Quorum(possible) {
		hidden.SetBasis(a, hidden.OpenVotes)
	}
}

// mayHaveGranted reports whether the open vote of s may be for a candidate in a term.
func (s *server) mayHaveGranted(candidate *server, term uint64) bool {
	isFree := s.term < term || s.term == term && s.vote == spec.Nil
	isAsked := s.openVote.isSet && cmp.Or(s.openVote.asker, candidate.id) == candidate.id
	return isAsked && isFree && !candidate.isBehind(spec.Entry{Index: s.end, Term: s.endTerm})
}
