package member

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/metrics"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/report"
)

// writeCluster writes the logs of a folder to one key, in the order in which files are merged. It returns the server of each
// record, and the report of the files.
func (p *topicOf) writeCluster(key, folder string) (servers []string, r *report.Report) {
	batch, err := check.Gather(p.t.Context(), check.Paths([]string{"../../../../" + folder}), check.Options{Serial: true})
	require.NoError(p.t, err)
	defer batch.Close()
	before := len(p.records)
	for results, err := range batch.Run(p.t.Context(), func(pass check.Pass) {
		p.records, servers = p.records[:before], nil
		pass.Watch(check.Watcher{Line: func(rec *ingest.Record) error {
			p.write(key, string(rec.Data))
			name, _, _ := strings.Cut(filepath.Base(pass.Trace.Place(rec.Ref).Source), ".")
			servers = append(servers, strings.TrimPrefix(name, "node"))
			return nil
		}})
	}) {
		require.NoError(p.t, err)
		r = results[0].Report
	}
	return servers, r
}

// TestEventsOfKeys: a member says of a key what a watcher says of files, and counts it in its metrics. Each event comes once,
// although the partition changes hands and the key is idle at the end.
func TestEventsOfKeys(t *testing.T) {
	for folder, want := range map[string]struct {
		events []string
		series map[string]float64
	}{
		"story/testdata/recordings/etcd-forced": {[]string{"checked ", "incident forced"}, map[string]float64{"tracecheck_accidents_total": 1}},
		"samples/kraft/4.4-unclean-election/nodes": {
			[]string{"checked ", "loss "}, map[string]float64{"tracecheck_lost_records": 30},
		},
	} {
		t.Run(filepath.Base(folder), func(t *testing.T) {
			p := newTopicOf(t)
			var got []string
			p.run.Event = func(trace string, e check.Event) {
				if strings.HasSuffix(trace, `"cluster"`) {
					got = append(got, fmt.Sprint(e.Kind, " ", e.Incident))
				}
			}
			servers, files := p.writeCluster("cluster", folder)
			p.write("other", `{"tracecheck":1,"voters":["a","b","c"]}`)
			servers, p.budget = append(servers, ""), 0
			records := p.records
			p.records = nil
			var s *share
			for part := range slices.Chunk(records, len(records)/5+1) {
				s = p.loadShare()
				for _, rec := range part {
					s.server, servers = servers[0], servers[1:]
					require.NoError(t, s.take(&rec))
				}
				require.NoError(t, s.save())
			}
			require.Nil(t, s.active["cluster"])
			for _, event := range want.events {
				require.Equal(t, 1, len(slices.DeleteFunc(slices.Clone(got), func(e string) bool { return e != event })), "%q in %q", event, got)
			}
			for _, owner := range []*share{s, p.loadShare()} {
				for name, value := range want.series {
					require.Equal(t, value, sumOf(t, owner, name), name)
				}
			}
			k, err := s.use([]byte("cluster"))
			require.NoError(t, err)
			require.NoError(t, k.Finish())
			require.Equal(t, files.Summary.Verdict, k.Report.Summary.Verdict)
		})
	}
}

// sumOf adds up the series of a metric.
func sumOf(t *testing.T, s *share, name string) (sum float64) {
	server, registry := &metrics.Server{}, prometheus.NewRegistry()
	server.Add().Publish(s.measure())
	registry.MustRegister(server)
	families, err := registry.Gather()
	require.NoError(t, err)
	for _, family := range families {
		for _, m := range family.Metric {
			if family.GetName() == name {
				sum += m.Counter.GetValue() + m.Gauge.GetValue()
			}
		}
	}
	return sum
}

// TestUnknownKey: a key that no adapter recognises is said to be unchecked, until one does.
func TestUnknownKey(t *testing.T) {
	p := newTopicOf(t)
	var got []check.EventKind
	p.run.Event = func(_ string, e check.Event) { got = append(got, e.Kind) }
	p.write("web", `192.0.2.1 - - [01/Dec/2026:05:17:20 +0000] "GET / HTTP/1.1" 200 612`)
	s := p.loadShare()
	s.publishIfDue()
	require.Empty(t, got, "it may be a banner")

	s.unknown["web"].since, s.published = time.Time{}, time.Time{}
	s.publishIfDue()
	require.Equal(t, []check.EventKind{check.NotChecked}, got)
	require.Equal(t, 1.0, sumOf(t, s, "tracecheck_not_checked"))

	p.write("web", `{"tracecheck":1,"voters":["a","b","c"]}`)
	require.NoError(t, s.take(&p.records[1]))
	require.Equal(t, []check.EventKind{check.NotChecked, check.Checked}, got)
	require.Zero(t, sumOf(t, s, "tracecheck_not_checked"))
}
