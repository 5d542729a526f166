package ingest

import (
	"bytes"
	"io"
	"os"
)

// MayGoBack reports whether the times of a file go back by more than some nanoseconds, as they do where one log ends
// and the next begins. Of a long file it looks at some places only, and of a long compressed one at the beginning. It
// consumes no line.
func (s *Source) MayGoBack(by int64) bool {
	const scanned, places = 2 << 20, 128
	var stamps Stamps
	var latest int64
	back := func(line []byte) bool {
		stamp, ok := stamps.Read(line)
		if !ok {
			return false
		}
		was := latest
		latest = stamp.Time
		return stamp.Time < was-by
	}
	s.settle()
	file, seekable := s.closer.(*os.File)
	if s.size > scanned && seekable && !s.Packed() && s.mark == nil {
		return goesBackAt(file, s.size, places, back)
	}
	for s.size > 0 && s.More(scanned) {
	}
	for _, line := range s.Head(scanned) {
		if back(line) {
			return true
		}
	}
	return false
}

// goesBackAt asks back about the whole lines at some places of a file.
func goesBackAt(file io.ReaderAt, size, places int64, back func([]byte) bool) bool {
	buf := make([]byte, 2<<10)
	for i := range places + 1 {
		n, _ := file.ReadAt(buf, (size-int64(len(buf)))*i/places) // an error shows when the file is read
		_, text, _ := bytes.Cut(buf[:n], []byte("\n"))
		for line := range bytes.Lines(text) {
			if line[len(line)-1] == '\n' && back(line) {
				return true
			}
		}
	}
	return false
}
