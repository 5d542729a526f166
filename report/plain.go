package report

import (
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Text from a log is untrusted. It may contain terminal escapes, direction marks or line breaks. So all terminal output
// goes through Fprintf, which escapes them: \x1b, \u202e, \n. JSON, XML and HTML have their own escaping.

// Raw is trusted text, such as a coloured word, that is not escaped.
type Raw string

// Fprintf is [fmt.Fprintf] with all arguments escaped, except [Raw] ones. The format must be trusted.
func Fprintf(w io.Writer, format string, args ...any) (int, error) {
	shown := make([]any, len(args))
	for i, a := range args {
		switch a.(type) {
		case Raw, bool, int, int32, int64, uint8, uint32, uint64, float64:
			shown[i] = a
		default:
			shown[i] = plain{a}
		}
	}
	return fmt.Fprintf(w, format, shown...)
}

// plain wraps an argument, to escape it after formatting.
type plain struct{ v any }

// Format implements [fmt.Formatter].
func (p plain) Format(s fmt.State, verb rune) {
	_, _ = io.WriteString(s, Plain(fmt.Sprintf(fmt.FormatString(s, verb), p.v))) // the writer of Fprintf keeps the error
}

// Plain replaces every unprintable character with an escape.
func Plain(text string) string {
	odd := strings.IndexFunc(text, func(r rune) bool { return r == utf8.RuneError || !Printable(r) })
	if odd < 0 {
		return text
	}
	out := []byte(text[:odd])
	for rest := text[odd:]; rest != ""; {
		r, n := utf8.DecodeRuneInString(rest)
		if r == utf8.RuneError && n == 1 || !Printable(r) {
			quoted := strconv.Quote(rest[:n])
			out = append(out, quoted[1:len(quoted)-1]...)
		} else {
			out = append(out, rest[:n]...)
		}
		rest = rest[n:]
	}
	return string(out)
}

// Printable reports whether a character is safe to print.
func Printable(r rune) bool { return r == ' ' || strconv.IsPrint(r) }
