package main

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
)

// The statements of the manual that a script cannot hold, because they need a signal, a scrape or a generated log.

// TestInterruptKeepsViolation: Ctrl-C ends a check with 130 only if it has found nothing.
func TestInterruptKeepsViolation(t *testing.T) {
	t.Parallel()
	for sample, want := range map[string]int{"replication": 130, "mutant-double-vote": 1} {
		path := "../../samples/etcd-raft/" + sample + "/trace.ndjson"
		trace, err := os.ReadFile(path)
		require.NoError(t, err)
		w := watchFiles(t, path)
		w.untilChecked(bytes.Count(trace, []byte("\n")))
		w.interrupt.signal(os.Interrupt)
		require.Equal(t, want, <-w.code, sample)
	}
}

// TestOlderMetrics: the metrics of earlier releases have the values that docs/compatibility.md gives them. A port without a
// host is opened on loopback.
func TestOlderMetrics(t *testing.T) {
	path := filepath.Join(t.TempDir(), "trace.ndjson")
	addLines(t, path, // the vote of b never arrives, and a line may be missing
		`{"tracecheck":1,"voters":["a","b","c"],"everyMessage":true}`,
		`{"action":"Restart","server":"a","after":{"currentTerm":0,"votedFor":null,"lastLogIndex":0}}`,
		`{"action":"Restart","server":"b","after":{"currentTerm":0,"votedFor":null,"lastLogIndex":0}}`,
		`{"action":"Timeout","server":"a","after":{"role":"Candidate","currentTerm":1,"votedFor":"a"}}`,
		`{"action":"RequestVote","server":"a","message":{"to":"b","term":1,"lastLogIndex":0,"lastLogTerm":0}}`,
		`{"action":"HandleRequestVoteRequest","server":"b","message":{"from":"a","term":1,"lastLogIndex":0,"lastLogTerm":0}}`,
		`{"action":"RespondRequestVote","server":"b","message":{"to":"a","term":1,"voteGranted":true}}`,
		`{"action":"BecomeLeader","server":"a","after":{"role":"Leader","currentTerm":1}}`)
	w := watchFiles(t, "--metrics", ":0", path)
	metrics := w.until(fmt.Sprintf(`tracecheck_inconclusive_total{rule="V07",trace=%q} 1`, path))
	require.Contains(t, metrics, fmt.Sprintf("tracecheck_doubtful_total{trace=%q} 1\n", path))
	require.Contains(t, metrics, fmt.Sprintf("tracecheck_violations_waiting{rule=\"V07\",trace=%q} 0\n", path))
	require.Contains(t, w.errs.text(), "metrics at http://127.0.0.1:")
	require.Equal(t, 4, w.end())
}

// TestNamesAndQualityInMetrics: the metrics say what a server is called in reports, and count the findings about the trace.
func TestNamesAndQualityInMetrics(t *testing.T) {
	path := filepath.Join(t.TempDir(), "trace.ndjson")
	addLines(t, path,
		`{"action":"Timeout","server":"a","seq":1,"after":{"role":"Candidate","currentTerm":1}}`,
		`{"action":"Timeout","server":"a","seq":5,"after":{"role":"Candidate","currentTerm":2}}`)
	w := watchFiles(t, path)
	w.until(fmt.Sprintf(`tracecheck_quality_findings_total{rule="Q12",trace=%q} 1`, path))
	w.end()

	path = filepath.Join(t.TempDir(), "etcd.log")
	addLines(t, path,
		`{"level":"info","ts":"2026-12-01T10:00:00Z","caller":"etcdserver/server.go:1","msg":"starting an etcd server","name":"n1"}`,
		`{"level":"info","ts":"2026-12-01T10:00:00Z","caller":"etcdserver/server.go:1","msg":"starting local member","local-member-id":"a1a1a1a1a1a1a1a1"}`,
		`{"level":"info","ts":"2026-12-01T10:00:01Z","logger":"raft","msg":"a1a1a1a1a1a1a1a1 became leader at term 2"}`)
	w = watchFiles(t, path)
	w.until(`tracecheck_server_info{group="",name="n1",server="a1a1a1a1a1a1a1a1",`)
	w.end()
}

