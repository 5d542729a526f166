package tla

import (
	"cmp"
	"slices"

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
	whole  Change
	parts  []Change        // by the place of the key
	sparse map[int]*Change // replaces parts for a large function, where each new key would allocate them again
	keys   int             // how many that function has
	shown  bool            // a line has shown the variable
}

// mostParts is the size of the largest function for which a trail allocates all parts.
const mostParts = 64

// part returns the last change at place k of a function with so many keys.
func (t *trail) part(k, of int) *Change {
	if len(t.parts) != of && of <= mostParts {
		t.parts, t.sparse = make([]Change, of), nil
	}
	if len(t.parts) == of {
		return &t.parts[k]
	}
	if t.sparse == nil || t.keys != of {
		t.parts, t.sparse, t.keys = nil, make(map[int]*Change), of
	}
	if t.sparse[k] == nil {
		t.sparse[k] = &Change{}
	}
	return t.sparse[k]
}

// follow notes what a line has changed.
func (c *Checker) follow(e *Event, before, after []value.Value) {
	for i := range after {
		if !after[i].Same(before[i]) {
			c.trail[i].follow(e, before[i], after[i])
		}
	}
}

// followOther notes what the same line has changed in another possible state. Any of them may be the one that a
// report shows, and it must not blame an earlier line for the value.
func (c *Checker) followOther(e *Event, before, after []value.Value) {
	for i := range after {
		if after[i].Same(before[i]) {
			continue
		}
		t := &c.trail[i]
		fits := len(t.parts) > 0 && len(t.parts) == value.Size(after[i]) || t.sparse != nil && t.keys == value.Size(after[i])
		if !fits || value.Differences(before[i], after[i], func(k, of int) { t.part(k, of).again(e) }) < 0 {
			t.parts, t.sparse = nil, nil
		}
		t.whole.again(e)
	}
}

// again is set, unless the change is already that line.
func (d *Change) again(e *Event) {
	if d.Ref != e.Ref {
		d.set(e)
	}
}

func (t *trail) follow(e *Event, before, after value.Value) {
	if value.Differences(before, after, func(k, of int) { t.part(k, of).set(e) }) < 0 {
		t.parts, t.sparse = t.rekeyed(e, before, after), nil
	}
	t.whole.set(e)
}

// rekeyed returns the parts after a small function got other keys; nil for any other value.
func (t *trail) rekeyed(e *Event, before, after value.Value) (parts []Change) {
	if after.Kind() != value.KindFunction || value.Size(after) > 16 {
		return nil
	}
	value.Each(value.Domain(after), func(key value.Value) bool {
		var d Change
		if !value.Identical(value.Apply(before, key), value.Apply(after, key)) {
			d.set(e)
		} else if k := value.Place(before, key); k >= 0 && k < len(t.parts) {
			d = t.parts[k]
		} else {
			d = Change{t.whole.Ref, t.whole.Action, slices.Clone(t.whole.Args)}
		}
		parts = append(parts, d)
		return true
	})
	return parts
}

// set overwrites a change, and reuses its memory.
func (d *Change) set(e *Event) {
	d.Ref, d.Action, d.Args = e.Ref, e.Action, d.Args[:0]
	for k := range e.Args {
		d.Args = append(d.Args, value.Like(e.Args[k].Value, e.Args[k].like))
	}
}

// last returns the line that last changed what a condition has read.
func (c *Checker) last(r *Read) Change {
	t := &c.trail[r.variable]
	if r.key.None() {
		return t.whole
	}
	switch k := value.Place(c.states[0].values[r.variable], r.key); {
	case k >= 0 && k < len(t.parts):
		return t.parts[k]
	case k >= 0 && k < t.keys && t.sparse != nil:
		return *cmp.Or(t.sparse[k], &Change{})
	}
	return t.whole
}
