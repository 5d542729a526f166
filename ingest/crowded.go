package ingest

import (
	"bytes"

	"github.com/tracecheck/tracecheck/ingest/internal/shape"
)

// Glued reports whether a line, without its prefix, seems to be several lines of a log: they stand side by side, or their ends
// were lost or escaped. What begins a line must stand in it again, each time with a level: once after the end of a column or an
// escaped line, or twice anywhere in a long line. A huge list of lines needs no levels. The test is quick enough for every line.
func Glued(line []byte) bool {
	const long, huge, usual, shortestMessage = 768, 8 << 10, 1 << 10, 32
	if len(line) >= huge && max(countLinesAfter(line, `\n`), countLinesAfter(line, `","`))*usual >= len(line) {
		return true
	}
	beginning := beginningIn(line)
	if beginning == nil || bytes.Count(line, beginning) < 2 {
		return false
	}
	lines, followsLine := 0, false
	for _, piece := range bytes.Split(line, beginning)[1:] {
		isLine := hasLevel(piece)
		if isLine && followsLine {
			return true
		}
		if isLine {
			lines++
		}
		followsLine = isLine && len(piece) >= shortestMessage && endsLine(bytes.TrimSuffix(piece, []byte("[")))
	}
	return lines > 2 && len(line) >= long
}

// HoldsSeveral is another name of [Glued].
func HoldsSeveral(line []byte) bool { return Glued(line) }

// beginningIn returns the first key of a line of JSON, or else the day before its first time. It is nil if there is neither.
func beginningIn(line []byte) []byte {
	const day, hour = len("2026-03-01T"), len("10")
	if len(line) < day {
		return nil
	}
	if line[0] == '{' {
		return line[:day-1]
	}
	for at := hour + 1; ; at++ {
		colon := bytes.IndexByte(line[at:], ':')
		if colon < 0 {
			return nil
		}
		if at += colon; shape.Like(line[at-hour:], "00:00:00") {
			return line[max(0, at-hour-day):max(day, at-hour)]
		}
	}
}

// endsLine reports whether a text ends as a column or an escaped line does.
func endsLine(text []byte) bool {
	for _, end := range []string{"\t", "  ", "|", "| ", "│", "│ ", `\n`, `","`} {
		if bytes.HasSuffix(text, []byte(end)) {
			return true
		}
	}
	return false
}

func countLinesAfter(text []byte, separator string) (n int) {
	for piece := range bytes.SplitSeq(text, []byte(separator)) {
		if shape.BeginsLine(piece) {
			n++
		}
	}
	return n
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

// BeginsLog reports whether a line begins as that of a log does: it is a JSON object, or has its time first.
func BeginsLog(line []byte) bool { return shape.BeginsLine(line) }
