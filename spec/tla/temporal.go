package tla

import (
	"cmp"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// A temporal formula of a trace specification is reduced to /\, \/, [] and <> over atoms. liveness.go checks it on a
// graph of states, and behaviour.go on one behaviour.

// connective is the outermost operator of a [temporalFormula].
type connective uint8

const (
	isAtom connective = iota
	allOf
	oneOf
	always
	eventually
)

// temporalFormula has negations only in front of its atoms.
type temporalFormula struct {
	connective
	parts   []*temporalFormula
	atom    *atom
	negated bool      // the atom must be false
	fair    *fairness // set if the formula spells out WF or SF
}

// atom is a condition on a state or on a step.
type atom struct {
	closure
	onSteps bool
	bound   string // the values of the quantifiers around it, "  j is 2"

	test  *invariant // nil until it is compiled
	known map[transition]bool
}

// transition is a step. For a condition on a state, to is nil.
type transition struct{ from, to *node }

// fairness is WF_v(A) or SF_v(A).
type fairness struct {
	isStrong       bool
	enabled, taken *atom // ENABLED <<A>>_v and <<A>>_v
}

func compose(c connective, parts ...*temporalFormula) *temporalFormula {
	return &temporalFormula{connective: c, parts: parts}
}

func (f *temporalFormula) not() *temporalFormula {
	if f.connective == isAtom {
		return &temporalFormula{atom: f.atom, negated: !f.negated}
	}
	dual := compose([...]connective{allOf: oneOf, oneOf: allOf, always: eventually, eventually: always}[f.connective])
	for _, part := range f.parts {
		dual.parts = append(dual.parts, part.not())
	}
	return dual
}

func (f *temporalFormula) implies(g *temporalFormula) *temporalFormula {
	return compose(oneOf, f.not(), g)
}

// conjuncts takes a formula apart at its outer /\ and \A.
func (f *temporalFormula) conjuncts() (list []*temporalFormula) {
	if f.connective != allOf {
		return []*temporalFormula{f}
	}
	for _, part := range f.parts {
		list = append(list, part.conjuncts()...)
	}
	return list
}

func (f *temporalFormula) has(c connective) bool {
	return f.connective == c || slices.ContainsFunc(f.parts, func(part *temporalFormula) bool { return part.has(c) })
}

// atoms returns the atoms of a formula. One may be there twice.
func (f *temporalFormula) atoms() (list []*atom) {
	if f.connective == isAtom {
		return []*atom{f.atom}
	}
	for _, part := range f.parts {
		list = append(list, part.atoms()...)
	}
	return list
}

// safety returns the P of []P, or the [A]_v of [][A]_v; nil for any other formula.
func (f *temporalFormula) safety() *atom {
	if f.connective != always || f.parts[0].connective != isAtom || f.parts[0].negated {
		return nil
	}
	if a := f.parts[0].atom; !a.onSteps || a.body.Kind == syntax.Box {
		return a
	}
	return nil
}

// temporalReader reads formulas. It must run inside of [compiler.try].
type temporalReader struct {
	*Checker
	isTemporal *search
	bound      string // see [atom]
}

// readTemporal reads the definition of that name.
func (c *Checker) readTemporal(name string) *temporalFormula {
	t := temporalReader{Checker: c, isTemporal: temporal()}
	return t.read(named(name), nil)
}

func (t temporalReader) read(e *syntax.Expr, env *scope) *temporalFormula {
	k := t.compiler
	k.grow(e)
	if err := k.module.Unread[e.Name]; err != nil && e.Kind == syntax.Call {
		panic(err)
	}
	if !k.finds(t.isTemporal, e, env) {
		return &temporalFormula{atom: t.atom(e, env)}
	}
	part := func(i int) *temporalFormula { return t.read(e.Args[i], env) }
	switch {
	case e.Kind == syntax.And, e.Kind == syntax.Or:
		f := compose(junctionOf(e))
		for i := range e.Args {
			f.parts = append(f.parts, part(i))
		}
		return f
	case e.Kind == syntax.All, e.Kind == syntax.Exists:
		return t.quantified(e, e.Binds, env)
	case e.Kind == syntax.If:
		condition := part(0)
		return compose(allOf, condition.implies(part(1)), condition.not().implies(part(2)))
	case e.Kind == syntax.Let:
		for _, d := range e.Defs {
			env = &scope{env, d.Name, &binding{slot: -1, closure: closure{d.Body, env, k.home}, params: d.Params}}
		}
		return part(0)
	case isFairness(e):
		return t.fairness(e, env)
	}
	switch e.Name {
	case "~":
		return part(0).not()
	case "=>":
		return part(0).implies(part(1))
	case "<=>":
		a, b := part(0), part(1)
		return compose(allOf, a.implies(b), b.implies(a))
	case "[]":
		return compose(always, part(0))
	case "<>":
		return compose(eventually, part(0))
	case "~>":
		return compose(always, part(0).implies(compose(eventually, part(1))))
	}
	return t.call(e, env)
}

func junctionOf(e *syntax.Expr) connective {
	if e.Kind == syntax.And || e.Kind == syntax.All {
		return allOf
	}
	return oneOf
}

func (t temporalReader) atom(e *syntax.Expr, env *scope) *atom {
	k := t.compiler
	a := &atom{closure: closure{e, env, k.home}, onSteps: k.isAction(e, env), bound: t.bound}
	if a.onSteps {
		a.closure = k.unfolded(a.closure)
	}
	return a
}

// call reads the body of the operator that an expression calls.
func (t temporalReader) call(e *syntax.Expr, env *scope) (f *temporalFormula) {
	k := t.compiler
	m := k.resolve(e, env)
	if m.body == nil || len(m.params) != len(m.args) || k.routineOf(m) != nil {
		fail(e, "this kind of temporal formula is not supported")
	}
	inner := m.env
	for i, name := range m.params {
		byName := &binding{slot: -1, closure: closure{m.args[i], env, k.home}}
		inner = &scope{inner, name, cmp.Or(k.operator(m.args[i], env), byName)}
	}
	k.within(m.home, func() { f = t.read(m.body, inner) })
	return f
}

// quantified spells out \A or \E for each member of its sets, which must be constant.
func (t temporalReader) quantified(e *syntax.Expr, binds []syntax.Bind, env *scope) *temporalFormula {
	if len(binds) == 0 {
		return t.read(e.Args[0], env)
	}
	b, rest := binds[0], binds[1:]
	if !b.Tuple && len(b.Names) > 1 {
		rest = slices.Concat([]syntax.Bind{{Names: b.Names[1:], Set: b.Set}}, rest)
		b.Names = b.Names[:1]
	}
	f := compose(junctionOf(e))
	for _, member := range t.members(b.Set, env) {
		inner, reader := env, t
		for i, name := range b.Names {
			literal := &syntax.Expr{Kind: syntax.Literal, Value: member, Place: e.Place}
			if b.Tuple {
				literal.Value = value.Apply(member, value.Int(int64(i+1)))
			}
			inner = &scope{inner, name, &binding{slot: -1, closure: closure{literal, nil, t.compiler.home}}}
			reader.bound += "  " + name + " is " + literal.Value.Quoted()
		}
		f.parts = append(f.parts, reader.quantified(e, rest, inner))
	}
	return f
}

func (t temporalReader) members(set *syntax.Expr, env *scope) (members []value.Value) {
	k, f := t.compiler, &t.frame
	isListed := false
	if !k.finds(k.changing, set, env) {
		run := k.expr(set, env, false)
		f.grow(k.slots)
		f.bounded(t.options.Work, func() { members, isListed = value.Contents(run(f)) })
	}
	if !isListed {
		fail(set, "a quantifier around a temporal formula needs a constant, finite set")
	}
	return members
}

// fairness spells out WF_v(A) as []<>~ENABLED <<A>>_v \/ []<><<A>>_v, and SF_v(A) with <>[] for the first []<>.
func (t temporalReader) fairness(e *syntax.Expr, env *scope) *temporalFormula {
	if len(e.Args) == 0 {
		fail(e, "%s needs an action", e.Name)
	}
	names := append(slices.Clone(e.Names), e.Name) // WF_Instance!vars has two
	isStrong := strings.HasPrefix(names[0], "SF_")
	names[0] = names[0][len("WF_"):]
	last := len(names) - 1
	subscript := &syntax.Expr{Kind: syntax.Call, Names: names[:last], Name: names[last], Place: e.Place}
	if len(e.Args) == 2 { // WF_<<x, y>>(A)
		subscript = e.Args[0]
	}
	step := &syntax.Expr{Kind: syntax.Angle, Args: []*syntax.Expr{e.Args[len(e.Args)-1], subscript}, Place: e.Place}
	enabled := &syntax.Expr{Kind: syntax.Call, Name: "ENABLED", Args: []*syntax.Expr{step}, Place: e.Place}
	fair := &fairness{isStrong: isStrong, enabled: t.atom(enabled, env), taken: t.atom(step, env)}

	disabled := &temporalFormula{atom: fair.enabled, negated: true}
	excused := compose(always, compose(eventually, disabled))
	if isStrong {
		excused = compose(eventually, compose(always, disabled))
	}
	f := compose(oneOf, excused, compose(always, compose(eventually, &temporalFormula{atom: fair.taken})))
	f.fair = fair
	return f
}

// compileAtoms prepares the atoms of a formula that belongs to the definition of that name.
func (c *Checker) compileAtoms(name string, f *temporalFormula) {
	k := c.compiler
	for _, a := range f.atoms() {
		if a.test != nil {
			continue
		}
		k.size = 0 // the limit is for each atom
		a.known = make(map[transition]bool)
		a.test = &invariant{name: name, at: a.closure, onSteps: a.onSteps, watched: &watched{}}
		k.within(a.home, func() {
			if a.onSteps {
				a.test.run = k.taken(a.body, a.env)
			} else {
				a.test.run = k.expr(a.body, a.env, false)
			}
		})
	}
	c.frame.grow(k.slots)
}

// isTrue evaluates an atom at the step from one node to another, which is the same node if the behaviour stutters. One
// that has no value counts as true, and is noted in [traceRun.unevaluated].
func (r *traceRun) isTrue(a *atom, from, to *node) bool {
	switch {
	case !a.onSteps:
		to = nil
	case from == to && (a.body.Kind == syntax.Box || a.body.Kind == syntax.Angle):
		return a.body.Kind == syntax.Box
	}
	is, isKnown := a.known[transition{from, to}]
	if isKnown {
		return is
	}
	t, problem := r.evaluate(a.test, from, to)
	if problem != nil {
		r.unevaluated = cmp.Or(r.unevaluated, problem)
		return true
	}
	a.known[transition{from, to}] = t
	return t
}
