package tla

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// TLC does not know that a log has an end. A configuration makes it tell whether the log was accepted in one of four
// ways: a deadlock, an invariant whose violation means success, a PROPERTY <>P, or a POSTCONDITION. The search knows
// how much was read by itself, but the last two may ask for more.

// acceptance is what the configuration asks of a whole behaviour.
type acceptance struct {
	goals       []goal // see [traceRun.findGoals]
	brokenAtEnd *node  // it has read everything, and breaks an invariant whose form does not say what that means; mostly nil
	hasProgress bool   // an invariant or a property is only about how much of the log was read
}

// goal is a formula that must become true.
type goal struct {
	*invariant
	stays bool // it is <>[]P, so only the last state counts
}

// leavesOut reports whether a part of a formula is no invariant to check, see [traceRun.isAboutProgress]. If it says
// more than how much was read, the report names the formula as skipped.
func (r *traceRun) leavesOut(name string, x closure) bool {
	if !r.isAboutProgress(x) {
		return false
	}
	r.hasProgress = true
	if always, _ := x.operand("[]"); r.isBound(always) {
		r.bounds = append(r.bounds, r.condition(name, always))
		return true
	}
	readsState := newSearch(func(e *syntax.Expr, m meaning) value.Truth {
		if e.Name == "ENABLED" || isFairness(e) {
			return value.No
		}
		return value.Is(m.variable >= 0 && !r.cursor.uses(m.variable)).Or(value.Maybe)
	})
	if r.compiler.has(readsState, x) {
		r.skip(name)
	}
	return true
}

// isAboutProgress reports whether a formula makes TLC tell whether the log was read. An invariant `l <= Len(Log)` is
// one: its violation means success.
func (r *traceRun) isAboutProgress(x closure) bool {
	k := r.compiler
	always, _ := x.operand("[]")
	holdsLog := r.mentionsCursor(x) && slices.ContainsFunc(r.cursor, func(t track) bool { return t.shrinks })
	if !holdsLog && !k.has(k.readingLog(), x) || always.body.Kind == syntax.Box || !k.has(k.changing, x) {
		return false
	}
	asksTLC := k.has(calling("ENABLED", "TLCGet"), x) && !r.cursor.uses(byLevel)
	return r.boundsCursor(x) || r.isBound(always) || asksTLC || k.has(temporal(), always) && r.mentionsCursor(x)
}

// isBound reports whether an invariant only bounds the cursor, as `l <= Len(Log)` and `l > Len(Log) => FALSE` do.
func (r *traceRun) isBound(x closure) bool {
	k := r.compiler
	x = k.unfolded(x)
	if isOperator(x.body, "=>") && isFalse(x.body.Args[1]) {
		x.body = x.body.Args[0]
	}
	return r.boundsCursor(x) && !k.has(temporal(), x) && !k.has(calling("TLCSet"), x)
}

// isFalse reports whether an expression is FALSE, perhaps with a message.
func isFalse(e *syntax.Expr) bool {
	switch {
	case e.Name == "Print" && len(e.Args) == 2:
		return isFalse(e.Args[1])
	case e.Name == "Assert" && len(e.Args) == 2:
		return isFalse(e.Args[0])
	case e.Kind == syntax.And:
		return slices.ContainsFunc(e.Args, isFalse)
	}
	return e.Value == value.False
}

// findGoals compiles the properties <>P and <>[]P that read the log, or that stand in the trace specification's own file.
// Others may be about runs that go on for ever. Without a cursor, a POSTCONDITION about the diameter is a goal too.
func (r *traceRun) findGoals() {
	k := r.compiler
	for _, name := range r.options.Properties {
		_ = k.try(func() { // one that cannot be compiled is no goal
			parts, goals := k.temporalParts(closure{named(name), nil, k.main}), 0
			for _, part := range parts {
				x, eventually := part.operand("<>")
				x, stays := x.operand("[]")
				isOwn := r.cursor != nil && part.body.Source == r.module.Source
				if eventually && !k.has(temporal(), x) && (isOwn || k.has(k.readingLog(), x)) {
					r.goals = append(r.goals, goal{r.condition(name, x), stays})
					goals++
				}
			}
			if goals == len(parts) {
				r.skipped = slices.DeleteFunc(r.skipped, func(skipped string) bool { return skipped == name })
			}
		})
	}
	if r.cursor != nil || len(r.goals) > 0 {
		return
	}
	for _, name := range r.options.postconditions {
		_ = k.try(func() {
			x := closure{named(name), nil, k.main}
			if k.has(askingDiameter(), x) && k.has(k.readingLog(), x) {
				r.goals = append(r.goals, goal{invariant: r.condition(name, x)})
			}
		})
	}
}

func askingDiameter() *search {
	return newSearch(func(e *syntax.Expr, _ meaning) value.Truth {
		return value.Is(e.Kind == syntax.Field && e.Name == "diameter").Or(value.Maybe)
	})
}

