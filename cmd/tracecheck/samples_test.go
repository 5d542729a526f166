package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// arguments are those of `check` in the folder of a sample: its trace, or what stands
// in the file arguments, where the trace alone does not say which server wrote what.
func arguments(dir, trace string) []string {
	if text, err := os.ReadFile(filepath.Join(dir, "arguments")); err == nil {
		return strings.Fields(string(text))
	}
	return []string{filepath.Base(trace)}
}

// TestSamples checks every samples/<adapter>/<case>/trace* and compares what is
// printed with want.txt beside it.
func TestSamples(t *testing.T) {
	traces, err := filepath.Glob("../../samples/*/*/trace*")
	require.NoError(t, err)
	require.NotEmpty(t, traces)
	for _, trace := range traces {
		dir := filepath.Dir(trace)
		t.Run(strings.TrimPrefix(dir, "../../samples/"), func(t *testing.T) {
			t.Chdir(dir)
			out, summary, code := tracecheck(t, append([]string{"check"}, arguments(".", trace)...)...)
			_, verbose, _ := tracecheck(t, append([]string{"check", "-v"}, arguments(".", trace)...)...)
			compare(t, "want.txt", fmt.Sprintf("%s%s\nwith -v:\n%s\nexit %d\n", out, summary, account.FindString(verbose), code))
		})
	}
}

// account finds what -v says about files and lines, up to the table of rules.
var account = regexp.MustCompile(`(?m)^  (files|adapter) .*\n(  .*\n)*`)

// TestDecodedSamples: what decode prints checks with the same verdict, at the
// same lines and under the same rules.
func TestDecodedSamples(t *testing.T) {
	t.Parallel()
	traces, err := filepath.Glob("../../samples/*/*/trace*")
	require.NoError(t, err)
	for _, trace := range traces {
		if strings.Contains(trace, "/kraft") || strings.Contains(trace, "/kafka-") || strings.Contains(trace, "/rpc/") {
			continue // the native format is for the steps of Raft
		}
		if strings.Contains(trace, "/history/") {
			continue // and the operations of clients are no steps
		}
		if len(arguments(filepath.Dir(trace), trace)) > 1 {
			continue // several files, which decode takes one by one
		}
		if want, _ := os.ReadFile(filepath.Join(filepath.Dir(trace), "want.txt")); strings.Contains(string(want), "\nalarm: ") {
			continue // what the implementation says of itself is not decoded
		}
		t.Run(strings.TrimPrefix(filepath.Dir(trace), "../../samples/"), func(t *testing.T) {
			logs, _ := filepath.Glob(filepath.Join(trace, "*")) // decode takes the logs of a folder one by one
			if len(logs) == 0 {
				sameDecoded(t, trace)
			}
			for _, log := range logs {
				want, got := checkDecoded(t, log)
				// Reports call a server by the label that its log gives it, and decode by its id.
				require.Equal(t, rulesAndLines(want), rulesAndLines(got), log)
			}
		})
	}
}

// TestDecodedAlarmIsNoPass: all steps of this log are legal.
func TestDecodedAlarmIsNoPass(t *testing.T) {
	decoded, _, _ := tracecheck(t, "decode", "../../samples/dragonboat/4.0-wiped/trace/n1.log.gz")
	path := filepath.Join(t.TempDir(), "trace.ndjson")
	require.NoError(t, os.WriteFile(path, []byte(decoded), 0o644))
	stdout, stderr, code := tracecheck(t, "check", path)
	require.Equal(t, 4, code)
	require.Contains(t, stdout+stderr, "the log has an alarm")
}

func sameDecoded(t *testing.T, trace string) {
	want, got := checkDecoded(t, trace)
	if strings.Contains(trace, "/json/term-lost/") { // a state with a new vote is two steps, so the lines shift
		position := regexp.MustCompile(`(?m)^   --> .*`)
		want, got = position.ReplaceAllString(want, ""), position.ReplaceAllString(got, "")
	}
	require.Equal(t, headlines(want), headlines(got), trace)
}

