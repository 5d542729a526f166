package history

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/internal/linear"
)

// Models are the values of --model. In the two that are independent, each value is a pair of a key and a value.
var Models = []string{"register", "independent-registers", "store", "set", "independent-sets"}

// model says what the operations of a history mean.
type model struct {
	set    bool // each key is a set that only grows, and not a register
	pairs  bool // each value is [key value]
	hasKey bool // each operation has a field "key"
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
func modelOf(name string, ops []operation) model {
	m := model{hasKey: slices.ContainsFunc(ops, func(o operation) bool { return o.key != "" })}
	if name != "" {
		m.set = strings.Contains(name, "set")
		m.pairs = !m.hasKey && (strings.HasPrefix(name, "independent") || name == "store")
		return m
	}
	pairs, others := 0, 0
	for i := range ops {
		o := &ops[i]
		kind, known := kinds[o.f]
		m.set = m.set || known && kind == linear.Add
		switch {
		case !known || o.outcome == "fail" || kind == linear.Read && o.outcome != "ok":
		case hasKeyInValue(kind, o.value(kind)):
			pairs++
		default:
			others++
		}
	}
	m.pairs = !m.hasKey && pairs > 0 && others == 0
	return m
}

// value returns what an operation has read or has asked for.
func (o *operation) value(kind linear.Kind) gjson.Result {
	if kind == linear.Read {
		return gjson.Parse(o.result)
	}
	return gjson.Parse(o.argument)
}

// hasKeyInValue reports whether a value may be a pair of a key and what an operation on one object has.
func hasKeyInValue(kind linear.Kind, v gjson.Result) bool {
	_, inner, isPair := pair(v)
	if kind == linear.Swap {
		_, _, isPair = pair(inner)
	}
	return isPair
}

func pair(v gjson.Result) (first, second gjson.Result, is bool) {
	if !v.IsArray() {
		return first, second, false
	}
	if items := v.Array(); len(items) == 2 {
		return items[0], items[1], true
	}
	return first, second, false
}

// keyOf returns the key of an operation and the rest of its value. known is false if it may be about any key.
func (m model) keyOf(o *operation, v gjson.Result) (key string, rest gjson.Result, known bool) {
	switch {
	case m.hasKey:
		return canonical(gjson.Parse(o.key)), v, o.key != ""
	case m.pairs:
		first, second, isPair := pair(v)
		return canonical(first), second, isPair && first.Type != gjson.JSON
	}
	return "", v, true
}

// fill gives an operation its values. It returns what the model does not know of it, or "".
func (m model) fill(op *linear.Op, f string, v gjson.Result) (unknown string) {
	switch {
	case op.Kind == linear.Read && m.set:
		if !v.IsArray() && v.Type != gjson.Null {
			return fmt.Sprintf("this %s of a set returns no list of elements", f)
		}
		for _, element := range v.ForEach {
			op.Elements = append(op.Elements, canonical(element))
		}
	case m.set != (op.Kind == linear.Add):
		return fmt.Sprintf("%s has no operation %s", m, f)
	case op.Kind == linear.Swap:
		expected, value, isPair := pair(v)
		if !isPair {
			return "the value of this cas is not a pair of the old and the new value"
		}
		op.Expected, op.Value = canonical(expected), canonical(value)
	case op.Kind == linear.Append && v.Type != gjson.String:
		return "this append adds no string"
	default:
		op.Value = canonical(v)
	}
	return ""
}

// canonical returns one text for all ways to write a value. A client may write the number 1 and read the string "1", and
// a store may give an empty string for a key that it lacks, so those are equal too.
func canonical(v gjson.Result) string {
	if v.Type != gjson.JSON {
		return strings.Map(withoutControls, v.String())
	}
	decoder := json.NewDecoder(strings.NewReader(v.Raw))
	decoder.UseNumber()
	var value any
	if decoder.Decode(&value) != nil {
		return v.Raw
	}
	sorted, _ := json.Marshal(value) // cannot fail for what was decoded
	return string(sorted)
}

// withoutControls replaces the two characters that the search uses for itself by their pictures.
func withoutControls(r rune) rune {
	if r <= 1 {
		return r + '␀'
	}
	return r
}
