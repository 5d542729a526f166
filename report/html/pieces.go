package html

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"html/template"
	"slices"
	"strconv"
	"unicode/utf8"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/s2"

	"github.com/tracecheck/tracecheck/internal/skipped"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// The page stores the log in pieces of this many lines. The browser unpacks a piece when it comes into
// view.
const (
	pieceLines = 1024
	maxPieces  = 100 // more lines are left out, except those near a moment
	maxLine    = 2000
	packing    = 7 // the level of gzip; higher ones take much longer
)

// Pieces are the lines of a trace, in the order in which they were replayed.
type Pieces struct {
	// Skimmed is the trace, if [Pieces.Skip] may be called. Set it before the first line.
	Skimmed skipped.Trace

	list    []*piece
	sources []string
	number  map[string]int // of a source

	room   []byte // in which a piece is packed
	open   []byte
	rows   []added // of open, if the trace is skimmed
	gaps   []gap
	lines  int     // in open, and in its gaps
	spans  []span  // by source
	busy   bool    // something happened in them
	broken bool    // one of them has a finding
	kept   int     // pieces that still have their text
	event  uint64  // the number of the next action, as the story counts them
	events uint64  // the number of the first one in open
	times  []int64 // the earliest and the latest time in open, in µs since zero; nil if there is none
	total  uint64  // lines so far

	here   lineNumber // of the line that was added last
	jump   bool       // it does not follow the line before it in open
	text   []byte     // what it says
	due    bool       // it is not in open yet
	action []byte     // its fields for act, time and deed; empty if it has no action
	prev   int64      // the time of the line before it, in µs since zero; 0 at the beginning of open
	zero   int64      // the first time of all, in ns since 1970
	mail   mail

	progress progress
}

// span is which lines of a source a piece has.
type span struct {
	first, last uint64
	begun       bool
}

func (s *span) add(line uint64) {
	if !s.begun {
		s.first = line
	}
	*s = span{min(s.first, line), max(s.last, line), true}
}

// lineNumber is a line of a source.
type lineNumber struct {
	source int
	line   uint64
}

func (n lineNumber) follows(before lineNumber) bool {
	return before == lineNumber{n.source, n.line - 1}
}

// appendTo appends the first two fields of a row. They are empty unless it jumps.
func (n lineNumber) appendTo(to []byte, jumps bool) []byte {
	if !jumps {
		return append(to, "\t\t"...)
	}
	to = append(strconv.AppendInt(to, int64(n.source), 10), '\t')
	return append(strconv.AppendUint(to, n.line, 10), '\t')
}

// noAction is the fields for act, time and deed in a row that has none of them.
const noAction = "\t\t\t"

// Acts records the action of the line that was added last, and links a received message to its sender. The
// time is in ns since 1970, or 0.
func (p *Pieces) Acts(a *spec.Action, g *spec.Group, time int64) {
	p.progress.see(a, g, p.event, time)
	p.event++
	p.action = append(p.appendAct(p.action[:0], a, g), '\t')
	p.action = append(p.appendTime(p.action, time), '\t')
	p.action = append(appendDeed(p.action, a, g), '\t')
}

// appendAct appends who acts. If a message arrives, it adds who has sent that, and how many lines ago.
func (p *Pieces) appendAct(to []byte, a *spec.Action, g *spec.Group) []byte {
	to = strconv.AppendInt(to, int64(a.Server), 10)
	const bothEnds = spec.ShowsSends | spec.ShowsReceives
	if g.Shows&bothEnds != bothEnds {
		return to
	}
	switch a.Kind {
	case spec.Send:
		p.mail.put(a.Message.Fingerprint(), p.total)
	case spec.Receive:
		if line, ok := p.mail.take(a.Message.Fingerprint()); ok && a.Message.From != spec.Nil {
			to = strconv.AppendInt(append(to, '<'), int64(a.Message.From), 10)
			to = strconv.AppendUint(append(to, '<'), p.total-line, 10)
		}
	}
	return to
}

// appendTime appends the µs since the last time in the open piece, or since zero.
func (p *Pieces) appendTime(to []byte, time int64) []byte {
	if time == 0 {
		return to
	}
	p.zero = cmp.Or(p.zero, time)
	at := (time - p.zero) / 1000
	if p.times == nil {
		p.times = []int64{at, at}
	}
	p.times[0], p.times[1] = min(p.times[0], at), max(p.times[1], at)
	to = strconv.AppendInt(to, at-p.prev, 10)
	p.prev = at
	return to
}

// write puts the line that was added last into the open piece: source, number, act, time, deed and text, with tabs between
// them. lines.js reads that.
func (p *Pieces) write() {
	if len(p.action) == 0 {
		p.action = append(p.action, noAction...)
	}
	if p.due {
		p.open = append(p.here.appendTo(p.open, p.jump), p.action...)
		p.open = append(append(p.open, p.text...), '\n')
	}
	p.due, p.action = false, p.action[:0]
}

// Happens says that the line that was added last belongs to the story.
func (p *Pieces) Happens() { p.busy = true }

