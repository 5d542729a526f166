package hooks

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck"
)

var libraries = flag.Bool("libraries", false, "also test the hooks whose projects download libraries")

// project is a folder in testdata that uses a hook.
type project struct {
	name, hook, command string
	downloads           bool
}

var projects = []project{
	{"go", "hook.go", "go mod init example.com/raft && go mod edit -go=1.20 && go test -count=1", false},
	{"python", "hook.py", "python3 -m unittest", false},
	{"rust", "src/hook.rs", "cargo test --quiet", true},
	{"java", "src/test/java/Hook.java", "mvn --quiet --batch-mode test", true},
	{"typescript", "hook.ts", "npm install --silent && npm test", true},
}

// run pastes the hook into a copy of the project, runs that language's test command, and returns the folder.
func (p project) run(t testing.TB, entries int) (dir string) {
	if p.downloads && !*libraries {
		t.Skip("it needs -libraries")
	}
	if _, err := exec.LookPath(strings.Fields(p.command)[0]); err != nil {
		t.Skip(err)
	}
	dir = t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS(filepath.Join("testdata", p.name))))
	require.NoError(t, os.WriteFile(filepath.Join(dir, p.hook), []byte(read(t, filepath.Base(p.hook))), 0o644))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "torn.ndjson"), []byte(`{"ser`), 0o644))
	test := exec.Command("sh", "-c", p.command)
	test.Dir, test.Env = dir, append(os.Environ(), "ENTRIES="+strconv.Itoa(entries))
	out, err := test.CombinedOutput()
	require.NoError(t, err, "%s", out)
	return dir
}

// TestHooksInProjects runs each project. It requires that a role without a name fails, and writes five traces:
//
//   - In faults.ndjson, server b votes twice in term 1, which its calls show, and forgets that term, which its states show.
//   - values.ndjson is made from the language's enums and collections, and must equal the one in testdata.
//   - So must the file in the folder process, whose server has started twice with the same arguments.
//   - torn.ndjson ended within a line, so its restart must begin a new one.
//   - long.ndjson is a legal synthetic run of states, calls and applied entries.
func TestHooksInProjects(t *testing.T) {
	for _, project := range projects {
		t.Run(project.name, func(t *testing.T) {
			dir := project.run(t, 3)
			faults := check(t, filepath.Join(dir, "faults.ndjson"))
			assert.ErrorContains(t, faults, "violation P02")
			assert.ErrorContains(t, faults, "violation V01")
			assert.JSONEq(t, asList(read(t, "testdata/values.ndjson")), asList(read(t, filepath.Join(dir, "values.ndjson"))))
			assert.JSONEq(t, asList(read(t, "testdata/process.ndjson")), asList(read(t, filepath.Join(dir, "process", "a_1.ndjson"))))
			assert.Regexp(t, `^{"ser\n{.*"restart".*}\n$`, read(t, filepath.Join(dir, "torn.ndjson")))
			assert.NoError(t, check(t, filepath.Join(dir, "long.ndjson")))
		})
	}
}

// check returns what is wrong with a trace.
func check(t testing.TB, path string) error {
	report, err := tracecheck.CheckFiles([]string{path}, tracecheck.Options{})
	require.NoError(t, err)
	return report.Err()
}

// TestAFileForEachProcess: the times put the lines in order, although each command has an older time stamp of its own.
func TestAFileForEachProcess(t *testing.T) {
	dir, voters := t.TempDir(), []string{"a", "b", "c"}
	hooks := map[string]*Hook{}
	state := func(server, role string, term int, vote any, commit int, log ...any) {
		hooks[server].State(server, map[string]any{"role": role, "term": term, "votedFor": vote, "commitIndex": commit, "log": log})
	}
	for _, server := range voters {
		hooks[server] = NewHook(filepath.Join(dir, server+".ndjson"), voters)
		defer hooks[server].file.Close()
		state(server, "follower", 0, nil, 0)
	}
	entry := map[string]any{"term": 1, "command": map[string]any{"timestamp": 1700000000}}
	state("b", "candidate", 1, "b", 0)
	state("c", "follower", 1, "b", 0)
	state("b", "leader", 1, "b", 0)
	state("b", "leader", 1, "b", 0, entry)
	state("a", "follower", 1, nil, 0, entry)
	state("b", "leader", 1, "b", 1, entry)
	state("a", "follower", 1, nil, 1, entry)
	report, err := tracecheck.CheckFiles([]string{dir}, tracecheck.Options{})
	require.NoError(t, err)
	assert.NoError(t, report.Err())
}

func read(t testing.TB, path string) string {
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	return string(text)
}

// asList makes one JSON value of a trace. A time of at least microseconds that begins its line becomes 0.
func asList(trace string) string {
	trace = regexp.MustCompile(`(?m)^{"time": ?\d{16,19},`).ReplaceAllString(trace, `{"time":0,`)
	return "[" + strings.ReplaceAll(strings.TrimSpace(trace), "\n", ",") + "]"
}
