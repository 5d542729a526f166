package check

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// logWithFlood writes a synthetic log of etcd, in which a share of the lines after an election has one message at some level.
func logWithFlood(t *testing.T, lines int, share float64, level string) string {
	var text strings.Builder
	line := func(n int, level, message string) {
		fmt.Fprintf(&text, `{"level":%q,"ts":"2026-12-01T10:%02d:%02d.%03dZ","logger":"raft","caller":"x.go:1","msg":%q}`+"\n", level, n/60000, n/1000%60, n%1000, message)
	}
	line(0, "info", "a1 became candidate at term 2")
	line(1, "info", "a1 became leader at term 2")
	others := strings.Fields("cache index watcher session quota lessor")
	random := rand.New(rand.NewPCG(1, 2))
	for n := range lines {
		if random.Float64() < share {
			line(2+n, level, fmt.Sprintf("the key service has no ticket %d for us", n))
		} else {
			line(2+n, "info", "looked at the "+others[random.IntN(len(others))])
		}
	}
	path := filepath.Join(t.TempDir(), "etcd.log")
	require.NoError(t, os.WriteFile(path, []byte(text.String()), 0o600))
	return path
}

// TestALineThatIsMostOfALogIsQuoted: skimming skips nearly all of these lines.
func TestALineThatIsMostOfALogIsQuoted(t *testing.T) {
	for _, lines := range []int{60, 1000, 30_000} {
		for _, share := range []float64{1, 0.8} {
			notable := onlyReport(t, logWithFlood(t, lines, share, "info")).Notable()
			require.Len(t, notable, 1, "%d lines, of which %v", lines, share)
			require.Regexp(t, `^this server logged "the key service has no ticket \d+ for us" in most lines of its log$`, notable[0].Sentence())
			require.InEpsilon(t, share*float64(lines), notable[0].Count, 0.25)
		}
	}
	require.Empty(t, onlyReport(t, logWithFlood(t, 5000, 0.3, "info")).Notable(), "it is not most of the log")
	require.Empty(t, onlyReport(t, logWithFlood(t, 10, 1, "info")).Notable(), "the log is too short")
	require.Empty(t, onlyReport(t, logWithFlood(t, 1000, 1, "debug")).Notable(), "that level repeats itself in any run")
}
