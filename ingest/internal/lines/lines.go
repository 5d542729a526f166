// Package lines carries text between the stages of the reader, with the place of each line in the user's file.
package lines

import (
	"bufio"
	"bytes"
	"io"
)

// Max is the longest line in bytes.
const Max = 16 << 20

// Mark is what is known of a line beside its text.
type Mark struct {
	Number uint64 // in the user's file, from 1
	Time   int64  // of its wrapper, in nanoseconds since 1970; 0 if there is none
	Flaws  uint8  // as in ingest.Record

	Skipped, SkippedBytes uint32 // the quiet lines before it that the text leaves out
}

// Marked is a reader that has a mark for each of its lines. Call NextMark once for each line.
type Marked interface {
	io.Reader
	NextMark() Mark
}

// Reader is a [Marked] over a function that makes lines.
type Reader struct {
	// Next returns a line without its end, which need only last until the next call. It returns io.EOF at the end.
	Next func() ([]byte, Mark, error)
	// Ready reports whether Next has input at hand. A line must not wait for later ones. Nil means always.
	Ready func() bool

	text  bytes.Buffer // made and not yet read
	marks []Mark       // of the lines that nobody has asked about, from first on
	first int
	err   error
}

func (r *Reader) Read(p []byte) (int, error) {
	if r.first > len(r.marks)/2 {
		r.marks = append(r.marks[:0], r.marks[r.first:]...)
		r.first = 0
	}
	for r.err == nil && r.text.Len() < len(p) {
		if r.text.Len() > 0 && r.Ready != nil && !r.Ready() {
			break
		}
		line, mark, err := r.Next()
		if r.err = err; err == nil {
			r.text.Write(line)
			r.text.WriteByte('\n')
			r.marks = append(r.marks, mark)
		}
	}
	if r.text.Len() == 0 {
		return 0, r.err
	}
	return r.text.Read(p)
}

// NextMark implements [Marked].
func (r *Reader) NextMark() Mark {
	r.first++
	return r.marks[r.first-1]
}

// Scanner cuts text into lines and counts them.
type Scanner struct {
	*bufio.Reader
	Number uint64 // of the last line that was returned
	long   []byte
}

// NewScanner returns a scanner that is before the first line.
func NewScanner(r io.Reader) *Scanner { return &Scanner{Reader: bufio.NewReaderSize(r, 64<<10)} }

// Ready reports whether more than a line end can be read without waiting.
func (s *Scanner) Ready() bool { return s.Buffered() > len("\r\n") }

// Line returns the next line without its end, valid until the next call. Of a line longer than [Max] it returns
// enough to show that.
func (s *Scanner) Line() ([]byte, error) {
	line, err := s.ReadSlice('\n')
	if err == bufio.ErrBufferFull {
		s.long = append(s.long[:0], line...)
		for err == bufio.ErrBufferFull {
			line, err = s.ReadSlice('\n')
			if len(s.long) <= Max+len("\r\n") {
				s.long = append(s.long, line...)
			}
		}
		line = s.long
	}
	if len(line) == 0 || err != nil && err != io.EOF {
		return nil, err
	}
	s.Number++
	return bytes.TrimRight(line, "\r\n"), nil
}

// Map returns a text in which change has been applied to each line. The lines keep their numbers.
func Map(r io.Reader, change func([]byte) []byte) io.Reader {
	s := NewScanner(r)
	mapped := &Reader{Ready: s.Ready}
	mapped.Next = func() ([]byte, Mark, error) {
		mapped.first = len(mapped.marks) // nobody asks for them
		line, err := s.Line()
		return change(line), Mark{}, err
	}
	return struct{ io.Reader }{mapped}
}

// Split returns up to n whole lines of the beginning of a text. The last line needs no end if it is the only one, or
// if whole says that the text ends there.
func Split(text []byte, n int, whole bool) (lines [][]byte) {
	if len(text) > 0 {
		lines = make([][]byte, 0, min(n, bytes.Count(text, []byte("\n"))+1))
	}
	for len(lines) < n && len(text) > 0 {
		line, rest, ended := bytes.Cut(text, []byte("\n"))
		if !ended && len(lines) > 0 && !whole {
			break
		}
		lines = append(lines, bytes.TrimRight(line, "\r"))
		text = rest
	}
	return lines
}
