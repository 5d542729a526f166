package boltrows

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/ingest/bolt"
)

// place copies a database of a real etcd to path, and returns its transaction.
func place(t *testing.T, name, path string) uint64 {
	data, err := os.ReadFile("../../../cmd/tracecheck/testdata/left/" + name)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(path, data, 0o644))
	db, err := bolt.Open(bytes.NewReader(data), int64(len(data)))
	require.NoError(t, err)
	return db.Transaction()
}

// TestChangingFile: the rows of a database that is written to while they are read do not count.
func TestChangingFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "db")
	file := File{Path: path, Transaction: place(t, "n1.db", path)}
	require.NoError(t, file.Rows("key", nil)().Close())

	cursor := file.Rows("key", nil)()
	key, _ := cursor.Next()
	require.NotNil(t, key)
	require.NotEqual(t, file.Transaction, place(t, "n2.db", path))
	require.ErrorIs(t, cursor.Close(), ErrChanging)
}
