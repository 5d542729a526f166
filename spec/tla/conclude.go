package tla

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// What the search for one good behaviour has found. judgement.go compares that with what TLC would find.

// conclusion is the part of that result which a [Validation] does not show.
type conclusion struct {
	good                  *node    // where the good behaviour ends; nil if there is none
	unfinished            *failure // a property that is false there, although the behaviour may go on; mostly nil
	hasReadAll            bool     // a behaviour has read the whole log, good or not
	hasFalsePostcondition bool     // that is all which is wrong with it
}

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
	case r.cursor != nil && r.best().read >= r.cursor.size():
		r.refuseEnd(v, r.best())
	default:
		end, notes := r.closestEnd(r.ends(), r.cursor)
		switch {
		case r.postconditionsHold(end):
			r.accept(v, end)
			return
		case !r.stopsAtLastLine(end, notes.best):
			r.refuse(v, end, notes.best)
		case r.acceptsEarlyEnd(end):
			r.accept(v, r.acceptedEnd())
			return
		default:
			r.refuseEarlyEnd(v)
		}
	}
	switch doubted := r.doubted(); {
	case r.cutShort:
		v.Unsure = fmt.Sprintf("the search ended after %d states, before it had tried them all", r.nodes)
	case doubted != nil:
		v.Unsure = r.whyAssumed(doubted)
	case r.leftLastLine:
		v.Unsure = stopsShort
	}
}

// postconditionsHold reports whether the specification itself says that a behaviour is whole, where our cursor leaves
// room for doubt: the level may end one line early, and a second variable may index a table.
func (r *traceRun) postconditionsHold(end *node) bool {
	mayBeWhole := r.cursor.uses(byLevel) && end.read == r.cursor.size()-1
	if r.cursor.hasSeveralVariables() {
		read, _ := r.cursor[0].read(end.values, end.level)
		mayBeWhole = read == len(r.cursor[0].items)
	}
	return mayBeWhole && len(r.postconditions) > 0 && r.falsePostcondition(end) == nil
}

// acceptsEarlyEnd looks for an end of a specification that stops before the last line by its own rule. If a step looks at
// that line all the same, some step must be possible there.
func (r *traceRun) acceptsEarlyEnd(closest *node) bool {
	r.compileExplaining(nil)
	r.compiler.explaining = nil
	looksAtLine := !r.notesAt(closest).record.None()
	for _, end := range r.ends() {
		next, stutters, isKnown := r.stepsFrom(end)
		hasJustArrived := end.parent != nil && end.parent.read < end.read
		isStuck := hasJustArrived && isKnown && !stutters && len(next) == 0
		if r.mayEndAfter(end) && !(looksAtLine && isStuck) {
			r.accepted = end
			return true
		}
	}
	return false
}

// refuseEarlyEnd says why [traceRun.acceptsEarlyEnd] has found no end.
func (r *traceRun) refuseEarlyEnd(v *Validation) {
	if r.failed != nil && (r.failed.broken != nil || r.falseProperty(r.failed) != nil) {
		r.refuseEnd(v, r.failed)
		return
	}
	end, notes := r.closestEnd(r.ends(), nil)
	r.refuse(v, end, notes.best)
	if r.failed == nil && len(r.signs) == 0 {
		v.Unsure = stopsShort
	}
}

const stopsShort = "no step moves the position in the log past the last line, so it is not known whether that line is explained"

// acceptedEnd returns the last node of the accepted behaviour, after its final steps.
func (r *traceRun) acceptedEnd() *node {
	if slices.Contains(r.final.path(), r.accepted) { // or else it is from an earlier attempt
		return r.final
	}
	return r.accepted
}

