package tla

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// Reason is something that kept a step from being possible.
type Reason struct {
	Kind         ReasonKind
	syntax.Place        // of a condition
	Text         string // the condition, or what the line shows
	Have         string // what there is in place of what the line shows; may be empty

	// The values on both sides of a comparison; none if it is something else.
	Left, Right value.Value
	Sides       [2]string // how the two sides are written
	For         string    // for which member of a set it is false, "p is bank"

	Tried []string // of a trace specification: the actions that the condition stands in, the outermost first

	Held  int    // how many conditions held before this one
	Reads []Read // what the condition depends on

	condition closure     // or the set of a bound name; its body is nil for what a line shows
	slot      int         // of the bound name that gave an argument another value than the line has, plus 1
	record    value.Value // of a trace specification's log: the last one that was looked at; none if none was
}

// ReasonKind is what kept a step from being possible.
type ReasonKind uint8

// The kinds of reasons.
const (
	Condition ReasonKind = iota // a condition of the specification is false
	Outside                     // an argument is not in the set that it is taken from
	Shown                       // the line shows another value
	NotSent                     // the line shows a message that was not sent
)

// Read is a part of the state that a condition depends on.
type Read struct {
	Name  string // "holder[disk]"
	Value value.Value
	By    Change // the last line that changed it; its Ref is 0 if none did

	variable int
	key      value.Value   // none if it is all of the variable
	deeper   []value.Value // the keys that lead on from there; only for a trace specification
}

// notes collects reasons while a line is explained once more, after it was refused.
type notes struct {
	names   []string // of the variables
	reads   []Read
	best    *Reason      // nil until there is one
	doubted syntax.Place // the first condition that was unknown

	// Of a trace specification.
	record value.Value // the last one of its log that was looked at; none if none was
	looked bool        // the present condition has looked at a line
	lacked string      // a field that it did not find there; mostly empty
	calls  []string    // see [Reason.Tried]
	quotes bool        // strings keep their quotation marks

	set map[int]syntax.Place // where the step says what a variable becomes

	start []value.Value // in the B of A \cdot B: the state before the whole step; nil elsewhere
}

// bestReason returns the best reason so far; nil if there is none, or if no line is being explained.
func (f *frame) bestReason() *Reason {
	if f.why == nil {
		return nil
	}
	return f.why.best
}

func (n *notes) begin() { n.reads = n.reads[:0] }

func (n *notes) read(variable int) { n.add(Read{Name: n.names[variable], variable: variable}) }

func (n *notes) readAt(variable int, key value.Value) {
	n.add(Read{Name: n.names[variable] + "[" + n.show(key) + "]", variable: variable, key: key})
}

func (n *notes) readField(variable int, name value.Value) {
	n.add(Read{Name: n.names[variable] + "." + name.String(), variable: variable, key: name})
}

func part(key value.Value) string { return "[" + key.String() + "]" }

// show writes a value. The log of a plain specification does not tell strings from other values, so it has no quotation marks.
func (n *notes) show(v value.Value) string {
	if n.quotes {
		return v.Quoted()
	}
	return v.String()
}

// narrow notes that of a value which was read, only one part matters. n may be nil.
func (n *notes) narrow(f *frame, whole, key value.Value, isField bool) {
	if n == nil || key.Partly() {
		return
	}
	at := slices.IndexFunc(n.reads, func(r Read) bool { return r.of(f.now).Same(whole) })
	if at < 0 { // it may be a part of the state after the step
		at = slices.IndexFunc(n.reads, func(r Read) bool { return !f.next[r.variable].None() && r.of(f.next).Same(whole) })
	}
	if at < 0 {
		return
	}
	r := n.reads[at]
	n.reads = slices.Delete(n.reads, at, at+1)
	n.add(r.part(key, n.selector(key, isField)))
}

// selector is ".key" or "[key]".
func (n *notes) selector(key value.Value, isField bool) string {
	if isField {
		return "." + key.String()
	}
	return "[" + n.show(key) + "]"
}

func (r Read) part(key value.Value, selector string) Read {
	r.Name += selector
	if r.key.None() {
		r.key = key
	} else {
		r.deeper = append(slices.Clip(r.deeper), key)
	}
	return r
}

