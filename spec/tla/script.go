package tla

import (
	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// Script is a list of actions with one argument, for a caller that follows a single behaviour.
type Script struct {
	model      *Model
	calls      []*call
	unset      []value.Value // the next values before an action
	noLine     Event
	changes    []assignment // of the first way in which the present action is enabled
	again      int          // the variable that an action assigns in order to be taken again
	isRepeated bool
}

type assignment struct {
	variable int
	to       value.Value
}

// Script compiles the actions. One that assigns the variable again is taken once more.
func (m *Model) Script(actions []string, again string) (*Script, error) {
	s := &Script{model: m, unset: make([]value.Value, len(m.run.module.Variables)), again: m.run.compiler.variables[again]}
	return s, m.run.compiler.try(func() {
		for _, action := range actions {
			var assigned []int
			assigned = m.run.compiler.assignedIn(func() {
				s.calls = append(s.calls, m.compileCallTo(action, 1, func(f *frame) { s.reach(f, assigned) }))
			})
		}
	})
}

func (s *Script) reach(f *frame, assigned []int) {
	if f.hasEnough {
		return
	}
	f.hasEnough, s.isRepeated = true, !f.next[s.again].None()
	for _, x := range assigned {
		if v := f.next[x]; !v.None() && v != f.now[x] {
			s.changes = append(s.changes, assignment{x, v})
		}
	}
}

// Run takes the actions with these indexes, each in the first way in which it is enabled, and changes the state in place.
// It stops at one that is not enabled. It returns how many it has finished, and the work.
func (s *Script) Run(state []value.Value, actions []int, argument value.Value) (finished, work int, err error) {
	err = s.model.evaluate("a step", func(f *frame) {
		clear(s.unset)
		f.now, f.next, f.line = state, s.unset, &s.noLine
		for finished < len(actions) && f.fault.at == nil {
			f.spend(1)
			c := s.calls[actions[finished]]
			f.local[c.slots[0]], s.changes = argument, s.changes[:0]
			if c.run(f); !f.hasEnough {
				return
			}
			f.hasEnough = false
			for _, a := range s.changes {
				state[a.variable] = a.to
			}
			if !s.isRepeated {
				finished++
			}
		}
	})
	return finished, s.model.run.frame.work, err
}

// Text returns a string as the compiled code has it. A record with such keys needs no search for a field.
func (s *Script) Text(text string) value.Value { return s.model.run.compiler.text(text) }

// overridden compiles a call of one of [Options.Overrides].
func (c *compiler) overridden(e *syntax.Expr, env *scope, primed bool) eval {
	args := append(c.all(e.Args, env, primed), constant(value.Int(0)))
	op, first, second := c.overrides[e.Name], args[0], args[1]
	c.reads(-1) // it is no constant, even if its arguments are
	return func(f *frame) value.Value {
		a, isKnown := first(f).AsInt()
		b, isKnownToo := second(f).AsInt()
		if !isKnown || !isKnownToo {
			return value.Unknown
		}
		return op(a, b)
	}
}
