package wrap

import (
	"bytes"
	"encoding/json"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/tracecheck/tracecheck/ingest/internal/export"
	"github.com/tracecheck/tracecheck/ingest/internal/lines"
	"github.com/tracecheck/tracecheck/ingest/internal/shape"
)

// Quoted reports whether a log has the quotation marks of a mail or a ticket before its lines.
func Quoted(head [][]byte) bool {
	for _, line := range head {
		if shape.Like(line, ">") && (shape.LogLine(Unquote(line)) || shape.Like(bytes.TrimLeft(Unquote(line), " ["), `"`)) {
			return true
		}
	}
	return false
}

// Unquote returns a line without the quotation marks of a mail.
func Unquote(line []byte) []byte {
	for shape.Like(line, ">") {
		line = bytes.TrimPrefix(line[1:], []byte(" "))
	}
	return line
}

// Folding is how a console or a mail program has broken long lines.
type Folding struct {
	width  int
	words  bool // it breaks between words. Otherwise it fills each row
	blanks bool // between words: it keeps the blank at the end of a row

	begins []start // how the first row of a line begins

	start func(row []byte) int // see [export.Fields.Starts]; nil for a log
}

// start is the shape of the first bytes of a row.
type start [8]byte

func startOf(row []byte) (s start) {
	for i, c := range row[:min(len(row), len(s))] {
		switch {
		case shape.Digit(c):
			c = '0'
		case c-'A' < 26:
			c = 'A'
		}
		s[i] = c
	}
	return s
}

// FoldingOf returns how lines were broken, or nil if they are whole.
func FoldingOf(head [][]byte, fields export.Fields) *Folding {
	const narrowest, widest, fewest = 40, 512, 3
	f := &Folding{start: fields.Starts()}
	for _, row := range head {
		if f.width = max(f.width, utf8.RuneCount(row)); f.width > widest {
			return nil
		}
	}
	if f.begins = f.beginnings(head); f.width < narrowest || f.begins == nil {
		return nil
	}
	var continued, full, crowded, blanks, short int
	inLog := false // the rows of a banner continue nothing
	for i, row := range head[1:] {
		before := head[i]
		inLog = f.first(before) || inLog && len(before) > 0 && !shape.Like(before, "==>")
		if !inLog || isOfTable(before) || !f.continues(row) || shape.ClockFirst(row) { // lines may begin in several ways
			continue
		}
		continued++
		if utf8.RuneCount(before) == f.width {
			full++
		}
		if f.crowded(before, row) {
			crowded++
		}
		if utf8.RuneCount(row) < f.width {
			short++
		}
		if before[len(before)-1] == ' ' {
			blanks++
		}
	}
	isPadded := short == 0 // as the rows of a table are; the rest of a line would hardly fill its row each time
	if crowded < fewest || crowded < continued*3/4 || isPadded {
		return nil
	}
	f.words = full < crowded*3/4
	f.blanks = blanks > 0
	return f
}

// beginnings returns the ways in which lines begin, or nil if there is no log line. The parts of a program may each
// have their own: a row begins a line if many like it follow a row that had room for them.
func (f *Folding) beginnings(head [][]byte) []start {
	const oneIn = 10
	var usual start
	var others []start
	ofLogLines, afterRoom := map[start]int{}, map[start]int{}
	for i, row := range head {
		s := startOf(row)
		if shape.LogLine(row) && !hasHeader(row) || f.beginsRecord(row) { // the lines below our header need not begin like it
			if ofLogLines[s]++; ofLogLines[s] > ofLogLines[usual] {
				usual = s
			}
		}
		if i > 0 && len(row) > 0 && !f.crowded(head[i-1], row) {
			if afterRoom[s]++; afterRoom[s] == Seen/oneIn {
				others = append(others, s)
			}
		}
	}
	if len(ofLogLines) == 0 {
		return nil
	}
	return append([]start{usual}, others...)
}

// first reports whether a row begins like a line.
func (f *Folding) first(row []byte) bool {
	return slices.Contains(f.begins, startOf(row)) || f.beginsRecord(row)
}

func (f *Folding) beginsRecord(row []byte) bool { return f.start != nil && f.start(row) >= 0 }

