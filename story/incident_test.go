package story_test

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story"
)

// recordings are runs of real clusters, with the incidents that their truth.txt shows.
var recordings = map[string]string{
	"etcd-faults":     "n2 down, n1 stopped, n3 paused, n2 cut-off",
	"nomad-faults":    "n1 stopped, n2 paused, n1 stopped, n2 stopped, n3 stopped, n1 stopped, n3 cut-off",
	"consul-old-copy": "n3 down, n2 down, n3 down, n3 old-copy",
	"nomad-wiped":     "n3 down, n2 down, n2 wiped, n2 removed",
	"etcd-forced":     "n3 down, n3 forced, n2 removed, n1 removed",
}

func recording(t *testing.T, name string) (paths []string, whole *story.Story) {
	paths, err := filepath.Glob("testdata/recordings/" + name + "/*.gz")
	require.NoError(t, err)
	reports, err := check.Files(paths, check.Options{})
	require.NoError(t, err)
	require.Len(t, reports, 1)
	return paths, reports[0].Story
}

// TestIncidents: each fault of a real run is told with its server and its kind, and nothing else is.
func TestIncidents(t *testing.T) {
	for name, want := range recordings {
		_, whole := recording(t, name)
		var got []string
		for _, i := range whole.Incidents {
			got = append(got, fmt.Sprint(i.Server, " ", i.Kind))
			require.NotEmpty(t, i.Evidence, i.Text)
			require.NotEmpty(t, i.Next, i.Text)
		}
		require.Equal(t, want, strings.Join(got, ", "), name)
	}
}

// TestMarkdown: the tables for a post-mortem have a row for each incident and each outage.
func TestMarkdown(t *testing.T) {
	paths, _ := recording(t, "etcd-faults")
	reports, err := check.Files(paths, check.Options{})
	require.NoError(t, err)
	var page strings.Builder
	require.NoError(t, report.Markdown(&page, reports))
	require.Regexp(t, `(?m)^\| \S+ 23:24:02 \| \S+ 23:24:07 \| n3 \| paused \| n3, the leader, stood still .* \| n2.log.gz:214 .* \| look for .* on n3 \|$`, page.String())
	require.Regexp(t, `(?m)^\| \S+ 23:24:02 \| \S+ \S+ \| [\d.]+m?s \| n3 stood still \|$`, page.String())
}

// TestNamesOnPage: the page gets the operator's name for each id, so that its findings can use it.
func TestNamesOnPage(t *testing.T) {
	paths, _ := recording(t, "etcd-faults")
	reports, err := check.Files(paths, check.Options{})
	require.NoError(t, err)
	data, err := json.Marshal(report.Document(reports[0]))
	require.NoError(t, err)
	require.Contains(t, string(data), `"name":"1abae318bc589329","label":"n2"`)
}

// TestNewsOfLeader: a live watch does not say that nobody follows a leader which has only just begun to stop.
func TestNewsOfLeader(t *testing.T) {
	now := time.Date(2026, 12, 1, 10, 0, 0, 0, time.UTC).UnixNano()
	w := story.New(func() int64 { return now })
	w.Printed = true
	g := new(spec.Groups).Get("", spec.Profile{}, 0)
	leader := g.Server([]byte("n1"))
	w.Hear(&spec.Action{Ref: 1, Server: leader, Note: spec.Note{Kind: spec.LeadsTerm, Term: 2}}, g)
	now += int64(time.Minute)
	w.Hear(&spec.Action{Ref: 2, Note: spec.Note{Kind: spec.ShutsDown}}, nil)
	news := w.NewIncidents()
	require.Len(t, news, 1)
	require.Equal(t, "n1, the leader, was told to stop.", news[0].Text)
	require.Contains(t, w.Story(false, false).Incidents[0].Text, "No later leader")
}

// TestNewIncidents: a live watch tells each incident once, however long it runs.
func TestNewIncidents(t *testing.T) {
	const restarts = 3000 // more than the journal keeps
	now := time.Date(2026, 12, 1, 10, 0, 0, 0, time.UTC).UnixNano()
	w := story.New(func() int64 { return now })
	w.Printed = true
	w.Endless = true
	var line spec.Ref
	hear := func(kind spec.NoteKind) {
		line++
		now += int64(time.Minute)
		w.Hear(&spec.Action{Ref: line, Note: spec.Note{Kind: kind}}, nil)
	}
	told := 0
	for k := range restarts {
		hear(spec.ProcessStarts)
		hear(spec.ShutsDown)
		if k%100 == 99 {
			told += len(w.NewIncidents())
			require.Empty(t, w.NewIncidents())
		}
	}
	require.Equal(t, restarts, told)
	require.Less(t, len(w.Story(false, false).Incidents), restarts)
}
