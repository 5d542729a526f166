package main

import (
	"bytes"
	"fmt"
	"io"
	"slices"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/skipped"
	"github.com/tracecheck/tracecheck/report"
)

// contextPrinter prints each finding with the n lines of its log before and after it, for --context. A finding waits until
// those lines have been read. If skimming has skipped some, it waits for the end of its trace, where they are fetched.
type contextPrinter struct {
	n    int
	w    io.Writer
	text report.TextOptions

	now     *recent // the log of the current line
	waiting []*pendingFinding
}

// recent is the current line of a log and the n before it, oldest first.
type recent struct {
	trace *check.Trace
	lines []contextLine
}

// contextLine is a line that may be shown.
type contextLine struct {
	number  uint64
	text    []byte      // up to one byte more than is shown
	skipped skipped.Run // the line, if it is yet to be fetched; otherwise zero
}

func (l contextLine) isSkipped() bool { return l.skipped.Lines > 0 }

// pendingFinding is a finding with the lines around its own.
type pendingFinding struct {
	finding *report.Finding
	log     *recent
	lines   []contextLine
	missing int // lines after it that are still to come
}

// begins returns the watcher that collects the lines of a trace.
func (s *contextPrinter) begins(t *check.Trace) check.Watcher {
	type logFile struct {
		log  int
		file string
	}
	logs := map[logFile]*recent{}
	var before skipped.Run
	return check.Watcher{
		Skipped: func(run skipped.Run) { before = run },
		Line: func(rec *ingest.Record) error {
			log, _ := t.Current()
			at, text := t.Place(rec.Ref), rec.Text()
			key := logFile{log, at.Source}
			if logs[key] == nil {
				logs[key] = &recent{trace: t}
			}
			s.now = logs[key]
			s.addSkipped(before)
			before = skipped.Run{}
			s.add(contextLine{number: at.Line, text: bytes.Clone(text[:min(len(text), clipped+1)])})
			return s.writeComplete()
		},
	}
}

// addSkipped adds the lines at both ends of a run. No finding can be near the others.
func (s *contextPrinter) addSkipped(run skipped.Run) {
	n := uint64(s.n)
	for added := uint64(0); run.Lines > 0; added++ {
		if added == n && run.Lines > n {
			_, run = run.Cut(run.Lines - n)
		}
		var line contextLine
		line.skipped, run = run.Cut(1)
		s.add(line)
	}
}

// add takes the next line of the current log.
func (s *contextPrinter) add(line contextLine) {
	r := s.now
	r.lines = append(r.lines[max(0, len(r.lines)-s.n):], line)
	for _, w := range s.waiting {
		if w.missing > 0 && w.log == r {
			w.lines = append(w.lines, line)
			w.missing--
		}
	}
}

// finding receives a finding. One about an earlier line gets no context, because the lines around it are gone.
func (s *contextPrinter) finding(f *report.Finding) {
	w := &pendingFinding{finding: f}
	switch {
	case f.Around != nil:
		w.lines = s.ownLines(f)
	case f.Line != nil && s.isPresent(f):
		w.log, w.lines, w.missing = s.now, slices.Clone(s.now.lines), s.n
	}
	s.waiting = append(s.waiting, w)
}

// ownLines takes the context from a finding that brings it along.
func (s *contextPrinter) ownLines(f *report.Finding) (lines []contextLine) {
	n := uint64(s.n)
	for _, e := range f.Around {
		if e.Pos.Source == f.Pos.Source && e.Pos.Line+n >= f.Pos.Line && e.Pos.Line <= f.Pos.Line+n {
			lines = append(lines, contextLine{number: e.Pos.Line, text: e.Text})
		}
	}
	return lines
}

// isPresent reports whether a finding is about the line that was read last.
func (s *contextPrinter) isPresent(f *report.Finding) bool {
	if s.now == nil {
		return false
	}
	last := s.now.lines[len(s.now.lines)-1]
	return f.Pos.Line == last.number && bytes.HasPrefix(f.Line, last.text)
}

// writeComplete prints the findings that wait for nothing any more, in their order.
func (s *contextPrinter) writeComplete() error {
	for len(s.waiting) > 0 && s.waiting[0].missing == 0 && !slices.ContainsFunc(s.waiting[0].lines, contextLine.isSkipped) {
		if err := s.write(); err != nil {
			return err
		}
	}
	return nil
}

// flush prints the findings that are still waiting at the end of a trace. They are printed even if their lines are gone.
func (s *contextPrinter) flush() error {
	unfetched := s.fetch()
	for len(s.waiting) > 0 {
		if err := s.write(); err != nil {
			return err
		}
	}
	s.now = nil
	return unfetched
}

// fetch reads the skipped lines of the waiting findings. Finished traces are checked one by one, so all are from one.
func (s *contextPrinter) fetch() error {
	var trace *check.Trace
	var wanted []*contextLine
	var runs []skipped.Run
	for _, w := range s.waiting {
		for i, line := range w.lines {
			if line.isSkipped() {
				trace, wanted, runs = w.log.trace, append(wanted, &w.lines[i]), append(runs, line.skipped)
			}
		}
	}
	if trace == nil {
		return nil
	}
	fetched, err := trace.Fetch(runs, clipped+1)
	for i, lines := range fetched {
		*wanted[i] = contextLine{number: lines[0].Number, text: lines[0].Text}
	}
	return err
}

// write writes the finding that has waited longest.
func (s *contextPrinter) write() error {
	w := s.waiting[0]
	s.waiting = s.waiting[1:]
	if err := report.Text(s.w, w.finding, s.text); err != nil {
		return err
	}
	lines := slices.DeleteFunc(w.lines, contextLine.isSkipped)
	if len(lines) == 0 {
		return nil
	}
	width := 0
	for _, line := range lines {
		width = max(width, len(fmt.Sprint(line.number)))
	}
	var b bytes.Buffer
	for _, line := range lines {
		mark := ' '
		if line.number == w.finding.Pos.Line {
			mark = '>'
		}
		fmt.Fprintf(&b, "%c %*d | %s\n", mark, width, line.number, clip(line.text))
	}
	b.WriteByte('\n')
	_, err := s.w.Write(b.Bytes())
	return err
}

// clipped is how much of a line the context shows, in bytes.
const clipped = 120

// clip returns a shortened copy of a line without control characters.
func clip(line []byte) []byte {
	more := len(line) > clipped
	line = bytes.ToValidUTF8(line[:min(len(line), clipped)], []byte("\uFFFD"))
	line = bytes.Map(func(r rune) rune {
		if !report.Printable(r) {
			return '·'
		}
		return r
	}, line)
	if more {
		line = append(line, "…"...)
	}
	return line
}
