package plaintest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/internal/dev/simulate"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// This file writes simulated runs as events, in the names of the manual and in those of raft.tla.

// wording renames the keys of the native format.
type wording struct {
	action, server string
	message, state map[string]string // nil for an object that stays nested
}

var wordings = []wording{
	{
		"action", "server",
		map[string]string{"term": "messageTerm", "lastLogIndex": "candidateLastIndex", "lastLogTerm": "candidateLastTerm"},
		map[string]string{"lastLogIndex": "ownLastIndex", "lastLogTerm": "ownLastTerm"},
	},
	{
		"event", "node",
		map[string]string{
			"term": "mterm", "from": "msource", "to": "mdest", "lastLogIndex": "mlastLogIndex", "lastLogTerm": "mlastLogTerm",
			"voteGranted": "mvoteGranted", "prevLogIndex": "mprevLogIndex", "prevLogTerm": "mprevLogTerm", "entries": "mentries",
			"leaderCommit": "mcommitIndex", "success": "msuccess", "matchIndex": "mmatchIndex",
		},
		map[string]string{"role": "state", "lastLogIndex": "ownLastIndex", "lastLogTerm": "ownLastTerm"},
	},
	{
		"action", "server",
		map[string]string{"term": "messageTerm", "lastLogIndex": "candidateLastIndex", "lastLogTerm": "candidateLastTerm"},
		nil,
	},
}

func (w wording) line(s *step, withState bool) object {
	o := nested(s, w.action, w.server, "after", "message", withState)
	for outer, names := range map[string]map[string]string{"after": w.state, "message": w.message} {
		if names == nil {
			continue
		}
		inner, _ := o[outer].(object)
		for key, value := range inner {
			o[cmp.Or(names[key], key)] = value
		}
		delete(o, outer)
	}
	return o
}

const wholeHeader = `{"tracecheck":1,"voters":["n1","n2","n3"],"wholeRun":true}` + "\n"

// expectInEachWording demands one outcome under the header and with options in its place. The first step is on line 2.
func expectInEachWording(t *testing.T, want string, steps []step) {
	for _, w := range wordings {
		for _, withState := range []bool{false, true} {
			text := write(steps, func(s *step) object { return w.line(s, withState) }, true)
			for first, o := range map[string]check.Options{wholeHeader: {}, "\n": wholeRun} {
				r := judge(t, first+text, o)
				got, detail := outcome(r)
				assert.Equal(t, want, got, "%s, state %t, options %t: %s%s", w.action, withState, o.WholeRun, detail, r.Summary.Doubt.Why)
			}
		}
	}
}

func TestLegalActions(t *testing.T) {
	for seed := range uint64(3) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { expectInEachWording(t, "conforms", draw(seed, 200, "")) })
	}
}

// TestLegalActionsWithLess: a whole run need not log its requests, nor all of their keys.
func TestLegalActionsWithLess(t *testing.T) {
	optional := []string{"candidateLastIndex", "matchIndex", "prevLogTerm", "entries", "leaderCommit"}
	for seed := range uint64(1 << len(optional)) {
		steps := slices.DeleteFunc(draw(seed, 200, ""), func(s step) bool {
			isRequest := s.Message.Type == spec.RequestVoteRequest || s.Message.Type == spec.AppendEntriesRequest
			return s.Kind == spec.Send && isRequest
		})
		text := write(steps, func(s *step) object {
			o := wordings[0].line(s, false)
			for i, key := range optional {
				if seed>>i&1 != 0 {
					delete(o, key)
				}
			}
			return o
		}, true)
		got, detail := outcome(judge(t, text, wholeRun))
		assert.Equal(t, "conforms", got, "seed %d: %s", seed, detail)
	}
}

// TestActionsWithOneFault: the events break a rule on the line on which the native format does.
func TestActionsWithOneFault(t *testing.T) {
	for _, bug := range []simulate.Bug{
		simulate.VotesTwice, simulate.AnyLogWins, simulate.OneVoteTooFew, simulate.KeepsTerm, simulate.MatchFromOwnLog, simulate.StoresNoTerm, simulate.LeavesGap,
	} {
		t.Run(string(bug), func(t *testing.T) {
			for seed := range uint64(100) {
				steps := draw(seed, 300, bug)
				if want, _ := outcome(judge(t, wholeHeader+write(steps, ours, true), check.Options{})); strings.HasPrefix(want, "violation") {
					expectInEachWording(t, want, steps)
					return
				}
			}
			t.Fatal("the bug never shows")
		})
	}
}

// TestRequestThatNobodySent ends a legal run with a vote request that arrives with a longer log than was sent.
func TestRequestThatNobodySent(t *testing.T) {
	steps := draw(1, 200, "")
	at := slices.IndexFunc(steps, func(s step) bool { return s.Kind == spec.Receive && s.Message.Type == spec.RequestVoteRequest })
	require.Positive(t, at)
	steps = steps[:at+1]
	expectInEachWording(t, "conforms", steps)
	steps[at].Message.LogIndex += 5
	expectInEachWording(t, "inconclusive", steps)
	assert.Contains(t, judge(t, write(steps, ours, true), wholeRun).Summary.Doubt.Why, "sends in that form")
}

