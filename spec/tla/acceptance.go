package tla

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// acceptance is what the configuration of a trace specification asks for, besides [Checker.invariants].
type acceptance struct {
	signs          []*invariant // the invariants whose violation means success
	properties     []property   // the temporal parts of the properties
	postconditions []*invariant
	limits         []*invariant // the constraints, then the action constraints
	view           *invariant   // nil if there is none

	// What the SPECIFICATION says besides Init and Next.
	fair    []*fairness
	assumed []*temporalFormula

	postconditionsReadRegisters bool
}

// property is a conjunct of the PROPERTY of that name.
type property struct {
	name string
	*temporalFormula
}

// checkNames returns an error if the configuration names a formula that the module lacks. TLC would not start.
func (r *traceRun) checkNames() error {
	o, m := &r.options, r.module
	for _, section := range []struct {
		title string
		names []string
	}{
		{"PROPERTY", o.Properties}, {"POSTCONDITION", o.postconditions}, {"CONSTRAINT", o.constraints},
		{"ACTION_CONSTRAINT", o.actionConstraints}, {"VIEW", o.view}, {"ALIAS", o.alias}, {"SYMMETRY", o.symmetry},
		{"the replacement", slices.Sorted(maps.Values(o.Instead))},
	} {
		for _, name := range section.names {
			isReplacement := section.title == "the replacement"
			_, isConstant := o.Constants[name]
			switch d := m.Defs[name]; {
			case d == nil && m.Unread[name] != nil && !isReplacement:
				return m.Unread[name]
			case d == nil && m.Unread[name] == nil && !isConstant && !(isReplacement && r.compiler.isBuiltIn(name)):
				return undefined(m, "%s names %s %s, which %s does not define", cmp.Or(o.ConfigFile, "the configuration"), section.title, name, m.Source.Name)
			case d != nil && len(d.Params) > 0 && !isReplacement:
				return fmt.Errorf("%s: %s %s must have no parameters", d.Place, section.title, name)
			}
		}
	}
	for _, name := range o.SuccessIfBroken {
		if !slices.Contains(o.Invariants, name) && !slices.Contains(o.Properties, name) {
			return fmt.Errorf("%s is to be broken, but the configuration has no such INVARIANT", name)
		}
	}
	return nil
}

func (c *compiler) isBuiltIn(name string) bool {
	return !values[name].None() || c.arity(name) > 0 || c.commonDef(name) != nil
}

// compileAcceptance compiles all formulas of the configuration but Init and Next.
func (r *traceRun) compileAcceptance() error {
	c, k, o := r.Checker, r.compiler, &r.options
	var jobs []func()
	each := func(names []string, compile func(name string, at closure)) {
		for _, name := range names {
			jobs = append(jobs, func() { compile(name, closure{named(name), nil, k.main}) })
		}
	}
	each(o.Invariants, func(name string, at closure) { r.addInvariant(c.condition(name, at)) })
	each(o.Properties, func(name string, _ closure) { r.addProperty(name) })
	each(o.constraints, func(name string, at closure) { r.limits = append(r.limits, c.condition(name, at)) })
	each(o.actionConstraints, func(name string, at closure) {
		r.limits = append(r.limits, &invariant{name: name, at: at, onSteps: true, run: k.taken(at.body, nil), watched: &watched{}})
	})
	each(o.view, func(name string, at closure) {
		r.view = &invariant{name: name, at: at, run: k.expr(at.body, nil, false)}
	})
	each(o.postconditions, func(name string, at closure) {
		r.postconditions = append(r.postconditions, c.condition(name, at))
		r.postconditionsReadRegisters = r.postconditionsReadRegisters || k.has(askingRegister(), at)
	})
	jobs = append(jobs, r.addFairness)
	for _, job := range jobs {
		if err := k.try(job); err != nil {
			return err
		}
	}
	r.frame.grow(k.slots)
	return nil
}

func (r *traceRun) addInvariant(i *invariant) {
	i.asksTLC = r.compiler.has(calling("TLCGet", "TLCGetOrDefault", "TLCGetAndSet", "TLCSet"), i.at)
	isSign := slices.Contains(r.options.SuccessIfBroken, i.name) || len(r.options.SuccessIfBroken) == 0 && r.isBareBound(i)
	if isSign && !i.onSteps && !i.atFirst {
		r.signs = append(r.signs, i)
	} else {
		r.Checker.invariants = append(r.Checker.invariants, i)
	}
}

// addProperty takes a PROPERTY apart as TLC does.
func (r *traceRun) addProperty(name string) {
	for _, part := range r.readTemporal(name).conjuncts() {
		r.compiler.size = 0 // the limit is for each part
		switch a := part.safety(); {
		case part.connective == isAtom && !part.negated && part.atom.onSteps:
			fail(part.atom.body, "PROPERTY %s is an action; write it as [][A]_v", name)
		case part.connective == isAtom && !part.negated:
			first := r.condition(name, part.atom.closure)
			first.atFirst = true
			r.addInvariant(first)
		case a != nil && a.onSteps:
			step := r.stepInvariant(name, a.closure)
			step.watched = &watched{}
			r.addInvariant(step)
		case a != nil:
			r.addInvariant(r.condition(name, a.closure))
		default:
			r.compileAtoms(name, part)
			r.properties = append(r.properties, property{name, part})
		}
	}
}

