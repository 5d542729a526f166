package wrap

import (
	"bytes"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/ingest/internal/export"
	"github.com/tracecheck/tracecheck/ingest/internal/shape"
)

// The prefixes by which tools say whose line follows. [labelled] finds most of them too, but only before a line that begins
// with its own time, and it cannot tell a pod from its container, or take the time of syslog.
var (
	compose      = kind{"the logs of containers", true, most(1, cutCompose)}     // n1-1  | line
	kubectl      = kind{"the logs of pods", true, most(1, cutKubectl)}           // [pod/db-0/db] line
	stern        = kind{"the logs of pods", true, most(2, cutStern)}             // db-0 db line
	grep         = kind{"lines of several files", true, most(2, cutGrep)}        // n1.log:line
	grepNumbered = kind{"lines of several files", true, detectGrepNumbered}      // n1.log:12:line
	syslog       = kind{"the journal or syslog", true, most(1, cutSyslog)}       // Mar 01 10:00:01 n1 db[7]: line
	syslog5424   = kind{"syslog", true, most(1, cutSyslog5424)}                  // <14>1 TIME n1 db 7 - - line
	logcli       = kind{"the output of logcli", true, most(1, cutLogcli)}        // TIME {pod="db-0"} line
	tagged       = kind{"lines with the name of their host", true, detectTagged} // n1: line
)

// nameBytes are the bytes of the name of a host, a container or a program.
var nameBytes = func() (is [256]bool) {
	for c := range 256 {
		is[c] = shape.Letter(byte(c)) || shape.Digit(byte(c)) || bytes.IndexByte([]byte("_.@-"), byte(c)) >= 0
	}
	return is
}()

// cutName splits a text after the name that it begins with. That may also have the bytes in also, but no blank.
func cutName(text []byte, also string) (name, rest []byte) {
	for n, c := range text {
		if !nameBytes[c] && (c == ' ' || strings.IndexByte(also, c) < 0) {
			return text[:n], text[n:]
		}
	}
	return text, text[len(text):]
}

// levels are log levels. "INFO | " must not be mistaken for the name of a container.
var levels = []string{"trace", "debug", "info", "notice", "warn", "warning", "err", "error", "fatal", "panic", "critical"}

func isLevel(name []byte) bool {
	if len(name) < len("err") || !shape.Letter(name[len(name)-1]) {
		return false
	}
	return slices.ContainsFunc(levels, func(level string) bool { return bytes.EqualFold(name, []byte(level)) })
}

func cutCompose(l *Line) bool {
	name, rest := cutName(l.Text, "")
	if len(name) < 2 || !shape.Letter(name[0]) || !shape.Like(rest, " ") {
		return false
	}
	if shape.Like(rest, " exited with code 0") { // compose says so itself, so the line has no bar
		l.name(&l.from.container, name)
		l.Text, l.byText = rest[1:], true
		return true
	}
	rest, ok := bytes.CutPrefix(bytes.TrimLeft(rest, " "), []byte("|"))
	if !ok || isLevel(name) {
		return false
	}
	l.name(&l.from.container, name)
	l.Text = bytes.TrimPrefix(rest, []byte(" "))
	return true
}

func cutKubectl(l *Line) bool {
	rest, ok := bytes.CutPrefix(l.Text, []byte("[pod/"))
	pod, rest := cutName(rest, "")
	if !ok || !shape.Like(rest, "/") {
		return false
	}
	container, rest := cutName(rest[1:], "")
	if !shape.Like(rest, "]") {
		return false
	}
	l.name(&l.from.pod, pod)
	l.name(&l.from.container, container)
	l.Text = bytes.TrimPrefix(rest[1:], []byte(" "))
	return true
}

// cutStern also reads the namespace that stern puts first if it shows several.
func cutStern(l *Line) bool {
	var words [3][]byte
	n, rest := 0, l.Text
	for ; n < len(words); n++ {
		word, after := cutName(rest, "")
		if !shape.Like(after, " ") || !kubernetesName(word) {
			break
		}
		if n == 2 && !shape.BeginsLine(after[1:]) {
			break
		}
		words[n], rest = word, after[1:]
	}
	if n < 2 || bytes.IndexByte(words[n-2], '-') < 0 {
		return false
	}
	if n == 3 {
		l.name(&l.from.namespace, words[0])
	}
	l.name(&l.from.pod, words[n-2])
	l.name(&l.from.container, words[n-1])
	l.Text = rest
	return true
}