// TestFirstMessageComesLate: the states before it cannot be told from a recording of states, and its message counts all the same.
func TestFirstMessageComesLate(t *testing.T) {
	const state = `{"node":%q,"event":%q,"currentTerm":%d,"state":%q,"votedFor":%q,"commitIndex":0,"log":[]%s}` + "\n"
	text := wholeHeader
	for i := range 300 {
		text += fmt.Sprintf(state, voters[i%3], "Observe", 1, "Follower", "", "")
	}
	text += fmt.Sprintf(state, "n1", "Timeout", 2, "Candidate", "n1", "")
	for index, want := range []string{"conforms", "violation at 303"} {
		request := fmt.Sprintf(`,"mdest":"n2","mterm":2,"mlastLogIndex":%d,"mlastLogTerm":%[1]d`, index)
		got, detail := outcome(judge(t, text+fmt.Sprintf(state, "n1", "RequestVote", 2, "Candidate", "n1", request), check.Options{}))
		assert.Equal(t, want, got, detail)
	}
}

// TestUnwrittenEntryIsOneFinding: a server that never had an entry has not removed it.
func TestUnwrittenEntryIsOneFinding(t *testing.T) {
	const request = `,"ownLastIndex":0,"from":"n1","messageTerm":1,"prevLogIndex":0,"prevLogTerm":0,"entries":[{"term":1}],"success":true`
	text := timesOut("n1", 1) + grants("n2", "n1", 1) + wins("n1", 1) + appends("n1", 1, 1) +
		actionLine("HandleAppendEntriesRequest", "n2", 1, request) + actionLine("Timeout", "n2", 2, `,"ownLastIndex":0`)
	findings := judge(t, text, wholeRun).Findings
	require.Len(t, findings, 1)
	assert.Equal(t, spec.AckMatchesLog, findings[0].Rule)
	assert.Contains(t, string(findings[0].Line), request)
}

// TestLateNativeValue: the first lines have made the input one of events, whose reader leaves out the voters of an entry, and checks "before".
func TestLateNativeValue(t *testing.T) {
	text := wholeHeader + write(draw(1, 200, ""), func(s *step) object { return wordings[2].line(s, true) }, true)
	for value, want := range map[string]string{
		`"note":"stateHash"`:         "conforms",
		`"entry":{"config":["n1"]}`:  "inconclusive",
		`"before":{"currentTerm":0}`: fmt.Sprint("violation at ", strings.Count(text, "\n")),
	} {
		got, detail := outcome(judge(t, strings.TrimSuffix(text, "}\n")+","+value+"}\n", check.Options{}))
		assert.Equal(t, want, got, detail)
	}
}

// TestNestedEventsInSeveralFiles: the file of n1 fits both readers, so that of n2 decides for both. A value that only the native format has prevents a pass.
func TestNestedEventsInSeveralFiles(t *testing.T) {
	const line = `{"time":"2027-01-05T10:00:0%dZ","action":%q,"server":%q,"after":{"currentTerm":1,"votedFor":%q}%s}` + "\n"
	run := func(vote, ofTimeout string) *report.Report {
		return checkRun(t, writeLogs(t, map[string]string{
			"n1": wholeHeader + fmt.Sprintf(line, 1, "Timeout", "n1", "n1", ofTimeout) + fmt.Sprintf(line, 3, "BecomeLeader", "n1", "n1", ""),
			"n2": wholeHeader + fmt.Sprintf(line, 2, "VoteAccepted", "n2", vote, `,"candidateId":"`+vote+`"`) + fmt.Sprintf(line, 4, "Restart", "n2", vote, ""),
		}), check.Options{})
	}
	got, detail := outcome(run("n1", ""))
	assert.Equal(t, "conforms", got, detail)
	assert.EqualValues(t, "inconclusive", run("n3", "").Summary.Verdict)

	r := run("n1", `,"entry":{"config":["n1"]}`)
	assert.EqualValues(t, "inconclusive", r.Summary.Verdict)
	assert.Contains(t, r.Findings[0].Message, `"entry.config" is checked only in the native format`)
}

// TestFilesWithoutTimes: only the causes of the lines can order the files of a legal run, whatever part of its messages they show.
func TestFilesWithoutTimes(t *testing.T) {
	for name, hidden := range map[string][]string{
		"whole messages": nil,
		"only answers":   {"messageTerm", "prevLogIndex", "prevLogTerm", "entries", "leaderCommit", "matchIndex", "candidateLastIndex", "candidateLastTerm"},
	} {
		for seed := range uint64(4) {
			logs := map[string]string{}
			for _, s := range draw(seed, 200, "") {
				o := wordings[0].line(&s, true)
				maps.DeleteFunc(o, func(key string, _ any) bool { return slices.Contains(hidden, key) })
				line, err := json.Marshal(o)
				require.NoError(t, err)
				logs[fmt.Sprint(o["server"])] += string(line) + "\n"
			}
			got, detail := outcome(checkRun(t, writeLogs(t, logs), wholeRun))
			assert.Equal(t, "conforms", got, "%s, seed %d: %s", name, seed, detail)
		}
	}
}
