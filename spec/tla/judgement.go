package tla

import (
	"fmt"
	"slices"
)

// A log conforms if TLC would find no error, which graph.go decides. The search for one good behaviour, in depth.go,
// tells what TLC's answer means for the log:
//
//	                   one behaviour is good    none is
//	TLC finds nothing  conforms                 inconclusive if lines are unread
//	TLC finds an error inconclusive             violation, at the furthest line
//	the budget ends    conforms, and says so    violation, if the configuration can refuse a log at all
//
// A behaviour is good if it reads the whole log, and TLC would find no error if it were the only one.

// How many states TLC's search gets, besides [searchPerLine]. The other search has a result by then.
const (
	graphStates        = 250_000
	graphStatesRefused = 25_000 // if it can only confirm a refusal
	graphStatesExiting = 5_000  // if the specification stops TLC at the first good behaviour, so that TLC itself may search little
)

// decide searches, and fills in the result.
func (r *traceRun) decide(v *Validation) {
	if r.cursor == nil && !r.tellsEnd {
		r.decideWithoutPosition(v)
		return
	}
	r.run()
	r.conclude(v)
	isEnough := r.options.AnyBehaviour && r.good != nil && r.unfinished == nil && !r.jumpsToLastLine()
	if isEnough || !r.options.isConfigured {
		v.IsOneBehaviour = r.good != nil
		r.noteUnfinished(v)
		return
	}
	isRefused := r.good == nil && v.Unsure == ""
	g := r.newGraph(graphStates + searchPerLine*r.lines)
	switch {
	case isRefused:
		g.mostStates = graphStatesRefused + searchPerLine*r.lines
	case r.mayExit():
		g.mostStates = graphStatesExiting + searchPerLine*r.lines
	}
	g.isEnding = r.isEnding
	r.work = r.budget / 3
	switch f := g.check(); {
	case f == nil && g.ending != nil && r.hasFalsePostcondition && r.checkPostconditions(g.ending.at, g.statistics) == nil:
		r.passInstead(v, g.ending.at)
	case f == nil && g.ending != nil:
		r.noteUnfinished(v) // TLC has stopped, and the good behaviour has met what it would have checked later
	case f == nil:
		r.afterNoError(v, g)
	case f.kind == OutOfBudget:
		r.afterBudget(v, f)
	case r.jumpsToLastLine() && f.kind == InvariantViolated:
		r.blame(v, f, g)
	case r.good != nil:
		if !f.couldGoOn { // or else no line is to blame
			r.blame(v, f, g)
		}
		v.Unsure = r.mixed(f)
	case f == r.initFailure && f.kind == NoValue: // TLC would refuse every log
		v.Unsure = r.mixed(f)
	}
}

// jumpsToLastLine reports whether the good behaviour gets to the last of several lines in one step. A specification that
// has a behaviour for each line does that, and then one good behaviour says nothing about the other lines.
func (r *traceRun) jumpsToLastLine() bool {
	return r.good != nil && r.lines > 1 && r.good.level <= 2
}

// isEnding reports whether an error of TLC means success: a sign is broken, or the log ends in a deadlock.
func (r *traceRun) isEnding(f *failure) bool {
	whole := r.cursor.size()
	if r.good != nil {
		whole = r.good.read
	}
	switch {
	case f.kind == InvariantViolated && slices.Contains(r.signs, f.formula):
		return len(r.options.SuccessIfBroken) > 0 || f.at.read >= whole
	case f.kind == Deadlock && len(r.signs) == 0 && (r.cursor != nil || r.good != nil):
		return f.at.read >= whole && !r.needsLastStep(f.at)
	}
	return false
}

// mayExit reports whether the specification can stop TLC, with TLCSet("exit", TRUE).
func (r *traceRun) mayExit() bool {
	names := slices.Concat(r.options.stepFormulas(), r.options.Invariants)
	return slices.ContainsFunc(names, func(name string) bool { return r.compiler.hasSafely(exiting(), named(name)) })
}

// afterNoError keeps a violation only where TLC's silence means that the log is refused.
func (r *traceRun) afterNoError(v *Validation, g *graph) {
	switch {
	case r.good != nil && len(r.signs) > 0:
		v.Unsure = "one behaviour breaks " + r.signs[0].name + ", but TLC's search would end before it does"
	case r.good != nil, len(r.signs) > 0:
	case len(g.furthest) > 0 && (r.cursor == nil || r.hasReadAll || g.furthest[0].read >= r.cursor.size()):
		r.passInstead(v, g.furthest[0])
	case v.Unsure == "":
		v.Unsure = leftUnread
	}
}

// passInstead withdraws what the search for one behaviour has found.
func (r *traceRun) passInstead(v *Validation, end *node) {
	*v = Validation{Checker: v.Checker, Fates: v.Fates}
	r.pass(v, end)
}

