package tla

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// Path returns the variables in each state up to the first line that was refused, or up to the last
// one. It is empty unless [Options.Keep] was set. There may be other paths that explain the log.
func (c *Checker) Path() (names []string, states [][]value.Value) {
	s := c.refused
	if s == nil && len(c.states) > 0 {
		s = c.states[0]
	}
	for ; s != nil && c.options.Keep; s = s.before {
		states = append(states, s.values)
	}
	slices.Reverse(states)
	return c.module.Variables, states
}

// link notes from which state another one was reached.
func (c *Checker) link(s, before *state) *state {
	if c.options.Keep {
		s.before = before
	}
	return s
}
