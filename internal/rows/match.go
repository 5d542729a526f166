package rows

import (
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters/jsonline"
	"github.com/tracecheck/tracecheck/internal/envelope"
)

// paths numbers the keys that some templates look at, such as event.term, so that an object is walked only once for all of them.
type paths struct {
	ids   map[string]int
	outer map[string]bool // the paths that lead to one of those
}

func (p *paths) add(path string) int {
	if p.ids == nil {
		p.ids, p.outer = make(map[string]int), make(map[string]bool)
	}
	if _, known := p.ids[path]; !known {
		p.ids[path] = len(p.ids)
	}
	for i := range path {
		if path[i] == '.' {
			p.outer[path[:i]] = true
		}
	}
	return p.ids[path]
}

// line is a line of the log, or an entry within one, as the templates see it. Its memory serves one line after the other.
type line struct {
	text   value   // for a template of text: the line without its outer blanks, or the message of its JSON
	values []value // of the keys that some template looks at. A key that occurs twice has two
	isCut  bool    // it begins as a JSON object, and is none

	path  []byte
	found []capture
}

// value is a text that a pattern may fit.
type value struct {
	id     int // of its key
	text   string
	isJSON bool // it is no string
	at     int  // where the line has the text; negative if it is written with escapes there
}

func valueOf(v gjson.Result) value {
	switch {
	case v.Type != gjson.String:
		return value{text: v.Raw, isJSON: true, at: v.Index}
	case len(v.Raw) == len(v.Str)+len(`""`):
		return value{text: v.Str, at: v.Index + 1}
	}
	return value{text: v.Str, at: -1}
}

// read takes a line apart. Text before a JSON object is skipped, since tools put theirs in front.
func (l *line) read(text string, p *paths) {
	l.text = value{text: strings.TrimSpace(text), at: len(text) - len(strings.TrimLeft(text, " \t"))}
	l.values, l.isCut = l.values[:0], false
	start := strings.Index(text, `{"`)
	if strings.HasPrefix(l.text.text, "{") {
		start = strings.IndexByte(text, '{')
	}
	if start < 0 {
		return
	}
	if !jsonline.IsValid(jsonline.Bytes(text[start:])) {
		l.isCut = strings.HasPrefix(l.text.text, `{"`)
		return
	}
	object := gjson.Result{Type: gjson.JSON, Raw: text[start:], Index: start}
	l.collect(object, p)
	if start > l.text.at {
		return
	}
	if message := envelope.Message(object); message.Exists() {
		l.text = valueOf(message)
	}
}

// collect adds the wanted values of an object or a list. The items of a list have their numbers for keys.
func (l *line) collect(outer gjson.Result, p *paths) {
	prefix := len(l.path)
	for key, v := range outer.ForEach {
		if l.path = append(l.path[:prefix], key.Str...); outer.IsArray() {
			l.path = strconv.AppendInt(l.path, int64(key.Num), 10)
		}
		if id, wanted := p.ids[string(l.path)]; wanted {
			l.values = append(l.values, valueOf(v))
			l.values[len(l.values)-1].id = id
		}
		if v.Type == gjson.JSON && p.outer[string(l.path)] {
			l.path = append(l.path, '.')
			l.collect(v, p)
		}
	}
	l.path = l.path[:prefix]
}

// fits reports whether a template fits the line. If so, l.found has what is in its holes.
func (l *line) fits(t *template) bool {
	l.found = l.found[:0]
	if t.text != nil {
		return l.fitsValue(t.text, l.text)
	}
	for _, f := range t.fields {
		fits := func(v value) bool { return v.id == f.id && l.fitsKey(f.value, v) }
		if !slices.ContainsFunc(l.values, fits) {
			return false
		}
	}
	return true
}

// fitsKey is [line.fitsValue] for the value of a key. A hole that is the whole value takes any JSON.
func (l *line) fitsKey(p pattern, v value) bool {
	hole := p.onlyHole()
	if hole == nil {
		return l.fitsValue(p, v)
	}
	l.found = append(l.found, capture{part: hole, text: v.text, isJSON: v.isJSON, at: v.at})
	return true
}

func (l *line) fitsValue(p pattern, v value) bool {
	before := len(l.found)
	if !p.fit(v.text, &l.found) {
		l.found = l.found[:before]
		return false
	}
	for i := before; i < len(l.found); i++ {
		if l.found[i].at += v.at; v.at < 0 {
			l.found[i].at = -1
		}
	}
	return true
}

// match returns the first row that fits a line, or nil. It appends the values for its holes to found: first the row's own, then
// those of with, and last those of every.
func (t *Table) match(l *line, found *[]capture) *row {
	at := slices.IndexFunc(t.rows, func(r *row) bool { return l.fits(&r.template) })
	if at < 0 {
		return nil
	}
	r := t.rows[at]
	*found = append(append(*found, l.found...), r.with...)
	for i := range t.every {
		if l.fits(&t.every[i]) {
			*found = append(*found, l.found...)
		}
	}
	return r
}

// Keywords returns a text for each row, without which no line fits it. It is as long as it can be, since most lines of an
// application are only searched for these.
func (t *Table) Keywords() (texts []string) {
	for _, r := range t.rows {
		texts = append(texts, r.keyword())
	}
	return texts
}

func (t *template) keyword() string {
	const telling = 4 // bytes
	var texts, keys []string
	for _, p := range t.patterns() {
		for part := range p.all {
			texts = append(texts, strings.FieldsFunc(part.literal, mayBeEscaped)...)
		}
	}
	for _, f := range t.fields {
		keys = append(keys, strings.FieldsFunc(f.path, func(r rune) bool { return r == '.' || r <= '9' || mayBeEscaped(r) })...)
	}
	if text := longest(texts); len(text) >= telling {
		return text
	}
	return longest(append(texts, keys...))
}

// mayBeEscaped reports whether JSON writes a character in a way that the search for keywords does not know.
func mayBeEscaped(r rune) bool { return r < ' ' }

func longest(texts []string) string {
	return slices.MaxFunc(append(texts, ""), func(a, b string) int { return len(a) - len(b) })
}
