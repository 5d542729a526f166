package tla

import (
	"regexp"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// Terms are expressions about a line, as a mapping file has them. They know the names of the
// specification, and $names for what the line holds.
type Terms struct {
	checker *Checker
	env     *scope
	slots   map[string]int
	Names   []string // the $names that were used, without the $
	places  []int    // their slots
}

// Terms returns an empty set of terms.
func (c *Checker) Terms() *Terms {
	t := &Terms{checker: c, slots: make(map[string]int)}
	t.bind("m") // a message
	return t
}

func (t *Terms) bind(name string) {
	slot := t.checker.compiler.slot()
	t.slots[name] = slot
	t.env = &scope{t.env, name, &binding{slot: slot}}
	t.checker.frame.grow(t.checker.compiler.slots)
}

// Set gives a $name its value in the current line.
func (t *Terms) Set(name string, v value.Value) { t.checker.frame.local[t.slots["$"+name]] = v }

// SetAt is Set for the $name at a place of Names.
func (t *Terms) SetAt(i int, v value.Value) { t.checker.frame.local[t.places[i]] = v }

// Get returns the value of a $name in the current line.
func (t *Terms) Get(name string) value.Value {
	slot, ok := t.slots["$"+name]
	if v := t.checker.frame.local[slot]; ok && !v.None() {
		return v
	}
	return value.Unknown
}

// Parse reads an expression. Its $names are known from then on.
func (t *Terms) Parse(place, text string) (*syntax.Expr, error) {
	e, err := syntax.Expression(place, text)
	if err != nil {
		return nil, err
	}
	syntax.Walk(e, func(x *syntax.Expr) bool {
		if _, known := t.slots[x.Name]; !known && strings.HasPrefix(x.Name, "$") {
			t.bind(x.Name)
			t.Names, t.places = append(t.Names, x.Name[1:]), append(t.places, t.slots[x.Name])
		}
		return true
	})
	return e, nil
}

var dollar = regexp.MustCompile(`\$[\w.]+`)

// filled writes an expression with what the current line has for its $names.
func (t *Terms) filled(text string) string {
	return dollar.ReplaceAllStringFunc(text, func(name string) string {
		if v := t.Get(name[1:]); !v.IsUnknown() {
			return v.String()
		}
		return name
	})
}

// Term is an expression that can be evaluated for a line.
type Term struct {
	terms *Terms
	run   eval
	slot  int // if the term is only a $name; else -1
}

// Term compiles an expression.
func (t *Terms) Term(e *syntax.Expr) (x *Term, err error) {
	k := t.checker.compiler
	err = k.try(func() {
		x = &Term{t, k.expr(e, t.env, false), -1}
		if b := k.resolve(e, t.env).bound; b != nil && e.Name != "m" {
			x.slot = b.slot
		}
		k.uses(e, t.env, func(m meaning) {
			if m.variable >= 0 {
				k.history[m.variable] = false
			}
		})
	})
	t.checker.frame.grow(k.slots)
	return x, err
}

// Value evaluates the term before the step of the current line.
func (x *Term) Value() value.Value {
	c, v := x.terms.checker, value.Unknown
	if x.slot >= 0 {
		return c.frame.local[x.slot]
	}
	c.frame.bounded(c.patience(), func() {
		all := x.in(c.states[0].values)
		for _, s := range c.states[1:] {
			all = value.Join(all, x.in(s.values))
		}
		v = all
	})
	return v
}

// in evaluates the term where the variables have these values.
func (x *Term) in(variables []value.Value) value.Value {
	f := &x.terms.checker.frame
	now, why := f.now, f.why
	f.now, f.why = variables, nil
	v := x.run(f)
	f.now, f.why = now, why
	return v
}

// Statement is something that a line says of the variables: v[k] = e, Len(v[k]) = e, or any other
// condition.
type Statement struct {
	terms    *Terms
	text     string
	variable int // -1 if it is another condition
	key      *Term
	length   bool
	left     *Term // nil if it is not a comparison
	right    *Term
	shown    bool // right is what the line has there, as it is written
	all      *Term
}

// Statement compiles a condition.
func (t *Terms) Statement(e *syntax.Expr) (s *Statement, err error) {
	s = &Statement{terms: t, text: e.Text(), variable: -1}
	if s.all, err = t.Term(e); err != nil || e.Kind != syntax.Call || e.Name != "=" {
		return s, err
	}
	left := e.Args[0]
	if s.left, err = t.Term(left); err != nil {
		return nil, err
	}
	if s.right, err = t.Term(e.Args[1]); err != nil {
		return nil, err
	}
	s.text = left.Text()
	s.shown = strings.HasPrefix(e.Args[1].Name, "$")
	if left.Kind == syntax.Call && left.Name == "Len" && len(left.Args) == 1 {
		left, s.length = left.Args[0], true
	}
	var key *syntax.Expr
	if left.Kind == syntax.Apply {
		left, key = left.Args[0], left.Args[1]
	}
	v, ok := t.checker.compiler.isVariable(left, t.env)
	if !ok {
		return s, nil
	}
	if key != nil {
		if s.key, err = t.Term(key); err != nil {
			return nil, err
		}
	}
	s.variable = v
	return s, nil
}

// written is the right side of the comparison, in the form of the left one.
func (s *Statement) written(variables []value.Value) string {
	v := s.right.in(variables)
	if s.shown {
		v = value.Like(v, s.left.in(variables))
	}
	return v.String()
}

// Claim returns the statement as a claim. It is always about the line that was read last.
func (s *Statement) Claim() Claim {
	c := Claim{
		Check: func(_, after []value.Value) value.Truth { return s.all.in(after).Truth() },
		Says:  func([]value.Value) (shown, have string) { return s.terms.filled(s.text), "" },
	}
	if s.left == nil {
		return c
	}
	if s.variable < 0 {
		c.Says = func(after []value.Value) (shown, have string) {
			return s.terms.filled(s.text) + " = " + s.written(after), s.left.in(after).String()
		}
		return c
	}
	v := s.variable
	c.about = v + 1
	if s.key != nil {
		c.part = s.key.in
	}
	c.Says = func(after []value.Value) (shown, have string) {
		name := s.terms.checker.module.Variables[v]
		if s.key != nil {
			name += part(s.key.in(after))
		}
		if s.length {
			name = "Len(" + name + ")"
		}
		return name + " = " + s.written(after), s.left.in(after).String()
	}
	c.Believe = func(_, after []value.Value) {
		to := s.right.in(after)
		if to.IsUnknown() {
			return
		}
		var k value.Value
		old := after[v]
		if s.key != nil {
			k = s.key.in(after)
			old = value.Apply(old, k)
		}
		if s.length {
			n, _ := to.AsInt()
			to = value.Resize(old, n)
		} else if s.shown {
			to = value.Fill(old, to)
		}
		if s.key != nil {
			to = value.Set(after[v], k, to)
		}
		after[v] = to
	}
	return c
}

// Pattern is what a line says of a message: m.type = "vote" /\ m.term = $term.
type Pattern struct {
	slot   int
	fields []value.Value
	values []*Term
	rest   []*Term
	known  [2][]value.Value // memory for the fields and values of an Argument
}

// Pattern compiles a condition about a message m.
func (t *Terms) Pattern(e *syntax.Expr) (*Pattern, error) {
	p := &Pattern{slot: t.slots["m"]}
	for _, part := range conjuncts(e) {
		of := part
		if part.Kind == syntax.Call && part.Name == "=" && part.Args[0].Kind == syntax.Field && part.Args[0].Args[0].Name == "m" {
			of = part.Args[1]
		}
		x, err := t.Term(of)
		if err != nil {
			return nil, err
		}
		if of == part {
			p.rest = append(p.rest, x)
		} else {
			p.fields, p.values = append(p.fields, t.checker.compiler.text(part.Args[0].Name)), append(p.values, x)
		}
	}
	return p, nil
}

// Argument returns what the current line says of the message. It is valid until the next line.
func (p *Pattern) Argument() (a Argument) {
	a.Fields, a.Values = p.known[0][:0], p.known[1][:0]
	for i, x := range p.values {
		if v := x.Value(); !v.Partly() {
			a.Fields, a.Values = append(a.Fields, p.fields[i]), append(a.Values, v)
		}
	}
	p.known, a.pattern = [2][]value.Value{a.Fields, a.Values}, p
	return a
}

// fits says whether a message meets the conditions that are not simply values of fields.
func (p *Pattern) fits(m value.Value) value.Truth {
	is := value.Yes
	for i := 0; p != nil && i < len(p.rest) && is != value.No; i++ {
		f := &p.rest[i].terms.checker.frame
		f.local[p.slot] = m
		is = is.And(p.rest[i].in(f.now).Truth())
	}
	return is
}

// Sent returns the claim that a message is among those that a variable holds: a set, a bag, or the
// network.
func (c *Checker) Sent(variable int, m Argument) Claim {
	record := func() value.Value { return value.Function(slices.Clone(m.Fields), slices.Clone(m.Values)) }
	return Claim{
		Sent: true,
		Says: func([]value.Value) (shown, have string) { return "the message " + record().String(), "" },
		Check: func(_, after []value.Value) value.Truth {
			found := value.No
			c.frame.now = after
			messages := after[variable]
			if !messages.IsSet() {
				messages = value.Domain(messages)
			}
			if !value.Matching(messages, m.Fields, m.Values, func(x value.Value) bool {
				if m.allows(x) {
					found = value.Yes
				}
				return found == value.No
			}) && found == value.No {
				return value.Maybe
			}
			return found
		},
		Believe: func(_, after []value.Value) {
			if one := value.SetOf(record()); after[variable].IsSet() {
				after[variable] = value.Union(after[variable], one)
			} else {
				after[variable] = value.BagPlus(after[variable], value.BagOf(one))
			}
		},
	}
}
