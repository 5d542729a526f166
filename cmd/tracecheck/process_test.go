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
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tidwall/gjson"
)

// process is tracecheck in a process of its own, for tests of what ends it.
type process struct {
	*exec.Cmd
	t         *testing.T
	out, errs running
}

// start starts tracecheck.
func start(t *testing.T, args ...string) *process {
	p := prepare(t, args...)
	p.begin()
	return p
}

// prepare returns a process that has not begun. The binary of the tests is tracecheck when it is called so.
func prepare(t *testing.T, args ...string) *process {
	if runtime.GOOS == "windows" {
		t.Skip("Windows has no signals")
	}
	self, err := os.Executable()
	require.NoError(t, err)
	name := filepath.Join(t.TempDir(), "tracecheck")
	require.NoError(t, os.Symlink(self, name))
	p := &process{Cmd: exec.Command(name, args...), t: t}
	p.Stdout, p.Stderr = &p.out, &p.errs
	return p
}

func (p *process) begin() {
	require.NoError(p.t, p.Start())
	p.t.Cleanup(func() { _ = p.Process.Kill() })
}

// until waits until something is so.
func (p *process) until(is func() bool) {
	p.t.Helper()
	require.Eventually(p.t, is, time.Minute, 10*time.Millisecond, "%s%s", &p.out, &p.errs)
}

// end sends a signal and returns the exit status.
func (p *process) end(s os.Signal) int {
	require.NoError(p.t, p.Process.Signal(s))
	_ = p.Wait()
	return p.ProcessState.ExitCode()
}

// TestEndedBySupervisor: SIGTERM and SIGHUP end a log that is followed with the exit status of its verdict. The reports are
// written, and the one that nobody can read before it is whole does not exist before.
func TestEndedBySupervisor(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]int{"mutant-double-vote": 1, "replication": 0} {
		for _, s := range []os.Signal{syscall.SIGTERM, syscall.SIGHUP} {
			if signal.Ignored(s) { // under nohup, the program inherits that and rightly goes on
				continue
			}
			whole := filepath.Join(t.TempDir(), "report.json")
			p := start(t, "check", "--follow", "--metrics", "127.0.0.1:0", "-o", "text", "-o", "json="+whole, "../../samples/etcd-raft/"+name+"/trace.ndjson")
			if want == 1 {
				p.until(func() bool { return strings.Contains(p.out.text(), "violation V01") })
			} else {
				(&scraper{t, &p.errs}).until(`tracecheck_lines_total{trace="../../samples/etcd-raft/replication/trace.ndjson",verdict="checked"} 60`)
			}
			require.NoFileExists(t, whole)
			require.Equal(t, want, p.end(s), "%s", p.errs.text())
			require.Contains(t, p.errs.text(), "interrupted: what follows is about the lines read so far")
			text, err := os.ReadFile(whole)
			require.NoError(t, err)
			require.Contains(t, string(text), `"incomplete": "interrupted"`)
		}
	}
}

// TestReportReplaced: a report takes the place of the one before only when it is whole, and keeps its mode and its link.
func TestReportReplaced(t *testing.T) {
	dir := t.TempDir()
	path, link := filepath.Join(dir, "report.json"), filepath.Join(dir, "link.json")
	require.NoError(t, os.WriteFile(path, []byte("old"), 0o600))
	require.NoError(t, os.Symlink(path, link))
	_, _, code := tracecheck(t, "check", "-o", "json="+link, "--metrics", "nowhere:1:2", "../../samples/etcd-raft/replication/trace.ndjson")
	require.Equal(t, 2, code)
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	require.Equal(t, "old", string(text))
	_, _, code = tracecheck(t, "check", "-o", "json="+link, "../../samples/etcd-raft/replication/trace.ndjson")
	require.Zero(t, code)
	text, err = os.ReadFile(path)
	require.NoError(t, err)
	require.Contains(t, string(text), `"verdict": "conforms"`)
	info, err := os.Lstat(path)
	require.NoError(t, err)
	require.Equal(t, os.FileMode(0o600), info.Mode())
	left, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Len(t, left, 2)
}

// appendTo adds lines to a file.
func appendTo(t *testing.T, path string, lines ...string) {
	f, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	require.NoError(t, err)
	_, err = f.WriteString(strings.Join(lines, ""))
	require.NoError(t, err)
	require.NoError(t, f.Close())
}