// Breaks says that the line that was added last has a finding. Its piece is kept, however many came before.
func (p *Pieces) Breaks() { p.broken = true }

// piece is a part of the lines.
type piece struct {
	Lines int           `json:"lines"`
	Spans [][3]uint64   `json:"spans"` // which lines of which source: [source, first, last]
	Event uint64        `json:"event"` // the number of its first action
	Times []int64       `json:"times"` // the earliest and the latest time, in µs since the first line; null if there is none
	Text  template.HTML `json:"-"`     // gzip in base64; empty if it was left out, or is still held

	// buffered is the text in Snappy until the page is written. Most pieces of a long log are left out then, and gzip is much slower.
	buffered []byte
	gaps     []gap   // of that text
	rows     []added // likewise; nil without gaps
}

// Add takes a line. It keeps at most 2,000 bytes of it.
func (p *Pieces) Add(at report.Position, line []byte) error {
	p.write()
	if p.lines == pieceLines {
		p.pack()
	}
	here := lineNumber{p.numberOf(at.Source), at.Line}
	p.spans[here.source].add(at.Line)
	p.jump, p.here = p.lines == 0 || !here.follows(p.here), here
	if p.Skimmed != nil {
		_, time := p.Skimmed.Current()
		p.rows = append(p.rows, added{here, time})
	}
	p.text, p.due = append(p.text[:0], line[:min(len(line), maxLine)]...), true
	p.lines++
	p.total++
	return nil
}

// numberOf returns the number of a source, which may be new.
func (p *Pieces) numberOf(name string) int {
	source, known := p.number[name]
	if !known {
		if p.number == nil {
			p.number = make(map[string]int)
		}
		source = len(p.sources)
		p.number[name] = source
		p.sources, p.spans = append(p.sources, name), append(p.spans, span{})
	}
	return source
}

// pack closes the open piece.
func (p *Pieces) pack() {
	p.write()
	if p.lines == 0 {
		return
	}
	next := &piece{Lines: p.lines, Spans: p.takeSpans(), Event: p.events, Times: p.times}
	// The limits keep a log of any length from filling the memory.
	if p.broken || p.kept < maxPieces || p.busy && p.kept < 2*maxPieces {
		p.room = s2.EncodeSnappy(p.room[:cap(p.room)], p.open)
		next.buffered = bytes.Clone(p.room)
		if len(p.gaps) > 0 {
			next.gaps, next.rows = slices.Clone(p.gaps), slices.Clone(p.rows)
		}
		p.kept++
	}
	p.list = append(p.list, next)
	p.gaps, p.rows = p.gaps[:0], p.rows[:0]
	p.open, p.lines, p.busy, p.broken, p.events, p.times, p.prev = p.open[:0], 0, false, false, p.event, nil, 0
}

// takeSpans returns the spans so far as the page has them, and begins new ones.
func (p *Pieces) takeSpans() [][3]uint64 {
	spans := [][3]uint64{}
	for source, s := range p.spans {
		if s.begun {
			spans = append(spans, [3]uint64{uint64(source), s.first, s.last})
		}
	}
	clear(p.spans)
	return spans
}

// encode turns the text of the pieces that are held into the form that a browser unpacks.
func (p *Pieces) encode() error {
	if err := p.fetch(); err != nil {
		return err
	}
	var filled []byte
	packer, _ := gzip.NewWriterLevel(nil, packing) // the level is valid
	var packed bytes.Buffer
	for _, piece := range p.list {
		if piece.buffered == nil {
			continue
		}
		text, err := s2.Decode(p.room[:cap(p.room)], piece.buffered)
		if err != nil {
			return err
		}
		if piece.gaps != nil {
			filled = p.fill(filled[:0], piece, text)
			text, piece.gaps = filled, nil
		}
		if !utf8.Valid(text) {
			text = bytes.ToValidUTF8(text, []byte("\uFFFD"))
		}
		packed.Reset()
		packer.Reset(&packed)
		_, err = packer.Write(text)
		if err := cmp.Or(err, packer.Close()); err != nil {
			return err
		}
		piece.Text, piece.buffered = template.HTML(base64.StdEncoding.EncodeToString(packed.Bytes())), nil
	}
	return nil
}

// thin leaves out the text of pieces, if there are too many: those without a line that the
// story names.
func (p *Pieces) thin(named []report.Position) {
	if len(p.list) <= maxPieces {
		return
	}
	near := make(map[*piece]bool)
	for _, at := range named {
		if k := p.find(at); k >= 0 && len(near) < maxPieces {
			near[p.list[k]] = true
		}
	}
	for _, piece := range p.list {
		if !near[piece] {
			piece.Text, piece.buffered, piece.gaps = "", nil, nil
		}
	}
}

// find returns the piece that has a line; -1 if there is none.
func (p *Pieces) find(at report.Position) int {
	source, ok := p.number[at.Source]
	if !ok {
		return -1
	}
	for k, piece := range p.list {
		for _, s := range piece.Spans {
			if s[0] == uint64(source) && s[1] <= at.Line && at.Line <= s[2] {
				return k
			}
		}
	}
	return -1
}
