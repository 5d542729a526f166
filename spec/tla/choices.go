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

	seen map[uint64]*inputs // by the hash of the choice
}

// inputs are the values that the body last read for one choice.
type inputs struct {
	values []value.Value // v and v[i] for each element, then the whole variables
	held   bool          // the body was true
}

// element is v[i], where i is the name in a slot.
type element struct{ variable, slot int }

// sawElement notes that v[x] is read.
func (c *compiler) sawElement(variable int, x *syntax.Expr, env *scope) {
	slot := -1
	if x.Kind == syntax.Call && len(x.Args) == 0 && len(x.Names) == 0 {
		if b := env.find(x.Name); b != nil {
			slot = b.slot
		}
	}
	all := c.choices
	if slot >= 0 {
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

// changed compiles the body of \A so that it is only evaluated for choices for which something has
// changed since it was true.
func (c *compiler) changed(slots []int, compile func() eval) eval {
	if !c.growing || len(slots) == 0 {
		return compile()
	}
	r := &choices{slot: slices.Min(slots), seen: make(map[uint64]*inputs)}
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
	by := append(slices.Clone(slots), r.outside...)
	return func(f *frame) value.Value {
		key := uint64(3)
		for _, s := range by {
			if v := f.local[s]; !v.None() {
				key = key*1000003 + v.Hash()
			}
		}
		last := r.seen[key]
		if last == nil {
			if len(r.seen) == mostChoices {
				return body(f)
			}
			last = &inputs{values: make([]value.Value, 2*len(r.elements)+len(r.whole))}
			r.seen[key] = last
		}
		if r.refresh(f, last); last.held {
			return value.True
		}
		picks := f.picks
		v := body(f)
		last.held = v == value.True && picks == f.picks
		return v
	}
}

// mostChoices is how many choices of one quantifier are remembered.
const mostChoices = 4096

// refresh reads the present inputs. If one has changed, the body must be evaluated again.
func (r *choices) refresh(f *frame, last *inputs) {
	values := last.values
	for _, e := range r.elements {
		if v := f.now[e.variable]; v != values[0] {
			part := value.Apply(v, f.local[e.slot])
			last.held = last.held && part == values[1]
			values[0], values[1] = v, part
		}
		values = values[2:]
	}
	for i, v := range r.whole {
		last.held = last.held && f.now[v] == values[i]
		values[i] = f.now[v]
	}
}
