package tla

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// Refusal is why a line was refused.
type Refusal struct {
	Reason  *Reason // the one that is closest to an allowed step; nil if none was found
	States  int     // how many states were possible; none allows the line
	Closest string  // a step that is allowed in this state, as much like the line as there is; may be empty
}

// Explain tries a line that was refused once more, and says what was in its way. It is called
// before [Checker.Resync].
func (c *Checker) Explain(e *Event) (r Refusal) {
	before := c.states
	defer func() { c.states = before }()
	for _, first := range e.First {
		if !c.take(first) {
			e = first
			break
		}
	}
	r.States = len(c.states)
	r.Reason = c.noting(func(f *frame) {
		from := c.matching(e)
		if len(from) > 0 && !e.NoStep {
			c.successors(from[:min(len(from), leastWidth)], e)
			return
		}
		for i := range e.Before {
			if x := &e.Before[i]; x.Check(f.now, f.now) == value.No {
				f.why.claim(f, x, f.now)
			}
		}
	}).best
	c.aside(func() { r.Closest = c.closest(e) })
	return r
}

// Falsified says why an invariant is false; nil if that takes too long.
func (c *Checker) Falsified(invariant string) *Reason {
	at := closure{named(invariant), nil, c.compiler.main}
	for _, i := range slices.Concat(c.stillFalse, c.falsified) {
		if i.name == invariant && i.onSteps {
			return c.stepFalsified(i)
		} else if i.name == invariant {
			at = i.at
		}
	}
	c.compiler.judging = true // until noting resets the compiler
	return c.noting(func(f *frame) { f.why.refuse(c.compiler, f, at) }).best
}

// Doubt says why every state after the last step, e, rests on an assumption. It may be empty.
func (c *Checker) Doubt(e *Event) string {
	if c.options.isStopped() {
		return fmt.Sprintf("the check was interrupted during %s", e)
	}
	if c.gaveUpAt == c.Steps {
		return fmt.Sprintf("%s takes too long to evaluate; log more arguments, or use smaller constants", e)
	}
	states := c.states
	c.states = c.before
	defer func() { c.states = states }()
	if c.uncompared != "" {
		return c.uncompared
	}
	if len(c.options.Silent) > 0 && c.Joined > 0 {
		return "the steps that write no line allow too many states; name fewer as silent, or let the lines show more"
	}
	if len(c.states) > 0 && !e.NoStep {
		if at := c.noting(func(*frame) { c.successors(c.matching(e), e) }).doubted; at.Source != nil {
			return unknownAt(at)
		}
	}
	if c.Joined+c.GaveUp > 0 {
		return "too many states were possible; log more arguments or variables"
	}
	if c.Steps == 1 {
		return c.options.Init + " allows too many states, or depends on something unknown; show the first state in a line"
	}
	return ""
}

func unknownAt(at syntax.Place) string {
	return fmt.Sprintf("%.200s (%s) depends on something unknown, or has no value", at.Text(), at)
}

// noting runs something in the first possible state, and returns the notes that it leaves.
func (c *Checker) noting(do func(*frame)) *notes {
	n := &notes{names: c.module.Variables, set: make(map[int]syntax.Place), quotes: c.compiler.outside.hasLog()}
	c.aside(func() {
		c.frame.why, c.frame.now = n, c.states[0].values
		do(&c.frame)
	})
	for i := 0; n.best != nil && i < len(n.best.Reads); i++ {
		n.best.Reads[i].By = c.last(&n.best.Reads[i])
	}
	return n
}

// aside runs something that the verdict does not depend on. It may fail or take too long.
func (c *Checker) aside(do func()) {
	_ = c.compiler.try(func() { c.frame.bounded(c.patience(), do) })
	c.compiler.reset()
	c.frame.clean()
}

// closest returns an allowed step: of the same action with as many of the same arguments as
// possible, or else of another action with arguments of the line.
func (c *Checker) closest(e *Event) string {
	best, like := "", -1
	f := &c.frame
	try := func(action string, points int) {
		run := c.action(action).run
		if run == nil {
			return
		}
		f.line, f.now, f.record = &Event{Action: action}, c.states[0].values, true
		f.reach = func(f *frame) {
			f.spend(5)
			if f.assumed > 0 {
				return
			}
			same := points
			for _, v := range f.taken {
				if v.Partly() || !value.Finite(v) {
					return
				}
				if slices.ContainsFunc(e.Args, func(a Argument) bool { return !a.Value.None() && value.Shows(a.Value, v) == value.Yes }) {
					same += 2
				}
			}
			if same > like {
				like = same
				best = called(action, len(f.taken), func(i int) string { return f.taken[i].String() })
			}
		}
		// An action with many choices must not use up the time of the others.
		f.bounded(leastWork, func() { f.everyPick(func() bool { run(f); return false }) })
	}
	if e.Action != "" && !e.Until {
		try(e.Action, 1)
	}
	for _, a := range c.Actions() {
		if a.Name != e.Action {
			try(a.Name, 0)
		}
	}
	return best
}
