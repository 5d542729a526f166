package proof

import (
	"maps"
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
)

// This file splits Init and each action of a TLA+ module into its preconditions and the new value of each variable, as SMT formulas.
// obligation.go uses them to ask the solver whether the action preserves the invariant.

// action is a disjunct of Next, or Init. It must be a conjunction of guards and of one assignment to each variable.
type action struct {
	name      string
	constants []*formula // its arguments
	guards    []*formula
	next      names
}

// actions translates each disjunct of Next. The guard named without counts as true, so a test can show that it is needed; "" keeps all.
func (t *translator) actions(without string) (all []*action) {
	defer t.takeOut(without)()
	for _, e := range operands(t.module.Defs["Next"].Body, syntax.Or) {
		all = append(all, t.step(e))
	}
	return all
}

// step translates a disjunct of Next.
func (t *translator) step(e *syntax.Expr) *action {
	if t.at = e; e.Kind != syntax.Exists {
		t.refuse("a step must quantify over its arguments")
	}
	s, bound, within := t.bind(e.Binds, scope{state: t.now}, nil)
	return t.action(&action{name: e.Args[0].Name, constants: bound, guards: []*formula{within}}, e.Args[0], s)
}

func (t *translator) initial() *action {
	return t.action(&action{name: "Init"}, t.module.Defs["Init"].Body, scope{state: t.now})
}

func (t *translator) action(a *action, e *syntax.Expr, s scope) *action {
	a.next = maps.Clone(t.now)
	for _, name := range t.module.Variables {
		delete(a.next, name)
	}
	if t.conjuncts(a, e, s); len(a.next) != len(t.now) {
		t.refuse("%s leaves a variable open", a.name)
	}
	return a
}

func (t *translator) conjuncts(a *action, all *syntax.Expr, s scope) {
	for _, e := range operands(all, syntax.And) {
		switch t.at = e; {
		case e.Kind == syntax.Unchanged:
			t.unchanged(a, e.Args[0])
		case e.Name == "=" && a.name == "Init":
			t.assign(a, e.Args[0], as[mapping](t, e.Args[1], s))
		case e.Name == "=" && e.Args[0].Kind == syntax.Prime:
			t.assign(a, e.Args[0].Args[0], as[mapping](t, e.Args[1], s))
		case t.isDefined(e) && !isGuard(e) && opaque[e.Name] == "":
			body, inner := t.expand(e, s)
			t.conjuncts(a, body, inner)
		default:
			a.guards = append(a.guards, as[*formula](t, e, s))
		}
	}
}

func (t *translator) unchanged(a *action, e *syntax.Expr) {
	switch {
	case e.Kind == syntax.Tuple:
		for _, part := range e.Args {
			t.unchanged(a, part)
		}
	case t.isDefined(e):
		t.unchanged(a, t.module.Defs[e.Name].Body)
	default:
		t.assign(a, e, as[mapping](t, e, scope{state: t.now}))
	}
}

func (t *translator) assign(a *action, variable *syntax.Expr, to mapping) {
	was, is := t.now[variable.Name].(mapping)
	if !is || a.next[variable.Name] != nil {
		t.refuse("%s is no variable, or is assigned twice", variable.Text())
	}
	if was.isSet != to.isSet || to.sorts != nil && !slices.Equal(was.sorts, to.sorts) {
		t.refuse("%s gets a value of another type", variable.Name)
	}
	to.sorts = was.sorts
	a.next[variable.Name] = to
}
