package recording

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// Events with whole states and without messages are read as states (route.go). In a whole run, their Resign and BecomeLeader must still change
// the role. The line of either may precede its step, so only the server's next step shows that it has not.

// endingAction has the action that ends each role within its term.
var endingAction = [...]string{spec.Candidate: "BecomeLeader", spec.Leader: "Resign"}

// ownSteps are the actions whose lines cannot stand within those two.
var ownSteps = []string{"ClientRequest", "AdvanceCommitIndex", "HandleRequestVoteResponse", "HandleAppendEntriesResponse"}

// followEffect compares a state with the action on its line, or on an earlier one. Beside "term", the name of an action is a mere label.
func (r *stateReader) followEffect(rec *ingest.Record) {
	if r.paths[keyTerm] != "currentTerm" || !r.g.WholeRun {
		return
	}
	s, action, term := r.s, endingAction[r.role], r.numbers[keyTerm]
	hasLabel := func(label string) bool { return slices.Contains(r.labels[:], label) }
	switch name := r.g.NameOf(r.a.Server); {
	case action != "" && hasLabel(action):
		s.owesRole = true
		why := fmt.Sprintf("server %s is still %s after %s; that step must change its role", name, r.role, action)
		conventions.AddExcuse(&r.g.Recording, conventions.Excuse{
			Doubt: conventions.Doubt{About: "role of " + name, Line: uint64(rec.Ref), Why: why},
			Step:  conventions.UnchangedRole, Server: uint16(r.a.Server), Term: term, Text: bytes.Clone(rec.Text()),
		})
	case r.role != s.Role, term != s.CurrentTerm:
		s.owesRole = false
	case s.owesRole && slices.ContainsFunc(ownSteps, hasLabel):
		s.owesRole = false
		conventions.Refute(&r.g.Recording, "role of "+name, "takes its next step in that role")
	}
}
