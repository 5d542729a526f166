// Package wrap takes off what was put around the lines of a log: the frames of container runtimes, the records of
// collectors, the prefixes of tools that join logs, and the line breaks of a console.
//
// The first lines of a text decide on its [Form], which is a list of layers, the outermost first.
package wrap

import (
	"bytes"
	"slices"

	"github.com/tracecheck/tracecheck/ingest/internal/export"
	"github.com/tracecheck/tracecheck/ingest/internal/lines"
	"github.com/tracecheck/tracecheck/ingest/internal/shape"
)

// Line is a line while its layers come off. Its slices last until the next line.
type Line struct {
	Text   []byte // may have several lines
	Time   []byte // of the innermost layer that has one; otherwise nil
	Aside  string // why it is no line of a log; otherwise empty
	Broken bool   // it is a record that cannot be read
	Framed []byte // Text before the first prefix came off; nil if none did

	from   from
	placed bool // a layer has said where it comes from
	byText bool // a layer has looked at the text to decide that the rest is a prefix
}

// from is the origin of a line, as its layers name it.
type from struct{ file, host, namespace, pod, container, path, stream, label []byte }

// Origin is where a line comes from. Any field may be empty.
type Origin struct {
	File                            string // from which a tool such as grep has printed it
	Host, Namespace, Pod, Container string
	Path                            string // from which a collector has read it
	Stream                          string // tells apart the streams into which an export has cut one log
	Label                           string // other text or fields that may name it; see [labelled]
}

// layer takes one wrapper off a line. It returns false and leaves the line alone if that has no such wrapper.
type layer func(*Line) bool

// kind is a way to wrap lines.
type kind struct {
	name   string
	prefix bool // it is text that names the origin. Only a reader that separates the origins may take it off

	// detect returns nil if lines are not wrapped in this way. Otherwise it returns what makes a layer for one text.
	detect func(lines [][]byte, f export.Fields) func(*Stack) layer
}

// kinds are tried in this order.
var kinds = []*kind{
	&goTest, &paged, &cri, &templates, &records, &stringList, &bulleted, &tai64n, &numbered, &headings, &loneHeader,
	&compose, &kubectl, &grepNumbered, &grep, &stern, &syslog, &syslog5424, &logcli, &stamped, &tagged, &labelledBehind, &labelled, &suffixed,
	&oneHostBehind, &testRunner,
}

// kindsOfOthers are those for a text that is no log. [inFront] stands for the prefixes that only a log's own time gives away.
var kindsOfOthers = []*kind{&goTest, &paged, &cri, &records, &stringList, &compose, &kubectl, &grepNumbered, &grep, &syslog, &syslog5424, &logcli, &inFront}

// Fields names the fields of an export.
type Fields = export.Fields

// Form is how the lines of a text are wrapped. Its zero value is plain lines.
type Form struct {
	kinds []*kind
	makes []func(*Stack) layer

	MorePrefixes bool // [Detect] has stopped at a prefix
	noLog        bool // its lines get no time in front
}

// Seen is how many lines decide on a form.
const Seen = 200

// maxLayers is how many wrappers may be around a line.
const maxLayers = 8

// Detect returns the form of a text with these first lines. Without prefixes, it stops at a prefix.
func Detect(head [][]byte, fields export.Fields, prefixes bool) (f Form) {
	f.noLog = fields.Starts() != nil
	for len(f.kinds) < maxLayers {
		plain := make([][]byte, len(head))
		for i, line := range head {
			plain[i] = shape.Uncoloured(line)
		}
		k, make := firstKind(plain, fields)
		if k == nil || k.prefix && !prefixes {
			f.MorePrefixes = k != nil
			break
		}
		f.kinds, f.makes = append(f.kinds, k), append(f.makes, make)
		if k == &records {
			fields = export.Fields{Recogniser: fields.Recogniser} // the user has named those of the outermost record
		}
		head = head[:0:0]
		peel := make(&Stack{})
		for _, text := range plain {
			l := Line{Text: text}
			if peel(&l); l.Aside == "" {
				first, _, _ := bytes.Cut(l.Text, []byte("\n"))
				head = append(head, bytes.Clone(first))
			}
		}
	}
	return f
}

