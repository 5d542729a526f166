package hunt

import (
	"time"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/script"
)

// Every step that the hunt takes, such as a tick, a delivery or a restart, goes through [run.perform]. On the virtual clock it also
// records the step, so that the run can be saved as a script, replayed and shrunk.

// journal is what a run on the virtual clock has done.
type journal struct {
	steps       []script.Step
	linesAtStep []lineCounts  // where each began
	steppedAt   time.Duration // when the last one ended
	healedAt    int           // how many there were when the cluster was last healed
	narration
}

// perform does a step, on either clock, and reports whether it applied. m is the message of a delivery.
func (r *run) perform(step script.Step, m *message) bool {
	s := r.servers[step.Server]
	if r.isOver() || !r.applies(step, m) {
		return false
	}
	if r.virtual {
		step.ID, step.After = len(r.steps)+1, (r.elapsed - r.steppedAt).Microseconds()
		r.steps, r.linesAtStep = append(r.steps, step), append(r.linesAtStep, r.record.lineCounts())
	}
	if step.Do != script.Deliver {
		s.inputLine = r.record.trace.lines
	}
	s.beginStep(step, m, s.life.wake <= r.elapsed)
	switch sent := r.count; step.Do {
	case script.Tick:
		if r.tick(s.life, 0); r.count > sent {
			r.steps[step.ID-1].Do = script.TimeOut // so it still has its effect without the ticks before it
		}
	case script.TimeOut:
		r.timeOut(s.life)
	case script.Deliver:
		r.arrive(m)
	case script.Read, script.Write, script.CAS:
		for nth := 0; nth < step.Calls() && !r.stopped; nth++ {
			r.invoke(step.Call(nth))
		}
	case script.Transfer, script.SetVoters:
		r.command(step)
	case script.Restart:
		r.note("kill and restart %s", s.name)
		r.revive(s, step.Seed, step.Cut)
	case script.CutPower:
		s.life.nextSeed = step.Seed
		s.life.Disk().Arm(step.Cut)
	}
	if r.steppedAt = r.elapsed; r.virtual {
		r.steps[step.ID-1].At = r.elapsed.Microseconds()
	}
	return true
}

// applies reports whether a step is possible now. In a shrunk script, for example, its message may never have been sent.
func (r *run) applies(step script.Step, m *message) bool {
	l := r.servers[step.Server].life
	switch step.Do {
	case script.Deliver:
		return m != nil && r.mayArrive(m)
	case script.Restart:
		return true
	case script.CutPower:
		return r.PowerLoss && l.ready
	case script.Transfer, script.SetVoters:
		return r.mayCommand(step.Do) && l.ready
	}
	return l.ready
}

// send performs a step that gives a line to a server. A paused server on the virtual clock gets it when it resumes.
func (r *run) send(step script.Step, m *message) {
	if s := r.servers[step.Server]; r.virtual && s.paused {
		s.backlog = append(s.backlog, func() { r.perform(step, m) })
		return
	}
	r.perform(step, m)
}
