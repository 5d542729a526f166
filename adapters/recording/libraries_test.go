package recording_test

import (
	"encoding/json"
	"maps"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
)

// testdata/libraries has the states of etcd-io/raft, RedisLabs/raft, MicroRaft, dragonboat and openraft under seeded faults.
// The name of a run with a planted bug ends with the line at which that first acts; those lines are model-labelled.

type state = map[string]any

// ways are other recordings of the same run. One that is as good must find each bug at the same line.
var ways = []struct {
	name     string
	isAsGood bool
	change   func(state)
}{
	{"as recorded", true, func(state) {}},
	{"tails of three", true, func(s state) {
		if log, has := s["log"].([]any); has {
			s["log"] = log[max(len(log)-3, 0):]
		}
	}},
	{"no indexes", true, withoutInEntries("index")},
	{"further keys", true, func(s state) {
		if s["server"] != nil {
			maps.Copy(s, state{"event": "append_entries", "hash": s["server"], "currentTerm": 7, "voters": 3, "status": state{"term": 9}})
		}
	}},
	{"no configurations in entries", false, withoutInEntries("config")},
	{"no snapshots", false, func(s state) { delete(s, "snapshotIndex") }},
	{"no zeros", false, func(s state) { maps.DeleteFunc(s, func(_ string, v any) bool { return v == nil || v == 0.0 }) }},
	{"no promise", false, func(s state) { delete(s, "wholeRun") }},
}

func withoutInEntries(key string) func(state) {
	return func(s state) {
		log, _ := s["log"].([]any)
		for _, e := range log {
			delete(e.(state), key)
		}
	}
}

// labelOfRun returns the name of a run, and the line of its planted bug; 0 if it has none.
func labelOfRun(file string) (name string, cause uint64) {
	name, line, _ := strings.Cut(strings.TrimSuffix(filepath.Base(file), ".ndjson.gz"), "-at-")
	cause, _ = strconv.ParseUint(line, 10, 64)
	return name, cause
}

func TestLibraries(t *testing.T) {
	files, _ := filepath.Glob("testdata/libraries/*.ndjson.gz")
	require.NotEmpty(t, files)
	for _, file := range files {
		name, cause := labelOfRun(file)
		for _, w := range ways {
			t.Run(name+"/"+w.name, func(t *testing.T) {
				r := checkText(t, rewrite(t, file, w.change), "")
				first := firstViolation(r)
				hasTails := strings.HasPrefix(name, "dragonboat") || strings.HasPrefix(name, "openraft")
				w.isAsGood = w.isAsGood && (!hasTails || w.name != "no indexes") // a tail has no place without them

				switch {
				case cause == 0 && w.isAsGood:
					assert.Equal(t, replay.Conforms, r.Summary.Verdict, describe(r))
				case cause == 0, w.isAsGood:
					assert.Equal(t, cause, first, describe(r))
				case first != 0:
					assert.GreaterOrEqual(t, first, cause, describe(r))
				}
			})
		}
	}
}

// testdata/actions has runs of Copycat 1.2.8, cowsql/raft 0.22.1, etcd-io/raft 3.7.0, goraft (seaweedfs/raft 1.2.4), hashicorp/raft 1.8.0,
// jgroups-raft 2.0.0.Beta1, MicroRaft 0.9, NuRaft at 063bb93, openraft 0.9.26, Ratis 3.3.1, SOFAJRaft 1.4.1 and willemt/raft at e428eeb,
// with one line for each action. They are named likewise. These faults were not planted:
//
//   - Copycat erases its vote once it knows the leader. A new configuration may raise the term of a leader, which then goes on leading.
//   - cowsql/raft answers a stale snapshot with an uninitialised index, and its leader commits by that.
//   - In goraft, a truncation after a compaction does not reach the disk, so a restart brings the removed entries back.
//   - jgroups-raft commits an earlier term's entry by counting copies. Its file log overwrites the stored term with that of an entry.
//   - NuRaft commits an earlier term's entry by counting copies. With its example store, it keeps conflicting entries after a snapshot.
//   - MicroRaft repeats a grant without comparing the logs again, and SOFAJRaft takes an entry between that comparison and its grant.
//   - In Ratis, a heartbeat without a previous entry lets a follower commit its own first one. A first answer in a new term has the old term.
//   - In SOFAJRaft, a leader that hands over enters the next term before its successor does.
//
// Those of MicroRaft, Ratis and SOFAJRaft lost no data in these runs, but raft.tla does not allow them.
func TestActionsOfLibraries(t *testing.T) {
	files, _ := filepath.Glob("testdata/actions/*.ndjson.gz")
	require.NotEmpty(t, files)
	for _, file := range files {
		name, cause := labelOfRun(file)
		t.Run(name, func(t *testing.T) {
			r := checkText(t, rewrite(t, file, func(state) {}), "")
			assert.Equal(t, cause, firstViolation(r), describe(r))
			assert.Equal(t, cause == 0, r.Summary.Verdict == replay.Conforms, describe(r))
		})
	}
}

