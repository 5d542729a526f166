package tla

import (
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
)

// steps returns all ways to extend s.next so that an action is true.
func (s naive) steps(e *syntax.Expr, in *naiveName) (list []naiveState) {
	switch e, in = in.open(e); e.Kind {
	case syntax.And:
		list = []naiveState{s.next}
		for _, a := range e.Args {
			var longer []naiveState
			for _, next := range list {
				longer = append(longer, naive{s.now, next}.steps(a, in)...)
			}
			list = longer
		}
	case syntax.Or:
		for _, a := range e.Args {
			list = append(list, s.steps(a, in)...)
		}
	case syntax.Exists:
		s.choices(e.Binds, in, nil, func(in *naiveName, _ any) { list = append(list, s.steps(e.Args[0], in)...) })
	case syntax.All:
		list = []naiveState{s.next}
		s.choices(e.Binds, in, nil, func(in *naiveName, _ any) {
			var longer []naiveState
			for _, next := range list {
				longer = append(longer, naive{s.now, next}.steps(e.Args[0], in)...)
			}
			list = longer
		})
	case syntax.If, syntax.Case:
		return s.steps(s.arm(e, in), in)
	case syntax.Box, syntax.Angle:
		return s.steps(subscripted(e), in)
	case syntax.Unchanged:
		x, in := in.open(e.Args[0])
		same := &syntax.Expr{Kind: syntax.Call, Name: "=", Args: []*syntax.Expr{{Kind: syntax.Prime, Args: []*syntax.Expr{x}}, x}}
		if x.Kind == syntax.Tuple {
			same = &syntax.Expr{Kind: syntax.And}
			for _, a := range x.Args {
				same.Args = append(same.Args, &syntax.Expr{Kind: syntax.Unchanged, Args: []*syntax.Expr{a}})
			}
		}
		return s.steps(same, in)
	default:
		return s.assign(e, in)
	}
	return list
}

// assign is steps for x' = e, for x' \in S and for conditions.
func (s naive) assign(e *syntax.Expr, in *naiveName) (list []naiveState) {
	if e.Name == "=" || e.Name == `\in` {
		x, of := in.open(e.Args[0])
		primed := x.Kind == syntax.Prime
		if primed {
			x, of = of.open(x.Args[0])
		}
		if (primed || s.now == nil) && x.Kind == syntax.Call && len(x.Args) == 0 && of.find(x.Name) == nil && s.next[x.Name] == nil {
			values := naiveSet{"": s.eval(e.Args[1], in)}
			if e.Name == `\in` {
				values = values[""].(naiveSet)
			}
			for _, v := range values {
				next := maps.Clone(s.next)
				next[x.Name] = v
				list = append(list, next)
			}
			return list
		}
	}
	if s.eval(e, in).(bool) {
		list = append(list, s.next)
	}
	return list
}

// naiveStates returns the texts of all reachable states, sorted.
func naiveStates(t *testing.T, m *syntax.Module, o Options) []string {
	library := parse(t, "testdata/naive.tla")
	require.Empty(t, library.Unread)
	in := (&naiveName{}).module(library).module(community()).module(m)
	seen := make(map[string]bool)
	for todo := (naive{next: naiveState{}}).steps(named(o.Init), in); len(todo) > 0; todo = todo[1:] {
		var values []any
		for _, v := range m.Variables {
			values = append(values, todo[0][v])
		}
		if key := text(naiveTuple(values...)); !seen[key] {
			seen[key] = true
			todo = append(todo, naive{todo[0], naiveState{}}.steps(named(o.Next), in)...)
		}
	}
	return slices.Sorted(maps.Keys(seen))
}
