package saved

import (
	"bytes"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/adapters/etcdraft"
	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/checkpoint/freeze"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
)

var states = sync.OnceValue(func() *freeze.Plan { return Plan(nil) })

// TestStateGoesOn: a trace whose state is frozen and thawed now and then, as if each
// part of it were checked by another process, has the report of one that is checked
// in one go. All samples of files of lines are such traces.
func TestStateGoesOn(t *testing.T) {
	if testing.Short() {
		t.Skip("a long search, which make test-long runs")
	}
	seen := map[string]int{}
	require.NoError(t, filepath.WalkDir("../../../../samples", func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() || !isTraceFile(path) {
			return err
		}
		src, err := ingest.Open(path, 0)
		require.NoError(t, err)
		a, err := check.Choose(src.Head(64), nil)
		src.Close()
		if err != nil {
			return nil // a file that is read with others
		}
		seen[a.Name]++
		name, _ := filepath.Rel("../../../../samples", path)
		t.Run(name, func(t *testing.T) {
			start := func() *check.Keyed {
				return check.NewKeyed(a, name, check.Options{Options: replay.Options{MaxFindings: 20}})
			}
			whole := reportOf(t, path, start(), 0)
			for seed := range uint64(3) {
				require.Equal(t, whole, reportOf(t, path, start(), seed+1))
			}
		})
		return nil
	}))
	for _, a := range []string{"native", "etcd-raft", "ccf", "hashicorp", "hashicorp-wrapped", "etcd-server", "kraft", "nats-jetstream"} {
		require.NotZero(t, seen[a], a)
	}
}

func isTraceFile(path string) bool {
	for _, suffix := range []string{".ndjson", ".log", ".txt", ".gz"} {
		if strings.HasSuffix(path, suffix) && filepath.Base(path) != "want.txt" {
			return true
		}
	}
	return false
}

// reportOf checks a file line by line, and with a seed goes on from a thawed state in
// about one of 50 lines.
func reportOf(t *testing.T, path string, d *check.Keyed, seed uint64) string {
	src, err := ingest.Open(path, 0)
	require.NoError(t, err)
	defer src.Close()
	random := rand.New(rand.NewPCG(seed, 1))
	var rec ingest.Record
	for src.Next(&rec) {
		require.NoError(t, d.Take(&rec))
		if seed > 0 && random.IntN(50) == 0 {
			d = thawed(t, d)
		}
	}
	require.NoError(t, d.Finish())
	var out bytes.Buffer
	require.NoError(t, report.JSON(&out, []*report.Report{d.Report}))
	return out.String()
}

func thawed(t *testing.T, d *check.Keyed) *check.Keyed {
	frozen, err := states().Freeze(nil, d.State())
	require.NoError(t, err)
	s, err := states().Thaw(frozen)
	require.NoError(t, err)
	return s.(*check.State).Keyed(check.Options{})
}

// TestQuestionAcrossState: a value from before the state was saved can still speak against a guess.
func TestQuestionAcrossState(t *testing.T) {
	lines := [][]byte{
		[]byte(`{"node":"n2","event":"appended entry","term":2,"index":1,"cmd":"a"}`),
		[]byte(`{"node":"n3","event":"appended entry","term":2,"index":1,"cmd":"b"}`),
	}
	a, err := check.Choose(lines, nil)
	require.NoError(t, err)
	d := check.NewKeyed(a, "trace", check.Options{})
	for i, line := range lines {
		require.NoError(t, d.Take(&ingest.Record{Data: line, Ref: ingest.MakeRef(0, uint64(i+1))}))
		d = thawed(t, d)
	}
	require.NoError(t, d.Finish())
	require.Len(t, d.Report.Findings, 1)
	require.Contains(t, d.Report.Findings[0].Message, "shows two commands at index 1")
}

// TestOpeningAcrossState: states from before the state was saved can still turn into events, with their messages. After 64 they stay states.
func TestOpeningAcrossState(t *testing.T) {
	const rest = `"commitIndex":0,"log":[],"snapshotIndex":0}`
	const candidate = `"server":"a","term":1,"role":"Candidate","votedFor":"a",` + rest
	doubtOf := func(receiver string, ticks int) string {
		lines := []string{`{"tracecheck":1,"voters":["a","b","c"],"wholeRun":true}`,
			`{"action":"Timeout",` + candidate, `{"action":"RequestVote","to":"b","messageTerm":1,` + candidate}
		for i := range ticks {
			lines = append(lines, fmt.Sprintf(`{"action":"Tick","time":%d,%s`, i, candidate))
		}
		lines = append(lines, `{"action":"HandleRequestVoteRequest","from":"a","messageTerm":1,"voteGranted":true,"server":"`+receiver+
			`","term":0,"role":"Follower","votedFor":null,`+rest)
		a, err := check.Choose([][]byte{[]byte(lines[0])}, nil)
		require.NoError(t, err)
		d := check.NewKeyed(a, "trace", check.Options{})
		for i, line := range lines {
			require.NoError(t, d.Take(&ingest.Record{Data: []byte(line), Ref: ingest.MakeRef(0, uint64(i+1))}))
			d = thawed(t, d)
		}
		require.NoError(t, d.Finish())
		require.Empty(t, d.Report.Findings)
		return d.Report.Summary.Doubt.Why
	}
	require.Empty(t, doubtOf("b", 61))
	require.Contains(t, doubtOf("c", 0), "no line of a sends")
	require.Contains(t, doubtOf("b", 62), "lacks the effect of its granted vote")
}

// TestStateWithGroupKey: the state of a trace whose lines name their cluster knows these names.
func TestStateWithGroupKey(t *testing.T) {
	a := etcdraft.Keyed("test")
	plan := Plan(&check.Choice{Adapter: a})
	d := check.NewKeyed(&check.Choice{Adapter: a}, "", check.Options{})
	for _, test := range []string{"TestA", "TestB", "TestA"} {
		line := fmt.Sprintf(`{"test":%q,"tag":"trace","event":{"name":"Ready","nid":"1","log":3}}`, test)
		require.NoError(t, d.Take(&ingest.Record{Data: []byte(line)}))
		frozen, err := plan.Freeze(nil, d.State())
		require.NoError(t, err)
		s, err := plan.Thaw(frozen)
		require.NoError(t, err)
		d = s.(*check.State).Keyed(check.Options{})
	}
	require.Len(t, d.Report.Groups.List, 2)
}

// BenchmarkState is what writing and reading the state of one group costs.
func BenchmarkState(b *testing.B) {
	path := "../../../../samples/etcd-raft/membership/trace.ndjson"
	if _, err := os.Stat(path); err != nil {
		b.Skip(err)
	}
	src, err := ingest.Open(path, 0)
	require.NoError(b, err)
	d := check.NewKeyed(&check.Choice{Adapter: check.Adapters()[1]}, path, check.Options{})
	var rec ingest.Record
	for src.Next(&rec) {
		require.NoError(b, d.Take(&rec))
	}
	s := d.State()
	frozen, err := states().Freeze(nil, s)
	require.NoError(b, err)
	b.Run("freeze", func(b *testing.B) {
		b.SetBytes(int64(len(frozen)))
		for b.Loop() {
			_, _ = states().Freeze(nil, s)
		}
	})
	b.Run("thaw", func(b *testing.B) {
		b.SetBytes(int64(len(frozen)))
		for b.Loop() {
			_, _ = states().Thaw(frozen)
		}
	})
}
