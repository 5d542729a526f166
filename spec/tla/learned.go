package tla

import (
	"maps"
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// A set that is learned from a log lacks any member that never acted, so a condition about all its members is never known to be
// true. This file judges an invariant for the members that the log shows. It is false only if no further member could make it true.

// LearnedSets returns the constants that may have more members than are known.
func (c *Checker) LearnedSets() []string { return c.compiler.learnedSets() }

func (c *compiler) learnedSets() (names []string) {
	for name, v := range c.constants {
		if v.Kind() == value.KindSet && value.Card(v).IsUnknown() {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// forKnownMembers compiles a condition twice if a set is learned: for any further members, and for none.
func (c *compiler) forKnownMembers(compile func() eval) eval {
	forAny := compile()
	if c.learnedSets() == nil {
		return forAny
	}
	forKnown := c.withClosedSets(compile)
	return func(f *frame) value.Value {
		if v := forKnown(f); v.Truth() != value.No {
			return v
		}
		return forAny(f) // \E n \in Node : idle[n] may be true of a node without lines
	}
}

// withClosedSets compiles as if the learned sets had no further members.
func (c *compiler) withClosedSets(compile func() eval) eval {
	constants, shared, recursive := c.constants, c.ready, c.recursive
	defer func() {
		c.constants, c.ready, c.recursive = constants, shared, recursive
		c.beginFormula()
	}()
	// Compiled operators have the constants built in, so the two forms share none.
	c.constants, c.ready, c.recursive = maps.Clone(constants), make(map[cached]ready), make(map[cached]*routine)
	c.beginFormula()
	for _, name := range c.learnedSets() {
		var members []value.Value
		value.Each(constants[name], func(v value.Value) bool {
			members = append(members, v)
			return true
		})
		c.constants[name] = value.SetOf(members...)
	}
	return compile()
}