func summaryOf(t *testing.T, file string, change func(state)) string {
	var out strings.Builder
	require.NoError(t, report.Summary(&out, checkText(t, rewrite(t, file, change), ""), report.TextOptions{}))
	return out.String()
}

func TestTheCommitOfAnOnlyVoterIsNamed(t *testing.T) {
	r := checkText(t, rewrite(t, "testdata/libraries/dragonboat-only-voter.ndjson.gz", func(state) {}), "")
	var out strings.Builder
	require.NoError(t, report.Summary(&out, r, report.TextOptions{Verbose: true}))
	assert.Contains(t, strings.Join(strings.Fields(out.String()), " "), "commitIndex (of an only voter, beyond what it has stored or applied)")
}

func TestAPassIsShort(t *testing.T) {
	files, _ := filepath.Glob("testdata/libraries/*.ndjson.gz")
	for _, file := range files {
		if strings.Contains(file, "-at-") {
			continue
		}
		text := summaryOf(t, file, func(state) {})
		lines := strings.Split(strings.TrimSpace(text), "\n")
		assert.LessOrEqual(t, len(lines), 10, text)
		assert.LessOrEqual(t, strings.Count(lines[0], ";"), 1, text)
		for _, line := range lines[1:] {
			assert.Regexp(t, `^  (checked {6}|not checked  |next {9}| {13})\S.{0,84}$`, line)
		}
	}
}

func TestAPassTellsWhatNoRuleForbids(t *testing.T) {
	for name, want := range map[string]string{
		"dragonboat-two-changes":            "two changes of the voters at once, at line 79",
		"openraft-fails-to-restart":         "server 3, which has no state after its last restart",
		"libraries/openraft-leader-resumes": "may resume its term",
	} {
		assert.Contains(t, summaryOf(t, "testdata/"+name+".ndjson.gz", func(state) {}), want)
	}
}

func TestALeaderThatLostAnEntryMayNotResume(t *testing.T) {
	const run = `{"tracecheck":1,"voters":["a","b"],"wholeRun":true}
{"server":"a","term":1,"role":"candidate","votedFor":"a","log":[]}
{"server":"b","term":1,"role":"follower","votedFor":"a","log":[]}
{"server":"a","term":1,"role":"leader","votedFor":"a","log":[{"term":1},{"term":1}]}
{"restart":"a"}
{"server":"a","term":1,"role":"follower","votedFor":"a","log":[{"term":1}]}
{"server":"a","term":1,"role":"leader","votedFor":"a","log":[{"term":1}]}
`
	r := checkText(t, run, "")
	assert.EqualValues(t, 7, firstViolation(r), describe(r))
}

func TestAnOnlyVoterMayNotApplyBeforeItStores(t *testing.T) {
	r := checkText(t, rewrite(t, "testdata/libraries/dragonboat-only-voter.ndjson.gz", func(s state) {
		if delete(s, "stateHash"); s["commitIndex"] == 21.0 {
			s["lastApplied"] = 21
		}
	}), "")
	assert.EqualValues(t, 198, firstViolation(r), describe(r))
}

func firstViolation(r *report.Report) (line uint64) {
	for _, f := range r.Findings {
		if !f.Open && !f.Rule.Quality() {
			return f.Pos.Line
		}
	}
	return 0
}

func rewrite(t *testing.T, file string, change func(state)) string {
	var out strings.Builder
	src, err := ingest.Open(file, 0)
	require.NoError(t, err)
	require.NoError(t, check.Each(src, func(line []byte) {
		var s state
		require.NoError(t, json.Unmarshal(line, &s))
		change(s)
		require.NoError(t, json.NewEncoder(&out).Encode(s))
	}))
	return out.String()
}
