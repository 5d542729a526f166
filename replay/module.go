package replay

import (
	"cmp"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/replay/internal/corecheck"
	"github.com/tracecheck/tracecheck/replay/internal/module"
	"github.com/tracecheck/tracecheck/replay/internal/msgcheck"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/own"
)

// This file asks a TLA+ module.
//
// With [Options.Module], a module judges each line beside the machine: Core.tla for a recording of states, and otherwise Raft.tla.
// A trace conforms only if both accept it. A line that only the module refuses is no violation: one of the two is wrong, and the
// trace cannot say which.
//
// With [Options.SecondOpinion], Core.tla gets the same states, but what it says only goes into the summary.

// ModuleCache keeps Core.tla compiled. Only one Checker may use it at a time.
type ModuleCache struct{ engines corecheck.Engines }

// moduleChecks is what the modules of all groups share.
type moduleChecks struct {
	budget  corecheck.Budget // of a second opinion
	refused []spec.Ref
}

// coreTrial is the part of a trial for Core.tla.
type coreTrial struct {
	*corecheck.Follower        // nil unless that module is asked
	unaccused           uint64 // how many states came before the machine's first finding
	calls               uint64 // how many of the group's actions are calls, which are no steps of the core
}

// reply tells the module of a vote or an acknowledgement among the calls.
func (t *coreTrial) reply(r *msgcheck.Agreement) {
	if t.Follower != nil {
		t.Reply(corecheck.Reply{From: r.From, To: r.To, Term: r.Term, IsVote: r.IsVote, Match: r.Match})
	}
}

// isWholeRunOfStates reports whether Core.tla can have an opinion. It has none on events with states among them.
func (t *trial) isWholeRunOfStates() bool {
	return t.group.OfStates && t.group.WholeRun && !t.group.Recorded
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
	c.refuse(t, b, t.strongestFinding)
}

// askCore is [Checker.askModule] for a state.
func (c *Checker) askCore(t *trial, a *spec.Action) {
	if t.core.Follower == nil {
		c.options.ModuleCache = cmp.Or(c.options.ModuleCache, new(ModuleCache))
		t.core.Follower = corecheck.New(t.group, &c.options.ModuleCache.engines)
		if !c.options.Module {
			t.core.Budget, c.modules.budget.Limit = &c.modules.budget, c.options.SecondOpinion
		}
	}
	if t.strongestFinding == aboutTrace {
		t.core.unaccused++
	}
	if conventions.HasWholeStates(&t.group.Recording) {
		c.refuseState(t, t.core.Stop(a.Ref, "it needs every state, and the earlier ones were read as events"))
	}
	if slices.Contains(t.first.Unproved, "wiped-server") {
		c.refuseState(t, t.core.Stop(a.Ref, "it does not describe a removed server that comes back empty"))
	}
	if slices.Contains(t.first.Unproved, "leader-resumes") {
		c.refuseState(t, t.core.Stop(a.Ref, "it does not describe a leader that resumes its term after a restart"))
	}
	c.refuseState(t, t.core.Line(a))
}

// refuseState lists the refusal of Core.tla, if there is one. That module looks ahead, so the machine may be further by now.
func (c *Checker) refuseState(t *trial, b *spec.Breach) {
	switch {
	case b == nil:
	case !c.options.Module:
		c.modules.refused = append(c.modules.refused, b.Ref)
	case t.core.Steps < t.core.unaccused:
		c.refuse(t, b, aboutTrace)
	default:
		c.refuse(t, b, t.strongestFinding)
	}
}

// refuse lists a step that a module does not allow. It is as certain as what the machine has found up to that line.
func (c *Checker) refuse(t *trial, b *spec.Breach, accused strength) *Finding {
	c.modules.refused = append(c.modules.refused, b.Ref)
	b.Rule = own.Rules[0]
	f := &Finding{Breach: *b, Term: t.first.State(b.Server).CurrentTerm, strength: accused}
	if accused == aboutTrace {
		f.strength = inDoubt
		f.Unless = "the line is allowed, as the built-in machine says; the two disagree, and either may be wrong"
	}
	f.Open = f.strength < t.strengthForViolation(f.Rule)
	t.count(f.Rule, f.strength)
	c.undecided = true
	return c.list(f)
}

// noteModule adds to a summary what the modules have made of the groups.
func (c *Checker) noteModule(s *Summary, live []*trial) {
	m := sumModules(s, live)
	switch {
	case c.options.Module:
		s.Module, m.Name = m, cmp.Or(m.Name, module.Name)
		if s.Doubt.Ref == 0 {
			s.Doubt.Ref, s.Doubt.Why = m.Stop, m.WhyStop
		}
		for _, t := range live {
			if t.core.Follower != nil {
				s.noteUnproved(t.core.Assumed())
			}
		}
	case c.opinion != nil:
		m = &c.opinion.Module
		s.Module, s.Doubt = m, c.opinion.Doubt
		m.Stop, m.WhyStop = s.Doubt.Ref, s.Doubt.Why
		if m.Allowed > 0 {
			s.Notes = append(s.Notes, Note{Topic: "module", Text: c.opinion.Inferred})
		}
	case m.Name != "":
		s.SecondOpinion = m
	}
	if len(c.modules.refused) > 0 {
		m.Refused = slices.Min(c.modules.refused)
	}
}

// sumModules adds up the groups. The result has no name if no module was asked.
func sumModules(s *Summary, live []*trial) *Module {
	m, others := &Module{}, s.PassedOver // the actions that are accounted for, although no module allows them
	var names []string
	note := func(name string, steps uint64, stop spec.Doubt) {
		names, m.Allowed = append(names, name), m.Allowed+steps
		if stop.Ref != 0 && (m.Stop == 0 || stop.Ref < m.Stop) {
			m.Stop, m.WhyStop = stop.Ref, stop.Why
		}
	}
	for _, t := range live {
		if t.module != nil {
			note(module.Name, t.module.Steps, t.module.Doubt)
		}
		if t.core.Follower != nil {
			note(corecheck.Name, t.core.Steps-t.core.Outside, t.core.Doubt)
			m.Outside, others = cmp.Or(m.Outside, t.core.FirstOutside), others+t.core.calls+t.core.Outside
		}
	}
	slices.Sort(names)
	m.Name = strings.Join(slices.Compact(names), " or ")
	m.Unchecked = m.Allowed == 0 || m.Allowed+others < s.Actions
	return m
}

// Module is what the specification that comes with tracecheck says of a trace.
type Module struct {
	Name      string // such as "Raft.tla"
	Allowed   uint64 // how many steps it allows before the first that it refuses, or cannot follow
	Unchecked bool   // there are steps that it has neither allowed nor assumed

	Refused spec.Ref // the first step that it refuses; 0 if there is none
	Stop    spec.Ref // the first step that it cannot follow; 0 if there is none
	WhyStop string
	Outside spec.Ref // the first step that was assumed outside the core, and so is not allowed; 0 if there is none
}
