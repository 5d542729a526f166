package roster

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/ingest"
)

// TestCutHead: the first lines of a file are the same after they were freed, also after a survey of the whole file.
func TestCutHead(t *testing.T) {
	g := SurveyFile(ingest.File{Path: "../../../samples/etcd-server/kills-and-restarts/trace.log"}, nil, "n1", nil)
	require.NoError(t, g.Err)
	whole := string(g.Head)
	g.CutHead()
	g.read(never)
	require.Less(t, len(g.Head), len(whole)/10)
	require.Equal(t, whole, string(g.wholeHead()))
}
