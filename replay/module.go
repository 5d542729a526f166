package replay

import (
	"cmp"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/replay/internal/corecheck"
	"github.com/tracecheck/tracecheck/replay/internal/module"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/own"
)

// This file asks a TLA+ module for a second opinion.
//
// With [Options.Module], a module judges each line beside the machine: Core.tla for a recording of states, and otherwise Raft.tla.
// A trace conforms only if both accept it. A line that only the module refuses is no violation: one of the two is wrong, and the
// trace cannot say which.

// coreTrial is the part of a trial for Core.tla.
type coreTrial struct {
	*corecheck.Follower        // nil unless that module is asked
	unaccused           uint64 // how many states came before the machine's first finding
	calls               uint64 // how many of the group's actions are calls, which are no steps of the core
}

// askModule shows a line to the module, after the machine has judged it.
func (c *Checker) askModule(t *trial, a *spec.Action) {
	if t.group.OfStates && t.module == nil {
		c.askCore(t, a)
		return
	}
	if t.module == nil {
		t.module = module.New(t.group)
	}
	if c.gaps > 0 {
		t.module.Lose()
	}
	b := t.module.Line(a)
	if b == nil || t.module.LacksLines() && len(t.first.Breaches) == 0 {
		return
	}
	c.refuse(t, b, t.accused)
}

// askCore is [Checker.askModule] for a state.
func (c *Checker) askCore(t *trial, a *spec.Action) {
	if t.core.Follower == nil {
		t.core.Follower = corecheck.New(t.group)
	}
	if t.accused == aboutTrace {
		t.core.unaccused++
	}
	if slices.Contains(t.first.Unproved, "wiped-server") {
		c.refuseState(t, t.core.Stop(a.Ref, "it does not describe a removed server that comes back empty"))
	}
	c.refuseState(t, t.core.Line(a))
}

// refuseState lists the refusal of Core.tla, if there is one. That module looks ahead, so the machine may be further by now.
func (c *Checker) refuseState(t *trial, b *spec.Breach) {
	switch {
	case b == nil:
	case t.core.Steps < t.core.unaccused:
		c.refuse(t, b, aboutTrace)
	default:
		c.refuse(t, b, t.accused)
	}
}

// refuse lists a step that a module does not allow. It is as certain as what the machine has found up to that line.
func (c *Checker) refuse(t *trial, b *spec.Breach, accused strength) *Finding {
	b.Rule = own.Rules[0]
	f := &Finding{Breach: *b, Term: t.first.State(b.Server).CurrentTerm, strength: accused}
	if accused == aboutTrace {
		f.strength = ifOnce
		f.Unless = "the line is allowed, as the built-in machine says; the two disagree, and either may be wrong"
	}
	f.Open = f.strength < t.needed(f.Rule)
	t.count(f.Rule, f.strength)
	c.undecided = true
	return c.list(f)
}

// noteModule adds to a summary what the modules have made of the groups.
func noteModule(s *Summary, live []*trial) {
	var allowed, calls uint64
	var names []string
	note := func(name string, steps uint64, doubt spec.Doubt) {
		names, allowed = append(names, name), allowed+steps
		if s.Doubt.Ref == 0 {
			s.Doubt.Ref, s.Doubt.Why = doubt.Ref, doubt.Why
		}
	}
	for _, t := range live {
		if t.module != nil {
			note(module.Name, t.module.Steps, t.module.Doubt)
		}
		if t.core.Follower != nil {
			note(corecheck.Name, t.core.Steps, t.core.Doubt)
			s.noteUnproved(t.core.Assumed())
			calls += t.core.calls
		}
	}
	slices.Sort(names)
	s.Module = &Module{Name: cmp.Or(strings.Join(slices.Compact(names), " or "), module.Name), Allowed: allowed}
	s.Module.Unchecked = allowed == 0 || allowed+calls+s.PassedOver < s.Actions
}

// Module is what the specification that comes with tracecheck says of a trace.
type Module struct {
	Name      string // such as "Raft.tla"
	Allowed   uint64 // how many steps it allows before the first that it refuses, or cannot follow
	Unchecked bool   // it has not allowed all steps
}