// accept judges a behaviour that has come to the end.
func (r *traceRun) accept(v *Validation, end *node) {
	r.setFates(v, end, true)
	r.hasReadAll = true
	if end.broken != nil {
		r.noteFalse(v, broken(end.broken.breaks, end.broken))
		r.standAt(end)
		if i := end.broken.breaks; end.broken.read == end.read && len(r.signs) == 0 && slices.Contains(r.options.Invariants, i.name) {
			v.Hint = "the whole log is read by then; if breaking " + i.name + " is how the specification reports success, pass --success-if-broken " + i.name
		}
		return
	}
	if len(r.options.SuccessIfBroken) > 0 && r.leavesLines(end) {
		r.setFates(v, end, false)
		v.Unsure, v.UnsureAt = r.signs[0].name+" is broken before this line is read", r.nextLine(end, nil)
		return
	}
	r.unevaluated = nil
	r.unfinished = r.falseProperty(end)
	switch f := cmp.Or(r.unevaluatedOnWay(end), r.unevaluated, r.falsePostcondition(end)); {
	case f == nil:
		r.pass(v, end)
	case f.kind == FalsePostcondition, f.kind == FailedAssert:
		r.hasFalsePostcondition = true
		r.noteFalse(v, f)
	default:
		v.Unsure, v.UnsureAt = f.text, r.lineOfFailure(f)
		r.standAt(end)
	}
}

// leavesLines reports whether a behaviour ends before lines that the specification could read.
func (r *traceRun) leavesLines(end *node) bool {
	if left := r.cursor.size() - end.read; left != 1 {
		return left > 1
	}
	_, notes := r.closestEnd([]*node{end}, r.cursor)
	return !r.stopsAtLastLine(end, notes.best) && !r.cursorStopsShort(end)
}

// unevaluatedOnWay returns the first invariant that is neither true nor false on the way to a node; nil if there is none.
func (r *traceRun) unevaluatedOnWay(end *node) *failure {
	for _, n := range end.path() {
		if i := n.undecided; i != nil && i.dropped {
			return &failure{kind: OutOfBudget, at: n, formula: i, text: i.name + " takes too long to evaluate"}
		} else if i != nil {
			return r.lacksValue(i, n)
		}
	}
	return nil
}

// pass notes a behaviour with which nothing is wrong.
func (r *traceRun) pass(v *Validation, end *node) {
	r.setFates(v, end, true)
	r.standAt(end)
	if r.isIdle(end) {
		v.Unsure = "every line is passed over: no step takes an action, or changes more than the position in the log"
		return
	}
	r.good = end
}

// refuseClosest refuses the next line in the one of some nodes that comes closest to a step.
func (r *traceRun) refuseClosest(v *Validation, ends []*node) {
	end, notes := r.closestEnd(ends, r.cursor)
	r.refuse(v, end, notes.best)
	v.Refusal.States = len(ends)
}

// refuse notes the line that is next in a node, which no step explains. why may be nil.
func (r *traceRun) refuse(v *Validation, end *node, why *Reason) {
	r.setFates(v, end, false)
	if n := end.broken; n != nil && (n != end || !r.asksForStep(n.breaks)) {
		r.noteFalse(v, broken(n.breaks, n))
	}
	r.standAt(end)
	v.Refused = r.nextLine(end, why)
	if r.cursor == nil && v.Refused <= len(v.Fates) {
		for i := range v.Fates[:max(0, v.Refused-1)] {
			v.Fates[i] = Explained
		}
	}
	v.Refusal = Refusal{Reason: r.withChanges(why, end), States: len(r.ends())}
	if v.Hint = r.unknownWord(why); v.Hint != "" {
		v.Refusal.Reason = nil // it is about some other kind of line
	} else {
		v.Hint = r.eventOf(why, v.Refused)
	}
}

// asksForStep reports whether an invariant uses ENABLED. If it is false where a line is refused, it says the same.
func (r *traceRun) asksForStep(i *invariant) (asks bool) {
	_ = r.compiler.try(func() { asks = r.compiler.has(calling("ENABLED"), i.at) })
	return asks
}

