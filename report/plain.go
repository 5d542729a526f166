package report

import (
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Names of servers and files, and whatever else a log brings, may hold anything: escape sequences that move the cursor,
// marks that turn the direction of the text, line ends that begin a line of their own. All text for people is written
// through Fprintf, which shows them as Go writes them: \x1b, \u202e, \n. JSON, XML and HTML have rules of their own.

// Raw is text that was made for the terminal, such as a coloured word, and is written as it is.
type Raw string

// Fprintf is [fmt.Fprintf] with all arguments made plain; the format is ours. [Raw] is left as it is.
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

// plain is an argument that is made plain when it has been formatted.
type plain struct{ v any }

// Format implements [fmt.Formatter].
func (p plain) Format(s fmt.State, verb rune) {
	_, _ = io.WriteString(s, Plain(fmt.Sprintf(fmt.FormatString(s, verb), p.v))) // the writer of Fprintf keeps the error
}

// Plain replaces every unprintable character with an escape.
func Plain(text string) string {
	odd := strings.IndexFunc(text, func(r rune) bool { return r == utf8.RuneError || !Prints(r) })
	if odd < 0 {
		return text
	}
	out := []byte(text[:odd])
	for rest := text[odd:]; rest != ""; {
		r, n := utf8.DecodeRuneInString(rest)
		if r == utf8.RuneError && n == 1 || !Prints(r) {
			quoted := strconv.Quote(rest[:n])
			out = append(out, quoted[1:len(quoted)-1]...)
		} else {
			out = append(out, rest[:n]...)
		}
		rest = rest[n:]
	}
	return string(out)
}

// Prints reports whether a character shows as itself and changes nothing around it.
func Prints(r rune) bool { return r == ' ' || strconv.IsPrint(r) }
