package export

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/tracecheck/tracecheck/ingest/internal/shape"
)

// No table of names knows every export, so the first records are asked too. The line is in the field that the [Recogniser]
// understands best, or else in the one that most often holds a line with its own time. If the known names do not say where it comes from, every other field that may name a
// server does:
//
//	{"_msg":"2026-03-01T10:00:00Z [INFO] started", "box":"n1", "sev":"info", "id":"8f2c…"}      line _msg, label box

// learned is what the first records have shown.
type learned struct {
	line    string          // the path of the field with the line, if the table of names would take another; otherwise empty
	labels  map[string]bool // the paths of the fields that may name its origin
	isTrace bool            // they wrap nothing: they have no text at all, or are a program's own log

	hasEvents bool // they mean more with their attributes than their messages do alone; see [otlpEvent]
}

// NewParser returns a parser for a text that begins with some lines.
func NewParser(head [][]byte, f Fields) *Parser {
	c := censusOf(head, f)
	p := &Parser{Fields: f, learned: learned{isTrace: c.isTrace}}
	if f.Line == "" {
		p.learned.line = c.lineField()
	}
	if f.Line == "" && f.Recogniser != nil {
		p.learned.line = cmp.Or(c.understoodField(head, f.Recogniser), p.learned.line)
		p.undecided = c.isAmbiguous() && c.understood == 0
		if events := otlpEvents(head); events != nil && f.Recogniser.Understood(events) > c.understood {
			return &Parser{Fields: f, learned: learned{hasEvents: true}}
		}
		readsBestWhole := func() bool {
			return c.understood == 0 || f.Recogniser.Understood(head[:min(len(head), Seen)]) >= c.understood
		}
		if f.Host == "" && c.isOfLogger() && readsBestWhole() {
			return &Parser{Fields: f, learned: learned{isTrace: true}}
		}
	}
	if f.Host == "" && (c.lines > 0 || p.learned.line != "") {
		p.learned.labels = c.labelFields(p.learned.line)
	}
	return p
}

// Undecided reports whether more records should be seen, if more may come: their shape does not show where the line is, and
// the recogniser has understood none so far.
func Undecided(head [][]byte, f Fields) bool {
	if len(head) == 0 || len(head) >= Seen || !shape.Object(head[0]) {
		return false
	}
	return NewParser(head, f).undecided && f.Recogniser.Understood(head) == 0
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
	timed   int // records with a time in a field

	understood int // how much the recogniser has made of the best field
}

type column struct {
	meaning
	present int
	lines   int // values that look like lines
	names   int // values that may name a server, and that the line does not repeat
	values  map[string]bool
	texts   []text // the values of several words
}

// text is a value that may be a line, and the time of its record.
type text struct {
	value []byte // as JSON without its quotation marks
	time  []byte // may be nil
}

// asLines returns the texts of a column as an adapter would get them: a bare message has the time of its record in front.
func (col *column) asLines() (lines [][]byte) {
	for _, t := range col.texts {
		value := bytes.TrimRight(Unescaped(t.value), "\r\n")
		if t.time != nil && !shape.Like(value, "{") && !shape.HasClock(value) {
			value = slices.Concat(t.time, []byte(" "), value)
		}
		lines = slices.AppendSeq(lines, bytes.SplitSeq(value, []byte("\n")))
	}
	return lines
}

