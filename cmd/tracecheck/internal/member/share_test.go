package member

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/checkpoint"
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/metrics"
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/saved"
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/source"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/report"
)

// topicOf hands the records of a partition to whoever has it.
type topicOf struct {
	t       *testing.T
	run     *groupRun
	records []ingest.Record
	budget  int
}

func newTopicOf(t *testing.T) *topicOf {
	store, err := checkpoint.NewFolder(t.TempDir())
	require.NoError(t, err)
	u, err := source.ParseTopic("kafka://b:9092/raft?group=g&state=x")
	require.NoError(t, err)
	g := &groupRun{Settings: Settings{Topic: u, Log: io.Discard}, store: store}
	g.Found = func(*report.Report, *report.Finding) error { return nil }
	g.options.MaxFindings = 20
	g.Saved.Options = g.options
	g.states, g.form, err = g.Saved.Form(nil)
	require.NoError(t, err)
	return &topicOf{t: t, run: g, budget: 1 << 30}
}

func (p *topicOf) write(key, value string) {
	p.records = append(p.records, ingest.Record{Key: []byte(key), Data: []byte(value), Ref: ingest.MakeRef(0, uint64(len(p.records))+1)})
}

// marker writes a record that is of no trace.
func (p *topicOf) marker() {
	p.records = append(p.records, ingest.Record{Aside: "marker", Ref: ingest.MakeRef(0, uint64(len(p.records))+1)})
}

// loadShare is a new owner who reads up to the present end.
func (p *topicOf) loadShare() *share {
	s, err := p.run.loadShare(context.Background(), 0, p.budget)
	require.NoError(p.t, err)
	p.t.Cleanup(s.kept.Close)
	for i := s.next; i < uint64(len(p.records)); i++ {
		rec := p.records[i]
		require.NoError(p.t, s.take(&rec))
	}
	return s
}

// TestShareMidway: a trace that is in the middle of something which is no state holds the
// floor, and nothing else; who takes the partition up counts each record once.
func TestShareMidway(t *testing.T) {
	p := newTopicOf(t)
	meta := func(offset, payload string) {
		p.write("metadata", "| offset: "+offset+" payload: "+payload)
	}
	line := `{"tracecheck":1,"voters":["a","b","c"]}`
	p.write("raft", line)
	p.write("metadata", "Dumping /n1/__cluster_metadata-0/00000000000000000000.log")
	p.write("metadata", "baseOffset: 0 lastOffset: 3 count: 4 baseSequence: -1 lastSequence: -1 producerId: -1 producerEpoch: -1 partitionLeaderEpoch: 1 "+
		"isTransactional: false isControl: false deleteHorizonMs: OptionalLong.empty position: 0 CreateTime: 1 size: 100 magic: 2 compresscodec: none crc: 1 isvalid: true")
	meta("0", `{"type":"BEGIN_TRANSACTION_RECORD","version":0,"data":{"name":"x"}}`)
	meta("1", `{"type":"TOPIC_RECORD","version":0,"data":{"name":"a","topicId":"AAAAAAAAAAAAAAAAAAAAAA"}}`)
	p.marker()
	p.write("raft", `{"action":"Timeout","server":"a","after":{"currentTerm":1,"role":"Candidate","votedFor":"a"}}`)
	s := p.loadShare()
	_, err := s.states.Freeze(nil, s.active["metadata"].State())
	require.Error(t, err, "else this test shows nothing")
	require.NoError(t, s.save())
	require.Equal(t, uint64(1), s.saved, "the floor is below the first record of what could not be kept")

	s = p.loadShare()
	require.Equal(t, uint64(2), s.active["raft"].Report.Lines.Read)
	require.Equal(t, uint64(4), s.active["metadata"].Report.Lines.Read)
	require.Equal(t, uint64(1), s.skippedRecords.Count["marker"])
	meta("2", `{"type":"ABORT_TRANSACTION_RECORD","version":0,"data":{"reason":"x"}}`)
	p.marker()
	s = p.loadShare()
	require.NoError(t, s.save())
	require.Equal(t, uint64(len(p.records)), s.saved)
	s = p.loadShare()
	require.Equal(t, uint64(5), s.active["metadata"].Report.Lines.Read)
	require.Equal(t, uint64(2), s.skippedRecords.Count["marker"])
	var notes skippedRecords
	require.NoError(t, json.Unmarshal(s.kept.Notes, &notes))
	require.Equal(t, s.next, notes.Next)
}

// TestShareLost: records that are gone from the floor on may be of any key, also of one whose
// state is further than where they begin.
func TestShareLost(t *testing.T) {
	p := newTopicOf(t)
	p.write("raft", `{"tracecheck":1,"voters":["a","b","c"]}`)
	p.write("raft", `{"action":"Timeout","server":"a","after":{"currentTerm":1,"role":"Candidate","votedFor":"a"}}`)
	s := p.loadShare()
	state := checkpoint.State{Key: "raft", Next: 2}
	state.Frozen, _ = s.states.Freeze(nil, s.active["raft"].State())
	s.kept.Put(state)
	require.NoError(t, s.kept.Save(1, nil))
	s, err := p.run.loadShare(context.Background(), 0, p.budget)
	require.NoError(t, err)
	require.Equal(t, uint64(1), s.next)
	require.NoError(t, s.take(&ingest.Record{Ref: ingest.MakeRef(0, 2), Flaws: ingest.Lost}))
	require.Equal(t, uint64(1), s.active["raft"].Report.Lines.Damaged)
	require.Equal(t, uint64(2), s.active["raft"].next)
}

