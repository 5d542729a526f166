package tla

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// Step takes one line. It returns false if no state that the system may be in allows it; then the
// states stay as they were, see [Checker.Resync].
func (c *Checker) Step(e *Event) (explained bool) {
	c.Steps++
	c.recycle()
	c.uncompared, c.oneStep = "", !e.Until
	if len(e.Begin) > 0 {
		c.Believe(e.Begin)
	}
	if len(c.options.Silent) > 0 {
		c.takeSilentSteps(e.Ref)
	}
	c.useSearch(e)
	for i := range e.After {
		if v := e.After[i].about; v > 0 {
			c.trail[v-1].shown = true
		}
	}
	before := c.states
	for _, first := range e.First {
		if !c.take(first) {
			c.states = before
			return false
		}
	}
	if !c.take(e) {
		c.states = before
		return false
	}
	return true
}

// recycle frees the state before the last step. Only [Checker.Doubt] needed it.
func (c *Checker) recycle() {
	if len(c.before) == 1 && len(c.states) == 1 && c.before[0] != c.states[0] && !c.options.Keep {
		c.spare = c.before[0]
	}
	c.before = nil
}

// take takes one step.
func (c *Checker) take(e *Event) (explained bool) {
	var from, to []*state
	c.walk.found, c.walk.done = stateSet{}, 0
	done := c.frame.bounded(c.patience()+100*len(c.states), func() {
		if from = c.matching(e); !e.NoStep {
			to = c.successors(from, e)
		}
	})
	switch {
	case !done:
		// One state that we did find is enough to show that the system conforms.
		c.GaveUp, c.gaveUpAt = c.GaveUp+1, c.Steps
		to = c.walk.found.list
		to = append(to[:min(len(to), max(1, c.walk.done/2))], c.lost(e))
		c.followOther(e, c.states[0].values, to[len(to)-1].values)
	case e.NoStep && len(from) > 0:
		c.states = from
		return true
	case len(to) == 0:
		return false
	}
	c.set(to)
	return true
}

// patience is how much may be done for a line. It becomes less each time that a line has needed too
// much, so that a long log ends in any case.
func (c *Checker) patience() int {
	return max(c.options.Work>>min(c.GaveUp, 60), min(c.options.Work, leastWork))
}

// width is how many states are kept apart. It becomes less with the work that they have made, so that
// a short log is looked at closely, and a long one ends.
func (c *Checker) width() int {
	return max(c.options.Width>>min(c.worked/(20*defaultWork), 60), min(c.options.Width, leastWidth))
}

// set takes over the states after a line.
func (c *Checker) set(to []*state) {
	if most := c.width(); len(to) > most {
		to = fewer(to, most)
		c.Joined++
	}
	if len(to) > leastWidth {
		c.worked += c.frame.work
	}
	c.before, c.states = c.states, to
}

func (c *Checker) holds(claims []Claim, before, after []value.Value) value.Truth {
	t := value.Yes
	for i := range claims {
		if t = t.And(claims[i].Check(before, after)); t == value.No {
			break
		}
	}
	return t
}

// matching returns the states in which the line may have been written. The line fills in their
// unknown parts.
func (c *Checker) matching(e *Event) []*state {
	if len(e.Before) == 0 {
		return c.states
	}
	if s := c.states[0]; len(c.states) == 1 && c.holds(e.Before, s.values, s.values) == value.Yes {
		return c.states
	}
	var list []*state
	for _, s := range c.states {
		switch c.holds(e.Before, s.values, s.values) {
		case value.Yes:
			list = append(list, s)
		case value.Maybe:
			s = s.copy()
			for i := range e.Before {
				s.assumed = c.cannotCompare(&e.Before[i], s.values, s.values) || s.assumed
			}
			learn(e.Before, s.values, s.values)
			list = append(list, s)
		}
	}
	return list
}

// cannotCompare reports whether a line shows a value in a form that we cannot match with the variable, although
// both are known. Then the line is no proof that the system conforms.
func (c *Checker) cannotCompare(x *Claim, before, after []value.Value) bool {
	if x.whole.None() || x.whole.Partly() {
		return false
	}
	have := after[x.about-1]
	known := !have.Partly() && (!have.IsSet() || !value.Card(have).IsUnknown()) // a set from the log may have more members
	if !known || x.Check(before, after) != value.Maybe {
		return false
	}
	c.uncompared = fmt.Sprintf("the line shows %s as %.100s, which cannot be compared with %.100s", c.module.Variables[x.about-1], x.whole, have)
	return true
}

