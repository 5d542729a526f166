package own

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/tla"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// mostExplained is how many refused lines are explained. To explain one may take as long as a
// thousand others.
const mostExplained = 100

// refuse notes a line that no possible state allows, and goes on as if it were true.
func (m *Machine) refuse(e *tla.Event) {
	if m.foreign == "" && m.checker.MayBeOtherModel(e) {
		m.foreign = "the configuration may be for another model; name the right one with --config"
	}
	b := &spec.Breach{Rule: notAStep}
	m.qualify(b)
	if m.book.Brief {
		m.breach(b)
		return
	}
	if m.explained++; m.explained <= mostExplained {
		m.explain(b, e)
	} else if b.About = m.about[e.Action]; b.About == "" {
		b.About = e.Action
	}
	if b.Message == "" {
		b.Message = fmt.Sprintf("%s is not a step of %s", e, m.checker.Name())
	}
	m.about[e.Action] = b.About
	m.decided[b.Rule].Broken++
	m.breach(b)
	m.checker.Resync(e)
}

// explain says which condition was false, what it has read, and which lines made that so.
func (m *Machine) explain(b *spec.Breach, e *tla.Event) {
	why := m.checker.Explain(e)
	if why.Closest != e.String() {
		b.Allowed = why.Closest
	}
	b.About = e.Action
	m.reason(b, why.Reason, e)
	if why.States > 1 && b.Help == "" {
		b.Help = fmt.Sprintf("the earlier lines leave %d states possible, and none allows this step; the values are from the closest one", why.States)
	}
	if why.Reason == nil {
		return
	}
	if numbers, file := m.checker.Borrowed(why.Reason, e); len(numbers) > 0 {
		if b.Help != "" {
			b.Help += "; "
		}
		b.Help += fmt.Sprintf("%s, found beside the specification, sets %s; if your system differs, name another file with --config",
			file, strings.Join(numbers, " and "))
	}
}

// reason says why something is false.
func (m *Machine) reason(b *spec.Breach, r *tla.Reason, e *tla.Event) {
	if r == nil {
		return
	}
	if name := m.checker.Guessed(r); name != "" && m.foreign == "" {
		m.foreign = fmt.Sprintf("no configuration gives the constant %s a value; if it only stands for itself, write CONSTANT %[1]s = %[1]s", name)
		m.qualify(b)
	}
	switch {
	case r.Kind == tla.NotSent:
		b.Rule, b.Message = notSent, fmt.Sprintf("no step of %s has sent %s", m.checker.Name(), r.Text)
	case r.Kind == tla.Shown:
		b.Rule, b.Message = notShown, m.shown(r, e)
	case r.Kind == tla.Outside && m.foreign == "":
		m.foreign = "the configuration may be for a smaller model: " + r.Text
		m.qualify(b)
	}
	if r.Source != nil {
		b.Condition = condition(r, value.Value.String)
		b.About += " " + b.Condition.Place
	}
	m.reads(b, r)
}

func (m *Machine) shown(r *tla.Reason, e *tla.Event) string {
	text := fmt.Sprintf("the line shows %s, which %s does not lead to", r.Text, e)
	if e.NoStep || len(e.Before) > 0 {
		text = fmt.Sprintf("the line shows %s, which the steps before it do not lead to", r.Text)
	}
	if r.Have != "" {
		text += "; " + m.checker.Name() + " has " + r.Have
	}
	return text
}

// condition shows a false condition with its values, which show writes.
func condition(r *tla.Reason, show func(value.Value) string) *spec.Condition {
	c := &spec.Condition{Place: r.Place.String(), Line: r.Line, Text: r.Source.Lines[r.Line-1], From: r.Column - 1, To: r.End - 1}
	if r.LastLine != r.Line {
		c.To = len(c.Text)
	}
	sides := []value.Value{r.Left, r.Right}
	for i, v := range sides {
		// A side may be a bound name, which r.For already has.
		if s := side(r.Sides[i], v, sides[1-i], show); !v.None() && !strings.Contains(c.Values+r.For+"  ", s+"  ") {
			c.Values += s
		}
	}
	c.Values += r.For
	return c
}

// side is one side of a comparison with its value, unless it is written as the value itself.
func side(text string, v, other value.Value, show func(value.Value) string) string {
	if text == show(v) || text == `"`+v.String()+`"` {
		return ""
	}
	if isStringForNumber(v, other) {
		word, _ := v.Text()
		return fmt.Sprintf("  %s is the string %q", text, word)
	}
	return "  " + text + " is " + show(v)
}

// isStringForNumber reports whether a string is compared with a number or a Boolean, which may be printed alike.
func isStringForNumber(v, other value.Value) bool {
	if v.None() || other.None() || v.Kind() != value.KindString || v.IsModel() {
		return false
	}
	return other.Kind() == value.KindInt || other.Kind() == value.KindBool
}

// reads lists what the condition has read, and the lines that made that so, the oldest first.
func (m *Machine) reads(b *spec.Breach, r *tla.Reason) {
	var before []string
	for _, read := range r.Reads {
		before = append(before, read.Name+" = "+read.Value.String())
		if read.By.Ref == 0 || slices.ContainsFunc(b.Why, func(e spec.Evidence) bool { return uint64(e.Ref) == read.By.Ref }) {
			continue
		}
		b.Why = append(b.Why, spec.Evidence{Ref: spec.Ref(read.By.Ref), What: read.By.String(), Change: read.Name + " = " + read.Value.String()})
	}
	b.Before = strings.Join(before, "  ")
	slices.SortStableFunc(b.Why, func(a, b spec.Evidence) int { return cmp.Compare(a.Ref, b.Ref) })
}
