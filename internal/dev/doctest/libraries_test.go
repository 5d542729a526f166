package doctest

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestRecordersWithLibraries runs the recorders that need a library. Each program in testdata/recorders writes trace.ndjson.
func TestRecordersWithLibraries(t *testing.T) {
	tracecheck, dir := buildTracecheck(t), t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS(root+"/examples/recorders")))
	require.NoError(t, os.CopyFS(dir, os.DirFS("testdata/recorders")))
	writeZapLogger(t, filepath.Join(dir, "zap", "logger.go"))

	for _, c := range []struct {
		name, commands, verdict string
		status                  int
	}{
		{"steps in Rust", "cargo run --quiet", "conforms", 0},
		{"etcd with zap", "go mod init example.com/mine && go get go.etcd.io/raft/v3@v3.6.0 go.uber.org/zap@v1.28.0 && " +
			"go run -tags with_tla ./zap >trace.ndjson", "conforms", 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			if _, err := exec.LookPath(strings.Fields(c.commands)[0]); err != nil {
				t.Skip(err)
			}
			mustRun(t, dir, "sh", "-c", "rm -f trace.ndjson && "+c.commands)
			out, status := run(t, dir, tracecheck, "check", "trace.ndjson")
			require.Equal(t, c.status, status, out)
			require.Regexp(t, "^"+c.verdict, out)
		})
	}
}

// writeZapLogger makes a Go file of the logger that the manual prints.
func writeZapLogger(t *testing.T, path string) {
	const head = `package main; import ("sync"; "go.etcd.io/raft/v3"; "go.uber.org/zap")` + "\n"
	page, err := os.ReadFile(root + "/docs/adapters/etcd-raft.md")
	require.NoError(t, err)
	logger := regexp.MustCompile("(?s)```go\n(.*?)```").FindStringSubmatch(string(page))
	require.NotNil(t, logger)
	require.NoError(t, os.WriteFile(path, []byte(head+logger[1]), 0o644))
}
