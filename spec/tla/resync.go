package tla

import "github.com/tracecheck/tracecheck/spec/tla/value"

// lost returns the state after a step that we cannot follow: what its action may change is unknown.
func (c *Checker) lost(e *Event) *state {
	before, a := join(c.states), c.action(e.Action)
	s := before.copy()
	for i, effect := range a.effects {
		switch {
		case e.NoStep || a.err == nil && effect == kept:
		case a.err == nil && effect == updated:
			s.values[i] = value.Forget(s.values[i])
		default:
			s.values[i] = value.Unknown
		}
	}
	c.frame.bounded(leastWork, func() { learn(e.After, before.values, s.values) })
	return s
}

// Gap says that lines are missing, so any steps may have happened.
func (c *Checker) Gap() { c.states = []*state{c.lost(&Event{})} }

// Resync goes on after a line that was refused, as if it were true: the action is taken although
// it is not allowed, and then the variables are what the line shows.
func (c *Checker) Resync(e *Event) {
	if c.refused == nil {
		c.refused = c.states[0]
	}
	// A few states stay apart. Joining them could make the whole network unknown for good.
	if len(c.states) > leastWidth {
		c.states = []*state{join(c.states)}
	}
	var all stateSet
	for _, s := range c.states {
		s = s.copy()
		c.aside(func() { believe(e.Before, s.values, s.values) })
		all.add(s)
	}
	if c.states = all.list; e.NoStep || len(e.Before) > 0 && c.Step(e) {
		return
	}
	c.force(e)
}

// force takes a step although it is not allowed, in the way that breaks the fewest conditions.
func (c *Checker) force(e *Event) {
	s := join(c.states)
	s.assumed = len(c.states) > 1 || c.states[0].assumed
	c.states = []*state{s}
	var forced *state
	least := 0
	c.aside(func() {
		run, f := c.action(e.Action).run, &c.frame
		if run == nil || e.Action == "" {
			return
		}
		f.force, f.line, f.now = true, e, s.values
		f.reach = func(f *frame) {
			f.spend(5)
			if forced == nil || f.forced < least {
				forced, least = c.state(f, s), f.forced
			}
		}
		run(f)
	})
	if forced != nil {
		c.follow(e, s.values, forced.values)
		c.set([]*state{forced})
	}
	believed := c.states[0].copy()
	c.aside(func() { believe(e.After, s.values, believed.values) })
	c.follow(e, c.states[0].values, believed.values)
	c.states = []*state{believed}
}

// Believe changes the states so that what a line shows is true, without a step.
func (c *Checker) Believe(claims []Claim) {
	for _, s := range c.states {
		for i := range claims {
			if x := &claims[i]; x.Believe != nil {
				c.aside(func() { x.Believe(s.values, s.values) })
			}
		}
		s.key = 0
	}
	for _, i := range c.invariants {
		i.held = false
	}
}

func believe(claims []Claim, before, after []value.Value) {
	for i := range claims {
		if x := &claims[i]; x.Believe != nil && x.Check(before, after) == value.No {
			x.Believe(before, after)
		}
	}
}
