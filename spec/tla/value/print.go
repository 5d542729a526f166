package value

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Limits of [Value.String].
const (
	longest   = 12   // elements of one list
	printRoom = 1000 // bytes, after which all lists are cut short
)

// style is how a value is written.
type style struct {
	quotes  bool // every string has quotation marks
	isWhole bool // nothing is cut, and TLC could read it
}

// String writes a value as TLA+ does, but strings have no quotation marks and long values are cut.
func (v Value) String() string {
	if !v.None() && v.o.kind == KindString {
		return style{}.text(v)
	}
	return string(style{}.print(nil, v))
}

// Quoted is String with quotation marks around each string that is not a model value.
func (v Value) Quoted() string { return string(style{quotes: true}.print(nil, v)) }

// Whole writes all of a value, as TLC does.
func (v Value) Whole() string { return string(style{quotes: true, isWhole: true}.print(nil, v)) }

func (s style) text(v Value) string {
	isBare := v.o.model || v.o.keys != nil // see [Fresh]
	if s.quotes && !isBare || v.o.text == "" || strings.ContainsAny(v.o.text, " ,\n") {
		return strconv.Quote(v.o.text)
	}
	return v.o.text
}

func (s style) print(b []byte, v Value) []byte {
	if v.None() {
		return append(b, '_')
	}
	switch o := v.o; o.kind {
	case KindInt:
		return strconv.AppendInt(b, v.n, 10)
	case KindBool:
		return append(b, [...]string{"FALSE", "TRUE"}[v.n]...)
	case KindString:
		return append(b, s.text(v)...)
	case KindInterval:
		if v.n-o.n < 3 {
			return s.list(b, "{", nil, members(v), "}")
		}
		return fmt.Appendf(b, "%d..%d", o.n, v.n)
	case KindNetwork:
		return fmt.Appendf(b, "%d messages", v.n)
	case KindLazy:
		return append(b, formNames[o.form]...)
	case KindSet:
		return s.list(b, "{", nil, o.allItems(), "}")
	case KindSequence:
		return s.list(b, "<<", nil, o.allItems(), ">>")
	case KindFunction:
		isRecord := o.key(0).o.kind == KindString && o.key(o.size()-1).o.kind == KindString
		if isRecord && !(s.isWhole && o.key(0).o.model) {
			return s.list(b, "[", o.allKeys(), o.allItems(), "]")
		}
		return s.list(b, "(", o.allKeys(), o.allItems(), ")")
	}
	return append(b, '?')
}

// list appends items, each after its key if there are keys.
func (s style) list(b []byte, open string, keys, items []Value, end string) []byte {
	between, arrow, keyStyle := ", ", " |-> ", s
	if open == "[" {
		keyStyle = style{}
	} else if open == "(" && s.isWhole {
		between, arrow = " @@ ", " :> "
	}
	b = append(b, open...)
	for i, x := range items {
		if i > 0 {
			b = append(b, between...)
		}
		if !s.isWhole && (i == longest || len(b) > printRoom) {
			b = fmt.Appendf(b, "… %d in all", len(items))
			break
		}
		if keys != nil {
			b = append(keyStyle.print(b, keys[i]), arrow...)
		}
		b = s.print(b, x)
	}
	return append(b, end...)
}

// Like prepares a value from a log for printing. A list becomes a set wherever the model, a value of
// the specification, has a set. The model may be none.
func Like(shown, model Value) Value {
	if shown.None() || model.None() || !shown.isFunction() {
		return shown
	}
	items, keys := slices.Clone(shown.o.allItems()), domain(shown)
	for i, k := range keys {
		part := Apply(model, Key(model, k))
		if part.IsUnknown() {
			part = Example(model)
		}
		items[i] = Like(items[i], part)
	}
	if shown.o.kind == KindSequence && model.IsSet() {
		return SetOf(items...)
	}
	return function(keys, items)
}

// Example returns one member of a set or one element of a sequence; none if it knows none.
func Example(of Value) (v Value) {
	if of.o.kind == KindSequence && of.o.size() > 0 {
		return of.o.item(0)
	}
	Each(of, func(m Value) bool { v = m; return false })
	return v
}
