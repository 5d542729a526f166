package hunt

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/script"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/spec"
)

// This file turns a run into a script, which is a list of its steps, and plays a script on a new cluster. Shrinking and --replay both
// use it. Steps may have been removed and the program may have changed, so a replay skips the steps that are no longer possible.

// Replay makes a hunt play a script, with the settings under which it was found.
func (o *Options) Replay(s *script.Script) {
	o.script, o.Seed = s, s.Seed
	o.PowerLoss, o.Ordered = o.PowerLoss || s.PowerLoss, o.Ordered || s.Ordered
	o.Check.Skip = slices.Concat(o.Check.Skip, s.Skip)
	if len(o.Check.Only) == 0 {
		o.Check.Only = s.Only
	}
	if len(o.Header) == 0 {
		o.Header = s.Header
	}
}

// asScript returns the steps of a run. If the finding is that the cluster did not recover, the steps after the last healing are
// replaced by one Heal step, because that finding shows only while the cluster runs freely.
func (r *run) asScript() script.Script {
	steps := r.steps
	if r.stalled && (r.finding == noProgress || r.stuckIsFinding()) {
		steps = append(slices.Clone(steps[:r.healedAt]), script.Step{ID: r.healedAt + 1, Do: script.Heal})
	}
	return script.Script{
		Finding: r.finding, Nodes: r.nodes, Seed: r.seed, Timeout: r.timeout.Microseconds(), Steps: steps,
		PowerLoss: r.PowerLoss, Ordered: r.Ordered, Header: r.Header, Only: r.Check.Only, Skip: r.Check.Skip,
	}
}

func (r *run) stuckIsFinding() bool {
	return slices.ContainsFunc(replay.Rules(), func(rule *spec.Rule) bool {
		return rule.ID == r.finding && slices.Contains([]string{staysSilent.rule, staysBehind.rule, repeatsSnapshot.rule}, rule.Name)
	})
}

// playScript plays a script, and then whatever else is given.
func (h *hunt) playScript(ctx context.Context, s script.Script, then ...func(*run)) *run {
	p := plan{nodes: s.Nodes, seed: s.Seed, drive: func(r *run) {
		r.follow(s.Steps)
		for _, drive := range then {
			drive(r)
		}
	}}
	p.timeout = max(cmp.Or(time.Duration(s.Timeout)*time.Microsecond, time.Second), minTimeout)
	return h.play(ctx, p)
}

// playsScript is the first line in the faults of a replay.
const playsScript = "play a script"

// follow performs steps, and leaves out those that no longer apply.
func (r *run) follow(steps []script.Step) {
	r.note(playsScript)
	// A delivery names its message by the step that sent it. This maps the ids of steps in the script to those in this run.
	renumbered := map[int]int{0: 0}
	for _, step := range steps {
		if r.outbox = nil; r.stopped {
			return
		}
		if step.Do == script.Heal {
			r.narrate(step, nil, func() bool { return true })
			r.recover()
			continue
		}
		var m *message
		if step.Do == script.Deliver {
			cause, applied := renumbered[step.Message.Cause]
			if step.Message.Cause = cause; !applied {
				step.Message.Cause = -1
			}
			if m = r.named(step); m != nil {
				step.Message = m.name
			}
		}
		r.elapsed += time.Duration(step.After) * time.Microsecond
		if r.narrate(step, m, func() bool { return r.perform(step, m) }) {
			renumbered[step.ID] = len(r.steps)
		}
	}
}

// named returns the message of a delivery. If that was not sent, the latest like it that has not arrived takes its place.
func (r *run) named(step script.Step) (like *message) {
	for _, m := range slices.Backward(r.recent) {
		switch {
		case m.to != step.Server || m.from != step.Message.From || !m.hasKind(step.Message.Kind):
		case m.name.Cause == step.Message.Cause && m.name.Nth == step.Message.Nth:
			return m
		case !m.arrived && m.name.Kind == step.Message.Kind:
			like = cmp.Or(like, m)
		}
	}
	return like
}

// hasKind reports whether a script may give a message some kind. Earlier releases took the reply to a pre-vote for a vote if it
// had that name.
func (m *message) hasKind(kind string) bool {
	return m.name.Kind == kind || m.is(preVote) && kind == vote.String()
}