func (n *notes) add(r Read) {
	if len(n.reads) < 24 && !slices.ContainsFunc(n.reads, func(s Read) bool { return s.Name == r.Name }) {
		n.reads = append(n.reads, r)
	}
}

// doubt notes a condition that depends on something unknown.
func (n *notes) doubt(f *frame, e *syntax.Expr) {
	if f.assumed == 0 && n.doubted.Source == nil {
		n.doubted = e.Place
	}
	if n.lacked != "" && f.assumed == 0 {
		n.begin()
		n.note(f, Reason{Place: e.Place, For: "  has no value, since the line has no field " + n.lacked})
	}
	n.lacked = ""
}

// refuse notes a condition that is false, as the smallest part of it that is.
func (n *notes) refuse(c *compiler, f *frame, at closure) {
	if !n.wants(f) {
		return
	}
	c.within(at.home, func() {
		var r Reason
		part, env := n.smallest(c, f, at.body, at.env, &r.For)
		r.Place, r.Text, r.condition = part.Place, part.Text(), closure{part, env, c.home}
		n.begin()
		switch {
		case part.Kind == syntax.Unchanged && n.changed(c, f, part.Args[0], env, &r):
			n.whereDifferent(f, &r)
		case part.Kind == syntax.Call && len(part.Args) == 2 && (binary[part.Name] != nil || part.Name == `\in` || part.Name == `\notin`):
			r.Left, r.Right = n.value(c, f, part.Args[0], env), n.value(c, f, part.Args[1], env)
			r.Sides = [2]string{part.Args[0].Text(), part.Args[1].Text()}
			if part.Name == "=" {
				n.whereDifferent(f, &r)
			}
		default:
			n.value(c, f, part, env)
		}
		n.note(f, r)
	})
}

// wants reports whether a reason at this point is closer to an allowed step than the best so far.
func (n *notes) wants(f *frame) bool { return n.best == nil || f.held > n.best.Held }

// note keeps a reason, with what was read since begin, if it is the best so far.
func (n *notes) note(f *frame, r Reason) {
	if !n.wants(f) {
		return
	}
	r.Held, r.Reads = f.held, n.parts(f.now)
	if n.start != nil { // the earlier lines have led to the start, not to the state in between
		r.Reads = n.parts(n.start)
		if slices.ContainsFunc(r.Reads, func(read Read) bool { return !value.Identical(read.Value, read.of(f.now)) }) {
			r.For += "  in the middle of a composed step"
		}
	}
	r.record, r.Tried = n.record, n.calls
	n.best = &r
}

// startAt sets [notes.start], and returns what it was. n may be nil.
func (n *notes) startAt(state []value.Value) (was []value.Value) {
	if n != nil {
		was = n.start
		n.start = state
	}
	return was
}

// parts returns what was read, with its values.
func (n *notes) parts(now []value.Value) []Read {
	list := slices.Clone(n.reads)
	for i := range list {
		list[i].Value = list[i].of(now)
	}
	return list
}

// of returns the part of the state that was read.
func (r *Read) of(variables []value.Value) value.Value {
	v := variables[r.variable]
	if !r.key.None() {
		v = value.Apply(v, r.key)
	}
	for _, key := range r.deeper {
		v = value.Apply(v, key)
	}
	return v
}

// value evaluates an expression that was not compiled by itself.
func (n *notes) value(c *compiler, f *frame, e *syntax.Expr, env *scope) value.Value {
	x := c.expr(e, env, c.init)
	f.grow(c.slots)
	return x(f)
}