// checkDecoded returns the findings of a trace and those of what decode makes of it. Their exit status must be the same.
func checkDecoded(t *testing.T, trace string) (want, got string) {
	decoded, _, code := tracecheck(t, "decode", trace)
	require.Zero(t, code)
	path := filepath.Join(t.TempDir(), "trace.ndjson")
	require.NoError(t, os.WriteFile(path, []byte(decoded), 0o644))
	want, _, wantCode := tracecheck(t, "check", "-q", trace)
	got, _, gotCode := tracecheck(t, "check", "-q", "-a", "native", path)
	if wantCode == 0 && gotCode == 4 { // a line that states a loss is no step, and so decode leaves it out
		_, summary, _ := tracecheck(t, "check", trace)
		require.Regexp(t, `(?m)^loss: `, summary, trace)
		return want, got
	}
	require.Equal(t, wantCode, gotCode, trace)
	return want, got
}

// rulesAndLines is [headlines] without the messages.
func rulesAndLines(text string) []string {
	lines := headlines(text)
	for i, l := range lines {
		lines[i], _, _ = strings.Cut(l, ": ")
	}
	return lines
}

// headlines are the first lines and the line numbers of the violations. What is wrong
// with the text of a line, and the implementation's own alarm, are not decoded.
func headlines(text string) (lines []string) {
	violation := false
	for _, l := range strings.Split(text, "\n") {
		switch {
		case strings.HasPrefix(l, "violation"):
			violation = true
			lines = append(lines, l)
		case strings.HasPrefix(l, "trace "), strings.HasPrefix(l, "alarm "):
			violation = false
		case strings.HasPrefix(l, "   --> ") && violation:
			lines = append(lines, l[strings.LastIndexByte(l, ':'):])
		}
	}
	return lines
}

// TestMutants holds the table of the known bugs: the rule of the first finding
// and its line, and the invariants that break with it.
func TestMutants(t *testing.T) {
	for _, c := range []struct {
		name  string
		line  int
		rule  string
		other []string // further findings: "rule:line"
	}{
		{"double-vote", 51, "V01", []string{"I08:52"}},
		{"commit-prev-term", 340, "C02", []string{"I04:590", "I05:624"}},
		{"no-truncate", 252, "L02", []string{"I07:203", "I03:223"}},
		{"stale-log-vote", 98, "V03", []string{"I04:108"}},
		{"commit-past-quorum", 80, "C01", []string{"I07:80"}},
		{"hardstate-lost", 78, "P02", []string{"I06:78"}},
		{"minority-leader", 44, "V07", []string{"I01:54"}},
		{"wrong-prev-term", 429, "L01", []string{"I03:429"}},
		{"apply-differs", 154, "I05", nil},
		{"campaign-same-term", 53, "V05", []string{"I08:59"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			out, _, code := tracecheck(t, "check", "-q", "../../samples/etcd-raft/mutant-"+c.name+"/trace.ndjson")
			require.Equal(t, 1, code)
			var got []string
			lines := strings.Split(out, "\n")
			for i, l := range lines {
				if strings.HasPrefix(l, "violation ") {
					at := lines[i+1]
					got = append(got, strings.Fields(l)[1]+at[strings.LastIndexByte(at, ':'):])
				}
			}
			require.Equal(t, fmt.Sprintf("%s:%d", c.rule, c.line), got[0])
			for _, o := range c.other {
				require.Contains(t, got, o)
			}
		})
	}
}

// TestDisturbedNumbers removes, repeats and moves lines of a healthy trace of
// several servers whose lines are numbered: none of it is taken for a fault.
func TestDisturbedNumbers(t *testing.T) {
	if testing.Short() {
		t.Skip("it is a search; make test-long runs it")
	}
	data, err := os.ReadFile("../../samples/hashicorp-wrapped/cluster/trace.ndjson")
	require.NoError(t, err)
	lines := strings.SplitAfter(strings.TrimSpace(string(data))+"\n", "\n")
	lines = lines[:len(lines)-1]
	path := filepath.Join(t.TempDir(), "trace.ndjson")
	const known = 60 // until then the numbers may be those of one server of several
	for i := known; i+1 < len(lines); i += 13 {
		j := min(i+1+i%29, len(lines)-1)
		for how, d := range map[string][][]string{
			"without":   {lines[:i], lines[i+1:]},
			"again":     {lines[:j], lines[i : i+1], lines[j:]},
			"late":      {lines[:i], lines[i+1 : j+1], lines[i : i+1], lines[j+1:]},
			"from":      {lines[i:]},
			"up to":     {lines[:i]},
			"a stretch": {lines[:i], lines[j:]},
		} {
			require.NoError(t, os.WriteFile(path, []byte(strings.Join(slices.Concat(d...), "")), 0o644))
			out, _, code := tracecheck(t, "check", "-q", path)
			require.NotContains(t, out, "violation", "%s line %d", how, i+1)
			require.Contains(t, []int{0, 4}, code)
		}
	}
}

