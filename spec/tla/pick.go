package tla

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// pick is one name of \E in an action. It tries every member of the set, unless the line shows which.
type pick struct {
	set   eval
	slot  int
	parts []int // the slots of the names of a tuple
	next  step
	probe *probe // nil where lines give the arguments

	argument, part int // the argument that shows the value, counted from 1; 0 if there is none
	fields         []field

	// For explanations.
	name      string
	at        *syntax.Expr  // the set
	fixed     bool          // the set is the same in every state
	constants []value.Value // that it is made of
}

// field is a field of the bound value that an argument shows.
type field struct {
	name     value.Value
	argument int
}

func (p *pick) run(f *frame) {
	if f.probe != nil { // that of an \E around this one
		if !f.probe.passed {
			p.bind(f, value.Unknown, value.Yes)
		}
		return
	}
	if f.why != nil {
		f.why.begin()
	}
	set, arg := p.set(f), f.line.arg(p.argument-1)
	if arg != nil && !arg.Value.None() {
		v := arg.Value
		if p.part > 0 {
			v = value.Apply(v, value.Int(int64(p.part)))
		}
		if !v.IsUnknown() {
			p.given(f, v, set)
			return
		}
	}
	ruledOut := p.rulesOut(f, set)
	if ruledOut && f.why != nil && value.Size(set) > mostBlamed {
		value.Each(set, func(v value.Value) bool { p.bind(f, v, value.Yes); return false })
	} else if !ruledOut || f.why != nil {
		p.search(f, set, arg)
	}
}

// search binds each member that has the fields which the line shows. arg may be nil.
func (p *pick) search(f *frame, set value.Value, arg *Argument) {
	var pattern *Pattern
	var known [24]value.Value
	names, values := known[:0:12], known[12:12]
	for _, d := range p.fields {
		if arg := f.line.arg(d.argument); arg != nil && !arg.Value.None() && !arg.Loose {
			names, values = append(names, d.name), append(values, arg.Value)
		}
	}
	if arg != nil && p.part == 0 {
		names, values = append(names, arg.Fields...), append(values, arg.Values...)
		pattern = arg.pattern
	}
	tried, reached := false, f.reached
	if len(names) > 0 && set.IsSet() && set.Kind() != value.KindNetwork && !value.Listable(set, 1<<20) {
		names = nil // so that every member that we pass counts as work
	}
	var vague []value.Value
	all := value.Matching(set, names, values, func(v value.Value) bool {
		f.visit(set, v)
		switch pattern.fits(v) {
		case value.Yes:
			tried = true
			p.bind(f, v, value.Yes)
		case value.Maybe:
			tried, vague = true, append(vague, v)
		}
		return true
	})
	if set.Kind() == value.KindNetwork && len(names) > 0 && f.reached > reached {
		return // we have the message itself, and need none that is half known or forgotten
	}
	for _, v := range vague {
		p.bind(f, v, value.Yes)
	}
	switch {
	case all && f.why != nil:
		p.blame(f, tried)
	case !all:
		for _, v := range append(f.numbers(set), value.Some(set)...) {
			f.spend(1)
			p.bind(f, v, value.Yes)
		}
		p.bind(f, value.Partial(names, values[:len(names)]), value.Maybe)
	}
}

// blame notes that the set has no member for the line. That says more than how one member differs.
func (p *pick) blame(f *frame, tried bool) {
	held := f.held
	if best := f.why.best; best != nil && !p.fixed && (best.slot-1 == p.slot || slices.Contains(p.parts, best.slot-1)) {
		f.why.best, f.held = nil, best.Held
	} else if tried {
		return
	}
	f.why.begin()
	f.why.note(f, Reason{Place: p.at.Place, condition: closure{body: p.at}, For: "  is " + f.why.show(p.set(f)) + ", which has no " + p.name + " for this step"})
	f.held = held
}

// given binds each member that may be the value which the line shows.
func (p *pick) given(f *frame, v, set value.Value) {
	found := false
	value.Members(v, set, func(m value.Value, in value.Truth) { f.spend(1); found = true; p.bind(f, m, in) })
	if found {
		return
	}
	if f.why != nil {
		like := value.Example(set)
		if p.part == 0 {
			f.line.arg(p.argument - 1).like = like
		}
		shown := value.Like(v, like)
		r := Reason{Place: p.at.Place, condition: closure{body: p.at}, For: fmt.Sprintf("  is %s, and %s is %s", set, p.name, shown)}
		if p.foreign(v) {
			r.Kind, r.Text = Outside, fmt.Sprintf("argument %d is %s, which is not in %s", p.argument, shown, set)
		}
		f.why.note(f, r)
	}
	p.bind(f, value.Fill(value.Unknown, v), value.No)
}

// foreign reports whether v may be missing from the set only because a constant is too small.
func (p *pick) foreign(v value.Value) (is bool) {
	if p.fixed {
		return len(p.constants) > 0
	}
	for _, set := range p.constants {
		if _, in := value.Member(v, set); in == value.Yes {
			return false
		}
		value.Each(set, func(first value.Value) bool { is = is || first.Kind() == v.Kind(); return false })
	}
	return is
}

func (p *pick) bind(f *frame, v value.Value, in value.Truth) {
	f.local[p.slot] = v
	for i, s := range p.parts {
		f.local[s] = value.Apply(v, value.Int(int64(i+1)))
	}
	f.goOn(in, p.at, p.next)
}