func firstKind(head [][]byte, fields export.Fields) (*kind, func(*Stack) layer) {
	candidates := kinds
	if Bare(head, fields) {
		return nil, nil
	} else if fields.Starts() != nil {
		candidates = kindsOfOthers
	}
	for _, k := range candidates {
		if k.prefix && fields.KeepsPrefixes() {
			continue
		}
		if make := k.detect(head, fields); make != nil {
			return k, make
		}
	}
	return nil, nil
}

// Plain reports whether the lines are not wrapped.
func (f Form) Plain() bool { return len(f.kinds) == 0 }

// Tests reports whether the text is the output of go test -json.
func (f Form) Tests() bool { return len(f.kinds) > 0 && f.kinds[0] == &goTest }

// Prefixed reports whether text before the lines says where they come from.
func (f Form) Prefixed() bool {
	for _, k := range f.kinds {
		if k.prefix {
			return true
		}
	}
	return false
}

// EndsWithProcess reports whether the tool that has joined the logs gives those of one process each. kubectl logs does: it stays with
// the container that ran when it was called.
func (f Form) EndsWithProcess() bool { return slices.Contains(f.kinds, &kubectl) }

// OfContainers reports whether the tool that has joined the logs follows a set of containers. The journal is mostly that of one host.
func (f Form) OfContainers() bool {
	return slices.ContainsFunc(f.kinds, func(k *kind) bool { return k == &compose || k == &kubectl || k == &stern })
}

// Places reports whether lines say where they come from, judging by the first ones.
func (f Form) Places(head [][]byte) bool {
	if f.Prefixed() {
		return true
	}
	s := f.Stack()
	for _, line := range head {
		if s.Peel(line).placed {
			return true
		}
	}
	return false
}

// Name says what the outermost wrapper is; it is empty for plain lines.
func (f Form) Name() string {
	if f.Plain() {
		return ""
	}
	return f.kinds[0].name
}

// Stack unwraps the lines of one text, in their order.
type Stack struct {
	form   Form
	layers []layer
	line   Line
	known  known
	timed  []byte // holds a line with the time of its wrapper

	begun map[string][]byte // by channel: a line that continues in a later record

	origins map[string]*Origin
	first   []*Origin // a few of them
	origin  *Origin   // of the last line that had one
	key     []byte
}

// Stack returns a stack that is before the first line.
func (f Form) Stack() *Stack {
	s := &Stack{form: f, known: f.known(), origin: &Origin{}}
	for _, make := range f.makes {
		s.layers = append(s.layers, make(s))
	}
	return s
}

// Peel takes all layers off a line.
func (s *Stack) Peel(text []byte) *Line {
	l := &s.line
	*l = Line{Text: text}
	learns := s.known.learns && len(s.begun) == 0
	s.known.learns = false
	for i, peel := range s.layers {
		l.Text = shape.Uncoloured(l.Text)
		before := l.Text
		if !peel(l) {
			learns = false
		} else if l.Framed == nil && s.form.kinds[i].prefix {
			l.Framed = before
		}
		if l.Aside != "" {
			return l
		}
	}
	if learns {
		s.learn(text)
	}
	return l
}

// Timed returns the text of a line, after the time of its wrapper if it has none of its own. JSON stays as it is, and
// so does a line that is indented with a tab, as in Kafka's list of its settings: it belongs to the line before it.
func (s *Stack) Timed(l *Line) []byte {
	if l.Time == nil || !s.needsTime(l.Text) {
		return l.Text
	}
	s.timed = append(append(append(s.timed[:0], l.Time...), ' '), l.Text...)
	return s.timed
}

func (s *Stack) needsTime(text []byte) bool {
	return !s.form.noLog && len(text) > 0 && text[0] != '\t' && text[0] != '{' && !shape.HasClock(text)
}

// Origin returns where the last line comes from. A line that does not say so continues the one before it. Equal
// origins are the same pointer.
func (s *Stack) Origin() *Origin {
	if !s.line.placed {
		return s.origin
	}
	return s.lookUp(&s.line.from)
}

