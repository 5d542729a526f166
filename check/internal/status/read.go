package status

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/internal/systems"
	"github.com/tracecheck/tracecheck/report"
)

// Recogniser tells package ingest where status output starts in a line, so that it can take off what stands around it.
type Recogniser struct{}

var (
	ownKey    = regexp.MustCompile(`(?:^|[^\\])("(?:Endpoint|cluster_id|server_id|tracecheck_answers)"\s*:)`)
	opensJSON = regexp.MustCompile(`(?:\[\s*)?\{\s*"`)
	ownLine   = regexp.MustCompile(`[|│] +(?:ENDPOINT|ID) +[|│]|Failed to get the (?:hash|status) of endpoint|` +
		`\S+:\d+/? is (?:un)?healthy: |\[\{"endpoint":"[^"]*","health":|\{"level":"warn",.*"retrying of unary invoker failed"|` +
		`\b[0-9a-f]{8,16}, (?:un)?started, |(?:\w+://)?(?:[\w.-]*[A-Za-z.][\w.-]*|\[[0-9A-Fa-f:]+\]):\d+, (?:\d{6,10}(?:, \d+)?\s*$|[0-9a-f]{8,16}, 3\.)`)

	// partsOfOwnLine has a part of each alternative of ownLine. Each begins with fixed text, and so is far quicker to search for.
	partsOfOwnLine = lists.Map([]string{
		`ENDPOINT`, `ID +[|│]`, `Failed to get the `, `healthy: `, `"health":`, `unary invoker`, `started, `, `:\d+, [0-9a-f]{6}`,
	}, regexp.MustCompile)
)

// Start returns where status output starts in a line, or -1. See [ingest.Judge].
func (Recogniser) Start(line []byte) int {
	line = line[:min(len(line), 4<<10)]
	if at := startOfPeers(line); at >= 0 {
		return at
	}
	if !hasMark(line) && !hasCommasOfRow(line, 1) && !bytes.Contains(line, []byte(" ID ")) { // the patterns are slow, and need one of these
		return -1
	}
	if key := ownKey.FindSubmatchIndex(line); key != nil {
		if value := opensJSON.FindIndex(line[:key[3]]); value != nil {
			return len(bytes.TrimRight(line[:value[0]], " \t"))
		}
		return len(bytes.TrimRight(line[:key[2]], " \t"))
	}
	if !slices.ContainsFunc(partsOfOwnLine, func(part *regexp.Regexp) bool { return part.Match(line) }) {
		return -1
	}
	if at := ownLine.FindIndex(line); at != nil {
		return len(bytes.TrimRight(line[:at[0]], " \t"))
	}
	return -1
}

// Understood implements [ingest.Judge].
func (j Recogniser) Understood(lines [][]byte) (n int) {
	for _, line := range lines {
		if j.Start(line) >= 0 {
			n++
		}
	}
	return n
}

// Chosen implements [ingest.Judge].
func (Recogniser) Chosen() bool { return false }

// marks are texts of which all status output has one, however it is wrapped. The default formats have only their commas. A mark must
// be rare in logs, since a file that has one is searched with slow patterns.
var marks = []string{
	"Endpoint", "cluster_id", "server_id", "HashKV", "ENDPOINT", "PEER ADDRS", "of endpoint", "tracecheck_answers",
	"healthy: ", `"health":`, "unary invoker", "  Voter", "State Voter", `"protocol_version"`,
}

// MayBeIn reports quickly whether status output may be in a line.
func MayBeIn(line []byte) bool {
	return hasMark(line) || !bytes.HasPrefix(line, []byte(`{"`)) && hasCommasOfRow(line, 3)
}

// hasCommasOfRow reports whether a line may have a row of etcdctl's default format, which has commas between its values.
func hasCommasOfRow(line []byte, fewestDigits int) bool {
	return bytes.Contains(line, []byte("started, ")) || hasPortAndComma(line, fewestDigits)
}

var markSearch = sync.OnceValue(func() *adapters.Keywords { return adapters.NewKeywords(marks) })

func hasMark(line []byte) bool { return markSearch().In(line) }

// hasPortAndComma reports whether a line has a colon, at least so many digits, a comma and a blank.
func hasPortAndComma(line []byte, fewestDigits int) bool {
	for before := range bytes.SplitSeq(line, []byte(", ")) {
		host := bytes.TrimRight(before, "0123456789")
		if digits := len(before) - len(host); digits >= fewestDigits && len(before) < len(line) && bytes.HasSuffix(host, []byte(":")) {
			return true
		}
	}
	return false
}

// Beginning is what the first lines of a text show.
type Beginning struct {
	System  *systems.System // nil if they have no status output
	Pasted  bool            // they have little else. Otherwise they may be a log that quotes a sample
	Certain bool            // a sample is JSON or a table. A row of the default format may be a line of anything
}

// Begin reads the first lines of a text.
func Begin(lines [][]byte) Beginning {
	const prompts = 100
	p := &parser{Output: &Output{}}
	p.read(bytes.Join(lines, []byte("\n")))
	return Beginning{p.System(), p.others <= prompts+2*p.calls, p.certain}
}

// maxText is more than /jsz prints for ten thousand streams.
const maxText = 64 << 20