// TestShareDamaged: a state that cannot be read stops nobody. Its key begins anew behind a gap, and what was found in it
// counts.
func TestShareDamaged(t *testing.T) {
	p := newTopicOf(t)
	for _, key := range []string{"one", "two"} {
		p.write(key, `{"tracecheck":1,"voters":["a","b","c"]}`)
		p.write(key, `{"action":"BecomeLeader","server":"a","after":{"currentTerm":2,"role":"Leader"}}`)
	}
	s := p.loadShare()
	require.NoError(t, s.save())
	finding := fmt.Sprintf(`{"type":"finding","class":"violation","trace":%q,"rule":{"id":"V01"},"position":{"line":1}}`, s.active["one"].Report.Trace)
	require.NoError(t, s.kept.ReportOnce(1, "V01", "one", func() ([]byte, error) { return []byte(finding), nil }))
	records, err := p.run.store.All(t.Context(), 0)
	require.NoError(t, err)
	sum := sha256.Sum256([]byte("one"))
	for _, r := range records {
		if strings.HasSuffix(r.Name, fmt.Sprintf("-%x", sum[:16])) && strings.HasPrefix(r.Name, "state/") {
			require.NoError(t, p.run.store.Put(t.Context(), 0, []checkpoint.Record{{Name: r.Name, Value: []byte("garbage")}}))
		}
	}
	p.write("one", `{"action":"BecomeFollower","server":"a","after":{"currentTerm":3,"role":"Follower"}}`)
	p.write("two", `{"action":"BecomeFollower","server":"a","after":{"currentTerm":3,"role":"Follower"}}`)
	s = p.loadShare()
	require.Equal(t, uint64(1), s.active["one"].Report.Lines.Damaged)
	require.Equal(t, uint64(2), s.active["one"].Report.Lines.Read)
	require.Equal(t, uint64(3), s.active["two"].Report.Lines.Read)
	stored := saved.Violations{}
	stored.Read(s.kept)
	stored.DropKnown(s.active["one"].Report)
	require.Len(t, stored, 1)
	require.Len(t, stored[s.active["one"].Report.Trace], 1)
	require.NoError(t, s.save())
	require.Zero(t, p.loadShare().kept.LostStates())
}

// TestShareIdle: with room for a single key, reports and metrics are the same as with room for all.
func TestShareIdle(t *testing.T) {
	text, err := os.ReadFile("../../../../samples/etcd-raft/mutant-double-vote/trace.ndjson")
	require.NoError(t, err)
	check := func(budget, active int) (string, *metrics.Snapshot) {
		var out strings.Builder
		p := newTopicOf(t)
		p.budget = budget
		p.run.Found = func(r *report.Report, f *report.Finding) error { return report.StreamFinding(&out, r, f) }
		p.run.End = func(r *report.Report) error {
			require.Equal(t, 1, r.ExitCode())
			return report.StreamEnd(&out, r)
		}
		for line := range strings.Lines(string(text)) {
			for _, key := range []string{"a", "b", "c"} {
				p.write(key, strings.TrimSpace(line))
			}
			if len(p.records) == 120 {
				require.NoError(t, p.loadShare().save())
			}
		}
		p.records[200].Flaws = ingest.Lost
		s := p.loadShare()
		require.Len(t, s.active, active)
		measured := s.measure()
		p.run.shares = map[int]*share{0: s}
		_, err := p.run.finish()
		require.NoError(t, err)
		return out.String(), measured
	}
	want, all := check(1<<30, 3)
	got, one := check(0, 1)
	require.Equal(t, want, got)
	require.Equal(t, counters(t, all), counters(t, one))
}

// TestShareSpecification: with --spec each key is a system of its own, and moves to the next owner.
func TestShareSpecification(t *testing.T) {
	const dir = "../../../../samples/spec/two-phase-commit/"
	p := newTopicOf(t)
	log, err := os.ReadFile(dir + "trace.ndjson")
	require.NoError(t, err)
	p.run.options.Spec, err = check.ReadSpecification(dir+"TwoPhaseCommit.tla", "", "")
	require.NoError(t, err)
	p.run.Saved.Options = p.run.options
	lines := strings.Split(strings.TrimSpace(string(log)), "\n")
	var s *share
	for part := range slices.Chunk(lines, 25) {
		for _, line := range part {
			p.write("a", line)
			p.write("b", line)
		}
		s = p.loadShare()
		require.Equal(t, uint64(len(p.records)-2*len(part)), s.kept.Next)
		require.NoError(t, s.save())
	}
	b := s.active["b"]
	require.NoError(t, b.Finish())
	require.Equal(t, uint64(len(lines)), b.Report.Lines.Read)
	require.Zero(t, b.Report.ExitCode())
}

// counters returns the counters of a snapshot, and how many servers it has, shown or not.
func counters(t *testing.T, snapshot *metrics.Snapshot) map[string]float64 {
	server, registry := &metrics.Server{}, prometheus.NewRegistry()
	server.Add().Publish(snapshot)
	registry.MustRegister(server)
	families, err := registry.Gather()
	require.NoError(t, err)
	values := map[string]float64{}
	for _, family := range families {
		for _, m := range family.Metric {
			switch name := family.GetName(); {
			case strings.HasPrefix(name, "tracecheck_leader"): // an idle key has no series of its own
			case m.Counter != nil:
				values[fmt.Sprint(name, m.Label)] = m.Counter.GetValue()
			case name == "tracecheck_term":
				values["servers"]++
			case name == "tracecheck_servers_not_shown":
				values["servers"] += m.Gauge.GetValue()
			}
		}
	}
	require.NotZero(t, values["servers"])
	return values
}
