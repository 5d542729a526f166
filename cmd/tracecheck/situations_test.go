package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/replay"
)

// writeTraces writes traces of calls among a, b and c into a new folder.
func writeTraces(t *testing.T, traces map[string][]string) (folder string) {
	folder = t.TempDir()
	for name, calls := range traces {
		text := `{"tracecheck":1,"voters":["a","b","c"],"complete":true}` + "\n" + strings.Join(calls, "\n")
		require.NoError(t, os.WriteFile(filepath.Join(folder, name+".ndjson"), []byte(text), 0o644))
	}
	return folder
}

// TestSituationsOfSuite: the situations are summed over a folder, and what a pass leaves out is said once.
func TestSituationsOfSuite(t *testing.T) {
	const (
		votes   = `{"from":"a","to":"b","request":{"term":1,"lastLogIndex":0,"lastLogTerm":0},"reply":{"term":1,"voteGranted":true}}`
		refuses = `{"from":"c","to":"b","request":{"term":1,"lastLogIndex":0,"lastLogTerm":0},"reply":{"term":1,"voteGranted":false}}`
		appends = `{"from":"a","to":"b","request":{"term":1,"prevLogIndex":0,"prevLogTerm":0,"entries":[{"era":1}],"commit":0},"reply":{"term":1,"success":true}}`
		commits = `{"from":"a","to":"b","request":{"term":1,"prevLogIndex":1,"prevLogTerm":1,"entries":[],"commit":1},"reply":{"term":1,"success":true}}`
	)
	folder := writeTraces(t, map[string][]string{
		"calm": {votes, appends, commits}, "restart": {votes, `{"restart":"b"}`, refuses, appends, commits}, "single": nil,
	})
	_, stderr, code := tracecheck(t, "check", "--separate", "--require-situations", "second-candidate-after-restart", folder)
	require.Zero(t, code, stderr)
	require.Contains(t, stderr, "3 traces: 2 conform, 1 empty")
	require.Equal(t, 1, strings.Count(stderr, "in 2 traces, not found: entryTerm"), stderr)
	require.Contains(t, stderr, "(that needs entryTerm)")

	stdout, stderr, code := tracecheck(t, "check", "--separate", "--require-situations", "all,-members-change", "-o", "json", folder)
	require.Equal(t, 4, code)
	require.Contains(t, stderr, "\n  never   figure-8: ")
	require.NotContains(t, stderr, "never   members-change")
	require.NotContains(t, stderr, "never   joint-change", "it is a case of members-change")
	require.Contains(t, strings.Join(strings.Fields(stderr), " "), "if your Raft can. RPCs alone cannot show this situation")
	var report struct {
		Situations []struct {
			Name  string
			Count int
		}
		Traces []struct{ Situations map[string]int }
	}
	require.NoError(t, json.Unmarshal([]byte(stdout), &report))
	require.Equal(t, "second-candidate-after-restart", report.Situations[1].Name)
	require.Equal(t, 1, report.Situations[1].Count)
	require.Equal(t, 1, report.Traces[1].Situations["second-candidate-after-restart"])

	_, stderr, _ = tracecheck(t, "check", "--separate", "--require-situations", "-snapshots,-pre-votes", folder)
	require.Contains(t, stderr, "never   members-change")
	require.NotRegexp(t, `never   \S*(snapshot|pre-)`, stderr, "a topic stands for its situations")

	_, stderr, _ = tracecheck(t, "check", "--situations", folder)
	require.Contains(t, stderr, "if each file is a run of its own, add --separate")
	require.Regexp(t, `\n  entries: 0 of 16\. How to cause those that are missing:\n    stale-leader +cut the leader off`, stderr)
	require.Regexp(t, `\n  restarts: [1-5] of 6\. How to cause those that are missing:\n`, stderr)
	require.Contains(t, stderr, "\n  snapshots: 0 of 8. To begin, ")
	require.NotRegexp(t, "stale-snapshot|joint-change|late-pre-vote", stderr, "a topic that the Raft may lack gets one sentence")

	_, stderr, _ = tracecheck(t, "check", "--situations", "-v", folder)
	require.Contains(t, strings.Join(strings.Fields(stderr), " "), "Its special cases never occurred either: single-change, joint-change")
	require.NotContains(t, stderr, "never   joint-change")

	_, stderr, code = tracecheck(t, "check", "--require-situations", "figure8", folder)
	require.Equal(t, 2, code)
	require.Contains(t, stderr, `unknown situation "figure8"`)
}

// TestSituationsPage: docs/situations.md describes each situation as the program does.
func TestSituationsPage(t *testing.T) {
	page, err := os.ReadFile(filepath.Join("..", "..", "docs", "situations.md"))
	require.NoError(t, err)
	for _, s := range replay.Situations() {
		_, section, _ := strings.Cut(string(page), " (`"+s.Topic+"`)\n")
		section, _, _ = strings.Cut(section, "\n#")
		require.Contains(t, section, "| `"+s.Name+"` | "+s.What+" | "+s.Finds+" | "+s.How+" |")
	}
}

// countsOf returns how often each situation occurs in a trace.
func countsOf(t *testing.T, path string) map[string]int {
	stdout, _, _ := tracecheck(t, "check", "-o", "json", path)
	var report struct {
		Traces []struct{ Situations map[string]int }
	}
	require.NoError(t, json.Unmarshal([]byte(stdout), &report))
	require.NotEmpty(t, report.Traces[0].Situations)
	return report.Traces[0].Situations
}

// TestOwnVoteIsNoRepetition: a candidate of etcd's raft gets its own vote as a message.
func TestOwnVoteIsNoRepetition(t *testing.T) {
	require.Zero(t, countsOf(t, filepath.Join("..", "..", "samples", "etcd-raft", "replication", "trace.ndjson"))["repeated-vote"])
}

// TestConflictThatIsAccepted: a situation has occurred even if the server gets it wrong.
func TestConflictThatIsAccepted(t *testing.T) {
	folder := writeTraces(t, map[string][]string{"accepts": {
		`{"from":"a","to":"b","request":{"term":1,"prevLogIndex":0,"prevLogTerm":0,"entries":[{"term":1},{"term":1}],"commit":0}}`,
		`{"from":"b","to":"a","request":{"term":1,"success":true,"matchIndex":2}}`,
		`{"from":"c","to":"b","request":{"term":3,"prevLogIndex":2,"prevLogTerm":2,"entries":[{"term":3}],"commit":0}}`,
		`{"from":"b","to":"c","request":{"term":3,"success":true,"matchIndex":3}}`,
	}})
	require.Equal(t, 1, countsOf(t, filepath.Join(folder, "accepts.ndjson"))["prev-conflict"])
}
