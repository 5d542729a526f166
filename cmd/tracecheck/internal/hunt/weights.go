package hunt

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/script"
	"github.com/tracecheck/tracecheck/spec"
)

// This file prepares the steps of a replay for [script.Shrink]. From the messages alone, it guesses how much each step has changed
// its server, and which earlier steps it could not have done without. A wrong guess only costs a replay, since every shorter script is
// played before it counts.

// past is what a story has shown of one server so far. It names steps by their ids.
type past struct {
	role
	logSince int             // the last step that has changed its log, or has restarted it
	seen     map[string]bool // by [toldStep.gist]
}

// role is what a server forgets when it gets a new term, or becomes the leader.
type role struct {
	term    uint64
	leads   bool
	since   int         // the step in which it began
	logEnd  int64       // how far a leader's requests have reached
	replies []*toldStep // those that it may count: of each sender and kind the last, or the acknowledgement that reaches furthest
}

// weighSteps fills in [script.Step.Weight] and [script.Step.Needs].
func (r *run) weighSteps(cited citations) {
	pasts := map[string]*past{}
	for _, name := range r.names {
		pasts[name] = &past{seen: map[string]bool{}}
	}
	for i := range r.story {
		told := &r.story[i]
		if p := pasts[told.server]; p != nil { // a heal has no server
			p.weigh(&r.steps[told.id-1], told, told.row(i+1, cited).IsCited)
		}
	}
}

// weigh takes the next step of the server.
func (p *past) weigh(step *script.Step, told *toldStep, isCited bool) {
	gist := told.gist()
	repeats := p.seen[gist]
	p.seen[gist] = true
	if told.got != nil {
		p.hear(told)
	}

	step.Needs = []int{step.Message.Cause, p.since}
	if isCited || !told.gets(ask, preAsk) { // a voter agrees all the more with a shorter log
		step.Needs = append(step.Needs, p.logSince)
	}
	if isCited || told.commits() {
		step.Needs = append(step.Needs, p.counted(ack, heartbeatAck)...)
	}
	logEnd := p.logEnd
	for _, m := range told.sent {
		step.Needs = append(step.Needs, p.say(m, step.ID)...)
	}

	takesEntries := told.bringsEntries() && !repeats
	if takesEntries || p.logEnd > logEnd || told.isFault || asksForChange(*step, told) {
		p.logSince = step.ID
	}
	switch {
	case isCited:
		step.Weight = script.Cited
	case p.logSince == step.ID, told.commits():
		step.Weight = script.Changes
	case !repeats:
		step.Weight = script.Talks
	}
}

// hear takes a step in which the server gets a message.
func (p *past) hear(told *toldStep) {
	m := told.got
	if p.isNewTerm(m) {
		p.role = role{term: m.term, since: told.id}
	}
	if !m.is(vote, preVote, ack, heartbeatAck) || !m.agrees {
		return
	}
	last := slices.IndexFunc(p.replies, func(earlier *toldStep) bool { return earlier.gets(m.kind) && earlier.got.from == m.from })
	switch {
	case last < 0:
		p.replies = append(p.replies, told)
	case !m.is(ack), m.reach() > p.replies[last].got.reach():
		p.replies[last] = told
	}
}

// say takes a message that the server sends. If that shows a new role, it returns the steps with the replies that have earned it.
func (p *past) say(m *message, id int) (needs []int) {
	switch {
	case m.is(replicate) && !p.leads:
		needs, p.role = p.counted(vote), role{term: m.term, leads: true, since: id}
	case p.isNewTerm(m):
		needs, p.role = p.counted(preVote), role{term: m.term, since: id}
	}
	if m.is(replicate) {
		p.logEnd = max(p.logEnd, m.end())
	}
	return needs
}

func (r *role) isNewTerm(m *message) bool { return m.term > r.term && !m.is(preAsk, preVote) }

// counted returns the steps with the replies of some kinds that the server may count.
func (r *role) counted(kinds ...spec.MessageType) (ids []int) {
	for _, told := range r.replies {
		if told.gets(kinds...) {
			ids = append(ids, told.id)
		}
	}
	return ids
}

// asksForChange reports whether a step asks for a change that the server does not refuse. A cut of the power is one, since a later
// step will meet it.
func asksForChange(step script.Step, told *toldStep) bool {
	changes := []script.Verb{script.Write, script.CAS, script.SetVoters, script.Transfer, script.CutPower}
	return slices.Contains(changes, step.Do) && !told.refuses
}

func (s *toldStep) gets(kinds ...spec.MessageType) bool { return s.got != nil && s.got.is(kinds...) }

func (s *toldStep) bringsEntries() bool {
	hasEntries := s.gets(replicate) && s.got.entries > 0
	return (hasEntries || s.gets(snapshot)) && !s.refuses
}

// commits reports whether the server applies entries in a step, or confirms a write.
func (s *toldStep) commits() bool {
	return slices.ContainsFunc(s.effects, func(e *effect) bool { return len(e.numbers) > 0 })
}

// gist is what a server gets and does in a step, without the number of the step that has sent the message.
func (s *toldStep) gist() string {
	if s.got == nil {
		return fmt.Sprint(s.event, s.effects)
	}
	return fmt.Sprint(s.got.from, s.got.noun(), s.got.details(), s.effects)
}
