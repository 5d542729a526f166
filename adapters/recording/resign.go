package recording

import (
	"bytes"
	"fmt"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// Events with whole states and without messages are read as states (route.go). In a whole run, their Resign must still end a leadership.
// Its line may precede its step, so only a later append or commit as leader shows that it has not.

// followResign compares a state with a Resign on its line, or on an earlier one. Beside "term", that name is a mere label.
func (r *stateReader) followResign(rec *ingest.Record) {
	s, now := r.s, &r.a.After
	if r.paths[keyTerm] != "currentTerm" || !r.g.WholeRun {
		return
	}
	keepsLeading := r.role == spec.Leader && s.Role == spec.Leader && now.CurrentTerm == s.CurrentTerm
	switch name := r.g.NameOf(r.a.Server); {
	case !keepsLeading:
		s.hasResigned = false
	case r.hasOnlyLabel("Resign"):
		s.hasResigned = true
		why := "server " + name + " is still Leader after Resign; that step must change its role"
		conventions.AddExcuse(&r.g.Recording, conventions.Excuse{
			Doubt: conventions.Doubt{About: "Resign of " + name, Line: uint64(rec.Ref), Why: why},
			Step:  conventions.KeptLead, Server: uint16(r.a.Server), Term: now.CurrentTerm, Text: bytes.Clone(rec.Text()),
		})
	case s.hasResigned && (now.LastIndex > s.LastIndex || now.CommitIndex > s.CommitIndex):
		s.hasResigned = false
		conventions.Refute(&r.g.Recording, "Resign of "+name, "appends or commits as Leader of that term")
	}
}

// isMidStepDown reports whether a leader has only the new term of its step down yet. As a mere state, it would win that term. Its next
// state ends the doubt, since that has either another role or the win.
func (r *stateReader) isMidStepDown(line spec.Ref) bool {
	s, term := r.s, r.numbers[keyTerm]
	if s.isSteppingDown {
		s.isSteppingDown = false
		conventions.Settle(&r.g.Recording, r.aboutStepDown())
		return false
	}
	hasOnlyTerm := term > s.CurrentTerm && r.index(keyCommit) == s.CommitIndex
	staysLeader := r.role == spec.Leader && s.Role == spec.Leader
	s.isSteppingDown = staysLeader && hasOnlyTerm && r.g.WholeRun && r.namesStepDown() && r.line.wrapper != "after"
	if s.isSteppingDown {
		r.raise(r.aboutStepDown(), line, fmt.Sprintf("%s is still Leader in term %d, which it has not won; if this state is from the middle of its %s, write it after",
			r.g.NameOf(r.a.Server), term, r.onlyLabel()))
	}
	return s.isSteppingDown
}

func (r *stateReader) aboutStepDown() string { return "step down of " + r.g.NameOf(r.a.Server) }

// followRoles takes the actions that depend on a role which no state shows any more, or none at all.
func (r *stateReader) followRoles(rec *ingest.Record) {
	s, resigns := r.s, r.hasOnlyLabel("Resign")
	endsCampaign := s.Role == spec.Candidate // a program may have one name for every step down
	if resigns && r.g.hasMessages && s.hasNoLeadership && r.role != spec.Leader && !endsCampaign {
		r.raise("Resign of a follower", rec.Ref, r.g.NameOf(r.a.Server)+" resigns, although it does not lead")
	}
	startsEmpty := s.Has == 0 && r.a.After.LastIndex == 0
	switch {
	case r.role == spec.Leader:
		s.hasNoLeadership = false
	case resigns, startsEmpty, r.a.Kind == spec.Timeout, r.a.Kind == spec.Restart: // until then, the line of its Resign may be late
		s.hasNoLeadership = true
	}
	change := suffrages[r.onlyLabel()]
	r.g.hasObservers = r.g.hasObservers || change != 0
	hidesOwnVoters := r.g.hasConfigs && r.a.After.Config == 0 // the machine would change those of the whole group
	if r.namesAction() && (!hidesOwnVoters || change == spec.BecomesVoter) {
		r.a.Suffrage = change
	}
}

var suffrages = map[string]spec.Suffrage{"BecomeObserver": spec.BecomesObserver, "BecomeVoter": spec.BecomesVoter}
