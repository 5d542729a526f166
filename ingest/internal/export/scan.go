package export

import (
	"bytes"
	"strconv"
	"unicode/utf16"
	"unicode/utf8"
)

// This scanner finds the extent of JSON values and no more. It allocates nothing, and it reads as much of a text
// that was cut off as there is, so the first bytes of a file are enough to recognise its form.

func space(c byte) bool { return c == ' ' || c == '\n' || c == '\r' || c == '\t' }

func skipSpace(text []byte) []byte {
	for len(text) > 0 && space(text[0]) {
		text = text[1:]
	}
	return text
}

// stringLength returns the length of the string that a text begins with, with its quotation marks.
func stringLength(text []byte) (n int, whole bool) {
	for n = 1; n < len(text); n++ {
		switch text[n] {
		case '"':
			return n + 1, true
		case '\\':
			n++
		}
	}
	return len(text), false
}

// valueLength returns the length of the value that a text begins with.
func valueLength(text []byte) (n int, whole bool) {
	depth := 0
	for n < len(text) {
		switch c := text[n]; {
		case c == '"':
			length, whole := stringLength(text[n:])
			n += length
			if depth == 0 {
				return n, whole
			}
		case c == '{' || c == '[':
			depth++
			n++
		case depth == 0 && (c == ',' || c == '}' || c == ']' || space(c)):
			return n, n > 0
		case c == '}' || c == ']':
			depth--
			n++
			if depth == 0 {
				return n, true
			}
		default:
			n++
		}
	}
	return n, false
}

// cursor goes through the members of an object or the elements of an array.
type cursor struct {
	rest   []byte
	object bool
	key    []byte // without its quotation marks; nil in an array
	value  []byte // never empty
	closed bool   // the closing bracket was reached
}

// open returns a cursor before the first member of a value, which must begin with a bracket.
func open(value []byte) cursor { return cursor{rest: value[1:], object: value[0] == '{'} }

func (c *cursor) next() bool {
	rest := skipSpace(c.rest)
	if len(rest) > 0 && (rest[0] == '}' || rest[0] == ']') {
		c.closed, c.rest = true, rest[1:]
		return false
	}
	if c.value != nil {
		if len(rest) == 0 || rest[0] != ',' {
			return false
		}
		rest = skipSpace(rest[1:])
	}
	if c.object {
		if len(rest) == 0 || rest[0] != '"' {
			return false
		}
		n, whole := stringLength(rest)
		after := skipSpace(rest[n:])
		if !whole || len(after) == 0 || after[0] != ':' {
			return false
		}
		c.key = rest[1 : n-1]
		rest = skipSpace(after[1:])
	}
	n, _ := valueLength(rest)
	c.value, c.rest = rest[:n], rest[n:]
	return n > 0
}

// inside returns a string without its quotation marks, still escaped, and any other value as it is.
func inside(value []byte) []byte {
	if len(value) >= 2 && value[0] == '"' {
		return value[1 : len(value)-1]
	}
	return value
}

// escapes holds what a letter after a backslash stands for, if not for itself.
var escapes = [256]byte{'n': '\n', 't': '\t', 'r': '\r', 'b': '\b', 'f': '\f'}

// Unescaped returns the text that the inside of a JSON string stands for.
func Unescaped(text []byte) []byte { return appendUnescaped(nil, text) }

// appendUnescaped appends the text that the inside of a JSON string stands for.
func appendUnescaped(to, text []byte) []byte {
	at := len(to)
	to = append(to, text...) // the result is never longer
	first := bytes.IndexByte(text, '\\')
	if first < 0 {
		return to
	}
	at += first
	for i := first; i < len(text); i++ {
		c := text[i]
		if c == '\\' && i+1 < len(text) {
			if text[i+1] == 'u' {
				if r, n := unicodeEscape(text[i:]); n > 0 {
					at += utf8.EncodeRune(to[at:], r)
					i += n - 1
					continue
				}
			}
			i++
			if c = text[i]; escapes[c] != 0 {
				c = escapes[c]
			}
		}
		to[at] = c
		at++
	}
	return to[:at]
}

// unicodeEscape reads \u0041, or a surrogate pair, from a text that begins with \u. n is 0 if it is neither.
func unicodeEscape(text []byte) (r rune, n int) {
	if len(text) < 6 {
		return 0, 0
	}
	high, err := strconv.ParseUint(string(text[2:6]), 16, 16)
	if err != nil {
		return 0, 0
	}
	if utf16.IsSurrogate(rune(high)) && len(text) >= 12 && string(text[6:8]) == `\u` {
		if low, err := strconv.ParseUint(string(text[8:12]), 16, 16); err == nil {
			return utf16.DecodeRune(rune(high), rune(low)), 12
		}
	}
	return rune(high), 6
}

// appendQuoted appends a text as a JSON string. Bytes that are not UTF-8 stay as they are.
func appendQuoted(to, text []byte) []byte {
	const hex = "0123456789abcdef"
	to = append(to, '"')
	for _, c := range text {
		switch {
		case c == '"' || c == '\\':
			to = append(to, '\\', c)
		case c < ' ':
			to = append(to, '\\', 'u', '0', '0', hex[c>>4], hex[c&15])
		default:
			to = append(to, c)
		}
	}
	return append(to, '"')
}
