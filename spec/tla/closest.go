package tla

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// A line of a trace specification's log does not name its action, so every way through Next fails somewhere. The report
// shows the way that agrees with most of the line. To find it, Next is compiled once more, with each condition taken apart.

// What counts for a way, besides 1 for each condition that holds.
const (
	lineWeight    = 1_000               // a condition that looks at the line holds
	formulaWeight = 1_000_000           // all of Next holds, or of an action constraint
	assertWeight  = 100 * formulaWeight // an Assert fails, which ends TLC's run
)

// explaining is the state of that compilation.
type explaining struct {
	keeps, moves *search // see [compiler.keepingCursor] and [compiler.movingCursor]
	inCondition  bool    // a condition is being taken apart
}

func (c *compiler) explainingFor(r cursor) *explaining {
	if r.hasSeveralVariables() {
		r = nil // a step that reads a line keeps the other variables
	}
	return &explaining{keeps: c.keepingCursor(r), moves: c.movingCursor(r)}
}

// withoutSilent leaves out the disjuncts that read no line. Why these are impossible says nothing about the line.
func (c *compiler) withoutSilent(disjuncts []*syntax.Expr, env *scope) []*syntax.Expr {
	return slices.DeleteFunc(slices.Clone(disjuncts), func(e *syntax.Expr) bool {
		return c.finds(c.explaining.keeps, e, env) && !c.finds(c.explaining.moves, e, env)
	})
}

// premisesLast orders the disjuncts, since of two equally close reasons the first one counts. In `~Logged \/ x' = Line.x`
// the first disjunct only says when the second one applies. So actions come first, and negations last.
func (c *compiler) premisesLast(disjuncts []*syntax.Expr, env *scope) []*syntax.Expr {
	rank := func(e *syntax.Expr) int {
		switch {
		case c.isAction(e, env):
			return 0
		case e.Kind == syntax.Call && slices.Contains([]string{"~", "#", `\notin`}, e.Name):
			return 2
		}
		return 1
	}
	return slices.SortedStableFunc(slices.Values(disjuncts), func(a, b *syntax.Expr) int { return rank(a) - rank(b) })
}

// inParts compiles a condition as an action, so that each of its parts counts. If it is true the step goes on only
// once, and the parts that were false leave no note.
func (c *compiler) inParts(e *syntax.Expr, env *scope, then step) step {
	var truth value.Truth
	var held, assumed int
	c.explaining.inCondition = true
	parts := c.action(e, env, false, func(f *frame) {
		truth = truth.Or(value.Is(f.assumed == assumed).Or(value.Maybe))
		held = max(held, f.held)
	})
	c.explaining.inCondition = false
	whole := c.guard(e, env, then)
	return func(f *frame) {
		if f.why == nil || parts == nil {
			whole(f)
			return
		}
		truth, held, assumed = value.No, f.held, f.assumed
		best, doubted, before := f.why.best, f.why.doubted, f.held
		parts(f)
		if truth == value.No {
			return
		}
		if truth == value.Yes {
			f.why.doubted = doubted
			f.why.best = best
		}
		f.held = held
		f.goOn(truth, e, then)
		f.held = before
	}
}

// naming adds to a reason inside of \E for which member it holds. The others fail too, and no later.
func naming(name string, slot int, body step) step {
	return func(f *frame) {
		if f.why == nil {
			body(f)
			return
		}
		before := f.why.best
		body(f)
		if r := f.why.best; r != before && r != nil {
			r.For += fmt.Sprintf("  the closest %s is %.60s", name, f.why.show(f.local[slot]))
		}
	}
}

// passing goes on after Next, or after an action constraint. What fails from here on says more than all before it.
func passing(then step) step {
	return func(f *frame) {
		f.held += formulaWeight
		then(f)
		f.held -= formulaWeight
	}
}

// weighed is a guard that counts more if it looks at a line.
func (c *compiler) weighed(condition eval, at closure, then step) step {
	return func(f *frame) {
		weight := 0
		if f.why != nil {
			f.why.looked = false
			f.why.lacked = ""
		}
		t := condition(f).Truth()
		if f.why != nil && f.why.looked && t == value.Yes {
			weight = lineWeight
		}
		f.held += weight
		c.test(f, t, at, then)
		f.held -= weight
	}
}

// watching notes it if the value of an expression is a line of the log. That is only needed to explain a refusal.
func (c *compiler) watching(run eval) eval {
	return func(f *frame) value.Value {
		v := run(f)
		if record := c.outside.recordOf(v); f.why != nil && !record.None() {
			f.why.record = record
			f.why.looked = true
		}
		return v
	}
}

// watchedApply is function[key].
func (c *compiler) watchedApply(function, key eval) eval {
	return c.watching(func(f *frame) value.Value {
		whole, k := function(f), key(f)
		f.why.narrow(f, whole, k, false)
		return value.Apply(whole, k)
	})
}

// calling notes that the conditions in the body of an action belong to it, and those after it do not.
func (x *explaining) calling(name string, then step, compile func(then step) step) step {
	body := compile(func(f *frame) {
		if f.why == nil {
			then(f)
			return
		}
		inside := f.why.calls
		f.why.calls = slices.Clip(inside[:max(0, len(inside)-1)])
		then(f)
		f.why.calls = inside
	})
	if body == nil {
		return nil
	}
	return func(f *frame) {
		if f.why == nil {
			body(f)
			return
		}
		outside := f.why.calls
		f.why.calls = append(slices.Clip(outside), name)
		body(f)
		f.why.calls = outside
	}
}

// watchedField is record.name. It notes a field that a line of the log lacks.
func (c *compiler) watchedField(record eval, name value.Value) eval {
	record = c.watching(record)
	return func(f *frame) value.Value {
		r := record(f)
		v, _ := value.Field(r, name, 0)
		f.why.narrow(f, r, name, true)
		if f.why != nil && v.IsUnknown() && c.outside.lines[r] > 0 {
			f.why.lacked = name.String()
		}
		return v
	}
}

// primedVariable reports which variable an expression is, if it means its value after the step.
func (c *compiler) primedVariable(e *syntax.Expr, env *scope, primed bool) (i int, ok bool) {
	if e.Kind == syntax.Prime {
		return c.isVariable(e.Args[0], env)
	}
	i, ok = c.isVariable(e, env)
	return i, ok && primed
}

// nextAt is v'[key], or v' if key is nil. A reason counts it as read, since it comes from the value before the step.
func nextAt(variable int, key eval) eval {
	return func(f *frame) value.Value {
		v := cmp.Or(f.next[variable], value.Unknown)
		if key == nil {
			if f.why != nil {
				f.why.read(variable)
			}
			return v
		}
		k := key(f)
		if f.why != nil {
			f.why.readAt(variable, k)
		}
		return value.Apply(v, k)
	}
}
