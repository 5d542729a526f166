package recording

import (
	"bytes"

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