func kubernetesName(name []byte) bool {
	notAllowed := func(c byte) bool { return c == '_' || c == '@' || c-'A' < 26 }
	return len(name) > 0 && shape.Letter(name[0]) && !slices.ContainsFunc(name, notAllowed)
}

// logExtensions are the extensions by which the name of a file is recognised.
var logExtensions = []string{"log", "out", "txt", "ndjson", "jsonl", "json"}

// fileName returns the length of the name of a log that a text begins with, such as n1.log.2.gz, or 0.
func fileName(text []byte) int {
	path, _ := cutName(text, "/")
	for at := 1; at < len(path); at++ {
		if path[at] != '.' {
			continue
		}
		for _, extension := range logExtensions {
			if !shape.Like(path[at+1:], extension) {
				continue
			}
			n := at + 1 + len(extension)
			if shape.Like(path[n:], ".0000-00-00") {
				n += len(".0000-00-00")
			} else if shape.Like(path[n:], ".0") {
				n += 1 + shape.Digits(path[n+1:])
			}
			if shape.Like(path[n:], ".gz") {
				n += len(".gz")
			}
			if shape.Like(text[n:], ":") || shape.Like(text[n:], "-") {
				return n
			}
		}
	}
	return 0
}

// cutGrep reads a match, or with a dash a line of context.
func cutGrep(l *Line) bool {
	n := fileName(l.Text)
	if n == 0 {
		return false
	}
	// A rotated log may have dashes in its name, as in server.log.2026-03-01-10.
	if path, rest := cutName(l.Text, "/"); shape.Like(rest, ":") && len(path) <= n+len("-20260301") {
		n = len(path)
	}
	l.name(&l.from.file, l.Text[:n])
	l.Text = l.Text[n+1:]
	return true
}

func cutGrepNumbered(l *Line) bool {
	was := *l
	if !cutGrep(l) {
		return false
	}
	mark := was.Text[len(was.Text)-len(l.Text)-1]
	n := shape.Digits(l.Text)
	if n == 0 || n == len(l.Text) || l.Text[n] != mark {
		*l = was
		return false
	}
	l.Text = l.Text[n+1:]
	return true
}

// detectGrepNumbered rules out a number that repeats. That one belongs to the line: an hour, or a process id.
func detectGrepNumbered(head [][]byte, f export.Fields) func(*Stack) layer {
	make := most(2, cutGrepNumbered)(head, f)
	if make == nil {
		return nil
	}
	var last []byte
	for _, text := range head {
		if l := (Line{Text: text}); cutGrepNumbered(&l) {
			prefix := text[:len(text)-len(l.Text)]
			if bytes.Equal(prefix, last) {
				return nil
			}
			last = prefix
		}
	}
	return make
}

// afterPriority skips the <14> of syslog on the wire.
func afterPriority(text []byte) []byte {
	if shape.Like(text, "<0") {
		if n := 1 + shape.Digits(text[1:]); shape.Like(text[n:], ">") {
			return text[n+1:]
		}
	}
	return text
}

// journalTime cuts off the time in any of the forms of syslog and journalctl. time is nil if that is no date.
func journalTime(text []byte) (time, rest []byte, ok bool) {
	if n := max(shape.SyslogTime(text), shape.ISOTime(text)); n > 0 {
		return text[:n], text[n:], true
	}
	if len(text) > 4 && text[3] == ' ' && shape.Letter(text[0]) { // short-full: Sun 2026-03-01 10:00:00 UTC
		if n := shape.ISOTime(text[4:]); n > 0 && blankAt(text, 4+n) {
			_, rest := cutName(text[4+n+1:], "+")
			return text[4 : 4+n], rest, true
		}
	}
	if shape.Like(text, "0000000000.000000") { // short-unix
		return nil, text[len("0000000000.000000"):], true
	}
	if seconds := bytes.TrimLeft(text, "[ "); shape.Like(text, "[") { // short-monotonic
		if fraction := seconds[shape.Digits(seconds):]; shape.Like(fraction, ".000000]") {
			return nil, fraction[len(".000000]"):], true
		}
	}
	return nil, nil, false
}

