package tla

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// Missing returns the constants of a module that have no value yet.
func (o *Options) Missing(m *syntax.Module) (names []string) {
	for _, n := range m.Constants {
		if _, ok := o.Constants[n]; !ok && o.Instead[n] == "" {
			names = append(names, n)
		}
	}
	return names
}

// IsModelValue reports whether a constant is only ever compared with other values, such as None
// or Follower. Then it can stand for itself, and needs no configuration.
func IsModelValue(m *syntax.Module, name string) bool {
	plain := true
	is := func(e *syntax.Expr) bool {
		return e != nil && e.Kind == syntax.Call && e.Name == name && len(e.Args) == 0
	}
	look := func(e *syntax.Expr) bool {
		for _, b := range e.Binds {
			plain = plain && !is(b.Set)
		}
		switch {
		case e.Kind == syntax.Apply || e.Kind == syntax.Field || e.Kind == syntax.If || e.Kind == syntax.Except:
			plain = plain && !is(e.Args[0])
		case e.Kind == syntax.And || e.Kind == syntax.Or || e.Name == `\X` || e.Name == "=>" || e.Name == "UNION" || e.Kind == syntax.Functions || e.Kind == syntax.Records:
			plain = plain && !slices.ContainsFunc(e.Args, is)
		case e.Kind == syntax.Call && len(e.Args) == 2 && (e.Name == `\in` || e.Name == `\notin`):
			plain = plain && !is(e.Args[1])
		case e.Kind == syntax.Call && e.Name != "=" && e.Name != "#" && e.Name != ":>" && e.Name != "Append" && (unary[e.Name] != nil || binary[e.Name] != nil):
			plain = plain && !slices.ContainsFunc(e.Args, is)
		}
		return plain
	}
	for _, d := range m.Defs {
		syntax.Walk(d.Body, look)
	}
	return plain
}

// IsNumber reports whether the specification does arithmetic with a constant.
func IsNumber(m *syntax.Module, name string) (is bool) {
	arithmetic := strings.Fields(`< > <= >= + - * \div % ^ ..`)
	for _, d := range m.Defs {
		syntax.Walk(d.Body, func(e *syntax.Expr) bool {
			is = is || slices.Contains(arithmetic, e.Name) && slices.ContainsFunc(e.Args, func(a *syntax.Expr) bool { return a.Kind == syntax.Call && a.Name == name })
			return !is
		})
	}
	return is
}

// Placeholder stands for a constant until the log has been read. It lets us recognise the
// variables that have the constant as their domain.
func Placeholder(constant string) value.Value { return value.SetOf(value.String("one of " + constant)) }

// nothing matches the usual names of a model value that stands for the lack of a value.
var nothing = regexp.MustCompile(`^(No[A-Z_]|NO_|(?i:none|nil|null|nothing|nobody|noone|free|undef|unlocked|absent|missing|bottom|defaultInit))`)

// Guess takes a constant for a model value.
func (o *Options) Guess(name string) {
	if o.Constants[name] = value.Model(name); !nothing.MatchString(name) {
		o.Guessed = append(o.Guessed, name)
	}
}

// Guessed returns the constant that a reason depends on, if we only guessed its value. In
// count = Limit, Limit is probably a number. In state = Leader, with state = Follower, both are names.
func (c *Checker) Guessed(r *Reason) string {
	a, b := r.Left.String(), r.Right.String()
	if r.Kind == Shown {
		a, b = r.Text, r.Have
	}
	in := func(side string) string {
		for _, word := range strings.FieldsFunc(side, func(r rune) bool { return strings.ContainsRune(" ,<>[]{}()", r) }) {
			if slices.Contains(c.options.Guessed, word) {
				return word
			}
		}
		return ""
	}
	if a, b = in(a), in(b); a != "" && b != "" {
		return ""
	}
	return a + b
}

// MayBeOtherModel reports whether a refused line shows the initial state, and the constants may not be those of the log.
func (c *Checker) MayBeOtherModel(e *Event) bool {
	return c.options.Unconfirmed && c.Steps == 1 && e.NoStep
}

// Borrowed returns the numbers of [Options.Borrowed] that a reason depends on, such as "TTL = 2", and their file.
// A number counts if the condition reads it, or if a step computed from it what the condition reads.
func (c *Checker) Borrowed(r *Reason, e *Event) (numbers []string, file string) {
	if len(c.options.Borrowed) == 0 {
		return nil, ""
	}
	k := c.compiler
	collect := func(in *syntax.Expr, env *scope) {
		k.finds(newSearch(func(x *syntax.Expr, m meaning) value.Truth {
			if !m.constant.None() && slices.Contains(c.options.Borrowed, x.Name) {
				numbers = append(numbers, x.Name+" = "+m.constant.String())
			}
			return value.Maybe
		}), in, env)
	}
	c.aside(func() {
		if at := r.condition; at.body != nil {
			k.within(cmp.Or(at.home, k.main), func() { collect(at.body, at.env) })
		}
		for _, read := range r.Reads {
			action := read.By.Action
			if r.Kind == Shown {
				action = e.Action
			}
			for _, x := range c.assignments(action, c.module.Variables[read.variable]) {
				collect(x, nil)
			}
		}
	})
	slices.Sort(numbers)
	return slices.Compact(numbers), c.options.ConfigFile
}

// assignments returns the right sides of variable' = … in an action.
func (c *Checker) assignments(action, variable string) (list []*syntax.Expr) {
	if d := c.module.Defs[action]; d != nil && d.Body != nil {
		c.compiler.finds(newSearch(func(x *syntax.Expr, _ meaning) value.Truth {
			if isOperator(x, "=") && x.Args[0].Kind == syntax.Prime && x.Args[0].Args[0].Name == variable {
				list = append(list, x.Args[1])
			}
			return value.Maybe
		}), d.Body, nil)
	}
	return list
}
