package plain

import (
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// A leader may go on with its term in its first step after a restart, as openraft's does. The machine checks that it has kept its entries.

// resumption is how far a server has got towards that step.
type resumption struct {
	ledUntilStop bool // its process has ended or begun, and it has led its term until then
	mayResume    bool // that process has begun
}

// followResumption takes each line of a server, before which that has had a role.
func (d *decoder) followResumption(was spec.Role) {
	step, r := d.l.event.Step, &d.s.resumption
	r.ledUntilStop = (was == spec.Leader || r.ledUntilStop) && step.Topic() == names.OfProcess
	r.mayResume = r.ledUntilStop && step != names.Stop
}

// resumeTerm adds that step, if a whole state or an Observe shows it. Any other action may be the fault of a server that no longer leads.
func (d *decoder) resumeTerm() {
	l, s := d.l, d.s
	if !s.resumption.mayResume || s.role != spec.Follower || l.recordedTerm() != s.term {
		return
	}
	showsLeader := l.role == spec.Leader && l.event.Step.Topic() != names.OfProcess
	switch {
	case d.showsOwnWin() && (d.isAction() || d.isRecorded()): // raft.tla forbids a second win
		d.raise("resumed term", fmt.Sprintf(`%s wins term %d again after a restart; if it only resumes that term, log Observe with "role":"Leader"`, d.c.NameOf(s.id), s.term))
	case l.event.Step == names.BecomeLeader, !showsLeader:
		return
	case !d.isRecorded() && (l.event.Step != names.Observe || !d.isAction()):
		return
	}
	c := spec.State{Has: spec.HasTerm | spec.HasRole, CurrentTerm: s.term, Role: spec.Leader}
	if d.isRecorded() && !s.recorded.isOutdated {
		c.Has, c.LastIndex, c.LastTerm = c.Has|logEnd, s.end, s.endTerm
	}
	d.record(spec.Observe, c)
}