const leftUnread = "TLC would find no error, because the configuration does not ask for this line to be read; " +
	"if it should, add a PROPERTY such as <>(l > Len(Log)), or a POSTCONDITION"

func (r *traceRun) afterBudget(v *Validation, f *failure) {
	canRefuse := r.options.checksDeadlock || len(r.signs)+len(r.properties)+len(r.postconditions) > 0 || v.Broken != ""
	switch {
	case r.good != nil:
		v.Unsearched = f.text
		r.noteUnfinished(v)
	case v.Unsure != "":
	case r.hasFalsePostcondition: // it is about all behaviours
		v.Unsure = f.text
	case !canRefuse:
		v.Unsure = leftUnread
	}
}

// noteUnfinished names a property that is still false where the good behaviour was left, although it could go on.
func (r *traceRun) noteUnfinished(v *Validation) {
	if r.unfinished != nil && v.Unsure == "" {
		r.skip(r.unfinished.name)
	}
}

// mixed says why an error beside a good behaviour is no verdict, and what settles it.
func (r *traceRun) mixed(f *failure) string {
	const oneIsEnough = "if one good behaviour is enough, pass --any-behaviour"
	switch {
	case f.kind == NoValue:
		return "TLC would stop with an error: " + f.text
	case r.unfinished != nil && r.options.AnyBehaviour:
		return fmt.Sprintf("one behaviour reads the whole log, but TLC would report that %s", f)
	case f.couldGoOn:
		return fmt.Sprintf("one behaviour reads the whole log, but no fairness keeps it from stopping earlier, so TLC would report that %s; "+
			"add WF_vars(Next) to the SPECIFICATION, or pass --any-behaviour", f)
	case f.kind == Deadlock:
		return "one behaviour reads the whole log, but TLC would report the deadlock of another; " +
			"if TLC runs with -deadlock, add CHECK_DEADLOCK FALSE to the configuration; " + oneIsEnough
	}
	return fmt.Sprintf("one behaviour reads the whole log, but TLC would report that %s; %s", f, oneIsEnough)
}

// decideWithoutPosition judges a specification of which it is not known when it has read its log.
func (r *traceRun) decideWithoutPosition(v *Validation) {
	g := r.newGraph(searchStates)
	r.work = r.budget
	stepsIndexLog := r.compiler.hasSafely(r.compiler.indexingLog(), named(r.options.Next))
	switch f := g.check(); {
	case f != nil:
		r.setFates(v, nil, true)
		r.blame(v, f, g)
		if f.kind == Deadlock {
			v.Unsure = "TLC would report a deadlock, which may be at the end of the log: " + r.noPosition().Error()
		}
	case len(g.furthest) == 0, stepsIndexLog && !r.options.checksDeadlock:
		r.setFates(v, nil, true)
		v.Unsure = "TLC would find no error, but " + r.noPosition().Error()
	default:
		r.pass(v, g.furthest[0])
	}
}

func (r *traceRun) noPosition() error {
	return fmt.Errorf("%s: cannot tell when the whole log is read; index it by a variable, as in Log[l], or name a PROPERTY <>(…) or a POSTCONDITION that says so",
		r.module.Source.Name)
}

// blame explains an error of TLC's search.
func (r *traceRun) blame(v *Validation, f *failure, g *graph) {
	isShort := func(n *node) bool { return r.cursor == nil || n.read < r.cursor.size() }
	switch {
	case f.at == nil || f.kind == NoValue || f.kind == OutOfBudget:
		v.Unsure = f.String()
		if f.at != nil {
			v.UnsureAt = r.lineOfFailure(f)
		}
	case f.kind == Deadlock && isShort(f.at):
		r.refuseClosest(v, []*node{f.at})
	case f.kind == Deadlock:
		r.refuseLastStep(v, f.at)
	case f.kind == FailedAssert && f.formula == nil:
		r.refuseAssert(v, f.at)
	case f.kind == TemporalViolated && isShort(f.at) && !f.circles && r.isStuck(f.at):
		r.refuseClosest(v, []*node{f.at})
	case f.kind == FalsePostcondition && len(g.furthest) > 0 && r.cursor != nil && isShort(f.at):
		r.refuseClosest(v, g.furthest)
	case f.kind == TemporalViolated:
		if own := r.falseProperty(f.at); own != nil && own.name == f.name && !f.circles {
			f = own
		}
		r.noteFalse(v, f)
	default:
		r.noteFalse(v, f)
	}
}

// isStuck reports whether no step from a node changes anything.
func (r *traceRun) isStuck(n *node) bool {
	next, _, isKnown := r.stepsFrom(n)
	return isKnown && len(next) == 0
}

// lineOfFailure returns the line that a step was about to read, or the last one before the state of a formula.
func (r *traceRun) lineOfFailure(f *failure) int {
	if f.formula == nil {
		return r.nextLine(f.at, nil)
	}
	return r.lastLine(f.at)
}
