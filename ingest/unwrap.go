package ingest

import (
	"bytes"
	"cmp"
	"io"
	"os"

	"github.com/tracecheck/tracecheck/ingest/internal/charset"
	"github.com/tracecheck/tracecheck/ingest/internal/export"
	"github.com/tracecheck/tracecheck/ingest/internal/lines"
	"github.com/tracecheck/tracecheck/ingest/internal/shape"
	"github.com/tracecheck/tracecheck/ingest/internal/spool"
	"github.com/tracecheck/tracecheck/ingest/internal/wrap"
)

// Fields names the fields of an export that is not recognised by itself. Each is the name of a column, a key, or a
// path such as a.b, and may be empty.
type Fields struct {
	Line string // has the line of the log
	Host string // says which server wrote it
}

// unwrapper is the part of a [Source] that takes off what was put around the lines.
type unwrapper struct {
	fields     Fields
	recogniser Judge        // may be nil
	prefixes   bool         // those that name the origin come off too
	only       *wrap.Origin // if set, the lines of other origins keep their prefixes
	origin     *Origin      // of all lines; nil if that is not known
	untouched  bool         // nothing was delivered yet, and stages may change the offsets of the lines
	knownPlain bool         // an earlier reading has shown that there is nothing to take off
	staged     bool         // a stage changes the text

	settled  bool   // the first lines have shown the form
	document string // what kind of document the text is; empty if it has one record on each line
	form     wrap.Form
	stack    *wrap.Stack // nil if the lines are not wrapped
	stamps   Stamps      // of the wrappers

	rest  []byte // the further lines of the last record; nil if there are none
	whole Record // that record
}

func (u *unwrapper) exportFields() export.Fields {
	return export.Fields{Line: u.fields.Line, Host: u.fields.Host, Recogniser: u.recogniser}
}

// Expect says how to find the line in the records of an export: by the names of fields, or else by what a recogniser
// understands. Either may be zero. Call it before anything is read.
func (s *Source) Expect(fields Fields, recogniser Judge) {
	s.fields, s.recogniser = fields, recogniser
	s.prefixes = s.prefixes || s.exportFields().Starts() != nil
}

// bom is the byte order mark, which some editors put before the first line.
var bom = []byte("\xef\xbb\xbf")

// settle looks at the first lines, and sets up the stages that they need.
func (s *Source) settle() {
	if s.settled || s.feed != nil || s.strands != nil {
		return
	}
	s.readHead()
	if s.knownPlain {
		s.settled, s.untouched = true, false
		return
	}
	if s.untouched {
		s.untouched = false
		s.restage()
	}
	for s.size < 0 && s.recogniser != nil && !s.eof && s.end < len(s.buf) && export.Undecided(s.headLines(wrap.Seen), s.exportFields()) {
		s.fill()
	}
	head := s.headLines(wrap.Seen)
	s.settled = s.eof || len(bytes.TrimSpace(s.head())) > 0 // an empty line, or the mark of a gap, shows no form
	if s.form = wrap.Detect(head, s.exportFields(), s.prefixes); !s.form.Plain() {
		s.stack = s.form.Stack()
	}
}

// readHead fills the buffer from a file. On a pipe it waits for the first line only, unless that cannot stand alone.
func (s *Source) readHead() {
	for !s.eof && s.end < len(s.buf) {
		first, _, whole := bytes.Cut(s.head(), []byte("\n"))
		first = bytes.TrimSpace(shape.Uncoloured(first))
		opens := string(first) == "[" && !hasEvent(s.head()) || string(first) == "{"
		if s.size < 0 && whole && (!opens || bytes.Count(s.head(), []byte("\n")) > wrap.Seen || bytes.Contains(s.head(), []byte("\n}"))) {
			return
		}
		s.fill()
	}
}

// hasEvent reports whether the beginning of a list has a whole object with a term. The next may be long in coming.
func hasEvent(head []byte) bool {
	hasTerm := bytes.Contains(head, []byte(`erm":`)) || bytes.Contains(head, []byte(`poch":`))
	return hasTerm && bytes.Contains(head, []byte("}"))
}

// head returns the text that is read and not delivered.
func (s *Source) head() []byte { return bytes.TrimPrefix(s.buf[s.start:s.end], bom) }

// headLines returns the first lines of that.
func (s *Source) headLines(n int) [][]byte { return lines.Split(s.head(), n, s.eof) }

