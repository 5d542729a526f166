package tracecheck_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck"
	"github.com/tracecheck/tracecheck/replay"
)

const (
	conforms = "samples/etcd-raft/replication/trace.ndjson"
	faulty   = "samples/etcd-raft/mutant-double-vote/trace.ndjson"
)

// TestSamples: Err is nil exactly where the command exits with 0, and says what the command
// prints otherwise: want.txt is that, with the exit status at the end.
func TestSamples(t *testing.T) {
	traces, err := filepath.Glob("samples/*/*/trace*")
	require.NoError(t, err)
	require.NotEmpty(t, traces)
	for _, trace := range traces {
		dir := filepath.Dir(trace)
		if _, err := os.Stat(filepath.Join(dir, "arguments")); err == nil {
			continue // the command needs more than the name of the trace
		}
		t.Run(strings.TrimPrefix(dir, "samples/"), func(t *testing.T) {
			t.Chdir(dir)
			want, err := os.ReadFile("want.txt")
			require.NoError(t, err)
			report, err := tracecheck.CheckFiles([]string{filepath.Base(trace)}, tracecheck.Options{})
			require.NoError(t, err)
			if strings.HasSuffix(string(want), "\nexit 0\n") {
				require.NoError(t, report.Err())
				return
			}
			text, _, _ := strings.Cut(string(want), "\n\nwith -v:")
			const folded = "-v shows each in full"
			abridged := regexp.MustCompile(folded + "|more like the one|and 1 more at")
			text = regexp.MustCompile(`(?m)^.* \(the same step\)$`).ReplaceAllString(text, folded)
			if !abridged.MatchString(text) {
				require.EqualError(t, report.Err(), text)
				return
			}
			// A test has no -v, so Err has those findings in full of which the command shows the first line, or a count.
			require.NotContains(t, report.Err().Error(), folded)
			for line := range strings.SplitSeq(text, "\n") {
				if !abridged.MatchString(line) {
					require.ErrorContains(t, report.Err(), line)
				}
			}
		})
	}
}

// TestStream: a trace that is read as it comes has the verdict of a file.
func TestStream(t *testing.T) {
	for path, conforms := range map[string]bool{conforms: true, faulty: false} {
		f, err := os.Open(path)
		require.NoError(t, err)
		defer f.Close()
		report, err := tracecheck.Check(f, tracecheck.Options{})
		require.NoError(t, err)
		require.Equal(t, conforms, report.Err() == nil)
	}
}

// TestValues: a test can read the verdict and the findings without parsing text.
func TestValues(t *testing.T) {
	report, err := tracecheck.CheckFiles([]string{conforms, faulty}, tracecheck.Options{})
	require.NoError(t, err)
	require.Equal(t, tracecheck.Violation, report.Verdict())
	first := report.Findings()[0]
	require.Equal(t, tracecheck.Violation, first.Class)
	require.Equal(t, "V01", first.Rule)
	require.Equal(t, "2", first.Server)
	require.Equal(t, tracecheck.Line{File: faulty, Number: 51}, first.At)
	require.Contains(t, first.Why, tracecheck.Line{File: faulty, Number: 42})

	for path, want := range map[string]tracecheck.Verdict{conforms: tracecheck.Conforms, "LICENSE": tracecheck.Inconclusive, "nowhere": tracecheck.Damaged} {
		report, err := tracecheck.CheckFiles([]string{path}, tracecheck.Options{})
		require.NoError(t, err)
		require.Equal(t, want, report.Verdict(), path)
		require.Empty(t, report.Findings(), path)
	}
	require.EqualValues(t, replay.Alarm, tracecheck.Alarm)
	require.EqualValues(t, replay.Loss, tracecheck.Loss)
}

// TestSpecification: a reader is held against a specification whose constants only the log shows.
func TestSpecification(t *testing.T) {
	f, err := os.Open("samples/spec/lock-server-twice/trace.ndjson")
	require.NoError(t, err)
	defer f.Close()
	report, err := tracecheck.Check(f, tracecheck.Options{Name: "locks", Spec: "samples/spec/lock-server/LockServer.tla"})
	require.NoError(t, err)
	require.Equal(t, tracecheck.Violation, report.Verdict())
	require.Equal(t, tracecheck.Line{File: "locks", Number: 4}, report.Findings()[0].At)
}

func TestBuiltInSpecification(t *testing.T) {
	paths := []string{"samples/json/term-lost/trace.ndjson"}
	report, err := tracecheck.CheckFiles(paths, tracecheck.Options{Spec: "raft"})
	require.NoError(t, err)
	require.ErrorContains(t, report.Err(), `the guard "P02 keeps its term"`)
	_, err = tracecheck.CheckFiles(paths, tracecheck.Options{Spec: "raft", Config: "Raft.cfg"})
	require.ErrorContains(t, err, "has no configuration")
}

