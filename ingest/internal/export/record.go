// Package export reads what collectors and log viewers write: JSON and CSV with the line of a program in one field,
// and its time and origin in others.
//
// It works in two steps. [Document.Open] turns a document, such as a JSON array or a table, into one JSON object for each
// line. A [Parser] then takes such an object apart, by a table of the names that the makers use.
package export

import (
	"bytes"
	"slices"
	"strconv"
	"time"

	"github.com/tracecheck/tracecheck/ingest/internal/shape"
)

// Record is one entry of an export. Its slices last until the next one is parsed, and each may be nil.
type Record struct {
	Line    []byte // as the program wrote it
	Several bool   // another field has a log too
	Partial bool   // it continues in the next record of the same channel
	Time    []byte
	Channel []byte // stdout or stderr

	Host, Pod, Namespace, Container, Path []byte
	Label                                 []byte // the other fields that may name its origin

	Context []byte // what it shares with the records that the export has put into one stream
}

// Parser takes records apart.
type Parser struct {
	Fields
	Record

	learned   learned
	undecided bool                          // see [Undecided]
	each      func(m meaning, value []byte) // is shown every value that is no object or array; mostly nil
	label     []byte                        // holds Label

	meanings map[string]meaning // by path
	path     []byte
	values   [roles][]byte // the best value of each role, as JSON
	ranks    [roles]int
	maker    bool     // some name is one that only collectors use
	hclog    bool     // the program's own JSON is that of hclog
	payload  []byte   // the object in a field for structured lines
	isEvent  bool     // Line is made from the whole record; see [otlpEvent]
	guess    []byte   // a string that looks like a line, under a name that says nothing
	logs     [][]byte // the strings that hold many lines
	text     []byte   // holds Line
	clock    []byte   // holds Time
}

const (
	maxDepth    = 6    // of the fields that are looked at
	maxMeanings = 4096 // paths that are remembered
)

// Parse reads a record. It returns false if the text is not one whole JSON object.
func (p *Parser) Parse(text []byte) bool {
	if len(text) == 0 || text[0] != '{' {
		return false
	}
	p.values, p.path, p.label, p.logs = [roles][]byte{}, p.path[:0], p.label[:0], p.logs[:0]
	p.maker, p.hclog, p.payload, p.guess = false, false, nil, nil
	end := p.object(text, 0)
	if !end.closed || len(skipSpace(end.rest)) > 0 {
		return false
	}
	v := &p.values
	p.Record = Record{
		Time: p.time(), Channel: inside(v[channelField]), Context: v[contextField],
		Host: inside(v[hostField]), Pod: inside(v[podField]), Namespace: inside(v[namespaceField]),
		Container: inside(v[containerField]), Path: inside(v[pathField]), Label: p.label,
	}
	partial := string(inside(v[partialField]))
	p.Partial = partial == "P" || partial == "true"
	p.Record.Line, p.isEvent = p.line(), false
	if p.learned.hasEvents {
		if event := otlpEvent(text, p.Time); event != nil {
			p.Record.Line, p.isEvent = event, true
			return true
		}
	}
	p.Several = p.Fields.Line == "" && slices.ContainsFunc(p.logs, func(log []byte) bool {
		return !bytes.Contains(p.Record.Line, bytes.TrimSpace(Unescaped(inside(log))))
	})
	return true
}

// object looks at the fields of an object, and returns the cursor at its end.
func (p *Parser) object(text []byte, depth int) cursor {
	c := open(text)
	for c.next() {
		p.field(text, c.key, c.value, depth)
	}
	return c
}

// field looks at one field of an object.
func (p *Parser) field(object, key, value []byte, depth int) {
	outer := len(p.path)
	if outer > 0 {
		p.path = append(p.path, '.')
	}
	p.path = append(p.path, key...)
	m, ok := p.meanings[string(p.path)]
	if !ok {
		m = p.meaningNow(string(p.path))
		if p.meanings == nil || len(p.meanings) >= maxMeanings {
			p.meanings = map[string]meaning{}
		}
		p.meanings[string(p.path)] = m
	}
	p.maker = p.maker || m.maker
	if p.each != nil && value[0] != '{' && value[0] != '[' {
		p.each(m, value)
	}
	switch {
	case m.role == labelField:
		if len(p.label) > 0 {
			p.label = append(p.label, ' ')
		}
		p.label = append(p.label, inside(value)...)
	case m.role == ownField:
		p.hclog = p.hclog || key[0] == '@'
		p.offer(m, object)
	case depth >= maxDepth:
	case value[0] == '{':
		if m.role == contextField {
			p.offer(m, value)
		}
		if string(key) == "jsonPayload" || string(key) == "_source" || m.role == lineField && m.rank == 0 {
			p.payload = value
		}
		p.object(value, depth+1)
	case value[0] == '[':
		p.array(m, value, depth+1)
	default:
		p.scalar(m, value, depth)
	}
	p.path = p.path[:outer]
}