// smallest finds the smallest part of a condition that makes it false.
func (n *notes) smallest(c *compiler, f *frame, e *syntax.Expr, env *scope, of *string) (*syntax.Expr, *scope) {
	for range 50 {
		switch {
		case e.Kind == syntax.And:
			next := e
			for _, a := range e.Args {
				if n.value(c, f, a, env).Truth() == value.No {
					next = a
					break
				}
			}
			if next == e {
				return e, env
			}
			e = next
		case e.Kind == syntax.Call && e.Name == "=>" && len(e.Args) == 2:
			e = e.Args[1]
		case e.Kind == syntax.Call && e.Name == "Assert" && len(e.Args) == 2:
			*of += "  the Assert says " + n.value(c, f, e.Args[1], env).Quoted()
			e = e.Args[0]
		case e.Kind == syntax.If:
			holds := n.value(c, f, e.Args[0], env).Truth() == value.Yes
			switch {
			case holds && isRefusal(e.Args[1]):
				*of += "  this is true, so the IF is FALSE"
				return e.Args[0], env
			case holds:
				e = e.Args[1]
			case isRefusal(e.Args[2]):
				e = e.Args[0]
			default:
				e = e.Args[2]
			}
		case e.Kind == syntax.Let:
			inner, _ := c.lets(e, env, c.init)
			f.grow(c.slots)
			e, env = e.Args[0], inner
		case e.Kind == syntax.All:
			inner := n.example(c, f, e, env, value.No, of)
			if inner == nil {
				return e, env
			}
			e, env = e.Args[0], inner
		case e.Kind == syntax.Call && e.Name == "~" && e.Args[0].Kind == syntax.Exists:
			inner := n.example(c, f, e.Args[0], env, value.Yes, of)
			if inner == nil {
				return e, env
			}
			return e.Args[0].Args[0], inner
		default:
			body, inner := n.opened(c, f, e, env)
			if body == e {
				return e, env
			}
			e, env = body, inner
		}
	}
	return e, env
}

// isRefusal reports whether a branch of an IF is false in any state: it is FALSE, perhaps after it has printed or noted
// something. The condition of the IF is then the reason.
func isRefusal(e *syntax.Expr) bool {
	switch {
	case e.Kind == syntax.And:
		return slices.ContainsFunc(e.Args, isRefusal)
	case e.Kind == syntax.Call && e.Name == "Print" && len(e.Args) == 2:
		return isRefusal(e.Args[1])
	}
	return e.Kind == syntax.Literal && e.Value == value.False
}

// blamingCondition makes a compiled branch of an IF note the IF as the reason, if that branch is a refusal. An Assert has
// a reason of its own.
func (c *compiler) blamingCondition(whole, branch *syntax.Expr, env *scope, run step) step {
	if !isRefusal(branch) || c.finds(calling("Assert"), branch, env) {
		return run
	}
	at := closure{whole, env, c.home}
	return func(f *frame) {
		why := f.why
		f.why = nil
		run(f)
		if f.why = why; why != nil {
			why.refuse(c, f, at)
		}
	}
}

// opened returns the body of the definition that a condition calls, and moves the compiler to its
// module. It returns any other condition as it is.
func (n *notes) opened(c *compiler, f *frame, e *syntax.Expr, env *scope) (*syntax.Expr, *scope) {
	m := c.resolve(e, env)
	if m.bound != nil && m.bound.from != nil {
		m.closure = m.bound.from.closure
	}
	if m.body == nil || m.body.Source == nil || c.routineOf(m) != nil {
		return e, env
	}
	c.expand(e, m, env, c.init, func(inner *scope) { env = inner })
	c.home = m.home
	f.grow(c.slots)
	return m.body, env
}

// example finds members for which the body of a quantifier is true, or false, and binds the names to them.
func (n *notes) example(c *compiler, f *frame, e *syntax.Expr, env *scope, is value.Truth, of *string) *scope {
	run, inner := c.ranges(e.Binds, env, c.init)
	body := c.expr(e.Args[0], inner, c.init)
	f.grow(c.slots)
	slots := boundSlots(inner, env)
	var found []value.Value
	run.each(f, func() bool {
		if body(f).Truth() == is {
			for _, s := range slots {
				found = append(found, f.local[s])
			}
		}
		return found == nil
	})
	if found == nil {
		return nil
	}
	for i, s := range slots {
		f.local[s] = found[i]
		for name := inner; name != env; name = name.up {
			if name.slot == s {
				*of += "  " + name.name + " is " + n.show(found[i])
			}
		}
	}
	return inner
}

// claim notes that the line shows another state than the one that the step leads to.
func (n *notes) claim(f *frame, c *Claim, after []value.Value) {
	if !n.wants(f) {
		return
	}
	r := Reason{Kind: Shown}
	if c.Sent {
		r.Kind = NotSent
	}
	r.Text, r.Have = c.Says(after)
	n.begin()
	if v := c.about - 1; v >= 0 {
		r.Place = n.set[v]
		if key := c.partOf(after); key.None() || value.Apply(f.now[v], key).IsUnknown() {
			n.read(v)
		} else {
			n.readAt(v, key)
		}
	}
	n.note(f, r)
}