func cutSyslog(l *Line) bool {
	time, rest, ok := journalTime(afterPriority(l.Text))
	if !ok || !shape.Like(rest, " ") {
		return false
	}
	host, rest := cutName(rest[1:], "")
	if len(host) == 0 || !shape.Like(rest, " ") || isLevel(host) {
		return false
	}
	program, rest := cutName(rest[1:], "/()")
	process := false
	if shape.Like(rest, "[0") {
		rest, process = bytes.CutPrefix(rest[1+shape.Digits(rest[1:]):], []byte("]"))
	}
	if len(program) == 0 || !shape.Like(rest, ": ") && string(rest) != ":" {
		return false
	}
	rest = rest[min(2, len(rest)):]
	// A program's own lines may begin with a time in UTC and two words.
	if !process && inUTC(time) {
		if !shape.BeginsLine(rest) {
			return false
		}
		l.byText = true
	}
	l.name(&l.from.host, host)
	l.name(&l.from.container, l.subject(program, rest))
	l.Time, l.Text = time, unescapeSyslog(rest)
	return true
}

// subject returns the program to whose log a line of the journal belongs. That is its writer, unless systemd says that the process of
// a service has ended: "etcd.service: Main process exited, code=killed, status=9/KILL". A service is mostly named after its program.
func (l *Line) subject(writer, text []byte) []byte {
	if string(writer) != "systemd" {
		return writer
	}
	l.byText = true
	unit, _, hasExited := bytes.Cut(text, []byte(".service: Main process exited"))
	if !hasExited {
		return writer
	}
	program, _, _ := bytes.Cut(unit, []byte("@"))
	return program
}

// inUTC reports whether a time has a year, and no offset.
func inUTC(time []byte) bool {
	return len(time) > 0 && shape.Digit(time[0]) && !bytes.ContainsAny(time[len("2026-03-01T"):], "+-")
}

func hasOctal(text []byte) bool {
	at := bytes.IndexByte(text, '#') // this is faster, and few lines have one
	return at >= 0 && bytes.Contains(text[at:], []byte("#0"))
}

// unescapeSyslog restores the control bytes that rsyslog has written in octal.
func unescapeSyslog(text []byte) []byte {
	if !hasOctal(text) {
		return text
	}
	for _, pair := range [...][2]string{{"#011", "\t"}, {"#012", "\n"}, {"#015", ""}, {"#033[", "\x1b["}} {
		text = bytes.ReplaceAll(text, []byte(pair[0]), []byte(pair[1]))
	}
	return text
}

// cutSyslog5424 reads version, time, host, program, process, message id and structured data. A length may come first.
func cutSyslog5424(l *Line) bool {
	text := l.Text
	if n := shape.Digits(text); n > 0 && shape.Like(text[n:], " <") {
		text = text[n+1:]
	}
	rest, ok := bytes.CutPrefix(afterPriority(text), []byte("1 "))
	if !ok || shape.ISOTime(rest) == 0 {
		return false
	}
	var header [5][]byte
	for i := range header {
		if header[i], rest, ok = bytes.Cut(rest, []byte(" ")); !ok {
			return false
		}
	}
	if rest, ok = afterStructuredData(rest); !ok {
		return false
	}
	l.name(&l.from.host, header[1])
	l.name(&l.from.container, l.subject(header[2], rest))
	l.Time, l.Text = header[0], unescapeSyslog(bytes.TrimPrefix(rest, []byte("\ufeff")))
	return true
}

func afterStructuredData(text []byte) (rest []byte, ok bool) {
	if shape.Like(text, "-") {
		return text[min(2, len(text)):], true
	}
	for i := 1; i < len(text) && text[0] == '['; i++ {
		switch {
		case text[i] == '\\':
			i++
		case text[i] == ']' && !shape.Like(text[i+1:], "["):
			return text[min(i+2, len(text)):], true
		}
	}
	return nil, false
}

