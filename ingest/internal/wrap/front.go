package wrap

import (
	"bytes"

	"github.com/tracecheck/tracecheck/ingest/internal/shape"
)

// A reader that is told how each line looks can try it with and without each prefix. So it needs no [Form], and one line decides.

// knownFronts are the prefixes that their syntax gives away.
var knownFronts = []layer{
	func(l *Line) bool { _, _, ok := cutCRI(l); return ok },
	cutKubectl, cutCompose, cutGrep, cutSyslog, cutSyslog5424, cutLogcli, cutPodAndContainer,
}

// CutFront takes the outermost prefix of a collector off a line. origin is the server's place, if the prefix names one.
func CutFront(text []byte) (rest, origin []byte, ok bool) {
	var l Line
	for _, cut := range knownFronts {
		if l = (Line{Text: text}); cut(&l) && bytes.HasSuffix(text, l.Text) {
			return l.Text, l.from.narrowest(), true
		}
	}
	return text, nil, false
}

// narrowest returns the name that most likely tells one server from the others.
func (f *from) narrowest() []byte {
	for _, name := range [...][]byte{f.file, f.pod, f.host} {
		if name != nil {
			return name
		}
	}
	return f.container
}

// cutPodAndContainer is [cutStern] for a pod that is named after its container. Any other two words may be the program's own.
func cutPodAndContainer(l *Line) bool {
	return cutStern(l) && bytes.HasPrefix(l.from.pod, l.from.container)
}

// CutAnyTime takes a time off the beginning of a line, in any form in which a wrapper writes one.
func CutAnyTime(text []byte) (rest []byte, ok bool) {
	const shortestEpoch = len("1772359200")
	inner, inBrackets := bytes.CutPrefix(text, []byte("["))
	n := max(shape.ISOTime(inner), shape.SyslogTime(inner))
	if shape.Like(inner, "00:00:00") {
		n = len("00:00:00")
	}
	if digits := shape.Digits(inner); digits >= shortestEpoch {
		n = digits
	}
	if inBrackets && shape.Like(inner[n:], "]") {
		n++
	} else if inBrackets {
		return text, false
	}
	if n == 0 || !blankAt(inner, n) {
		return text, false
	}
	return inner[n+1:], true
}