// learn puts what claims say where it is not known.
func learn(claims []Claim, before, after []value.Value) {
	for i := range claims {
		if x := &claims[i]; x.Believe != nil && x.Check(before, after) == value.Maybe {
			x.Believe(before, after)
		}
	}
}

// walk is the search for the states after one line.
type walk struct {
	from  *state
	done  int // states whose successors are all found
	found stateSet
	again stateSet // with [Event.Until]: states in which the message is still there
	reach step     // [Checker.reach], allocated once
}

// successors returns the states that the line leads to.
func (c *Checker) successors(from []*state, e *Event) []*state {
	run, f, w := c.action(e.Action).run, &c.frame, &c.walk
	if run == nil {
		panic(tooMuch{}) // an action that we cannot evaluate may do anything
	}
	*w = walk{reach: w.reach}
	f.line, f.reach = e, w.reach
	for seen := 0; len(from) > 0; from, seen = w.again.list[seen:], len(w.again.list) {
		for _, s := range from {
			w.from, f.now = s, s.values
			f.everyPick(func() bool { run(f); return len(f.picked) > 0 && !c.hasShownState(e) })
			if e.Action == "" && c.holds(e.After, s.values, s.values) != value.No { // [Next]_vars: perhaps nothing happened
				c.found(s)
			}
			w.done++
		}
	}
	return w.found.list
}

// hasShownState reports whether a line shows all variables, and a step has led to just that state without an assumption.
// No other pick of CHOOSE can add to that.
func (c *Checker) hasShownState(e *Event) bool {
	found := c.walk.found.list
	if len(found) != 1 || found[0].assumed {
		return false
	}
	for i, have := range found[0].values {
		at := slices.IndexFunc(e.After, func(x Claim) bool { return x.about == i+1 && !x.whole.None() })
		if at < 0 || have.Partly() || !value.Identical(value.Like(e.After[at].whole, have), have) {
			return false
		}
	}
	return true
}

// reach keeps the state after a step, unless the line shows another one.
func (c *Checker) reach(f *frame) {
	f.spend(10 + 5*len(f.line.After))
	w, e := &c.walk, f.line
	s, taken := c.state(f, w.from), false
	if c.network >= 0 {
		s.values[c.network], taken = value.Taken(s.values[c.network])
		f.spend(value.Copied(w.from.values[c.network], s.values[c.network]) / 4)
	}
	for i := range e.After {
		switch x := &e.After[i]; x.Check(w.from.values, s.values) {
		case value.No:
			if f.why != nil {
				f.held += 1000 + i // all conditions held
				f.why.claim(f, x, s.values)
				f.held -= 1000 + i
			}
			return
		case value.Maybe:
			if x.about > 0 && s.values[x.about-1].IsUnknown() && c.compiler.history[x.about-1] {
				s.assumed = true // we forgot what the line shows
			}
			if c.cannotCompare(x, w.from.values, s.values) {
				s.assumed = true
			}
			if x.Believe != nil {
				x.Believe(w.from.values, s.values)
			}
		}
	}
	c.noteTaken(f.entered)
	if f.reached++; e.Until && !taken {
		w.again.add(s)
		return
	}
	c.found(s)
}

// found keeps a state that the line may lead to. It joins states early, so that they never fill the memory.
func (c *Checker) found(s *state) {
	w := &c.walk
	switch f := &c.frame; {
	case f.why != nil || c.options.exact || c.searching: // no line is being taken
	case len(w.found.list) == 0:
		c.follow(f.line, w.from.values, s.values)
	default:
		c.followOther(f.line, w.from.values, s.values)
	}
	if w.found.add(s); len(w.found.list) > 2*c.options.Width && !c.options.exact && !c.searching {
		w.found.shrink(c.options.Width)
		c.Joined++
	}
}

// state returns the state that a step leads to.
func (c *Checker) state(f *frame, from *state) *state {
	s := c.spare
	if c.spare = nil; s == nil {
		s = &state{values: make([]value.Value, len(f.next))}
	}
	values, history := s.values, c.compiler.history
	for i, v := range f.next {
		if v.None() { // Next does not say what becomes of it
			v = value.Unknown
		}
		if history[i] && v.IsSet() && !value.Listable(v, mostHistory) && c.trail != nil && !c.trail[i].shown {
			v = value.Unknown
		}
		if values[i] != v { // most stay the same, and a write costs the collector time
			values[i] = v
		}
	}
	s.key, s.assumed = 0, from.assumed || f.assumed > 0
	return c.link(s, from)
}
