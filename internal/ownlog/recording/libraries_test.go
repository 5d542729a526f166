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

// testdata/libraries has the states of etcd-io/raft, RedisLabs/raft and MicroRaft under seeded faults. The name of a run with a
// planted bug ends with the line at which that first acts; those lines are model-labelled.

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

func TestLibraries(t *testing.T) {
	files, _ := filepath.Glob("testdata/libraries/*.ndjson.gz")
	require.NotEmpty(t, files)
	for _, file := range files {
		name, line, _ := strings.Cut(strings.TrimSuffix(filepath.Base(file), ".ndjson.gz"), "-at-")
		cause, _ := strconv.ParseUint(line, 10, 64)
		for _, w := range ways {
			t.Run(name+"/"+w.name, func(t *testing.T) {
				r := checkText(t, rewrite(t, file, w.change), "")
				first := firstViolation(r)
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
