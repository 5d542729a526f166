package tla

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
)

// Sums over a set are written with CHOOSE:
//
//	Sum(S) == IF S = {} THEN 0 ELSE LET x == CHOOSE x \in S : TRUE IN f[x] + Sum(S \ {x})
//
// Whatever is picked first, the sum is the same. commutes finds these picks, so that not every
// order is tried.
func (c *compiler) commutes(r *routine) {
	d := r.def
	params, body := d.Params, d.Body
	if d.Function && len(body.Binds) == 1 {
		params, body = body.Binds[0].Names, body.Args[0]
	}
	syntax.Walk(body, func(e *syntax.Expr) bool {
		if e.Kind != syntax.Let {
			return true
		}
		for i, x := range e.Defs {
			p := x.Body
			if p == nil || p.Kind != syntax.Choose || p.Binds[0].Set == nil || p.Binds[0].Tuple ||
				p.Args[0].Kind != syntax.Literal || len(x.Params) > 0 {
				continue
			}
			s := &sum{of: d.Name, one: x.Name, all: p.Binds[0].Set.Name, params: params, operators: r.operators}
			for _, y := range e.Defs[i+1:] { // LET rest == S \ {x}
				if s.without(y.Body) {
					s.rest = y.Name
				}
			}
			c.anyOrder[p] = slices.Contains(params, s.all) && s.is(e.Args[0])
		}
		return true
	})
}

// sum is what a recursive operator adds up.
type sum struct {
	of        string // the operator
	one, all  string // x and S
	rest      string // the name of S \ {x}; may be empty
	params    []string
	operators []*binding // those that were passed as arguments
	operation string     // the only one that puts the parts together
}

// together are operations that do not depend on the order.
var together = map[string]bool{"+": true, "*": true, `\cup`: true, `\cap`: true, "(+)": true}

// is reports whether an expression is the value for one member, and that for the rest.
func (s *sum) is(e *syntax.Expr) bool {
	switch {
	case !mentions(e, s.of):
		return !mentions(e, s.all) && (s.rest == "" || !mentions(e, s.rest))
	case e.Kind == syntax.If:
		return !mentions(e.Args[0], s.of) && s.is(e.Args[0]) && s.is(e.Args[1]) && s.is(e.Args[2])
	case e.Kind == syntax.And || e.Kind == syntax.Or:
		for _, a := range e.Args {
			if !s.is(a) {
				return false
			}
		}
		return s.by([...]string{`/\`, `\/`}[e.Kind-syntax.And])
	case e.Kind == syntax.Apply:
		return e.Args[0].Name == s.of && s.without(e.Args[1])
	case e.Kind == syntax.Call && e.Name == s.of:
		return s.again(e.Args)
	}
	name := s.known(e.Name)
	return e.Kind == syntax.Call && together[name] && len(e.Args) == 2 && s.by(name) && s.is(e.Args[0]) && s.is(e.Args[1])
}

// known returns the operation that a parameter stands for: ReduceSet(+, S, 0).
func (s *sum) known(name string) string {
	for i, b := range s.operators {
		if b != nil && s.params[i] == name && b.params[0] == "argument 1" {
			return b.body.Name
		}
	}
	return name
}

func (s *sum) by(operation string) bool {
	if s.operation == "" {
		s.operation = operation
	}
	return s.operation == operation
}

// without reports whether an expression is S \ {x}.
func (s *sum) without(e *syntax.Expr) bool {
	if e == nil || e.Kind != syntax.Call {
		return false
	}
	if s.rest != "" && e.Name == s.rest && len(e.Args) == 0 {
		return true
	}
	return e.Name == `\` && len(e.Args) == 2 && e.Args[0].Name == s.all && e.Args[1].Kind == syntax.Set &&
		len(e.Args[1].Args) == 1 && e.Args[1].Args[0].Name == s.one
}

// again reports whether the operator is called for the rest, with a total that was added to or
// with the same other arguments.
func (s *sum) again(args []*syntax.Expr) bool {
	if len(args) != len(s.params) {
		return false
	}
	rest := false
	for i, a := range args {
		switch {
		case s.without(a):
			rest = true
		case a.Kind == syntax.Call && len(a.Args) == 0 && a.Name == s.params[i] && a.Name != s.all:
		case a.Kind == syntax.Call && together[a.Name] && len(a.Args) == 2 && s.by(a.Name) && s.adds(a.Args, s.params[i]):
		default:
			return false
		}
	}
	return rest
}

// adds reports whether one of two is the total so far, and the other one the value for a member.
func (s *sum) adds(args []*syntax.Expr, total string) bool {
	for i, a := range args {
		if other := args[1-i]; a.Name == total && len(a.Args) == 0 && !mentions(other, total) && !mentions(other, s.of) && s.is(other) {
			return true
		}
	}
	return false
}
