package ingest

import (
	"bufio"
	"bytes"
	"compress/bzip2"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
	"golang.org/x/text/encoding/unicode"
)

// chunk is how much is read at a time.
const chunk = 256 << 10

// keptOfLong is how much of a line longer than [MaxLine] is delivered.
const keptOfLong = 4 << 10

// Source is a stream of lines: a file, or standard input.
type Source struct {
	name   string
	number int   // goes into every [spec.Ref]
	size   int64 // in bytes; -1 for a pipe or a feed

	raw    *counter
	packed bool // compressed, or in UTF-16
	closer io.Closer
	r      io.Reader

	buf        []byte // buf[start:end] is read and not delivered
	start, end int
	filled     int64  // bytes that were ever in buf
	gaps       Gapped // nil if the reader cannot report gaps
	line       uint64 // how many lines were delivered
	from       uint64 // when reading backwards, the number of lines plus 1; otherwise 0
	eof        bool
	err        error

	part    *partReader // if the lines are one of several joined logs; otherwise nil
	numbers Numbered    // nil if the lines are numbered as they come

	skipped uint64    // lines that an earlier process has read, see [Continue]
	wrapped unwrapper // nil if the lines are not wrapped

	feed Feed  // in place of r and buf; otherwise nil
	rows []Row // read from feed and not delivered

	strands []*strand // of a [Braid], in place of r and buf; otherwise nil
	last    *strand   // the one whose line was delivered last

	mayGoAhead bool // see [Source.ReadAhead]
	parse      Parser
	ahead      *ahead // reads in place of this source; otherwise nil
}

// counter counts the bytes that were read from the underlying file.
type counter struct {
	r io.Reader
	n int64
}

func (c *counter) Read(p []byte) (int, error) {
	n, err := c.r.Read(p)
	c.n += int64(n)
	return n, err
}