// meaningNow is [Fields.meaningOf] with what the first records have shown.
func (p *Parser) meaningNow(path string) meaning {
	m := p.meaningOf(path)
	switch line := p.learned.line; {
	case line != "" && path == line:
		return meaning{role: lineField, maker: true}
	case p.learned.labels[path]:
		m.role = labelField
	case line != "" && m.role == ownField:
		m.role = nothing
	}
	return m
}

func (p *Parser) scalar(m meaning, value []byte, depth int) {
	text := inside(value)
	if isWholeLog(value) || m.role == nothing && isShortLog(text) {
		p.logs = append(p.logs, value)
	}
	switch {
	case m.role == labelsField:
		p.labels(text, depth+1)
	case m.role == timeField, m.role == partialField:
		p.offer(m, value)
	case value[0] != '"' && m.rank > 0, string(value) == "null":
	case m.role == lineField:
		p.offer(m, value)
	case m.role == nothing:
		if p.values[lineField] == nil && len(value) > len(p.guess) && p.Fields.Line == "" && likeLine(text) {
			p.guess = value
		}
	case len(text) == 0, m.rank > 0 && bytes.IndexByte(text, ' ') >= 0: // no name of a host or the like
	case m.role != pathField || bytes.IndexByte(text, '.') >= 0: // "source" may also be stdout
		p.offer(m, value)
	}
}

// likeLine reports whether the inside of a JSON string is a line with its own time.
func likeLine(text []byte) bool {
	if shape.Like(text, `{\"`) {
		return shape.HasClock(text) || bytes.Contains(text, []byte(`\"ts\":`))
	}
	if _, later, several := bytes.Cut(text[:min(len(text), longestBanner)], []byte(`\n`)); several && !shape.LogLine(text) {
		return slices.ContainsFunc(bytes.Split(later, []byte(`\n`)), shape.BeginsLine) // the whole output of a command
	}
	return shape.LogLine(text)
}

// isWholeLog reports whether a value of JSON is a string with many lines of a log.
func isWholeLog(value []byte) bool {
	const shortest, many = 512, 8
	return len(value) > shortest && value[0] == '"' && bytes.Count(value, []byte(`\n`)) >= many && likeLine(inside(value))
}

// isShortLog reports whether the inside of a JSON string has several lines that each begin with their time.
func isShortLog(text []byte) bool {
	_, later, several := bytes.Cut(text, []byte(`\n`))
	return several && shape.BeginsLine(text) && slices.ContainsFunc(bytes.Split(later, []byte(`\n`)), shape.BeginsLine)
}

// longestBanner is how much a server may print before its first line with a time.
const longestBanner = 4 << 10

// array reads the lists that stand for fields: [{"key":K,"value":V}], ["K:V"], [V], and the bytes of a line that
// journald does not take for text.
func (p *Parser) array(m meaning, list []byte, depth int) {
	if text := joinedLines(list); text != nil {
		if p.each != nil {
			p.each(m, text)
		}
		p.scalar(m, text, depth)
		return
	}
	for c := open(list); c.next(); {
		switch {
		case c.value[0] == '{':
			if key, value := pair(c.value); len(key) > 0 && value != nil {
				p.field(c.value, key, value, depth)
			}
		case m.role == lineField && shape.Digit(c.value[0]):
			p.offer(m, list)
			return
		case c.value[0] != '[':
			p.scalar(m, c.value, depth)
		}
	}
}

// joinedLines returns a list of the lines of a log as one string of JSON, and nil for any other list.
func joinedLines(list []byte) (text []byte) {
	const shortest = 256
	if len(list) < shortest {
		return nil
	}
	lines, logged := 0, 0
	for c := open(list); c.next(); lines++ {
		if c.value[0] != '"' {
			return nil
		}
		if likeLine(inside(c.value)) {
			logged++
		}
		text = append(append(text, inside(c.value)...), `\n`...)
	}
	if logged < 2 || 4*logged < lines {
		return nil
	}
	return slices.Concat([]byte(`"`), text, []byte(`"`))
}

// pair reads a field that is written as an object, as OTLP and CloudWatch Logs Insights do.
func pair(object []byte) (key, value []byte) {
	for c := open(object); c.next(); {
		switch string(c.key) {
		case "key", "field":
			key = inside(c.value)
		case "value":
			value = c.value
		}
	}
	return key, value
}

