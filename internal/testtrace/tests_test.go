package testtrace_test

import (
	"io"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/testtrace"
	"github.com/tracecheck/tracecheck/internal/testtrace/probe"
)

var tests = testtrace.Tests[io.Writer]{Start: func(_ string, f *testtrace.File) io.Writer { return f }}

// record writes lines of the recorder of a test.
func record(t testing.TB, lines ...string) {
	for _, line := range lines {
		_, _ = io.WriteString(tests.Of(t, ""), line+"\n")
	}
}

const (
	starts = `{"action":"Restart","server":"n1","seq":1,"after":{"currentTerm":2}}`
	votes  = `{"action":"Observe","server":"n1","seq":2,"after":{"currentTerm":2,"votedFor":"n2"}}`
	again  = `{"action":"Observe","server":"n1","seq":3,"after":{"currentTerm":2,"votedFor":"n3"}}`
)

func TestOutcomes(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir()) // an earlier run may have left traces
	for name, c := range map[string]struct {
		test func(testing.TB)
		want []string // what the test says; empty: nothing at all
		kept bool
	}{
		"conforms": {test: func(t testing.TB) { replay(t, "../../samples/native/instrument-your-raft/trace.ndjson") }},
		"violation": {
			test: func(t testing.TB) { record(t, starts, votes, again) },
			want: []string{"does not conform", "violation V02 vote-kept-within-term", "ndjson:3\n", "the trace of this test is in "},
			kept: true,
		},
		"a second cluster lags behind the first": {
			test: func(t testing.TB) {
				record(t,
					`{"action":"Observe","server":"n1","seq":1,"after":{"currentTerm":2}}`,
					`{"action":"Observe","server":"n2","seq":1,"after":{"currentTerm":2}}`,
					`{"action":"Observe","server":"n1","seq":2,"after":{"currentTerm":1}}`,
					`{"action":"Observe","server":"n2","seq":2,"after":{"currentTerm":1}}`)
			},
			want: []string{"this test cannot be checked: it has several clusters"},
			kept: true,
		},
		"a server that only starts": {
			test: func(t testing.TB) { record(t, starts) },
			want: []string{"too little was recorded to check it; nothing in it is wrong\n"},
		},
		"fails for another reason": {
			test: func(t testing.TB) {
				replay(t, "../../samples/native/instrument-your-raft/trace.ndjson")
				t.Fatal("the value is wrong")
			},
			want: []string{"the value is wrong", "the trace of this test conforms", "the trace of this test is in "},
			kept: true,
		},
		"nothing recorded": {
			test: func(t testing.TB) { tests.Of(t, "") },
			want: []string{"nothing was recorded: no server of this test was started with the recorder\n"},
		},
		"skipped": {test: func(t testing.TB) { tests.Of(t, ""); t.Skip() }},
	} {
		t.Run(name, func(t *testing.T) {
			p := probe.Run(t, t.Name(), c.test)
			said := p.Said()
			for _, want := range c.want {
				require.Contains(t, said, want)
			}
			if len(c.want) == 0 {
				require.Empty(t, said)
			}
			_, path, kept := strings.Cut(strings.TrimSpace(said), "the trace of this test is in ")
			require.Equal(t, c.kept, kept)
			if kept {
				require.FileExists(t, path)
				require.NoError(t, os.Remove(path))
			}
		})
	}
	left, err := os.ReadDir(os.TempDir())
	require.NoError(t, err)
	for _, file := range left {
		require.NotContains(t, file.Name(), "tracecheck-TestOutcomes")
	}
}

// replay records the lines of a trace that is there already.
func replay(t testing.TB, path string) {
	data, err := os.ReadFile(path)
	require.NoError(t, err)
	record(t, strings.Split(strings.TrimSpace(string(data)), "\n")...)
}
