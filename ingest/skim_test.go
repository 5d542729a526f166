package ingest

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// TestSkim: every line is delivered or counted. Those that matter are delivered with the lines that follow them, and two
// delivered lines are far apart in time only if the log was silent.
func TestSkim(t *testing.T) {
	const following, every = 2, time.Second
	random := rand.New(rand.NewPCG(1, 1))
	var text []byte
	var lines []string
	var times []time.Time
	at := time.Date(2026, 3, 1, 10, 0, 0, 0, time.UTC)
	for range 20_000 {
		at = at.Add([]time.Duration{0, 1, 20, 300, -5, 10, 10, 10, 10, 1500}[random.IntN(10)] * time.Millisecond)
		line := fmt.Sprintf("%s nothing", at.Format(time.RFC3339Nano))
		if random.IntN(20) == 0 {
			line = fmt.Sprintf("%s vote", at.Format(time.RFC3339Nano))
		}
		lines, times = append(lines, line), append(times, at)
		text = append(append(text, line...), '\n')
	}
	matters := func(line []byte) bool { return bytes.HasSuffix(line, []byte("vote")) }

	s := openText(t, filepath.Join(t.TempDir(), "n1.log"), text)
	s.Skim(Skim{Matters: matters, Following: following, Every: every})
	s.ReadAhead(nil)
	var rec Record
	var read, size, skipped uint64
	for s.Next(&rec) {
		before, now := int(read)-1, int(read+rec.Skipped)
		require.Equal(t, MakeRef(3, uint64(now+1)), rec.Ref)
		require.Equal(t, lines[now], string(rec.Data))
		if rec.Skipped > 0 {
			require.Less(t, times[now].Sub(times[before]), every)
			for _, line := range lines[max(0, before+1-following) : now+1] {
				require.False(t, matters([]byte(line)), now)
			}
		}
		read += 1 + rec.Skipped
		size += uint64(rec.Size()) + rec.SkippedBytes
		skipped += rec.Skipped
	}
	require.Equal(t, []uint64{uint64(len(lines)), uint64(len(lines)), uint64(len(text))}, []uint64{read, s.Lines(), size})
	require.Greater(t, skipped, read/4)
}
