package tla

import (
	"cmp"
	"math"
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// Invariants speak of whole logs: \A n \in 1..Len(log[i]) : log[i][n] = … . If the condition reads
// only the first n elements of a log, what it said of n stays true as long as these are the same. So
// what was found is remembered, and only what is behind the common prefix is evaluated again.

// prefix is what a condition about n reads, collected while it is compiled.
type prefix struct {
	name    string
	slot    int       // of n; older slots are bound outside
	outside []int     // slots that are read and bound outside
	inputs  []input   // the variables that are read
	bars    []element // see [bar]
	within  *input    // set while the s of s[n] is compiled
	bad     bool      // it depends on something else
	sliced  bool      // it uses SubSeq, so it may read more of a log than element n

	deltas   memo[delta]
	memories memo[memory]
	current  *memory // the one that is being extended; nil for a set that is no interval

	setChange    change   // the latest one of the set
	inputChanges []change // and of each input
}

// input is a variable that a condition about n reads, and how much of it.
type input struct {
	variable int
	extent   extent
	key      int   // the slot of x, for oneLog and onePart
	innerKey int   // the slot of y, for onePart; -1 if all of v[x] is read
	shift    int64 // 1 for v[n + 1], -1 for v[n - 1]
}

type extent uint8

const (
	anything  extent = iota
	ownLog           // v[n], or SubSeq(v, 1, n)
	oneLog           // v[x][n], where x is bound outside
	anyLog           // v[e][n], for any other e
	oneMember        // n \in v, or n \in DOMAIN v
	onePart          // v[x] or v[x][y], where x and y are bound outside
)

// dependsOnName reports whether it depends on n which part of the variable is read.
func (in input) dependsOnName() bool { return in.extent != anything && in.extent != onePart }

// part returns what is read of a value of the variable, for any n.
func (in input) part(f *frame, v value.Value) value.Value {
	if in.extent == oneLog || in.extent == onePart {
		v = value.Apply(v, f.local[in.key])
	}
	if in.extent == onePart && in.innerKey >= 0 {
		v = value.Apply(v, f.local[in.innerKey])
	}
	return v
}

// unchanged returns up to which n the condition reads the same in two values of the variable.
func (in input) unchanged(f *frame, old, now value.Value) int64 {
	if old != now {
		old, now = in.part(f, old), in.part(f, now)
	}
	switch {
	case old == now || in.extent == anything && value.Identical(old, now):
		return math.MaxInt64
	case !in.dependsOnName() || in.extent == oneMember || old.Kind() != now.Kind():
		return math.MinInt64
	case in.extent == anyLog:
		return value.CommonPrefix(old, now) - max(0, in.shift)
	}
	return int64(value.SamePrefix(old, now)) - max(0, in.shift)
}

// memory is what was found for one choice of the names that are bound outside.
type memory struct {
	first, good int64 // for these the condition was evaluated
	unsure      int64 // the first of them for which it was unknown; 0 if there is none
	found       value.Value
	variables   []value.Value // by input; empty if nothing is remembered
	bars        []bar
}

// saw notes that a variable is read.
func (c *compiler) saw(variable int) {
	for _, p := range c.prefixes {
		in := input{variable: variable}
		if p.within != nil && p.within.variable == variable {
			in = *p.within
		}
		if !slices.Contains(p.inputs, in) {
			p.inputs = append(p.inputs, in)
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

// indexed compiles s in s[x], and notes how little of a variable that reads.
func (c *compiler) indexed(e *syntax.Expr, env *scope, compile func()) {
	s, x := e.Args[0], e.Args[1]
	c.upTo(s, x, env, func() { c.atOutside(s, x, env, compile) })
}

// upTo compiles s in s[n] or SubSeq(s, 1, n). If n is the name of a prefix and s is v or v[x], only
// the first n elements count as read.
func (c *compiler) upTo(s, n *syntax.Expr, env *scope, compile func()) {
	n, shift := c.shifted(n, env)
	if p := c.prefixOf(n, env); p != nil {
		defer func(within *input) { p.within = within }(p.within)
		p.within = &input{extent: ownLog, shift: shift}
		if s.Kind == syntax.Apply && !c.dependsOn(s.Args[1], s.Args[0], env) {
			p.within.extent = anyLog
			if x := c.resolve(s.Args[1], env).bound; p.isOutside(x) {
				p.within.extent, p.within.key = oneLog, x.slot
			}
			s = s.Args[0]
		}
		p.within.variable, _ = c.isVariable(s, env)
	}
	compile()
}

// atOutside compiles the s in s[y], which is v or v[x]. For each prefix around which these keys are bound, only that part
// of v counts as read.
func (c *compiler) atOutside(s, y *syntax.Expr, env *scope, compile func()) {
	if len(c.prefixes) == 0 {
		compile()
		return
	}
	var innerKey *binding
	key := c.resolve(y, env).bound
	if s.Kind == syntax.Apply {
		innerKey = key
		key = c.resolve(s.Args[1], env).bound
		s = s.Args[0]
	}
	v, isVariable := c.isVariable(s, env)
	for _, p := range c.prefixes {
		isNoted := p.within != nil && p.within.variable == v
		if !isVariable || isNoted || !p.isOutside(key) {
			continue
		}
		defer func(within *input) { p.within = within }(p.within)
		p.within = &input{variable: v, extent: onePart, key: key.slot, innerKey: -1}
		if p.isOutside(innerKey) {
			p.within.innerKey = innerKey.slot
		}
	}
	compile()
}

// shifted splits n + 1 or n - 1 into n and the number. It returns any other expression as it is.
func (c *compiler) shifted(e *syntax.Expr, env *scope) (n *syntax.Expr, shift int64) {
	if !isOperator(e, "+") && !isOperator(e, "-") || c.resolve(e, env).body != nil {
		return e, 0
	}
	shift, ok := e.Args[len(e.Args)-1].Value.AsInt()
	switch {
	case !ok:
		return e, 0
	case e.Name == "-":
		return e.Args[0], -shift
	}
	return e.Args[0], shift
}

// dependsOn reports whether e reads a variable, directly or through definitions. In log[Longest][n], the key may
// depend on all of the log.
func (c *compiler) dependsOn(e, variable *syntax.Expr, env *scope) (does bool) {
	if v, ok := c.isVariable(variable, env); ok {
		c.uses(e, env, func(m meaning) { does = does || m.variable == v })
	}
	return does
}

// prefixOf returns the prefix whose name n is, or nil.
func (c *compiler) prefixOf(n *syntax.Expr, env *scope) *prefix {
	b := c.resolve(n, env).bound
	for _, p := range c.prefixes {
		if b != nil && p.name != "" && p.slot == b.slot {
			return p
		}
	}
	return nil
}

// isOutside reports whether a quantifier around the condition binds a name. b may be nil.
func (p *prefix) isOutside(b *binding) bool { return b != nil && b.slot >= 0 && b.slot < p.slot }

// remembered compiles \A over a set that changes, or a filter over 1..k. It returns nil if it is of another form.
func (c *compiler) remembered(e *syntax.Expr, env *scope) eval {
	if !c.growing || len(e.Binds) != 1 || len(e.Binds[0].Names) != 1 || e.Binds[0].Tuple {
		return nil
	}
	if x := exchanged(e); x != nil {
		return c.expr(x, env, false)
	}
	set, fixed := c.compile(e.Binds[0].Set, env, false)
	if fixed { // it does not grow
		return nil
	}
	if x := c.withoutDifference(e, env); x != nil {
		return c.expr(x, env, false)
	}
	return c.withMemory(set, e.Binds[0].Names[0], e, env)
}

// withMemory compiles the condition of \A or of a filter for one name. It returns nil if a memory would not help.
func (c *compiler) withMemory(set eval, name string, e *syntax.Expr, env *scope) eval {
	p := &prefix{name: name, slot: c.slot()}
	c.prefixes = append(c.prefixes, p)
	l := &loop{slot: p.slot}
	body := c.body(l, e.Args[0], &scope{env, p.name, &binding{slot: p.slot}}, false)
	c.prefixes = c.prefixes[:len(c.prefixes)-1]
	all := e.Kind == syntax.All
	partial := slices.ContainsFunc(p.inputs, func(in input) bool { return in.dependsOnName() && (all || in.extent != oneMember) })
	readsWhole := slices.ContainsFunc(p.inputs, func(in input) bool { return in.extent == anything })
	onlyNewMatter := all && !readsWhole
	if p.bad || !partial && !onlyNewMatter {
		return nil
	}
	p.memories.slots, p.deltas.slots = p.outside, p.outside
	p.inputChanges = make([]change, len(p.inputs))
	byMember := all && slices.ContainsFunc(p.inputs, func(in input) bool { return in.extent == oneMember })
	return func(f *frame) value.Value {
		s := set(f)
		l.begin(f)
		first, _, ok := value.Ends(s)
		switch p.current = nil; {
		case ok && first >= 1 && partial && !byMember && !(all && p.readsTable(f)):
			return p.extend(f, s, body, all)
		case all:
			return p.forAll(f, s, body)
		}
		return p.afresh(f, s, body, false)
	}
}

// extend evaluates the condition for the part of an interval that is not remembered.
func (p *prefix) extend(f *frame, s value.Value, body eval, all bool) value.Value {
	first, last, _ := value.Ends(s)
	m := p.recall(f, first)
	p.current = m
	picks := f.picks
	for n := m.good + 1; n <= last; n++ {
		f.spend(1)
		f.local[p.slot] = value.Int(n)
		t := body(f).Truth()
		if picks != f.picks { // another pick of CHOOSE may lead to something else
			m.variables = nil
		}
		switch {
		case t == value.Maybe && !all:
			return value.Unknown
		case t == value.Maybe: // a later n may still make it false
			m.unsure = cmp.Or(m.unsure, n)
		case t == value.No && all:
			return value.False
		case t == value.Yes && !all:
			found := value.Union(m.found, value.Interval(n, n))
			f.spend(value.Copied(m.found, found) / 16)
			m.found = found
		}
		m.good = n
	}
	if m.unsure != 0 && m.unsure <= last {
		return value.Unknown
	}
	if all {
		return value.True
	}
	if m.good <= last {
		return m.found
	}
	return value.Intersect(m.found, s)
}

// afresh evaluates the condition for every member.
func (p *prefix) afresh(f *frame, s value.Value, body eval, all bool) value.Value {
	is := func(v value.Value) value.Truth {
		f.visit(s, v)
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
	m := p.memories.of(f)
	good := m.good
	if len(m.variables) == 0 || m.first != first {
		good = first - 1
	}
	for i, in := range p.inputs {
		if good >= first {
			good = min(good, in.unchanged(f, m.variables[i], f.now[in.variable]))
		}
	}
	if m.bars == nil {
		m.bars = make([]bar, len(p.bars))
	}
	for i, height := range p.bars {
		good = min(good, m.bars[i].move(height.in(f)))
	}
	m.first, m.good = first, max(first-1, good)
	if m.unsure > m.good || m.good < first {
		m.unsure = 0
	}
	if m.found.None() || m.good < first {
		m.found = value.SetOf()
	} else if last, _ := value.Extreme(m.found, true).AsInt(); last > m.good {
		m.found = value.Intersect(m.found, value.Interval(first, m.good))
	}
	m.variables = m.variables[:0]
	for _, in := range p.inputs {
		m.variables = append(m.variables, f.now[in.variable])
	}
	return m
}