// restage puts the stages that work on more than one line between the text and its lines.
func (s *Source) restage() {
	if charset.OnlyCR(s.head(), s.size >= 0) {
		s.insert(func(r io.Reader) io.Reader { return charset.CRToLF{Reader: r} })
	}
	if unescape := wrap.Unescaper(s.head()); unescape != nil {
		s.insert(unescape)
	}
	if wrap.Quoted(s.headLines(wrap.Seen)) {
		s.insert(func(r io.Reader) io.Reader { return lines.Map(r, wrap.Unquote) })
	}
	plain := shape.Uncoloured(s.head())
	if s.keepsLayout(plain) {
		return
	}
	if d := export.DocumentOf(plain, s.exportFields()); d != nil {
		if len(plain) < len(s.head()) {
			s.insert(func(r io.Reader) io.Reader { return lines.Map(r, shape.Uncoloured) })
		}
		s.document = d.Name
		s.insert(func(r io.Reader) io.Reader { return d.Open(r) })
	} else if folding := wrap.FoldingOf(s.headLines(wrap.Seen), s.exportFields()); folding != nil {
		s.insert(func(r io.Reader) io.Reader { return folding.Unfold(r) })
	}
}

// keepsLayout reports whether a text is JSON that its own reader takes apart, since it is no log. Only a list on one line
// that outgrows the buffer is still cut into its items here, so that it may be of any size.
func (s *Source) keepsLayout(head []byte) bool {
	first := bytes.TrimSpace(head)
	overlong := s.end == len(s.buf) && bytes.IndexByte(first, '\n') < 0
	if overlong || !wrap.Bare(lines.Split(head, wrap.Seen, s.eof), s.exportFields()) {
		return false
	}
	return export.DocumentOf(head, s.exportFields()) != nil
}

// insert adds a stage, and starts over with what that makes of the text.
func (s *Source) insert(stage func(io.Reader) io.Reader) {
	rest := s.r
	s.staged = true
	if s.eof {
		rest = unreadable{s.ended()}
	}
	s.r = stage(io.MultiReader(bytes.NewReader(s.head()), rest))
	if marked, ok := s.r.(lines.Marked); ok {
		s.mark = marked.NextMark
	}
	s.buf, s.start, s.end, s.filled = make([]byte, len(s.buf)), 0, 0, 0
	s.eof, s.err = false, nil
	s.readHead()
}

// Form says what the text is if it is not plain lines, such as "a JSON array". Otherwise it is empty.
func (s *Source) Form() string {
	s.settle()
	return cmp.Or(s.document, s.form.Name())
}

// Document reports whether the records of the text are not its lines, as in a JSON array or in CSV.
func (s *Source) Document() bool {
	s.settle()
	return s.document != ""
}

// Joined reports whether the records say where their lines come from, so that [Split] may find several logs.
func (s *Source) Joined() bool {
	s.settle()
	return s.form.Places(s.headLines(wrap.Seen))
}

// OriginName names where the last line comes from, as its record says. It is empty if the lines are not wrapped.
func (s *Source) OriginName() string {
	if s.stack == nil {
		return ""
	}
	return originOf(s.stack.Origin()).fullName()
}

// Cause says why no log lines can be taken from a text that seems to be an export. Otherwise it is empty.
func (s *Source) Cause() string {
	s.settle()
	switch {
	case s.stack != nil:
	case s.document != "":
		return "no object looks like a step of Raft or has a field with a log line (the file has " + s.document + ")"
	case export.Table(s.head()):
		return "this is a table without a column of log lines"
	}
	return ""
}

// nextLine is [Source.Next] for a text.
func (s *Source) nextLine(rec *Record) bool {
	if s.rest != nil {
		*rec = s.whole
		rec.continues = true
		s.clean(rec, s.rest)
		return true
	}
	if !s.settled {
		s.settle()
	}
	at := s.Passed()
	line, flaws, ok := s.cutLine()
	if !ok {
		return s.unfinished(rec)
	}
	var m lines.Mark
	s.countLine(&m)
	rec.Ref, rec.Aside, rec.Time, rec.Origin = MakeRef(s.number, m.Number), "", m.Time, s.origin
	rec.Flaws, rec.continues = flaws|Flaws(m.Flaws&^spool.Continues), m.Flaws&spool.Continues != 0
	rec.Skipped, rec.SkippedBytes = uint64(m.Skipped), uint64(m.SkippedBytes)
	switch {
	case rec.Flaws&Lost != 0: // a spool has the reason in place of the line
		rec.Aside, line = string(line), nil
	case s.gaps != nil && len(line) == 0:
		if rec.Aside = s.gaps.Missing(at); rec.Aside != "" {
			rec.Flaws |= Lost
		}
	case s.stack != nil && flaws&TooLong == 0:
		line = s.peel(rec, bytes.TrimPrefix(line, bom))
	}
	if rec.Data = line; !tidy(line) {
		s.clean(rec, line)
	}
	return true
}

// countLine counts a line that was cut off, and fills in its empty mark. To return that would cost 1% of a check.
func (s *Source) countLine(m *lines.Mark) {
	s.line++
	if s.mark == nil {
		m.Number = s.line
		return
	}
	*m = s.nextMark()
	s.line += uint64(m.Skipped)
	s.raw.n += int64(m.SkippedBytes)
}

