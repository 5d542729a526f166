package rpcrecorder_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/rpcrecorder"
)

// TestElection is a user's test that passes. [TestArtifacts] runs it.
func TestElection(t *testing.T) {
	rec := rpcrecorder.New(t, "a", "b", "c")
	rec.Call("a", "b", voteArgs{Term: 1}, answer{1, true})
	rec.Call("a", "b", appendArgs{Term: 1, Entries: []entry{{1, 7}}}, answer{1, true})
}

// TestArtifacts: the trace of a test that passes is kept with -artifacts, and only then.
func TestArtifacts(t *testing.T) {
	keptBy := func(flags ...string) (traces []string) {
		folder := t.TempDir()
		test := exec.Command(os.Args[0], append(flags, "-test.run=^TestElection$", "-test.outputdir="+folder)...)
		test.Env = append(os.Environ(), "TMPDIR="+folder, "TMP="+folder)
		out, err := test.CombinedOutput()
		require.NoError(t, err, "%s", out)
		require.NoError(t, filepath.WalkDir(folder, func(path string, _ os.DirEntry, err error) error {
			if filepath.Ext(path) == ".ndjson" {
				traces = append(traces, path)
			}
			return err
		}))
		return traces
	}
	require.Empty(t, keptBy())
	traces := keptBy("-test.artifacts")
	require.Len(t, traces, 1)
	text, err := os.ReadFile(traces[0])
	require.NoError(t, err)
	require.Contains(t, string(text), `"PrevLogIndex":0`)
}