// Read adds the samples in a file. It may have several, and prompts and other lines between them.
func (o *Output) Read(file ingest.File) {
	src, err := file.JudgedBy(Recogniser{}).Open(0)
	if err != nil {
		o.left.Add(assume.Unreadable, err.Error())
		return
	}
	defer src.Close()
	o.read(src)
}

func (o *Output) read(src *ingest.Source) {
	p := &parser{Output: o, at: report.Position{Source: src.Name()}}
	var text []byte
	for rec := new(ingest.Record); len(text) <= maxText && src.Next(rec); {
		_, p.at.Line = ingest.SplitRef(rec.Ref)
		switch {
		case rec.Flaws&ingest.Lost != 0:
			p.unreadable(rec.Aside)
		case rec.Aside != "":
			continue
		case rec.Flaws&(ingest.TooLong|ingest.Binary) != 0:
			p.unreadable("the line is too long, or is no text")
		case ingest.MarksGap(rec.Data):
			p.unreadable("lines were left out here")
		}
		text, p.numbers = append(append(text, rec.Data...), '\n'), append(p.numbers, p.at.Line)
	}
	if len(text) > maxText {
		p.unreadable("status output may have at most 64 MiB")
	} else if err := src.Err(); err != nil {
		p.damaged = true
		o.left.Add(assume.Unreadable, err.Error())
	}
	had := o.answers()
	if p.read(text); o.answers() == had && !p.damaged {
		what := "has no answer of a member"
		if len(bytes.TrimSpace(text)) == 0 {
			what = "is empty"
		}
		o.left.Add(assume.Unchecked, fmt.Sprintf("%s %s, as after a command that has failed; run that again", src.Name(), what))
	}
}

func (o *Output) answers() int {
	return len(o.statuses) + len(o.hashes) + len(o.lists) + len(o.servers) + len(o.silent) + len(o.surveys) + len(o.probes) + len(o.peerLists)
}

// A parser reads one text.
type parser struct {
	*Output
	numbers []uint64 // of the lines in the user's file; nil if nothing is reported
	at      report.Position
	others  int  // lines that are no part of a sample
	certain bool // see [Beginning]
	damaged bool

	table    table
	above    string // the last line that was no part of a table or of JSON
	inRows   bool   // the line before was a row of etcdctl's simple format
	inPeers  bool   // the lines so far are a table of Vault's peers
	revision uint64 // that the last command line gives with --rev; or 0
}

// unreadable reports the first place in the text that could not be read.
func (p *parser) unreadable(why string) {
	if !p.damaged {
		p.left.Add(assume.Unreadable, fmt.Sprintf("%s: %s", p.at, why))
	}
	p.damaged = true
}

func (p *parser) read(text []byte) {
	for n := 0; len(text) > 0; {
		if n < len(p.numbers) {
			p.at.Line = p.numbers[n]
		}
		line, rest, _ := bytes.Cut(text, []byte("\n"))
		value, err := leadingJSON(text, line)
		if value != nil && p.document(gjson.ParseBytes(value)) {
			n, text = n+bytes.Count(value, []byte("\n")), text[len(value):] // the rest of its last line may have another value
			continue
		}
		if system := systemOfPiece(text, line, err != nil); system != nil {
			p.unreadable("this status output is cut off, or is not valid JSON")
			p.system, p.certain = cmp.Or(p.system, system), p.certain || err != nil
		} else if !p.line(strings.TrimSpace(string(line))) {
			p.others++
		}
		n, text = n+1, rest
	}
	p.endTable()
}

// leadingJSON returns the array or object that begins with a line, with the blanks before it. It returns nil if none does.
func leadingJSON(text, line []byte) ([]byte, error) {
	indent := len(line) - len(bytes.TrimLeft(line, " \t"))
	const maxIndent = 4 // what lies deeper is part of another value, and would be read again and again
	if indent == len(line) || indent > maxIndent || line[indent] != '[' && line[indent] != '{' {
		return nil, nil
	}
	decoder := json.NewDecoder(bytes.NewReader(text)) // it refuses deep nesting
	if err := decoder.Decode(new(json.RawMessage)); err != nil {
		return nil, err
	}
	return text[:decoder.InputOffset()], nil
}

// document reads a JSON value, and reports whether it is a sample.
func (p *parser) document(value gjson.Result) bool {
	p.calls++
	answers := value.Array() // jq may have taken them out of their list
	isAnswer := func(e gjson.Result) bool { return e.Get("Status.header").Exists() || e.Get("HashKV.header").Exists() }
	switch {
	case value.Get("tracecheck_answers").Exists():
		p.askedLine(value)
	case slices.ContainsFunc(answers, isAnswer):
		p.answersJSON(answers)
	case value.Get("header.cluster_id").Exists() && value.Get("members").IsArray():
		p.membersJSON(value)
	case slices.ContainsFunc(answers, isProbe):
		p.probesJSON(answers)
	case value.Get("data.config.servers.0.node_id").Exists():
		p.peersJSON(value.Get("data.config.servers"))
	case isJsz(value):
		p.jsz(value, "")
	case isJsz(value.Get("data")): // as `nats server request jetstream` wraps it
		p.jsz(value.Get("data"), value.Get("server.name").Str)
	default:
		p.calls--
		return false
	}
	p.inRows, p.certain = false, true
	return true
}
