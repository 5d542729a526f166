package tla

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// Invariants also speak of sets that grow: \A j \in done : status[j] = "done". This condition reads status only at j.
// If it was true in an earlier state, it can only be false for a new member of done, or where status has changed.

// delta is the last state in which such a condition was true of all members.
type delta struct {
	set       value.Value   // none until there is such a state
	variables []value.Value // by input
	heights   []value.Value // by bar
}

// change is where two values differ. The inner quantifier of a pair asks for the same one many times in a row.
type change struct {
	old, now value.Value
	keys     []value.Value
	isKnown  bool // see [value.Changes]
}

// compare finds where two values differ, unless they are the present ones.
func (d *change) compare(f *frame, old, now value.Value) {
	if old == d.old && now == d.now {
		return
	}
	*d = change{old: old, now: now, keys: d.keys[:0]}
	var steps int
	steps, d.isKnown = value.Changes(old, now, func(key value.Value) { d.keys = append(d.keys, key) })
	f.spend(steps / 8)
}

// fewMembers is the size up to which it is cheaper to evaluate the condition for a whole set.
const fewMembers = 16

// hasMany reports whether a set or a function has more than a few members.
func hasMany(v value.Value) bool {
	return value.Size(v) > fewMembers || v.Kind() == value.KindInterval && !value.Listable(v, fewMembers)
}

// readsTable reports whether the condition reads sequences only at n, and one of them is used as a table. A table
// changes anywhere, so little of it is a common prefix.
func (p *prefix) readsTable(f *frame) (does bool) {
	for _, in := range p.inputs {
		if in.extent == oneLog || in.extent == anyLog || in.shift != 0 {
			return false
		}
		does = does || in.extent == ownLog && value.InTree(f.now[in.variable])
	}
	return does && !p.sliced && len(p.bars) == 0
}

// forAll evaluates \A for the members of s that may have a new answer.
func (p *prefix) forAll(f *frame, s value.Value, body eval) value.Value {
	if !hasMany(s) || p.sliced {
		return p.afresh(f, s, body, true)
	}
	d, picks := p.deltas.of(f), f.picks
	answer := p.afresh(f, p.suspects(f, d, s), body, true)
	if answer == value.True && picks == f.picks {
		d.set, d.variables = s, d.variables[:0]
		for _, in := range p.inputs {
			d.variables = append(d.variables, f.now[in.variable])
		}
		d.heights = d.heights[:0]
		for _, height := range p.bars {
			d.heights = append(d.heights, height.in(f))
		}
	}
	return answer
}

// suspects returns the members of s that are new since d, or for which the condition reads something else. In doubt
// it returns s.
func (p *prefix) suspects(f *frame, d *delta, s value.Value) value.Value {
	var changed []value.Value
	compare := func(last *change, old, now value.Value) bool {
		last.compare(f, old, now)
		changed = append(changed, last.keys...)
		return last.isKnown
	}
	if d.set.None() || s.Partly() || !compare(&p.setChange, d.set, s) {
		return s
	}
	for i, height := range p.bars {
		if height.in(f) != d.heights[i] {
			return s
		}
	}
	for i, in := range p.inputs {
		old, now := in.part(f, d.variables[i]), in.part(f, f.now[in.variable])
		isOnlyAtName := in.dependsOnName() && in.extent != anyLog && in.shift == 0
		if old != now && (!isOnlyAtName || !compare(&p.inputChanges[i], old, now)) {
			return s
		}
	}
	f.spend(len(changed))
	return value.SetOf(slices.DeleteFunc(changed, func(key value.Value) bool { return value.In(key, s) == value.No })...)
}

// asked compiles the set in x \in v or x \in DOMAIN v. If x is the name of a prefix, v is only read at x.
func (c *compiler) asked(x, set *syntax.Expr, env *scope, compile func()) {
	if p := c.prefixOf(x, env); p != nil {
		defer func(within *input) { p.within = within }(p.within)
		p.within = &input{extent: oneMember}
		p.within.variable, _ = c.variableOrDomain(set, env)
	}
	compile()
}

func isOperator(e *syntax.Expr, name string) bool {
	return e.Kind == syntax.Call && e.Name == name && len(e.Args) > 0
}

// memberwise compiles S \subseteq T, S \in SUBSET T and S \cap T = {} in an invariant, where S is a variable or its
// domain. While S is large, they are evaluated as \A x \in S : x \in T, or \notin.
func (c *compiler) memberwise(e *syntax.Expr, env *scope, primed bool) (eval, bool) {
	sets, test := e.Args, `\in`
	switch {
	case !c.growing || primed:
		return nil, false
	case e.Name == "=" && isOperator(e.Args[0], `\cap`) && e.Args[1].Kind == syntax.Set && len(e.Args[1].Args) == 0:
		sets, test = e.Args[0].Args, `\notin`
	case e.Name == `\in` && isOperator(e.Args[1], "SUBSET"):
		sets = []*syntax.Expr{e.Args[0], e.Args[1].Args[0]}
	case e.Name != `\subseteq`:
		return nil, false
	}
	v, ok := c.variableOrDomain(sets[0], env)
	if !ok || !c.isAtHand(sets[1], env) {
		return nil, false
	}
	const x = "a member" // no specification can have this name
	body := &syntax.Expr{Kind: syntax.Call, Place: e.Place, Name: test, Args: []*syntax.Expr{named(x), sets[1]}}
	binds := []syntax.Bind{{Names: []string{x}, Set: sets[0]}}
	each := c.expr(&syntax.Expr{Kind: syntax.All, Place: e.Place, Binds: binds, Args: []*syntax.Expr{body}}, env, false)
	c.growing = false
	whole, other := c.expr(e, env, false), c.expr(sets[1], env, false)
	c.growing = true
	pays := func(f *frame) bool {
		switch s := f.now[v]; s.Kind() {
		case value.KindSet, value.KindFunction:
			return hasMany(s)
		case value.KindInterval, value.KindSequence: // two intervals are compared by their ends
			return hasMany(s) && other(f).Kind() == value.KindSet
		}
		return false
	}
	return func(f *frame) value.Value {
		// Only the plain form may say no: its answer is the one that a report explains.
		if pays(f) && each(f) == value.True {
			return value.True
		}
		return whole(f)
	}, true
}

// isAtHand reports whether a set needs no building for each test: it is a variable, its domain, or a constant.
func (c *compiler) isAtHand(set *syntax.Expr, env *scope) bool {
	if _, ok := c.variableOrDomain(set, env); ok {
		return true
	}
	_, fixed := c.compile(set, env, false)
	return fixed
}

// variableOrDomain returns v for the sets v and DOMAIN v.
func (c *compiler) variableOrDomain(set *syntax.Expr, env *scope) (v int, ok bool) {
	if isOperator(set, "DOMAIN") {
		set = set.Args[0]
	}
	return c.isVariable(set, env)
}
