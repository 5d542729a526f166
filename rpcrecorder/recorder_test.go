package rpcrecorder_test

import (
	"bytes"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck"
	"github.com/tracecheck/tracecheck/internal/testtrace"
	"github.com/tracecheck/tracecheck/internal/testtrace/probe"
	"github.com/tracecheck/tracecheck/rpcrecorder"
)

type (
	voteArgs struct{ Term, LastLogIndex, LastLogTerm uint64 }
	entry    struct{ Term, Command uint64 }

	appendArgs struct {
		Term, PrevLogIndex, PrevLogTerm, LeaderCommit uint64
		Entries                                       []entry
	}

	answer struct {
		Term    uint64
		Success bool
	}
	call struct{ from, to, args, reply any }
)

func verdict(t *testing.T, calls []call, voters ...any) error {
	var trace bytes.Buffer
	rec := rpcrecorder.NewWriter(&trace, voters...)
	for _, c := range calls {
		rec.Call(c.from, c.to, c.args, c.reply)
	}
	report, err := tracecheck.Check(&trace, tracecheck.Options{})
	require.NoError(t, err)
	return report.Err()
}

// TestFaults: each call breaks a rule after a has won term 1, and has sent its first entry to b.
func TestFaults(t *testing.T) {
	yes := func(term uint64) answer { return answer{term, true} }
	start := []call{
		{"a", "b", voteArgs{Term: 1}, yes(1)},
		{"a", "b", appendArgs{Term: 1, Entries: []entry{{1, 7}}}, yes(1)},
	}
	require.NoError(t, verdict(t, start, "a", "b", "c"))
	for rule, c := range map[string]call{
		"V01": {"c", "b", voteArgs{Term: 1}, yes(1)},
		"V03": {"c", "b", voteArgs{Term: 2}, yes(2)},
		"V07": {"c", "b", appendArgs{Term: 2}, nil},
		"V10": {"b", "c", voteArgs{Term: 2}, answer{Term: 2}},
		"V16": {"a", "c", appendArgs{Term: 1}, yes(2)},
		"I01": {"c", "b", appendArgs{Term: 1}, nil},
		"I03": {"a", "c", appendArgs{Term: 1, Entries: []entry{{1, 8}}}, nil},
		"C01": {"a", "b", appendArgs{Term: 1, PrevLogIndex: 1, PrevLogTerm: 1, LeaderCommit: 2, Entries: []entry{{1, 9}}}, yes(1)},
	} {
		other := call{"c", "a", voteArgs{Term: 1}, answer{Term: 1}}
		require.ErrorContains(t, verdict(t, append(slices.Clone(start), other, c), "a", "b", "c"), "violation "+rule)
	}
}

// TestKilledCandidate: a killed instance campaigns in the same term as its successor, with an older log.
func TestKilledCandidate(t *testing.T) {
	require.NoError(t, verdict(t, []call{
		{"a", "b", voteArgs{Term: 1}, answer{1, true}},
		{"a", "b", appendArgs{Term: 1, Entries: []entry{{1, 7}}}, answer{1, true}},
		{"b", "c", voteArgs{Term: 2}, nil},
		{"b", "a", voteArgs{Term: 2}, struct{ Err string }{"timeout"}},
		{"b", "c", voteArgs{Term: 2, LastLogIndex: 1, LastLogTerm: 1}, answer{2, true}},
		{"b", "c", appendArgs{Term: 2, PrevLogIndex: 1, PrevLogTerm: 1}, answer{Term: 2}},
	}, "a", "b", "c"))
}

// TestSumOfTests: a pass says what it covers, and the situations are summed over the tests.
func TestSumOfTests(t *testing.T) {
	test := probe.Run(t, t.Name(), func(t testing.TB) {
		rec := rpcrecorder.New(t, "a", "b", "c")
		rec.Call("a", "b", voteArgs{Term: 1}, answer{1, true})
		rec.Restart("b")
		rec.Call("c", "b", voteArgs{Term: 1}, answer{Term: 1})
		rec.Call("a", "b", appendArgs{Term: 1, Entries: []entry{{1, 7}}}, answer{1, true})
	})
	require.False(t, test.Failed(), test.Said())
	require.Contains(t, test.Said(), "not checked")

	var out bytes.Buffer
	require.NoError(t, testtrace.SumUp(&out, []string{"second-candidate-after-restart"}))
	require.Contains(t, out.String(), "\n    figure-8  ")
	require.ErrorContains(t, testtrace.SumUp(&out, []string{"figure-8"}), "1 of the required situations never occurred")
}

type role int

func (r role) String() string { return [...]string{"Follower", "Candidate", "Leader"}[r] }

func TestAStateHasItsTimeAndTheNameOfItsRole(t *testing.T) {
	var trace bytes.Buffer
	rec := rpcrecorder.NewWriter(&trace, "a")
	rec.State("a", map[string]any{"role": role(1), "log": []entry(nil)})
	require.Regexp(t, `\n{"time":\d{19},"log":\[\],"role":"Candidate","server":"a"}\n$`, trace.String())
}

func TestARoleWithoutANameFailsAtOnce(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	var failedAtOnce bool
	test := probe.Run(t, t.Name(), func(t testing.TB) {
		rpcrecorder.New(t, "a").State("a", map[string]any{"role": 2, "term": 1})
		failedAtOnce = t.Failed()
	})
	require.True(t, failedAtOnce)
	require.Contains(t, test.Said(), "the role 2 has no name")
}

func TestAStallIsLoggedAndFailsNoTest(t *testing.T) {
	test := probe.Run(t, t.Name(), func(t testing.TB) {
		rec := rpcrecorder.New(t, "a", "b", "c")
		rec.Call("a", "b", voteArgs{Term: 1}, answer{1, true})
		for range 40 {
			rec.Call("a", "b", appendArgs{Term: 1, Entries: []entry{{1, 7}}}, answer{1, true})
		}
	})
	require.False(t, test.Failed(), test.Said())
	require.Contains(t, test.Said(), "stall: server a has not committed entry 1")
}
