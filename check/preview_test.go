package check

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/ingest"
)

// TestCutHead: the first lines of a file are the same after they were freed, also after a survey of the whole file.
func TestCutHead(t *testing.T) {
	g := previewPart(ingest.File{Path: "../samples/etcd-server/kills-and-restarts/trace.log"}, nil, "n1", nil)
	require.NoError(t, g.err)
	whole := string(g.head)
	g.cutHead()
	g.read(never)
	require.Less(t, len(g.head), len(whole)/10)
	require.Equal(t, whole, string(g.wholeHead()))
}
