package plaintest

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
)

// This file plants a contradiction in each documented key of each documented step, and checks that the trace no longer conforms.

// before is a run in which a leads term 2. It has committed two of its three entries, and b has all three.
var before = []object{
	{"server": "c", "action": "Restart", "currentTerm": 0},
	{"server": "a", "action": "Timeout", "currentTerm": 2},
	{"server": "b", "action": "VoteAccepted", "currentTerm": 2, "candidateId": "a"},
	{"server": "a", "action": "BecomeLeader", "currentTerm": 2, "ownLastIndex": 0},
	{"server": "a", "action": "ClientRequest", "currentTerm": 2, "index": 1, "entryTerm": 2, "command": "x"},
	{"server": "a", "action": "ClientRequest", "currentTerm": 2, "index": 2, "entryTerm": 2, "command": "y"},
	{"server": "a", "action": "ClientRequest", "currentTerm": 2, "index": 3, "entryTerm": 2, "command": "z"},
	{"server": "b", "action": "Append", "currentTerm": 2, "index": 3, "entryTerm": 2, "command": "z"},
	{"server": "a", "action": "AdvanceCommitIndex", "currentTerm": 2, "commitIndex": 2},
	{"server": "b", "action": "AdvanceCommitIndex", "currentTerm": 2, "commitIndex": 2},
	{"server": "a", "action": "Apply", "currentTerm": 2, "index": 2, "command": "y"},
}

// ownValue is a variable of a server, as it is after that run and with a value that no missing line explains.
type ownValue struct {
	key          string
	right, wrong object
}

var ownValues = []ownValue{
	{"currentTerm", nil, object{"currentTerm": 1}},
	{"role", object{"role": "follower"}, object{"role": "leader"}},
	{"votedFor", object{"votedFor": "a"}, object{"votedFor": "c"}},
	{"ownLastIndex", object{"ownLastIndex": 3}, object{"ownLastIndex": 1}},
	{"ownLastTerm", object{"ownLastIndex": 3, "ownLastTerm": 2}, object{"ownLastTerm": 9}},
	{"logLength", object{"logLength": 3}, object{"logLength": 1}},
	{"log", object{"log": []object{{"term": 2}, {"term": 2}, {"term": 2}}}, object{"log": []object{{"term": 2}}}},
	{"commitIndex", object{"ownLastIndex": 3, "commitIndex": 2}, object{"commitIndex": 9}},
}

