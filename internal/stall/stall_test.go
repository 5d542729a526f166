package stall_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/report"
)

// The traces are synthetic. Each begins with these two lines, in which a wins term 1.
var elected = `{"tracecheck":1,"voters":["a","b","c"],"wholeRun":true}` + "\n" + vote(1, true)

func call(to, name, request, reply string) string {
	return fmt.Sprintf(`{"from":"a","to":%q,"call":%q,"request":{%s},"reply":{%s}}`+"\n", to, name, request, reply)
}

func vote(term int, granted bool) string {
	return call("b", "RequestVote", fmt.Sprintf(`"term":%d,"lastLogIndex":0,"lastLogTerm":0`, term), fmt.Sprintf(`"term":%d,"voteGranted":%t`, term, granted))
}

func appendTo(to string, prev, entries, commit int, success bool) string {
	list := strings.TrimSuffix(strings.Repeat(`{"term":1},`, entries), ",")
	request := fmt.Sprintf(`"term":1,"prevLogIndex":%d,"prevLogTerm":%d,"entries":[%s],"leaderCommit":%d`, prev, min(prev, 1), list, commit)
	return call(to, "AppendEntries", request, fmt.Sprintf(`"term":1,"success":%t`, success))
}

func applies(server string) string {
	return fmt.Sprintf(`{"server":%q,"applied":{"index":1,"entry":"x"}}`+"\n", server)
}

func state(server, role string, last, commit int) string {
	return fmt.Sprintf(`{"server":%q,"role":%q,"term":1,"votedFor":"a","commitIndex":%d,"lastLogIndex":%d,"lastLogTerm":%[4]d}`+"\n", server, role, commit, last)
}

type stall struct {
	Server, Stage       string
	FirstLine, LastLine int
	Message             string
}

func reportOn(t testing.TB, files ...string) []*report.Report {
	folder := t.TempDir()
	for i, text := range files {
		require.NoError(t, os.WriteFile(filepath.Join(folder, fmt.Sprintf("s%d.ndjson", i)), []byte(text), 0o644))
	}
	o, err := check.NewOptions("", "", false)
	require.NoError(t, err)
	reports, err := check.Files([]string{folder}, o)
	require.NoError(t, err)
	require.Zero(t, reports[0].Summary.Violations, report.Err(reports))
	return reports
}

func stallsOf(t *testing.T, files ...string) []stall {
	reports := reportOn(t, files...)
	var text bytes.Buffer
	require.NoError(t, report.JSON(&text, reports))
	var document struct{ Traces []struct{ Stalls []stall } }
	require.NoError(t, json.Unmarshal(text.Bytes(), &document))
	return document.Traces[0].Stalls
}

// TestStages: a wait is reported if it has lasted long, and neither if it is short nor once it has ended.
func TestStages(t *testing.T) {
	atB, committed := appendTo("b", 0, 1, 0, true), appendTo("b", 1, 0, 1, true)
	atC := appendTo("c", 0, 1, 1, true)
	snapshot := call("c", "InstallSnapshot", `"term":1,"lastIncludedIndex":1,"lastIncludedTerm":1`, `"term":1`)
	states := state("a", "candidate", 0, 0) + state("b", "follower", 0, 0) + state("a", "leader", 0, 0) +
		state("a", "leader", 1, 0) + state("b", "follower", 1, 0) + atB + state("a", "leader", 1, 1)
	for _, c := range []struct {
		start, round, relief string
		want                 stall
	}{
		{atB, committed + appendTo("c", 0, 0, 1, true), atC, stall{"c", "send", 5, 83, "is sent no entry after 0"}},
		{atB, committed + appendTo("c", 1, 0, 1, false), atC, stall{"c", "accept", 5, 83, "accepts no request of its leader; the last leader is a, and the wait has lasted 40 RPCs"}},
		{atB, committed + snapshot, atC, stall{"c", "accept", 5, 83, "the snapshot at 1"}},
		{atB, appendTo("b", 1, 0, 0, true), committed, stall{"a", "commit", 3, 43, "entry 1 of its own term"}},
		{states, committed, state("b", "follower", 1, 1), stall{"b", "commit", 10, 49, "leaderCommit"}},
		{atB + applies("a"), committed, applies("b"), stall{"b", "apply", 5, 44, "only up to 0"}},
		{atB + atC, committed, atC, stall{"c", "silent", 4, 44, "A cut link would look the same"}},
	} {
		t.Run(c.want.Message, func(t *testing.T) {
			stuck := elected + c.start + strings.Repeat(c.round, 40)
			got := stallsOf(t, stuck)
			require.Len(t, got, 1)
			assert.Equal(t, got, stallsOf(t, stuck+`{"from":"a","t`), "the last line is torn")
			assert.Contains(t, got[0].Message, c.want.Message)
			got[0].Message = c.want.Message
			assert.Equal(t, c.want, got[0])

			assert.Empty(t, stallsOf(t, elected+c.start+strings.Repeat(c.round, 9)), "the wait is short")
			assert.Empty(t, stallsOf(t, stuck+c.relief), "the wait has ended")
			assert.Empty(t, stallsOf(t, stuck+c.relief[:20]+"\n"+c.round), "a damaged line may have ended it")
			assert.Empty(t, stallsOf(t, strings.Replace(stuck, `,"wholeRun":true`, "", 1)), "calls may be missing")
		})
	}
}

func TestNobodyWins(t *testing.T) {
	trace := elected
	for term := 2; term <= 10; term++ {
		assert.Empty(t, stallsOf(t, trace))
		trace += vote(term, false)
	}
	got := stallsOf(t, trace)
	require.Len(t, got, 1)
	assert.Equal(t, stall{"a", "leader", 2, 11, got[0].Message}, got[0])
}

func TestAReplyWithoutAResultMayAccept(t *testing.T) {
	reply := func(name, more string) string {
		return fmt.Sprintf(`{"from":"b","to":"a","call":%q,"request":{"term":1,%s}}`+"\n", name, more)
	}
	trace := elected + appendTo("c", 0, 1, 0, true) + strings.Repeat(reply("AppendEntriesResponse", `"success":false`), 10)
	got := stallsOf(t, trace)
	require.Len(t, got, 1)
	assert.Contains(t, got[0].Message, "A cut link that loses the replies")
	assert.Empty(t, stallsOf(t, trace+reply("AppendEntriesSucceeded", `"matchIndex":0`)))
}

func TestSlowBacktracking(t *testing.T) {
	trace := elected
	for prev := 50; prev > 30; prev-- {
		trace += appendTo("b", prev, 0, 0, false)
	}
	got := stallsOf(t, trace)
	require.Len(t, got, 1)
	assert.Contains(t, got[0].Message, "steps back through the log")
}

// TestEntryOfAnEarlierTerm: a leader must not commit it by counting copies, however long a majority holds it.
func TestEntryOfAnEarlierTerm(t *testing.T) {
	wins := call("b", "RequestVote", `"term":2,"lastLogIndex":1,"lastLogTerm":1`, `"term":2,"voteGranted":true`)
	heartbeat := strings.ReplaceAll(appendTo("b", 1, 0, 0, true), `"term":1`, `"term":2`)
	assert.Empty(t, stallsOf(t, elected+appendTo("b", 0, 1, 0, true)+wins+strings.Repeat(heartbeat, 40)))
}
