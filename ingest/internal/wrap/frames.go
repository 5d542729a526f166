package wrap

import (
	"bytes"
	"regexp"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/ingest/internal/export"
	"github.com/tracecheck/tracecheck/ingest/internal/shape"
)

// cri is what containerd and CRI-O write for Kubernetes:
//
//	2026-03-01T10:00:00.123456789Z stderr F line
var cri = kind{name: "the log of a container", detect: func(head [][]byte, _ export.Fields) func(*Stack) layer {
	if !mostHave(head, 1, func(l *Line) bool { _, _, ok := cutCRI(l); return ok }) {
		return nil
	}
	return func(s *Stack) layer {
		return func(l *Line) bool {
			channel, partial, ok := cutCRI(l)
			if ok {
				s.join(l, channel, partial)
			}
			return ok
		}
	}
}}

func cutCRI(l *Line) (channel []byte, partial, ok bool) {
	const tag = len(" stderr F")
	n := shape.ISOTime(l.Text)
	rest := l.Text[n:]
	if n == 0 || len(rest) < tag {
		return nil, false, false
	}
	switch string(rest[:tag]) {
	case " stderr F", " stdout F":
	case " stderr P", " stdout P":
		partial = true
	default:
		return nil, false, false
	}
	l.Time, l.Text = l.Text[:n], bytes.TrimPrefix(rest[tag:], []byte(" "))
	return rest[1 : tag-2], partial, true
}

// Why a record is no line.
const (
	whyNoLine  = "record without a log line"
	whySeveral = "several fields of the record hold logs; name one with --line-field"
	WhyBroken  = "a record of the export is cut off or malformed"
)

// records is a JSON object around each line, from Docker's json-file, journalctl -o json, a collector or an export.
var records = kind{name: "JSON records of log lines", detect: func(head [][]byte, f export.Fields) func(*Stack) layer {
	learned := export.NewParser(head, f)
	if !learned.Fits(head) {
		return nil
	}
	docker := endsLines(head, learned)
	return func(s *Stack) layer {
		p := learned.Fresh()
		return func(l *Line) bool {
			if len(l.Text) == 0 || l.Text[0] != '{' {
				return false
			}
			if !p.Parse(l.Text) {
				l.Aside, l.Broken = WhyBroken, true
				return true
			}
			if p.Several {
				l.Aside, l.Broken = whySeveral, true
				return true
			}
			l.take(&p.Record)
			s.join(l, p.Channel, p.Partial || docker && l.Aside == "" && !bytes.HasSuffix(l.Text, []byte("\n")))
			for len(l.Text) > 0 && (l.Text[len(l.Text)-1] == '\n' || l.Text[len(l.Text)-1] == '\r') {
				l.Text = l.Text[:len(l.Text)-1]
			}
			return true
		}
	}
}}

// endsLines reports whether records have the ends of their lines, as Docker's do. Then one without an end is a part.
func endsLines(head [][]byte, p *export.Parser) bool {
	const dockerPart = 16 << 10
	for _, line := range head {
		if p.Parse(line) && p.Channel != nil && (bytes.HasSuffix(p.Record.Line, []byte("\n")) || len(p.Record.Line) == dockerPart) {
			return true
		}
	}
	return false
}

func (l *Line) take(r *export.Record) {
	if l.Text = r.Line; r.Line == nil {
		l.Aside = whyNoLine
		return
	}
	if r.Time != nil {
		l.Time = r.Time
	}
	f := &l.from
	l.name(&f.host, r.Host)
	l.name(&f.namespace, r.Namespace)
	l.name(&f.pod, r.Pod)
	l.name(&f.container, r.Container)
	l.name(&f.path, r.Path)
	l.name(&f.stream, r.Context)
	l.name(&f.label, r.Label)
}

// stamped is a time before a line that has its own: docker logs -t, kubectl logs --timestamps, the text that Grafana
// downloads, and the logs of CI systems.
var stamped = kind{name: "lines with a time in front", detect: func(head [][]byte, _ export.Fields) func(*Stack) layer {
	timed := func(l *Line) bool {
		if !cutTime(l) {
			return false
		}
		if fine(l.Time) {
			return shape.HasClock(l.Text) || shape.Object(l.Text)
		}
		return shape.BeginsLine(l.Text) && shape.HasClock(l.Text)
	}
	finelyTimed := func(l *Line) bool { return cutTime(l) && fine(l.Time) }
	withBanner := mostHave(head, 1, finelyTimed) && someHave(head, timed)
	if !withBanner && !mostHave(head, 1, timed) {
		return nil
	}
	return func(*Stack) layer { return cutTime }
}}