// addFairness reads the temporal conjuncts of the SPECIFICATION. They matter only to temporal properties.
func (r *traceRun) addFairness() {
	name := r.options.specification
	if name == "" || len(r.properties) == 0 {
		return
	}
	for _, part := range r.readTemporal(name).conjuncts() {
		if a := part.safety(); part.connective == isAtom || a != nil && a.onSteps { // Init and Next
			continue
		}
		r.compileAtoms(name, part)
		if part.fair != nil {
			r.fair = append(r.fair, part.fair)
		} else {
			r.assumed = append(r.assumed, part)
		}
	}
}

// isBareBound reports whether an invariant says no more than that the log has not been read yet, as `l <= Len(Log)`
// does. By convention, its violation means success.
func (r *traceRun) isBareBound(i *invariant) bool {
	k := r.compiler
	x := k.unfolded(i.at)
	if isOperator(x.body, "=>") && isFalse(x.body.Args[1]) {
		x.body = x.body.Args[0]
	}
	holdsLog := slices.ContainsFunc(r.cursor, func(t track) bool { return t.shrinks })
	if r.cursor == nil || i.onSteps || !r.boundsCursor(x) || !holdsLog && !k.has(k.readingLog(), x) || k.has(calling("TLCSet", "Assert"), x) {
		return false
	}
	first := &node{state: r.firstStates[0], level: 1}
	end := &node{state: first.copy()}
	end.level = r.cursor.moveToEnd(end.values)
	return r.truthAt(i, end) == value.No
}

// isFalse reports whether an expression is FALSE, perhaps with a message.
func isFalse(e *syntax.Expr) bool {
	switch {
	case e.Name == "Print" && len(e.Args) == 2:
		return isFalse(e.Args[1])
	case e.Kind == syntax.And:
		return slices.ContainsFunc(e.Args, isFalse)
	}
	return e.Value == value.False
}

// truthAt evaluates a condition in a node.
func (r *traceRun) truthAt(i *invariant, n *node) value.Truth {
	r.compiler.outside.level = n.level
	return r.truth(i, []*state{n.state})
}

// breaksSign reports whether the specification says in a node that it has succeeded.
func (r *traceRun) breaksSign(n *node) bool {
	return slices.ContainsFunc(r.signs, func(i *invariant) bool { return r.truthAt(i, n) == value.No })
}

// checkPostconditions returns the first POSTCONDITION that is false after a search, or has no value; nil if there is
// none. A finding about it belongs to the node end.
func (r *traceRun) checkPostconditions(end *node, after statistics) *failure {
	o := r.compiler.outside
	o.search = &after
	defer func() { o.search = nil }()
	for _, i := range r.postconditions {
		if holds, f := r.evaluate(i, end, nil); !holds {
			return cmp.Or(f, &failure{kind: FalsePostcondition, at: end, name: i.name, formula: i, place: r.module.Defs[i.name].Body.Place, after: after})
		}
	}
	return nil
}

// askingRegister returns the search for a TLCGet that is not about TLC's statistics.
func askingRegister() *search {
	return newSearch(func(e *syntax.Expr, _ meaning) value.Truth {
		isGet := slices.Contains([]string{"TLCGet", "TLCGetOrDefault", "TLCGetAndSet"}, e.Name) && len(e.Args) > 0
		return value.Is(isGet && e.Args[0].Text() != `"stats"`).Or(value.Maybe)
	})
}

// checkAssumptions evaluates the ASSUMEs, which may also set registers, and returns the first that is false or
// has no value.
func (r *traceRun) checkAssumptions() *failure {
	if err := r.module.UnreadAssumption; err != nil {
		return &failure{kind: NoValue, text: "an ASSUME cannot be read: " + err.Error()}
	}
	k, f := r.compiler, &r.frame
	for _, e := range r.module.Assumptions {
		t := value.Maybe
		r.aside(func() {
			run := k.expr(e, nil, false)
			f.grow(k.slots)
			t = run(f).Truth()
		})
		switch what := fmt.Sprintf("ASSUME %.200s (%s)", e.Text(), e.Place); {
		case t == value.No && k.hasSafely(k.readingLog(), e):
			return &failure{kind: FalseAssumption, place: e.Place, text: "the log does not meet " + what}
		case t == value.No:
			return &failure{kind: FalseAssumption, place: e.Place, text: what + " is false"}
		case t == value.Maybe:
			return &failure{kind: NoValue, place: e.Place, text: what + " cannot be evaluated"}
		}
	}
	return nil
}
