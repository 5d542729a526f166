package plain

import (
	"slices"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// A cluster starts in term 0 or 1. So a first Timeout that shows term 1 may have raised the term, or not yet. This file decides that by
// the messages after it.

// learnFirstTimeout takes the term of a request for a vote. A cluster may start in term 1, so if a candidate of that term asks
// first in term 2, its Timeout has shown the term before the step.
func (d *decoder) learnFirstTimeout(term uint64) {
	if s := d.s; d.l.namesAction() && s.stood == 1 && term == 2 && !d.c.hasSent(spec.RequestVoteRequest) {
		d.useOf(s.stoodBy).announces = spec.Holds
	}
}

// confirmFirstTimeout notes that a Timeout has led to term 1, if the line shows an election in that term.
func (d *decoder) confirmFirstTimeout() {
	step := d.l.event.Step
	if (step == names.RequestVote || step == names.BecomeLeader) && !d.l.pre && d.messageTerm() == 1 {
		d.c.timeoutOfTerm1 = ""
	}
}

// learnFromFirstArrival is [decoder.learnFirstTimeout] for a log without sends. Its first message comes from such an asker, or
// reaches a server that has started in term 1, which no Timeout can then have led to.
func (d *decoder) learnFromFirstArrival(asker *server) {
	l, timeout := d.l, ""
	isInFirstTerm := l.number[names.OwnTerm] == 1
	switch {
	case !d.c.WholeRun && !isInFirstTerm: // no term is early, and the line of a further Timeout may be missing
	case asker != nil && asker.vote == asker.id: // its Timeout has shown its effect
	case l.has(names.Role): // a role would have shown the habit at the Timeout
	case asker != nil && (asker.stood == 1 || isInFirstTerm):
		timeout = asker.stoodBy
	case d.isAction() && isInFirstTerm && !d.s.hasTerm && l.number[names.MessageTerm] > 1:
		timeout = d.c.timeoutOfTerm1
	}
	if timeout == "" || slices.ContainsFunc(d.c.servers, func(s *server) bool { return s.heard != 0 }) {
		return
	}
	d.useOf(timeout).announces = spec.Holds
	for _, s := range d.c.servers {
		s.timedOut = s.timedOut || s.role == spec.Candidate
	}
}
