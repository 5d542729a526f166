package metadatalog

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/ingest/recordbatch"
)

// TestWhoseSegment: a segment is one of the metadata log if its folder says so, or else its first batch.
func TestWhoseSegment(t *testing.T) {
	const name = "00000000000000000000.log"
	user := made(0, 0, 1, false, framed(0, []byte("an order")))
	marker := made(0, 0, 1, true, append(binary.AppendVarint(nil, 14), 0, 0, 0, 8, 0, 0, 0, 1, 4, 0, 0, 0, 0, 0)) // COMMIT
	for _, c := range []struct {
		what   string
		folder string
		beside map[string]string
		first  []byte
		is     bool
	}{
		{"the folder of the metadata log", "__cluster_metadata-0", nil, user, true},
		{"its topic id", "copy", map[string]string{"partition.metadata": "version: 0\ntopic_id: " + metadataTopic + "\n"}, user, true},
		{"another topic id", "orders-0", map[string]string{"partition.metadata": "version: 0\ntopic_id: dDVYPkaESumXcNkAAeZ16A\n"}, nil, false},
		{"a new epoch of the quorum", "copy", nil, made(0, 1, 1, true, change(1, []int32{1}, []int32{1})), true},
		{"a record of the controllers", "copy", nil, made(7, 1, 1, false, framed(0, value(12, 0, 2, 'x', 0, 1, 0))), true},
		{"a record of a user", "copy", nil, user, false},
		{"the end of a transaction", "copy", nil, marker, false},
		{"an empty segment by itself", "copy", nil, nil, true},
		{"no batch at all", "copy", nil, []byte("2026-12-01 a log with a strange name"), false},
	} {
		dir := filepath.Join(t.TempDir(), c.folder)
		require.NoError(t, os.Mkdir(dir, 0o755))
		for file, text := range c.beside {
			require.NoError(t, os.WriteFile(filepath.Join(dir, file), []byte(text), 0o644))
		}
		path := filepath.Join(dir, name)
		require.NoError(t, os.WriteFile(path, c.first, 0o644))
		require.Equal(t, c.is, Is(path), c.what)
	}
}

// FuzzWhoseSegment: whatever a batch says, with a checksum that matches, it only decides.
func FuzzWhoseSegment(f *testing.F) {
	f.Add(made(0, 1, 1, true, change(1, []int32{1}, []int32{1})))
	f.Add(made(0, 0, 1, false, framed(0, value(12, 0))))
	f.Fuzz(func(t *testing.T, batch []byte) {
		if len(batch) >= recordbatch.HeadSize {
			binary.BigEndian.PutUint32(batch[17:], recordbatch.Sum(batch))
		}
		path := filepath.Join(t.TempDir(), "00000000000000000000.log")
		require.NoError(t, os.WriteFile(path, batch, 0o644))
		Is(path)
		Holds(path)
	})
}
