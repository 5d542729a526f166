package ingest

import (
	"bytes"

	"github.com/tracecheck/tracecheck/ingest/internal/shape"
)

// HoldsSeveral reports whether a line of text seems to be several lines of a log: they stand side by side, or their ends
// were lost or escaped. That is so if a whole line with a message is followed by another that begins with the same day, or
// if the line is very long and has times all over.
func HoldsSeveral(line []byte) bool {
	const long, usualLine = 8 << 10, 1 << 10
	if len(line) >= long {
		return max(countClocks(line), countEscapedLines(line))*usualLine >= len(line)
	}
	if shape.Object(line) { // its fields may have times, and so may a stack trace
		return bytes.Contains(line, []byte("}\t{\"")) || bytes.Contains(line, []byte("│{\""))
	}
	const day, shortestMessage = len("2026-03-01"), 48
	first := -1 // where the first line begins
	for at := range line {
		switch {
		case at > 0 && !endsLine(line[:at]) || line[at] == ' ' || !shape.BeginsLine(line[at:]):
		case first < 0:
			first = at
		case at-first >= shortestMessage && bytes.HasPrefix(line[at:], line[first:first+day]) && hasLevel(line[first:at]) && hasLevel(line[at:]):
			return true
		}
	}
	return false
}

// endsLine reports whether a text ends as a column or an escaped line does.
func endsLine(text []byte) bool {
	switch text[len(text)-1] {
	case '\t', '|', '"':
		return true
	case ' ':
		return bytes.HasSuffix(text, []byte("  ")) || bytes.HasSuffix(text, []byte("| ")) || bytes.HasSuffix(text, []byte("│ "))
	}
	return bytes.HasSuffix(text, []byte(`\n`)) || bytes.HasSuffix(text, []byte("│"))
}

// hasLevel reports whether a line has a level soon after its time, as a word or as one letter.
func hasLevel(line []byte) bool {
	const soon = 64
	start := bytes.ToLower(line[:min(len(line), soon)])
	for _, level := range append([]string{"notice", "[inf]", "[wrn]", "[err]", " i | ", " w | ", " n | "}, levels...) {
		if bytes.Contains(start, []byte(level)) {
			return true
		}
	}
	return false
}

func countClocks(text []byte) (n int) {
	for at := 2; at < len(text); at++ {
		if text[at] == ':' && shape.Like(text[at-2:], "00:00:00") {
			n++
		}
	}
	return n
}

// countEscapedLines counts the lines that begin after an escaped line end, or as the next string of a list.
func countEscapedLines(text []byte) int {
	return max(countLinesAfter(text, `\n`), countLinesAfter(text, `","`))
}

func countLinesAfter(text []byte, separator string) (n int) {
	for piece := range bytes.SplitSeq(text, []byte(separator)) {
		if shape.BeginsLine(piece) {
			n++
		}
	}
	return n
}

// BeginsLog reports whether a line begins as that of a log does: it is a JSON object, or has its time first.
func BeginsLog(line []byte) bool { return shape.BeginsLine(line) }

// Glued reports whether a line is several lines of a log, whatever has taken the place of their ends: what begins a line stands in
// it three times, each time with a level. It is quick enough for every line, since it looks only at long ones.
func Glued(line []byte) bool {
	const long = 768
	return len(line) >= long && repeatsBeginning(line)
}

func repeatsBeginning(line []byte) bool {
	const several = 3
	beginning := beginningIn(line)
	if beginning == nil || bytes.Count(line, beginning) < several {
		return false
	}
	n := 0
	for _, piece := range bytes.Split(line, beginning)[1:] {
		if hasLevel(piece) {
			n++
		}
	}
	return n >= several
}

// beginningIn returns the first key of a long line of JSON, or else the day of its first time. It is nil if there is no time.
func beginningIn(line []byte) []byte {
	const day = len("2026-03-01T")
	if line[0] == '{' {
		return line[:day-1]
	}
	for at := day + 2; ; at++ {
		colon := bytes.IndexByte(line[at:], ':')
		if colon < 0 {
			return nil
		}
		if at += colon; shape.Like(line[at-2:], "00:00:00") {
			return line[at-2-day : at-2]
		}
	}
}
