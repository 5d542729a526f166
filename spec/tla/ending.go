package tla

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// A trace specification need not be done when its cursor passes the last line. It may check that line in a further step,
// or draw a balance. This file decides where a behaviour may end; acceptance.go has what the configuration asks of it.

// ending is what a search knows about the end of the log.
type ending struct {
	exits bool // see [traceRun.mayExit]

	// Each is Maybe until it is first needed.
	hasLastStep value.Truth // see [traceRun.needsLastStep]
	stopsShort  value.Truth // see [traceRun.cursorStopsShort]

	stuck        *node // the first that has read everything, may not end, and has no step left; mostly nil
	leftLastLine bool  // a step from before the last line has not moved a cursor that stops short
}

// mostFinalSteps bounds the steps that are followed after the last line. A clock may tick for ever.
const mostFinalSteps = 100

// onward is what the steps from one state lead to.
type onward struct {
	others   []*state // distinct, and none rests on an assumption
	stutters bool     // some step changes nothing
	isVague  bool     // some step rests on an assumption, or there was no time to try all
}

// isAtEnd reports whether the behaviour that leads to a node explains the whole log.
func (r *traceRun) isAtEnd(n *node) bool {
	switch {
	case r.cursor == nil:
		return r.meetsAllGoals(n)
	case n.read < r.cursor.size():
		return r.endsOnLastLine(n)
	case n.assumed:
		return true
	}
	next := onward{isVague: true}
	if !r.exits {
		next = r.onwardFrom(n)
	}
	if len(next.others) == 1 && !next.isVague && r.isNewAfterLog(n, next.others[0]) {
		return false // the specification has no choice but to go on
	}
	isDeadlock := len(next.others) == 0 && !next.stutters && !next.isVague
	if r.unmetGoal(n) == nil && !(isDeadlock && r.needsLastStep(n)) {
		return true
	}
	if r.stuck == nil && len(next.others) == 0 {
		r.stuck = n
	}
	return false
}

// isNewAfterLog reports whether a successor of a node is none of the few states that its behaviour has had since the log
// was read.
func (r *traceRun) isNewAfterLog(n *node, s *state) bool {
	for steps := 0; n != nil && n.read == r.cursor.size(); steps++ {
		if steps == mostFinalSteps || slices.EqualFunc(n.values, s.values, value.Identical) {
			return false
		}
		n = n.parent
	}
	read, known := r.cursor.read(s.values, r.compiler.outside.level+1)
	return known && read == r.cursor.size() // or else it begins the log again
}

// onwardFrom tries the steps from a node, without adding them to the search.
func (r *traceRun) onwardFrom(n *node) (next onward) {
	var others stateSet
	done := r.trySteps(n, false, func(s *state) bool {
		switch {
		case s.assumed:
			next.isVague = true
		case slices.EqualFunc(n.values, s.values, value.Identical):
			next.stutters = true
		default:
			others.add(s)
		}
		return len(others.list) < 2
	})
	next.others = others.list
	next.isVague = next.isVague || !done
	return next
}

// trySteps calls take for the state after each step from a node, until that returns false. With force, conditions that
// are false are passed over. It reports whether it has tried all steps.
func (r *traceRun) trySteps(n *node, force bool, take func(*state) bool) (done bool) {
	f := &r.frame
	r.take = func(s *state) {
		if !take(s) {
			panic(tooMuch{})
		}
	}
	r.compiler.outside.level = n.level
	done = f.bounded(10*defaultWork, func() {
		f.force = force
		r.successorsOf(n)
	})
	r.work -= f.work
	r.take = nil
	f.force = false
	return done
}

// blind returns a node with the cursor of another one, in which all other variables are unknown.
func (r *traceRun) blind(n *node) *node {
	s := n.copy()
	for i := range s.values {
		if !r.cursor.uses(i) { // each is a value of its own, so a step that keeps it can be told from one that does not
			s.values[i] = value.Partial([]value.Value{value.String("")}, []value.Value{value.True})
		}
	}
	return &node{state: s, read: n.read, level: n.level}
}

// mayStutter reports whether some state with the cursor of a node has a step that changes nothing.
func (r *traceRun) mayStutter(n *node) (may bool) {
	n = r.blind(n)
	r.trySteps(n, false, func(s *state) bool {
		may = slices.Equal(n.values, s.values)
		return !may
	})
	return may
}

// needsLastStep reports whether a deadlock after the last line means that the log is refused. That is so if TLC looks
// for deadlocks, and the specification has a step that avoids one there and nowhere else.
func (r *traceRun) needsLastStep(end *node) bool {
	if r.hasLastStep == value.Maybe {
		r.hasLastStep = value.Is(r.options.checksDeadlock && r.mayStutter(end) && !r.mayStutter(end.path()[0]))
	}
	return r.hasLastStep == value.Yes
}

// endsOnLastLine reports whether a node is the end of a specification whose last step leaves the cursor on its line, or
// resets it, and which then stutters to avoid a deadlock.
func (r *traceRun) endsOnLastLine(n *node) bool {
	if n.parent == nil || n.parent.read != r.cursor.size()-1 || n.assumed || !r.cursorStopsShort(n.parent) {
		return false
	}
	r.leftLastLine = true
	next := r.onwardFrom(n)
	isFinal := next.stutters && len(next.others) == 0 && !next.isVague
	return isFinal && r.options.checksDeadlock && r.unmetGoal(n) == nil
}

// cursorStopsShort reports whether no step moves the cursor past the last line, even if all its conditions hold.
func (r *traceRun) cursorStopsShort(beforeLast *node) bool {
	if r.stopsShort == value.Maybe {
		r.stopsShort = value.Is(len(r.cursor) == 1 && r.trySteps(r.blind(beforeLast), true, func(s *state) bool {
			read, known := r.cursor.read(s.values, beforeLast.level+1)
			return known && read < r.cursor.size()
		}))
	}
	return r.stopsShort == value.Yes
}

// mayExit reports whether something keeps TLC from going on after the last line. A constraint that notes the furthest
// line in a register does not.
func (r *traceRun) mayExit() (may bool) {
	k := r.compiler
	boundsCursor := func(name string) bool {
		x := closure{named(name), nil, k.main}
		return r.boundsCursor(x) && !k.has(calling("TLCSet"), x)
	}
	exits := func(name string) bool { return k.finds(exiting(), named(name), nil) }
	_ = k.try(func() {
		may = slices.ContainsFunc(r.options.constraints, boundsCursor) || slices.ContainsFunc(r.options.stepFormulas(), exits)
	})
	return may
}

// exiting returns the search for TLCSet("exit", …).
func exiting() *search {
	return newSearch(func(e *syntax.Expr, _ meaning) value.Truth {
		return value.Is(e.Name == "TLCSet" && len(e.Args) == 2 && e.Args[0].Text() == `"exit"`).Or(value.Maybe)
	})
}
