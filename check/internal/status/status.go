// Package status reads and compares what the tools of a cluster print about its members: `etcdctl endpoint status`,
// `endpoint hashkv` and `member list`, and NATS's /jsz.
//
// Each member answers at another moment, so one sample rarely proves anything. A finding then says what else would
// explain it, and names the command that settles it.
package status

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"github.com/dustin/go-humanize"
	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/report"
)

// Output is the samples of one or more files.
type Output struct {
	statuses []endpoint
	hashes   []hash
	lists    []memberList
	servers  []natsServer
	calls    int // how many runs of a command were read

	otherLines int // that are no part of a sample
}

// A Finding is something in which the members disagree, or that one of them reports.
type Finding struct {
	Rule    string // its id
	Message string
	Unless  string // what else would explain it; empty if it is proved
	Help    string
	Why     []Clue
	At      report.Position // where it shows; zero for the place of the last clue
}

// A Clue is what one member has answered.
type Clue struct {
	At     report.Position
	Server string
	Text   string
}

// A Result is what the samples show together.
type Result struct {
	Findings []Finding
	Agreed   string // what shows that the members hold the same data; empty if nothing does
	Seen     string // otherwise, what was seen
	Needs    string // and the command that would show it
	Read     string // the other samples, and what was checked in them; it follows the word "checked"
}

// System is "etcd" or "NATS", or empty if nothing was read.
func (o *Output) System() string {
	switch {
	case len(o.servers) > 0:
		return "NATS"
	case len(o.statuses)+len(o.hashes)+len(o.lists) > 0:
		return "etcd"
	}
	return ""
}

// Pasted reports whether the text had little else than samples. Otherwise it may be a log that quotes one.
func (o *Output) Pasted() bool {
	const prompts = 100
	return o.otherLines <= prompts+2*o.calls
}

// Compare compares the samples.
func (o *Output) Compare() Result {
	if o.System() == "NATS" {
		return o.compareStreams()
	}
	return o.compareEtcd()
}

// Read adds the samples in a text. It may have several, and prompts and other lines between them.
func (o *Output) Read(name string, text []byte) {
	p := &parser{Output: o, at: report.Position{Source: name}}
	for len(text) > 0 {
		p.at.Line++
		line, rest, _ := bytes.Cut(text, []byte("\n"))
		if value := leadingJSON(text, line); value != nil && p.document(gjson.ParseBytes(value)) {
			value = text[:bytes.Index(text, value)+len(value)]
			p.at.Line += uint64(bytes.Count(value, []byte("\n")))
			p.at.Line-- // the rest of its last line may have another value
			text = text[len(value):]
			continue
		}
		p.line(strings.TrimSpace(string(line)))
		text = rest
	}
}

// Begins reports whether the first lines of a pipe are those of status output. Its JSON need not be whole yet.
func Begins(lines [][]byte) bool {
	var first Output
	first.Read("", lines[0])
	head := bytes.Join(lines[:min(len(lines), 3)], nil)
	isTable := bytes.HasPrefix(head, []byte("+--"))
	isJsz := bytes.Equal(bytes.TrimSpace(lines[0]), []byte("{")) && bytes.Contains(head, []byte(`"server_id"`))
	return first.System() != "" || isTable || isJsz
}

// leadingJSON returns the array or object that begins with a line, or nil.
func leadingJSON(text, line []byte) []byte {
	indent := len(line) - len(bytes.TrimLeft(line, " \t"))
	const maxIndent = 4 // what lies deeper is part of another value, and would be read again and again
	if indent == len(line) || indent > maxIndent || line[indent] != '[' && line[indent] != '{' {
		return nil
	}
	var value json.RawMessage
	if json.NewDecoder(bytes.NewReader(text)).Decode(&value) != nil {
		return nil
	}
	return value
}

// A parser reads one text.
type parser struct {
	*Output
	at       report.Position
	columns  []string // of the table that is being read
	inRows   bool     // the line before was a row of etcdctl's simple format
	revision uint64   // that the last command line gives with --rev; or 0
}

// document reads a JSON value, and reports whether it is a sample.
func (p *parser) document(value gjson.Result) bool {
	p.calls++
	p.inRows = false
	switch {
	case value.Get("0.Status.header").Exists():
		value.ForEach(func(_, e gjson.Result) bool { p.statusJSON(e); return true })
	case value.Get("0.HashKV.header").Exists():
		value.ForEach(func(_, e gjson.Result) bool { p.hashJSON(e); return true })
		p.revision = 0
	case value.Get("header.cluster_id").Exists() && value.Get("members").IsArray():
		p.membersJSON(value)
	case isJsz(value):
		p.jsz(value)
	case isJsz(value.Get("data")): // as `nats server request jetstream` wraps it
		p.jsz(value.Get("data"))
		p.servers[len(p.servers)-1].name = value.Get("server.name").Str
	default:
		return false
	}
	return true
}

func number(n uint64) string { return humanize.Comma(int64(n)) }

func list(words []string) string {
	if len(words) < 2 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:len(words)-1], ", ") + " and " + words[len(words)-1]
}

// groupBy groups values by a key, in the order in which the keys first come.
func groupBy[T any, K comparable](values []T, key func(T) K) (groups [][]T) {
	at := map[K]int{}
	for _, v := range values {
		k := key(v)
		if _, known := at[k]; !known {
			at[k], groups = len(groups), append(groups, nil)
		}
		groups[at[k]] = append(groups[at[k]], v)
	}
	return groups
}

// smallestLast sorts groups by their size, so that the odd one comes last.
func smallestLast[T any](groups [][]T) [][]T {
	slices.SortStableFunc(groups, func(a, b []T) int { return len(b) - len(a) })
	return groups
}
