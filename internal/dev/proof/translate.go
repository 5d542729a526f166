package proof

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// This file translates TLA+ expressions into first-order formulas for the SMT solver. It covers only the subset of TLA+ that the modules in
// spec/formal/core use. A set becomes its membership predicate: x \in A \cup B turns into (or (A x) (B x)). action.go and obligation.go
// build the solver's queries from the results.

// translator turns each expression of one module into a [meaning]. It panics with a *syntax.Error at anything that it does not know.
type translator struct {
	module  *syntax.Module
	symbols map[string]string // as in opaque, and also the variables and the variants
	now     names             // the variables before a step, and the constants
	without string            // the name of a guard that is taken out
	guards  []string          // the names of those that it has met
	fresh   int
	bare    bool // all guards of the core are taken out
	at      *syntax.Expr
}

type names map[string]meaning

// scope is where an expression stands.
type scope struct{ local, state names }

func (t *translator) refuse(format string, args ...any) {
	panic(&syntax.Error{Place: t.at.Place, Message: fmt.Sprintf(format, args...)})
}

// newTranslator takes the sorts of the variables from TypeOK. Any other constant of the core than a sort is TRUE or FALSE.
func newTranslator(m *syntax.Module) *translator {
	t := &translator{module: m, symbols: maps.Clone(opaque), now: names{}}
	for _, name := range m.Constants {
		if slices.Contains(sorts, name) {
			t.now[name] = mapping{[]string{name}, func(...*formula) *formula { return yes }, true}
		} else if name != "Voters" {
			t.symbols[name], t.now[name] = boolean, logic(name)
		}
	}
	for _, e := range operands(m.Defs["TypeOK"].Body, syntax.And) {
		name, domain, result := e.Args[0].Name, e.Args[1], boolean
		if domain.Kind == syntax.Functions {
			domain, result = domain.Args[0], domain.Args[1].Name
		}
		from := t.set(domain, scope{state: t.now}).sorts
		t.symbols[name] = strings.Join(from, " ") + " " + result
		t.now[name] = mapping{from, func(x ...*formula) *formula { return t.apply(name, x...) }, result == boolean}
	}
	return t
}

// operands returns the parts of a conjunction or a disjunction.
func operands(e *syntax.Expr, kind syntax.Kind) (all []*syntax.Expr) {
	if e.Kind != kind {
		return []*syntax.Expr{e}
	}
	for _, a := range e.Args {
		all = append(all, operands(a, kind)...)
	}
	return all
}

func (t *translator) apply(symbol string, args ...*formula) *formula {
	signature := strings.Fields(t.symbols[symbol])
	last := len(signature) - 1
	t.checkSorts(args, signature[:last])
	return &formula{op: symbol, sort: signature[last], args: args}
}

func sortsOf(x []*formula) (all []string) {
	for _, f := range x {
		all = append(all, f.sort)
	}
	return all
}

func (t *translator) checkSorts(x []*formula, want []string) {
	if !slices.Equal(sortsOf(x), want) {
		t.refuse("%v stands where %v is needed", sortsOf(x), want)
	}
}

func (t *translator) variables(sorts ...string) (all []*formula) {
	for _, sort := range sorts {
		t.fresh++
		all = append(all, &formula{op: fmt.Sprint("x", t.fresh), sort: sort})
	}
	return all
}

// as translates an expression that must have one kind of meaning.
func as[T any](t *translator, e *syntax.Expr, s scope) T {
	m, ok := t.translate(e, s).(T)
	if t.at = e; !ok {
		t.refuse("%s cannot stand here", e.Text())
	}
	return m
}

func (t *translator) formulas(all []*syntax.Expr, s scope) (list []*formula) {
	for _, e := range all {
		list = append(list, as[*formula](t, e, s))
	}
	return list
}

func (t *translator) tuple(e *syntax.Expr, s scope) tuple {
	if e.Kind == syntax.Tuple {
		return t.formulas(e.Args, s)
	}
	return tuple{as[*formula](t, e, s)}
}

func (t *translator) set(e *syntax.Expr, s scope) mapping {
	m := t.translate(e, s)
	if quorum, is := m.(*formula); is {
		return mapping{[]string{"Server"}, func(x ...*formula) *formula { return t.apply("IsMember", x[0], quorum) }, true}
	}
	set, _ := m.(mapping)
	if !set.isSet {
		t.refuse("%s is no set", e.Text())
	}
	return set
}

