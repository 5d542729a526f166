package wrap

import (
	"bytes"
	"html"
	"io"
	"mime/quotedprintable"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/ingest/internal/export"
	"github.com/tracecheck/tracecheck/ingest/internal/lines"
	"github.com/tracecheck/tracecheck/ingest/internal/shape"
	"github.com/tracecheck/tracecheck/ingest/lazy"
)

// A page, a mail or a word processor writes some characters in another way. An adapter still recognises such a log, but
// misreads the values that have those characters, and so may miss a fault.

// Unescaper returns the stage that restores the characters of a text with these first bytes, or nil if none are escaped.
func Unescaper(head []byte) func(io.Reader) io.Reader {
	each := func(restore func([]byte) []byte) func(io.Reader) io.Reader {
		return func(r io.Reader) io.Reader { return lines.Map(r, restore) }
	}
	switch {
	case bytes.Contains(head[:min(len(head), longestMailHeader)], []byte("\nContent-Transfer-Encoding: quoted-printable")):
		return fromMail
	case hasGutter(head):
		return fromGutter
	case isPage(head), replaces(head, '<', "&lt;"), replaces(head, '>', "&gt;"), replaces(head, '"', "&quot;", "&#34;"):
		return each(fromPage)
	case replaces(head, '"', "“"), replaces(head, '\'', "’"):
		return each(func(line []byte) []byte { return []byte(straightQuotes.Replace(string(line))) })
	case hasNoBreakSpaces(head):
		return each(func(line []byte) []byte { return bytes.ReplaceAll(line, noBreakSpace, []byte(" ")) })
	}
	return nil
}

var noBreakSpace = []byte("\u00a0")

// hasNoBreakSpaces reports whether a text has them in place of blanks, as a copy from a web page or a chat does. One in a
// hundred lines may be the log's own.
func hasNoBreakSpaces(head []byte) bool {
	const lines = 100
	return bytes.Contains(head, noBreakSpace) && lines*bytes.Count(head, noBreakSpace) >= bytes.Count(head, []byte("\n"))
}

const longestMailHeader = 16 << 10

// replaces reports whether a text has a character only in an escaped form.
func replaces(text []byte, plain byte, escapes ...string) bool {
	if bytes.IndexByte(text, plain) >= 0 {
		return false
	}
	for _, escape := range escapes {
		if bytes.Contains(text, []byte(escape)) {
			return true
		}
	}
	return false
}

var straightQuotes = strings.NewReplacer("“", `"`, "”", `"`, "‘", "'", "’", "'", "\u00a0", " ")

// The tags are listed, because a log that was put into a page as it is has others, such as <nil>.
var (
	cellEnd   = lazy.MustCompile(`(?i)</t[dh]>\s*<t[dh]\b[^<>]*>`)
	markupTag = lazy.MustCompile(`(?i)</?(?:!doctype|html|head|body|meta|pre|code|tt|span|font|a|b|i|em|strong|br|div|p|h\d|ul|ol|li|table|thead|tbody|tr|td|th)(?: [^<>]*)?/?>`)
)

func isPage(head []byte) bool {
	head = bytes.TrimLeft(head[:min(len(head), 256)], " \r\n")
	if !shape.Like(head, "<") {
		return false
	}
	at := markupTag().FindIndex(head)
	return at != nil && at[0] == 0
}

func fromPage(line []byte) []byte {
	if bytes.IndexByte(line, '<') >= 0 {
		line = markupTag().ReplaceAll(cellEnd().ReplaceAll(line, []byte("\t")), nil)
	}
	return unescapeEntities(line)
}

func unescapeEntities(line []byte) []byte {
	if bytes.IndexByte(line, '&') < 0 {
		return line
	}
	return []byte(unescapedBlanks.Replace(html.UnescapeString(string(line))))
}

// unescapedBlanks keeps a line one line, so that it keeps its number.
var unescapedBlanks = strings.NewReplacer("\u00a0", " ", "\n", "\r")

