package export

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/tracecheck/tracecheck/ingest/internal/lines"
	"github.com/tracecheck/tracecheck/ingest/internal/shape"
)

// table reads CSV. Unlike encoding/csv, it bounds the memory for a field whose quotation mark is never closed.
type table struct {
	in        *lines.Scanner
	separator byte
	keys      [][]byte // the names of the columns, as JSON
	named     bool     // one of them is a known name for the line, so they are no title
	spaced    bool     // a blank follows each separator
	cells     [][]byte
	text      []byte // holds the cells
	record    []byte

	logs    []int  // the columns that hold a log each, if there are several; see [table.findLogs]
	pending []int  // those of them that are yet to be delivered of the row
	number  uint64 // of its first line
}

// tableOf recognises CSV with a row of names, and a column with log lines.
func tableOf(head []byte, f Fields) *Document {
	for _, separator := range separators(head) {
		var logs []int
		if f.Line == "" && f.Host == "" {
			logs = (&table{in: lines.NewScanner(bytes.NewReader(head)), separator: separator}).findLogs()
		}
		start := func(r io.Reader) *table { return &table{in: lines.NewScanner(r), separator: separator, logs: logs} }
		var records [][]byte
		t := start(bytes.NewReader(head))
		for len(records) < Seen {
			record, _, err := t.next()
			if err != nil {
				break
			}
			records = append(records, bytes.Clone(record))
		}
		mayHaveNames := f.Starts() == nil && !slices.ContainsFunc(t.keys, isSentence) // other text may have a tab behind its prefix
		if (t.named || mayHaveNames) && Fits(records, f) {
			return &Document{"a CSV export", func(r io.Reader) lines.Marked {
				t := start(r)
				return &lines.Reader{Next: t.next, Ready: t.in.Ready}
			}}
		}
	}
	return nil
}

// isSentence reports whether a cell has too many words to name a column. Its row is then a message with commas.
func isSentence(cell []byte) bool {
	const mostWords = 8
	return len(bytes.Fields(cell)) > mostWords
}

// Table reports whether a text is CSV with a row of names, whatever its columns hold.
func Table(head []byte) bool {
	for _, separator := range separators(head) {
		t := &table{in: lines.NewScanner(bytes.NewReader(head)), separator: separator}
		record, _, err := t.next()
		if err == nil && len(t.keys) > 2 && bytes.HasSuffix(record, []byte("}")) {
			return true
		}
	}
	return false
}

// separators returns the separators by which the first line of a text may be the names of columns.
func separators(head []byte) (found []byte) {
	first, rest, _ := bytes.Cut(skipPreamble(head), []byte("\n"))
	if len(first) == 0 || first[0] == '{' || first[0] == '[' || shape.HasClock(first) {
		return nil
	}
	if bytes.Contains(first, []byte(`{"`)) && bytes.HasPrefix(rest, []byte("{")) { // JSON lines, behind the words of a test runner
		return nil
	}
	for _, separator := range []byte(",;\t") {
		if bytes.IndexByte(bytes.TrimRight(first, " \r,"), separator) > 0 && !recurs(first, rest, separator) {
			found = append(found, separator)
		}
	}
	if found == nil && known(string(inside(bytes.TrimSpace(first)))).role == lineField {
		return []byte(",")
	}
	return found
}

// recurs reports whether a row has a name, such as n1, that one of the next rows has in the same column. It is then no row of
// names.
func recurs(row, rest []byte, separator byte) bool {
	const next = 16
	cells := bytes.Split(row, []byte{separator})
	for _, later := range lines.Split(rest, next, false) {
		if bytes.Equal(later, row) { // another page begins
			break
		}
		for i, cell := range bytes.SplitN(later, []byte{separator}, len(cells)) {
			if slices.ContainsFunc(cell, shape.Digit) && bytes.Equal(cell, cells[i]) {
				return true
			}
		}
	}
	return false
}

// skipPreamble skips the line that Excel or PowerShell want above the names.
func skipPreamble(text []byte) []byte {
	if shape.Like(text, "sep=") || shape.Like(text, "#TYPE ") {
		_, text, _ = bytes.Cut(text, []byte("\n"))
	}
	return text
}

// next returns the next row as a JSON object.
func (t *table) next() ([]byte, lines.Mark, error) {
	for {
		if len(t.pending) > 0 {
			return t.nextLog(), lines.Mark{Number: t.number}, nil
		}
		number, err := t.row()
		if err != nil {
			return nil, lines.Mark{}, err
		}
		const mostTitles = 5 // rows that a spreadsheet may have above the names
		if t.keys == nil || !t.named && number <= mostTitles && t.namesLine() {
			t.takeNames()
			continue
		}
		switch {
		case t.repeatsNames():
		case t.logs != nil && len(t.cells) <= len(t.keys):
			isEmpty := func(column int) bool { return column >= len(t.cells) || len(t.cells[column]) == 0 }
			t.pending, t.number = slices.DeleteFunc(slices.Clone(t.logs), isEmpty), number
		default:
			return t.object(), lines.Mark{Number: number}, nil
		}
	}
}

