package ingest

import (
	"bytes"
	"regexp"

	"github.com/tidwall/gjson"
)

// goTest unwraps the events of `go test -json`, so that a trace printed by a test can be read. Line numbers refer to
// the file.
type goTest struct {
	begun map[string][]byte // by package: the beginning of a line that go test has cut into several events
}

// The reasons why an event holds no line of the trace.
const (
	whyGoTest = "output of go test"
	whyPart   = "part of a line that continues in the next event"
)

// isGoTest recognises the output of `go test -json` by its first line.
func isGoTest(first []byte) bool {
	if !bytes.HasPrefix(first, []byte("{")) || !gjson.ValidBytes(first) {
		return false
	}
	action, from := gjson.GetBytes(first, "Action"), gjson.GetManyBytes(first, "Package", "ImportPath")
	return action.Type == gjson.String && (from[0].Exists() || from[1].Exists())
}

// frame is a line that go test writes around the output of the tests.
var frame = regexp.MustCompile(`^(=== (RUN|PAUSE|CONT|NAME) |\s*--- (PASS|FAIL|SKIP|BENCH): |(PASS|FAIL)$|(ok|FAIL|\?) +\t|coverage: |exit status )`)

// logged is what t.Log puts before a text: blanks, and where it was called.
var logged = regexp.MustCompile(`^ {4,}([^\s:]+\.go:\d+: )?`)

// unwrap returns the line of the trace that an event holds, or why it holds none.
func (g *goTest) unwrap(event []byte) (line []byte, aside string) {
	if !gjson.ValidBytes(event) { // such as an error of the compiler
		return event, ""
	}
	fields := gjson.GetManyBytes(event, "Action", "Package", "Output")
	if fields[0].Str != "output" {
		return nil, whyGoTest
	}
	from, text := fields[1].Str, []byte(fields[2].Str)
	text = append(g.begun[from], text...)
	delete(g.begun, from)
	line, whole := bytes.CutSuffix(text, []byte("\n"))
	switch {
	case !whole && len(text) <= MaxLine:
		g.begun[from] = text
		return nil, whyPart
	case frame.Match(line):
		return nil, whyGoTest
	}
	return line[len(logged.Find(line)):], ""
}
