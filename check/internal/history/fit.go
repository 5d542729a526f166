package history

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/linear"
	"github.com/tracecheck/tracecheck/internal/jepsen"
)

// Many tests call their operations read and write, and are about no register. So a model that was only guessed must fit.

// shape is what kind of value something is. Numbers, strings and keywords are all one.
type shape string

func shapeOf(v jepsen.Value) shape {
	switch v.Kind {
	case jepsen.List:
		return "a list"
	case jepsen.Set:
		return "a set"
	case jepsen.Map:
		return "a map"
	}
	return "a single value"
}

// use is a value that an operation has written or found.
type use struct {
	value jepsen.Value
	by    *operation
}

// uses calls written and found for the values of all operations that a model knows. A write that has failed still shows
// what the test writes.
func (r *reading) uses(m model, written, found func(use)) {
	for _, o := range r.ops {
		kind, known := kinds[o.f]
		_, v, _ := m.keyOf(o, *o.value)
		expected, value, isPair := v.Pair()
		switch {
		case !known, v.Kind == jepsen.Absent, kind == linear.Read && o.outcome != "ok":
		case kind == linear.Swap && isPair:
			written(use{value, o})
			if o.outcome == "ok" {
				found(use{expected, o})
			}
		case kind != linear.Read:
			written(use{v, o})
		case m.set:
			for _, element := range v.Items {
				found(use{element, o})
			}
		default:
			found(use{v, o})
		}
	}
}

// misfit says why the operations do not fit a model that was guessed, or returns "". A stated initial value shows a register
// as well as a write does.
func (r *reading) misfit(m model, hasInitial bool) string {
	var shapes []shape
	composites := map[string]bool{}
	answerField := ""
	r.uses(m, func(u use) {
		if !slices.Contains(shapes, shapeOf(u.value)) {
			shapes = append(shapes, shapeOf(u.value))
		}
		if u.value.IsCollection() {
			composites[u.value.String()] = true
		} else if field := r.elsewhere[u.value.Text]; field != "" && u.value.Text != "" {
			answerField = field
		}
	}, func(use) {})
	if shapes == nil && !hasInitial {
		return "no operation writes a value, so nothing shows that the history is that of " + m.String()
	}
	var foundAny, foundWritten bool
	var odd, composite *use
	r.uses(m, func(use) {}, func(u use) {
		foundAny = foundAny || u.value.Kind != jepsen.Nil
		switch {
		case u.value.Kind == jepsen.Nil, shapes == nil:
		case !slices.Contains(shapes, shapeOf(u.value)) && odd == nil:
			odd = &use{u.value, u.by}
		case u.value.IsCollection() && !foundWritten:
			composite, foundWritten = &use{u.value, u.by}, composites[u.value.String()]
		}
	})
	switch {
	case odd != nil:
		return fmt.Sprintf("no model matches: the %s in %s finds %s, but each write has %s", odd.by.f, r.place(odd.by.end), shapeOf(odd.value), shapes[0])
	case composite != nil && !foundWritten:
		return fmt.Sprintf("no model matches: no read returns anything that a write has written; see %s", r.place(composite.by.end))
	case !foundAny && answerField != "":
		return fmt.Sprintf("every read has the value nil, and its answer seems to be under %q; record it under \"value\"", answerField)
	}
	return ""
}

// doubtKeys prevents a pass if pairs were taken for a key and a value, although no read has asked for a key. They may be the
// values of one register, and a stale read of that would look like a read of another key.
func (out *outcome) doubtKeys(objects []*object) {
	guessed := out.options.Model == "" && out.model.pairs && !out.model.set
	if guessed && len(objects) > 1 && !out.readsName && slices.ContainsFunc(out.ops, (*operation).isRead) {
		out.leave("each value is a pair, but no call of a read names a key; say --model register or --model independent-registers")
	}
}
