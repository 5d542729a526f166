package drive

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/ingest"
)

// TestTruncationBelowHighWatermark: the broker's own line is an alarm, unless an unclean election of that partition allows it.
func TestTruncationBelowHighWatermark(t *testing.T) {
	for partition, alarms := range map[string]uint64{"unclean-0": 0, "orders-0": 1} {
		dir := t.TempDir()
		for _, node := range []string{"node1.log", "node2.log", "node3.log"} {
			src, err := ingest.Open("../../../samples/kraft/4.4-unclean-election/nodes/"+node+".gz", 0)
			require.NoError(t, err)
			var text []byte
			for rec := new(ingest.Record); src.Next(rec); {
				text = append(append(text, rec.Data...), '\n')
			}
			require.NoError(t, src.Close())
			if node == "node2.log" {
				text = append(text, "[2026-12-17 13:16:00,000] WARN [UnifiedLog partition="+partition+", dir=/data] Truncating "+partition+
					" to offset 20 below high watermark 50 (org.apache.kafka.storage.internals.log.UnifiedLog)\n"...)
			}
			require.NoError(t, os.WriteFile(filepath.Join(dir, node), text, 0o644))
		}
		require.Equal(t, alarms, replayCluster(t, dir).Summary.Alarms, partition)
	}
}
