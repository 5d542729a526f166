package tla

import (
	"cmp"
	"fmt"
	"slices"
)

// What a search through the log of a trace specification has found.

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
	if r.failed != nil && (r.failed.broken != nil || r.unmetGoal(r.failed) != nil) {
		r.refuseEnd(v, r.failed)
		return
	}
	end, notes := r.closestEnd(r.ends(), nil)
	r.refuse(v, end, notes.best)
	if r.failed == nil || r.hasOtherSignal() {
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

// accept notes a behaviour that has read the whole log.
func (r *traceRun) accept(v *Validation, end *node) {
	r.setFates(v, end, true)
	switch broken, sign := end.broken, r.unbrokenSign(); {
	case broken != nil:
		r.noteBroken(v, broken, broken.breaks)
		if r.cursor != nil && broken.read == end.read && !r.isPlain(broken.breaks) {
			r.brokenAtEnd = broken
		}
	case sign != nil:
		v.Unsure = "every line is read and " + sign.name + " holds, but it may be meant to be broken; " + sayItPlainly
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
