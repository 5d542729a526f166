package live

import (
	"bytes"
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check/internal/drive"
	"github.com/tracecheck/tracecheck/internal/health"
)

// TestOnlyTheLeaderWrites: the requests of Consul's leader time out, and no other server has a line. In the journal of one host, that
// leader may be cut off from a cluster that works. Among containers, the others would have logged their election.
func TestOnlyTheLeaderWrites(t *testing.T) {
	text, err := os.ReadFile("../../../story/testdata/present/followers-paused/n2.log")
	require.NoError(t, err)
	var lines []recordedLine
	for line := range bytes.Lines(text) {
		lines = append(lines, recordedLine{log: "n2", number: uint64(len(lines) + 1), text: bytes.TrimSpace(line)})
	}
	for ofContainers, want := range map[bool]string{false: "The cluster may be down.", true: "The cluster is down."} {
		s := newSimulation(t, drive.Options{})
		s.feedOf("<stdin>").ofContainers.Store(ofContainers)
		s.deliver(lines, true)
		s.waitUntil(2 * hold)
		require.Len(t, s.drivers, 1)
		got := s.drivers[0].ClusterHealth()
		require.Contains(t, got.Line(), want)
		require.Equal(t, ofContainers, got.Word() == health.Down)
	}
}