// refuseEnd notes a behaviour that has read the whole log, but may not end there.
func (r *traceRun) refuseEnd(v *Validation, end *node) {
	r.hasReadAll = true
	r.setFates(v, end, true)
	if end.broken != nil {
		r.accept(v, end)
		return
	}
	if len(r.signs) > 0 {
		r.standAt(end)
		v.Broken, v.BrokenAt = r.signs[0].name, r.lastLine(end)
		v.How = "is still true after this line, and only breaking it means success"
		return
	}
	r.stepsFrom(end)
	if r.frame.fault.at != nil {
		r.refuseAssert(v, end)
	} else if f := r.falseProperty(end); f != nil {
		r.noteFalse(v, f)
	} else {
		r.refuseLastStep(v, end)
	}
}

// refuseLastStep notes a deadlock after the last line.
func (r *traceRun) refuseLastStep(v *Validation, end *node) {
	_, notes := r.closestEnd([]*node{end}, nil) // the steps that read no line count too
	r.refuse(v, end, notes.best)
	v.Refused, v.Refusal.States = r.lastLine(end), 1
	v.Hint = "the specification has read this last line, but cannot take the step that ends it, so TLC reports a deadlock"
}

// refuseAssert notes a node from which a step runs into a false Assert.
func (r *traceRun) refuseAssert(v *Validation, n *node) {
	_, notes := r.closestEnd([]*node{n}, nil)
	if r.cursor == nil || n.read < r.cursor.size() {
		r.refuse(v, n, notes.best)
		return
	}
	r.standAt(n)
	v.Broken, v.BrokenAt, v.BrokenReason = "an Assert", r.lastLine(n), r.withChanges(notes.best, n)
	v.How = "fails after this line"
}

// noteFalse notes a formula that is false.
func (r *traceRun) noteFalse(v *Validation, f *failure) {
	r.standAt(f.at)
	v.Broken, v.BrokenAt = f.name, r.lastLine(f.at)
	formula, bound := f.formula, ""
	switch f.kind {
	case TemporalViolated:
		v.How = "is not true of a behaviour that comes to this line"
		if f.culprit == nil || f.culprit.negated {
			return
		}
		formula, bound = f.culprit.atom.test, f.culprit.atom.bound
	case FalsePostcondition:
		r.compiler.outside.search = &f.after
		defer func() { r.compiler.outside.search = nil }()
	}
	k := r.compiler
	k.explaining, r.falsified = k.explainingFor(nil), []*invariant{formula}
	clear(k.ready)
	why := r.Falsified(formula.name)
	k.explaining = nil
	at := f.at
	if formula.onSteps {
		at = cmp.Or(at.parent, at)
	}
	if v.BrokenReason = r.withChanges(why, at); why != nil {
		why.For += bound
	}
}

// withChanges adds to a reason, which may be nil, the steps that last changed what it has read in a node.
func (r *traceRun) withChanges(why *Reason, end *node) *Reason {
	for i := 0; why != nil && i < len(why.Reads); i++ {
		read, n := &why.Reads[i], end
		for n.parent != nil && value.Identical(read.of(n.values), read.of(n.parent.values)) {
			n = n.parent
		}
		if read.By = (Change{}); n.parent != nil {
			read.By = r.changeInto(n)
		}
	}
	return why
}

// changeInto describes the step into a node. Its Ref is the number of a line; 0 if that is not known.
func (r *traceRun) changeInto(n *node) (change Change) {
	if len(n.actions) > 0 {
		change.Action = r.watchedActions[n.actions[0]]
	}
	line := r.lineInto(n)
	if line == 0 {
		side := "before"
		if r.cursor != nil && n.read == r.cursor.size() {
			side = "after"
		}
		line = r.nextLine(n, nil)
		change.Action = cmp.Or(change.Action, "a step") + ", without a line, " + side + " this one"
	}
	change.Ref = uint64(max(line, 0))
	return change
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

// standAt makes the checker stand where it would after the behaviour that ends in a node.
func (r *traceRun) standAt(end *node) {
	r.before = nil
	for _, n := range end.path()[1:] {
		r.noteTaken(n.actions)
		r.link(n.state, n.parent.state)
		r.before = []*state{n.parent.state}
	}
	r.states, r.compiler.outside.level = []*state{end.state}, end.level
}
