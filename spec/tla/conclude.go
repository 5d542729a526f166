package tla

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// What a search through the log of a trace specification has found, and why.

// conclude fills in the result.
func (r *traceRun) conclude(v *Validation) {
	end, doubted := r.accepted, r.doubted()
	if end != nil && end.assumed {
		end = nil
	}
	if end == nil && len(r.ends()) == 0 {
		v.Unsure = r.options.Init + " depends on something unknown, or has no value"
		r.setFates(v, 0, false)
		return
	}
	accepted := end != nil
	var notes *notes
	if !accepted {
		end, notes = r.closestEnd()
		accepted = r.stopsAtLastLine(end, notes.best) || r.postconditionsHold(end)
	}
	r.setFates(v, end.read, accepted)

	if broken := end.broken; broken != nil {
		r.standAt(broken)
		r.falsified = []*invariant{broken.breaks}
		v.Broken, v.BrokenReason = broken.breaks.name, r.Falsified(broken.breaks.name)
		v.BrokenAt = r.line(broken.read - 1)
	}
	r.standAt(end)
	if accepted {
		return
	}

	v.Refused = r.line(end.read)
	if r.cursor == nil && notes.line > 0 {
		v.Refused = notes.line
		r.setFates(v, notes.line-1, false)
	}
	v.Refusal = Refusal{Reason: notes.best, States: len(r.ends())}
	for i := 0; notes.best != nil && i < len(notes.best.Reads); i++ {
		notes.best.Reads[i].By = r.last(&notes.best.Reads[i])
	}
	switch {
	case r.cutShort:
		v.Unsure = fmt.Sprintf("the search ended after %d states, before it had tried them all", r.nodes)
	case doubted != nil:
		v.Unsure = r.whyAssumed(doubted)
	}
}

// line returns the line of the log that the cursor points to after it has read so many.
func (r *traceRun) line(read int) int {
	read = max(read, 0)
	if r.cursor != nil && read < len(r.cursor.items) {
		if line := r.compiler.outside.lineOf(r.cursor.items[read]); line > 0 {
			return line
		}
		read += len(r.log) - len(r.cursor.items) // the specification made its own records, perhaps without a header
	}
	return max(1, min(read+1, len(r.log)))
}

func (r *traceRun) setFates(v *Validation, read int, accepted bool) {
	count := len(r.log)
	if r.cursor != nil {
		count = len(r.cursor.items)
	}
	for i := 0; i < count && len(r.log) > 0; i++ {
		v.Fates[r.line(i)-1] = Unreached
		if accepted || i < read {
			v.Fates[r.line(i)-1] = Explained
		}
	}
}

// closestEnd returns the one of the furthest nodes that comes closest to the next line, with the reasons.
func (r *traceRun) closestEnd() (end *node, best *notes) {
	k := r.compiler
	if r.cursor != nil && r.cursor.variable != byLevel { // why a step without a line is impossible says nothing
		_ = k.try(func() {
			k.advancing = k.advancingSearch(r.cursor)
			r.next = r.compileNext(r.reach)
		})
		k.advancing = nil
	}
	for _, n := range r.ends() {
		notes := r.notesAt(n)
		if best == nil || notes.best != nil && (best.best == nil || notes.best.Held > best.best.Held) {
			end, best = n, notes
		}
	}
	if best.best != nil && r.cursor != nil {
		best.best.Reads = slices.DeleteFunc(best.best.Reads, func(read Read) bool { return read.variable == r.cursor.variable })
	}
	return end, best
}

// notesAt tries the steps from a node once more, and returns what was in their way.
func (r *traceRun) notesAt(n *node) *notes {
	r.states, r.compiler.outside.level = []*state{n.state}, n.level
	return r.noting(func(*frame) { r.successorsOf(n) })
}

// stopsAtLastLine reports whether a specification has ended by its own rule. One that compares each state with its line
// says `l < Len(Log)`, and never moves its cursor past the end.
func (r *traceRun) stopsAtLastLine(end *node, why *Reason) (stops bool) {
	if r.cursor == nil || end.read != len(r.cursor.items)-1 || why == nil || why.condition.body == nil {
		return false
	}
	k, condition := r.compiler, why.condition
	condition.home = cmp.Or(condition.home, k.main)
	r.aside(func() {
		stops = r.readsOnlyCursor(condition) && k.has(calling("Len"), condition) && !k.has(r.indexingLog(), condition) && why.Held == 0
	})
	return stops
}

// postconditionsHold reports whether the specification itself says that a behaviour which ends one line early is whole.
func (r *traceRun) postconditionsHold(end *node) bool {
	if r.cursor == nil || r.cursor.variable != byLevel || end.read != len(r.cursor.items)-1 || len(r.options.postconditions) == 0 {
		return false
	}
	k, f := r.compiler, &r.frame
	k.outside.diameter = end.level
	return !slices.ContainsFunc(r.options.postconditions, func(name string) bool {
		t := value.Maybe
		r.aside(func() {
			run := k.expr(named(name), nil, false)
			f.grow(k.slots)
			f.now = end.values
			t = run(f).Truth()
		})
		return t != value.Yes
	})
}

// whyAssumed names the unknown condition on the way to a node.
func (r *traceRun) whyAssumed(n *node) string {
	for n.parent != nil && n.parent.assumed {
		n = n.parent
	}
	states := r.states
	defer func() { r.states = states }()
	if n.parent != nil {
		if at := r.notesAt(n.parent).doubted; at.Source != nil {
			return unknownAt(at)
		}
	}
	return "a step depends on something unknown, or has no value"
}

// standAt makes the checker stand where it would after the behaviour that ends in a node.
func (r *traceRun) standAt(end *node) {
	clear(r.trail)
	r.before = nil
	for _, n := range end.path()[1:] {
		e := &Event{Ref: uint64(r.line(n.parent.read))}
		if len(n.actions) > 0 {
			e.Action = r.watchedActions[n.actions[0]]
		}
		if n.read == n.parent.read {
			e.Action = cmp.Or(e.Action, "a step") + ", without a line, before this one"
		}
		r.follow(e, n.parent.values, n.values)
		r.noteTaken(n.actions)
		r.link(n.state, n.parent.state)
		r.before = []*state{n.parent.state}
	}
	r.states, r.compiler.outside.level = []*state{end.state}, end.level
}
