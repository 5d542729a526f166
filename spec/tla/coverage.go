package tla

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
)

// Coverage says which parts of a specification a log has met.
type Coverage struct {
	Actions []string // those that Next consists of; nil if it is not known which were taken
	Untaken []string // those that no line can have been
	Skipped []string // the properties that were not checked, or not whole
}

// Coverage returns the coverage of the current log.
func (c *Checker) Coverage() Coverage {
	coverage := Coverage{Skipped: c.skipped}
	if len(c.taken) != len(c.watchedActions) {
		return coverage
	}
	coverage.Actions = c.watchedActions
	for i, name := range c.watchedActions {
		if !c.taken[i] {
			coverage.Untaken = append(coverage.Untaken, name)
		}
	}
	return coverage
}

// watch makes compiled code note when it enters one of the actions that a formula consists of. It leaves out those for
// which leave, which may be nil, returns true.
func (c *Checker) watch(next *syntax.Expr, leave func(meaning) bool) {
	k := c.compiler
	k.watched = make(map[*syntax.Def]int)
	c.watchedActions = nil
	k.eachAction(next, func(name string, m meaning) {
		if leave != nil && leave(m) {
			return
		}
		place := slices.Index(c.watchedActions, name)
		if place < 0 {
			place = len(c.watchedActions)
			c.watchedActions = append(c.watchedActions, name)
		}
		k.watched[m.def] = place
	})
}

// entering notes in the frame that the way leads through a watched action.
func entering(action int, then step) step {
	return func(f *frame) {
		depth := len(f.entered)
		f.entered = append(f.entered, action)
		then(f)
		f.entered = f.entered[:depth]
	}
}

// noteTaken notes the actions of a step that explains its line.
func (c *Checker) noteTaken(actions []int) {
	if len(c.taken) == len(c.watchedActions) && c.frame.why == nil && !c.searching {
		for _, a := range actions {
			c.taken[a] = true
		}
	}
}
