package ingest

import (
	"bytes"

	"github.com/tracecheck/tracecheck/ingest/internal/shape"
)

// HoldsSeveral reports whether a line of text seems to be several lines of a log. It does if a tab stands before a second
// line that begins like the first, or if it is very long and has times all over.
func HoldsSeveral(line []byte) bool {
	const (
		alike           = len("2026-03-01")
		long, usualLine = 8 << 10, 1 << 10
	)
	if shape.BeginsLine(line) && len(line) > alike && bytes.IndexByte(line, '\t') >= 0 {
		if _, next, found := bytes.Cut(line, append([]byte{'\t'}, line[:alike]...)); found && shape.HasClock(next) {
			return true
		}
	}
	if len(line) < long {
		return false
	}
	times := 0
	for at := range line {
		if line[at] == ':' && at >= 2 && shape.Like(line[at-2:], "00:00:00") {
			times++
		}
	}
	return times*usualLine >= len(line)
}
