package history_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/tracecheck/tracecheck/check/internal/history"
	"github.com/tracecheck/tracecheck/check/internal/verdict"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
)

// writeThenRead is a synthetic history, in which a read begins after two writes have returned.
const writeThenRead = `{:type :invoke, :process 1, :f :write, :value 6}
{:type :ok, :process 1, :f :write, :value 6}
{:type :invoke, :process 1, :f :write, :value 7}
{:type %s, :process 1, :f :write, :value 7}
{:type :invoke, :process 2, :f :read, :value nil}
{:type :ok, :process 2, :f :read, :value %d}
`

// reportOn returns a report that has only the outcome of a history.
func reportOn(text string) *report.Report {
	folder, err := os.MkdirTemp("", "history")
	if err != nil {
		panic(err)
	}
	defer os.RemoveAll(folder)
	h := history.History{Files: []ingest.File{{Path: filepath.Join(folder, "history.edn")}}}
	if err := os.WriteFile(h.Files[0].Path, []byte(text), 0o644); err != nil {
		panic(err)
	}
	r := &report.Report{Summary: &replay.Summary{}}
	verdict.Conclude(r, h.Check(history.Options{Alone: true, Stop: func() bool { return false }, UserName: filepath.Base}))
	return r
}

// The operations show the model. The read returns a value that had been replaced.
func Example() {
	r := reportOn(fmt.Sprintf(writeThenRead, ":ok", 6))
	fmt.Println(r.History.Model, r.History.Operations, len(r.Findings))
	// Output: a register 3 1
}

// TestOutcomeOfAWrite: a write that has failed cannot be read, and one whose outcome is unknown may or may not be.
func TestOutcomeOfAWrite(t *testing.T) {
	for _, c := range []struct {
		outcome        string
		read, findings int
	}{{":ok", 7, 0}, {":ok", 6, 1}, {":fail", 7, 1}, {":fail", 6, 0}, {":info", 7, 0}, {":info", 6, 0}} {
		assert.Len(t, reportOn(fmt.Sprintf(writeThenRead, c.outcome, c.read)).Findings, c.findings, c)
	}
}

// TestRisingTimesOfSeveralClocks: one file may have been joined or sorted from clients whose clocks differ.
func TestRisingTimesOfSeveralClocks(t *testing.T) {
	for ops, want := range map[string]replay.Verdict{
		"2 read 7 ok, 1 write 7 ok":               replay.Inconclusive,
		"1 write 6 ok, 2 read 7 ok, 1 write 7 ok": replay.Inconclusive,
		"1 write 6 ok, 1 write 7 ok, 1 write 8 ok, 2 read 6 ok, 2 read 7 ok, 2 read 8 ok": replay.Inconclusive,
		"1 write 7 fail, 2 read 7 ok, 1 write 7 ok":                                       replay.Violation,
		"1 write 6 ok, 1 write 7 ok, 2 read 6 ok":                                         replay.Violation,
	} {
		const event = "{:process %s, :f :%s, :value %s, :type :%s, :time %d}\n"
		var text strings.Builder
		for i, op := range strings.Split(ops, ", ") {
			word := strings.Fields(op)
			fmt.Fprintf(&text, event, word[0], word[1], word[2], "invoke", 2*i+1)
			fmt.Fprintf(&text, event, word[0], word[1], word[2], word[3], 2*i+2)
		}
		r := reportOn(text.String())
		assert.Equal(t, want, r.Summary.Verdict, ops)
		assert.True(t, slices.ContainsFunc(r.Assumed, func(a assume.Assumption) bool { return a.Kind == assume.InOrder }), ops)
	}
}

// FuzzCheck: whatever a file has, there is a verdict, and a violation names its operations.
func FuzzCheck(f *testing.F) {
	f.Add(fmt.Sprintf(writeThenRead, ":ok", 6))
	f.Add(`[{"process":0,"type":"ok","f":"cas","value":[1,[2,3]],"time":2,"index":1},{"process":1,"type":"ok","f":"add","value":[1,2],"time":1.5}]`)
	f.Fuzz(func(t *testing.T, text string) {
		r := reportOn(text)
		assert.NotEmpty(t, r.Summary.Verdict)
		for _, f := range r.Findings {
			assert.NotEmpty(t, f.Operations)
		}
	})
}
