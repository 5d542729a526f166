package main

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestReplicasOfManyRegions: one store of TiKV has an id for each of its replicas. Those are not the members of one cluster.
func TestReplicasOfManyRegions(t *testing.T) {
	t.Parallel()
	const line = `[2024/05/01 10:00:%02d.000 +00:00] [INFO] [raft.rs:1254] ["became leader at term 6"] [term=6] [raft_id=%d] [region_id=%d]` + "\n"
	var log []byte
	for region := range 60 {
		log = fmt.Appendf(log, line, region, 4*region+5, 4*region+4)
	}
	path := filepath.Join(t.TempDir(), "tikv.log")
	require.NoError(t, os.WriteFile(path, log, 0o600))
	_, summary, _ := tracecheck(t, "check", "-a", "tikv", path)
	require.Contains(t, summary, "60 groups elected a leader")
	require.NotContains(t, summary, "60 servers lead")
}
