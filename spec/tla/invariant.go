package tla

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// invariant is a condition that every state has to meet.
type invariant struct {
	name  string
	run   eval
	reads []int // the variables
	*watched
}

// watched is what is known of an invariant in one log.
type watched struct {
	// held: it has been true since the state was last set without a step. Only then can a
	// step break it.
	held bool
	last []value.Value // the variables that it reads, when it was true last

	work    int  // how much was spent on it
	dropped bool // it takes too long, and is not evaluated any more
}

func (c *Checker) invariant(name string) *invariant {
	k := c.compiler
	k.growing, k.judging = true, true
	i := &invariant{name: name, run: k.expr(named(name), nil, false)}
	k.growing, k.judging = false, false
	c.frame.grow(k.slots)
	k.uses(named(name), nil, func(m meaning) {
		if m.variable >= 0 && !slices.Contains(i.reads, m.variable) {
			i.reads = append(i.reads, m.variable)
		}
	})
	return i
}

// Broken returns the invariants that were true before the last step, and are false in all states
// that it may have led to.
func (c *Checker) Broken() (names []string) {
	for _, i := range c.invariants {
		if i.dropped || i.same(c.states) {
			continue
		}
		i.last = i.last[:0]
		switch c.truth(i) {
		case value.Yes:
			i.held = true
			if len(c.states) == 1 {
				i.remember(c.states[0].values)
			}
		case value.No:
			if i.held {
				names = append(names, i.name)
			}
			i.held = false
		}
	}
	return names
}

// Dropped returns the invariants that took too long to evaluate.
func (c *Checker) Dropped() (names []string) {
	for _, i := range c.invariants {
		if i.dropped {
			names = append(names, i.name)
		}
	}
	return names
}

// same reports whether nothing that the invariant reads has changed since it was true.
func (i *invariant) same(states []*state) bool {
	if len(i.last) == 0 || len(states) > 1 {
		return false
	}
	for k, v := range i.reads {
		if !i.last[k].Same(states[0].values[v]) {
			return false
		}
	}
	return true
}

func (i *invariant) remember(values []value.Value) {
	for _, v := range i.reads {
		i.last = append(i.last, values[v])
	}
}

// truth says whether an invariant is true: Yes if it is in some possible state, No if it is false
// in all of them.
func (c *Checker) truth(i *invariant) (t value.Truth) {
	f := &c.frame
	done := f.bounded(c.options.Work+c.Steps, func() {
		t = value.No
		for _, s := range c.states {
			f.now = s.values
			f.everyPick(func() bool {
				t = t.Or(i.run(f).Truth())
				return t != value.Yes
			})
			if t == value.Yes || t == value.Maybe && i.held { // other states cannot change the outcome
				break
			}
		}
	})
	i.work += f.work
	i.dropped = !done || i.work > 10*defaultWork+2000*c.Steps
	if !done {
		return value.Maybe
	}
	return t
}
