package tla

import "slices"

// Standing is all that a [Checker] knows about one log: the possible states after the lines so far.
// It is plain data, which a checkpoint can save. Many logs can share one Checker.
type Standing struct {
	states   []*state
	before   []*state // those before the last step
	refused  *state   // the state before the first refused line; nil if none was, or if they are not kept
	trail    []trail
	watched  []*watched // by invariant
	gaveUpAt int        // the last step that needed too much work
	taken    []bool     // by watched action; nil if the earlier lines were checked by a release that did not note them
	worked   int        // how much was done for lines that left many states

	// Counted for the report.
	Steps  int
	Joined int // how often states were too many, and joined to one with unknown parts
	GaveUp int // how often a line needed too much work, and its effects became unknown
}

// Name is the name of the specification's file.
func (c *Checker) Name() string { return c.module.Source.Name }

// Invariants is how many invariants are checked.
func (c *Checker) Invariants() int { return len(c.invariants) }

// Begin returns the standing of a new log.
func (c *Checker) Begin() *Standing {
	s := &Standing{trail: make([]trail, len(c.module.Variables)), taken: make([]bool, len(c.watchedActions))}
	for _, first := range c.first.states {
		s.states = append(s.states, first.copy())
	}
	for _, w := range c.first.watched {
		first := *w
		first.last = slices.Clone(w.last)
		s.watched = append(s.watched, &first)
	}
	return s
}

// Use switches to the log of s.
func (c *Checker) Use(s *Standing) {
	if c.Standing != s {
		c.Standing = s
		c.attend()
	}
}

// attend points the invariants to their data for the current log.
func (c *Checker) attend() {
	for k, i := range c.invariants {
		if k == len(c.watched) {
			c.watched = append(c.watched, &watched{})
		}
		i.watched = c.watched[k]
	}
}
