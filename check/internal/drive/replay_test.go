package drive

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check/internal/find"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
)

func fileReplay(path string) Replay {
	return Replay{Name: path, Rereadable: true, Open: func() (*Trace, error) { return Open(&find.Trace{Path: path}, nil, nil, nil) }}
}

func replayFile(t *testing.T, path string, o Options) Result {
	result, err := fileReplay(path).Run(t.Context(), o, func(Pass) {})
	require.NoError(t, err)
	return result
}

// replayCluster checks the logs in a folder, node1.log and so on, as one cluster.
func replayCluster(t *testing.T, folder string) *report.Report {
	paths, err := filepath.Glob(filepath.Join(folder, "*"))
	require.NoError(t, err)
	servers := map[string]string{}
	for _, path := range paths {
		servers[path] = strings.TrimSuffix(strings.TrimPrefix(filepath.Base(path), "node"), ".log")
	}
	found, _, err := find.Paths(paths, &find.Options{Servers: servers})
	require.NoError(t, err)
	require.Len(t, found, 1)
	r := Replay{Rereadable: true, Open: func() (*Trace, error) { return Open(found[0], nil, nil, nil) }}
	result, err := r.Run(t.Context(), Options{}, func(Pass) {})
	require.NoError(t, err)
	return result.Report
}

// TestPasses: only a file with a finding is read twice, and each finding is either delivered or pending.
func TestPasses(t *testing.T) {
	const healthy, faulty = "etcd-server/kills-and-restarts/trace.log", "etcd-raft/mutant-double-vote/trace.ndjson"
	for name, c := range map[string]struct {
		sample             string
		rereadable, prompt bool
		passes             int
	}{
		"healthy file":        {healthy, true, false, 1},
		"faulty file":         {faulty, true, false, 2},
		"faulty file, prompt": {faulty, true, true, 2},
		"faulty pipe, prompt": {faulty, false, true, 1},
	} {
		r := fileReplay("../../../samples/" + c.sample)
		r.Rereadable = c.rereadable
		var passes, withdrawn, delivered int
		result, err := r.Run(t.Context(), Options{Prompt: c.prompt}, func(p Pass) {
			passes++
			p.Watch(Watcher{Withdrawn: func() { withdrawn++ }, Found: func(f *report.Finding) error {
				if p.Prompt && !f.Unlisted {
					delivered++
				}
				return nil
			}})
		})
		require.NoError(t, err, name)
		require.Equal(t, []int{c.passes, c.passes - 1}, []int{passes, withdrawn}, name)
		require.Equal(t, len(result.Report.Findings), delivered+len(result.Pending), name)
	}
}

func TestUnopened(t *testing.T) {
	result := replayFile(t, "no-such-file", Options{})
	require.Error(t, result.Err)
	require.Equal(t, replay.DamagedInput, result.Report.Summary.Verdict)
}