func (t *translator) function(e *syntax.Expr, s scope) mapping {
	f := as[mapping](t, e, s)
	if f.isSet {
		t.refuse("%s is no function", e.Text())
	}
	return f
}

func (t *translator) contains(set mapping, x []*formula) *formula {
	if set.sorts != nil {
		t.checkSorts(x, set.sorts)
	}
	return set.at(x...)
}

func (t *translator) equal(a, b []*formula) *formula {
	t.checkSorts(a, sortsOf(b))
	var same []*formula
	for i := range a {
		same = append(same, logic("=", a[i], b[i]))
	}
	return and(same...)
}

func (s scope) with(name string, m meaning) scope {
	local := names{}
	maps.Copy(local, s.local)
	local[name] = m
	return scope{local, s.state}
}

// bind gives each name a new variable, unless it is among the fixed ones. within says that all are in their sets.
func (t *translator) bind(binds []syntax.Bind, s scope, fixed names) (inner scope, bound []*formula, within *formula) {
	inner, within = s, and()
	for _, b := range binds {
		if b.Set == nil {
			t.refuse("a quantifier needs a set")
		}
		set, width := t.set(b.Set, s), 1
		if b.Tuple {
			width = len(b.Names)
		}
		if width != len(set.sorts) {
			t.refuse("%s needs a name for each of %v", b.Set.Text(), set.sorts)
		}
		for group := range slices.Chunk(b.Names, width) {
			x := t.variables(set.sorts...)
			for i, name := range group {
				if constant, is := fixed[name].(*formula); is {
					x[i] = constant
				} else {
					bound = append(bound, x[i])
				}
				inner = inner.with(name, x[i])
			}
			within.args = append(within.args, t.contains(set, x))
		}
	}
	return inner, bound, within
}

func choice(condition, a, b *formula) *formula {
	return &formula{op: "ite", sort: a.sort, args: []*formula{condition, a, b}}
}

func (t *translator) translate(e *syntax.Expr, s scope) meaning {
	t.at = e
	switch e.Kind {
	case syntax.Literal:
		if value.Identical(e.Value, value.Int(0)) {
			return t.apply("Zero")
		}
	case syntax.Call:
		return t.call(e, s)
	case syntax.And:
		return and(t.formulas(e.Args, s)...)
	case syntax.Or:
		return or(t.formulas(e.Args, s)...)
	case syntax.If:
		x := t.formulas(e.Args, s)
		return choice(x[0], x[1], x[2])
	case syntax.All:
		inner, bound, within := t.bind(e.Binds, s, nil)
		return quantified("forall", bound, logic("=>", within, as[*formula](t, e.Args[0], inner)))
	case syntax.Exists:
		inner, bound, within := t.bind(e.Binds, s, nil)
		return quantified("exists", bound, and(within, as[*formula](t, e.Args[0], inner)))
	case syntax.Apply:
		return t.contains(t.function(e.Args[0], s), t.formulas(e.Args[1:], s))
	case syntax.Set:
		if len(e.Args) == 0 {
			return mapping{nil, func(...*formula) *formula { return no }, true}
		}
		if member := t.tuple(e.Args[0], s); len(e.Args) == 1 {
			return mapping{sortsOf(member), func(x ...*formula) *formula { return t.equal(x, member) }, true}
		}
	case syntax.Filter, syntax.Function:
		return t.comprehension(e, s)
	case syntax.Except:
		if u := e.Updates[0]; len(e.Updates) == 1 && len(u.Path) == 1 {
			f, key, v := t.function(e.Args[0], s), t.tuple(u.Path[0], s), as[*formula](t, u.New, s)
			return mapping{f.sorts, func(x ...*formula) *formula { return choice(t.equal(x, key), v, f.at(x...)) }, false}
		}
	}
	t.refuse("the translator does not know %s", e.Text())
	return nil
}

// comprehension translates {x \in S : P}, and [x \in S |-> v] for a whole sort.
func (t *translator) comprehension(e *syntax.Expr, s scope) mapping {
	b, isSet := e.Binds[0], e.Kind == syntax.Filter
	set := t.set(b.Set, s)
	hasOneName := len(e.Binds) == 1 && len(b.Names) == 1 && len(set.sorts) == 1
	if !hasOneName || !isSet && !slices.Contains(sorts, b.Set.Name) {
		t.refuse("the translator does not know %s", e.Text())
	}
	without := t.without // the body is translated only when the mapping is applied
	return mapping{set.sorts, func(x ...*formula) *formula {
		defer t.takeOut(without)()
		body := as[*formula](t, e.Args[0], s.with(b.Names[0], x[0]))
		if isSet {
			return and(set.at(x...), body)
		}
		return body
	}, isSet}
}

