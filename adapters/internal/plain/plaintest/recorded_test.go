package plaintest

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
)

// TestRealWholeStates reads runs of etcd-io/raft 3.6.0 in which each line has an action, its message and the whole state after it. The
// network lost, repeated and reordered messages. In the faulty runs it also forged an acknowledgement.
func TestRealWholeStates(t *testing.T) {
	for name, want := range map[string]string{
		"overtaken-request":     "conforms",
		"answered-snapshot":     "conforms",
		"stale-heartbeat":       "conforms",
		"changing-voters":       "conforms",
		"forged-answer":         "violation at 99",
		"forged-after-snapshot": "violation at 65",
	} {
		src, err := ingest.Open("../testdata/etcd-raft/states/"+name+".ndjson.gz", 0)
		require.NoError(t, err)
		var lines []string
		require.NoError(t, check.Each(src, func(line []byte) { lines = append(lines, string(line)+"\n") }))
		got, detail := outcome(checkRun(t, writeLogs(t, map[string]string{"all": strings.Join(lines, "")}), check.Options{}))
		assert.Equal(t, want, got, "%s: %s", name, detail)
	}
}
