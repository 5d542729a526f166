package tla

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// Invariants speak of whole logs: \A n \in 1..Len(log[i]) : log[i][n] = … . If the condition reads
// only the first n elements of a log, what it said of n stays true as long as these are the same. So
// what was found is remembered, and only what is behind the common prefix is evaluated again.

// prefix is what a condition about n reads, collected while it is compiled.
type prefix struct {
	name      string
	slot      int    // of n; what is older is bound outside
	outside   []int  // slots that are read and bound outside
	sequences []int  // variables that are read as v[x][n], or SubSeq(v[x], 1, n)
	plain     []int  // variables that are read as v[n], or SubSeq(v, 1, n)
	whole     []int  // variables that are read in another way
	within    *[]int // sequences or plain, while v[x] or v is compiled
	of        int    // that variable
	bad       bool   // it depends on something else

	memories map[uint64]*memory
}

// memory is what was found for one choice of the names that are bound outside.
type memory struct {
	first, good int64 // for these the condition was evaluated
	found       value.Value
	variables   []value.Value
}

// saw notes that a variable is read.
func (c *compiler) saw(variable int) {
	for _, p := range c.prefixes {
		list := &p.whole
		if p.within != nil && p.of == variable {
			list = p.within
		}
		if !slices.Contains(*list, variable) {
			*list = append(*list, variable)
		}
	}
	for _, r := range c.choices {
		if !slices.Contains(r.whole, variable) {
			r.whole = append(r.whole, variable)
		}
	}
}

// sawSlot notes that a bound name is read, or an argument that is remembered in a slot.
func (c *compiler) sawSlot(slot int, argument bool) {
	for _, p := range c.prefixes {
		switch {
		case slot >= p.slot:
		case argument:
			p.bad = true
		case !slices.Contains(p.outside, slot):
			p.outside = append(p.outside, slot)
		}
	}
	for _, r := range c.choices {
		switch {
		case slot >= r.slot:
		case argument:
			r.bad = true
		case !slices.Contains(r.outside, slot):
			r.outside = append(r.outside, slot)
		}
	}
}

// upTo compiles s in s[n] or SubSeq(s, 1, n). If n is the name of a prefix and s is v or v[x], only
// the first n elements count as read.
func (c *compiler) upTo(s, n *syntax.Expr, env *scope, compile func()) {
	b := c.resolve(n, env).bound
	at := slices.IndexFunc(c.prefixes, func(p *prefix) bool { return b != nil && p.name != "" && p.slot == b.slot })
	if at >= 0 {
		p := c.prefixes[at]
		defer func(within *[]int, of int) { p.within, p.of = within, of }(p.within, p.of)
		if p.within = &p.plain; s.Kind == syntax.Apply && !mentions(s.Args[1], s.Args[0].Name) {
			p.within, s = &p.sequences, s.Args[0]
		}
		p.of, _ = c.isVariable(s, env)
	}
	compile()
}

// remembered compiles \A or a filter over 1..k. It returns nil if it is of another form.
func (c *compiler) remembered(e *syntax.Expr, env *scope) eval {
	if !c.growing || len(e.Binds) != 1 || len(e.Binds[0].Names) != 1 || e.Binds[0].Tuple {
		return nil
	}
	set, fixed := c.compile(e.Binds[0].Set, env, false)
	if fixed { // it does not grow
		return nil
	}
	p := &prefix{name: e.Binds[0].Names[0], slot: c.slot(), memories: make(map[uint64]*memory)}
	c.prefixes = append(c.prefixes, p)
	body := c.expr(e.Args[0], &scope{env, p.name, &binding{slot: p.slot}}, false)
	c.prefixes = c.prefixes[:len(c.prefixes)-1]
	if p.bad || len(p.sequences)+len(p.plain) == 0 {
		return nil
	}
	all := e.Kind == syntax.All
	return func(f *frame) value.Value {
		s := set(f)
		first, last, ok := value.Ends(s)
		if !ok {
			return p.afresh(f, s, body, all)
		}
		m := p.recall(f, first)
		picks := f.picks
		for n := m.good + 1; n <= last; n++ {
			f.spend(1)
			f.local[p.slot] = value.Int(n)
			t := body(f).Truth()
			if picks != f.picks { // another pick of CHOOSE may lead to something else
				m.variables = nil
			}
			switch {
			case t == value.Maybe:
				return value.Unknown
			case t == value.No && all:
				return value.False
			case t == value.Yes && !all:
				found := value.Union(m.found, value.Interval(n, n))
				f.spend(value.Copied(m.found, found) / 16)
				m.found = found
			}
			m.good = n
		}
		if all {
			return value.True
		}
		if m.good <= last {
			return m.found
		}
		return value.Intersect(m.found, s)
	}
}

// afresh evaluates the condition for a set that is no interval.
func (p *prefix) afresh(f *frame, s value.Value, body eval, all bool) value.Value {
	is := func(v value.Value) value.Truth {
		f.spend(1)
		f.local[p.slot] = v
		return body(f).Truth()
	}
	if !all {
		return value.Filter(s, is)
	}
	answer := value.Yes
	if !value.Each(s, func(v value.Value) bool { answer = answer.And(is(v)); return answer != value.No }) {
		answer = answer.And(value.Maybe)
	}
	return answer.Value()
}

// recall returns what is still true of what was found earlier.
func (p *prefix) recall(f *frame, first int64) *memory {
	key := uint64(7)
	for _, s := range p.outside {
		if v := f.local[s]; !v.None() {
			key = key*1000003 + v.Hash()
		}
	}
	m := p.memories[key]
	if m == nil {
		if len(p.memories) > 4096 {
			clear(p.memories)
		}
		m = &memory{}
		p.memories[key] = m
	}
	good := m.good
	if m.variables == nil || m.first != first {
		good = first - 1
	}
	for i, v := range p.whole {
		if good >= first && !value.Identical(m.variables[i], f.now[v]) {
			good = first - 1
		}
	}
	for i, v := range p.sequences {
		if good >= first {
			good = min(good, value.CommonPrefix(m.variables[len(p.whole)+i], f.now[v]))
		}
	}
	for i, v := range p.plain {
		if good >= first {
			good = min(good, int64(value.SamePrefix(m.variables[len(p.whole)+len(p.sequences)+i], f.now[v])))
		}
	}
	m.first, m.good = first, max(first-1, good)
	if m.found.None() || m.good < first {
		m.found = value.SetOf()
	} else if last, _ := value.Extreme(m.found, true).AsInt(); last > m.good {
		m.found = value.Intersect(m.found, value.Interval(first, m.good))
	}
	m.variables = m.variables[:0]
	for _, list := range [...][]int{p.whole, p.sequences, p.plain} {
		for _, v := range list {
			m.variables = append(m.variables, f.now[v])
		}
	}
	return m
}
