package value

import (
	"unicode/utf16"
	"unicode/utf8"
)

// A string is also a sequence. Its elements are the units of UTF-16, as in TLC: é is one, and an emoji is two.

// isText reports whether v is a string, which some operators take for a sequence, and no model value.
func (v Value) isText() bool { return v.o.kind == KindString && !v.o.model }

// textLen returns the number of units in a text. It is unknown if the text is not UTF-8.
func textLen(text string) Value {
	if !utf8.ValidString(text) {
		return Unknown
	}
	n := 0
	for _, r := range text {
		n += utf16.RuneLen(r)
	}
	return Int(int64(n))
}

// substring is [SubSeq] of a text. Half of a character is unknown.
func substring(text string, from, to int64) Value {
	if to < from {
		return String("")
	}
	_, rest, hasStart := cutUnits(text, from-1)
	part, _, hasEnd := cutUnits(rest, to-from+1)
	if !hasStart || !hasEnd {
		return Unknown
	}
	return String(part)
}

// cutUnits cuts a text after n units; ok is false if no character ends there.
func cutUnits(text string, n int64) (before, after string, ok bool) {
	end := 0
	for n > 0 && end < len(text) {
		r, size := utf8.DecodeRuneInString(text[end:])
		n -= int64(utf16.RuneLen(r))
		end += size
	}
	return text[:end], text[end:], n == 0 && utf8.ValidString(text[:end])
}
