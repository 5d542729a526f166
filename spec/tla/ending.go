package tla

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// A trace specification need not be done when its cursor passes the last line. It may check that line in a further step,
// or draw a balance. This file decides where one behaviour may end.

// ending is what a search knows about the end of the log.
type ending struct {
	hasIdled bool // a step has changed nothing, although more than one line was left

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
	end     *node // the first good end, or else the first bad one; nil while there is none
}

// isAtEnd reports whether the behaviour that leads to a node explains the whole log.
func (r *traceRun) isAtEnd(n *node) bool {
	switch {
	case len(r.options.SuccessIfBroken) > 0 && len(r.signs) > 0:
		return r.breaksSign(n)
	case r.cursor == nil:
		return r.couldStop(n)
	case n.read < r.cursor.size():
		return r.endsOnLastLine(n)
	}
	return r.mayEndAfter(n)
}

// couldStop reports whether the properties and postconditions would hold if TLC's search ended in a node.
func (r *traceRun) couldStop(n *node) bool {
	return r.falseProperty(n) == nil && r.checkPostconditions(n, statistics{generated: n.level, distinct: n.level, diameter: n.level}) == nil
}

// waitsForLog reports whether the configuration says when the log is read: by a sign of success, or by a formula about
// the log that is not true from the start.
func (r *traceRun) waitsForLog() bool {
	readsLog := func(name string) bool { return r.compiler.hasSafely(r.compiler.readingLog(), named(name)) }
	if len(r.signs) > 0 {
		return true
	}
	return slices.ContainsFunc(slices.Concat(r.options.Properties, r.options.postconditions), readsLog) &&
		!r.couldStop(&node{state: r.firstStates[0], level: 1})
}

// mayEndAfter reports whether the final steps from a node allow its behaviour to end.
func (r *traceRun) mayEndAfter(n *node) bool {
	switch {
	case n.rank() != sound:
		return true
	case len(r.signs) > 0: // TLC goes no further
		return r.breaksSign(n)
	}
	steps := &finalSteps{traceRun: r, visited: statesByLine{}}
	switch steps.mayEnd(n) {
	case value.No:
		r.failed = cmp.Or(r.failed, steps.end)
		r.stopMerging() // invariants and properties may tell names apart
		return false
	case value.Yes:
		r.final = steps.end
	}
	return true
}

// mayEnd says whether the steps from a node lead to a good end. It is Maybe if some have no end, or that is not known.
func (s *finalSteps) mayEnd(n *node) value.Truth {
	s.count++
	next, stutters, isKnown := s.stepsFrom(n)
	if s.frame.fault.at != nil { // an Assert has failed
		s.end = cmp.Or(s.end, n)
		return value.No
	}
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
	if n.broken != nil || s.falseProperty(n) != nil {
		return false
	}
	return stutters || !s.needsLastStep(n)
}

// repeats reports whether the behaviour of a node has had its state before, since it read its last line.
func (n *node) repeats() bool {
	for before := n.parent; before != nil && before.read == n.read; before = before.parent {
		if before.equals(n.state) {
			return true
		}
	}
	return false
}

// stepsFrom returns the other nodes that the steps from one lead to, without adding them to the search, and whether
// some step changes nothing. isKnown is false if a step rests on an assumption, or if there are too many.
func (r *traceRun) stepsFrom(n *node) (next []*node, stutters, isKnown bool) {
	isKnown = r.trySteps(n, false, func(s *state) bool {
		if n.equals(s) {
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
	r.compiler.outside.level, *f.fault = n.level, fault{}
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
		if !r.cursor.uses(i) {
			s.values[i] = newUnknown()
		}
	}
	return &node{state: s, read: n.read, level: n.level}
}

// newUnknown returns an unknown value of its own, so a step that keeps it can be told from one that computes with it.
func newUnknown() value.Value {
	return value.Partial([]value.Value{value.String("")}, []value.Value{value.True})
}

// mayStutter reports whether some state with the cursor of a node has a step that changes nothing, at once or after one
// other step. A step such as done' = TRUE does so from its second time on.
func (r *traceRun) mayStutter(end *node) (may bool) {
	first := r.blind(end)
	from := []*node{first}
	for i := 0; i < len(from) && !may; i++ {
		n := from[i]
		r.trySteps(n, false, func(s *state) bool {
			may = slices.Equal(n.values, s.values)
			if n == first && len(from) < mostFinalStates {
				for i, v := range s.values {
					if v.IsUnknown() {
						s.values[i] = newUnknown()
					}
				}
				from = append(from, &node{state: s, read: n.read, level: n.level + 1})
			}
			return !may
		})
	}
	return may
}

// needsLastStep reports whether a deadlock after the last line is an error. That is so if TLC looks for deadlocks, and
// the specification has a step that avoids one there, which it was not seen to take earlier.
func (r *traceRun) needsLastStep(end *node) bool {
	if r.hasLastStep == value.Maybe {
		r.hasLastStep = value.Is(r.options.checksDeadlock && !r.hasIdled && r.mayStutter(end))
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
	return isFinal && (r.options.checksDeadlock || len(r.properties) > 0) && r.falseProperty(n) == nil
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

// exiting returns the search for TLCSet("exit", …).
func exiting() *search {
	return newSearch(func(e *syntax.Expr, _ meaning) value.Truth {
		return value.Is(e.Name == "TLCSet" && len(e.Args) == 2 && e.Args[0].Text() == `"exit"`).Or(value.Maybe)
	})
}