// labels reads fields out of a string: a JSON object, or name:value with commas between.
func (p *Parser) labels(text []byte, depth int) {
	if shape.Like(text, "{") {
		p.object(appendUnescaped(nil, text), depth)
		return
	}
	for tag := range bytes.SplitSeq(text, []byte(",")) {
		if key, value, ok := bytes.Cut(tag, []byte(":")); ok && len(key) > 0 {
			p.field(nil, key, appendQuoted(nil, value), depth)
		}
	}
}

// offer keeps a value unless its role has a better one.
func (p *Parser) offer(m meaning, value []byte) {
	if p.values[m.role] == nil || m.rank < p.ranks[m.role] {
		p.values[m.role], p.ranks[m.role] = value, m.rank
	}
}

// line chooses what the program wrote: a string, or else an object if the collector has parsed the program's JSON.
func (p *Parser) line() []byte {
	value, own := p.values[lineField], p.values[ownField]
	switch {
	case own != nil && (value == nil || p.hclog && !likeLine(inside(value))):
		return own
	case value == nil && p.guess == nil:
		return p.payload
	case value == nil:
		value = p.guess
	case value[0] == '[':
		p.text = append(p.text[:0], ""...)
		for c := open(value); c.next(); {
			n, _ := strconv.Atoi(string(c.value)) // anything else becomes a zero byte, which is reported
			p.text = append(p.text, byte(n))
		}
		return p.text
	}
	if p.text == nil {
		p.text = []byte{} // an empty line is still a line
	}
	p.text = appendUnescaped(p.text[:0], inside(value))
	return p.text
}

// time returns the time of the record in a form that can stand before a line, or nil.
func (p *Parser) time() []byte {
	text := inside(p.values[timeField])
	if n := shape.ISOTime(text); n > 0 {
		return text[:n]
	}
	t, ok := otherTime(text)
	if !ok {
		return nil
	}
	p.clock = t.UTC().AppendFormat(p.clock[:0], time.RFC3339Nano)
	return p.clock
}

// otherTime reads Unix time in any unit, and Kibana's "Mar 1, 2026 @ 10:00:00.000".
func otherTime(text []byte) (time.Time, bool) {
	digits := shape.Digits(text)
	if digits == 0 {
		if bytes.IndexByte(text, '@') < 0 {
			return time.Time{}, false
		}
		t, err := time.Parse("Jan 2, 2006 @ 15:04:05", string(text))
		return t, err == nil
	}
	if digits < 10 || digits > 19 || digits%3 != 1 {
		return time.Time{}, false
	}
	var nanos int64
	places := 0
	for _, c := range text {
		if shape.Digit(c) && places < 19 {
			nanos = nanos*10 + int64(c-'0')
			places++
		}
	}
	for ; places < 19; places++ {
		nanos *= 10
	}
	return time.Unix(0, nanos), nanos > 0
}

// wraps reports whether the last record is an export's, and not a line of a program's own JSON.
func (p *Parser) wraps(text []byte) bool {
	line := p.Record.Line
	switch {
	case line == nil, p.isEvent:
		return p.isEvent
	case len(line) == len(text): // the record is the line. A shipper may still have added where it comes from
		return p.Pod != nil || p.Record.Host != nil && (p.hclog || p.Fields.Host != "") && p.ranks[hostField] <= 3
	case p.maker, shape.LogLine(shape.Uncoloured(line)) && (p.values[lineField] != nil || p.guess != nil):
		return true
	}
	// The line is a bare message. It is an export's if it is under a name that loggers do not use for theirs.
	notMessage := p.values[lineField] != nil && p.ranks[lineField] != meanings["message"].rank
	placed := p.Channel != nil || p.Pod != nil || p.Record.Host != nil && p.ranks[hostField] != meanings["node"].rank
	return notMessage && placed && p.Time != nil
}

// Seen is how many records decide whether a text is an export. A server may print a long banner first.
const Seen = 200

// Fits reports whether lines are the records of an export.
func Fits(lines [][]byte, f Fields) bool { return NewParser(lines, f).Fits(lines) }

// Fits is the function of that name for the lines from which the parser has learned.
func (p *Parser) Fits(lines [][]byte) bool {
	if p.learned.isTrace {
		return false
	}
	const enough = 16
	var in, out, bare int
	for _, line := range lines {
		if in+out == enough {
			break
		}
		switch parsed := p.Parse(line); {
		case parsed && p.wraps(line):
			in++
		case parsed && p.values[ownField] == nil && (p.Record.Line != nil || p.Record.Host != nil):
			bare++ // a line without a time, or a program's own message
		case shape.LogLine(line):
			out++
		}
	}
	return in > 0 && in >= out && (in == enough || in >= bare/2)
}
