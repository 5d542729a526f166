// Package rowstest tests rows through whole checks. Beside the tests of package rows, these would make Go compile all its users
// once more.
package rowstest

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/rogpeppe/go-internal/txtar"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/mapping"
	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// TestRows plays the conversations in ../testdata. Each input is a mapping, followed by logs in the form of txtar. An input that has no
// mapping keeps the last one. All logs are synthetic.
//
//	steps                                  the actions of each line
//	check [whole-run] [complete] [notes]   the first line of the summary, the findings, and the notes. One log is also piped
//	check whole-run own-voters             the same, but nobody names the voters a, b and c
//	check ungrouped                        the same, but nobody says that several logs are one cluster
func TestRows(t *testing.T) {
	datadriven.Walk(t, "../testdata", func(t *testing.T, path string) {
		var source []byte
		datadriven.RunTest(t, path, func(t *testing.T, td *datadriven.TestData) string {
			input := txtar.Parse([]byte(td.Input + "\n"))
			if len(input.Comment) > 0 {
				source = input.Comment
			}
			m, err := mapping.Parse("m.yaml", source)
			switch {
			case err != nil:
				return err.Error()
			case td.Cmd == "steps":
				return stepsOf(m, input.Files[0].Data)
			}
			return verdictOf(t, td, m, input.Files)
		})
	})
}

func stepsOf(m *mapping.Mapping, log []byte) string {
	var out strings.Builder
	groups := &spec.Groups{}
	d := m.Adapter().New(groups)
	for line := range bytes.Lines(log) {
		a := &spec.Action{}
		outcome := d.Decode(&ingest.Record{Data: bytes.TrimSuffix(line, []byte("\n"))}, a)
		out.WriteString(mapping.Describe(a, outcome, groups))
		for a = a.Then; a != nil; a = a.Then {
			out.WriteString("; " + mapping.Describe(a, outcome, groups))
		}
		for _, mistake := range outcome.Mistakes {
			out.WriteString(": " + mistake.Text)
		}
		out.WriteString("\n")
	}
	return out.String()
}

func verdictOf(t *testing.T, td *datadriven.TestData, m *mapping.Mapping, logs []txtar.File) string {
	dir := t.TempDir()
	for _, log := range logs {
		require.NoError(t, os.WriteFile(filepath.Join(dir, log.Name), log.Data, 0o600))
	}
	o := check.Options{Adapter: &check.Choice{Adapter: m.Adapter()}, Complete: td.HasArg("complete"), WholeRun: td.HasArg("whole-run")}
	if o.WholeRun && !td.HasArg("own-voters") {
		o.Voters = []string{"a", "b", "c"}
	}
	if len(logs) > 1 && !td.HasArg("ungrouped") {
		o.Clusters = map[string]string{dir: "test"}
	}
	reports, err := check.Files([]string{dir}, o)
	require.NoError(t, err)
	require.Len(t, reports, 1)
	r := reports[0]
	if len(logs) == 1 {
		require.Equal(t, r.Summary.Verdict, check.Reader(bytes.NewReader(logs[0].Data), "pipe", o).Summary.Verdict, "from a pipe")
	}

	var summary, out strings.Builder
	require.NoError(t, report.Summary(&summary, r, report.TextOptions{}))
	headline, _, _ := strings.Cut(strings.ReplaceAll(summary.String(), dir+string(filepath.Separator), ""), "\n")
	fmt.Fprintln(&out, headline)
	for _, f := range r.Findings {
		fmt.Fprintf(&out, "%s at line %d: %s\n", f.Rule.ID, f.Pos.Line, f.Message)
		for _, span := range f.Spans {
			fmt.Fprintf(&out, "  underlines %s\n", f.Line[span[0]:span[1]])
		}
		if f.Unless != "" {
			fmt.Fprintf(&out, "  unless %s\n", f.Unless)
		}
	}
	for _, note := range r.Summary.Notes {
		if td.HasArg("notes") {
			fmt.Fprintf(&out, "%s: %s\n", note.Topic, strings.ReplaceAll(note.Text, dir+string(filepath.Separator), ""))
		}
	}
	return out.String()
}

// FuzzRows reads any line by any mapping. A line that a row fits must not be skipped as quiet, and a span lies within its line.
func FuzzRows(f *testing.F) {
	f.Add(`steps: [BecomeLeader: "* [{server}] wins term {currentTerm}"]`, "10:00 [n1] wins term 3")
	f.Add(`steps: [VoteAccepted: {msg: vote granted, a.to: "{candidateId}", term: "{currentTerm+1}"}]`, `{"msg":"vote granted","a":{"to":2},"term":1}`)
	f.Add("entry: \"({index} {command})\"\nsteps: [Append: \"{role} appends {entries}\"]", "LEADER appends (1 a) (2 b)")
	f.Add("entry: {t: \"{entryTerm}\"}\nsteps: [Observe: {log: \"{log}\", c: \"{command}\"}]", `{"log":[{"t":0},{"t":1}],"c":{"b":1}}`)
	f.Fuzz(func(t *testing.T, source, line string) {
		m, err := mapping.Parse("m.yaml", []byte(source))
		if err != nil {
			require.Regexp(t, `^m\.yaml:\d+:\d+: `, err.Error())
			return
		}
		adapter := m.Adapter()
		d := adapter.New(&spec.Groups{})
		out := d.Decode(&ingest.Record{Data: []byte(line)}, &spec.Action{})
		if isOnlyRows := !strings.Contains(source, "detect") && adapter.Tables != nil; isOnlyRows && adapter.Sniff([][]byte{[]byte(line)}) > 0 {
			require.False(t, out.Verdict == adapters.Ignored && out.Why == mapping.WhyForeign)
		}
		for field := range spec.NumFields {
			start, end := d.Span([]byte(line), field)
			require.True(t, 0 <= start && start <= end && end <= len(line))
		}
	})
}