// Open opens a path; "-" is standard input. The number is put into every [spec.Ref].
func Open(path string, number int) (*Source, error) {
	if path == "-" {
		return NewReader(os.Stdin, "<stdin>", number)
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	info, err := f.Stat()
	if err == nil && info.IsDir() {
		err = fmt.Errorf("%s: is a folder", path)
	}
	if err != nil {
		f.Close()
		return nil, err
	}
	s, err := NewReader(f, path, number)
	if err != nil {
		f.Close()
		return nil, err
	}
	s.closer = f
	if info.Mode().IsRegular() {
		s.size = info.Size()
	}
	return s, nil
}

// NewReader returns a Source over any reader. It detects gzip, zstd, bzip2 and UTF-16 by their first bytes. Some
// Windows tools save logs as UTF-16.
func NewReader(r io.Reader, name string, number int) (*Source, error) {
	s := &Source{name: name, number: number, size: -1, raw: &counter{r: r}}
	peek := bufio.NewReaderSize(s.raw, 64<<10) // what one read of a file brings is what Head shows
	head, err := peek.Peek(4)
	if err != nil && err != io.EOF && len(head) == 0 {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	if s.r, err = unpack(peek); err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	s.packed = s.r != io.Reader(peek)
	s.buf = make([]byte, chunk)
	s.gaps, _ = r.(Gapped)
	s.numbers, _ = r.(Numbered)
	return s, nil
}

// Gapped is a reader that marks possibly missing lines with an empty line. Missing returns the reason, or "" for a
// line that really was empty.
type Gapped interface {
	Missing(at int64) (why string)
}

// unpack decompresses or decodes a file according to its first bytes.
func unpack(peek *bufio.Reader) (io.Reader, error) {
	head, _ := peek.Peek(4) // a shorter file is plain text
	switch {
	case bytes.HasPrefix(head, []byte{0x1f, 0x8b}):
		return gzip.NewReader(peek)
	case bytes.HasPrefix(head, []byte{0x28, 0xb5, 0x2f, 0xfd}):
		return zstd.NewReader(peek, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(128<<20))
	case bytes.HasPrefix(head, []byte("BZh")):
		return bzip2.NewReader(peek), nil
	case bytes.HasPrefix(head, []byte{0xff, 0xfe}), bytes.HasPrefix(head, []byte{0xfe, 0xff}):
		return unicode.UTF16(unicode.LittleEndian, unicode.ExpectBOM).NewDecoder().Reader(peek), nil
	}
	return peek, nil
}

// Packed reports whether the file is compressed, in UTF-16, or the output of go test -json.
func (s *Source) Packed() bool { return s.packed || isGoTest(s.first()) }

// Name returns the name for reports.
func (s *Source) Name() string { return s.name }

// Continue reads the rest of a plain text. lines is how many were read before. Unlike [NewReader], it does not wait for
// the first bytes.
func Continue(r io.Reader, name string, lines uint64) *Source {
	s := &Source{name: name, size: -1, raw: &counter{r: r}, buf: make([]byte, chunk), line: lines, skipped: lines}
	s.r = s.raw
	s.gaps, _ = r.(Gapped)
	return s
}

// Lines returns how many lines were delivered.
func (s *Source) Lines() uint64 { return s.line }

// Passed returns how many bytes of the lines were delivered. While a line is being delivered, it is where that begins.
func (s *Source) Passed() int64 { return s.filled - int64(s.end-s.start) }

// Size returns the bytes of the underlying file, or -1 if that is not known.
func (s *Source) Size() int64 { return s.size }

// Offset returns how many bytes of the underlying file were read.
func (s *Source) Offset() int64 {
	if s.part != nil {
		return s.part.all.Offset()
	}
	n := s.raw.n
	for _, t := range s.strands {
		n += t.Offset()
	}
	return n
}

// Err returns what ended the reading, with the name and the line reached; nil
// at a proper end.
func (s *Source) Err() error {
	err := s.err
	for _, t := range s.strands {
		err = errors.Join(err, t.Err())
	}
	return err
}

// ended is what a reader of the lines returns after the last one.
func (s *Source) ended() error {
	if s.err != nil {
		return s.err
	}
	return io.EOF
}

// Close closes the underlying file.
func (s *Source) Close() error {
	if s.ahead != nil {
		s.stopAhead()
	}
	if s.closer == nil {
		return closeStrands(s.strands)
	}
	return s.closer.Close()
}

// Next reads the next line into rec. It returns false at the end, or after an
// error, once everything that came before was delivered.
func (s *Source) Next(rec *Record) bool {
	rec.Parsed = nil
	switch {
	case s.ahead != nil:
		return s.nextAhead(rec)
	case s.feed != nil:
		return s.nextRow(rec)
	case s.strands != nil:
		return s.nextOfStrands(rec)
	case s.mayGoAhead && s.Passed() >= worthAhead:
		s.goAhead()
		return s.nextAhead(rec)
	}
	scanned := 0 // bytes already searched for a line end
	for {
		if i := bytes.IndexByte(s.buf[s.start+scanned:s.end], '\n'); i >= 0 {
			n := scanned + i
			if n > MaxLine {
				return s.skipLong(rec)
			}
			s.deliver(rec, s.buf[s.start:s.start+n], 0)
			s.start += n + 1
			return true
		}
		scanned = s.end - s.start
		if s.eof {
			if scanned == 0 {
				return false
			}
			s.deliver(rec, s.buf[s.start:s.end], Unterminated)
			s.start = s.end
			return true
		}
		if scanned > MaxLine {
			return s.skipLong(rec)
		}
		s.fill()
	}
}

// skipLong delivers the beginning of a line that is too long and skips the
// rest of it.
func (s *Source) skipLong(rec *Record) bool {
	kept := bytes.Clone(s.buf[s.start : s.start+keptOfLong])
	flaws := TooLong
	for {
		if i := bytes.IndexByte(s.buf[s.start:s.end], '\n'); i >= 0 {
			s.start += i + 1
			break
		}
		s.start, s.end = 0, 0
		if s.eof {
			flaws |= Unterminated
			break
		}
		s.fill()
	}
	s.deliver(rec, kept, flaws)
	return true
}

// fill reads once more, making room as needed.
func (s *Source) fill() {
	if s.end == len(s.buf) {
		if s.start > 0 {
			copy(s.buf, s.buf[s.start:s.end])
			s.start, s.end = 0, s.end-s.start
		} else {
			s.buf = append(s.buf, make([]byte, len(s.buf))...)
		}
	}
	n, err := s.r.Read(s.buf[s.end:])
	s.end += n
	s.filled += int64(n)
	if err != nil {
		s.eof = true
		if !errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			s.err = fmt.Errorf("%s:%d: %w", s.name, s.line, err)
		}
	}
}

// deliver unwraps a line and fills rec with it. The first line decides how all lines are wrapped.
func (s *Source) deliver(rec *Record, line []byte, flaws Flaws) {
	s.line++
	if s.line == s.skipped+1 {
		if s.skipped > 0 && len(line) == 0 { // the mark of a gap does not show how lines are wrapped
			s.skipped++
		}
		line = bytes.TrimPrefix(line, bom)
		if isGoTest(line) {
			s.wrapped = &goTest{begun: make(map[string][]byte)}
		} else {
			s.wrapped = frameOf(s.headLines(framesSeen))
		}
	}
	if n := len(line); n > 0 && line[n-1] == '\r' {
		line = line[:n-1]
	}
	rec.Aside = ""
	if s.gaps != nil && len(line) == 0 {
		if rec.Aside = s.gaps.Missing(s.Passed()); rec.Aside != "" {
			flaws |= Lost
		}
	}
	if s.wrapped != nil && flaws&(TooLong|Lost) == 0 {
		line, rec.Aside = s.wrapped.unwrap(line)
	}
	number := s.line
	switch {
	case s.from > 0:
		number = s.from - number
	case s.numbers != nil:
		number = s.numbers.NextNumber()
	}
	rec.Data, rec.Ref, rec.Flaws = line, MakeRef(s.number, number), flaws|flawsOf(line)
}

// bom is the byte order mark, which some editors put before the first line.
var bom = []byte("\xef\xbb\xbf")

// first returns the first line without consuming it. It waits for it.
func (s *Source) first() []byte {
	for !s.eof && s.end < len(s.buf) && bytes.IndexByte(s.buf[s.start:s.end], '\n') < 0 {
		s.fill()
	}
	line, _, _ := bytes.Cut(bytes.TrimPrefix(s.buf[s.start:s.end], bom), []byte("\n"))
	return line
}

// Head returns up to n of the first lines without consuming them, as far as one
// buffer holds them. It waits for the first whole line and no longer.
func (s *Source) Head(n int) [][]byte {
	switch {
	case s.feed != nil:
		return s.headRows(n)
	case s.strands != nil:
		return s.strands[0].Head(n)
	}
	if isGoTest(s.first()) {
		return s.headTests(n)
	}
	lines := s.headLines(n)
	if f := frameOf(lines[:min(len(lines), framesSeen)]); f != nil {
		var inner [][]byte
		for _, line := range lines {
			if line, aside := f.unwrap(line); aside == "" {
				inner = append(inner, line)
			}
		}
		return inner
	}
	return lines
}

// mostAhead bounds what is read of a pipe and not consumed.
const mostAhead = 64 << 20

// More buffers more input, so that [Source.Head] shows more lines. It reads a file up to limit bytes. On a pipe it
// waits until the buffer has grown by a sixteenth. It returns false if there is no more.
func (s *Source) More(limit int) bool {
	if s.feed != nil || s.strands != nil {
		return false
	}
	had := s.end - s.start
	if s.size < 0 {
		limit = min(had+1+had/16, mostAhead)
	}
	for !s.eof && s.end-s.start < limit {
		s.fill()
	}
	return s.end-s.start > had
}

// framesSeen is how many lines decide whether lines are wrapped.
const framesSeen = 16

// headLines is Head without unwrapping.
func (s *Source) headLines(n int) (lines [][]byte) {
	rest := bytes.TrimPrefix(s.buf[s.start:s.end], bom)
	for len(lines) < n && len(rest) > 0 {
		line, after, whole := bytes.Cut(rest, []byte("\n"))
		if !whole && len(lines) > 0 && !s.eof {
			break
		}
		lines = append(lines, bytes.TrimSuffix(line, []byte("\r")))
		rest = after
	}
	return lines
}

// headTests is Head for go test's output. Tests print a lot of other text, so it returns the JSON lines first.
func (s *Source) headTests(n int) [][]byte {
	tests := &goTest{begun: make(map[string][]byte)}
	var structured, others [][]byte
	for event := range bytes.Lines(s.buf[s.start:s.end]) {
		line, aside := tests.unwrap(bytes.TrimSpace(event))
		switch {
		case aside != "" || len(line) == 0:
		case line[0] == '{':
			structured = append(structured, line)
		default:
			others = append(others, line)
		}
	}
	lines := append(structured, others...)
	return lines[:min(n, len(lines))]
}
