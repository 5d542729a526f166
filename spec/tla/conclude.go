package tla

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// What a search through the log of a trace specification has found, and why.

// conclude fills in the result.
func (r *traceRun) conclude(v *Validation) {
	switch {
	case r.accepted != nil && !r.accepted.assumed:
		r.accept(v, r.acceptedEnd())
		return
	case len(r.ends()) == 0:
		v.Unsure = r.options.Init + " depends on something unknown, or has no value"
		r.setFates(v, nil, false)
		return
	case r.failed != nil:
		r.refuseEnd(v, r.failed)
	default:
		end, notes := r.closestEnd(r.ends(), r.cursor)
		if r.stopsAtLastLine(end, notes.best) || r.postconditionsHold(end) {
			r.accept(v, end)
			return
		}
		r.refuse(v, end, notes.best)
	}
	switch doubted := r.doubted(); {
	case r.cutShort:
		v.Unsure = fmt.Sprintf("the search ended after %d states, before it had tried them all", r.nodes)
	case doubted != nil:
		v.Unsure = r.whyAssumed(doubted)
	case r.leftLastLine:
		v.Unsure = "no step moves the position in the log past the last line, so it is not known whether one has read it"
	}
}

// acceptedEnd returns the last node of the accepted behaviour, after its final steps.
func (r *traceRun) acceptedEnd() *node {
	if slices.Contains(r.final.path(), r.accepted) { // or else it is from an earlier attempt
		return r.final
	}
	return r.accepted
}

// accept notes a behaviour that has read the whole log.
func (r *traceRun) accept(v *Validation, end *node) {
	r.setFates(v, end, true)
	switch broken := end.broken; {
	case broken != nil:
		r.noteBroken(v, broken, broken.breaks)
		if r.maySignalSuccess(broken) {
			v.Unsure = "every line is read, and breaking " + v.Broken + " may be how the specification says so; if it is, leave it out of the configuration"
		}
	case r.isIdle(end):
		v.Unsure = "every line is passed over: no step takes an action, or changes more than the position in the log"
	default:
		r.skipOpenGoals(end)
		r.checkPostconditions(v, end)
	}
	r.standAt(end)
}

// refuse notes the line that is next in a node, which no step explains. why may be nil.
func (r *traceRun) refuse(v *Validation, end *node, why *Reason) {
	r.setFates(v, end, false)
	if broken := end.broken; broken != nil {
		r.noteBroken(v, broken, broken.breaks)
	}
	r.standAt(end)
	v.Refused = r.nextLine(end, why)
	if r.cursor == nil {
		for i := range v.Fates[:max(0, v.Refused-1)] {
			v.Fates[i] = Explained
		}
	}
	v.Refusal = Refusal{Reason: why, States: len(r.ends())}
	for i := 0; why != nil && i < len(why.Reads); i++ {
		why.Reads[i].By = r.last(&why.Reads[i])
	}
	v.Hint = cmp.Or(r.unknownWord(why), r.eventOf(why))
}

// refuseEnd notes a behaviour that has read the whole log, but may not end there.
func (r *traceRun) refuseEnd(v *Validation, end *node) {
	if end.broken != nil {
		r.accept(v, end)
		return
	}
	if goal := r.unmetGoal(end); goal != nil {
		r.setFates(v, end, true)
		r.noteBroken(v, end, goal)
		return
	}
	_, notes := r.closestEnd([]*node{end}, nil) // the steps that read no line count too
	r.refuse(v, end, notes.best)
	v.Refused = r.lastLine(end)
	v.Hint = "the specification has read this last line, but cannot take the step that ends it, so TLC reports an error"
	if r.hasOtherSignal() {
		v.Unsure = "every line is read, and then the specification has a deadlock; if TLC runs with -deadlock, add CHECK_DEADLOCK FALSE to the configuration"
	}
}

// noteBroken notes a formula that is false in a node.
func (r *traceRun) noteBroken(v *Validation, n *node, broken *invariant) {
	r.standAt(n)
	r.falsified = []*invariant{broken}
	v.Broken = broken.name
	v.BrokenReason = r.Falsified(broken.name)
	v.BrokenAt = r.lastLine(n)
}

// isIdle reports whether the behaviour that ends in a node does nothing but read lines, although it has more to do.
func (r *traceRun) isIdle(end *node) bool {
	hasState := false
	for v := range r.module.Variables {
		hasState = hasState || !r.cursor.uses(v)
	}
	for n := end; n.parent != nil; n = n.parent {
		if len(n.actions) > 0 || r.changes(n.parent, n) {
			return false
		}
	}
	return hasState && end.parent != nil
}