// truthAt evaluates a formula in a node, as if its behaviour were the longest.
func (r *traceRun) truthAt(i *invariant, n *node) value.Truth {
	o := r.compiler.outside
	o.level = n.level
	o.diameter = n.level
	defer func() { o.diameter = 0 }()
	return r.truth(i, []*state{n.state})
}

func (r *traceRun) meetsAllGoals(n *node) bool {
	return !slices.ContainsFunc(r.goals, func(g goal) bool { return r.truthAt(g.invariant, n) != value.Yes })
}

// unmetGoal returns a goal that the behaviour up to a node does not meet; nil if there is none.
func (r *traceRun) unmetGoal(end *node) *invariant {
	for _, g := range r.goals {
		if r.isMet(g, end) == value.No {
			return g.invariant
		}
	}
	return nil
}

// isMet says whether the behaviour up to a node meets a goal.
func (r *traceRun) isMet(g goal, end *node) value.Truth {
	met := r.truthAt(g.invariant, end)
	for n := end.parent; n != nil && met != value.Yes && !g.stays; n = n.parent {
		met = met.Or(r.truthAt(g.invariant, n))
	}
	return met
}

// skipOpenGoals names the goals that an accepted behaviour is not known to meet.
func (r *traceRun) skipOpenGoals(end *node) {
	for _, g := range r.goals {
		if r.isMet(g, end) != value.Yes {
			r.skip(g.name)
		}
	}
}

// hasOtherSignal reports whether the configuration has another way than a deadlock to tell that a log is refused.
func (r *traceRun) hasOtherSignal() bool {
	return r.hasProgress || len(r.goals) > 0 || len(r.options.postconditions) > 0
}

// postcondition compiles a POSTCONDITION; nil if that cannot be done.
func (r *traceRun) postcondition(name string) (i *invariant) {
	_ = r.compiler.try(func() { i = r.condition(name, closure{named(name), nil, r.compiler.main}) })
	return i
}

// postconditionsHold reports whether the specification itself says that a behaviour is whole, where our cursor leaves
// room for doubt: the level may end one line early, and a second variable may index a table.
func (r *traceRun) postconditionsHold(end *node) bool {
	mayBeWhole := r.cursor.uses(byLevel) && end.read == r.cursor.size()-1
	if r.cursor.hasSeveralVariables() {
		read, _ := r.cursor[0].read(end.values, end.level)
		mayBeWhole = read == len(r.cursor[0].items)
	}
	if !mayBeWhole || len(r.options.postconditions) == 0 {
		return false
	}
	return !slices.ContainsFunc(r.options.postconditions, func(name string) bool {
		i := r.postcondition(name)
		return i == nil || r.truthAt(i, end) != value.Yes
	})
}

// checkPostconditions judges a behaviour that has read the whole log. A POSTCONDITION may ask TLC for its registers and
// for the length of its longest behaviour. Ours are the same only if there was nothing to search.
func (r *traceRun) checkPostconditions(v *Validation, end *node) {
	k := r.compiler
	likeTLC := r.hasRunLikeTLC(end)
	for _, name := range r.options.postconditions {
		i := r.postcondition(name)
		if i == nil || !likeTLC && k.hasSafely(askingRegister(), named(name)) {
			r.skip(name)
			continue
		}
		switch withOurLength := r.truthAt(i, end); {
		case withOurLength == value.Yes:
		case r.truth(i, []*state{end.state}) == value.No: // whatever the length
			r.noteBroken(v, end, i)
			return
		case withOurLength == value.No && likeTLC:
			v.Unsure = fmt.Sprintf("every line is read, but POSTCONDITION %s is false after %d states", name, end.level)
			return
		default:
			r.skip(name)
		}
	}
}

// hasRunLikeTLC reports whether the search has taken the same steps as TLC would, and each only once.
func (r *traceRun) hasRunLikeTLC(end *node) bool {
	isStraight := r.isTrial && !r.idleFirst && r.final == end && r.nodes == r.accepted.level
	hasFinalSteps := end != r.accepted
	setsRegister := func(name string) bool { return r.compiler.hasSafely(calling("TLCSet"), named(name)) }
	others := slices.Concat(r.options.constraints, r.options.Invariants, r.options.Properties)
	registersDiffer := slices.ContainsFunc(others, setsRegister) || hasFinalSteps && setsRegister(r.options.Next)
	return isStraight && !registersDiffer
}

// askingRegister returns the search for a TLCGet that is not about TLC's statistics.
func askingRegister() *search {
	return newSearch(func(e *syntax.Expr, _ meaning) value.Truth {
		isGet := slices.Contains([]string{"TLCGet", "TLCGetOrDefault", "TLCGetAndSet"}, e.Name) && len(e.Args) > 0
		return value.Is(isGet && e.Args[0].Text() != `"stats"`).Or(value.Maybe)
	})
}
