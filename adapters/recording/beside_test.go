package recording_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/report"
)

// preludes are the beginnings that a case of TestBeside may ask for. Each follows the one before it.
var preludes = []struct{ name, steps string }{
	{"asked", `a Timeout role=candidate term=1 votedFor=a
a RequestVote to=b messageTerm=1 candidateLastIndex=0 candidateLastTerm=0`},
	{"elected", `b HandleRequestVoteRequest term=1 votedFor=a from=a messageTerm=1 candidateLastIndex=0 candidateLastTerm=0 voteGranted=true
a HandleRequestVoteResponse from=b messageTerm=1 voteGranted=true
a BecomeLeader role=leader`},
	{"committed", `a ClientRequest log=1 index=1 command=1@1
a AppendEntries to=b messageTerm=1 prevLogIndex=0 prevLogTerm=0 entries=1 leaderCommit=0
b HandleAppendEntriesRequest log=1 from=a messageTerm=1 prevLogIndex=0 prevLogTerm=0 entries=1 leaderCommit=0 success=true matchIndex=1
a HandleAppendEntriesResponse from=b messageTerm=1 success=true matchIndex=1
a AdvanceCommitIndex commitIndex=1`},
}

// TestBeside runs the synthetic whole runs of a, b and c in testdata/beside. An input line is a server, its action, and values. Those of
// the state stay until another line changes them. A log or a request lists the terms of its entries, whose commands are like "2@1" unless
// one follows a colon. The disk has all of the state, unless the line has stored=TERM/VOTE/INDEX. These arguments may follow "check":
//
//	asked, elected, committed  the run begins with those preludes, which take 2, 5 and 10 lines after the header
//	ends                       the states have "term" and the end of the log, and no disk
//	after                      they stand under "after"
//	voters                     they have "config" in place of a disk
//	notes                      what was not checked or not read is printed too
//
// The header, the flags and a live input must get one answer.
func TestBeside(t *testing.T) {
	datadriven.Walk(t, "testdata/beside", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			const header = `{"tracecheck":1,"voters":["a","b","c"],"wholeRun":true}`
			lines := linesBeside(t, d)
			r := checkText(t, header+"\n"+strings.Join(lines, "\n")+"\n", "")
			answer := firstAnswer(r)

			paths, _ := writeFiles(t, "\n"+strings.Join(lines, "\n"))
			byFlags, err := check.All(t.Context(), check.Paths(paths), check.Options{WholeRun: true, Voters: []string{"a", "b", "c"}})
			require.NoError(t, err)
			assert.Equal(t, answer, firstAnswer(byFlags[0]), "%s, with flags", d.Pos)

			live := check.NewKeyed(nil, "key", check.Options{})
			for i, line := range slices.Insert(lines, 0, header) {
				require.NoError(t, live.Take(&ingest.Record{Data: []byte(line), Ref: ingest.MakeRef(0, uint64(i+2))}))
			}
			require.NoError(t, live.Finish())
			assert.Equal(t, r.Summary.Verdict, live.Report.Summary.Verdict, "%s, live", d.Pos)

			if d.HasArg("notes") {
				answer += notesBeside(r)
			}
			return answer
		})
	})
}

// firstAnswer returns the first finding, or else the verdict with its reason.
func firstAnswer(r *report.Report) string {
	verdict, findings, hasFindings := strings.Cut(describe(r), "\n")
	if !hasFindings {
		return verdict
	}
	first, _, _ := strings.Cut(findings, "\n")
	return fmt.Sprint(r.Summary.Verdict, " at ", first)
}

func notesBeside(r *report.Report) (text string) {
	for _, aspect := range r.Summary.Aspects {
		if aspect.Topic == "messages" {
			text += "\nnot checked: " + aspect.Text
		}
	}
	for _, note := range r.Summary.Notes {
		if note.Topic == "unread" {
			text += "\n" + note.Text
		}
	}
	return text
}