// statedSteps may each follow that run. wrong has values of the step itself, each of which is a contradiction. open lists the
// variables that have no such value on this line: they may be from before the step, or belong to its message.
var statedSteps = []struct {
	line, wrong object
	open        string
}{
	{line: object{"action": "Observe", "leaderId": "a"}, wrong: object{"leaderId": "c"}},
	{line: object{"action": "UpdateTerm"}},
	{line: object{"action": "Persist"}},
	{line: object{"action": "ChangeRole", "role": "follower"}},
	{line: object{"action": "ChangeConfiguration"}},
	{line: object{"action": "Stop"}},
	{line: object{"action": "Restart"}},
	{line: object{"action": "Recover"}},
	{line: object{"action": "BecomePreCandidate"}, open: "role"},
	{line: object{"action": "BecomeFollower", "leaderId": "a"}, wrong: object{"leaderId": "c"}, open: "role"},
	{line: object{"action": "Timeout", "currentTerm": 3}, open: "role votedFor"},
	{line: object{"action": "BecomeLeader", "currentTerm": 3}, open: "role votedFor"},
	{line: object{"action": "Resign", "server": "a"}, open: "role votedFor"},
	{line: object{"action": "VoteAccepted", "candidateId": "a"}, wrong: object{"candidateId": "c"}},
	{
		line: object{"action": "VoteAccepted", "currentTerm": 3, "candidateId": "c", "candidateLastIndex": 3, "candidateLastTerm": 2,
			"ownLastIndex": 3, "ownLastTerm": 2},
		wrong: object{"candidateLastIndex": 2, "candidateLastTerm": 1}, open: "role votedFor logLength",
	},
	{
		line:  object{"action": "ClientRequest", "server": "a", "index": 3, "entryTerm": 2, "command": "z"},
		wrong: object{"index": 2, "entryTerm": 3, "command": "w"}, open: "role",
	},
	{line: object{"action": "Append", "index": 3, "entryTerm": 2, "command": "z"}, wrong: object{"index": 1, "command": "w"}},
	{line: object{"action": "Truncate", "fromIndex": 4}, wrong: object{"fromIndex": 2}},
	{line: object{"action": "AdvanceCommitIndex", "commitIndex": 2, "entryTerm": 2}, wrong: object{"entryTerm": 1}},
	{line: object{"action": "Apply", "index": 2, "entryTerm": 2, "command": "y"}, wrong: object{"entryTerm": 1, "command": "w"}},
	{line: object{"action": "Snapshot", "index": 2, "entryTerm": 2}, wrong: object{"entryTerm": 1}, open: "logLength log"},
	{
		line:  object{"action": "Acknowledge", "server": "a", "index": 2, "entryTerm": 2, "commitIndex": 2},
		wrong: object{"index": 3, "entryTerm": 1}, open: "role",
	},
	{line: object{"action": "Read", "server": "a", "index": 2, "commitIndex": 2}, wrong: object{"index": 3}, open: "role"},
	{
		line: object{"action": "SendRequestVote", "currentTerm": 3, "to": "a", "messageTerm": 3, "candidateLastIndex": 3, "candidateLastTerm": 2,
			"ownLastIndex": 3, "ownLastTerm": 2},
		wrong: object{"messageTerm": 4, "candidateLastIndex": 9}, open: "role votedFor logLength",
	},
	{line: object{"action": "HandleRequestVote", "from": "c", "messageTerm": 2}},
	{line: object{"action": "HandleRequestVote", "from": "c", "messageTerm": 2, "voteGranted": false}, wrong: object{"voteGranted": true}},
	{line: object{"action": "SendRequestVoteResponse", "to": "a", "replyTerm": 2, "voteGranted": true}, wrong: object{"to": "c", "replyTerm": 1}},
	{line: object{"action": "HandleRequestVoteResponse", "server": "a", "from": "b", "replyTerm": 2, "voteGranted": true}, open: "role"},
	{
		line: object{"action": "SendAppendEntries", "server": "a", "to": "b", "messageTerm": 2, "prevLogIndex": 3, "prevLogTerm": 2, "entries": []object{},
			"leaderCommit": 2, "commitIndex": 2},
		wrong: object{"messageTerm": 3, "prevLogTerm": 1, "leaderCommit": 3}, open: "role",
	},
	{
		line: object{"action": "HandleAppendEntries", "from": "a", "messageTerm": 2, "prevLogIndex": 3, "prevLogTerm": 2, "entries": []object{},
			"leaderCommit": 2, "success": true},
		wrong: object{"from": "c", "messageTerm": 1, "prevLogTerm": 1},
	},
	{line: object{"action": "HandleHeartbeat", "from": "a", "messageTerm": 2}, wrong: object{"from": "c"}, open: "commitIndex"},
	{line: object{"action": "SendAppendEntriesResponse", "to": "a", "replyTerm": 2, "success": true, "matchIndex": 3}, wrong: object{"replyTerm": 1}},
	{
		line: object{"action": "HandleAppendEntriesResponse", "server": "a", "from": "b", "replyTerm": 2, "success": true, "matchIndex": 3},
		open: "role commitIndex",
	},
}

func TestEachStatedValueCounts(t *testing.T) {
	for format, read := range map[string]func(*testing.T, []object) *report.Report{"json": byNames, "rows": byRows} {
		for _, step := range statedSteps {
			line := merged(object{"server": "b", "currentTerm": 2}, step.line)
			plant := func(key string, right, wrong object) {
				t.Run(fmt.Sprint(format, "/", line["action"], "/", key), func(t *testing.T) {
					legal, faulty := merged(line, right), merged(line, right, wrong)
					r := read(t, append(slices.Clip(before), legal))
					_, detail := outcome(r)
					assert.Equal(t, replay.Conforms, r.Summary.Verdict, "%v: %s", legal, detail)
					assert.NotEqual(t, replay.Conforms, read(t, append(slices.Clip(before), faulty)).Summary.Verdict, "%v", faulty)
				})
			}
			for _, v := range ownValues {
				if !slices.Contains(strings.Fields(step.open), v.key) {
					plant(v.key, v.right, v.wrong)
				}
			}
			for key, value := range step.wrong {
				plant(key, nil, object{key: value})
			}
		}
	}
}

func merged(all ...object) object {
	sum := object{}
	for _, o := range all {
		maps.Copy(sum, o)
	}
	return sum
}

func asJSON(t *testing.T, o object) string {
	text, err := json.Marshal(o)
	require.NoError(t, err)
	return string(text) + "\n"
}

func byNames(t *testing.T, run []object) *report.Report {
	var text strings.Builder
	for _, line := range run {
		text.WriteString(asJSON(t, line))
	}
	return judge(t, text.String(), check.Options{})
}

// byRows gives each line a row of its own, with a hole for each value.
func byRows(t *testing.T, run []object) *report.Report {
	var text, rows strings.Builder
	for i, line := range run {
		own := object{"line": fmt.Sprint("line ", i)}
		row := merged(own)
		for key := range line {
			row[key] = "{" + key + "}"
		}
		delete(row, "action")
		fmt.Fprintf(&rows, "  - %s: %s", line["action"], asJSON(t, row))
		text.WriteString(asJSON(t, merged(line, own)))
	}
	const entry = `entry: {term: "{entryTerm}"}` + "\n"
	return judge(t, text.String(), withMapping(t, check.Options{}, entry+"steps:\n"+rows.String()))
}
