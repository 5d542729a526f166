package check

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/dev/corpus"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
)

// TestLessSaid: a healthy log from which something was struck out is still a healthy log. Arguments,
// variables and names of events are left out at random, and never is there a violation.
func TestLessSaid(t *testing.T) {
	logs := map[string]string{
		"../samples/spec/lock-server/trace.ndjson":      "LockServer",
		"../samples/spec/two-phase-commit/trace.ndjson": "TwoPhaseCommit",
		"../samples/spec/outbox/trace.ndjson":           "Outbox",
		"../samples/spec/versions/trace.ndjson":         "Versions",
	}
	shared, err := filepath.Glob(corpus.Path("traces/formal/*/good-full.ndjson"))
	require.NoError(t, err)
	if testing.Short() && len(shared) == 0 {
		t.Skip("a long search, which make test-long and make test-recordings run")
	}
	for _, log := range shared {
		logs[log] = filepath.Base(filepath.Dir(log))
	}
	verdicts := make(map[replay.Verdict]int)
	for log, name := range logs {
		s, err := ReadSpecification(filepath.Join(filepath.Dir(log), name+".tla"), "", "")
		require.NoError(t, err)
		text, err := os.ReadFile(log)
		require.NoError(t, err)
		seeds := []int64{0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11} // each is also the percentage that is left out
		if !slices.Contains(shared, log) {
			seeds = append(seeds, 20, 25, 30, 35, 40, 45, 50) // so much that the search gives up
		}
		for _, seed := range seeds {
			less := strike(t, text, rand.New(rand.NewSource(seed)), int(seed))
			r, err := hold(s, less)
			if err != nil {
				require.ErrorContains(t, err, "say what the constant") // which no line shows any more
				continue
			}
			verdict := r.Summary.Verdict
			verdicts[verdict]++
			if verdict == replay.Violation {
				f := r.Findings[0]
				t.Fatalf("%s, seed %d: %s\n%s", log, seed, f.Message, strings.Join(strings.Split(string(less), "\n")[:f.Pos.Line], "\n"))
			}
		}
	}
	require.Greater(t, verdicts[replay.Conforms], 5)
	require.Greater(t, verdicts[replay.Inconclusive], 5)
}

// hold checks a log.
func hold(s *Specification, log []byte) (*report.Report, error) {
	open := func() (*ingest.Source, error) { return ingest.NewReader(bytes.NewReader(log), "log", 0) }
	choice, err := s.Choice(func(line func([]byte)) error {
		src, err := open()
		if err != nil {
			return err
		}
		return Each(src, line)
	})
	if err != nil {
		return nil, err
	}
	src, err := open()
	if err != nil {
		return nil, err
	}
	t, err := NewTrace(src, choice)
	if err != nil {
		return nil, err
	}
	defer t.Close()
	return run(NewDriver(t, Options{})).Report, nil
}

// strike leaves out each thing that lines say in so many of a hundred cases.
func strike(t *testing.T, text []byte, r *rand.Rand, percent int) []byte {
	var less bytes.Buffer
	for _, line := range strings.Split(strings.TrimSpace(string(text)), "\n") {
		var keys map[string]any
		require.NoError(t, json.Unmarshal([]byte(line), &keys))
		if args, ok := keys["event_args"].([]any); ok {
			for i := range args {
				if r.Intn(100) < percent {
					args[i] = nil
				}
			}
		}
		for _, k := range []string{"event", "event_args", "holder", "rm", "tm", "disk", "msgs", "val", "ver", "open", "seen", "buf"} {
			if r.Intn(100) < percent {
				delete(keys, k)
			}
		}
		if keys["event"] == nil { // arguments of nothing
			delete(keys, "event_args")
		}
		shorter, err := json.Marshal(keys)
		require.NoError(t, err)
		less.Write(append(shorter, '\n'))
	}
	return less.Bytes()
}

// TestSmallerModel: a configuration that was written for a model with fewer participants proves nothing
// against a log.
func TestSmallerModel(t *testing.T) {
	text, err := os.ReadFile("../samples/spec/two-phase-commit/TwoPhaseCommit.cfg")
	require.NoError(t, err)
	config := filepath.Join(t.TempDir(), "small.cfg")
	smaller := regexp.MustCompile(`, \w+}`).ReplaceAll(text, []byte("}"))
	require.NotEqual(t, string(text), string(smaller))
	require.NoError(t, os.WriteFile(config, smaller, 0o600))
	s, err := ReadSpecification("../samples/spec/two-phase-commit/TwoPhaseCommit.tla", "", config)
	require.NoError(t, err)
	log, err := os.ReadFile("../samples/spec/two-phase-commit/trace.ndjson")
	require.NoError(t, err)
	r, err := hold(s, log)
	require.NoError(t, err)
	require.Equal(t, replay.Inconclusive, r.Summary.Verdict)
}

// TestSpecificationCases runs testdata/spec/*.txt. The commands spec, config and mapping write these
// files, and spec also removes the other two. log checks its lines, repeat=N times over.
func TestSpecificationCases(t *testing.T) {
	files, err := filepath.Glob("testdata/spec/*.txt")
	require.NoError(t, err)
	for _, file := range files {
		dir, paths := t.TempDir(), map[string]string{}
		datadriven.RunTest(t, file, func(t *testing.T, d *datadriven.TestData) string {
			if d.Cmd == "log" {
				repeat := 1
				d.MaybeScanArgs(t, "repeat", &repeat)
				return strings.ReplaceAll(verdictOn(paths, strings.Repeat(d.Input+"\n", repeat)), dir+string(filepath.Separator), "")
			}
			text := d.Input
			if d.Cmd == "spec" {
				clear(paths)
				text = "---- MODULE M ----\n" + text + "\n===="
			}
			paths[d.Cmd] = filepath.Join(dir, d.Cmd)
			require.NoError(t, os.WriteFile(paths[d.Cmd], []byte(text), 0o600))
			return ""
		})
	}
}

// verdictOn is the verdict on a log with its first finding, or the error.
func verdictOn(paths map[string]string, log string) string {
	s, err := ReadSpecification(paths["spec"], paths["mapping"], paths["config"])
	if err != nil {
		return err.Error()
	}
	r, err := hold(s, []byte(log))
	if err != nil {
		return err.Error()
	}
	text := fmt.Sprint(r.Summary.Verdict)
	for _, f := range r.Findings {
		if f.Rule.Quality() {
			continue
		}
		text += fmt.Sprintf("\nline %d: %.150s", f.Pos.Line, f.Message)
		if c := f.Condition; c != nil {
			text += fmt.Sprintf("\n%s%.100s", c.Text[c.From:c.To], c.Values)
		}
		return strings.TrimSpace(text + "\n" + f.Help)
	}
	return text
}