func (s *Source) nextMark() lines.Mark {
	if s.markedAhead {
		s.markedAhead = false
		return s.markAhead
	}
	return s.mark()
}

// flawedNext reports whether the mark of the next line has a flaw. The source must have marks, and that line in its buffer.
func (s *Source) flawedNext() bool {
	if !s.markedAhead {
		s.markAhead, s.markedAhead = s.mark(), true
	}
	return s.markAhead.Flaws != 0
}

// peel takes the layers off a line.
func (s *Source) peel(rec *Record, line []byte) []byte {
	if text, time, ok := s.stack.Cut(line); ok && !s.ofOther() {
		s.dateByWrapper(rec, time)
		return text
	}
	l := s.stack.Peel(line)
	if rec.Aside = l.Aside; l.Broken {
		rec.Flaws |= Lost
	}
	if l.Framed != nil && s.ofOther() {
		l.Text = l.Framed
	}
	s.dateByWrapper(rec, l.Time)
	l.Text = shape.Uncoloured(l.Text)
	return s.stack.Timed(l)
}

// ofOther reports whether the last line keeps its prefix, because it is not from the only origin that is read.
func (s *Source) ofOther() bool { return s.only != nil && *s.stack.Origin() != *s.only }

// dateByWrapper gives a record the time that its wrapper shows, which may be nil.
func (s *Source) dateByWrapper(rec *Record, time []byte) {
	if stamp, ok := dated(&s.stamps, time, 0); ok {
		rec.Time = stamp.Time
	}
}

// clean delivers the first line of a text that may have more than printable ASCII, and keeps the others for later.
func (s *Source) clean(rec *Record, text []byte) {
	s.rest = nil
	if end := bytes.IndexAny(text, "\r\n"); end >= 0 && rec.Flaws&TooLong == 0 && rec.Aside == "" {
		s.whole, s.rest = *rec, text[end+1:]
		if text[end] == '\r' {
			s.rest = bytes.TrimPrefix(s.rest, []byte("\n"))
		}
		text = text[:end]
	}
	rec.Data = shape.Uncoloured(bytes.TrimPrefix(text, bom))
	rec.Flaws |= flawsOf(rec.Data)
}

// unfinished delivers a last record if the text ends within a line that was cut into several.
func (s *Source) unfinished(rec *Record) bool {
	if s.stack == nil || !s.stack.Unfinished() {
		return false
	}
	*rec = Record{Ref: MakeRef(s.number, s.line), Flaws: Lost, Aside: "the last line is cut off", Origin: s.origin}
	return true
}

// Head returns up to n of the first lines without consuming them, as far as one buffer holds them. It waits for the
// first whole line and no longer.
func (s *Source) Head(n int) [][]byte {
	switch {
	case s.feed != nil:
		return s.headRows(n)
	case s.strands != nil:
		return s.strands[0].Head(n)
	}
	s.settle()
	if s.stack == nil {
		head := s.headLines(n)
		for i := range head {
			head[i] = shape.Uncoloured(head[i])
		}
		return head
	}
	// Tests print a lot of other text, so of their output the JSON comes first.
	var first, others [][]byte
	stack := s.form.Stack()
	for raw := range bytes.Lines(s.head()) {
		if len(first) >= n || raw[len(raw)-1] != '\n' && !s.eof {
			break
		}
		l := stack.Peel(bytes.TrimRight(raw, "\r\n"))
		if l.Aside != "" || s.only != nil && *stack.Origin() != *s.only {
			continue
		}
		l.Text = shape.Uncoloured(l.Text)
		inner := bytes.Split(bytes.Clone(stack.Timed(l)), []byte("\n"))
		if !s.form.Tests() || shape.Like(l.Text, "{") {
			first = append(first, inner...)
		} else if len(l.Text) > 0 {
			others = append(others, inner...)
		}
	}
	first = append(first, others...)
	return first[:min(n, len(first))]
}

// readText returns the text of a file, which may be compressed.
func readText(r io.Reader) (io.Reader, error) {
	in, err := charset.Unpack(charset.Buffer(r, 4<<10))
	if err != nil {
		return nil, err
	}
	return charset.NewDecoder(in), nil
}

// ReadFile returns a text that people write, such as a mapping or a specification, in UTF-8 with line feeds and
// without a byte order mark, whichever editor has saved it.
func ReadFile(path string) ([]byte, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	text, err := io.ReadAll(io.LimitReader(charset.NewDecoder(charset.Buffer(bytes.NewReader(raw), 4<<10)), int64(2*len(raw))+MaxLine))
	if err != nil {
		return nil, &os.PathError{Op: "read", Path: path, Err: err}
	}
	text = bytes.ReplaceAll(bytes.TrimPrefix(text, bom), []byte("\r\n"), []byte("\n"))
	return bytes.ReplaceAll(text, []byte("\r"), []byte("\n")), nil
}
