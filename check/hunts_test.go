package check_test

import (
	"archive/zip"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/replay"
)

// TestKeptHunts opens two hunts in toyraft that release 6df456f9 has kept. Each is one trace with that release's verdict,
// whatever its servers have stored.
func TestKeptHunts(t *testing.T) {
	packed, err := zip.OpenReader("testdata/hunts/6df456f9.zip")
	require.NoError(t, err)
	defer packed.Close()
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, packed))
	verdictOf := func(hunt string) replay.Verdict {
		reports, err := check.All(t.Context(), check.Paths([]string{filepath.Join(dir, hunt)}), check.Options{})
		require.NoError(t, err)
		require.Len(t, reports, 1)
		return reports[0].Summary.Verdict
	}
	require.Equal(t, replay.Violation, verdictOf("failed"))
	require.Equal(t, replay.Conforms, verdictOf("passed"))

	wal := filepath.Join(dir, "passed", "n0", "wal")
	require.NoError(t, os.WriteFile(wal, []byte(`{"node":"n0","type":"append","term":2,"index":5}`+"\n"), 0o644))
	require.Equal(t, replay.Conforms, verdictOf("passed"))

	// In any other directory, toyraft's records are no events either, although they have a term, a vote and a key "From".
	require.NoError(t, os.Remove(wal))
	require.NoError(t, os.Remove(filepath.Join(dir, "passed", "faults.txt")))
	require.Equal(t, replay.Conforms, verdictOf("passed"))
}
