package adapters

import (
	"bytes"
	"strconv"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/ingest/lazy"
)

// A program that embeds an implementation often passes its lines through the program's own logger. Only an adapter
// knows whether that logger is a wrapper or the format it expects, so package ingest leaves these lines alone.

// Quoted returns the message of a line from logrus, slog or zap, without its escapes. It returns nil for any other line.
//
//	time="2026-03-01T10:00:00Z" level=info msg="MESSAGE"
//	{"level":"info","msg":"MESSAGE"}
func Quoted(line []byte) []byte {
	// Most lines are ruled out at once. hclog's keys begin with @.
	if at := bytes.IndexByte(line, '"'); at < 0 || bytes.HasPrefix(line[at:], []byte(`"@`)) {
		return nil
	}
	if line[0] == '{' {
		if !bytes.Contains(line, []byte(`"level":`)) {
			return nil
		}
		if text := gjson.GetBytes(line, "msg").Str; text != "" {
			return []byte(text)
		}
		return nil
	}
	before, value, _ := bytes.Cut(line, []byte(" msg="))
	if !bytes.Contains(before, []byte("level=")) {
		return nil
	}
	quoted, err := strconv.QuotedPrefix(string(value))
	if err != nil {
		return nil
	}
	text, _ := strconv.Unquote(quoted) // QuotedPrefix has checked it
	return []byte(text)
}

// Unquoted is like [Quoted], but returns any other line as it is.
func Unquoted(line []byte) []byte {
	if inner := Quoted(line); inner != nil {
		return inner
	}
	return line
}

var klogHeader = lazy.MustCompile(`^[IWEF]\d{4} \d\d:\d\d:\d\d\.\d+ +\d+ [\w./-]+:\d+\] `)

// AfterKlog returns a line without klog's header, if it has one.
//
//	I0301 10:00:00.000001       7 raft.go:12] MESSAGE
func AfterKlog(line []byte) []byte {
	if len(line) > 8 && line[5] == ' ' && line[8] == ':' { // saves the regular expression on other lines
		return line[len(klogHeader().Find(line)):]
	}
	return line
}
