package testtrace_test

import (
	"flag"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/testtrace/probe"
)

// withArtifacts is a test whose artifacts go to a folder that we know.
type withArtifacts struct {
	testing.TB
	folder string
}

func (w withArtifacts) ArtifactDir() string { return w.folder }

// TestArtifacts: `go test -artifacts` keeps the trace of a test that passes.
func TestArtifacts(t *testing.T) {
	before := flag.Lookup("test.artifacts").Value.String()
	require.NoError(t, flag.Set("test.artifacts", "true"))
	defer func() { require.NoError(t, flag.Set("test.artifacts", before)) }()

	folder := t.TempDir()
	p := probe.Run(withArtifacts{t, folder}, t.Name(), func(t testing.TB) {
		replay(t, "../../samples/native/instrument-your-raft/trace.ndjson")
	})
	require.False(t, p.Failed(), p.Said())
	kept, err := filepath.Glob(filepath.Join(folder, "*.ndjson"))
	require.NoError(t, err)
	require.Len(t, kept, 1)
}
