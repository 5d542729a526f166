package history

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/check/internal/linear"
	"github.com/tracecheck/tracecheck/internal/jepsen"
)

// Models are the values of --model. In the two that are independent, each value is a pair of a key and a value.
var Models = []string{"register", "independent-registers", "store", "set", "independent-sets"}

// model says what the operations of a history mean.
type model struct {
	set    bool // each key is a set that only grows, and not a register
	pairs  bool // each value is [key value]
	hasKey bool // each operation has a field "key"

	keys, values spelling
}

// kinds are the names that tests give to the operations.
var kinds = map[string]linear.Kind{
	"read": linear.Read, "get": linear.Read, "write": linear.Write, "put": linear.Write,
	"cas": linear.Swap, "append": linear.Append, "add": linear.Add,
}

func (m model) String() string {
	switch {
	case m.set && (m.pairs || m.hasKey):
		return "independent sets"
	case m.set:
		return "a set"
	case m.hasKey:
		return "a key-value store"
	case m.pairs:
		return "independent registers"
	}
	return "a register"
}

// modelOf returns the model of that name, or, for an empty name, the one that the operations suggest.
func modelOf(name string, ops []*operation) model {
	m := model{hasKey: slices.ContainsFunc(ops, func(o *operation) bool { return o.key != nil })}
	if name != "" {
		m.set = strings.Contains(name, "set")
		m.pairs = !m.hasKey && (strings.HasPrefix(name, "independent") || name == "store")
		return m
	}
	pairs, others := 0, 0
	for _, o := range ops {
		kind, known := kinds[o.f]
		m.set = m.set || known && kind == linear.Add
		switch {
		case !known || o.outcome == "fail" || kind == linear.Read && o.outcome != "ok" || o.value.Kind == jepsen.Absent:
		case hasKeyInValue(kind, *o.value):
			pairs++
		default:
			others++
		}
	}
	m.pairs = !m.hasKey && pairs > 0 && others == 0
	return m
}

func (o *operation) isRead() bool {
	kind, known := kinds[o.f]
	return known && kind == linear.Read
}

// hasKeyInValue reports whether a value may be a pair of a key and what an operation on one object has.
func hasKeyInValue(kind linear.Kind, v jepsen.Value) bool {
	_, inner, isPair := v.Pair()
	if kind == linear.Swap {
		_, _, isPair = inner.Pair()
	}
	return isPair
}

// keyOf returns the key of an operation and the rest of its value. known is false if it may be about any key.
func (m model) keyOf(o *operation, v jepsen.Value) (key, rest jepsen.Value, known bool) {
	switch {
	case m.hasKey && o.key == nil:
		return key, v, false
	case m.hasKey:
		return *o.key, v, true
	case m.pairs:
		key, rest, known = v.Pair()
		return key, rest, known && (!key.IsCollection() || o.isModelled())
	}
	return key, v, true
}

// learnSpellings returns the model with the spellings of the keys and values that a history writes.
func (r *reading) learnSpellings(m model) model {
	m.values = spellingOf(func(yield func(jepsen.Value)) { r.uses(m, func(u use) { yield(u.value) }, func(use) {}) })
	m.keys = spellingOf(func(yield func(jepsen.Value)) {
		r.uses(m, func(u use) {
			key, _, _ := m.keyOf(u.by, *u.by.value)
			yield(key)
		}, func(use) {})
	})
	return m
}

// fill gives an operation its values. It returns what the model does not know of it, or "".
func (m model) fill(op *linear.Op, f string, v jepsen.Value) (unknown string) {
	switch {
	case v.Kind == jepsen.Absent:
		return fmt.Sprintf("this %s has no value", f)
	case op.Kind == linear.Read && m.set:
		if v.Kind != jepsen.List && v.Kind != jepsen.Set && v.Kind != jepsen.Nil {
			return fmt.Sprintf("this %s of a set returns no list of elements", f)
		}
		for _, element := range v.Items {
			op.Elements = append(op.Elements, m.values.of(element))
		}
	case m.set != (op.Kind == linear.Add):
		return fmt.Sprintf("%s has no operation %s", m, f)
	case op.Kind == linear.Swap && v.Kind == jepsen.Bool:
		return "this cas is ok with the value " + v.Text + "; record one that did nothing as fail"
	case op.Kind == linear.Swap:
		expected, value, isPair := v.Pair()
		if !isPair {
			return "the value of this cas is not a pair of the old and the new value"
		}
		op.Expected, op.Value = m.values.of(expected), m.values.of(value)
	case op.Kind == linear.Append && v.Kind != jepsen.String:
		return "this append adds no string"
	default:
		op.Value = m.values.of(v)
	}
	return ""
}

// isModelled reports whether some model knows the operation.
func (o *operation) isModelled() bool {
	_, known := kinds[o.f]
	return known
}

// dropAcknowledgements gives the writes their own values back, if the ends of all have one and the same, such as "OK".
func (r *reading) dropAcknowledgements() {
	var answered []*operation
	for _, o := range r.ops {
		if kind := kinds[o.f]; o.outcome != "ok" || kind == linear.Read || kind == linear.Swap {
			continue
		}
		if o.asked == nil || o.value.Kind != jepsen.String || len(answered) > 0 && !o.value.Equal(*answered[0].value) {
			return
		}
		answered = append(answered, o)
	}
	isRead := func(o *operation) bool { return o.isRead() && o.value.Equal(*answered[0].value) }
	if len(answered) == 0 || slices.ContainsFunc(r.ops, isRead) {
		return
	}
	for _, o := range answered {
		o.value, o.asked = o.asked, nil
	}
}
