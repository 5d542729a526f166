package rpcrecorder

import (
	"encoding/json"
	"fmt"
	"hash/fnv"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Package json will not do for the messages of a Raft. It leaves out fields that are private or zero, fails on a
// command with a channel in it, and writes every byte of a snapshot.

// maxDepth ends a value that points to itself.
const maxDepth = 12

// maxText is the length from which a string or a slice of bytes is written as its hash.
const maxText = 64

// appendName appends the name of a server, which may have any type.
func appendName(b []byte, server any) []byte { return appendString(b, fmt.Sprint(server)) }

func appendString(b []byte, s string) []byte {
	quoted, _ := json.Marshal(s) // a string has no error
	return append(b, quoted...)
}

// appendValue appends a value as JSON.
func appendValue(b []byte, v reflect.Value, depth int) []byte {
	if depth == maxDepth {
		return append(b, "null"...)
	}
	switch kind := v.Kind(); {
	case kind == reflect.Pointer || kind == reflect.Interface:
		return appendValue(b, v.Elem(), depth+1)
	case kind == reflect.Bool:
		return strconv.AppendBool(b, v.Bool())
	case kind == reflect.Invalid:
	case v.CanInt():
		return appendInt(b, v)
	case v.CanUint():
		return appendInt(b, v)
	case v.CanFloat():
		return appendString(b, strconv.FormatFloat(v.Float(), 'g', -1, 64)) // JSON has no NaN
	case kind == reflect.String:
		return appendText(b, v.String())
	case kind == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8:
		return appendText(b, string(v.Bytes()))
	case kind == reflect.Slice || kind == reflect.Array:
		return appendList(b, v, depth)
	case kind == reflect.Map:
		return appendMap(b, v, depth)
	case kind == reflect.Struct:
		return append(appendFields(append(b, '{'), v, depth), '}')
	}
	return append(b, "null"...)
}

func appendInt(b []byte, v reflect.Value) []byte {
	if v.CanInt() {
		return strconv.AppendInt(b, v.Int(), 10)
	}
	return strconv.AppendUint(b, v.Uint(), 10)
}

// appendText appends a short, printable text as it is, and any other as its hash.
func appendText(b []byte, text string) []byte {
	unprintable := func(r rune) bool { return r == utf8.RuneError || !unicode.IsPrint(r) }
	if len(text) < maxText && !strings.ContainsFunc(text, unprintable) {
		return appendString(b, text)
	}
	h := fnv.New64a()
	h.Write([]byte(text))
	return fmt.Appendf(b, `"#%x"`, h.Sum64())
}

func appendList(b []byte, v reflect.Value, depth int) []byte {
	b = append(b, '[')
	for i := range v.Len() {
		b = appendValue(appendComma(b), v.Index(i), depth+1)
	}
	return append(b, ']')
}

func appendMap(b []byte, v reflect.Value, depth int) []byte {
	var members []string
	for key, value := range v.Seq2() {
		member := append(appendString(nil, fmt.Sprint(key)), ':')
		members = append(members, string(appendValue(member, value, depth+1)))
	}
	slices.Sort(members)
	return fmt.Appendf(b, "{%s}", strings.Join(members, ","))
}

// appendFields appends the fields of a struct, and those of the structs that it embeds.
func appendFields(b []byte, v reflect.Value, depth int) []byte {
	for i := range v.NumField() {
		f, value := v.Type().Field(i), v.Field(i)
		switch {
		case f.Anonymous && value.Kind() == reflect.Struct:
			b = appendFields(b, value, depth)
		case isSent(v.Type(), f):
			b = append(appendString(appendComma(b), f.Name), ':')
			b = appendField(b, f, value, depth)
		}
	}
	return b
}

// isSent reports whether a field is part of its message. Beside exported fields, private ones do not cross a network,
// and others may be changing them. A struct with only private fields is passed in memory.
func isSent(of reflect.Type, f reflect.StructField) bool {
	if f.IsExported() {
		return !strings.HasPrefix(f.Name, "XXX_") // the bookkeeping of Protocol Buffers
	}
	for i := range of.NumField() {
		if of.Field(i).IsExported() {
			return false
		}
	}
	return of.PkgPath() != "time" && of.PkgPath() != "sync" // their fields differ from copy to copy
}

// appendField appends the value of a field. The type of a message or an entry is written by its name, if it has one.
func appendField(b []byte, f reflect.StructField, v reflect.Value, depth int) []byte {
	namesKind := strings.HasSuffix(f.Name, "Type") || f.Name == "Kind"
	if namesKind && (v.CanInt() || v.CanUint()) && v.CanInterface() {
		if named, is := v.Interface().(fmt.Stringer); is {
			return appendString(b, named.String())
		}
	}
	return appendValue(b, v, depth+1)
}

// appendComma appends a comma, unless a list or an object has just begun.
func appendComma(b []byte) []byte {
	if last := b[len(b)-1]; last != '{' && last != '[' {
		return append(b, ',')
	}
	return b
}