// line returns the line of the log that is item i of a track, from 0.
func (r *traceRun) line(t *track, i int) int {
	i = max(i, 0)
	if i < len(t.items) {
		if line := r.compiler.outside.lineOf(t.items[i]); line > 0 {
			return line
		}
		i += len(r.log) - len(t.items) // the specification made its own records, perhaps without a header
	}
	return max(1, min(i+1, len(r.log)))
}

// nextLine returns the line that is next in a node. Of several tracks it takes the one that a reason is about, which may
// be nil, or else the first line.
func (r *traceRun) nextLine(n *node, why *Reason) int {
	var pending []int
	for i := range r.cursor {
		t := &r.cursor[i]
		if read, _ := t.read(n.values, n.level); read < len(t.items) {
			pending = append(pending, r.line(t, read))
		}
	}
	looked := 0
	if why != nil {
		looked = r.compiler.outside.lines[why.record]
	}
	switch {
	case looked > 0 && (r.cursor == nil || slices.Contains(pending, looked)):
		return looked
	case len(pending) > 0:
		return slices.Min(pending)
	case r.cursor != nil:
		return len(r.log)
	}
	return r.line(&track{}, n.read)
}

// lineInto returns the line that the step into a node has read; 0 if it has read none.
func (r *traceRun) lineInto(n *node) int {
	if r.cursor == nil {
		return r.line(&track{}, n.read-1)
	}
	for i := range r.cursor {
		t := &r.cursor[i]
		before, _ := t.read(n.parent.values, n.parent.level)
		if after, _ := t.read(n.values, n.level); after != before {
			return r.line(t, before)
		}
	}
	return 0
}

// lastLine returns the last line that was read on the way to a node, or else the first that will be.
func (r *traceRun) lastLine(n *node) int {
	for ; n.parent != nil; n = n.parent {
		if line := r.lineInto(n); line > 0 {
			return line
		}
	}
	if len(r.cursor) == 1 && n.read > 0 { // Init has read it
		return r.line(&r.cursor[0], n.read-1)
	}
	return r.nextLine(n, nil)
}

// setFates notes which lines a behaviour has read. end is nil if there is none.
func (r *traceRun) setFates(v *Validation, end *node, accepted bool) {
	tracks := r.cursor
	if tracks == nil {
		tracks = cursor{{items: r.log}}
	}
	for i := 0; i < len(tracks) && len(r.log) > 0; i++ {
		t, read := &tracks[i], 0
		if end != nil && r.cursor != nil {
			read, _ = t.read(end.values, end.level)
		}
		for k := range t.items {
			fate := &v.Fates[r.line(t, k)-1]
			if accepted || k < read {
				*fate = Explained
			} else if *fate == Unread {
				*fate = Unreached
			}
		}
	}
}

// closestEnd returns the one of some nodes that comes closest to a step, with the reasons. Only the steps that move a
// cursor count, unless that is nil.
func (r *traceRun) closestEnd(ends []*node, moved cursor) (end *node, best *notes) {
	k := r.compiler
	k.explaining = k.explainingFor(moved)
	clear(k.ready)
	_ = k.try(func() {
		if next := r.compileNext(r.reach); next != nil { // or else the plain one leaves coarser notes
			r.next = next
		}
	})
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

// eventOf shows the event that a reason is about, if the log is a document. That may have all events in one line.
func (r *traceRun) eventOf(why *Reason) string {
	if r.options.Document == nil || why == nil || why.record.None() {
		return ""
	}
	return "the event is " + why.record.String()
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

// stopsAtLastLine reports whether a specification has ended by its own rule. One that compares each state with its line
// says `l < Len(Log)`, and never moves its cursor past the end.
func (r *traceRun) stopsAtLastLine(end *node, why *Reason) (stops bool) {
	if len(r.cursor) != 1 || end.read != r.cursor.size()-1 || why == nil || why.condition.body == nil {
		return false
	}
	k, condition := r.compiler, why.condition
	condition.home = cmp.Or(condition.home, k.main)
	r.aside(func() {
		stops = r.boundsCursor(condition) && k.has(calling("Len"), condition) && why.Held < lineWeight
	})
	return stops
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
		e := &Event{Ref: uint64(r.lineInto(n))}
		if len(n.actions) > 0 {
			e.Action = r.watchedActions[n.actions[0]]
		}
		if e.Ref == 0 {
			side := "before"
			if r.cursor != nil && n.read == r.cursor.size() {
				side = "after"
			}
			e.Ref = uint64(r.nextLine(n, nil))
			e.Action = cmp.Or(e.Action, "a step") + ", without a line, " + side + " this one"
		}
		r.follow(e, n.parent.values, n.values)
		r.noteTaken(n.actions)
		r.link(n.state, n.parent.state)
		r.before = []*state{n.parent.state}
	}
	r.states, r.compiler.outside.level = []*state{end.state}, end.level
}
