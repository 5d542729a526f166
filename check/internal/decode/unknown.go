package decode

import (
	"bytes"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/ingest/lazy"
	"github.com/tracecheck/tracecheck/internal/advice"
	"github.com/tracecheck/tracecheck/spec"
)

// UnknownLog is the error for a log that no adapter recognises. It quotes the first line, so that the user notices a
// wrong file.
type UnknownLog [][]byte

func (lines UnknownLog) Error() string {
	text := "no adapter recognises the first lines; the log begins with " + quoted(lines)
	if a, n, mistake := lines.closest(); a != nil {
		text += fmt.Sprintf("; %s comes closest, with %d of %d lines (-a %s reads it anyway)", a.Name, n, len(lines), a.Name)
		if mistake != "" {
			text += ", but: " + mistake
		}
	}
	return text
}

// unmapped adds advice to the error for an [UnknownLog]. Its text is made only if it is needed, since that tries every adapter.
type unmapped struct {
	error
	name string // of the log
}

func (u unmapped) Error() string {
	return fmt.Sprintf("%s:1: %v; for a log of your own, begin a mapping: tracecheck mapping new %s", u.name, u.error, advice.Log(u.name))
}

func (u unmapped) Unwrap() error { return u.error }

// isDataFile reports whether a file is binary, and named like those in which etcd and hashicorp/raft keep their data.
func isDataFile(name string, head [][]byte) bool {
	base := filepath.Base(name)
	named := base == "db" || base == "raft.db" || base == "vault.db" || filepath.Ext(base) == ".wal"
	return named && len(head) > 0 && bytes.IndexByte(head[0], 0) >= 0
}

// beginsModelTrace matches what TLC writes with -dumpTrace json, and the Informal Trace Format.
var beginsModelTrace = lazy.MustCompile(`^\s*\{\s*("(counterexample|#meta)"\s*:\s*\{|"vars"\s*:\s*\[\s*"|"(state|action)"\s*:\s*\[\s*\[)`)

func isModelTrace(head [][]byte) bool {
	var text []byte
	for _, line := range head[:min(len(head), 8)] {
		text = append(text, line[:min(len(line), 200)]...)
	}
	return beginsModelTrace().Match(text)
}

// lineOfTLC matches TLC's banner, and the title of a state in a trace that it prints.
var lineOfTLC = lazy.MustCompile(`^(TLC2 Version |(State )?\d+: <(Initial predicate|\w.* line \d+, col )|STATE_\d+ ==)`)

func isTextOfTLC(head [][]byte) bool { return slices.ContainsFunc(head, lineOfTLC().Match) }

// whyNoLog says what a text is that no mapping could read, or returns "". A table with times may be an exported log.
func whyNoLog(head [][]byte) string {
	var stamps ingest.Stamps
	rows, dated := 0, false
	for _, line := range head {
		first, _ := utf8.DecodeRune(bytes.TrimSpace(line))
		if strings.ContainsRune("|+│┌├└╭╰", first) {
			rows++
		}
		_, has := stamps.Read(line)
		dated = dated || has
	}
	switch {
	case dated:
	case Binary(head):
		return "binary data"
	case 2*rows > len(head):
		return "a table"
	}
	return ""
}

// Closest returns the adapter that understands the most lines, or nil.
func (lines UnknownLog) Closest() *adapters.Adapter {
	a, _, _ := lines.closest()
	return a
}

// closest also returns the number of those lines, and the first mistake. A line counts if the adapter reads it or can name
// a mistake in it.
func (lines UnknownLog) closest() (best *adapters.Adapter, most int, mistake string) {
	for _, a := range Adapters() {
		d, n, first := a.New(&spec.Groups{}), 0, ""
		for i, line := range lines {
			var action spec.Action
			out := d.Decode(&ingest.Record{Data: line, Ref: ingest.MakeRef(0, uint64(i+1))}, &action)
			if out.Verdict == adapters.Checked || len(out.Mistakes) > 0 {
				n++
			}
			if first == "" && len(out.Mistakes) > 0 {
				first = out.Mistakes[0].Text
			}
		}
		if n > most {
			best, most, mistake = a, n, first
		}
	}
	return best, most, mistake
}

// quoted returns the beginning of the first line that is not blank.
func quoted(lines [][]byte) string {
	const most = 80
	for _, line := range lines {
		text := strings.TrimSpace(strings.ToValidUTF8(string(line), "?"))
		if text == "" {
			continue
		}
		if runes := []rune(text); len(runes) > most {
			text = string(runes[:most]) + "…"
		}
		if strconv.CanBackquote(text) {
			return "`" + text + "`"
		}
		return strconv.Quote(text)
	}
	return "blank lines"
}