// takeOut makes a guard true until the returned function is called.
func (t *translator) takeOut(guard string) (restore func()) {
	was := t.without
	t.without = guard
	return func() { t.without = was }
}

func (t *translator) call(e *syntax.Expr, s scope) meaning {
	switch {
	case s.local[e.Name] != nil:
		return s.local[e.Name]
	case s.state[e.Name] != nil:
		return s.state[e.Name]
	case opaque[e.Name] != "":
		return t.apply(e.Name, t.formulas(e.Args, s)...)
	case e.Name == "Prefixes":
		log := as[*formula](t, e.Args[0], s)
		return mapping{[]string{"Log"}, func(x ...*formula) *formula { return t.apply("IsPrefix", x[0], log) }, true}
	case e.Name == "Guard" && t.bare:
		return yes
	case isGuard(e):
		name, _ := e.Args[0].Value.Text()
		if t.guards = append(t.guards, name); name == t.without {
			return yes
		}
		return t.translate(e.Args[1], s)
	case t.isDefined(e):
		return t.translate(t.expand(e, s))
	}
	return t.operator(e, s)
}

// isGuard reports whether e is a named condition of Core.tla or of Pull.tla.
func isGuard(e *syntax.Expr) bool { return e.Name == "Guard" || e.Name == "Needs" }

func (t *translator) isDefined(e *syntax.Expr) bool {
	d := t.module.Defs[e.Name]
	return e.Kind == syntax.Call && d != nil && d.Body != nil && !t.module.Recursive[e.Name] && len(d.Params) == len(e.Args)
}

// expand returns the body of the definition that e calls, in the scope of its arguments.
func (t *translator) expand(e *syntax.Expr, s scope) (*syntax.Expr, scope) {
	d, inner := t.module.Defs[e.Name], scope{names{}, s.state}
	for i, name := range d.Params {
		inner.local[name] = t.translate(e.Args[i], s)
	}
	return d.Body, inner
}

func (t *translator) operator(e *syntax.Expr, s scope) meaning {
	atMost := func(a, b int) *formula {
		return t.apply("AtMost", as[*formula](t, e.Args[a], s), as[*formula](t, e.Args[b], s))
	}
	switch e.Name {
	case "~":
		return not(as[*formula](t, e.Args[0], s))
	case "=>":
		return logic("=>", t.formulas(e.Args, s)...)
	case "=":
		return t.equal(t.tuple(e.Args[0], s), t.tuple(e.Args[1], s))
	case "#", "/=":
		return not(t.equal(t.tuple(e.Args[0], s), t.tuple(e.Args[1], s)))
	case "<=":
		return atMost(0, 1)
	case ">=":
		return atMost(1, 0)
	case "<":
		return not(atMost(1, 0))
	case ">":
		return not(atMost(0, 1))
	case `\in`:
		return t.contains(t.set(e.Args[1], s), t.tuple(e.Args[0], s))
	case `\notin`:
		return not(t.contains(t.set(e.Args[1], s), t.tuple(e.Args[0], s)))
	case `\cup`:
		a, b := t.set(e.Args[0], s), t.set(e.Args[1], s)
		return mapping{a.sorts, func(x ...*formula) *formula { return or(a.at(x...), t.contains(b, x)) }, true}
	case `\`:
		a, b := t.set(e.Args[0], s), t.set(e.Args[1], s)
		return mapping{a.sorts, func(x ...*formula) *formula { return and(a.at(x...), not(t.contains(b, x))) }, true}
	case `\X`:
		return t.product(e.Args, s)
	}
	t.refuse("the translator does not know %s", e.Name)
	return nil
}

func (t *translator) product(factors []*syntax.Expr, s scope) mapping {
	first := t.set(factors[0], s)
	if len(first.sorts) != 1 {
		t.refuse("the translator does not know nested tuples")
	}
	if len(factors) == 1 {
		return first
	}
	rest := t.product(factors[1:], s)
	return mapping{slices.Concat(first.sorts, rest.sorts), func(x ...*formula) *formula { return and(first.at(x[0]), rest.at(x[1:]...)) }, true}
}
