package doctest

import (
	"flag"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

var slow = flag.Bool("slow", false, "run the manual's hunts, and build its recorders that need a library")

// buildTracecheck returns the path of the program, or skips the test without -slow.
func buildTracecheck(t *testing.T) string {
	if !*slow {
		t.Skip("it takes minutes, and needs the network; `make test-manual` runs it")
	}
	program := filepath.Join(t.TempDir(), "tracecheck")
	mustRun(t, root, "go", "build", "-o", program, "./cmd/tracecheck")
	return program
}

func run(t *testing.T, dir, program string, args ...string) (output string, status int) {
	cmd := exec.Command(program, args...)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	require.NotNil(t, cmd.ProcessState, err)
	return string(out), cmd.ProcessState.ExitCode()
}

func mustRun(t *testing.T, dir, program string, args ...string) string {
	out, status := run(t, dir, program, args...)
	require.Zero(t, status, "%s %s\n%s", program, args, out)
	return out
}
