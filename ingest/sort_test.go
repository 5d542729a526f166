package ingest

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestLargestSortedLog: a shuffled export is sorted up to 256 MiB. The log only claims its size, since sorting that much
// takes seconds.
func TestLargestSortedLog(t *testing.T) {
	var export []byte
	for i := range 40 {
		at := fmt.Sprintf("2026-03-01T10:00:%02d.000Z", i*17%40)
		export = fmt.Appendf(export, `{"@timestamp":%q,"host":"n1","message":"%s [INFO] raft: entering follower state"}`+"\n", at, at)
	}
	path := filepath.Join(t.TempDir(), "export.json")
	require.NoError(t, os.WriteFile(path, export, 0o644))
	isSorted := func(size int64) bool {
		src, err := openJoined(File{Path: path}, 0, Fields{})
		require.NoError(t, err)
		defer src.Close()
		parts, err := SplitBy(src, func(*Record) string { return "n1" })
		require.NoError(t, err)
		p := parts[0]
		p.log.Size = size
		p.sort()
		entries, _ := p.entries()
		require.Len(t, entries, 40)
		return slices.IsSortedFunc(entries, func(a, b entry) int { return int((a.own - b.own) / 1e9) })
	}
	require.True(t, isSorted(256<<20))
	require.False(t, isSorted(256<<20+1))
}
