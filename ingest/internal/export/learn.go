package export

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/ingest/internal/shape"
)

// No table of names knows every export, so the first records are asked too. The line is in the field that the [Judge]
// understands best, or else in the one that most often holds a line with its own time. If the known names do not say where it comes from, every other field that may name a
// server does:
//
//	{"_msg":"2026-03-01T10:00:00Z [INFO] started", "box":"n1", "sev":"info", "id":"8f2c…"}      line _msg, label box

// learned is what the first records have shown.
type learned struct {
	line    string          // the path of the field with the line, if the table of names would take another; otherwise empty
	labels  map[string]bool // the paths of the fields that may name its origin
	isTrace bool            // they have no text at all, so they wrap nothing
}

// NewParser returns a parser for a text that begins with some lines.
func NewParser(head [][]byte, f Fields) *Parser {
	c := censusOf(head, f)
	p := &Parser{Fields: f, learned: learned{isTrace: c.isTrace}}
	if f.Line == "" {
		p.learned.line = c.lineField()
	}
	if f.Line == "" && f.Judge != nil {
		p.learned.line = cmp.Or(c.understoodField(head, f.Judge), p.learned.line)
	}
	if f.Host == "" && (c.lines > 0 || p.learned.line != "") {
		p.learned.labels = c.labelFields(p.learned.line)
	}
	return p
}

// Fresh returns a parser for another reading of the same text.
func (p *Parser) Fresh() *Parser { return &Parser{Fields: p.Fields, learned: p.learned} }

// census counts what the fields of some records hold.
type census struct {
	records int
	lines   int  // values that look like lines
	texts   int  // values that may be lines or messages
	isTrace bool // the first records have none
	fields  map[string]*column
	paths   []string // in the order of their first values
	origins map[string]bool
}

type column struct {
	meaning
	present int
	lines   int // values that look like lines
	names   int // values that may name a server, and that the line does not repeat
	values  map[string]bool
	texts   [][]byte // the values of several words, as JSON without its quotation marks
}

func censusOf(head [][]byte, f Fields) *census {
	c := &census{fields: map[string]*column{}, origins: map[string]bool{}}
	var line []byte
	type name struct {
		of    *column
		value []byte
	}
	var names []name
	p := &Parser{Fields: f}
	p.each = func(m meaning, value []byte) {
		col := c.fields[string(p.path)]
		if col == nil {
			col = &column{meaning: m, values: map[string]bool{}}
			c.fields[string(p.path)], c.paths = col, append(c.paths, string(p.path))
		}
		col.present++
		if value[0] == '"' && bytes.IndexByte(value, ' ') >= 0 {
			col.texts, c.texts = append(col.texts, inside(value)), c.texts+1
		} else if m.role == lineField || m.role == ownField || shape.Like(value, `"{`) {
			c.texts++
		}
		switch text := inside(value); {
		case value[0] != '"':
		case likeLine(text):
			col.lines, c.lines, line = col.lines+1, c.lines+1, text
		case mayNameServer(text):
			col.values[string(text)], names = true, append(names, name{col, text})
		}
	}
	for _, text := range head[:min(len(head), Seen)] {
		line, names = nil, names[:0]
		if !p.Parse(text) {
			continue
		}
		c.records++
		c.origins[string(bytes.Join([][]byte{p.Record.Host, p.Pod, p.Container, p.Path}, nil))] = true
		for _, n := range names {
			if line == nil || !bytes.Contains(line, n.value) {
				n.of.names++
			}
		}
		const enough = 16
		if c.records == 2*enough && c.texts == 0 && f.Line == "" {
			c.isTrace = true
			break
		}
		if c.records == enough && c.lines == 0 && p.values[ownField] != nil && len(c.origins) == 1 && c.origins[""] && c.fields["level"] != nil {
			break // a program's own JSON
		}
	}
	return c
}

// notNames are values that tell apart the lines of one server.
var notNames = strings.Fields("stdout stderr trace debug info information informational notice warn warning err error fatal panic critical default unknown true false")

// mayNameServer reports whether a value is one word, and no level, number or time.
func mayNameServer(text []byte) bool {
	const longest = 128
	isNumber := len(bytes.Trim(text, "0123456789:.-+TZ")) == 0 && bytes.Count(text, []byte(".")) != 3
	if isNumber || len(text) > longest || bytes.IndexByte(text, ' ') >= 0 {
		return false
	}
	return !slices.ContainsFunc(notNames, func(word string) bool { return bytes.EqualFold(text, []byte(word)) })
}

// lineField returns the field that holds a line in one record of ten at least, and in far more than any field whose name
// says so. It returns "" if there is none.
func (c *census) lineField() (path string) {
	most, named := 0, 0
	for _, p := range c.paths {
		switch col := c.fields[p]; {
		case col.role == lineField:
			named = max(named, col.lines)
		case col.lines > most:
			path, most = p, col.lines
		}
	}
	isOwn := path != "" && c.fields[path].role == ownField // a program's own message may quote a line now and then
	if most <= 2*named || 10*most < c.records || isOwn && 2*most < c.records && !strings.HasPrefix(path, "_") {
		return ""
	}
	return path
}

// understoodField returns the field whose texts mean the most to a judge. It returns "" if there is no choice, if none means
// anything, or if the records are a program's own lines: they then mean as much as they are.
func (c *census) understoodField(records [][]byte, judge Judge) (path string) {
	candidates := slices.DeleteFunc(slices.Clone(c.paths), func(p string) bool { return 10*len(c.fields[p].texts) < c.records })
	isOwn := func(p string) bool { return c.fields[p].role == ownField }
	if len(candidates) == 0 || slices.ContainsFunc(c.paths, isOwn) && c.lines == 0 {
		return ""
	}
	if only := c.fields[candidates[0]]; len(candidates) == 1 && only.lines > 0 {
		return ""
	}
	// Of two fields that mean as much, the one with whole lines has their times too.
	slices.SortStableFunc(candidates, func(a, b string) int { return c.fields[b].lines - c.fields[a].lines })
	most := 0
	for _, p := range candidates {
		var lines [][]byte
		for _, text := range c.fields[p].texts {
			lines = slices.AppendSeq(lines, bytes.SplitSeq(bytes.TrimRight(Unescaped(text), "\r\n"), []byte("\n")))
		}
		if n := judge.Understood(lines); n > most {
			path, most = p, n
		}
	}
	if path == "" || c.fields[path].lines > 0 {
		return path
	}
	asTheyAre := judge.Understood(records[:min(len(records), Seen)])
	if loggersName := c.fields[path].meaning == meanings["message"]; asTheyAre > most || asTheyAre == most && loggersName {
		return ""
	}
	return path
}

// labelFields returns the fields that may name the origin: nearly every record has one of a few names in them. Where the
// known names give one origin, only those count that tell some records apart.
func (c *census) labelFields(line string) map[string]bool {
	const fewServers = 9
	if len(c.origins) > 1 {
		return nil
	}
	labels := map[string]bool{}
	for path, col := range c.fields {
		unknown := col.role == nothing && col.rank == 0 || col.role == pathField && c.origins[""]
		few := len(col.values) <= max(fewServers, c.records/4) && 2*len(col.values) <= c.records
		everywhere := 10*col.present >= 9*c.records && 2*col.names >= col.present
		if unknown && path != line && few && everywhere && (c.origins[""] || len(col.values) > 1) && !shape.Like([]byte(path), "__") {
			labels[path] = true
		}
	}
	return labels
}
