package plain

import (
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// Only a leader takes the step Resign. But a program may change the role in one place, and log the end of its leadership in another.

// requireLeader lets only a leader take the step a, if that is a Resign. One that has stepped down on another line may log it later.
func (d *decoder) requireLeader(a *spec.Action) {
	s := d.s
	if !d.c.WholeRun || !d.l.event.Resigns {
		return
	}
	isOverdue := s.led < s.owesResignIn && s.owesResignIn < s.term // it has left the term of its successor too
	if s.owesResignIn == 0 || isOverdue {
		setRole(&a.Before, spec.Leader)
	}
	s.owesResignIn, s.resignedIn = 0, s.led
}

// noteStepDown takes a line that may have ended the leadership of its server, which has had some role before it.
func (d *decoder) noteStepDown(was spec.Role) {
	s, e := d.s, &d.l.event
	if was != spec.Leader || e.Resigns {
		return
	}
	stepsDown := s.role < spec.Candidate && e.Step.Topic() != names.OfProcess
	leavesResign := s.term == s.led || e.Step == names.BecomeFollower // UpdateTerm and the handlers do all of that step themselves
	mayOwe := stepsDown && leavesResign || s.hasStopped               // a graceful stop may announce itself first
	if mayOwe {
		s.owesResignIn = max(s.term, 1) // no line need have shown its term
	}
}