func linesBeside(t *testing.T, d *datadriven.TestData) (lines []string) {
	input := d.Input
	last := slices.IndexFunc(preludes, func(p struct{ name, steps string }) bool { return d.HasArg(p.name) })
	for _, p := range slices.Backward(preludes[:last+1]) {
		input = p.steps + "\n" + input
	}
	states := map[string]map[string]string{}
	for step := range strings.Lines(input) {
		words := strings.Fields(step)
		if states[words[0]] == nil {
			states[words[0]] = map[string]string{"role": "follower", "term": "0", "votedFor": "null", "commitIndex": "0", "log": "", "config": "a,b,c"}
		}
		state, own := states[words[0]], map[string]string{}
		for _, word := range words[2:] {
			key, value, _ := strings.Cut(word, "=")
			if _, isOfState := state[key]; isOfState || key == "lastApplied" {
				state[key] = value
			} else {
				own[key] = value
			}
		}
		text, err := json.Marshal(lineBeside(d, words[0], words[1], state, own))
		require.NoError(t, err)
		lines = append(lines, string(text))
	}
	return lines
}

func lineBeside(d *datadriven.TestData, server, action string, state, own map[string]string) map[string]any {
	line := map[string]any{"action": action, "server": server}
	for key, value := range own {
		line[key] = valueBeside(value)
	}
	if terms, hasEntries := own["entries"]; hasEntries {
		prev, _ := strconv.Atoi(own["prevLogIndex"])
		line["entries"] = entriesBeside(terms, prev)
	}
	delete(line, "stored")
	if !d.HasArg("after") {
		maps.Copy(line, stateBeside(d, state, own["stored"]))
	} else {
		line["after"] = stateBeside(d, state, own["stored"])
	}
	return line
}

func stateBeside(d *datadriven.TestData, values map[string]string, stored string) map[string]any {
	log := entriesBeside(values["log"], 0)
	endAt := func(index int) map[string]any {
		if index == 0 {
			return map[string]any{"lastLogIndex": 0, "lastLogTerm": 0}
		}
		return map[string]any{"lastLogIndex": index, "lastLogTerm": log[index-1]["term"]}
	}
	state := map[string]any{}
	for _, key := range []string{"role", "votedFor", "commitIndex", "lastApplied"} {
		if value, isSet := values[key]; isSet {
			state[key] = valueBeside(value)
		}
	}
	if d.HasArg("ends") {
		state["term"] = valueBeside(values["term"])
		maps.Copy(state, endAt(len(log)))
		return state
	}
	state["currentTerm"], state["log"] = valueBeside(values["term"]), log
	if d.HasArg("voters") {
		state["config"] = strings.Split(values["config"], ",")
		return state
	}
	onDisk := []string{values["term"], values["votedFor"], strconv.Itoa(len(log))}
	if stored != "" {
		onDisk = strings.Split(stored, "/")
	}
	index, _ := strconv.Atoi(onDisk[2])
	disk := endAt(index)
	disk["term"], disk["votedFor"] = valueBeside(onDisk[0]), valueBeside(onDisk[1])
	state["stored"] = disk
	return state
}

// entriesBeside returns the entries that follow an index. One like 1:a+b sets those voters.
func entriesBeside(terms string, prev int) []map[string]any {
	entries := []map[string]any{}
	for i, item := range strings.FieldsFunc(terms, func(c rune) bool { return c == ',' }) {
		term, command, hasCommand := strings.Cut(item, ":")
		e := map[string]any{"term": valueBeside(term), "command": command}
		switch {
		case !hasCommand:
			e["command"] = fmt.Sprintf("%d@%s", prev+i+1, term)
		case strings.Contains(command, "+"):
			e = map[string]any{"term": e["term"], "config": strings.Split(command, "+")}
		case command == "":
			delete(e, "command")
		}
		entries = append(entries, e)
	}
	return entries
}

func valueBeside(text string) any {
	if json.Valid([]byte(text)) {
		return json.RawMessage(text)
	}
	return text
}
