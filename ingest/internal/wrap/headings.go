package wrap

import (
	"bytes"

	"github.com/tracecheck/tracecheck/ingest/internal/export"
	"github.com/tracecheck/tracecheck/ingest/internal/shape"
)

// headings is a line of its own above each log.
var headings = kind{"logs with a heading each", true, func(head [][]byte, _ export.Fields) func(*Stack) layer {
	read := headingOf(head)
	if read == nil {
		return nil
	}
	return func(*Stack) layer {
		var above from
		return func(l *Line) bool {
			if f, ok := read(l.Text); ok {
				above = from{file: bytes.Clone(f.file), host: bytes.Clone(f.host), namespace: bytes.Clone(f.namespace), pod: bytes.Clone(f.pod), container: bytes.Clone(f.container)}
				l.Text = l.Text[:0]
			}
			l.name(&l.from.file, above.file)
			l.name(&l.from.host, above.host)
			l.name(&l.from.namespace, above.namespace)
			l.name(&l.from.pod, above.pod)
			l.name(&l.from.container, above.container)
			return true
		}
	}
}}

// heading reads a line that names the origin of those below it.
type heading func(line []byte) (from, bool)

// headingOf returns the kind of heading above the first log line, or nil.
func headingOf(head [][]byte) heading {
	if len(head) > 1 && string(head[0]) == "{" && bytes.Contains(bytes.Join(head[:min(4, len(head))], nil), []byte(`"kind": "NodeList"`)) {
		return dumpHeading
	}
	var top, above []byte
	for _, line := range head {
		for _, h := range []heading{tailHeading, dumpHeading, ansibleHeading, psshHeading} {
			if _, ok := h(line); ok {
				return h
			}
		}
		if shape.LogLine(line) {
			if bytes.HasPrefix(line, bytes.TrimSpace(above)) { // an empty line with a prefix
				return nil
			}
			if h := ownHeading(above); h != nil || !bytes.ContainsAny(top, "0123456789") {
				return h
			}
			return ownHeading(top) // a banner comes between
		}
		if len(bytes.Trim(line, "-=`~ \t")) > 0 {
			above = line
		}
		if top == nil {
			top = above
		}
	}
	return nil
}

func between(line []byte, before, after string) (inner []byte, ok bool) {
	if inner, ok = bytes.CutPrefix(line, []byte(before)); !ok {
		return nil, false
	}
	return bytes.CutSuffix(inner, []byte(after))
}

// tailHeading reads "==> n1.log <==" of tail and head.
func tailHeading(line []byte) (from, bool) {
	file, ok := between(line, "==> ", " <==")
	return from{file: file}, ok
}

// dumpHeading reads "==== START logs for container db of pod default/db-0 ====" of kubectl cluster-info dump. What
// follows the end of a log gets an origin of its own.
func dumpHeading(line []byte) (f from, ok bool) {
	if shape.Like(line, "==== END logs for container ") {
		return from{container: []byte("cluster-info")}, true
	}
	inner, ok := between(line, "==== START logs for container ", " ====")
	f.container, inner, _ = bytes.Cut(inner, []byte(" of pod "))
	f.namespace, f.pod, _ = bytes.Cut(inner, []byte("/"))
	return f, ok
}

// ansibleHeading reads "n1 | CHANGED | rc=0 >>".
func ansibleHeading(line []byte) (from, bool) {
	if !bytes.HasSuffix(line, []byte(" >>")) {
		return from{}, false
	}
	host, rest := cutName(line, "")
	return from{host: host}, shape.Like(rest, " | ") && bytes.Contains(rest, []byte(" | rc="))
}

// psshHeading reads "[1] 10:00:00 [SUCCESS] n1".
func psshHeading(line []byte) (from, bool) {
	if !shape.Like(line, "[0") {
		return from{}, false
	}
	rest := line[1+shape.Digits(line[1:]):]
	const middle = "] 00:00:00 [SUCCESS] "
	if !shape.Like(rest, middle) {
		return from{}, false
	}
	return from{host: rest[len(middle):]}, true
}

// ownHeading takes a line that somebody typed above a log as the example for the others: "n1:", "### n1", "-- n1 --".
// It returns nil if the line is not one name with some punctuation.
func ownHeading(example []byte) heading {
	const marks = "#=-*:[]<>` "
	name := bytes.Trim(example, marks)
	if _, rest := cutName(name, "/"); len(rest) > 0 || !hostName(name) {
		return nil
	}
	at := bytes.Index(example, name)
	before, after := string(example[:at]), string(example[at+len(name):])
	bare := before == "" && after == "" // as dshbak prints it. Any word would fit, so it needs a digit
	if bare && !bytes.ContainsAny(name, "0123456789") {
		return nil
	}
	return func(line []byte) (from, bool) {
		const longest = 128
		if len(line) > longest {
			return from{}, false
		}
		name, ok := between(line, before, after)
		if _, rest := cutName(name, "/"); !ok || len(rest) > 0 || !hostName(name) || bare && !bytes.ContainsAny(name, "0123456789") {
			return from{}, false
		}
		if fileName(append(name[:len(name):len(name)], ':')) == len(name) {
			return from{file: name}, true
		}
		return from{host: name}, true
	}
}
