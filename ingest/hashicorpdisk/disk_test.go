package hashicorpdisk

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestLostID: Consul and Nomad make up a new id if the file is missing. Other programs need not have one.
func TestLostID(t *testing.T) {
	for program, lost := range map[string]string{"Consul": "node-id", "Nomad": "node-id", "another": ""} {
		dir := t.TempDir()
		raft := filepath.Join(dir, "raft")
		require.NoError(t, os.Mkdir(raft, 0o700))
		require.NoError(t, os.WriteFile(filepath.Join(raft, boltName), nil, 0o600))
		require.NoError(t, os.WriteFile(filepath.Join(raft, "peers.info"), []byte(program), 0o600))
		d, err := Read(dir)
		require.NoError(t, err)
		require.Equal(t, lost, d.LostID, program)

		require.NoError(t, os.WriteFile(filepath.Join(dir, "node-id"), []byte("n1"), 0o600))
		d, err = Read(dir)
		require.NoError(t, err)
		require.Empty(t, d.LostID, program)
	}
}

// TestForcingFile: a peers.json that was left behind is named, and does not make the disk unfit.
func TestForcingFile(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, boltName), nil, 0o600))
	require.NoError(t, os.WriteFile(filepath.Join(dir, peersName), []byte("[]"), 0o600))
	d, err := Read(dir)
	require.NoError(t, err)
	require.Equal(t, "peers.json", d.ForcingFile)
	require.Empty(t, d.CannotStart)
}
