package hooks

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck"
)

// In each test, server b votes twice in term 1, which its calls show, and forgets that term, which its states show. The hooks in Rust,
// Java and TypeScript need libraries, so `make test-manual` runs them.

func TestHookInGo(t *testing.T) {
	type ask struct{ Term, LastLogIndex, LastLogTerm int }
	type vote struct {
		Term        int
		VoteGranted bool
	}
	path := filepath.Join(t.TempDir(), "trace.ndjson")
	hook := NewHook(path, "a", "b", "c")
	defer hook.file.Close()
	hook.State("a", map[string]any{"role": "candidate", "term": 1, "votedFor": "a"})
	hook.State("b", map[string]any{"role": "follower", "term": 1, "votedFor": "a"})
	hook.Call("a", "c", ask{Term: 1})(nil)
	hook.Call("a", "b", ask{Term: 1})(vote{1, true})
	hook.Restart("b")
	hook.State("b", map[string]any{"role": "follower", "term": 0, "votedFor": nil})
	hook.Send("c", "b", ask{Term: 1})
	hook.Send("b", "c", vote{1, true})
	hook.Applied("a", 1, "x")
	findsBoth(t, path)
}

func TestHookInPython(t *testing.T) {
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip("there is no python3 here")
	}
	hook, err := os.ReadFile("hook.py")
	require.NoError(t, err)
	run := exec.Command("python3", "-c", string(hook)+`
Ask = dataclasses.make_dataclass("Ask", ["term", "last_log_index", "last_log_term"])
Vote = dataclasses.make_dataclass("Vote", ["term", "vote_granted"])
Role = enum.Enum("Role", "FOLLOWER CANDIDATE")
hook = Hook("trace.ndjson", ["a", "b", "c"])
hook.state("a", role=Role.CANDIDATE, term=1, votedFor="a")
hook.state("b", role=Role.FOLLOWER, term=1, votedFor="a")
hook.call("a", "c", Ask(1, 0, 0))(None)
hook.call("a", "b", Ask(1, 0, 0))(Vote(1, True))
hook.restart("b")
hook.state("b", role=Role.FOLLOWER, term=0, votedFor=None)
hook.send("c", "b", Ask(1, 0, 0))
hook.send("b", "c", Vote(1, True))
hook.applied("a", 1, "x")
`)
	run.Dir = t.TempDir()
	out, err := run.CombinedOutput()
	require.NoError(t, err, "%s", out)
	findsBoth(t, filepath.Join(run.Dir, "trace.ndjson"))
}

func findsBoth(t *testing.T, path string) {
	report, err := tracecheck.CheckFiles([]string{path}, tracecheck.Options{})
	require.NoError(t, err)
	assert.ErrorContains(t, report.Err(), "violation P02")
	assert.ErrorContains(t, report.Err(), "violation V01")
}