// lookUp makes an origin that of the last line.
func (s *Stack) lookUp(f *from) *Origin {
	if len(f.pod) > 0 { // a pod keeps its name when it moves or restarts
		f.host, f.path = nil, nil
	}
	for _, o := range s.first {
		if f.is(o) {
			s.origin = o
			return o
		}
	}
	s.key = s.key[:0]
	for _, name := range [...][]byte{f.file, f.host, f.namespace, f.pod, f.container, f.path, f.stream, f.label} {
		s.key = append(append(s.key, name...), '\n')
	}
	s.origin = s.origins[string(s.key)]
	if s.origin == nil {
		s.origin = &Origin{string(f.file), string(f.host), string(f.namespace), string(f.pod), string(f.container), string(f.path), string(f.stream), string(f.label)}
		if s.origins == nil {
			s.origins = map[string]*Origin{}
		}
		s.origins[string(s.key)] = s.origin
		if len(s.first) < fewOrigins {
			s.first = append(s.first, s.origin)
		}
	}
	return s.origin
}

// fewOrigins is how many origins are faster to compare than to look up.
const fewOrigins = 5

func (f *from) is(o *Origin) bool {
	return same(f.host, o.Host) && same(f.pod, o.Pod) && same(f.container, o.Container) && same(f.file, o.File) &&
		same(f.namespace, o.Namespace) && same(f.path, o.Path) && same(f.stream, o.Stream) && same(f.label, o.Label)
}

// same compares two names. Most are empty, or differ in their last byte, as n1 and n2 do.
func same(a []byte, b string) bool {
	n := len(a)
	return n == len(b) && (n == 0 || a[n-1] == b[n-1] && string(a) == b)
}

// name sets a part of the origin, unless an outer layer has.
func (l *Line) name(part *[]byte, name []byte) {
	if len(name) == 0 {
		return
	}
	l.placed = true
	if *part == nil {
		*part = name
	}
}

// WhyPart is why a record with the beginning of a line is no line.
const WhyPart = "part of a line that continues in the next event"

// join puts together a line that a runtime has cut into several records. Each channel has its own.
func (s *Stack) join(l *Line, channel []byte, partial bool) {
	if len(s.begun) == 0 && !partial {
		return
	}
	f := &l.from
	key := string(bytes.Join([][]byte{channel, f.file, f.host, f.pod, f.container}, []byte("\n")))
	text := append(s.begun[key], l.Text...)
	delete(s.begun, key)
	const mostBegun = 256
	if !partial || len(text) > lines.Max || len(s.begun) >= mostBegun {
		l.Text = text
		return
	}
	if s.begun == nil {
		s.begun = map[string][]byte{}
	}
	s.begun[key] = text
	l.Text, l.Aside = nil, WhyPart
}

// WithinLine reports whether a line continues in a later record.
func (s *Stack) WithinLine() bool { return len(s.begun) > 0 }

// Unfinished reports once whether the text has ended in the middle of a line.
func (s *Stack) Unfinished() bool {
	begun := len(s.begun) > 0
	s.begun = nil
	return begun && !s.form.Tests() // a test need not end its output
}

// most returns the detect function of a kind without state. It fits if nine in ten lines have the wrapper, or nine
// in ten of those that look like log lines, since a ticket has prose around them.
func most(least int, peel layer) func([][]byte, export.Fields) func(*Stack) layer {
	return func(head [][]byte, _ export.Fields) func(*Stack) layer {
		if !mostHave(head, least, peel) {
			return nil
		}
		return func(*Stack) layer { return peel }
	}
}

func mostHave(head [][]byte, least int, peel layer) bool {
	var with, without, logsWith, logsWithout int
	var l Line
	for _, text := range head {
		// journalctl and grep begin their own remarks with two dashes.
		if len(bytes.TrimSpace(text)) == 0 || shape.Like(text, "--") {
			continue
		}
		l = Line{Text: text}
		switch {
		case peel(&l):
			with++
			if shape.BeginsLine(l.Text) {
				logsWith++
			}
		case shape.LogLine(text):
			without++
			logsWithout++
		default:
			without++
		}
		if with == 0 && logsWithout > Seen/10 {
			return false
		}
	}
	return with >= least && with >= 9*without || logsWith >= 2 && logsWith >= 9*logsWithout
}
