package jepsen

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"
	"strings"
)

// The one library for EDN in Go recurses without a limit, gives no positions, and cannot go on after a broken record. So the
// syntax is read here. JSON differs from EDN only by the colon behind a key, and is read by the same code.

// maxNesting is how deep a value may be nested.
const maxNesting = 512

// The errors of a record.
var (
	ErrCut        = errors.New("the operation is cut off, or is not valid EDN or JSON")
	ErrOpenList   = errors.New("the list of operations does not end, so the file is cut off")
	ErrDeep       = errors.New("the operation is nested more than 512 deep")
	ErrIncomplete = errors.New("an operation needs a process, an f, and the type invoke, ok, fail or info")
)

// parser reads one form, which may span several lines. It does not recurse.
type parser struct {
	open  []collection
	items []Value // of all open collections

	inJSON   bool   // a key had a colon behind it
	text     []byte // of a string that has not ended with its line
	inString bool
	spans    bool // some string has spanned lines
}

// collection is a map, list or set that is still open.
type collection struct {
	kind     Kind
	closer   byte
	start    int // of its items
	discards int // how many of the next forms #_ has removed
}

func (p *parser) reset() { *p = parser{open: p.open[:0], items: p.items[:0]} }

// isOpen reports whether a form has begun and not ended.
func (p *parser) isOpen() bool { return len(p.open) > 0 || p.inString }

// feed reads a line up to the end of the form. If that is not in this line, form is absent. The items of the form last
// until the parser is used again.
func (p *parser) feed(line string) (form Value, rest string, err error) {
	for {
		var v Value
		if !p.inString {
			if line = skipBlanks(line); line == "" || line[0] == ';' {
				return Value{}, "", nil
			}
		}
		if v, line, err = p.token(line); err != nil || p.inString {
			return Value{}, "", err
		}
		switch {
		case v.Kind == Absent:
		case len(p.open) == 0:
			return v, line, nil
		case p.top().discards > 0:
			p.top().discards--
		default:
			p.items = append(p.items, v)
		}
	}
}

func (p *parser) top() *collection { return &p.open[len(p.open)-1] }

func skipBlanks(line string) string {
	for len(line) > 0 && (line[0] <= ' ' && line[0] != 0 || line[0] == ',') {
		line = line[1:]
	}
	return line
}

// token reads the next token, and returns the value that it ends, if any.
func (p *parser) token(line string) (v Value, rest string, err error) {
	if p.inString {
		return p.quoted(line)
	}
	switch line[0] {
	case '"':
		return p.quoted(line[1:])
	case '{':
		return v, line[1:], p.begin(Map, '}')
	case '[':
		return v, line[1:], p.begin(List, ']')
	case '(':
		return v, line[1:], p.begin(List, ')')
	case '}', ']', ')':
		v, err = p.end(line[0])
		return v, line[1:], err
	case 0:
		return v, "", ErrCut
	}
	if strings.HasPrefix(line, "#_") && len(p.open) > 0 {
		return v, line[2:], p.discard()
	}
	switch n := wordLength(line); {
	case line[0] == ':' && p.afterStringKey() && (p.inJSON || n == 1 || !isKeyword(line[:n])):
		p.inJSON = true
		return v, line[1:], nil
	case strings.HasPrefix(line, "#{"):
		return v, line[2:], p.begin(Set, '}')
	case line[0] == '#' && !strings.HasPrefix(line, "##"): // a tag says nothing that a model needs
		return v, line[n:], nil
	default:
		return atom(line[:n], p.inJSON), line[n:], nil
	}
}

// afterStringKey reports whether the last form was a string that is the key of a map.
func (p *parser) afterStringKey() bool {
	if len(p.open) == 0 || p.top().kind != Map {
		return false
	}
	return (len(p.items)-p.top().start)%2 == 1 && p.items[len(p.items)-1].Kind == String
}

// isKeyword tells EDN's {"a" :b} from JSON's {"a":1} and {"a":null}.
func isKeyword(word string) bool { return atom(word[1:], false).Kind == Symbol }

// endsWord are the bytes before which a word ends.
var endsWord = func() (is [256]bool) {
	for _, c := range []byte("\x00 \t\r\n,;{}[]()\"") {
		is[c] = true
	}
	return is
}()

func wordLength(line string) int {
	n := 1
	if line[0] == '\\' { // a character, which may be \( or \"
		n = min(2, len(line))
	}
	for n < len(line) && !endsWord[line[n]] {
		n++
	}
	return n
}

func (p *parser) begin(kind Kind, closer byte) error {
	if len(p.open) == maxNesting {
		return ErrDeep
	}
	p.open = append(p.open, collection{kind: kind, closer: closer, start: len(p.items)})
	return nil
}

// discard removes the next form. One #_ before another is nested in it.
func (p *parser) discard() error {
	if p.top().discards == maxNesting {
		return ErrDeep
	}
	p.top().discards++
	return nil
}

func (p *parser) end(closer byte) (Value, error) {
	if len(p.open) == 0 || p.top().closer != closer {
		return Value{}, ErrCut
	}
	v := Value{Kind: p.top().kind, Items: p.items[p.top().start:]}
	p.items, p.open = p.items[:p.top().start], p.open[:len(p.open)-1]
	if len(p.open) > 0 {
		v.Items = slices.Clone(v.Items)
	}
	if v.Kind == Map && len(v.Items)%2 == 1 {
		return Value{}, ErrCut
	}
	return v, nil
}

// quoted reads a string from behind its first quotation mark, or from the beginning of a further line.
func (p *parser) quoted(line string) (v Value, rest string, err error) {
	for i := 0; i < len(line); i++ {
		switch line[i] {
		case '\\':
			i++
		case '"':
			text := line[:i]
			if p.inString {
				text = string(p.text) + text
			}
			p.inString, p.text = false, nil
			return Value{Kind: String, Text: unescaped(text)}, line[i+1:], nil
		}
	}
	if p.inJSON { // only EDN has strings of several lines
		return v, "", ErrCut
	}
	p.inString, p.spans, p.text = true, true, append(append(p.text, line...), `\n`...)
	return v, "", nil
}

// unescaped returns the text of a string. EDN has the escapes of JSON. A string with others stays as it is written.
func unescaped(text string) string {
	if strings.IndexByte(text, '\\') >= 0 {
		var plain string
		if json.Unmarshal([]byte(`"`+text+`"`), &plain) == nil {
			return plain
		}
	}
	return text
}

// JSON returns a line of a history as JSON, without the space around it. A line that is not EDN stays as it is, and broken
// EDN becomes broken JSON.
func JSON(line []byte) []byte {
	if line = bytes.TrimSpace(line); !isEDN(line) {
		return line
	}
	form, rest, err := new(parser).feed(string(line))
	if err != nil || form.Kind == Absent || skipBlanks(rest) != "" {
		return []byte("{")
	}
	return form.appendJSON(make([]byte, 0, len(line)+len(line)/4))
}

// isEDN reports whether a line is an operation as Jepsen writes it to history.edn: a map, or a record such as
// #jepsen.history.Op{…}.
func isEDN(line []byte) bool {
	before, after, found := bytes.Cut(line, []byte("{"))
	isRecord := bytes.HasPrefix(before, []byte("#")) && bytes.HasSuffix(before, []byte(".Op"))
	return found && (isRecord || len(before) == 0 && bytes.HasPrefix(bytes.TrimLeft(after, " "), []byte(":")))
}