// TestServers: logs whose lines name nobody are one cluster, if the test names their servers.
func TestServers(t *testing.T) {
	logs := map[string]string{}
	for _, name := range []string{"a", "b"} {
		logs[name] = filepath.Join(t.TempDir(), "raft.log")
		line := `{"tracecheck":1}` + "\n" + `{"action":"BecomeLeader","server":"` + name + `","after":{"currentTerm":2,"role":"Leader"}}` + "\n"
		require.NoError(t, os.WriteFile(logs[name], []byte(line), 0o644))
	}
	apart, err := tracecheck.CheckFiles([]string{logs["a"], logs["b"]}, tracecheck.Options{})
	require.NoError(t, err)
	require.Empty(t, apart.Findings())
	report, err := tracecheck.CheckServers(logs, tracecheck.Options{})
	require.NoError(t, err)
	require.Equal(t, "I01", report.Findings()[0].Rule)

	_, err = tracecheck.CheckServers(map[string]string{"a": conforms, "b": conforms}, tracecheck.Options{})
	require.ErrorContains(t, err, "the log of both a and b")
}

// TestMistakes: wrong options are an error at once. What cannot be read is in the report,
// so that the other traces are checked.
func TestMistakes(t *testing.T) {
	for want, o := range map[string]tracecheck.Options{
		"unknown adapter \"etcdraft\"; expected one of native, etcd-raft, ": {Adapter: "etcdraft"},
		"open nowhere.yaml: ":   {Mapping: "nowhere.yaml"},
		"open nowhere.tla: ":    {Spec: "nowhere.tla"},
		"needs a specification": {Config: "a.cfg"},
		"not both":              {Adapter: "native", Mapping: "nowhere.yaml"},
	} {
		_, err := tracecheck.CheckFiles([]string{conforms}, o)
		require.ErrorContains(t, err, want)
		_, err = tracecheck.Check(strings.NewReader(""), o)
		require.ErrorContains(t, err, want)
	}
	_, err := tracecheck.CheckFiles(nil, tracecheck.Options{})
	require.EqualError(t, err, "there are no files to check")
	report, err := tracecheck.CheckFiles([]string{"LICENSE", "nowhere", faulty}, tracecheck.Options{})
	require.NoError(t, err)
	require.ErrorContains(t, report.Err(), "cannot be read: LICENSE:1: no adapter recognises the first lines")
	require.ErrorContains(t, report.Err(), "cannot be read: open nowhere: ")
	require.ErrorContains(t, report.Err(), "violation V01 one-vote-per-term: ")
	report, err = tracecheck.Check(strings.NewReader(""), tracecheck.Options{})
	require.NoError(t, err)
	require.Error(t, report.Err(), "an empty trace proves nothing")
}

// main is all that a program has to say to check a trace. It prints <nil> if it conforms.
const mainFunction = `
	report, err := tracecheck.CheckFiles(os.Args[1:], tracecheck.Options{})
	if err == nil {
		err = report.Err()
	}
	fmt.Println(err)
`

// TestFromOutside builds a program in a module of its own that imports this one.
func TestFromOutside(t *testing.T) {
	require.LessOrEqual(t, strings.Count(strings.TrimSpace(mainFunction), "\n")+1, 5)
	here, err := filepath.Abs(".")
	require.NoError(t, err)
	mod, err := os.ReadFile("go.mod")
	require.NoError(t, err)
	version := regexp.MustCompile(`(?m)^go .*\n`).Find(mod)
	dir := t.TempDir()
	// In a workspace the compiled packages are shared. With a replace line and -trimpath, all would be compiled again.
	for name, text := range map[string]string{
		"go.work": fmt.Sprintf("%s\nuse .\nuse %q\n", version, here),
		"go.mod":  fmt.Sprintf("module example.com/outside\n\n%s", version),
		"main.go": "package main\n\nimport (\n\t\"fmt\"\n\t\"os\"\n\n\t\"github.com/tracecheck/tracecheck\"\n)\n\nfunc main() {" + mainFunction + "}\n",
	} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
	build := exec.Command("go", "build", "-ldflags=-w", "-o", "outside.exe", ".")
	build.Dir = dir
	out, err := build.CombinedOutput()
	require.NoError(t, err, string(out))
	for path, want := range map[string]string{conforms: "<nil>\n", faulty: "violation V01 one-vote-per-term: "} {
		out, err := exec.Command(filepath.Join(dir, "outside.exe"), path).CombinedOutput()
		require.NoError(t, err)
		require.True(t, strings.HasPrefix(string(out), want), string(out))
	}
}
