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

// spool keeps the steps of finished inputs in a temporary file, so that they need no memory.
type spool struct {
	file   *os.File // nil before the first pass
	out    *bufio.Writer
	passes map[*report.Report]*extent
	err    error // the first
}

// extent is where the steps of a pass are.
type extent struct {
	offset int64
	steps  int
}

// begin returns the function that takes the steps of the next pass.
func (s *spool) begin(r *report.Report) func(step) {
	if s.file == nil {
		if s.file, s.err = os.CreateTemp("", "tracecheck"); s.err != nil {
			return func(step) {}
		}
		os.Remove(s.file.Name()) // a broken pipe ends the process at once; Windows refuses this, so remove tries again
		s.out, s.passes = bufio.NewWriterSize(s.file, 1<<16), map[*report.Report]*extent{}
	}
	pass, encoder := &extent{offset: s.size()}, gob.NewEncoder(s.out)
	s.passes[r] = pass
	return func(next step) {
		pass.steps++
		s.err = cmp.Or(s.err, encoder.Encode(&next))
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

// stepsOf yields the steps of the pass that has made a report, once.
func (s *spool) stepsOf(r *report.Report) iter.Seq[step] {
	return func(yield func(step) bool) {
		pass := s.passes[r]
		if pass == nil {
			return
		}
		s.forget(r)
		decoder := gob.NewDecoder(io.NewSectionReader(s.file, pass.offset, s.size()-pass.offset))
		for range pass.steps {
			var next step
			if s.err = cmp.Or(s.err, decoder.Decode(&next)); s.err != nil || !yield(next) {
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
