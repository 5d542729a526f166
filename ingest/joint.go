package ingest

import (
	"bufio"
	"bytes"
	"errors"
	"io"

	"github.com/tracecheck/tracecheck/ingest/internal/shape"
	"github.com/tracecheck/tracecheck/ingest/internal/wrap"
)

// Joint is the way in which a tool, such as `docker compose logs`, prints the logs of several servers as one.
type Joint struct{ form *wrap.Form }

// JointOf returns how the first lines of a source are joined; nil if they are the log of one server.
func JointOf(lines [][]byte) *Joint { return jointOf(lines, wrap.Fields{}) }

// JointOf is the function of that name for lines of this source, with what [Source.Expect] has said.
func (s *Source) JointOf(lines [][]byte) *Joint {
	if s.stack != nil { // the fields are those of the outermost record
		return jointOf(lines, wrap.Fields{Recogniser: s.recogniser})
	}
	return jointOf(lines, s.exportFields())
}

func jointOf(lines [][]byte, fields wrap.Fields) *Joint {
	lines = lines[:min(len(lines), wrap.Seen)]
	if form := wrap.Detect(lines, fields, true); form.Places(lines) {
		return &Joint{&form}
	}
	return nil
}

// EndsWithProcess is [Part.EndsWithProcess] for each of the joined logs.
func (j *Joint) EndsWithProcess() bool { return j.form.EndsWithProcess() }

// OfContainers reports whether compose, kubectl or stern has joined the logs. It does not say how many containers they follow.
func (j *Joint) OfContainers() bool { return j.form.OfContainers() }

// Prefixed reports whether a line may be one of joined logs.
func Prefixed(line []byte) bool { return JointOf([][]byte{line, line}) != nil }

// Dealt is a line of joined logs that are read while they are written.
type Dealt struct {
	Server string // the server that wrote it
	Text   []byte // as that server wrote it, with its line end
	Number uint64 // among all lines, from 1 on
}

// Deal calls take with each line of joined logs and its server, until the end or an error. A line without
// a prefix belongs to the previous one.
func (j *Joint) Deal(r io.Reader, take func(Dealt) error) error {
	in := bufio.NewReaderSize(r, 64<<10)
	lines := j.Dealer()
	for number := uint64(1); ; number++ {
		line, err := in.ReadBytes('\n')
		if len(line) > 0 {
			name, texts := lines.Deal(bytes.TrimRight(line, "\r\n"))
			for _, text := range texts {
				if err := take(Dealt{name, append(bytes.Clone(text), '\n'), number}); err != nil {
					return err
				}
			}
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// Dealer takes the lines of joined logs apart, in their order.
type Dealer struct {
	stack *wrap.Stack
	names map[*wrap.Origin]string
	texts [][]byte
}

// Dealer returns one that is before the first line.
func (j *Joint) Dealer() *Dealer {
	return &Dealer{stack: j.form.Stack(), names: map[*wrap.Origin]string{}}
}

// Deal returns who has written a line, and the lines of that server in it: nearly always one. They last until the next call.
func (d *Dealer) Deal(line []byte) (server string, texts [][]byte) {
	text, _, isLine := d.stack.Cut(line)
	if isLine {
		text = shape.Uncoloured(text)
	} else {
		l := d.stack.Peel(line)
		text, isLine = d.stack.Timed(l), l.Aside == ""
	}
	origin := d.stack.Origin()
	server, known := d.names[origin]
	if !known {
		server = originOf(origin).fullName()
		d.names[origin] = server
	}
	d.texts = d.texts[:0]
	for rest, more := text, isLine; more; {
		text, rest, more = bytes.Cut(rest, []byte("\n"))
		d.texts = append(d.texts, text)
	}
	return server, d.texts
}

// Numbered is a reader that supplies its own line numbers. Call NextNumber once per line.
type Numbered interface{ NextNumber() uint64 }
