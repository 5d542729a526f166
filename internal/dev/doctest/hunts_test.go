package doctest

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestHunts runs the manual's hunts. The examples stand in for the reader's programs. Each hunt first gets only the README's time, and
// the time that its page gives it only if the machine is too busy for that.
func TestHunts(t *testing.T) {
	tracecheck := buildTracecheck(t)
	repository, err := filepath.Abs(root)
	require.NoError(t, err)
	bin, python := filepath.Dir(tracecheck), repository+"/examples/hunt/python/raft.py"
	mustRun(t, root, "go", "build", "-o", bin, "./internal/dev/toyraft/cmd/toyraft")
	mustRun(t, root+"/examples/hunt", "go", "build", "-o", bin, "./etcd")
	script := repository + "/cmd/tracecheck/internal/hunt/testdata/vote-not-stored.json"
	standIns := strings.NewReplacer(
		"./raft", bin+"/toyraft", "java -jar raft.jar", bin+"/toyraft", "bin/etcd", bin+"/etcd",
		"examples/hunt/python/raft.py", python, "raft.py", python, "hunt/script.json", script, "run/script.json", script)

	commands, err := Needing(root, Raft)
	require.NoError(t, err)
	require.NotEmpty(t, commands)
	slices.Sort(commands)
	for _, command := range slices.Compact(commands) {
		t.Run(command, func(t *testing.T) {
			t.Parallel()
			dir, args := t.TempDir(), Args(standIns.Replace(command))
			isReplay := slices.Contains(args, "--replay")
			brief := slices.Clone(args)
			if !isReplay {
				brief = slices.Insert(brief, slices.Index(brief, "--"), "--for", "20s")
			}
			out, status := run(t, dir, tracecheck, brief...)
			if status == 4 && strings.Contains(out, "give it more time with --for") {
				dir = t.TempDir()
				out, status = run(t, dir, tracecheck, args...)
			}
			if status == 4 && strings.Contains(command, "bin/etcd") { // the library's deadlock, which the page announces
				require.Regexp(t, "(?m)^inconclusive: .* is no voter in its own configuration, and does not campaign", out)
				return
			}
			if status == 1 && strings.Contains(command, "bin/etcd") { // the library's stale read, likewise
				require.Regexp(t, "(?m)^violation H09 linearizable: stale read", out)
				return
			}
			require.Zero(t, status, out)
			require.Regexp(t, "(?m)^conforms: ", out)
			if slices.Contains(args, "junit=hunt.xml") {
				require.FileExists(t, filepath.Join(dir, "hunt.xml"))
			}
			if isReplay {
				out, status := run(t, dir, tracecheck, append(args, "vote-not-stored")...)
				require.Equal(t, 1, status, out)
				require.Regexp(t, "(?m)^violation: ", out)
			}
		})
	}
}
