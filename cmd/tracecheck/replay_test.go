package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var (
	markedRow = regexp.MustCompile(`^(?:.*?[: ])??(\d+)  .*✗ (.*)`)
	markOfRow = regexp.MustCompile(`(?:violation|inconclusive|alarm|trace) [A-Z]\d+`)
)

// TestReplayOfSamples: replay marks exactly the findings of check, each at its line, and has the same exit status.
func TestReplayOfSamples(t *testing.T) {
	traces, err := filepath.Glob("../../samples/*/*/trace*")
	require.NoError(t, err)
	require.NotEmpty(t, traces)
	for _, trace := range traces {
		t.Run(strings.TrimPrefix(filepath.Dir(trace), "../../samples/"), func(t *testing.T) {
			t.Chdir(filepath.Dir(trace))
			document, _, wantStatus := tracecheck(t, append([]string{"check", "--max-violations=0", "-o", "json"}, arguments(".", trace)...)...)
			rows, _, status := tracecheck(t, append([]string{"replay"}, arguments(".", trace)...)...)
			assert.Equal(t, wantStatus, status)
			assert.ElementsMatch(t, marksOfReport(t, document), marksOfRows(rows))
			for row := range strings.Lines(rows) {
				if _, rest, isObserve := strings.Cut(row, "  Observe("); isObserve {
					_, change, _ := strings.Cut(rest, ")")
					require.NotContains(t, change, "→", row)
				}
			}
		})
	}
}

func marksOfReport(t *testing.T, document string) (marks []string) {
	var report struct {
		Traces []struct {
			Findings []struct {
				Rule     struct{ ID string }
				Class    string
				Position struct{ Line int }
			}
		}
	}
	require.NoError(t, json.Unmarshal([]byte(document), &report))
	for _, trace := range report.Traces {
		for _, f := range trace.Findings {
			marks = append(marks, fmt.Sprint(f.Position.Line, " ", f.Class, " ", f.Rule.ID))
		}
	}
	return marks
}

func marksOfRows(rows string) (marks []string) {
	for row := range strings.Lines(rows) {
		if strings.Contains(row, "✗") {
			parts := markedRow.FindStringSubmatch(row)
			for _, mark := range markOfRow.FindAllString(parts[2], -1) {
				marks = append(marks, parts[1]+" "+mark)
			}
		}
	}
	return marks
}

// loneLeader returns a run in which the only voter commits some entries.
func loneLeader(entries int) string {
	var run strings.Builder
	run.WriteString(`{"tracecheck":1,"voters":["a"],"wholeRun":true}` + "\n")
	const state = `{"server":"a","role":%q,"term":1,"votedFor":"a","commitIndex":%d,"log":[%s]}` + "\n"
	fmt.Fprintf(&run, state, "candidate", 0, "")
	fmt.Fprintf(&run, state, "leader", 0, "")
	for n := 1; n <= entries; n++ {
		entry := fmt.Sprintf(`{"index":%d,"term":1}`, n)
		fmt.Fprintf(&run, state, "leader", n-1, entry)
		fmt.Fprintf(&run, state, "leader", n, entry)
	}
	return run.String()
}

func TestReplayStreams(t *testing.T) {
	t.Parallel()
	stdin, input := io.Pipe()
	output, stdout := io.Pipe()
	go func() {
		run(newInterrupt(), []string{"replay", "-"}, stdin, stdout, io.Discard)
		stdout.Close()
	}()
	_, err := io.WriteString(input, loneLeader(1))
	require.NoError(t, err)
	rows := bufio.NewScanner(output)
	for range 4 {
		require.True(t, rows.Scan())
	}
	assert.Equal(t, "5     AdvanceCommitIndex(a)           commitIndex 0 → 1", rows.Text(), "while the pipe is open")
	input.Close()
	assert.False(t, rows.Scan(), "no row is printed twice")
}

// heapAtFirstWrite measures the heap when all steps are replayed, and the first is printed.
type heapAtFirstWrite struct{ bytes int64 }

func (h *heapAtFirstWrite) Write(p []byte) (int, error) {
	if h.bytes == 0 {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		h.bytes = int64(stats.HeapAlloc)
	}
	return len(p), nil
}

func TestReplayKeepsNoRows(t *testing.T) {
	heapFor := func(entries int) int64 {
		path, heap := filepath.Join(t.TempDir(), "trace.ndjson"), &heapAtFirstWrite{}
		require.NoError(t, os.WriteFile(path, []byte(loneLeader(entries)), 0o644))
		require.Zero(t, run(newInterrupt(), []string{"replay", path}, strings.NewReader(""), heap, io.Discard))
		return heap.bytes
	}
	short := heapFor(15_000)
	assert.Less(t, heapFor(75_000)-short, int64(4<<20), "120,000 more rows would take over 20 MB")
}
