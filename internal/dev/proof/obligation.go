package proof

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
)

// This file breaks an inductive proof into obligations, each of which is one query to the SMT solver: Init implies the invariant, each action
// preserves each clause of it, and the theorems follow from it. A comment "\* BY ..." on a clause names the facts that its queries need.
// The header of spec/formal/core/Proof.tla explains the forms Fact, Fact! and <X in such a comment.

// obligation says that a goal follows from the axioms and some facts.
type obligation struct {
	name      string
	constants []*formula
	given     []*formula
	cited     []*formula // the facts of BY
	goal      *formula
}

// listed returns the names of the clauses that some definitions consist of.
func (t *translator) listed(lists ...string) (clauses []string) {
	for _, list := range lists {
		for _, e := range operands(t.module.Defs[list].Body, syntax.And) {
			if t.at = e; !t.isDefined(e) || len(e.Args) > 0 {
				t.refuse("%s may only list names", list)
			}
			clauses = append(clauses, e.Name)
		}
	}
	return clauses
}

// outer returns the universal quantifier with which a clause begins, if any, and the rest.
func (t *translator) outer(name string) ([]syntax.Bind, *syntax.Expr) {
	e := t.module.Defs[name].Body
	if e.Kind == syntax.All {
		return e.Binds, e.Args[0]
	}
	return nil, e
}

// clause translates a definition in a state, with constants for some of its outer variables.
func (t *translator) clause(name string, fixed, state names) *formula {
	binds, body := t.outer(name)
	s, bound, within := t.bind(binds, scope{state: state}, fixed)
	return quantified("forall", bound, logic("=>", within, as[*formula](t, body, s)))
}

// cite begins the obligation for a clause, whose outer variables become constants. It may cite only what is known, so
// that the proof has no circle.
func (t *translator) cite(name string, known []string) (o obligation, fixed names) {
	binds, _ := t.outer(name)
	s, bound, _ := t.bind(binds, scope{state: t.now}, nil)
	o = obligation{name: name, constants: bound}
	shared := maps.Clone(s.local)
	maps.DeleteFunc(shared, func(name string, _ meaning) bool { return name != strings.ToUpper(name) })
	d := t.module.Defs[name]
	_, hints, _ := strings.Cut(d.Source.Lines[d.Line-1], `\* BY`)
	for _, hint := range strings.Fields(hints) {
		fact, isGeneral := strings.CutSuffix(hint, "!")
		switch t.at = d.Body; {
		case hint[0] == '<' && shared[hint[1:]] != nil && !slices.Contains(known, name):
			o.cited = append(o.cited, t.hypothesis(name, hint[1:], maps.Clone(shared)))
		case !slices.Contains(known, fact):
			t.refuse("%s may not cite %s", name, hint)
		case isGeneral:
			o.cited = append(o.cited, t.clause(fact, nil, t.now))
		default:
			o.cited = append(o.cited, t.clause(fact, shared, t.now))
		}
	}
	return o, s.local
}

// hypothesis returns the induction hypothesis for the hint <X: the clause holds for every lower term, or every shorter prefix, in place
// of X, and for any entry E. Both orders are well founded.
func (t *translator) hypothesis(name, over string, shared names) *formula {
	x := shared[over].(*formula)
	y, order := t.variables(x.sort), "IsPrefix"
	if x.sort == "Term" {
		order = "AtMost"
	}
	delete(shared, "E")
	shared[over] = y[0]
	isLess := and(t.apply(order, y[0], x), not(logic("=", y[0], x)))
	return quantified("forall", y, logic("=>", isLess, t.clause(name, shared, t.now)))
}

// obligations returns the whole proof.
func (t *translator) obligations() []obligation {
	init := t.initial()
	all := []obligation{{name: "Init", given: init.guards, goal: t.clause("Inv", nil, init.next)}}
	all = append(all, t.follow("Theorems", t.listed("QuorumAxioms", "Inv"))...)
	for _, a := range t.actions("") {
		all = append(all, t.keeps(a, "Inv", t.listed("QuorumAxioms", "Inv", "Theorems"))...)
	}
	return all
}

// follow returns the obligations that each theorem of a list follows from what is known, and from those before it.
func (t *translator) follow(theorems string, known []string) (all []obligation) {
	for _, name := range t.listed(theorems) {
		o, fixed := t.cite(name, known)
		o.goal = t.clause(name, fixed, t.now)
		all, known = append(all, o), append(known, name)
	}
	return all
}

// keeps returns the obligations that an action keeps an invariant. A clause that reads the same after the step needs none.
func (t *translator) keeps(a *action, invariant string, known []string) (all []obligation) {
	for _, name := range t.listed(invariant) {
		o, fixed := t.cite(name, known)
		start := t.fresh
		before := t.clause(name, fixed, t.now)
		t.fresh = start // the same names for the bound variables
		if o.goal = t.clause(name, fixed, a.next); o.goal.String() != before.String() {
			o.name, o.constants = a.name+" keeps "+name, slices.Concat(a.constants, o.constants)
			o.given = append(slices.Clone(a.guards), before)
			all = append(all, o)
		}
	}
	return all
}

// script writes an obligation in SMT-LIB, with some more facts. It is unsatisfiable if the goal follows.
func (t *translator) script(o obligation, facts ...*formula) string {
	var b strings.Builder
	for _, sort := range sorts {
		fmt.Fprintf(&b, "(declare-sort %s 0)\n", sort)
	}
	for _, name := range slices.Sorted(maps.Keys(t.symbols)) {
		signature := strings.Fields(t.symbols[name])
		last := len(signature) - 1
		fmt.Fprintf(&b, "(declare-fun %s (%s) %s)\n", name, strings.Join(signature[:last], " "), signature[last])
	}
	for _, c := range o.constants {
		fmt.Fprintf(&b, "(declare-const %s %s)\n", c.op, c.sort)
	}
	for _, f := range slices.Concat([]*formula{t.clause("Axioms", nil, t.now)}, o.given, facts, []*formula{not(o.goal)}) {
		fmt.Fprintf(&b, "(assert %s)\n", f)
	}
	return b.String()
}
