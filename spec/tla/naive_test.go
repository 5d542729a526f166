package tla

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// A second evaluator, as simple as possible. It walks the tree, builds every set, passes arguments by
// name, and compares values by their text. It shares only the parser with the engine. Most operators
// are defined in TLA+, in testdata/naive.tla.

type (
	naiveSet      map[string]any    // members by their text
	naiveFunction map[string][2]any // key and value, by the text of the key
	naiveState    map[string]any
)

func text(v any) string { return fmt.Sprintf("%#v", v) } // fmt sorts maps

func naiveTuple(items ...any) naiveFunction {
	f := naiveFunction{}
	for i, v := range items {
		f[text(i+1)] = [2]any{i + 1, v}
	}
	return f
}

func naiveOf(v value.Value) any {
	switch n, _ := v.AsInt(); v.Kind() {
	case value.KindInt:
		return int(n)
	case value.KindBool:
		return v == value.True
	case value.KindString:
		s, _ := v.Text()
		return s
	}
	s, f := naiveSet{}, naiveFunction{}
	if value.Each(v, func(x value.Value) bool { s[text(naiveOf(x))] = naiveOf(x); return true }) {
		return s
	}
	value.Each(value.Domain(v), func(k value.Value) bool {
		f[text(naiveOf(k))] = [2]any{naiveOf(k), naiveOf(value.Apply(v, k))}
		return true
	})
	return f
}

// naiveName is a name with its value or its definition, followed by the other names in scope.
type naiveName struct {
	name   string
	value  any
	def    *syntax.Def
	in, up *naiveName // the scope of the definition, and the other names
}

func (n *naiveName) bind(name string, v any) *naiveName {
	return &naiveName{name: name, value: v, up: n}
}

// define adds definitions that all see each other.
func (n *naiveName) define(defs []*syntax.Def) *naiveName {
	all := &naiveName{}
	for _, d := range defs {
		if d.Body != nil || d.Instance != nil {
			n = &naiveName{name: d.Name, def: d, in: all, up: n}
		}
	}
	all.up = n
	return all
}

func (n *naiveName) module(m *syntax.Module) *naiveName {
	return n.define(slices.Collect(maps.Values(m.Defs)))
}

func (n *naiveName) pass(name string, e *syntax.Expr, in *naiveName) *naiveName {
	d := &syntax.Def{Body: e}
	if e.Kind == syntax.Lambda {
		d = &syntax.Def{Body: e.Args[0], Params: e.Names}
	}
	return &naiveName{name: name, def: d, in: in, up: n}
}

func (n *naiveName) instance(i *syntax.Instance) *naiveName {
	inner := n
	for name, e := range i.With {
		inner = inner.pass(name, e, n)
	}
	return inner.module(i.Module)
}

func (n *naiveName) find(name string) *naiveName {
	for n != nil && n.name != name {
		n = n.up
	}
	return n
}

// open replaces calls by the bodies of their definitions, and LET by its body.
func (n *naiveName) open(e *syntax.Expr) (*syntax.Expr, *naiveName) {
	if e.Kind == syntax.Let {
		return n.define(e.Defs).open(e.Args[0])
	}
	in, args := n, e.Args
	for _, name := range append(slices.Clip(e.Names), e.Name) {
		b := in.find(name)
		if e.Kind != syntax.Call || b == nil || b.def == nil {
			break
		}
		if b.def.Via != nil {
			b = b.in.instance(b.def.Via).find(name)
		}
		in = b.in
		for _, p := range b.def.Params {
			in, args = in.pass(p, args[0], n), args[1:]
		}
		if b.def.Instance != nil {
			in = in.instance(b.def.Instance)
			continue
		}
		body := *b.def.Body
		for i, a := range args { // an operator that was passed by its name
			in, body.Args = in.pass(text(i), a, n), append(body.Args, named(text(i)))
		}
		return in.open(&body)
	}
	return e, n
}

// naive evaluates expressions about one step. In Init, now is nil.
type naive struct{ now, next naiveState }

// choices calls do for each choice of bound names, with the chosen values.
func (s naive) choices(binds []syntax.Bind, in *naiveName, chosen []any, do func(*naiveName, any)) {
	if len(binds) == 0 {
		if len(chosen) == 1 {
			do(in, chosen[0])
		} else {
			do(in, naiveTuple(chosen...))
		}
		return
	}
	b, rest := binds[0], binds[1:]
	if !b.Tuple && len(b.Names) > 1 {
		rest = append([]syntax.Bind{{Names: b.Names[1:], Set: b.Set}}, rest...)
	}
	set := s.eval(b.Set, in).(naiveSet)
	for _, k := range slices.Sorted(maps.Keys(set)) {
		inner := in.bind(b.Names[0], set[k])
		for i := 0; b.Tuple && i < len(b.Names); i++ {
			inner = inner.bind(b.Names[i], set[k].(naiveFunction)[text(i+1)][1])
		}
		s.choices(rest, inner, append(slices.Clip(chosen), set[k]), do)
	}
}

// arm returns the branch of IF or CASE that applies.
func (s naive) arm(e *syntax.Expr, in *naiveName) *syntax.Expr {
	for i := 0; i+1 < len(e.Args); i += 2 {
		if s.eval(e.Args[i], in).(bool) {
			return e.Args[i+1]
		}
	}
	return e.Args[2]
}