// cutLogcli reads the labels that differ between the streams. They are padded to one width.
func cutLogcli(l *Line) bool {
	n := shape.ISOTime(l.Text)
	rest, ok := bytes.CutPrefix(l.Text[n:], []byte(" {"))
	if n == 0 || !ok {
		return false
	}
	var f from
	for !shape.Like(rest, "}") {
		var key, value []byte
		key, rest = cutName(rest, "")
		if !shape.Like(rest, `="`) {
			return false
		}
		if value, rest, ok = bytes.Cut(rest[2:], []byte(`"`)); !ok {
			return false
		}
		rest = bytes.TrimPrefix(rest, []byte(","))
		rest = bytes.TrimPrefix(rest, []byte(" "))
		switch string(key) {
		case "host", "hostname", "instance", "node", "node_name":
			f.host = value
		case "pod", "pod_name", "k8s_pod_name":
			f.pod = value
		case "container", "container_name", "unit":
			f.container = value
		case "namespace":
			f.namespace = value
		case "filename":
			f.path = value
		}
	}
	l.take(&export.Record{
		Line: bytes.TrimLeft(rest[1:], " "), Time: l.Text[:n],
		Host: f.host, Pod: f.pod, Container: f.container, Namespace: f.namespace, Path: f.path,
	})
	return true
}

// detectTagged finds one word before lines that begin with a time or are JSON: "n1: " of pdsh and clush, a tab of GNU
// parallel, "[n1] ", or the time and stream of aws logs tail. Such a word alone could be anything.
func detectTagged(head [][]byte, _ export.Fields) func(*Stack) layer {
	if namesLoggers(head) {
		return nil
	}
	for _, t := range tags {
		cut := t.cut
		whole := func(l *Line) bool { return cut(l) && (shape.BeginsLine(l.Text) || t.sure && shape.LogLine(l.Text)) }
		if mostHave(head, 2, whole) || t.timed && mostHave(head, 2, cut) && someHave(head, whole) { // the others are a banner, or continue a line
			return func(*Stack) layer { return cut }
		}
	}
	return nil
}

// loggers are prefixes that a Go program gives to the standard logger of one of its parts, and that nobody gives to a host.
var loggers = []string{"[rqlited] ", "[raft] ", "[store] "}

// namesLoggers reports whether the words in brackets before the lines are parts of one program: "[store] 2026/03/02 10:00:00".
func namesLoggers(head [][]byte) bool {
	return slices.ContainsFunc(head, func(line []byte) bool {
		return slices.ContainsFunc(loggers, func(prefix string) bool { return shape.Like(line, prefix+"0000/00/00 ") })
	})
}

// someHave reports whether one line in ten has a wrapper.
func someHave(head [][]byte, peel layer) bool {
	with := 0
	for _, text := range head {
		if peel(&Line{Text: text}) {
			with++
		}
	}
	return 10*with >= len(head)
}

// tag is the text around the name of a host.
type tag struct {
	timed         bool // a time comes first
	before, after string
	sure          bool // few programs begin their own lines so
}

var tags = []tag{
	{after: ": ", sure: true}, {after: "\t"}, {before: "[", after: "] "}, {before: "[", after: "]: "}, {after: ":"}, {after: " "},
	{timed: true, before: " ", after: " "}, {timed: true, before: "\t", after: "\t"},
}

func (t tag) cut(l *Line) bool {
	n := 0
	if t.timed {
		if n = shape.ISOTime(l.Text); n == 0 {
			return false
		}
	}
	if !shape.Like(l.Text[n:], t.before) {
		return false
	}
	name, rest := cutName(l.Text[n+len(t.before):], "/")
	if !shape.Like(rest, t.after) || !hostName(name) {
		return false
	}
	if t.timed {
		l.Time = l.Text[:n]
	}
	l.name(&l.from.host, name)
	l.Text = rest[len(t.after):]
	return true
}

// hostName reports whether a word may name a host. A level, a number or a date does not.
func hostName(name []byte) bool {
	if len(name) == 0 || isLevel(name) {
		return false
	}
	if shape.Letter(name[0]) {
		return slices.ContainsFunc(name, func(c byte) bool { return c-'a' < 26 }) || shape.Digit(name[len(name)-1]) && len(name) != len("I0301")
	}
	return bytes.Count(name, []byte(".")) == 3 || len(name) >= 12 && !shape.Like(name, "0000-00-00") && slices.ContainsFunc(name, shape.Letter)
}
