package tla

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// Why no step of a trace specification explains a line. closest.go compiles the steps for that.

// closestEnd returns the one of some nodes that comes closest to a step, with the reasons. For moved, see
// [traceRun.compileExplaining].
func (r *traceRun) closestEnd(ends []*node, moved cursor) (end *node, best *notes) {
	k := r.compiler
	r.compileExplaining(moved)
	work := 0
	for _, n := range ends {
		notes := r.notesAt(n)
		if best == nil || notes.best != nil && (best.best == nil || notes.best.Held > best.best.Held) {
			end, best = n, notes
		}
		work += r.frame.work
		if work > traceWork {
			break
		}
	}
	if notes := r.notesByConstraints(end); notes != nil {
		best = notes
	}
	k.explaining = nil
	if best.best != nil {
		best.best.Reads = slices.DeleteFunc(best.best.Reads, func(read Read) bool { return r.cursor.uses(read.variable) })
	}
	return end, best
}

// compileExplaining compiles Next once more, so that it leaves exact notes. Only the steps that move a cursor remain,
// unless that is nil.
func (r *traceRun) compileExplaining(moved cursor) {
	k := r.compiler
	k.explaining = k.explainingFor(moved)
	clear(k.ready)
	_ = k.try(func() {
		if next := r.compileNext(r.reach); next != nil { // or else the plain one leaves coarser notes
			r.next = next
		}
	})
}

// notesByConstraints tries the action constraints without Next; nil if that gives no certain reason. Where they name the
// action of a line, why it is impossible says more than how another step differs from it.
func (r *traceRun) notesByConstraints(n *node) *notes {
	k, next := r.compiler, r.next
	defer func() { r.next = next }()
	passes := false
	r.next = func(*frame) { passes = true }
	err := k.try(func() {
		for _, name := range r.options.actionConstraints {
			r.next = k.action(named(name), nil, false, r.next)
		}
	})
	if err != nil || r.next == nil || len(r.options.actionConstraints) == 0 {
		return nil
	}
	r.frame.grow(k.slots)
	if notes := r.notesAt(n); !passes && notes.best != nil && notes.doubted.Source == nil {
		return notes
	}
	return nil
}

// unknownWord explains a reason that compares a string of the log with one of the specification, if the specification
// has no use for the first. That is how a line with an unknown event fails.
func (r *traceRun) unknownWord(why *Reason) string {
	if why == nil || len(why.Reads) > 0 || why.Left.None() {
		return ""
	}
	word, isText := why.Left.Text()
	expected := why.Right
	if expected.IsSet() {
		expected = value.Example(expected)
	}
	if isText && !r.spells(why.Left) && r.spells(expected) {
		return fmt.Sprintf("no step of the specification has the string %q; it may lack an action for this kind of line", word)
	}
	return ""
}

// eventOf shows the event that a reason is about, if the line does not: it is not known, or the log is a document,
// which may have all events in one line.
func (r *traceRun) eventOf(why *Reason, line int) string {
	if r.options.Document == nil && line != NoLine || why == nil || why.record.None() {
		return ""
	}
	return "the event is " + why.record.Quoted()
}

// spells reports whether the steps of the specification have a string, as a literal or as a constant.
func (r *traceRun) spells(word value.Value) bool {
	spelling := newSearch(func(e *syntax.Expr, m meaning) value.Truth {
		v := cmp.Or(m.constant, e.Value)
		is := !v.None() && (value.Identical(v, word) || v.IsSet() && value.In(word, v) == value.Yes)
		return value.Is(is).Or(value.Maybe)
	})
	inFormula := func(name string) bool { return r.compiler.hasSafely(spelling, named(name)) }
	return !word.None() && word.Kind() == value.KindString && slices.ContainsFunc(r.options.stepFormulas(), inFormula)
}

// notesAt tries the steps from a node once more, and returns what was in their way.
func (r *traceRun) notesAt(n *node) *notes {
	r.states, r.compiler.outside.level = []*state{n.state}, n.level
	return r.noting(func(*frame) { r.successorsOf(n) })
}

// whyAssumed names the unknown condition on the way to a node.
func (r *traceRun) whyAssumed(n *node) string {
	for n.parent != nil && n.parent.assumed {
		n = n.parent
	}
	states := r.states
	defer func() { r.states = states }()
	if n.parent != nil {
		if _, f := r.allSteps(n.parent); f != nil && f.place.Source == nil {
			return f.text
		}
		if at := r.notesAt(n.parent).doubted; at.Source != nil {
			return unknownAt(at)
		}
	}
	return "a step depends on something unknown, or has no value"
}
