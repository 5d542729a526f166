package tla

import (
	"cmp"

	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// Change is a line that changed something.
type Change struct {
	Ref    uint64
	Action string
	Args   []value.Value
}

func (d *Change) String() string {
	return called(cmp.Or(d.Action, "a step"), len(d.Args), func(i int) string { return d.Args[i].String() })
}

// trail says which lines last changed a variable, and each value of it if it is a function.
type trail struct {
	whole Change
	parts []Change
	shown bool // a line has shown the variable
}

// follow notes what a line has changed.
func (c *Checker) follow(e *Event, before, after []value.Value) {
	for i := range after {
		if after[i].Same(before[i]) {
			continue
		}
		t := &c.trail[i]
		t.whole.set(e)
		n := value.Differences(before[i], after[i], func(k, of int) {
			if len(t.parts) != of {
				t.parts = make([]Change, of)
			}
			t.parts[k].set(e)
		})
		if n < 0 {
			t.parts = nil
		}
	}
}

// set overwrites a change, and reuses its memory.
func (d *Change) set(e *Event) {
	d.Ref, d.Action, d.Args = e.Ref, e.Action, d.Args[:0]
	for k := range e.Args {
		d.Args = append(d.Args, e.Args[k].Value)
	}
}

// last returns the line that last changed what a condition has read.
func (c *Checker) last(r *Read) Change {
	t := &c.trail[r.variable]
	if r.key.None() || t.parts == nil {
		return t.whole
	}
	if k := value.Place(c.states[0].values[r.variable], r.key); k >= 0 && k < len(t.parts) {
		return t.parts[k]
	}
	return t.whole
}
