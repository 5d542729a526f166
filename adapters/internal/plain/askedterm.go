package plain

import (
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// A vote message may have a higher term than the servers at both of its ends have shown. We read such lines as preceding their steps, but
// an unmarked pre-vote looks the same. If one of those servers then stays in its old term, nothing tells the two kinds of messages apart
// any more. So this file makes the rest of the run only likely.

// askedTerms is what such messages have left open.
type askedTerms struct {
	of        map[spec.ID]uint64 // the term that each server should show next
	reading   conventions.Guess  // that they are no pre-votes
	isInDoubt bool
}

// followAskedTerm takes each line before its steps are made.
func (d *decoder) followAskedTerm() {
	l, asked, e := d.l, &d.c.asked, d.l.event
	own, showsOwn := l.number[names.OwnTerm], l.has(names.OwnTerm)
	if !showsOwn && d.isRecorded() { // a whole state may call it "term"
		own, showsOwn = l.recordedTerm(), true
	}
	if len(asked.of) > 0 && showsOwn {
		mayHaveLostTerm := e.Step.Topic() == names.OfProcess // another rule judges that
		if own >= asked.of[d.s.id] || mayHaveLostTerm {
			delete(asked.of, d.s.id)
		} else if !l.stepsDown() { // that line may stand within the handler
			asked.isInDoubt = true
		}
	}
	isBehindMessage := showsOwn && own < l.number[names.MessageTerm]
	isUnmarkedVote := e.Step == names.RequestVote && !l.pre && d.isAction()
	if isUnmarkedVote && isBehindMessage && !asked.isInDoubt {
		d.noteAskedTerm(l.number[names.MessageTerm])
	}
	if asked.isInDoubt {
		d.guess(asked.reading)
	}
}

// noteAskedTerm takes such a message.
func (d *decoder) noteAskedTerm(term uint64) {
	l, s, asked := d.l, d.s, &d.c.asked
	asker := d.named(l.first(names.Candidate, names.From))
	getsVote := l.event.Response && l.event.Receives && l.result == spec.Holds
	switch {
	case d.heads.signs.hasMarks: // a program that marks some pre-votes marks all
		return
	case d.asksForVote() || getsVote: // even before that step, a candidate is in its term
		hasRaisedTerm := s.timeouts.mayHaveBegun && d.c.first.showsEffect
		asked.isInDoubt = s.hasAnnounced(term) && !hasRaisedTerm || s.timeouts.askedAbout == term
	case l.result != spec.Holds: // a server that has a leader may refuse or ignore the request, and keep its term
		return
	case l.event.Response, asker.id == spec.Nil, asker.term >= term && asked.of[asker.id] != term:
		return
	case d.knowsOrder() || asker.hasAnnounced(term):
		asked.await(term, asker, s)
	default: // another clock may put the Timeout of the asker later
		asked.await(term, s)
	}
	asked.reading = d.eventAsRead()
	asked.reading.Text = `each vote message without "preVote":true is of an election`
}

func (a *askedTerms) await(term uint64, servers ...*server) {
	if a.of == nil {
		a.of = map[spec.ID]uint64{}
	}
	for _, s := range servers {
		a.of[s.id] = term
	}
}
