package steps

import (
	"bufio"
	"cmp"
	"encoding/gob"
	"io"
	"iter"
	"os"

	"github.com/tracecheck/tracecheck/report"
)

// spool keeps the rows of finished inputs in a temporary file, so that they need no memory.
type spool struct {
	file   *os.File // nil before the first pass
	out    *bufio.Writer
	passes map[*report.Report]*extent
	err    error // the first
}

// extent is where the rows of a pass are.
type extent struct {
	offset int64
	rows   int
}

// begin returns the function that takes the rows of the next pass.
func (s *spool) begin(r *report.Report) func(row) {
	if s.file == nil {
		if s.file, s.err = os.CreateTemp("", "tracecheck"); s.err != nil {
			return func(row) {}
		}
		os.Remove(s.file.Name()) // a broken pipe ends the process at once; Windows refuses this, so remove tries again
		s.out, s.passes = bufio.NewWriterSize(s.file, 1<<16), map[*report.Report]*extent{}
	}
	pass, encoder := &extent{offset: s.size()}, gob.NewEncoder(s.out)
	s.passes[r] = pass
	return func(step row) {
		pass.rows++
		s.err = cmp.Or(s.err, encoder.Encode(&step))
	}
}

// size writes what is buffered, and returns the size of the file.
func (s *spool) size() int64 {
	s.err = cmp.Or(s.err, s.out.Flush())
	size, err := s.file.Seek(0, io.SeekEnd)
	s.err = cmp.Or(s.err, err)
	return size
}

func (s *spool) forget(r *report.Report) { delete(s.passes, r) }

// rowsOf yields the rows of the pass that has made a report, once.
func (s *spool) rowsOf(r *report.Report) iter.Seq[row] {
	return func(yield func(row) bool) {
		pass := s.passes[r]
		if pass == nil {
			return
		}
		s.forget(r)
		decoder := gob.NewDecoder(io.NewSectionReader(s.file, pass.offset, s.size()-pass.offset))
		for range pass.rows {
			var step row
			if s.err = cmp.Or(s.err, decoder.Decode(&step)); s.err != nil || !yield(step) {
				return
			}
		}
	}
}

func (s *spool) remove() {
	if s.file != nil {
		s.file.Close()
		os.Remove(s.file.Name())
	}
}
