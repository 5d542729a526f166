package main

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/power"
)

// The scenes and the troubles of a hunt are tested in its package, on a virtual clock. These tests have real processes.

func TestHuntFindsABug(t *testing.T) {
	t.Parallel()
	raft, folder := filepath.Join(t.TempDir(), "toyraft.exe"), filepath.Join(t.TempDir(), "run")
	built, err := exec.Command("go", "build", "-ldflags=-w", "-o", raft, "../../internal/dev/toyraft/cmd/toyraft").CombinedOutput()
	require.NoError(t, err, "%s", built)
	// With --power-loss, the hunt waits for any child of its process. In this one, it would take those of other tests.
	hunt := func(args []string, stdout, stderr io.Writer) int {
		program := exec.Command("tracecheck", args...) // TestMain has put it on the path
		program.Stdout, program.Stderr = stdout, stderr
		err := program.Run()
		require.NotNil(t, program.ProcessState, err)
		return program.ProcessState.ExitCode()
	}
	var out, summary bytes.Buffer
	args := []string{"hunt", "--for", "5m", "--durable", "--seed", "1", "--nodes", "3", "--keep", folder, "-o", "json", "--", raft, "log-not-stored"}
	losesPower := power.Available() == nil
	if losesPower {
		args[3], args[len(args)-1] = "--power-loss", "log-not-synced"
	}
	require.Equal(t, 1, hunt(args, &out, &summary), &summary)
	require.Equal(t, "violation", gjson.Get(out.String(), "traces.0.verdict").Str)
	require.NotEmpty(t, gjson.Get(out.String(), `traces.0.notes.#(topic=="fault")`).Raw)
	require.Contains(t, summary.String(), "To check again")
	require.Equal(t, losesPower, strings.Contains(out.String(), "/state lost"))
	replay := []string{"hunt", "--replay", filepath.Join(folder, "script.json"), "--", raft}
	require.Zero(t, hunt(replay, io.Discard, &summary), &summary)
	if losesPower && canRunStrace() {
		var traced bytes.Buffer
		underStrace := []string{"hunt", "--replay", filepath.Join(folder, "script.json"), "--", "strace", "-f", "--seccomp-bpf", "-e", "fsync", "-o", "calls", raft, "log-not-synced"}
		require.Equal(t, 1, hunt(underStrace, io.Discard, &traced), &traced)
		require.Contains(t, traced.String(), "/state lost")
	}
	again := []string{"check", filepath.Join(folder, "trace.ndjson"), filepath.Join(folder, "history.ndjson")}
	require.Equal(t, 1, run(newInterrupt(), again, nil, io.Discard, io.Discard))

	summary.Reset()
	require.Equal(t, 2, hunt(args, &out, &summary))
	require.Contains(t, summary.String(), "the directory is not empty")
}

func canRunStrace() bool { return exec.Command("strace", "-f", "true").Run() == nil }

// TestHuntEndsItsChildren: each server is a script that starts another process, and ignores its input.
func TestHuntEndsItsChildren(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("it looks at /proc")
	}
	const script = `sleep 600 & echo $$ $! > pids.new; mv pids.new pids; echo '{"dest":"c0","body":{"type":"init_ok"}}'; wait`
	for _, s := range []os.Signal{os.Interrupt, syscall.SIGTERM, syscall.SIGHUP} {
		if s == syscall.SIGHUP && signal.Ignored(s) { // under nohup, the program inherits that and rightly goes on
			continue
		}
		folder := t.TempDir()
		p := start(t, "hunt", "--keep", folder, "--", "sh", "-c", script)
		var pids []string
		p.until(func() bool {
			pids = nil
			for i := range 3 {
				text, _ := os.ReadFile(filepath.Join(folder, fmt.Sprint("n", i), "pids"))
				pids = append(pids, strings.Fields(string(text))...)
			}
			return len(pids) == 6
		})
		require.Equal(t, 130, p.end(s), &p.errs)
		runs := func(pid string) bool {
			stat, err := os.ReadFile("/proc/" + pid + "/stat")
			return err == nil && !strings.Contains(string(stat), ") Z ")
		}
		p.until(func() bool { return !slices.ContainsFunc(pids, runs) })
	}
}

func TestProgressKeepsItsLastPart(t *testing.T) {
	const done, doing = "5s of 1m0s: 12 leaders", "run 17"
	for width, want := range map[int]string{
		79: "5s of 1m0s: 12 leaders; now: run 17",
		26: "5s of 1m0s...; now: run 17",
		12: "run 17",
		2:  "17",
	} {
		require.Equal(t, want, progressLine(done, doing, width))
	}
}

func TestWorkersMustBePositive(t *testing.T) {
	var said bytes.Buffer
	require.Equal(t, 2, run(newInterrupt(), []string{"hunt", "--workers", "0", "--", "raft"}, nil, io.Discard, &said))
	require.Contains(t, said.String(), "--workers must be at least 1")
}
