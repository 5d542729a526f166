package drive

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestWarningsOfLongLog: a log that is skimmed on other cores has each of its warnings counted, and a rare one is found in a flood.
func TestWarningsOfLongLog(t *testing.T) {
	const lines, rare = 30_000, 20_001
	var text strings.Builder
	for n := 1; n <= lines; n++ {
		level, message := "INFO", "agent: Synced service: service=web-%d"
		switch {
		case n == rare:
			level, message = "ERROR", "agent: the key service says no to request %d:\n  the key is revoked"
		case n%1000 == 1:
			message = "agent.server.raft: entering candidate state: node=\"Node at n1 [Candidate]\" term=%d"
		case n%3 == 0:
			level, message = "WARN", "agent: the pool has %d waiting"
		}
		fmt.Fprintf(&text, "2026-03-02T10:%02d:%02d.000Z [%s] "+message+"\n", n/600, n/10%60, level, n)
	}
	path := filepath.Join(t.TempDir(), "n1.log")
	require.NoError(t, os.WriteFile(path, []byte(text.String()), 0o644))
	var got []string
	for _, u := range replayFile(t, path, Options{}).Report.Unexplained {
		got = append(got, fmt.Sprintf("%d from line %d: %s", u.Count, u.First.Line, u.Text))
	}
	require.ElementsMatch(t, []string{
		"1 from line 20001: agent: the key service says no to request 20001: the key is revoked",
		"9990 from line 3: agent: the pool has 3 waiting",
	}, got)
}
