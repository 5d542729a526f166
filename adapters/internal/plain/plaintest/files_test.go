package plaintest

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/replay"
)

// This file checks that the same lines get the same verdict, in one file and in one for each server. members_test.go does so for
// simulated runs.

var (
	filesSeed   = flag.Uint64("files.seed", 1, "chooses the lines that are dropped, the faults and the clocks")
	filesRounds = flag.Int("files.rounds", 2, "how many variants of each recording are compared")
)

// TestRecordingsInOneFileOrSeveral takes real runs, and first leaves them whole. Then it drops lines, and gives some a lower term.
func TestRecordingsInOneFileOrSeveral(t *testing.T) {
	paths, err := filepath.Glob("../../../../internal/dev/mutate/testdata/steps/*.ndjson")
	require.NoError(t, err)
	require.NotEmpty(t, paths)
	verdicts := make(map[replay.Verdict]bool)
	for i, path := range paths {
		for round := range 1 + *filesRounds {
			run := readRun(t, path)
			if round > 0 {
				run = vary(run, rand.New(rand.NewPCG(*filesSeed, uint64(i<<16+round))))
			}
			one, several := inBothLayouts(t, run)
			verdicts[one.Verdict] = true
			needsClocks := several.Verdict != replay.Violation && strings.Contains(fmt.Sprint(several.Notes), "only clocks order these files")
			if !needsClocks {
				assert.Equal(t, one.Verdict, several.Verdict, "%s, round %d: %s%s", path, round, one.Doubt.Why, several.Doubt.Why)
			}
		}
	}
	assert.True(t, verdicts[replay.Conforms] && verdicts[replay.Violation], "%v", verdicts)
}

// readRun returns the beginning of a recording.
func readRun(t *testing.T, path string) (run []object) {
	const longest = 300
	data, err := os.ReadFile(path)
	require.NoError(t, err)
	for line := range strings.Lines(string(data)) {
		var o object
		require.NoError(t, json.Unmarshal([]byte(line), &o))
		run = append(run, o)
	}
	return run[:min(len(run), longest)]
}

// vary drops a tenth of the lines, and lowers one term, commit index or index.
func vary(run []object, random *rand.Rand) []object {
	run = slices.DeleteFunc(run, func(object) bool { return random.IntN(10) == 0 })
	key := []string{"currentTerm", "currentTerm", "commitIndex", "index"}[random.IntN(4)]
	for _, i := range random.Perm(len(run)) {
		if n, _ := run[i][key].(float64); n > 1 {
			run[i][key] = n - 1
			break
		}
	}
	return run
}

// inBothLayouts checks a run whose servers share a clock.
func inBothLayouts(t *testing.T, run []object, voters ...string) (one, several *replay.Summary) {
	files := make(map[string]string)
	for i, line := range run {
		at := time.Date(2026, 3, 1, 10, 0, 0, i*int(time.Millisecond), time.UTC)
		text := asJSON(t, merged(line, object{"time": at.Format("2006-01-02T15:04:05.000Z")}))
		files["trace.log"] += text
		files[fmt.Sprintf("apart/%v.log", line["server"])] += text
	}
	directory, o := writeFiles(t, files), check.Options{Voters: voters}
	return checkRun(t, filepath.Join(directory, "trace.log"), o).Summary, checkRun(t, filepath.Join(directory, "apart"), o).Summary
}

func writeFiles(t *testing.T, files map[string]string) (directory string) {
	directory = t.TempDir()
	for name, text := range files {
		path := filepath.Join(directory, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o700))
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
	}
	return directory
}

// TestMajorityInSeveralFiles: that a vote comes late needs the clocks, and that it is for another candidate does not.
func TestMajorityInSeveralFiles(t *testing.T) {
	line := func(server, action, candidate string) object {
		return object{"server": server, "action": action, "currentTerm": 1, "candidateId": candidate}
	}
	stands, wins := line("n1", "Timeout", "n1"), line("n1", "BecomeLeader", "n1")

	one, several := inBothLayouts(t, []object{stands, wins, line("n2", "VoteAccepted", "n1"), line("n3", "VoteAccepted", "n1")})
	assert.Contains(t, one.Doubt.Why, "only on later lines")
	assert.Equal(t, replay.Conforms, several.Verdict)
	assert.Contains(t, fmt.Sprint(several.Notes), "only clocks order these files")

	one, _ = inBothLayouts(t, []object{stands, line("n2", "Observe", "n1"), wins, line("n3", "VoteAccepted", "n1")})
	assert.Equal(t, replay.Conforms, one.Verdict, "in so short a trace, the vote of n2 may lack its line")

	one, several = inBothLayouts(t, []object{stands, line("n2", "Timeout", "n2"), line("n3", "VoteAccepted", "n2"), wins})
	assert.Contains(t, one.Doubt.Why, "voted for another candidate")
	assert.Contains(t, several.Doubt.Why, "voted for another candidate")
}