// TestDisturbedTraces removes, repeats and moves each line of a healthy trace:
// whatever comes of it, nothing crashes and every finding names a line.
func TestDisturbedTraces(t *testing.T) {
	t.Parallel()
	data, err := os.ReadFile("../../samples/etcd-raft/split-vote/trace.ndjson")
	require.NoError(t, err)
	lines := strings.SplitAfter(strings.TrimSuffix(string(data), "\n"), "\n")
	lines[len(lines)-1] += "\n"
	path := filepath.Join(t.TempDir(), "trace.ndjson")
	for i := range lines {
		rest := append(append([]string{}, lines[:i]...), lines[i+1:]...)
		for _, d := range [][]string{
			rest,
			append(append(append([]string{}, lines[:i]...), lines[i]), lines[i:]...),
			append(append(append([]string{}, rest[:(i*7)%len(rest)]...), lines[i]), rest[(i*7)%len(rest):]...),
		} {
			require.NoError(t, os.WriteFile(path, []byte(strings.Join(d, "")), 0o644))
			out, _, code := tracecheck(t, "check", "-q", path)
			require.Contains(t, []int{0, 1, 4}, code)
			require.Equal(t, strings.Count(out, "\n   --> "), strings.Count(out, "\n  rule    "))
			require.NotContains(t, out, ":0\n")
		}
	}
}

// TestDamagedText: what happens to the text of a conforming trace on its way is a
// finding about the trace, or none, and never a violation.
func TestDamagedText(t *testing.T) {
	data, err := os.ReadFile("../../samples/etcd-raft/replication/trace.ndjson")
	require.NoError(t, err)
	lines := strings.SplitAfter(strings.TrimSuffix(string(data), "\n"), "\n")
	at := func(i int, line string) string {
		return strings.Join(lines[:i], "") + line + "\n" + strings.Join(lines[i:], "")
	}
	path := filepath.Join(t.TempDir(), "trace.ndjson")
	for name, c := range map[string]struct {
		text string
		rule string // of the finding about the trace; empty if nothing is lost
	}{
		"D5 last line cut":     {string(data[:len(data)-40]), "Q03"},
		"D12 invalid UTF-8":    {at(20, "caf\xe9"), "Q02"},
		"D12 a line of 1 MB":   {at(20, strings.Repeat("x", 1<<20)), ""},
		"D12 binary":           {at(20, "\x00\x01\x02"), "Q02"},
		"D13 a key twice":      {strings.Replace(string(data), `"tag":"trace"`, `"tag":"trace","tag":"trace"`, 1), "Q04"},
		"D14 an id above 2^53": {at(20, `{"tag":"trace","id":9007199254740993}`), ""},
		"D15 one time for all": {regexp.MustCompile(`"ts":[^,]*`).ReplaceAllString(string(data), `"ts":1`), ""},
		"CRLF, BOM and blank":  {"\ufeff" + strings.ReplaceAll(string(data), "\n", "\r\n\r\n"), ""},
	} {
		require.NoError(t, os.WriteFile(path, []byte(c.text), 0o644))
		out, summary, code := tracecheck(t, "check", path)
		require.NotEqual(t, 1, code, "%s: %s%s", name, out, summary)
		require.NotContains(t, out, "violation ", name)
		if c.rule != "" {
			require.Contains(t, out, "trace "+c.rule, name)
		}
	}
}
