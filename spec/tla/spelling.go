package tla

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// ToString and ToJson must give exactly the text that TLC gives, or none. TLC orders names by when it first met them, and
// prints some equal values differently, such as 1..2 and {1, 2}. The text of such a value is unknown.

// longestSpelling is the most bytes that a text may have. A longer one is unknown.
const longestSpelling = 1 << 20

// spelling is the text of a value while it is written.
type spelling struct {
	strings.Builder
	isUnknown bool
}

// spell returns the text that write gives a value.
func spell(v value.Value, write func(*spelling, value.Value)) value.Value {
	var s spelling
	write(&s, v)
	if s.isUnknown {
		return value.Unknown
	}
	return value.String(s.String())
}

// list writes each item, with something before, between and after them.
func (s *spelling) list(open, between, end string, items []value.Value, write func(value.Value)) {
	s.WriteString(open)
	for i, item := range items {
		if s.isUnknown || s.Len() > longestSpelling {
			s.isUnknown = true
			return
		}
		if i > 0 {
			s.WriteString(between)
		}
		write(item)
	}
	s.WriteString(end)
}

// members returns those of a set in TLC's order. The text becomes unknown if that order is.
func (s *spelling) members(set value.Value) []value.Value {
	items, isListed := value.Contents(set)
	allAre := func(kind value.Kind) bool {
		return !slices.ContainsFunc(items, func(v value.Value) bool { return v.Kind() != kind })
	}
	hasOrder := len(items) < 2 || allAre(value.KindInt) || allAre(value.KindBool)
	if !isListed || !hasOrder || set.Kind() == value.KindNetwork {
		s.isUnknown = true
		return nil
	}
	return items
}

// keys returns those of a function in TLC's order. It only sorts numbers before it prints them.
func (s *spelling) keys(function value.Value) []value.Value {
	keys := s.members(value.Domain(function))
	if len(keys) > 1 && keys[0].Kind() != value.KindInt {
		s.isUnknown = true
	}
	return keys
}

// toString is TLC's ToString.
func toString(v value.Value) value.Value { return spell(v, (*spelling).tla) }

var (
	tlaEscapes = strings.NewReplacer(`"`, `\"`, `\`, `\\`, "\t", `\t`, "\n", `\n`, "\f", `\f`, "\r", `\r`)
	fieldName  = regexp.MustCompile(`^\w*[A-Za-z]\w*$`)
)

// tla writes a value in TLA+.
func (s *spelling) tla(v value.Value) {
	switch v.Kind() {
	case value.KindInt, value.KindBool:
		s.WriteString(v.String())
	case value.KindString:
		text, _ := v.Text()
		if !v.IsModel() {
			text = `"` + tlaEscapes.Replace(text) + `"`
		}
		s.WriteString(text)
	case value.KindSequence:
		items, _ := value.Elements(v)
		s.list("<<", ", ", ">>", items, s.tla)
	case value.KindSet:
		s.list("{", ", ", "}", s.members(v), s.tla)
	case value.KindFunction:
		s.tlaFunction(v)
	default:
		s.isUnknown = true
	}
}

func (s *spelling) tlaFunction(function value.Value) {
	keys := s.keys(function)
	if s.isUnknown {
		return
	}
	name, isText := keys[0].Text()
	if !isText || keys[0].IsModel() {
		s.list("(", " @@ ", ")", keys, func(key value.Value) {
			s.tla(key)
			s.WriteString(" :> ")
			s.tla(value.Apply(function, key))
		})
		return
	}
	// With any other string for its key, a record and the equal function look different.
	isField := fieldName.MatchString(name) && !strings.HasPrefix(name, "WF_") && !strings.HasPrefix(name, "SF_")
	s.isUnknown = !isField
	s.WriteString("[" + name + " |-> ")
	s.tla(value.Apply(function, keys[0]))
	s.WriteString("]")
}

// toJSON is ToJson, ToJsonArray or ToJsonObject.
func toJSON(operator string, operand eval) eval {
	return func(f *frame) value.Value {
		v := f.built(operand(f))
		isObject := v.Kind() == value.KindFunction
		isArray := v.Kind() == value.KindSequence || v.IsSet()
		if operator == "ToJsonObject" && !isObject || operator == "ToJsonArray" && !isArray {
			return value.Unknown
		}
		result := spell(v, (*spelling).json)
		text, _ := result.Text()
		f.spend(value.Size(v) + len(text)/16)
		return result
	}
}

// json writes a value in JSON.
func (s *spelling) json(v value.Value) {
	switch v.Kind() {
	case value.KindInt, value.KindBool:
		s.WriteString(strings.ToLower(v.String()))
	case value.KindString:
		text, _ := v.Text()
		s.jsonString(text)
	case value.KindSequence:
		items, _ := value.Elements(v)
		if len(items) == 0 { // it may have been the {} of a log, which TLC writes that way again
			s.isUnknown = true
		}
		s.list("[", ",", "]", items, s.json)
	case value.KindSet, value.KindInterval:
		s.list("[", ",", "]", s.members(v), s.json)
	case value.KindFunction:
		s.list("{", ",", "}", s.keys(v), func(key value.Value) {
			s.jsonKey(key)
			s.json(value.Apply(v, key))
		})
	default:
		s.isUnknown = true
	}
}

func (s *spelling) jsonKey(key value.Value) {
	if key.Kind() != value.KindString {
		key = toString(key)
	}
	text, isText := key.Text()
	s.isUnknown = s.isUnknown || !isText
	s.jsonString(text)
	s.WriteByte(':')
}

func (s *spelling) jsonString(text string) {
	const plain, escaped = "\"\\\b\t\n\f\r", `"\btnfr`
	s.WriteByte('"')
	for _, r := range text {
		switch i := strings.IndexRune(plain, r); {
		case i >= 0:
			s.WriteString(`\` + escaped[i:i+1])
		case r < ' ', r == '\u2028', r == '\u2029':
			fmt.Fprintf(s, `\u%04x`, r)
		default:
			s.WriteRune(r)
		}
	}
	s.WriteByte('"')
}