// TestLeadersThatNameNobody has files of which each shows a leader of term 1. That they are one cluster is a guess, unless the user names
// them as its voters.
func TestLeadersThatNameNobody(t *testing.T) {
	for _, c := range []struct {
		files  string // with %s for the server
		hours  []int  // at which each server writes
		voters string
		want   replay.Verdict
	}{
		{"%s.log", []int{10, 10, 10}, "n1 n2 n3", replay.Violation},
		{"%s/raft.log", []int{10, 10, 10}, "n1 n2 n3", replay.Violation},
		{"%s.log", []int{10, 10, 10, 10, 10, 10}, "n1 n2 n3 n4 n5 n6", replay.Violation},
		{"%s.log", []int{10, 10}, "n1 n3 n4", replay.Inconclusive},
		{"%s.log", []int{10, 11}, "n1 n2 n3", replay.Violation},
		{"%s.log", []int{10, 10, 10}, "", replay.Inconclusive},
		{"%s/raft.log", []int{10, 10, 10}, "", replay.Inconclusive},
		{"%s.log", []int{10, 11}, "", replay.Inconclusive},
		{"%s.log", []int{10, 10, 10, 10, 10, 10}, "", replay.Inconclusive},
	} {
		files := make(map[string]string)
		for i, hour := range c.hours {
			server := fmt.Sprint("n", i+1)
			for j, event := range []string{"starting election", "became leader"} {
				at := fmt.Sprintf("2026-03-01T%d:00:00.%d%d0Z", hour, j, i)
				files[fmt.Sprintf(c.files, server)] += asJSON(t, object{"time": at, "node": server, "msg": event, "term": 1})
			}
		}
		assert.Equal(t, c.want, checkRun(t, writeFiles(t, files), check.Options{Voters: strings.Fields(c.voters)}).Summary.Verdict, "%+v", c)
	}
}

// TestVotersOfSeveralRuns: the voters join the files of a run, however unlike their names are, and never two runs.
func TestVotersOfSeveralRuns(t *testing.T) {
	for layout, violations := range map[string]uint64{ // each file has the term that its server wins
		"oak=1 elm=1":                     1,
		"a/oak=1 b/elm=1":                 1,
		"a/oak=1 a/elm=2 b/oak=2 b/elm=1": 0,
		"a/oak=1 a/elm=2 b/oak=3 b/fir=2": 0,
		"a/oak=1 a/elm=2 b/oak=1 b/elm=1": 1,
	} {
		files := make(map[string]string)
		for i, file := range strings.Fields(layout) {
			path, term, _ := strings.Cut(file, "=")
			files[path+".log"] = fmt.Sprintf(`{"node":%q,"event":"BecomeLeader","term":%s,"pid":%d}`+"\n", filepath.Base(path), term, i)
		}
		reports, err := check.Files([]string{writeFiles(t, files)}, check.Options{Voters: []string{"oak", "elm", "fir"}})
		require.NoError(t, err)
		var found uint64
		for _, r := range reports {
			found += r.Summary.Violations
		}
		assert.Equal(t, violations, found, layout)
	}
}

// TestServerThatLogsLittle: by itself, the file of n2 would be unrecognised, or be taken for the native format.
func TestServerThatLogsLittle(t *testing.T) {
	for _, key := range []string{"action", "event"} {
		run := []object{
			{key: "BecomeLeader", "server": "n1", "currentTerm": 1},
			{key: "Apply", "server": "n1", "index": 1, "command": "x"},
			{key: "Apply", "server": "n2", "index": 1, "command": "y"},
		}
		one, several := inBothLayouts(t, run)
		assert.Equal(t, replay.Violation, one.Verdict, key)
		assert.Equal(t, replay.Inconclusive, several.Verdict, "%s: no line links the two files", key)
		require.Len(t, several.Findings, 1, key)
		assert.Equal(t, "I05", several.Findings[0].Rule.ID, key)

		_, several = inBothLayouts(t, run, "n1", "n2", "n3")
		assert.Equal(t, replay.Violation, several.Verdict, key)
	}
}
