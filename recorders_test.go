package tracecheck_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck"
)

// filesIn returns the blocks of code in a language: the name of each, and its text.
func filesIn(page, language string) [][]string {
	return regexp.MustCompile("(?s)```"+language+"\n(?://|#) (\\S+)\n(.*?)```").FindAllStringSubmatch(page, -1)
}

// TestRecorders runs the recorders of examples/recorders. The election that they record conforms.
// The one in Rust needs a crate, which the test may not download.
func TestRecorders(t *testing.T) {
	if testing.Short() {
		t.Skip("it compiles Java and C++; make test-long runs it")
	}
	for language, commands := range map[string][]string{
		"python": {"python3 election.py trace.ndjson"},
		"java":   {"javac -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC Recorder.java Election.java", "java Election trace.ndjson"},
		"cpp":    {"g++ -std=c++23 -Wall -Wextra -Werror -o election election.cpp", "./election trace.ndjson"},
	} {
		t.Run(language, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			require.NoError(t, os.CopyFS(dir, os.DirFS("examples/recorders")))
			for _, command := range commands {
				words := strings.Fields(command)
				if _, err := exec.LookPath(words[0]); err != nil && words[0] != "./election" {
					t.Skipf("there is no %s here", words[0])
				}
				run := exec.Command(words[0], words[1:]...)
				run.Dir = dir
				out, err := run.CombinedOutput()
				require.NoError(t, err, "%s\n%s", command, out)
			}
			report, err := tracecheck.CheckFiles([]string{filepath.Join(dir, "trace.ndjson")}, tracecheck.Options{})
			require.NoError(t, err)
			require.NoError(t, report.Err())

			// The header must promise enough to count votes: with five more voters, the same election is lost.
			trace, err := os.ReadFile(filepath.Join(dir, "trace.ndjson"))
			require.NoError(t, err)
			trace = regexp.MustCompile(`"voters": ?\[`).ReplaceAll(trace, []byte(`"voters":["v","w","x","y","z",`))
			require.NoError(t, os.WriteFile(filepath.Join(dir, "minority.ndjson"), trace, 0o644))
			report, err = tracecheck.CheckFiles([]string{filepath.Join(dir, "minority.ndjson")}, tracecheck.Options{})
			require.NoError(t, err)
			require.ErrorContains(t, report.Err(), "quorum")
		})
	}
}

// TestHistoryInPython runs the recorder of docs/histories.md with four threads, against a correct store and against one whose
// replica stops following.
func TestHistoryInPython(t *testing.T) {
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip("there is no python3 here")
	}
	page, err := os.ReadFile(filepath.Join("docs", "histories.md"))
	require.NoError(t, err)
	for store, want := range map[string]string{"correct": "", "faulty": "violation H09"} {
		run := exec.Command("python3", "-c", filesIn(string(page), "python")[0][2]+`
import random, sys
history, lock, data, replica = History("history.jsonl"), threading.Lock(), {}, {}

def put(key, value):
    with lock:
        data[key] = value
        if sys.argv[1] == "correct" or key not in replica:
            replica[key] = value
    if value % 17 == 0:
        raise TimeoutError

def cas(key, old, new):
    with lock:
        if data.get(key) != old:
            return False
        data[key] = new
        if sys.argv[1] == "correct":
            replica[key] = new
        return True

def client(process):
    chance = random.Random(process)
    for value in range(1000 * process + 1, 1000 * process + 30):
        key = chance.choice("ab")
        history.record(process, "put", value, lambda: put(key, value), key=key)
        seen = history.record(process, chance.choice(["get", "read"]), None, lambda: replica.get(key), key=key)
        old = chance.choice([seen, -1])
        history.record(process, "cas", [old, -value - 1], lambda: cas(key, old, -value - 1), key=key)

threads = [threading.Thread(target=client, args=[p]) for p in range(4)]
[t.start() for t in threads]
[t.join() for t in threads]
`, store)
		run.Dir = t.TempDir()
		out, err := run.CombinedOutput()
		require.NoError(t, err, "%s", out)
		report, err := tracecheck.CheckFiles([]string{filepath.Join(run.Dir, "history.jsonl")}, tracecheck.Options{})
		require.NoError(t, err)
		if want == "" {
			require.NoError(t, report.Err())
		} else {
			require.ErrorContains(t, report.Err(), want)
		}
	}
}
