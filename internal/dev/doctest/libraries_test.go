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
	require.NoError(t, os.CopyFS(filepath.Join(dir, "hooks"), os.DirFS(root+"/docs/internal/hooks")))
	const ofHook = "(?s)violation (P02.*violation V01|V01.*violation P02)" // one in the states, and one in the calls
	writeZapLogger(t, filepath.Join(dir, "zap", "logger.go"))

	for _, c := range []struct {
		name, commands, verdict string
		status                  int
	}{
		{"steps in Rust", "cargo run --quiet -- steps", "conforms", 0},
		{"the hook in Rust", "cargo run --quiet -- hook", ofHook, 1},
		{"the hook in Java", "mvn -q dependency:copy -Dartifact=com.google.code.gson:gson:2.11.0 -DoutputDirectory=. && " +
			"javac -cp gson-2.11.0.jar -Xlint:all,-classfile -Werror -d . hooks/Hook.java TwoFaults.java && java -cp .:gson-2.11.0.jar TwoFaults", ofHook, 1},
		{"the hook in TypeScript", "npm install --silent --no-save --prefix . typescript@7.1.2 @types/node@20 && " +
			"npx tsc --strict --types node --module nodenext twofaults.ts && node twofaults.js", ofHook, 1},
		{"etcd with zap", "go mod init example.com/mine && go get go.etcd.io/raft/v3@v3.6.0 go.uber.org/zap@v1.27.0 && " +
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
