package value

import (
	"fmt"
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
		return printList(b, "{", nil, o.items, "}")
	case KindSequence:
		return printList(b, "<<", nil, o.items, ">>")
	case KindFunction:
		if o.keys[0].o.kind == KindString && o.keys[len(o.keys)-1].o.kind == KindString {
			return printList(b, "[", o.keys, o.items, "]")
		}
		return printList(b, "(", o.keys, o.items, ")")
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
