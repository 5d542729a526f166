package ingest

import (
	"bytes"
	"io"
)

// Sample returns lines from all over a file, in their order: all of a short one, and those at some places of a long
// one. Of a long compressed file it returns the beginning. It consumes no line.
func (s *Source) Sample() [][]byte {
	const scanned = 2 << 20
	s.settle()
	file, seekable := s.closer.(io.ReaderAt)
	if s.size > scanned && seekable && !s.Packed() && s.mark == nil {
		return linesAt(file, s.size)
	}
	if room := min(int(s.size)+1, scanned+gulp); s.buf != nil && room > len(s.buf) {
		s.buf = append(make([]byte, 0, room), s.buf[:s.end]...)[:room]
	}
	for s.size > 0 && s.More(scanned) {
	}
	return s.Head(scanned)
}

// linesAt returns the whole lines at some places of a file.
func linesAt(file io.ReaderAt, size int64) (lines [][]byte) {
	const places, each = 128, 2 << 10
	for i := range int64(places + 1) {
		buf := make([]byte, each)
		n, _ := file.ReadAt(buf, (size-each)*i/places) // an error shows when the file is read
		_, text, _ := bytes.Cut(buf[:n], []byte("\n"))
		for line := range bytes.Lines(text) {
			if line, whole := bytes.CutSuffix(line, []byte("\n")); whole {
				lines = append(lines, line)
			}
		}
	}
	return lines
}