// continues reports whether a row may be the rest of a line. A stack trace is indented with tabs, and the notices of
// some programs have no time.
func (f *Folding) continues(row []byte) bool {
	if len(row) == 0 || row[0] == '\t' || isOfTable(row) || f.first(row) || shape.Like(row, "==> ") || shape.Like(row, "panic: ") {
		return false
	}
	row = bytes.TrimPrefix(row, []byte("    "))   // as Consul and Nomad indent their lines
	return !shape.Object(row) || !json.Valid(row) // a line of JSON may begin with any key
}

// isOfTable reports whether a row is a whole row or rule of a table, which can be read as it stands.
func isOfTable(row []byte) bool {
	row = bytes.TrimSpace(row)
	first, _ := utf8.DecodeRune(row)
	last, _ := utf8.DecodeLastRune(row)
	return len(row) > 2 && strings.ContainsRune("|+│┌├└", first) && strings.ContainsRune("|+│┐┤┘", last)
}

// crowded reports whether the first word of a row had no room in the row before it.
func (f *Folding) crowded(before, row []byte) bool {
	word, _, _ := bytes.Cut(row, []byte(" "))
	return utf8.RuneCount(before)+1+utf8.RuneCount(word) >= f.width
}

// glue returns what stood between two rows, and whether they are one line.
func (f *Folding) glue(before, row []byte) (blank, ok bool) {
	if !f.continues(row) || len(before) == 0 {
		return false, false
	}
	width := utf8.RuneCount(before)
	if !f.words { // a console drops the blanks at the end of a row
		const mostBlanks = 2
		return width < f.width, width >= f.width-mostBlanks
	}
	if shape.BeginsLine(row) && !shape.Object(row) {
		return false, false
	}
	word, _, _ := bytes.Cut(row, []byte(" "))
	lastWord := before[bytes.LastIndexByte(before, ' ')+1:]
	withinWord := width == f.width && len(lastWord)+len(word) > f.width
	return !f.blanks && !withinWord, f.crowded(before, row)
}

// Unfold returns the whole lines, each with the number of its first row.
func (f *Folding) Unfold(r io.Reader) lines.Marked {
	in := lines.NewScanner(r)
	var line, row []byte // row is read ahead
	var err error
	started := false
	return &lines.Reader{Ready: in.Ready, Next: func() ([]byte, lines.Mark, error) {
		if !started {
			started = true
			row, err = in.Line()
		}
		if err != nil {
			return nil, lines.Mark{}, err
		}
		mark := lines.Mark{Number: in.Number}
		line = append(line[:0], row...)
		for last := 0; ; {
			if row, err = in.Line(); err != nil {
				return line, mark, nil
			}
			blank, ok := f.glue(line[last:], row)
			if !ok || len(line) > lines.Max {
				return line, mark, nil
			}
			if blank {
				line = append(line, ' ')
			}
			last = len(line)
			line = append(line, row...)
		}
	}}
}

// whyPaged is why a line that a pager has cut is not read. Its last word may be half an id or half a number.
const whyPaged = "a pager has cut off the end of the line; save the log with --no-pager, or redirect it to a file"

// paged is what was copied from the screen of less or journalctl. They put a mark in place of what does not fit.
var paged = kind{name: "a copy of a pager's screen", detect: func(head [][]byte, _ export.Fields) func(*Stack) layer {
	const narrowest, widest, fewest = 60, 512, 3
	width := 0
	for _, row := range head {
		width = max(width, utf8.RuneCount(row))
		if width > widest {
			return nil
		}
	}
	full := func(row []byte) bool { return utf8.RuneCount(row) == width }
	ends := map[string]bool{}
	for _, row := range head {
		if width >= narrowest && endsWithMark(row) && full(row) {
			ends[string(row[len(row)-8:])] = true
		}
	}
	if len(ends) < fewest {
		return nil
	}
	return func(*Stack) layer {
		return func(l *Line) bool {
			l.Broken = full(l.Text) && (bytes.HasSuffix(l.Text, []byte(">")) || endsWithMark(l.Text))
			if l.Broken {
				l.Text, l.Aside = nil, whyPaged
			}
			return l.Broken
		}
	}
}}

// endsWithMark reports whether a row ends with an ellipsis, or with a > that closes nothing.
func endsWithMark(row []byte) bool {
	text, marked := bytes.CutSuffix(row, []byte(">"))
	closes := marked && bytes.LastIndexByte(text, '<') > bytes.LastIndexByte(text, '>')
	return marked && !closes || bytes.HasSuffix(row, []byte("…"))
}
