// Package jepsen reads the lines of a history as Jepsen writes it. One event looks like this in history.edn, in JSON, and
// in history.txt or jepsen.log:
//
//	{:index 5, :time 6000000, :type :ok, :process 1, :f :cas, :value [6 7]}
//	{"index":5,"time":6000000,"type":"ok","process":1,"f":"cas","value":[6,7]}
//	1	:ok	:cas	[6 7]
package jepsen

import (
	"bytes"
	"errors"
	"regexp"
	"strings"

	"github.com/tidwall/gjson"
)

// Event is the call of an operation, or its end.
type Event struct {
	Process string // "nemesis" for a fault that the test injects
	Type    string // "invoke", "ok", "fail" or "info"
	F       string // the operation, such as "read"
	Value   gjson.Result
	Key     gjson.Result // does not exist unless the event has a field for it

	Node  string // the server that the client asked; usually empty
	Index int64  // its number in the history; -1 if it has none
	Time  int64  // in nanoseconds, since the test began or since 1970; -1 if it has none
}

// The errors of [Parse].
var (
	ErrNoEvent    = errors.New("not an operation of a client")
	ErrCut        = errors.New("the operation is cut off, or is not valid EDN or JSON")
	ErrIncomplete = errors.New("an operation needs a process, an f, and the type invoke, ok, fail or info")
)

// Parse reads a line in any of the three forms. The line may be an element of a list that spans the file.
func Parse(line []byte) (Event, error) {
	line = bytes.TrimSpace(line)
	item := bytes.TrimRight(bytes.TrimLeft(line, "[( "), "]), ")
	if text := JSON(item); bytes.HasPrefix(text, []byte("{")) {
		return parseObject(text)
	}
	return parseText(line)
}

func parseObject(text []byte) (Event, error) {
	e := Event{Index: -1, Time: -1}
	if !gjson.ValidBytes(text) {
		return e, ErrCut
	}
	for key, v := range gjson.ParseBytes(text).ForEach {
		switch strings.TrimPrefix(key.Str, ":") {
		case "process":
			e.Process = keyword(v)
		case "type":
			e.Type = keyword(v)
		case "f":
			e.F = keyword(v)
		case "value":
			e.Value = v
		case "key":
			e.Key = v
		case "node":
			e.Node = v.String()
		case "index":
			e.Index = count(v)
		case "time":
			e.Time = count(v)
		}
	}
	isType := e.Type == "invoke" || e.Type == "ok" || e.Type == "fail" || e.Type == "info"
	if !isType || e.Process == "" || e.F == "" {
		return e, ErrIncomplete
	}
	return e, nil
}

// keyword returns the name of a Clojure keyword. Some exports keep its colon.
func keyword(v gjson.Result) string { return strings.TrimPrefix(v.String(), ":") }

func count(v gjson.Result) int64 {
	if v.Type != gjson.Number || v.Num < 0 {
		return -1
	}
	return v.Int()
}

// textEvent matches an event after whatever a logger has put before it.
var textEvent = regexp.MustCompile(`(?:^|\s)(\d+|:nemesis)\s+:(invoke|ok|fail|info)\b(?:\s+:?(\S+)\s+(\S.*))?`)

func parseText(line []byte) (Event, error) {
	e := Event{Index: -1, Time: -1}
	m := textEvent.FindSubmatch(line)
	if m == nil {
		return e, ErrNoEvent
	}
	e.Process, e.Type, e.F = strings.TrimPrefix(string(m[1]), ":"), string(m[2]), string(m[3])
	value := fromEDN(firstForm(m[4]))
	if e.Process != "nemesis" && !gjson.ValidBytes(value) {
		return e, ErrCut
	}
	e.Value = gjson.ParseBytes(value)
	return e, nil
}

// firstForm returns the first value of a text in EDN. An error may follow it.
func firstForm(text []byte) []byte {
	depth, end := 0, 0
	for end < len(text) {
		token := text[end : end+tokenLength(text[end:])]
		end += len(token)
		switch token[0] {
		case '{', '[', '(':
			depth++
		case '}', ']', ')':
			depth--
		case '#': // a tag, or the mark of a set
			continue
		}
		if depth <= 0 {
			break
		}
	}
	return text[:end]
}

// OfLogger reports whether a line begins a message of Jepsen's logger.
func OfLogger(line []byte) bool { return bytes.Contains(line, []byte(" jepsen.")) }

// Begins reports whether some first lines are those of a history, or of the log of a test that has one.
func Begins(lines [][]byte) bool {
	for _, line := range lines {
		mayBeEvent := bytes.Contains(line, []byte("invoke"))
		if mayBeEvent {
			if e, err := Parse(line); err == nil && e.Type == "invoke" {
				return true
			}
		}
		if bytes.Contains(line, []byte(" jepsen.core")) {
			return true
		}
	}
	return false
}
