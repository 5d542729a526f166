package find

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/ingest"
)

// TestSearch: which files of a folder are skipped, and which of the others keep its logs from passing.
func TestSearch(t *testing.T) {
	const other = "2026-03-01T10:00:00Z a line of some other program\n"
	for name, c := range map[string]struct {
		file, text string
		skipped    bool
	}{
		"notes":                 {"notes.md", "nothing of note\n", true},
		"a saved report":        {"result", "conforms: n1.log: nothing wrong seen\n", true},
		"an archive":            {"old.7z", "7z\xbc\xaf\x27\x1c\x00\x04\x01\x02\x03\x04", false},
		"named like the logs":   {"n3.log", other, false},
		"a client agent":        {"n3.log", "2026-03-01T10:00:00.000Z [INFO]  agent.client: adding server: server=n1\n", true},
		"in a folder of others": {"proxy/access.log", other, true},
	} {
		folder := t.TempDir()
		for file, text := range map[string]string{"n1.log": follows("a1", 1), "n2.log": follows("b2", 1), c.file: c.text} {
			path := filepath.Join(folder, file)
			require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
			require.NoError(t, os.WriteFile(path, []byte(text), 0o644))
		}
		var s Search
		paths, err := s.Expand([]string{folder})
		require.NoError(t, err)
		var inputs []Input
		for _, path := range paths {
			inputs = append(inputs, Input{File: ingest.File{Path: path}, Found: true})
		}
		traces, _, err := s.Traces(s.Logs(inputs))
		require.NoError(t, err)
		assert.Len(t, traces[0].Servers, 2, name)
		assert.Equal(t, c.skipped, slices.Contains(s.Skipped(), filepath.Join(folder, c.file)), name)
		assert.Equal(t, c.skipped, len(traces) == 1, name)
	}
}

func TestAPartitionIsDeletedAfterTheListing(t *testing.T) {
	folder := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(folder, "meta.properties"), []byte("node.id=1\n"), 0o644))
	for wasListed, want := range map[bool]int{true: 0, false: 2} { // one that the user has named gets its error
		var s Search
		traces, _, err := s.Traces(s.Logs([]Input{
			{File: ingest.File{Path: filepath.Join(folder, "orders-0")}, Found: wasListed},
			{File: ingest.File{Path: filepath.Join(folder, "orders-1")}, Found: wasListed},
		}))
		require.NoError(t, err)
		assert.Len(t, traces, want)
	}
}