func censusOf(head [][]byte, f Fields) *census {
	c := &census{fields: map[string]*column{}, origins: map[string]bool{}}
	var line []byte
	type name struct {
		of    *column
		value []byte
	}
	var names []name
	var withText []*column // in the current record
	p := &Parser{Fields: f}
	p.each = func(m meaning, value []byte) {
		col := c.fields[string(p.path)]
		if col == nil {
			col = &column{meaning: m, values: map[string]bool{}}
			c.fields[string(p.path)], c.paths = col, append(c.paths, string(p.path))
		}
		col.present++
		if value[0] == '"' && bytes.IndexByte(value, ' ') >= 0 {
			col.texts, c.texts = append(col.texts, text{value: inside(value)}), c.texts+1
			withText = append(withText, col)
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
	for _, record := range head[:min(len(head), Seen)] {
		line, names, withText = nil, names[:0], withText[:0]
		if !p.Parse(record) {
			continue
		}
		c.records++
		if p.Time != nil {
			c.timed++
			time := bytes.Clone(p.Time)
			for _, col := range withText {
				col.texts[len(col.texts)-1].time = time
			}
		}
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

// isOfLogger reports whether a program's own logger has written the records. They then have a level, and the name of a logger or a
// thread. They have nothing that a collector adds, although the program may call its server a node.
func (c *census) isOfLogger() bool {
	hasLevel, hasLogger := false, false
	for _, col := range c.fields {
		isOfCollector := col.maker || col.role == channelField || col.role.places() && col.meaning != meanings["node"]
		if isOfCollector {
			return false
		}
		hasLevel, hasLogger = hasLevel || col.role == levelField, hasLogger || col.role == loggerField
	}
	return hasLevel && hasLogger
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

// candidates returns the fields among which a recogniser must choose. There are none if the records are a program's own lines, or if
// only one field has text, and that is whole lines.
func (c *census) candidates() []string {
	paths := slices.DeleteFunc(slices.Clone(c.paths), func(p string) bool { return 10*len(c.fields[p].texts) < c.records })
	isOwn := func(p string) bool { return c.fields[p].role == ownField }
	if slices.ContainsFunc(c.paths, isOwn) && c.lines == 0 || len(paths) == 1 && c.fields[paths[0]].lines > 0 {
		return nil
	}
	return paths
}

// isAmbiguous reports whether the shape of the records leaves open where the line is: several fields may hold it, or none has
// a line and the records say where they come from. A text that never changes, such as the command of a process, is no log.
func (c *census) isAmbiguous() bool {
	var possible, withLines int
	for _, path := range c.candidates() {
		col := c.fields[path]
		changes := slices.ContainsFunc(col.texts, func(t text) bool { return !bytes.Equal(t.value, col.texts[0].value) })
		if col.lines > 0 {
			withLines++
		}
		if col.lines > 0 || changes || c.records == 1 {
			possible++
		}
	}
	return withLines > 0 && possible > 1 || withLines == 0 && possible > 0 && !c.origins[""]
}

// messagesOfSeveral returns the field with the message, if a collector has parsed the lines of a few servers into fields.
// Otherwise it returns "". A program's own log has one host.
//
//	{"host":"n1", "timestamp":"2026-03-01T10:00:00Z", "level":"info", "message":"raft: election won"}
func (c *census) messagesOfSeveral(candidates []string) string {
	several := len(c.origins) > 1 && len(c.origins) <= fewServers && !c.origins[""]
	for path := range c.labelFields("") {
		several = several || c.fields[path].isNumbered()
	}
	i := slices.IndexFunc(candidates, func(p string) bool { return c.fields[p].role == lineField })
	if !several || i < 0 || c.timed < c.records {
		return ""
	}
	return candidates[i]
}

// isNumbered reports whether a column has several names that differ only in their numbers, as those of servers do.
func (col *column) isNumbered() bool {
	stems := map[string]bool{}
	for name := range col.values {
		stems[strings.Join(strings.FieldsFunc(name, unicode.IsDigit), "")] = true
	}
	return len(col.values) > 1 && len(stems) == 1
}

// fewServers is how many origins the first records may have if only their values suggest that they are servers.
const fewServers = 9

// understoodField returns the field whose texts mean the most to a recogniser. It returns "" if there is no choice, if none means
// anything, or if the records are a program's own lines: they then mean as much as they are.
func (c *census) understoodField(records [][]byte, recogniser Recogniser) (path string) {
	candidates := c.candidates()
	if len(candidates) == 0 {
		return ""
	}
	// Of two fields that mean as much, the one with whole lines has their times too.
	slices.SortStableFunc(candidates, func(a, b string) int { return c.fields[b].lines - c.fields[a].lines })
	most := 0
	for _, p := range candidates {
		if n := recogniser.Understood(c.fields[p].asLines()); n > most {
			path, most = p, n
		}
	}
	c.understood = most
	messages := c.messagesOfSeveral(candidates)
	if path == "" && messages != "" && !recogniser.Chosen() {
		path = messages
	}
	if path == "" || c.fields[path].lines > 0 {
		return path
	}
	asTheyAre := recogniser.Understood(records[:min(len(records), Seen)])
	if path == messages && asTheyAre <= 2*most { // as they are, the servers would be read as one
		return path
	}
	if loggersName := c.fields[path].meaning == meanings["message"]; asTheyAre > most || asTheyAre == most && loggersName {
		return ""
	}
	return path
}

// labelFields returns the fields that may name the origin: nearly every record has one of a few names in them. Where the
// known names give one origin, only those count that tell some records apart.
func (c *census) labelFields(line string) map[string]bool {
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
