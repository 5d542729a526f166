package tla

import (
	"maps"
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// kind compiles an expression by its kind.
func (c *compiler) kind(e *syntax.Expr, env *scope, primed bool) eval {
	switch e.Kind {
	case syntax.Literal:
		if s, ok := e.Value.Text(); ok && !e.Value.IsModel() {
			return constant(c.text(s))
		}
		return constant(e.Value)
	case syntax.Call:
		return c.name(e, env, primed)
	case syntax.Prime:
		return c.expr(e.Args[0], env, true)
	case syntax.And, syntax.Or:
		return c.junction(e, env, primed)
	case syntax.If:
		return c.branch(e, env, primed)
	case syntax.Case:
		return c.cases(e, env, primed)
	case syntax.Let:
		inner, clear := c.lets(e, env, primed)
		return clearing(clear, c.expr(e.Args[0], inner, primed))
	case syntax.Apply:
		return c.apply(e, env, primed)
	case syntax.Field:
		return c.field(e, env, primed)
	case syntax.Tuple, syntax.Set:
		if c.outside.logCalls[e] {
			return c.outside.pasted(e, c.elements(e, env, primed))
		}
		return c.elements(e, env, primed)
	case syntax.Record, syntax.Records:
		return c.record(e, env, primed)
	case syntax.Function:
		return c.derived(e, env, c.function(e, env, primed))
	case syntax.Functions:
		runs := c.all(e.Args, env, primed)
		return func(f *frame) value.Value {
			domain := runs[0](f)
			f.spend(value.Size(domain) / 4)
			return value.Functions(domain, runs[1](f))
		}
	case syntax.All, syntax.Exists:
		return c.quantifier(e, env, primed)
	case syntax.Filter:
		return c.filter(e, env, primed)
	case syntax.Map:
		return c.mapping(e, env, primed)
	case syntax.Choose:
		return c.choose(e, env, primed)
	case syntax.Except:
		return c.except(e, env, primed)
	case syntax.Unchanged:
		return c.unchangedValue(e, env)
	case syntax.Box, syntax.Angle:
		return c.expr(subscripted(e), env, primed)
	case syntax.Lambda:
		fail(e, "LAMBDA can only be an argument")
	}
	fail(e, "temporal formulas are not evaluated")
	return nil
}

// junction is a conjunction, or a disjunction. What makes it false, or true, ends it.
func (c *compiler) junction(e *syntax.Expr, env *scope, primed bool) eval {
	runs := c.all(e.Args, env, primed)
	decides, answer := value.No, value.Yes
	if e.Kind == syntax.Or {
		decides, answer = value.Yes, value.No
	}
	return func(f *frame) value.Value {
		all := answer
		for i, run := range runs {
			v := run(f)
			switch v.Truth() {
			case decides:
				return v
			case value.Maybe:
				f.noValue(e.Args[i])
				all = value.Maybe
			}
		}
		return all.Value()
	}
}

func (c *compiler) branch(e *syntax.Expr, env *scope, primed bool) eval {
	runs := c.all(e.Args, env, primed)
	return func(f *frame) value.Value {
		switch runs[0](f).Truth() {
		case value.Yes:
			return runs[1](f)
		case value.No:
			return runs[2](f)
		}
		f.noValue(e.Args[0])
		f.blind++
		v := value.Join(runs[1](f), runs[2](f))
		f.blind--
		return v
	}
}

func (c *compiler) cases(e *syntax.Expr, env *scope, primed bool) eval {
	runs := c.all(e.Args, env, primed)
	return func(f *frame) value.Value {
		for i := 0; i < len(runs); i += 2 {
			switch runs[i](f).Truth() {
			case value.Yes:
				return runs[i+1](f)
			case value.Maybe:
				return value.Unknown
			}
		}
		return value.Unknown
	}
}

// apply is f[x]. Of a variable it is noted which part was read.
func (c *compiler) apply(e *syntax.Expr, env *scope, primed bool) eval {
	x := c.expr(e.Args[1], env, primed)
	if c.indexings != nil {
		c.noteIndexing(e, env, primed)
	}
	if r := c.routineOf(c.resolve(e.Args[0], env)); r != nil && r.def.Function {
		return c.routineCall(r, nil, env, func() eval { return c.call(r, []eval{x}, primed) })
	}
	if i, ok := c.isVariable(e.Args[0], env); ok && !primed && !c.init {
		c.reads(-1)
		c.indexed(e, env, func() { c.sawElement(i, e.Args[1], env) })
		return func(f *frame) value.Value {
			k := x(f)
			if f.why != nil {
				f.why.readAt(i, k)
			}
			return value.Apply(f.now[i], k)
		}
	}
	if i, ok := c.primedVariable(e.Args[0], env, primed); ok && c.explaining != nil {
		c.reads(-1)
		return nextAt(i, x)
	}
	var fn eval
	c.indexed(e, env, func() { fn = c.expr(e.Args[0], env, primed) })
	if c.explaining != nil {
		return c.watchedApply(fn, x)
	}
	if slot, ok := c.slotOf(e.Args[1], env); ok {
		return func(f *frame) value.Value { return value.Apply(fn(f), f.local[slot]) }
	}
	return func(f *frame) value.Value { return value.Apply(fn(f), x(f)) }
}

func (c *compiler) field(e *syntax.Expr, env *scope, primed bool) eval {
	name, at := c.text(e.Name), 0
	if i, ok := c.isVariable(e.Args[0], env); ok && !primed && !c.init {
		c.reads(-1)
		c.saw(i)
		return func(f *frame) (v value.Value) {
			if f.why != nil {
				f.why.readField(i, name)
			}
			v, at = value.Field(f.now[i], name, at)
			return v
		}
	}
	r := c.expr(e.Args[0], env, primed)
	if c.explaining != nil {
		return c.watchedField(r, name)
	}
	if slot, ok := c.slotOf(e.Args[0], env); ok {
		return func(f *frame) (v value.Value) {
			v, ok := value.At(f.local[slot], name, at)
			if !ok {
				v, at = value.Field(f.local[slot], name, at)
			}
			return v
		}
	}
	return func(f *frame) (v value.Value) {
		record := r(f)
		v, ok := value.At(record, name, at)
		if !ok {
			v, at = value.Field(record, name, at)
		}
		return v
	}
}

func (c *compiler) elements(e *syntax.Expr, env *scope, primed bool) eval {
	runs := c.all(e.Args, env, primed)
	return func(f *frame) value.Value {
		items := make([]value.Value, len(runs))
		for i, run := range runs {
			items[i] = f.built(run(f))
		}
		if e.Kind == syntax.Set {
			return value.SetOf(items...)
		}
		return value.Tuple(items...)
	}
}

// record is a record or a set of records. The names are sorted here, not each time.
func (c *compiler) record(e *syntax.Expr, env *scope, primed bool) eval {
	fields := make(map[string]*syntax.Expr)
	for i, n := range e.Names {
		fields[n] = e.Args[i]
	}
	var keys []value.Value
	var runs []eval
	for _, n := range slices.Sorted(maps.Keys(fields)) {
		keys, runs = append(keys, c.text(n)), append(runs, c.expr(fields[n], env, primed))
	}
	var known results // equal records, such as the entries of one term, share their memory
	return func(f *frame) value.Value {
		var few [12]value.Value
		items := few[:0]
		for _, run := range runs {
			v := run(f)
			if e.Kind == syntax.Record {
				v = f.built(v)
			}
			items = append(items, v)
		}
		if e.Kind == syntax.Records {
			return value.Product(keys, slices.Clone(items))
		}
		v := known.find(items)
		if v.None() {
			v = value.Sorted(keys, slices.Clone(items))
			known.keep(items, v)
		}
		return v
	}
}

// function is [x \in S |-> e].
func (c *compiler) function(e *syntax.Expr, env *scope, primed bool) eval {
	if len(e.Binds) == 1 && len(e.Binds[0].Names) == 1 && !e.Binds[0].Tuple {
		set := c.expr(e.Binds[0].Set, env, primed)
		l := &loop{slot: c.slot()}
		body := c.body(l, e.Args[0], &scope{env, e.Binds[0].Names[0], &binding{slot: l.slot}}, primed)
		patch := c.patchOf(e, env, primed)
		return func(f *frame) value.Value {
			domain := set(f)
			l.begin(f)
			if v := patch.build(f, domain, l.slot, body); !v.None() {
				return v
			}
			return build(f, domain, l.slot, body)
		}
	}
	// Each name is a part of the key: [<<a, b>> \in S, c \in T |-> …] has the keys <<<<a, b>>, c>>.
	set, key := c.expr(domainOf(e), env, primed), c.slot()
	var paths [][]int64
	at := int64(0)
	for _, b := range e.Binds {
		for i, name := range b.Names {
			if i == 0 || !b.Tuple {
				at++
			}
			var path []int64
			if len(e.Binds) > 1 || !b.Tuple {
				path = append(path, at)
			}
			if b.Tuple {
				path = append(path, int64(i+1))
			}
			paths, env = append(paths, path), &scope{env, name, &binding{slot: c.slot()}}
		}
	}
	l := &loop{slot: key}
	body := c.body(l, e.Args[0], env, primed)
	bound := func(f *frame) value.Value {
		for i, path := range paths {
			v := f.local[key]
			for _, n := range path {
				v = value.Apply(v, value.Int(n))
			}
			f.local[key+1+i] = v
		}
		return body(f)
	}
	return func(f *frame) value.Value {
		domain := set(f)
		l.begin(f)
		return build(f, domain, key, bound)
	}
}

// build evaluates the body of a function for all of its domain. A network is a function from its
// messages to how many there are; that it keeps.
func build(f *frame, domain value.Value, slot int, body eval) value.Value {
	if domain.Kind() == value.KindNetwork {
		return domain
	}
	if !value.Listable(domain, 100_000) || domain.Kind() == value.KindSet && domain.Partly() {
		return value.Unknown
	}
	if domain.Kind() == value.KindSet {
		keys, _ := value.Contents(domain) // sorted, and all functions on this set share them
		items := make([]value.Value, len(keys))
		for i, k := range keys {
			f.spend(1)
			f.local[slot] = k
			items[i] = f.built(body(f))
		}
		return value.Sorted(keys, items)
	}
	if first, last, ok := value.Ends(domain); ok && first == 1 { // a sequence needs no keys
		items := make([]value.Value, last)
		for i := range items {
			f.spend(1)
			f.local[slot] = value.Int(int64(i + 1))
			items[i] = f.built(body(f))
		}
		return value.Tuple(items...)
	}
	var keys, items []value.Value
	if domain.Kind() == value.KindInterval {
		keys = make([]value.Value, 0, value.Size(domain))
		items = make([]value.Value, 0, value.Size(domain))
	}
	value.Each(domain, func(k value.Value) bool {
		f.spend(1)
		f.local[slot] = k
		keys, items = append(keys, k), append(items, f.built(body(f)))
		return true
	})
	return value.Function(keys, items)
}

// unchangedValue is UNCHANGED as a condition.
func (c *compiler) unchangedValue(e *syntax.Expr, env *scope) eval {
	before, after := c.expr(e.Args[0], env, false), c.expr(e.Args[0], env, true)
	return func(f *frame) value.Value { return value.Equal(before(f), after(f)).Value() }
}
