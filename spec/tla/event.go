package tla

import (
	"strings"

	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// Event is what a line says, in the terms of the specification.
type Event struct {
	Ref    uint64 // the line, for reasons
	Action string // empty: any action, or none at all
	Args   []Argument
	Before []Claim // about the state that the line was written in
	After  []Claim // about the state that the step leads to

	// First are steps that are taken before this one, where a line stands for several.
	First []*Event

	// Begin is believed without a step: a log may begin in the middle of a run.
	Begin []Claim

	// Late fills in what can only be known when the turn of the line comes; nil if that is nothing.
	Late func()

	// NoStep: nothing happens, the line only shows something.
	NoStep bool

	// Until a message is taken from the network, the action is repeated: what a receiver does at
	// once may be several steps of the specification.
	Until bool
}

// Argument is an argument of the action. The zero Argument is one that the line does not show.
type Argument struct {
	Value value.Value
	Loose bool        // the value is as a log writes it, see [value.Shows]
	like  value.Value // a value that the specification has in its place, see [value.Like]

	// Or the argument is a record, of which some fields are known, and a condition.
	Fields, Values []value.Value
	pattern        *Pattern
}

// String is the step as a person would write it: Acquire(bob, disk).
func (e *Event) String() string {
	if e.Action == "" {
		return "any step"
	}
	return called(e.Action, len(e.Args), func(i int) string { return value.Like(e.Args[i].Value, e.Args[i].like).String() })
}

func called(name string, n int, arg func(int) string) string {
	if n == 0 {
		return name
	}
	var b []string
	for i := range n {
		b = append(b, arg(i))
	}
	return name + "(" + strings.Join(b, ", ") + ")"
}

func (e *Event) arg(i int) *Argument {
	if e == nil || i < 0 || i >= len(e.Args) {
		return nil
	}
	return &e.Args[i]
}

// shown returns the value that the line shows for a variable after the step; none if it shows none.
func (e *Event) shown(variable int) (v value.Value) {
	for i := 0; e != nil && i < len(e.After); i++ {
		if x := &e.After[i]; x.about == variable+1 && !x.whole.None() {
			v = x.whole
		}
	}
	return v
}

// allows reports whether the argument may be v.
func (a *Argument) allows(v value.Value) bool {
	if !a.Value.None() {
		a.like = v
		return a.Value == v || value.Shows(a.Value, v) != value.No
	}
	for i, f := range a.Fields {
		if value.Equal(value.Apply(v, f), a.Values[i]) == value.No {
			return false
		}
	}
	return a.pattern.fits(v) != value.No
}

// Claim is something that a line says of the variables. Both functions get all variables, in the
// order of the module.
type Claim struct {
	// Says writes what the line shows and what the variables have instead, for reasons:
	// "holder[disk] = None", "bob". The second may be empty.
	Says func(after []value.Value) (shown, have string)

	// Sent: it is not about a value but about a message that was sent.
	Sent bool

	about int // the variable that it is about, counted from 1; 0 if there are others

	whole value.Value // the value that the line shows for all of that variable; mostly none

	// part returns the key of the variable that it is about; nil, or no value, if that is all of it.
	part func(after []value.Value) value.Value

	// Check says whether it holds.
	Check func(before, after []value.Value) value.Truth

	// Believe changes the variables so that it holds; nil if we do not know how.
	Believe func(before, after []value.Value)
}

// partOf returns the key of the variable that the claim is about; none if it is all of it.
func (c *Claim) partOf(after []value.Value) (key value.Value) {
	if c.part != nil {
		key = c.part(after)
	}
	return key
}
