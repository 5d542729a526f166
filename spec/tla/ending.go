package tla

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// A trace specification need not be done when its cursor passes the last line. It may check that line in a further step,
// or draw a balance. This file decides where a behaviour may end; acceptance.go has what the configuration asks of it.

// ending is what a search knows about the end of the log.
type ending struct {
	exits bool // TLC takes no step after the last line, see [traceRun.mayExit]

	// Each is Maybe until it is first needed.
	hasLastStep value.Truth // see [traceRun.needsLastStep]
	stopsShort  value.Truth // see [traceRun.cursorStopsShort]

	final        *node // where the accepted behaviour ends after its final steps; nil if they were not followed
	failed       *node // the first end of final steps that was not accepted; mostly nil
	leftLastLine bool  // a step from before the last line has not moved a cursor that stops short
}

// mostFinalStates bounds the states that are tried after the last line.
const mostFinalStates = 1000

// finalSteps is the search through the steps after the last line of one behaviour. They count against the log only if they
// all come to an end, and none to a good one. Steps that go on for ever, as those of a clock do, say nothing about the log.
type finalSteps struct {
	*traceRun
	visited statesByLine
	count   int
	end     *node        // the first good end, or else the first bad one; nil while there is none
	unmet   []*invariant // the goals <>P that no state has met so far
}

// isAtEnd reports whether the behaviour that leads to a node explains the whole log.
func (r *traceRun) isAtEnd(n *node) bool {
	switch {
	case r.cursor == nil:
		return r.meetsAllGoals(n)
	case n.read < r.cursor.size():
		return r.endsOnLastLine(n)
	case n.rank() != sound || r.exits:
		return true
	}
	steps := &finalSteps{traceRun: r, visited: statesByLine{}}
	for _, g := range r.goals {
		if !g.stays && r.isMet(g, n) == value.No {
			steps.unmet = append(steps.unmet, g.invariant)
		}
	}
	switch steps.mayEnd(n) {
	case value.No:
		r.failed = cmp.Or(r.failed, steps.end)
		r.stopMerging() // invariants and goals may tell names apart
		return false
	case value.Yes:
		r.final = steps.end
	}
	return true
}

// mayEnd says whether the steps from a node lead to a good end. It is Maybe if some have no end, or that is not known.
func (s *finalSteps) mayEnd(n *node) value.Truth {
	s.count++
	s.unmet = slices.DeleteFunc(s.unmet, func(goal *invariant) bool { return s.truthAt(goal, n) != value.No })
	next, stutters, isKnown := s.stepsFrom(n)
	if !isKnown || s.count+len(next) > mostFinalStates {
		return value.Maybe
	}
	if len(next) == 0 {
		isGood := s.isGoodEnd(n, stutters)
		if isGood || s.end == nil {
			s.end = n
		}
		return value.Is(isGood)
	}
	for _, to := range next {
		if to.read != n.read || to.repeats() {
			return value.Maybe
		}
		if to.broken == nil {
			s.judge(to)
		}
		if !s.visited.add(to, to.state) {
			continue
		}
		if t := s.mayEnd(to); t != value.No {
			return t
		}
	}
	return value.No
}

// isGoodEnd judges a node that no step changes.
func (s *finalSteps) isGoodEnd(n *node, stutters bool) bool {
	isUnmet := func(g goal) bool { return g.stays && s.isMet(g, n) == value.No }
	if n.broken != nil || len(s.unmet) > 0 || slices.ContainsFunc(s.goals, isUnmet) {
		return false
	}
	return stutters || !s.needsLastStep(n)
}

// repeats reports whether the behaviour of a node has had its state before, since it read its last line.
func (n *node) repeats() bool {
	for before := n.parent; before != nil && before.read == n.read; before = before.parent {
		if slices.EqualFunc(before.values, n.values, value.Identical) {
			return true
		}
	}
	return false
}

// stepsFrom returns the other nodes that the steps from one lead to, without adding them to the search, and whether
// some step changes nothing. isKnown is false if a step rests on an assumption, or if there are too many.
func (r *traceRun) stepsFrom(n *node) (next []*node, stutters, isKnown bool) {
	isKnown = r.trySteps(n, false, func(s *state) bool {
		if slices.EqualFunc(n.values, s.values, value.Identical) {
			stutters = true
			return !s.assumed
		}
		read := r.linesRead(s, n.level+1, n.read)
		to := n.successor(s, read)
		to.actions = slices.Clone(r.frame.entered)
		next = append(next, &to)
		return !s.assumed && len(next) < mostFinalStates
	})
	return next, stutters, isKnown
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

// needsLastStep reports whether a deadlock after the last line is an error. That is so if TLC looks for deadlocks, and
// the specification has a step that avoids one there, but not before the last line.
func (r *traceRun) needsLastStep(end *node) bool {
	if r.hasLastStep == value.Maybe {
		before := end
		for before.parent != nil && before.read == end.read {
			before = before.parent
		}
		r.hasLastStep = value.Is(r.options.checksDeadlock && r.mayStutter(end) && !r.mayStutter(before))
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
	next, stutters, isKnown := r.stepsFrom(n)
	isFinal := stutters && len(next) == 0 && isKnown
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

// mayExit reports whether a bound on the cursor or TLCSet("exit", …) keeps TLC from going on after the last line. A
// constraint that notes the furthest line in a register does not.
func (r *traceRun) mayExit() (may bool) {
	k, o := r.compiler, &r.options
	boundsCursor := func(e *syntax.Expr) bool {
		x := closure{e, nil, k.main}
		return r.boundsCursor(x) && k.has(k.changing, x) && !k.has(calling("TLCSet"), x)
	}
	exits := func(name string) bool { return k.finds(exiting(), named(name), nil) }
	_ = k.try(func() {
		may = slices.ContainsFunc(r.constraints(), boundsCursor) || slices.ContainsFunc(slices.Concat(o.stepFormulas(), o.Invariants), exits)
	})
	return may
}

// exiting returns the search for TLCSet("exit", …).
func exiting() *search {
	return newSearch(func(e *syntax.Expr, _ meaning) value.Truth {
		return value.Is(e.Name == "TLCSet" && len(e.Args) == 2 && e.Args[0].Text() == `"exit"`).Or(value.Maybe)
	})
}
