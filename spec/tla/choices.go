package tla

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// choices remembers for which servers an invariant was true: \A i, j \in Server : … reads log[i] and
// log[j], and as long as these are the same it stays true of i and j.
type choices struct {
	slot     int       // what is older is bound outside
	elements []element // v[i]
	whole    []int     // variables that are read in another way
	outside  []int     // slots that are bound outside
	bad      bool      // it depends on something else
}

// inputs are the values that the body last read for one choice.
type inputs struct {
	elements []reading
	whole    []value.Value
	result   value.Value // TRUE or unknown; none if the body must be evaluated
}

// reading is v[i] as it was read last.
type reading struct {
	variable      int
	of, key, part value.Value // v, i and v[i]
	place         int         // of i among the keys of v
}

// element is v[i], where i is the name in a slot.
type element struct{ variable, slot int }

func (e element) in(f *frame) value.Value { return value.Apply(f.now[e.variable], f.local[e.slot]) }

// sawElement notes that v[x] is read.
func (c *compiler) sawElement(variable int, x *syntax.Expr, env *scope) {
	all := c.choices
	if slot, ok := c.slotOf(x, env); ok {
		c.choices = nil
		for _, r := range all {
			if e := (element{variable, slot}); !slices.Contains(r.elements, e) {
				r.elements = append(r.elements, e)
			}
		}
	}
	c.saw(variable)
	c.choices = all
}

// choicesRest is how many choices go without a memory that was of no use. It costs more than a simple body, and forgets
// each choice before it comes again if there are too many.
const choicesRest = 64 * leastChoices

// changed compiles the body of \A so that it is only evaluated for choices for which something has
// changed since it was true.
func (c *compiler) changed(slots []int, compile func() eval) eval {
	if !c.growing || len(slots) == 0 {
		return compile()
	}
	r := &choices{slot: slices.Min(slots)}
	c.choices = append(c.choices, r)
	body := compile()
	c.choices = c.choices[:len(c.choices)-1]
	// Names that are bound inside of the body have no value when it begins.
	r.elements = slices.DeleteFunc(r.elements, func(e element) bool {
		inside := e.slot >= r.slot && !slices.Contains(slots, e.slot)
		if inside && !slices.Contains(r.whole, e.variable) {
			r.whole = append(r.whole, e.variable)
		}
		return inside
	})
	if r.bad {
		return body
	}
	seen := memo[inputs]{slots: slices.Concat(slots, r.outside)}
	rest := 0 // how many more choices go without the memory
	return func(f *frame) value.Value {
		if seen.wasted {
			seen.wasted = false
			rest = choicesRest
		}
		if rest > 0 {
			rest--
			return body(f)
		}
		last := seen.of(f)
		if r.refresh(f, last); !last.result.None() {
			return last.result
		}
		picks := f.picks
		v := body(f)
		if v != value.False && picks == f.picks {
			last.result = v
		}
		return v
	}
}

// refresh reads the present inputs. If one has changed, the body must be evaluated again.
func (r *choices) refresh(f *frame, last *inputs) {
	if last.whole == nil {
		last.whole = make([]value.Value, len(r.whole))
		for _, e := range r.elements {
			last.elements = append(last.elements, reading{variable: e.variable, key: f.local[e.slot]})
		}
	}
	now, elements := f.now, last.elements
	for i := range elements {
		if e := &elements[i]; e.of != now[e.variable] && e.changes(now[e.variable]) {
			last.result = value.Value{}
		}
	}
	for i, v := range r.whole {
		if now[v] != last.whole[i] {
			last.whole[i], last.result = now[v], value.Value{}
		}
	}
}

// changes reads another value of v, and reports whether v[i] is another one too.
func (e *reading) changes(v value.Value) bool {
	part, ok := value.At(v, e.key, e.place)
	if !ok {
		part, e.place = value.Apply(v, e.key), value.Place(v, e.key)
	}
	changed := part != e.part || part.IsUnknown()
	e.of, e.part = v, part
	return changed
}