// tai64n is the time that svlogd and multilog put before each line.
var tai64n = kind{name: "lines with a time in front", detect: most(1, func(l *Line) bool {
	const length = len("@400000006b2effe5004c4b40")
	if !shape.Like(l.Text, "@40000000") || !blankAt(l.Text, length) {
		return false
	}
	l.Text = l.Text[length+1:]
	return true
})}

// fine reports whether a time is finer than most programs log it.
func fine(time []byte) bool {
	return len(time) >= len("2026-03-01T10:00:00.1234567Z") && time[len(time)-1] == 'Z'
}

func cutTime(l *Line) bool {
	const millis = "0000000000000\t" // Grafana has them first, and then perhaps the date
	text := l.Text
	grafana := shape.Like(text, millis)
	if grafana {
		text = text[len(millis):]
	}
	n := shape.ISOTime(text)
	switch {
	case n > 0 && blankAt(text, n) && (!grafana || text[n] == '\t'):
		l.Time, l.Text = text[:n], text[n+1:]
	case grafana:
		l.Text = text
	default:
		return false
	}
	return true
}

func blankAt(text []byte, at int) bool {
	return at < len(text) && (text[at] == ' ' || text[at] == '\t')
}

// numbered is the number that grep -n or cat -n puts before a line.
var numbered = kind{name: "numbered lines", detect: func(head [][]byte, _ export.Fields) func(*Stack) layer {
	var last []byte
	rising := func(l *Line) bool {
		text := l.Text
		if !cutNumber(l) {
			return false
		}
		number := text[:len(text)-len(l.Text)]
		other := !bytes.Equal(number, last)
		last = number
		return other && (shape.LogLine(l.Text) || shape.BeginsLine(l.Text))
	}
	if !mostHave(head, 2, rising) {
		return nil
	}
	return func(*Stack) layer { return cutNumber }
}}

func cutNumber(l *Line) bool {
	text := bytes.TrimLeft(l.Text, " ")
	n := shape.Digits(text)
	if n == 0 || n > 9 || n == len(text) || text[n] != ':' && text[n] != '\t' || shape.Like(text, "00:00:00") {
		return false
	}
	rest := text[n+1:]
	if len(rest) > 1 && shape.Letter(rest[0]) && rest[1] == ' ' { // Redis has its process and role there: "12:M "
		return false
	}
	l.Text = rest
	return true
}

// goTest is the events of go test -json, so that a trace that a test prints can be read.
var goTest = kind{name: "the output of go test -json", detect: func(head [][]byte, _ export.Fields) func(*Stack) layer {
	if len(head) == 0 || !isGoTest(head[0]) {
		return nil
	}
	return func(s *Stack) layer { return s.testEvent }
}}

// WhyGoTest is why a line is aside that go test has written, and no test. Only one that begins or continues a test keeps its text.
const WhyGoTest = "output of go test"

func isGoTest(first []byte) bool {
	if !bytes.Contains(first, []byte(`"Action"`)) || !shape.Like(first, "{") || !gjson.ValidBytes(first) {
		return false
	}
	action, from := gjson.GetBytes(first, "Action"), gjson.GetManyBytes(first, "Package", "ImportPath")
	return action.Type == gjson.String && (from[0].Exists() || from[1].Exists())
}

var (
	// testFrame is a line that go test writes around the output of the tests.
	testFrame = regexp.MustCompile(`^(=== (PAUSE|CONT|NAME) |\s*--- (PASS|FAIL|SKIP|BENCH): |(PASS|FAIL)$|(ok|FAIL|\?) +\t|coverage: |exit status )`)
	// testLog is what t.Log puts before a text: blanks, and where it was called.
	testLog = regexp.MustCompile(`^ {4,}([^\s:]+\.go:\d+: )?`)
)

func (s *Stack) testEvent(l *Line) bool {
	if !gjson.ValidBytes(l.Text) { // such as an error of the compiler
		return false
	}
	fields := gjson.GetManyBytes(l.Text, "Action", "Package", "Output")
	if fields[0].Str != "output" {
		l.Text, l.Aside = nil, WhyGoTest
		return true
	}
	text, whole := bytes.CutSuffix([]byte(fields[2].Str), []byte("\n"))
	l.Text = text
	s.join(l, []byte(fields[1].Str), !whole)
	switch {
	case l.Aside != "" || shape.Object(l.Text):
	case shape.Like(l.Text, "=== RUN "), shape.Like(l.Text, "=== CONT "): // keeps its text, since a new cluster may begin here
		l.Aside = WhyGoTest
	case testFrame.Match(l.Text):
		l.Text, l.Aside = nil, WhyGoTest
	default:
		l.Text = l.Text[len(testLog.Find(l.Text)):]
	}
	return true
}