// fromMail decodes quoted-printable text. Each line has the number of its first row.
func fromMail(r io.Reader) io.Reader {
	in := lines.NewScanner(r)
	var rows []byte
	return &lines.Reader{Ready: in.Ready, Next: func() ([]byte, lines.Mark, error) {
		row, err := in.Line()
		if err != nil {
			return nil, lines.Mark{}, err
		}
		mark := lines.Mark{Number: in.Number}
		for rows = append(rows[:0], row...); bytes.HasSuffix(rows, []byte("=")) && len(rows) <= lines.Max; {
			if row, err = in.Line(); err != nil {
				break
			}
			rows = append(rows[:len(rows)-1], row...)
		}
		line, err := io.ReadAll(quotedprintable.NewReader(bytes.NewReader(rows)))
		if err != nil { // a header, or another part of the mail
			line = rows
		}
		return bytes.ReplaceAll(line, []byte("\n"), []byte("\r")), mark, nil
	}}
}

// gutter matches what a viewer such as bat puts before each row: the number of a line, or none if the row continues one.
var gutter = lazy.MustCompile(`^ *(\d*) *│ ?`)

func hasGutter(head []byte) bool {
	const first = 2 << 10
	head = head[:min(len(head), first)]
	return bytes.Contains(head, []byte(" 1 │ ")) || bytes.Contains(head, []byte(" 1   │ "))
}

// fromGutter takes off the gutter, and joins the rows of each line. The line has the number of its first row.
func fromGutter(r io.Reader) io.Reader {
	in := lines.NewScanner(r)
	row, err := in.Line()
	var line []byte
	return &lines.Reader{Ready: in.Ready, Next: func() ([]byte, lines.Mark, error) {
		if err != nil {
			return nil, lines.Mark{}, err
		}
		mark := lines.Mark{Number: in.Number}
		front := gutter().FindSubmatch(row)
		if line = append(line[:0], row...); front != nil {
			line = append(line[:0], row[len(front[0]):]...)
		}
		for isNumbered := front != nil && len(front[1]) > 0; ; {
			row, err = in.Line()
			next := gutter().FindSubmatch(row)
			if !isNumbered || next == nil || len(next[1]) > 0 || len(line) > lines.Max {
				return line, mark, nil
			}
			line = append(line, row[len(next[0]):]...)
		}
	}}
}

// stringList is a line as an element of a list of strings, as ansible, jq without -r, and Python print it.
//
//	"2026-03-01T10:00:00Z [INFO] node=\"n1\" started",
var stringList = kind{name: "a list of strings", detect: func(head [][]byte, _ export.Fields) func(*Stack) layer {
	if !mostHave(head, 2, func(l *Line) bool { return cutElement(l) && shape.LogLine(l.Text) }) {
		return nil
	}
	return func(*Stack) layer { return cutElement }
}}

func cutElement(l *Line) bool {
	text, rest, ok := cutString(bytes.TrimLeft(l.Text, " [b")) // Python marks bytes with a b
	if !ok || len(bytes.Trim(rest, " ,]")) > 0 {
		return false
	}
	l.Text = bytes.TrimSuffix(text, []byte("\n"))
	return true
}

// bulleted is one mark before every line, as in a patch that adds a log, or in a list.
var bulleted = kind{name: "lines with a mark in front", detect: func(head [][]byte, _ export.Fields) func(*Stack) layer {
	for _, mark := range []string{"+", "- ", "* ", "# ", "// "} {
		cut := func(l *Line) (ok bool) {
			l.Text, ok = bytes.CutPrefix(l.Text, []byte(mark))
			return ok
		}
		isMarked := func(line []byte) bool { return shape.Like(line, mark) && shape.BeginsLine(line[len(mark):]) }
		if slices.ContainsFunc(head, isMarked) && mostHave(head, 2, cut) {
			return func(*Stack) layer { return cut }
		}
	}
	return nil
}}

func isQuote(c byte) bool { return c == '"' || c == '\'' }

// cutString reads the string that a text begins with. A quotation mark in it follows a backslash, or is doubled.
func cutString(text []byte) (inner, rest []byte, ok bool) {
	if len(text) == 0 || !isQuote(text[0]) {
		return nil, text, false
	}
	quote, escaped, doubled := text[:1], false, false
	for i := 1; i < len(text); i++ {
		switch {
		case text[i] == '\\' && i+1 < len(text):
			escaped = escaped || text[i+1] == quote[0] || text[i+1] != '"'
			i++
		case text[i] != quote[0]:
		case bytes.HasPrefix(text[i+1:], quote):
			doubled = true
			i++
		case doubled:
			return bytes.ReplaceAll(text[1:i], bytes.Repeat(quote, 2), quote), text[i+1:], true
		case escaped:
			return export.Unescaped(text[1:i]), text[i+1:], true
		default:
			return text[1:i], text[i+1:], true
		}
	}
	return nil, text, false
}
