package tla

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// invariant is a condition that every state has to meet, or every step.
type invariant struct {
	name    string
	at      closure
	onSteps bool // it is the [A]_v of a property [][A]_v
	atFirst bool // it is the part of a property that is about the first state
	asksTLC bool // it uses TLCGet or TLCSet, so it does not only depend on the variables
	run     eval
	reads   []int // the variables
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
	unknown bool // its value was unknown after some step
}

// compileInvariants compiles the invariants, and the safety parts of the properties.
func (c *Checker) compileInvariants() error {
	for _, name := range c.options.Invariants {
		err := c.compiler.try(func() {
			c.invariants = append(c.invariants, c.invariant(name, closure{named(name), nil, c.compiler.main}))
		})
		if err != nil {
			return err
		}
	}
	for _, name := range c.options.Properties {
		c.compileProperty(name)
	}
	return nil
}

func (c *Checker) invariant(name string, at closure) *invariant {
	k := c.compiler
	i := &invariant{name: name, at: at, reads: k.variablesOf(at)}
	k.growing, k.judging = true, true
	k.within(at.home, func() {
		i.run = k.forKnownMembers(func() eval { return k.expr(at.body, at.env, false) })
	})
	k.growing, k.judging = false, false
	c.frame.grow(k.slots)
	return i
}

// condition compiles a formula that is evaluated as an invariant is, but is none of those of the log.
func (c *Checker) condition(name string, at closure) *invariant {
	i := c.invariant(name, at)
	i.watched = &watched{}
	return i
}

// Broken returns the invariants that were true before the last step, and are false in all states
// that it may have led to, and the properties that this step breaks.
func (c *Checker) Broken() (names []string) {
	c.falsified, c.stillFalse, c.allTrue = c.falsified[:0], c.stillFalse[:0], true
	for _, i := range c.invariants {
		t := c.afterStep(i)
		c.allTrue = c.allTrue && t == value.Yes
		i.unknown = i.unknown || t == value.Maybe && c.Steps > 0
	}
	return invariantNames(c.falsified)
}

// StillFalse returns the invariants that the last call of [Checker.Broken] has found false, and that were not true before.
func (c *Checker) StillFalse() []string { return invariantNames(c.stillFalse) }

// invariantNames names the parts of one property only once.
func invariantNames(list []*invariant) (names []string) {
	for _, i := range list {
		names = append(names, i.name)
	}
	return slices.Compact(names)
}

// afterStep returns the value of an invariant after the last step, and notes whether that step has broken it.
func (c *Checker) afterStep(i *invariant) (t value.Truth) {
	switch {
	case i.dropped, i.onSteps && !c.oneStep:
		return value.Maybe
	case i.onSteps:
		if t = c.truthOfStep(i, c.before, c.states); t == value.No {
			c.falsified = append(c.falsified, i)
		}
		return t
	case i.same(c.states):
		return value.Yes
	}
	i.last = i.last[:0]
	switch t = c.truth(i, c.states); t {
	case value.Yes:
		i.held = true
		if len(c.states) == 1 {
			i.remember(c.states[0].values)
		}
	case value.No:
		if i.held {
			c.falsified = append(c.falsified, i)
		} else {
			c.stillFalse = append(c.stillFalse, i)
		}
		i.held = false
	}
	return t
}

// AllTrue reports whether the last call of [Checker.Broken] has found every invariant true.
func (c *Checker) AllTrue() bool { return c.allTrue }

// Undecided returns the invariants whose value was unknown after some step, without those that were dropped.
func (c *Checker) Undecided() (names []string) {
	for _, i := range c.invariants {
		if i.unknown && !i.dropped {
			names = append(names, i.name)
		}
	}
	return slices.Compact(names)
}

// Dropped returns the invariants that took too long to evaluate.
func (c *Checker) Dropped() (names []string) {
	for _, i := range c.invariants {
		if i.dropped {
			names = append(names, i.name)
		}
	}
	return slices.Compact(names)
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
func (c *Checker) truth(i *invariant, states []*state) (t value.Truth) {
	f := &c.frame
	done := f.bounded(c.options.Work+c.Steps, func() {
		t = value.No
		for _, s := range states {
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
	return c.account(i, t, done)
}

// account drops an invariant whose last evaluation did not finish, or that has taken too much in all.
func (c *Checker) account(i *invariant, t value.Truth, done bool) value.Truth {
	i.work += c.frame.work
	i.dropped = !done || i.work > 10*max(defaultWork, c.options.Work)+2000*c.Steps
	if !done {
		return value.Maybe
	}
	return t
}
