package live

import (
	"bytes"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check/internal/drive"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/dev/cpu"
	"github.com/tracecheck/tracecheck/internal/health"
)

// A longWatch is a recording of etcd 3.6 in which two members are replaced under new names, then a synthetic stretch of weeks, and
// then the recorded kill of a follower. Two of three voters run at the end.
type longWatch struct {
	lines   []recordedLine
	numbers map[string]uint64
}

var longWatchBegins = time.Date(2026, 12, 13, 18, 31, 0, 0, time.UTC)

// longWatchEnds is shortly before the kill.
var longWatchEnds = time.Date(2026, 12, 29, 9, 20, 0, 0, time.UTC)

// newLongWatch returns one in which the leader sends some heartbeats too late. Its lines arrive five in a second.
func newLongWatch(t testing.TB, heartbeats int) *longWatch {
	const late = `{"level":"warn","ts":"%s","caller":"etcdserver/raft.go:387","msg":"leader failed to send out heartbeat on time; took too long, ` +
		`leader is overloaded likely from slow disk","to":"e84ba34e4b8429f0","heartbeat-interval":"250ms","expected-duration":"500ms","exceeded-duration":"61.2ms"}`
	w := &longWatch{numbers: map[string]uint64{}}
	w.addRecorded(t, "testdata/replaced/before.log.gz")
	interval := longWatchEnds.Sub(longWatchBegins) / time.Duration(heartbeats)
	for k := range heartbeats {
		w.add("etcd-2", fmt.Appendf(nil, late, longWatchBegins.Add(time.Duration(k)*interval).Format("2006-01-02T15:04:05.000000Z")))
	}
	w.addRecorded(t, "testdata/replaced/after.log.gz")
	return w
}

func (w *longWatch) add(server string, text []byte) {
	w.numbers[server]++
	at := time.Duration(len(w.lines)) * 200 * time.Millisecond
	w.lines = append(w.lines, recordedLine{log: server + ".log", number: w.numbers[server], text: text, at: at})
}

// addRecorded adds lines that have the prefix of stern: a pod and a container.
func (w *longWatch) addRecorded(t testing.TB, path string) {
	src, err := ingest.Open(path, 0)
	require.NoError(t, err)
	defer src.Close()
	for rec := (ingest.Record{}); src.Next(&rec); {
		server, text, found := bytes.Cut(rec.Data, []byte(" etcd "))
		require.True(t, found, "%s", rec.Data)
		w.add(string(server), slices.Clone(text))
	}
}

func statesOf(h *health.Health) map[string]string {
	states := map[string]string{}
	for _, m := range h.Weakest().Members {
		states[m.Name] = m.Condition.String()
	}
	return states
}

// TestLongWatchHasTheHealthOfItsFiles: the journal holds 4,096 observations, and has forgotten the replacements several times over.
func TestLongWatchHasTheHealthOfItsFiles(t *testing.T) {
	heartbeats := 20_000
	if testing.Short() {
		heartbeats = 5_000
	}
	w := newLongWatch(t, heartbeats)
	for k := range w.lines { // in bulk, which saves the ticks between them
		w.lines[k].at = time.Duration(k/500) * time.Second
	}
	finished := (&recording{}).reportsOf(t, w.lines)
	require.Len(t, finished, 1)
	want := finished[0].Health
	require.Equal(t, map[string]string{"etcd-2": "ok", "etcd-3": "away", "etcd-4": "ok"}, statesOf(want))

	s := newSimulation(t, drive.Options{})
	s.deliver(w.lines, false)
	s.waitUntil(s.now + 2*hold)
	require.Len(t, s.drivers, 1)
	got := s.drivers[0].ClusterHealth()
	require.Equal(t, statesOf(want), statesOf(got))
	require.Equal(t, want.Line(), got.Line())
	require.Contains(t, got.Line(), "The cluster is degraded. etcd-2 leads. etcd-3 is away. If the 3 members seen are its voters, no further one may fail")

	s.waitUntil(s.now + time.Minute)
	require.NoError(t, s.tick(s.now+time.Minute))
	require.Equal(t, health.Unknown, s.drivers[0].ClusterHealth().Word(), "the complaints have stopped, so all servers may be down")
}

// BenchmarkLongWatch compares the CPU time of the last lines of a long watch with that of its first ones.
func BenchmarkLongWatch(b *testing.B) {
	const heartbeats, stretch, recorded = 12_000, 500, 745
	lines := newLongWatch(b, heartbeats).lines
	for b.Loop() {
		s := newSimulation(b, drive.Options{})
		cost := func(from, to int) float64 {
			before := cpu.Time()
			s.deliver(lines[from:to], false)
			return (cpu.Time() - before).Seconds()
		}
		cost(0, recorded)
		first := cost(recorded, recorded+stretch)
		cost(recorded+stretch, recorded+heartbeats-stretch)
		last := cost(recorded+heartbeats-stretch, recorded+heartbeats)
		b.ReportMetric(last/first, "last/first")
		b.ReportMetric(1e6*last/stretch, "µs/line")
	}
}
