package rowstest

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/adapters/mapping"
	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
)

const elections = `steps:
  - Restart: "{server} starts in term {currentTerm}"
  - Timeout: "{server} became candidate in term {currentTerm}"
  - VoteAccepted: "{server} granted vote to {candidateId} in term {currentTerm}"
  - BecomeLeader: "{server} became leader in term {currentTerm}"
`

// checked returns the only report on a log, which a pipe must get too.
func checked(t *testing.T, rows, log string, o check.Options) *report.Report {
	m, err := mapping.Parse("m.yaml", []byte(rows))
	require.NoError(t, err)
	o.Adapter = &check.Choice{Adapter: m.Adapter()}
	path := filepath.Join(t.TempDir(), "run.log")
	require.NoError(t, os.WriteFile(path, []byte(log), 0o600))
	reports, err := check.Files([]string{path}, o)
	require.NoError(t, err)
	require.Len(t, reports, 1)
	require.Equal(t, reports[0].Summary.Verdict, check.Reader(strings.NewReader(log), "pipe", o).Summary.Verdict, "from a pipe")
	return reports[0]
}

// TestRunners checks the real output of test runners without a row for their headings, as it is and with a second winner of a term.
func TestRunners(t *testing.T) {
	const ok, open, bad = replay.Conforms, replay.Inconclusive, replay.Violation
	for name, want := range map[string]struct {
		runs          int
		legal, faulty replay.Verdict
		crash         string
	}{
		"go": {4, ok, bad, ""}, "go-quiet": {1, ok, bad, ""}, "go-json": {4, ok, bad, ""}, "go-parallel": {4, ok, bad, ""},
		"go-panic": {4, open, bad, "index out of range"},
		"pytest":   {2, ok, bad, ""}, "pytest-s": {4, ok, bad, ""}, "pytest-qs": {4, ok, bad, ""}, "pytest-live": {5, ok, bad, ""},
		"pytest-panic": {4, open, bad, "IndexError"},
		"cargo":        {1, ok, bad, "tests::five"}, "cargo-nocapture": {3, ok, bad, "tests::five"}, "cargo-panic": {3, ok, bad, "<unnamed>"},
		"cargo-parallel": {1, open, open, "tests::five"},
		"maven":          {2, ok, bad, ""}, "maven-panic": {2, open, bad, "ArrayIndexOutOfBounds"},
	} {
		t.Run(name, func(t *testing.T) {
			log, err := os.ReadFile("testdata/" + name + ".log")
			require.NoError(t, err)
			r := checked(t, elections, string(log), check.Options{WholeRun: true})
			require.Equal(t, want.legal, r.Summary.Verdict)
			require.Equal(t, want.runs, r.Summary.Groups)
			require.Contains(t, r.Groups.Rows.Crash.Text, want.crash)
			require.Equal(t, want.crash == "", r.Groups.Rows.Crash.Ref == 0)

			faulty := strings.ReplaceAll(string(log), "n2 became leader in term 2", "n2 became leader in term 1")
			require.Equal(t, want.faulty, checked(t, elections, faulty, check.Options{}).Summary.Verdict)
		})
	}
}

const doubleVote = `n1 became candidate in term 1
n2 became candidate in term 1
n3 granted vote to n1 in term 1
n1 became leader in term 1
n3 granted vote to n2 in term 1
`

// TestPrefixes: rows and drafts see the same line behind any wrapper, whose names do not divide the log.
func TestPrefixes(t *testing.T) {
	for _, prefix := range []string{
		"2026-03-02T10:00:00.0130000Z ", "[2026-03-02T10:00:00.013Z] ", "2026-03-02T10:00:00.013000000Z stderr F ", "raft-$2  | ",
		"raft-$2  | 2026-03-02T10:00:00.013000000Z ", "[pod/raft-$2/raft] ", "raft-$2 raft ", "Mar 02 10:00:00 h$2 raft[7$2]: ", "out$2.log:",
		"    raft_test.go:1$2: ", "INFO     raft:node.py:15$2 ", "INFO:raft:",
	} {
		t.Run(prefix, func(t *testing.T) {
			log := regexp.MustCompile(`(?m)^(n(\d))`).ReplaceAllString(doubleVote, strings.ReplaceAll(prefix, "$2", "${2}")+"$1")
			r := checked(t, elections, log, check.Options{})
			require.Equal(t, replay.Violation, r.Summary.Verdict)
			require.Equal(t, 3, r.Summary.Servers)
			var lines [][]byte
			for line := range strings.Lines(log) {
				lines = append(lines, []byte(line))
			}
			require.Contains(t, string(mapping.Scaffold(lines)), `  - BecomeLeader: "{server} became leader in term {currentTerm}"`)
		})
	}
}

// TestRepeatedKeys runs the same awkward JSON through each reader of a user's own lines. The last of two equal keys counts.
func TestRepeatedKeys(t *testing.T) {
	const line = `{"msg":"x","msg":"became leader","node":"n9","node":"NODE","t\u0065rm":FIRST,"term":LAST}` + "\n"
	const native = `{"action":"BecomeLeader","server":"n9","server":"NODE","after":{"role":"Leader","currentTerm":FIRST,"currentTerm":LAST}}` + "\n"
	for name, reader := range map[string]struct{ mapping, line string }{
		"rows of JSON": {`steps: [BecomeLeader: {msg: became leader, node: "{server}", term: "{currentTerm}"}]`, line},
		"rows of text": {"every: {node: \"{server}\", term: \"{currentTerm}\"}\nsteps: [BecomeLeader: became leader]", line},
		"plain JSON":   {"keys: {}", line},
		"the longer form": {"name: m\nenvelope: {json: {message: msg, server: node, term: term}}\n" +
			"lines: [{pattern: became leader, action: BecomeLeader, after: {currentTerm: $term, role: Leader}}]", line},
		"the native format": {"", native},
	} {
		t.Run(name, func(t *testing.T) {
			violations := func(first, last [2]string) uint64 {
				log := ""
				for i, node := range []string{"n1", "n2"} {
					log += strings.NewReplacer("NODE", node, "FIRST", first[i], "LAST", last[i]).Replace(reader.line)
				}
				if reader.mapping == "" {
					return check.Reader(strings.NewReader(log), "pipe", check.Options{}).Summary.Violations
				}
				return checked(t, reader.mapping, log, check.Options{}).Summary.Violations
			}
			require.Zero(t, violations([2]string{"1", "1"}, [2]string{"2", "3"}))
			require.Positive(t, violations([2]string{"2", "3"}, [2]string{"4", "4"}))
		})
	}
}