func (s naive) eval(e *syntax.Expr, in *naiveName) any {
	e, in = in.open(e)
	is := func(want bool) bool {
		return slices.ContainsFunc(e.Args, func(a *syntax.Expr) bool { return s.eval(a, in).(bool) == want })
	}
	switch {
	case e.Kind == syntax.Literal:
		return naiveOf(e.Value)
	case e.Kind == syntax.And:
		return !is(false)
	case e.Kind == syntax.Or:
		return is(true)
	case e.Kind == syntax.If || e.Kind == syntax.Case:
		return s.eval(s.arm(e, in), in)
	case e.Kind == syntax.Prime:
		return naive{now: s.next}.eval(e.Args[0], in)
	case e.Kind == syntax.Unchanged:
		return len(s.steps(e, in)) > 0
	case e.Name == "ENABLED":
		return len(naive{s.now, naiveState{}}.steps(e.Args[0], in)) > 0
	case e.Kind == syntax.Call && len(e.Args) == 0:
		if b := in.find(e.Name); b != nil {
			return b.value
		} else if s.now == nil {
			return s.next[e.Name]
		}
		return s.now[e.Name]
	case e.Kind == syntax.Apply: // without building the function, which may be recursive
		if f, inner := in.open(e.Args[0]); f.Kind == syntax.Function {
			var v any
			key := text(s.eval(e.Args[1], in))
			s.choices(f.Binds, inner, nil, func(in *naiveName, k any) {
				if text(k) == key {
					v = s.eval(f.Args[0], in)
				}
			})
			return v
		}
	case e.Kind == syntax.Except:
		f := s.eval(e.Args[0], in)
		for _, u := range e.Updates {
			f = s.except(f, u.Path, u.New, in)
		}
		return f
	case len(e.Binds) > 0:
		return s.binder(e, in)
	}
	var args []any
	for _, a := range e.Args {
		args = append(args, s.eval(a, in))
	}
	return naiveStrict(e, args)
}

func (s naive) except(v any, path []*syntax.Expr, to *syntax.Expr, in *naiveName) any {
	if len(path) == 0 {
		return s.eval(to, in.bind("@", v))
	}
	f, k := maps.Clone(v.(naiveFunction)), s.eval(path[0], in)
	f[text(k)] = [2]any{k, s.except(f[text(k)][1], path[1:], to, in)}
	return f
}

func (s naive) binder(e *syntax.Expr, in *naiveName) any {
	f, results, kept := naiveFunction{}, naiveSet{}, naiveSet{}
	var last any
	s.choices(e.Binds, in, nil, func(in *naiveName, k any) {
		v := s.eval(e.Args[0], in)
		if f[text(k)], results[text(v)] = [2]any{k, v}, v; v == true {
			kept[text(k)], last = k, k
		}
	})
	return map[syntax.Kind]any{
		syntax.Function: f, syntax.Map: results, syntax.Filter: kept, syntax.Choose: last,
		syntax.All: len(kept) == len(f), syntax.Exists: len(kept) > 0,
	}[e.Kind]
}

// naiveStrict evaluates what only needs the values of its operands.
func naiveStrict(e *syntax.Expr, args []any) any {
	set, f := naiveSet{}, naiveFunction{}
	switch {
	case e.Kind == syntax.Tuple:
		return naiveTuple(args...)
	case e.Kind == syntax.Apply:
		return args[0].(naiveFunction)[text(args[1])][1]
	case e.Kind == syntax.Field:
		return args[0].(naiveFunction)[text(e.Name)][1]
	case e.Kind == syntax.Record || e.Kind == syntax.Records:
		for i, n := range e.Names {
			f[text(n)] = [2]any{n, args[i]}
		}
		if e.Kind == syntax.Record {
			return f
		}
		return naiveProduct(f)
	case e.Kind == syntax.Functions:
		for t, k := range args[0].(naiveSet) {
			f[t] = [2]any{k, args[1]}
		}
		return naiveProduct(f)
	case e.Name == `\X`:
		return naiveProduct(naiveTuple(args...))
	case e.Kind == syntax.Set:
		for _, v := range args {
			set[text(v)] = v
		}
	case e.Name == "DOMAIN":
		for t, pair := range args[0].(naiveFunction) {
			set[t] = pair[0]
		}
	case e.Name == "UNION":
		for _, part := range args[0].(naiveSet) {
			maps.Copy(set, part.(naiveSet))
		}
	case e.Name == "SUBSET":
		set[text(naiveSet{})] = naiveSet{}
		for t, v := range args[0].(naiveSet) {
			for _, part := range maps.Clone(set) {
				more := maps.Clone(part.(naiveSet))
				more[t] = v
				set[text(more)] = more
			}
		}
	case e.Name == "..":
		for i := args[0].(int); i <= args[1].(int); i++ {
			set[text(i)] = i
		}
	default:
		return naiveScalar(e.Name, args[0], args[len(args)-1])
	}
	return set
}

func naiveScalar(name string, a, b any) any {
	switch name {
	case "=":
		return text(a) == text(b)
	case `\in`:
		return b.(naiveSet)[text(a)] != nil
	case "~":
		return !a.(bool)
	case "Cardinality":
		return len(a.(naiveSet))
	}
	x, y := a.(int), b.(int)
	if name == `\div` {
		return int(math.Floor(float64(x) / float64(y)))
	}
	return map[string]any{"+": x + y, "-": x - y, "-.": -x, "*": x * y, "<": x < y, "&": x & y, "ToString": text(x)}[name]
}

// naiveProduct returns all functions that map each key into its set.
func naiveProduct(sets naiveFunction) naiveSet {
	all := naiveSet{text(naiveFunction{}): naiveFunction{}}
	for t, pair := range sets {
		longer := naiveSet{}
		for _, f := range all {
			for _, v := range pair[1].(naiveSet) {
				g := maps.Clone(f.(naiveFunction))
				g[t] = [2]any{pair[0], v}
				longer[text(g)] = g
			}
		}
		all = longer
	}
	return all
}