// TestSpecificationInUTF16: a specification, its configuration and a mapping file may be in UTF-16, as PowerShell writes them.
func TestSpecificationInUTF16(t *testing.T) {
	folder := t.TempDir()
	write := func(name string, text []byte) string {
		var wide []byte
		for _, unit := range utf16.Encode([]rune("\ufeff" + string(text))) {
			wide = binary.LittleEndian.AppendUint16(wide, unit)
		}
		path := filepath.Join(folder, name)
		require.NoError(t, os.WriteFile(path, wide, 0o644))
		return path
	}
	module, err := os.ReadFile("../../samples/spec/lock-server/LockServer.tla")
	require.NoError(t, err)
	mapping, err := os.ReadFile("../../samples/spec/lock-server-text/lock.yaml")
	require.NoError(t, err)
	findings, summary, code := tracecheck(t, "check", "--spec", write("LockServer.tla", module), "-m", write("lock.yaml", mapping),
		"--config", write("LockServer.cfg", []byte("SPECIFICATION Spec\n")), "../../samples/spec/lock-server-text/trace.log")
	require.Equal(t, 1, code, summary)
	require.Contains(t, findings, "Grant(carol, disk) is not a step")
}

// TestThirtyUnexplained: the summary quotes three unexplained messages, and -v thirty.
func TestThirtyUnexplained(t *testing.T) {
	lines := []string{`{"level":"info","ts":"2026-03-02T10:00:01Z","logger":"raft","msg":"8e9e05c52164694d became leader at term 4"}`}
	for _, thing := range strings.Fields("moon tide wind rain snow frost storm") {
		for _, state := range strings.Fields("odd wrong missing stuck strange") {
			lines = append(lines, fmt.Sprintf(`{"level":"error","ts":"2026-03-02T10:05:00Z","msg":"the %s is %s"}`, thing, state))
		}
	}
	path := filepath.Join(t.TempDir(), "n1.log")
	addLines(t, path, lines...)
	_, summary, _ := tracecheck(t, "check", path)
	require.Equal(t, 3, strings.Count(summary, "logged the error"), summary)
	_, summary, _ = tracecheck(t, "check", "-v", path)
	require.Equal(t, 30, strings.Count(summary, "logged the error"), summary)
}

// TestStateAndFlags: the counts of unexplained messages continue from a saved state. A flag that changes what is checked
// makes tracecheck read the log again.
func TestStateAndFlags(t *testing.T) {
	t.Parallel()
	const (
		leads = `{"level":"info","ts":"2026-03-02T10:00:0%dZ","logger":"raft","msg":"8e9e05c52164694d became leader at term %[1]d"}`
		odd   = `{"level":"error","ts":"2026-03-02T10:00:0%dZ","msg":"the moon is odd"}`
	)
	// again checks a log twice with one state, the second time with more lines and these flags, and returns the second summary.
	again := func(flags ...string) string {
		path, state := filepath.Join(t.TempDir(), "n1.log"), t.TempDir()
		addLines(t, path, fmt.Sprintf(odd, 1), fmt.Sprintf(leads, 2))
		w := watchFiles(t, "--state", state, path)
		w.untilChecked(1)
		w.end()
		addLines(t, path, fmt.Sprintf(odd, 3), fmt.Sprintf(leads, 4))
		w = watchFiles(t, append(flags, "--state", state, path)...)
		w.untilChecked(2)
		w.end()
		return w.errs.text()
	}
	summary := again()
	require.Contains(t, summary, "continuing at line 3")
	require.Contains(t, summary, `"the moon is odd" twice`)
	for _, flag := range []string{"--adapter=etcd-server", "--rule=I01", "--skip=I01", "--complete", "--max-violations=3"} {
		require.Contains(t, again(flag), "the saved state is for other options", flag)
	}
}

// TestReadmeOnUntestedSystems: the README lists as "never run" the systems whose mappings say so.
func TestReadmeOnUntestedSystems(t *testing.T) {
	readme, err := os.ReadFile("../../README.md")
	require.NoError(t, err)
	row := regexp.MustCompile(`(?m)^\| written from the source, and never run \| (.*) \|$`).FindSubmatch(readme)
	require.NotNil(t, row)
	var listed, neverRun []string
	for system := range strings.SplitSeq(string(row[1]), ", ") {
		listed = append(listed, strings.ToLower(strings.Fields(system)[0]))
	}
	for _, a := range check.Adapters() {
		if strings.Contains(a.Caveat(), "never run") {
			neverRun = append(neverRun, a.Name)
		}
	}
	require.ElementsMatch(t, neverRun, listed)
}