// TestStartedAgain: with --state a watcher that was ended or killed goes on where it was, though the log was rotated
// meanwhile; what it had found counts, and is printed once.
func TestStartedAgain(t *testing.T) {
	t.Parallel()
	whole, err := os.ReadFile("../../samples/etcd-raft/mutant-double-vote/trace.ndjson")
	require.NoError(t, err)
	lines := slices.Collect(strings.Lines(string(whole)))
	dir := t.TempDir()
	log, found := filepath.Join(dir, "n.log"), filepath.Join(dir, "found.ndjson")
	again := func() *process {
		p := start(t, "check", "-v", "--follow", "--state", filepath.Join(dir, "state"), "--metrics", "127.0.0.1:0", "-o", "ndjson="+found, log)
		return p
	}
	checked := func(p *process, n int) {
		(&scraper{t, &p.errs}).until(fmt.Sprintf(`tracecheck_lines_total{trace=%q,verdict="checked"} %d`, log, n))
	}
	appendTo(t, log, lines[:55]...)
	p := again()
	checked(p, 55)
	require.Equal(t, 1, p.end(syscall.SIGTERM), "%s", p.errs.text())

	appendTo(t, log, lines[55:60]...)
	require.NoError(t, os.Rename(log, log+".1"))
	appendTo(t, log, lines[60:70]...)
	p = again()
	checked(p, 70)
	require.Contains(t, p.errs.text(), "n.log: continuing at line 56\n")
	require.Equal(t, -1, p.end(os.Kill))

	appendTo(t, log, lines[70:]...)
	p = again()
	checked(p, len(lines))
	require.Equal(t, 1, p.end(syscall.SIGTERM))
	require.Contains(t, p.errs.text(), fmt.Sprintf("%d read = %d checked", len(lines), len(lines)))
	text, err := os.ReadFile(found)
	require.NoError(t, err)
	require.Equal(t, 1, strings.Count(string(text), `"rule":{"id":"V01"`), "%s", text)
}

// TestStartedAgainWithoutState: a violation still counts when the log that showed it is gone and the state is damaged.
func TestStartedAgainWithoutState(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	log := filepath.Join(dir, "n.log")
	watch := func(sample string) string {
		text, err := os.ReadFile("../../samples/etcd-raft/" + sample + "/trace.ndjson")
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(log, text, 0o644))
		p := start(t, "check", "--follow", "--state", dir, "--metrics", "127.0.0.1:0", log)
		(&scraper{t, &p.errs}).until(fmt.Sprintf(`tracecheck_lines_total{trace=%q,verdict="checked"} %d`, log, bytes.Count(text, []byte("\n"))))
		require.Equal(t, 1, p.end(syscall.SIGTERM), "%s", p.errs.text())
		return p.errs.text()
	}
	watch("mutant-double-vote")
	saved, err := filepath.Glob(filepath.Join(dir, "*/*/state/*/*"))
	require.NoError(t, err)
	require.Len(t, saved, 1)
	require.NoError(t, os.Truncate(saved[0], 100))
	require.Regexp(t, "(?s)the saved state is damaged.*an earlier run found one", watch("replication"))
	require.Contains(t, watch("replication"), "continuing at line 61")
}

// TestPipeThatBeginsWithOtherLines: the log is recognised as soon as it shows what it is, and the lines before are checked.
func TestPipeThatBeginsWithOtherLines(t *testing.T) {
	t.Parallel()
	whole, err := os.ReadFile("../../samples/etcd-raft/mutant-double-vote/trace.ndjson")
	require.NoError(t, err)
	lines := bytes.SplitAfter(whole, []byte("\n"))
	for name, prefix := range map[string]func(line []byte) string{
		"one server": func([]byte) string { return "" },
		"docker compose logs -f": func(line []byte) string {
			return "raft-" + gjson.GetBytes(line, "event.nid").String() + "  | "
		},
	} {
		t.Run(name, func(t *testing.T) {
			read, write := io.Pipe()
			in := newInterrupt()
			var out, errs running
			code := make(chan int)
			go func() { code <- run(in, []string{"check", "-v", "-"}, read, &out, &errs) }()
			_, err := io.WriteString(write, prefix(lines[0])+"+ exec etcd\n")
			require.NoError(t, err)
			for _, line := range lines[:len(lines)-1] {
				_, err := write.Write(append([]byte(prefix(line)), line...))
				require.NoError(t, err)
			}
			require.Eventually(t, func() bool { return strings.Contains(out.text(), "violation V01") }, time.Minute, 10*time.Millisecond, "%s", &errs)
			require.NoError(t, write.Close())
			require.Equal(t, 1, <-code)
			require.Regexp(t, "1 (unrecognised|not recognised)", errs.text())
		})
	}
}
