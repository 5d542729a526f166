package ingest

import (
	"bytes"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/ingest/internal/shape"
)

// People and tools that shorten a log mostly say so in its place:
//
//	[...]
//	<snip>
//	... [1,204 lines truncated] ...
//	Skipping 1,234 KB.. Full Log
//
// Such a marker has no time, as a line of the log has, so a few plain words tell it from a server's own message.

// longestMarker is how long a marker may be, in bytes.
const longestMarker = 160

var (
	// omissions say that something is left out, and amounts say that it is a part of a log.
	omissions = strings.Fields("truncated truncating omitted omitting skipped skipping snip snipped elided cut trimmed " +
		"suppressed dropped lost removed deleted hidden discarded exceeded")
	amounts = strings.Fields("lines line messages output log logs kb kib mb mib bytes characters chars")
)

// MarksGap reports whether a line says that lines of the log are left out in its place.
func MarksGap(line []byte) bool {
	if !mayMarkGap(line) {
		return false
	}
	inner := bytes.Trim(line, " -=*#~_()[]<>")
	if isEllipsis := len(bytes.Trim(inner, ". …⋮")) == 0; isEllipsis {
		dots := bytes.Count(inner, []byte("."))
		return dots >= 3 && dots <= 6 || bytes.ContainsAny(inner, "…⋮") // more are a progress bar
	}
	setOff := len(inner) < len(bytes.TrimSpace(line)) && line[0] != inner[0] || bytes.Contains(inner, []byte("..")) || bytes.Contains(inner, []byte("…"))
	if !setOff || bytes.ContainsAny(inner, `={}"`) {
		return false
	}
	words := strings.FieldsFunc(strings.ToLower(string(inner)), func(c rune) bool { return c < 'a' || c > 'z' })
	has := func(list []string) bool {
		return slices.ContainsFunc(words, func(word string) bool { return slices.Contains(list, word) })
	}
	switch {
	case has(levels): // a message of a log without times
		return false
	case len(words) == 1:
		return has(omissions)
	}
	return has(amounts) && (has(omissions) || slices.Contains(words, "more"))
}

var levels = strings.Fields("trace debug info warn warning error fatal")

// mayMarkGap rules out nearly all lines of a log at once. One that begins with a tab continues a message, as the
// "... 12 more" of a stack trace does.
func mayMarkGap(line []byte) bool {
	return len(line) > 0 && len(line) <= longestMarker && line[0] != '\t' && !beginsAsUsual(line) && !shape.HasClock(line)
}

// beginsAsUsual reports whether a line that is not empty begins with a brace, or with a year as its first or second byte.
func beginsAsUsual(line []byte) bool {
	if !shape.Digit(line[0]) {
		if line[0] == '{' {
			return true
		}
		line = line[1:]
	}
	return shape.FourDigits(line)
}

// mayDropLines reports whether a program collects the lines of others.
func mayDropLines(program string) bool {
	return strings.Contains(program, "journal") || strings.Contains(program, "syslog")
}

// droppedBy returns a marker for a line in which journald or syslog says that it has dropped some, or else nil. program is
// the one that wrote the line.
func droppedBy(program string, line []byte) []byte {
	if !mayDropLines(program) {
		return nil
	}
	text := bytes.TrimSpace(line[max(shape.ISOTime(line), shape.SyslogTime(line)):])
	if marker := slices.Concat([]byte("["), text, []byte("]")); MarksGap(marker) {
		return marker
	}
	return nil
}