// findLogs returns the columns of a spreadsheet in which somebody has put logs side by side, each under the name of its
// server. It returns nil unless several columns mostly hold lines, and no name of a column says what it holds.
func (t *table) findLogs() (columns []int) {
	var filled, logged [256]int
	for range Seen {
		if _, _, err := t.next(); err != nil || t.named {
			break
		}
		for i, cell := range t.cells[:min(len(t.cells), len(t.keys), len(filled))] {
			if len(cell) > 0 {
				filled[i]++
			}
			if likeLine(appendQuoted(nil, cell)[1:]) && !slices.ContainsFunc(t.cells[:i], func(other []byte) bool { return bytes.Equal(other, cell) }) {
				logged[i]++
			}
		}
	}
	for i := range filled {
		if logged[i] > 0 && 4*logged[i] >= filled[i] {
			columns = append(columns, i)
		}
	}
	if len(columns) < 2 {
		return nil
	}
	return columns
}

// nextLog returns the next cell of a row with several logs as a record.
func (t *table) nextLog() []byte {
	column := t.pending[0]
	t.pending = t.pending[1:]
	r := append(append(t.record[:0], `{"host":`...), bytes.ReplaceAll(t.keys[column], []byte(" "), []byte("_"))...)
	t.record = append(appendQuoted(append(r, `,"line":`...), t.cells[column]), '}')
	return t.record
}

// namesLine reports whether a cell of the row is a known name for the column of the lines.
func (t *table) namesLine() bool {
	const longest = 32
	return slices.ContainsFunc(t.cells, func(cell []byte) bool { return len(cell) <= longest && known(string(cell)).role == lineField })
}

// takeNames makes the row that of the names.
func (t *table) takeNames() {
	t.keys, t.named = nil, t.namesLine()
	t.spaced = len(t.cells) > 1 && shape.Like(t.cells[1], " ")
	for _, name := range t.cells {
		t.keys = append(t.keys, appendQuoted(nil, bytes.TrimSpace(name)))
	}
}

// repeatsNames reports whether the row is the first of another page.
func (t *table) repeatsNames() bool {
	return slices.EqualFunc(t.keys, t.cells, func(key, cell []byte) bool { return bytes.Equal(inside(key), cell) })
}

// object returns the row as JSON. That of a row with too few or too many cells is not closed, and so counts as damaged.
func (t *table) object() []byte {
	r := append(t.record[:0], '{')
	for i, cell := range t.cells[:min(len(t.cells), len(t.keys))] {
		if len(cell) > 0 && string(cell) != "-" { // Kibana writes a dash for no value
			r = append(appendQuoted(append(append(r, t.keys[i]...), ':'), cell), ',')
		}
	}
	r = bytes.TrimSuffix(r, []byte(","))
	if len(t.cells) == len(t.keys) {
		r = append(r, '}')
	}
	t.record = r
	return r
}

// row reads the cells of the next row, and returns the number of its first line.
func (t *table) row() (number uint64, err error) {
	var line []byte
	for len(line) == 0 || len(skipPreamble(line)) == 0 {
		if line, err = t.in.Line(); err != nil {
			return 0, err
		}
	}
	number = t.in.Number
	t.text, t.cells = t.text[:0], t.cells[:0]
	for more := true; more; {
		from := len(t.text)
		if t.spaced && len(t.cells) > 0 {
			line = bytes.TrimPrefix(line, []byte(" "))
		}
		if shape.Like(line, `"`) {
			if line, err = t.quoted(line[1:]); err != nil {
				return 0, fmt.Errorf("the row in line %d: %w", number, err)
			}
		}
		var cell []byte
		if t.separator == '\t' && len(t.cells) == len(t.keys)-1 { // a line may have tabs of its own
			cell, more = line, false
		} else {
			cell, line, more = bytes.Cut(line, []byte{t.separator})
		}
		t.text = append(t.text, cell...)
		t.cells = append(t.cells, t.text[from:])
	}
	return number, nil
}

var errOpenQuote = errors.New("a quotation mark is never closed, so the file is cut off")

// quoted reads the rest of a cell in quotation marks, which may take several lines. It returns what follows it.
func (t *table) quoted(line []byte) ([]byte, error) {
	for len(t.text) <= lines.Max {
		text, rest, found := bytes.Cut(line, []byte(`"`))
		t.text = append(t.text, text...)
		switch {
		case shape.Like(rest, `"`):
			t.text, line = append(t.text, '"'), rest[1:]
		case found:
			return rest, nil
		default:
			t.text = append(t.text, '\n')
			var err error
			if line, err = t.in.Line(); err == io.EOF {
				return nil, errOpenQuote
			} else if err != nil {
				return nil, err
			}
		}
	}
	return nil, errOpenQuote
}
