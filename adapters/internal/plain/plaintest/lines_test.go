// Package plaintest tests the reader of plain JSON through whole checks. Beside the tests of package plain, these would make Go
// compile all its users once more.
package plaintest

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/internal/plain"
	"github.com/tracecheck/tracecheck/adapters/mapping"
	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// TestLines runs the conversations in ../testdata/lines. Each says why a condition of the reader exists. The commands are:
//
//	read   prints the steps and the questions of each line, and the conventions that the lines have shown
//	check  prints the verdict, and the first finding
//	live   is check, and demands the same of a live input, and of flags in place of the header
//	sniff  prints the score of each line
//
// The argument "whole" declares a whole run of n1, n2 and n3, or of those in "voters", and "complete" that no line is missing. With "detect",
// any adapter may be chosen. An input line "mapping: YAML" is a line of the mapping, and "file: NAME" begins the log of one server.
func TestLines(t *testing.T) {
	datadriven.Walk(t, "../testdata/lines", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			c := caseOf(t, d)
			return map[string]func(*testing.T) string{"read": c.read, "check": c.check, "live": c.live, "sniff": c.sniff}[d.Cmd](t)
		})
	})
}

type testCase struct {
	options check.Options
	files   map[string][]string // the lines of each server; "" for a trace of all
}

func caseOf(t *testing.T, d *datadriven.TestData) testCase {
	c := testCase{files: map[string][]string{}}
	if d.HasArg("whole") {
		c.options = wholeRun
		d.MaybeScanArgs(t, "voters", &c.options.Voters)
	}
	c.options.Complete = c.options.Complete || d.HasArg("complete")
	file, yaml := "", ""
	for line := range strings.SplitSeq(d.Input, "\n") {
		switch key, value, _ := strings.Cut(line, ": "); key {
		case "mapping":
			yaml += value + "\n"
		case "file":
			file = value
		default:
			c.files[file] = append(c.files[file], line)
		}
	}
	c.options.Adapter = &check.Choice{Adapter: plain.Adapter(plain.Mapping{})}
	if yaml != "" {
		c.options = withMapping(t, c.options, yaml)
	}
	if d.HasArg("detect") {
		c.options.Adapter = nil
	}
	return c
}

func (c testCase) lines(file string) (all [][]byte) {
	for _, line := range c.files[file] {
		all = append(all, []byte(line))
	}
	return all
}

func (c testCase) check(t *testing.T) string {
	directory := t.TempDir()
	for file, lines := range c.files {
		require.NoError(t, os.WriteFile(filepath.Join(directory, file+".log"), []byte(strings.Join(lines, "\n")+"\n"), 0o600))
	}
	if c.files[""] != nil {
		directory = filepath.Join(directory, ".log")
	}
	return answerOf(checkRun(t, directory, c.options))
}

func (c testCase) live(t *testing.T) string {
	want := c.check(t)
	key := check.NewKeyed(nil, "key", c.options)
	for i, line := range c.lines("") {
		require.NoError(t, key.Take(&ingest.Record{Data: line, Ref: ingest.MakeRef(0, uint64(i+2))})) // its offset is the number of its line
	}
	require.NoError(t, key.Finish())
	require.Equal(t, want, answerOf(key.Report), "live")
	if header := &c.files[""][0]; strings.Contains(*header, "wholeRun") {
		*header, c.options = "", wholeRun
		require.Equal(t, want, c.check(t), "with flags")
	}
	return want
}

func answerOf(r *report.Report) string {
	verdict, _ := outcome(r)
	for _, f := range r.Findings {
		if !f.Rule.Quality() {
			return fmt.Sprintf("%s: %s %s", verdict, f.Rule.ID, f.Message)
		}
		verdict += ", " + f.Rule.ID
	}
	if why := r.Summary.Doubt.Why; why != "" {
		return verdict + ": " + why
	}
	return verdict
}

func (c testCase) read(*testing.T) string {
	var out strings.Builder
	groups := &spec.Groups{WholeRun: c.options.WholeRun, Voters: c.options.Voters}
	for _, file := range slices.Sorted(maps.Keys(c.files)) {
		d := c.options.Adapter.New(groups)
		if file == "" {
			d.(adapters.Introduced).Introduce("trace", c.lines(file))
		} else {
			d.(adapters.Member).Member(file)
		}
		for i, line := range c.lines(file) {
			var first spec.Action
			outcome := d.Decode(&ingest.Record{Data: line}, &first)
			for a := &first; a != nil; a = a.Then {
				fmt.Fprintf(&out, "%d: %s\n", i+1, describe(a, outcome, groups))
			}
			for _, question := range outcome.Mistakes {
				fmt.Fprintf(&out, "%d: asks: %s\n", i+1, question.Text)
			}
		}
	}
	for _, g := range groups.List {
		if learned := g.Conventions.Beyond(conventions.OfEvents); learned != "" {
			fmt.Fprintln(&out, "conventions:", learned)
		}
		if g.Voters != 0 && !c.options.WholeRun {
			fmt.Fprintln(&out, "voters:", g.ConfigOf(g.Voters).Quorums[0].Len())
		}
	}
	return out.String()
}

// describe adds to the text of a mapping's tests what only this reader decides.
func describe(a *spec.Action, outcome adapters.Outcome, groups *spec.Groups) string {
	text := strings.NewReplacer("after.", "", "message.", "m.").Replace(mapping.Describe(a, outcome, groups))
	for _, e := range a.Entries {
		if e.HasHash {
			text += fmt.Sprintf(" #%03x", e.Hash%0x1000)
		}
	}
	if a.Flags&spec.Tentative != 0 {
		text += " tentative"
	}
	if a.Suffrage != 0 {
		text += " changes its suffrage"
	}
	for _, guess := range a.Guesses {
		text += ", if " + guess.Text
	}
	return text
}

func (c testCase) sniff(*testing.T) string {
	var out strings.Builder
	for i, line := range c.lines("") {
		fmt.Fprintf(&out, "%d: %d\n", i+1, c.options.Adapter.Sniff([][]byte{line}))
	}
	return out.String()
}
