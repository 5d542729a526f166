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

// String writes a value as TLA+ does, but strings have no quotation marks and long values are cut.
func (v Value) String() string {
	if !v.None() && v.o.kind == KindString {
		if v.o.text == "" || strings.ContainsAny(v.o.text, " ,\n") {
			return strconv.Quote(v.o.text)
		}
		return v.o.text
	}
	return string(v.print(nil))
}

func (v Value) print(b []byte) []byte {
	if v.None() {
		return append(b, '_')
	}
	switch o := v.o; o.kind {
	case KindInt:
		return strconv.AppendInt(b, v.n, 10)
	case KindBool:
		return append(b, [...]string{"FALSE", "TRUE"}[v.n]...)
	case KindString:
		return append(b, v.String()...)
	case KindInterval:
		if v.n-o.n < 3 {
			return printList(b, "{", nil, members(v), "}")
		}
		return fmt.Appendf(b, "%d..%d", o.n, v.n)
	case KindNetwork:
		return fmt.Appendf(b, "%d messages", v.n)
	case KindLazy:
		return append(b, formNames[o.form]...)
	case KindSet:
		return printList(b, "{", nil, o.allItems(), "}")
	case KindSequence:
		return printList(b, "<<", nil, o.allItems(), ">>")
	case KindFunction:
		if o.key(0).o.kind == KindString && o.key(o.size()-1).o.kind == KindString {
			return printList(b, "[", o.allKeys(), o.allItems(), "]")
		}
		return printList(b, "(", o.allKeys(), o.allItems(), ")")
	}
	return append(b, '?')
}

// printList appends items, each after its key if there are keys.
func printList(b []byte, open string, keys, items []Value, end string) []byte {
	b = append(b, open...)
	for i, x := range items {
		if i > 0 {
			b = append(b, ", "...)
		}
		if i == longest || len(b) > printRoom {
			b = fmt.Appendf(b, "… %d in all", len(items))
			break
		}
		if keys != nil {
			b = append(keys[i].print(b), " |-> "...)
		}
		b = x.print(b)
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
