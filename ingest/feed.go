package ingest

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"github.com/tracecheck/tracecheck/internal/recordjson"
	"github.com/tracecheck/tracecheck/spec"
)

// A Feed brings records that are not lines of a file, such as those of a topic.
type Feed interface {
	// Next returns the next record, which is valid until the call after it, and
	// io.EOF at the end. It may wait.
	Next() (*Row, error)
	// Ready says whether Next returns without waiting.
	Ready() bool
	Close() error
}

// A Placer is a [Feed] of several files. Place returns a row's file and its offset there.
type Placer interface {
	Place(offset uint64) (file string, at uint64)
}

// Row is one record of a [Feed].
type Row struct {
	Value   []byte
	Decoded Decoded // in place of Value; otherwise nil
	Key     []byte  // of a record of a topic that has one; otherwise nil
	Offset  uint64  // its position, from 0
	// Aside says why the record is not a line of the trace, such as the marker that ends
	// a transaction; empty if it is one.
	Aside string
	// Lost says that records are missing from Offset on; there is no value.
	Lost bool

	Skimmed Skimmed // zero unless the rows are lines that a [Thinner] has delivered
}

// Decoded is a record that its feed has decoded from binary. It is printed only if somebody needs its text.
type Decoded interface {
	AppendText([]byte) []byte
	Size() int // the bytes of input that it stands for
}

// Text returns the row as text.
func (r *Row) Text() []byte { return (&Record{Data: r.Value, Decoded: r.Decoded}).Text() }

// Text returns the record as text that may be shown. The secrets in a record of Kafka's metadata are hidden.
func (r *Record) Text() []byte {
	if r.Decoded != nil {
		return r.Decoded.AppendText(nil)
	}
	return recordjson.Hide(r.Data)
}

// Size returns the bytes of input that the record stands for.
func (r *Record) Size() int {
	if r.Decoded != nil {
		return r.Decoded.Size()
	}
	return len(r.Data) + 1
}

// NewFeed returns a Source over records. It uses their offsets as line numbers.
func NewFeed(f Feed, name string, number int) *Source {
	return &Source{name: name, number: number, size: -1, raw: &counter{}, closer: f, feed: f}
}

// Offsets reports whether positions are offsets, from 0, and not lines, from 1.
func (s *Source) Offsets() bool { return s.feed != nil }

// Place returns the source name and the offset of a record from a [Feed].
func (s *Source) Place(ref spec.Ref) (source string, offset uint64) {
	if p, ok := s.feed.(Placer); ok {
		return p.Place(SplitOffset(ref))
	}
	return s.name, SplitOffset(ref)
}

// IsLine reports whether [Source.Place] returns the number of a line for a record, as it may for a feed of several files.
func (s *Source) IsLine(ref spec.Ref) bool {
	p, ok := s.feed.(interface{ IsLine(offset uint64) bool })
	return ok && p.IsLine(SplitOffset(ref))
}

// SplitOffset returns the offset of a record of a [Feed]. A Ref holds it plus 1, since
// 0 is no position.
func SplitOffset(ref spec.Ref) uint64 {
	_, n := SplitRef(ref)
	return n - 1
}

// read reads one row from the feed. It returns nil at the end.
func (s *Source) read() *Row {
	if s.eof {
		return nil
	}
	row, err := s.feed.Next()
	if err != nil {
		s.eof = true
		if !errors.Is(err, io.EOF) {
			s.err = fmt.Errorf("%s: %w", s.name, err)
		}
		return nil
	}
	if row.Decoded == nil {
		row.Value = bytes.TrimRight(row.Value, "\r\n")
		s.raw.n += int64(len(row.Value))
	}
	return row
}

// pull reads one row ahead, and keeps it with its text. What is decoded must be copied, or else the text takes its place.
func (s *Source) pull() bool {
	row := s.read()
	if row == nil {
		return false
	}
	kept := *row
	if kept.Value, kept.Decoded = bytes.Clone(row.Value), nil; row.Decoded != nil {
		kept.Value = row.Text()
	}
	if decoded, canCopy := row.Decoded.(interface{ Copy() Decoded }); canCopy {
		kept.Decoded = decoded.Copy()
	}
	s.rows = append(s.rows, kept)
	return true
}

// nextRow is Next over a feed.
func (s *Source) nextRow(rec *Record) bool {
	var row *Row
	if len(s.rows) > 0 {
		row, s.rows = &s.rows[0], s.rows[1:]
	} else if row = s.read(); row == nil {
		return false
	}
	s.line++
	rec.Data, rec.Decoded, rec.Key, rec.Aside = row.Value, row.Decoded, row.Key, row.Aside
	rec.Ref, rec.Flaws, rec.Parsed, rec.Skimmed = MakeRef(s.number, row.Offset+1), 0, nil, row.Skimmed
	switch {
	case row.Decoded != nil:
	case row.Lost:
		rec.Flaws = Lost
	case len(row.Value) > MaxLine:
		rec.Data, rec.Flaws = row.Value[:keptOfLong], TooLong
	default:
		rec.Flaws = flawsOf(unbroken(row.Value))
	}
	return true
}

// unbroken replaces the line breaks in a record, which JSON allows, by spaces.
func unbroken(value []byte) []byte {
	if bytes.IndexByte(value, '\n') < 0 {
		return value
	}
	value = bytes.ReplaceAll(value, []byte("\n"), []byte(" "))
	return bytes.ReplaceAll(value, []byte("\r"), []byte(" "))
}

// headRows is Head over a feed. It waits for the first record and no longer.
func (s *Source) headRows(n int) (lines [][]byte) {
	for i := 0; len(lines) < n; i++ {
		if i == len(s.rows) && (len(lines) > 0 && !s.feed.Ready() || !s.pull()) {
			break
		}
		if row := s.rows[i]; row.Aside == "" && !row.Lost {
			lines = append(lines, row.Value)
		}
	}
	return lines
}

// moreRows is More over a feed.
func (s *Source) moreRows(limit int) bool {
	had := len(s.rows)
	for range 1 + had/64 {
		if s.raw.n+int64(len(s.rows)) >= int64(limit) || !s.pull() {
			break
		}
	}
	return len(s.rows) > had
}
