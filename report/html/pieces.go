package html

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"fmt"
	"html/template"

	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// The page stores the log in pieces of this many lines. The browser unpacks a piece when it comes into
// view.
const (
	pieceLines = 1024
	maxPieces  = 100 // more lines are left out, except those near a moment
	maxLine    = 2000
)

// Pieces are the lines of a trace, in the order in which they were replayed.
type Pieces struct {
	list    []*piece
	sources []string
	number  map[string]int // of a source

	open   bytes.Buffer
	lines  int // in open
	spans  map[int][2]uint64
	busy   bool    // something happened in them
	broken bool    // one of them has a finding
	kept   int     // pieces that still have their text
	event  uint64  // the number of the next action, as the story counts them
	events uint64  // the number of the first one in open
	times  []int64 // the earliest and the latest time in open, in µs since zero; nil if there is none
	total  uint64  // lines so far

	here [2]uint64 // source and number of the line that was added last
	head string    // the same as text; empty if it follows the line before it
	text []byte    // what it says; nil if there is none
	act  string    // who did something in it, and the message that arrived
	deed string    // what that was, in words
	time string    // when, in µs since the line before it in open, or since zero
	prev int64     // the time of the line before it, in µs since zero; 0 at the beginning of open
	zero int64     // the first time of all, in ns since 1970
	mail mail

	progress progress
}

// Acts records the action of the line that was added last, and links a received message to its sender. The
// time is in ns since 1970, or 0.
func (p *Pieces) Acts(a *spec.Action, g *spec.Group, time int64) {
	p.progress.see(a, g, p.event, time)
	p.event++
	if p.time = ""; time != 0 {
		if p.zero == 0 {
			p.zero = time
		}
		at := (time - p.zero) / 1000
		if p.times == nil {
			p.times = []int64{at, at}
		}
		p.times[0], p.times[1] = min(p.times[0], at), max(p.times[1], at)
		p.time = fmt.Sprint(at - p.prev)
		p.prev = at
	}
	p.act, p.deed = fmt.Sprint(a.Server), deed(a, g)
	const bothEnds = spec.ShowsSends | spec.ShowsReceives
	if g.Shows&bothEnds != bothEnds {
		return
	}
	switch a.Kind {
	case spec.Send:
		p.mail.put(a.Message.Fingerprint(), p.total)
	case spec.Receive:
		if line, ok := p.mail.take(a.Message.Fingerprint()); ok && a.Message.From != spec.Nil {
			p.act = fmt.Sprintf("%d<%d<%d", a.Server, a.Message.From, p.total-line)
		}
	}
}

// write puts the line that was added last into the open piece.
func (p *Pieces) write() {
	if p.text != nil {
		p.open.WriteString(p.head + p.act + "\t" + p.time + "\t" + p.deed + "\t")
		p.open.Write(p.text)
		p.open.WriteByte('\n')
	}
	p.text, p.act, p.deed, p.time = nil, "", "", ""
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
	Text  template.HTML `json:"-"`     // gzip in base64; empty if it was left out
}

// Add takes a line. It keeps at most 2,000 bytes of it.
func (p *Pieces) Add(at report.Position, line []byte) error {
	p.write()
	if p.lines == pieceLines {
		if err := p.pack(); err != nil {
			return err
		}
	}
	source, known := p.number[at.Source]
	if !known {
		if p.number == nil {
			p.number = make(map[string]int)
		}
		source = len(p.sources)
		p.number[at.Source] = source
		p.sources = append(p.sources, at.Source)
	}
	if p.spans == nil {
		p.spans = make(map[int][2]uint64)
	}
	span, begun := p.spans[source]
	if !begun {
		span[0] = at.Line
	}
	span[0], span[1] = min(span[0], at.Line), max(span[1], at.Line)
	p.spans[source] = span
	if p.head = "\t\t"; p.lines == 0 || p.here != [2]uint64{uint64(source), at.Line - 1} {
		p.head = fmt.Sprintf("%d\t%d\t", source, at.Line)
	}
	p.here = [2]uint64{uint64(source), at.Line}
	p.text = append([]byte{}, bytes.ToValidUTF8(line[:min(len(line), maxLine)], []byte("\uFFFD"))...)
	p.lines++
	p.total++
	return nil
}

// pack closes the open piece.
func (p *Pieces) pack() error {
	p.write()
	if p.lines == 0 {
		return nil
	}
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	if _, err := z.Write(p.open.Bytes()); err != nil {
		return err
	}
	if err := z.Close(); err != nil {
		return err
	}
	next := &piece{Lines: p.lines, Event: p.events, Times: p.times, Text: template.HTML(base64.StdEncoding.EncodeToString(packed.Bytes()))}
	for source := range p.sources {
		if span, ok := p.spans[source]; ok {
			next.Spans = append(next.Spans, [3]uint64{uint64(source), span[0], span[1]})
		}
	}
	if !p.broken && (p.kept >= maxPieces && !p.busy || p.kept >= 2*maxPieces) {
		next.Text = "" // else a log of any length would be kept in memory
	} else {
		p.kept++
	}
	p.list = append(p.list, next)
	p.open.Reset()
	p.lines, p.spans, p.busy, p.broken, p.events, p.times, p.prev = 0, nil, false, false, p.event, nil, 0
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
			piece.Text = ""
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
