package plaintest

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/dev/simulate"
	"github.com/tracecheck/tracecheck/report"
)

// TestOneFileOrSeveral: the same lines get the same verdict as one file, and as one for each server.
func TestOneFileOrSeveral(t *testing.T) {
	faulty := 0
	for seed, bug := range []simulate.Bug{"", "", simulate.VotesTwice, simulate.AnyLogWins, simulate.AppliesOtherCommand, simulate.StoresNoTerm} {
		steps := draw(uint64(seed), 400, bug)
		for _, style := range styles {
			if !slices.Contains([]string{"nested", "flat, least", "effects", "states"}, style.name) {
				continue
			}
			joined, apart := writeBothWays(t, steps, style.line)
			want, why := outcomeOf(t, joined)
			got, detail := outcomeOf(t, apart)
			assert.Equal(t, want, got, "seed %d, %s: as one file %s; as several %s", seed, style.name, why, detail)
			if want == "violation" {
				faulty++
			}
		}
	}
	require.NotZero(t, faulty)
}

// TestRefutedLineIsCitedInItsFile: the line that needs an excuse may itself refute it, before the merge has given it its place.
func TestRefutedLineIsCitedInItsFile(t *testing.T) {
	const header = `{"tracecheck":1,"voters":["n1","n2","n3"],"wholeRun":true}`
	directory := t.TempDir()
	for i, step := range [][4]string{{"Timeout", "n1", "Candidate", "n1"}, {"VoteAccepted", "n3", "Follower", "n1"}, {"HandleRequestVoteRequest", "n2", "Follower", "n3"}} {
		line := fmt.Sprintf(`{"time":"2026-01-01T00:00:0%dZ","action":%q,"server":%q,"role":%q,"currentTerm":1,"votedFor":%q,"commitIndex":0,"log":[]}`,
			i, step[0], step[1], step[2], step[3])
		require.NoError(t, os.WriteFile(filepath.Join(directory, step[1]+".log"), []byte(header+"\n"+line+"\n"), 0o600))
	}
	findings := checkRun(t, directory, check.Options{}).Findings
	require.Len(t, findings, 1)
	assert.Equal(t, "V04", findings[0].Rule.ID)
	assert.Equal(t, "n2.log", filepath.Base(findings[0].Pos.Source))
}

// TestNoProfileForLineOfSeveralFaults: the second faulty step of a line must not stand for a later finding.
func TestNoProfileForLineOfSeveralFaults(t *testing.T) {
	src, err := ingest.Open("../../../../samples/json/programs/raft-simulator/bad-double-vote/events.ndjson.gz", 0)
	require.NoError(t, err)
	defer src.Close()
	key := check.NewKeyed(nil, "key", check.Options{})
	for rec := new(ingest.Record); src.Next(rec); {
		require.NoError(t, key.Take(rec))
	}
	require.NoError(t, key.Finish())
	require.NotEmpty(t, key.Report.Findings)
	for _, note := range key.Report.Summary.Notes {
		assert.NotEqual(t, "profile", note.Topic, note.Text)
	}
}

func outcomeOf(t *testing.T, directory string) (verdict, detail string) {
	r := checkRun(t, directory, check.Options{})
	_, detail = outcome(r)
	return string(r.Summary.Verdict), detail
}

// writeBothWays returns a directory with one file of dated lines, and another with a file for each server.
func writeBothWays(t *testing.T, steps []step, line func(*step) object) (joined, apart string) {
	joined, apart = t.TempDir(), t.TempDir()
	files := map[string][]byte{}
	began := time.Date(2027, 1, 5, 10, 0, 0, 0, time.UTC)
	for i := range steps {
		o := line(&steps[i])
		if o == nil {
			continue
		}
		o["time"] = began.Add(time.Duration(i) * time.Millisecond).Format("2006-01-02T15:04:05.000Z")
		text, err := json.Marshal(o)
		require.NoError(t, err)
		for _, path := range []string{filepath.Join(joined, "all.log"), filepath.Join(apart, name(steps[i].Server).(string)+".log")} {
			files[path] = append(append(files[path], text...), '\n')
		}
	}
	for path, text := range files {
		require.NoError(t, os.WriteFile(path, text, 0o600))
	}
	return joined, apart
}

// TestVoterWithAnEarlyClock: its vote counts although it seems to precede the election, and a refusal does not.
func TestVoterWithAnEarlyClock(t *testing.T) {
	const line = `{"time":"2027-01-05T10:00:0%dZ","server":%q,"action":%q,"currentTerm":%d%s}` + "\n"
	for _, timeouts := range [][]int{{2}, {0, 1, 1}} { // the new term, or the old one with a repeated pre-vote
		for _, grants := range []bool{true, false} {
			request := `,"from":"n1","messageTerm":2`
			files := map[string]string{
				"n2": fmt.Sprintf(line, 2, "n2", "UpdateTerm", 2, request) +
					fmt.Sprintf(line, 2, "n2", "HandleRequestVoteRequest", 2, fmt.Sprintf(`%s,"voteGranted":%t`, request, grants)),
				"n3": fmt.Sprintf(line, 0, "n3", "Restart", 0, ""),
			}
			for i, term := range timeouts {
				second := i
				if i == len(timeouts)-1 {
					second = 3
				}
				files["n1"] += fmt.Sprintf(line, second, "n1", "Timeout", term, "")
			}
			files["n1"] += fmt.Sprintf(line, 4, "n1", "BecomeLeader", 2, "")
			got, detail := outcome(checkRun(t, writeLogs(t, files), wholeRun))
			assert.Equal(t, grants, got == "conforms", "%v: %s %s", timeouts, got, detail)
		}
	}
}

// TestCandidateLosesItsTerm: only the voter's file shows the election.
func TestCandidateLosesItsTerm(t *testing.T) {
	const line = `{"time":"2027-01-05T10:00:0%dZ","server":%q,"action":%q,"currentTerm":%d%s}` + "\n"
	const grant = `,"from":"n1","messageTerm":%d,"voteGranted":true`
	for _, c := range []struct {
		role, want string
		terms      []int // of the restart, and of the Timeouts after it
	}{
		{"Follower", "conforms", []int{1, 1}},
		{"Follower", "violation", []int{0, 1}},
		{"PreCandidate", "inconclusive", []int{0, 1}},
		{"PreCandidate", "conforms", []int{0, 0, 1}},
	} {
		role := fmt.Sprintf(`,"role":%q`, c.role)
		own := fmt.Sprintf(line, 0, "n1", "Timeout", 0, role) + fmt.Sprintf(line, 2, "n1", "Restart", c.terms[0], "")
		for _, term := range c.terms[1:] {
			own += fmt.Sprintf(line, 3, "n1", "Timeout", term, role)
		}
		got, detail := outcomeOf(t, writeLogs(t, map[string]string{
			"n1": own + fmt.Sprintf(line, 5, "n1", "BecomeLeader", 2, ""),
			"n2": fmt.Sprintf(line, 1, "n2", "HandleRequestVoteRequest", 1, fmt.Sprintf(grant, 1)) +
				fmt.Sprintf(line, 4, "n2", "HandleRequestVoteRequest", 2, fmt.Sprintf(grant, 2)),
		}))
		assert.Equal(t, c.want, got, "%+v: %s", c, detail)
	}
}

// writeLogs returns a directory with a file for each server.
func writeLogs(t *testing.T, logs map[string]string) string {
	directory := t.TempDir()
	for server, text := range logs {
		require.NoError(t, os.WriteFile(filepath.Join(directory, server+".log"), []byte(text), 0o600))
	}
	return directory
}

// TestLateRequestOfAnUnseenLeader: only the votes of its own term speak against its majority.
func TestLateRequestOfAnUnseenLeader(t *testing.T) {
	const log = `{"action":"Timeout","server":"n2","currentTerm":1}
%s{"action":"Timeout","server":"n2","currentTerm":2}
{"action":"HandleRequestVoteRequest","server":"n3","currentTerm":2,"from":"n2","messageTerm":2,"voteGranted":true}
{"action":"BecomeLeader","server":"n2","currentTerm":2}
{"action":"HandleAppendEntriesRequest","server":"n3","currentTerm":2,"from":"n1","messageTerm":1,"success":false}
`
	const vote = `{"action":"HandleRequestVoteRequest","server":"n3","currentTerm":1,"from":"n2","messageTerm":1,"voteGranted":true}` + "\n"
	for line, want := range map[string]string{"": "conforms", vote: "inconclusive"} {
		got, detail := outcomeOf(t, writeLogs(t, map[string]string{"all": fmt.Sprintf(log, line)}))
		assert.Equal(t, want, got, detail)
	}
}

func TestDoubtNamesItsFile(t *testing.T) {
	const line = `{"time":"2027-01-05T10:00:0%dZ","server":%q,"action":%q,"currentTerm":2%s}` + "\n"
	r := checkRun(t, writeLogs(t, map[string]string{
		"n1": fmt.Sprintf(line, 0, "n1", "Timeout", "") + fmt.Sprintf(line, 3, "n1", "BecomeLeader", ""),
		"n2": fmt.Sprintf(line, 1, "n2", "Timeout", "") + fmt.Sprintf(line, 2, "n2", "HandleRequestVoteRequest", `,"from":"n1","voteGranted":true`),
	}), check.Options{})
	var text strings.Builder
	require.NoError(t, report.Summary(&text, r, report.TextOptions{}))
	assert.Contains(t, text.String(), "n2.log:2: n2 votes for n1")
}

// TestExcerptUnderALeader: late votes speak against its majority only if the log has its election.
func TestExcerptUnderALeader(t *testing.T) {
	const (
		election = `{"action":"Timeout","server":"n1","currentTerm":1}
{"action":"BecomeLeader","server":"n1","currentTerm":1}
`
		request = `{"action":"HandleAppendEntries","server":"n2","currentTerm":1,"from":"n1","messageTerm":1,"success":true}
`
		receipts = `{"action":"HandleRequestVoteResponse","server":"n1","currentTerm":1,"from":"n2","messageTerm":1,"voteGranted":true}
{"action":"HandleRequestVoteResponse","server":"n1","currentTerm":1,"from":"n3","messageTerm":1,"voteGranted":true}
`
		next = `{"action":"Timeout","server":"n2","currentTerm":2}
{"action":"HandleRequestVoteRequest","server":"n3","currentTerm":2,"from":"n2","messageTerm":2,"voteGranted":true}
{"action":"BecomeLeader","server":"n2","currentTerm":2}
`
	)
	for start, want := range map[string]string{"": "conforms", election: "inconclusive"} {
		got, detail := outcomeOf(t, writeLogs(t, map[string]string{"all": start + request + receipts + next}))
		assert.Equal(t, want, got, detail)
	}
}

// TestFirstVoteArrivesByAnEarlyClock: the refusal of another voter does not speak against it.
func TestFirstVoteArrivesByAnEarlyClock(t *testing.T) {
	const line = `{"time":"2027-01-05T10:00:0%dZ","server":%q,"action":%q,"currentTerm":1%s}` + "\n"
	const message = `,"from":%q,"messageTerm":1,"voteGranted":%t`
	for voter, want := range map[string]string{"n2": "conforms", "n3": "inconclusive"} {
		got, detail := outcome(checkRun(t, writeLogs(t, map[string]string{
			"n1": fmt.Sprintf(line, 0, "n1", "Timeout", "") + fmt.Sprintf(line, 2, "n1", "HandleRequestVoteResponse", fmt.Sprintf(message, voter, true)) +
				fmt.Sprintf(line, 4, "n1", "BecomeLeader", ""),
			"n2": fmt.Sprintf(line, 3, "n2", "HandleRequestVoteRequest", fmt.Sprintf(message, "n1", true)),
			"n3": fmt.Sprintf(line, 1, "n3", "HandleRequestVoteRequest", fmt.Sprintf(message, "n1", false)),
		}), wholeRun))
		assert.Equal(t, want, got, detail)
	}
}

// TestFirstVoteIsNeverSent: no clock explains a vote that its voter's file lacks.
func TestFirstVoteIsNeverSent(t *testing.T) {
	const line = `{"time":"2027-01-05T10:00:0%dZ","server":%q,"action":%q,"currentTerm":1%s}` + "\n"
	r := checkRun(t, writeLogs(t, map[string]string{
		"n1": fmt.Sprintf(line, 1, "n1", "Timeout", "") +
			fmt.Sprintf(line, 3, "n1", "HandleRequestVoteResponse", `,"from":"n2","messageTerm":1,"voteGranted":true`) +
			fmt.Sprintf(line, 4, "n1", "BecomeLeader", ""),
		"n2": fmt.Sprintf(line, 0, "n2", "Restart", ""),
		"n3": fmt.Sprintf(line, 2, "n3", "HandleRequestVoteRequest", `,"from":"n1","messageTerm":1,"voteGranted":false`),
	}), wholeRun)
	assert.Equal(t, "inconclusive", string(r.Summary.Verdict))
	assert.Contains(t, r.Summary.Doubt.Why, "no line of n2 sends")
}

// TestReceiptAfterAnImpliedElection: a vote that arrives by an early clock says nothing about the voter's earlier lines.
func TestReceiptAfterAnImpliedElection(t *testing.T) {
	const line = `{"time":"2027-01-05T10:00:0%dZ","server":%q,"action":%q,"currentTerm":%d%s}` + "\n"
	const grant = `,"from":%q,"messageTerm":1,"voteGranted":true`
	for term, want := range []string{"violation", "conforms"} { // after the second restart
		got, detail := outcomeOf(t, writeLogs(t, map[string]string{
			"n1": fmt.Sprintf(line, 0, "n1", "Timeout", 0, "") + fmt.Sprintf(line, 1, "n1", "HandleRequestVoteResponse", 1, fmt.Sprintf(grant, "n2")) +
				fmt.Sprintf(line, 4, "n1", "BecomeLeader", 1, ""),
			"n2": fmt.Sprintf(line, 2, "n2", "Restart", 0, "") + fmt.Sprintf(line, 3, "n2", "HandleRequestVoteRequest", 1, fmt.Sprintf(grant, "n1")) +
				fmt.Sprintf(line, 5, "n2", "Restart", term, ""),
		}))
		assert.Equal(t, want, got, detail)
	}
}

// TestRequestOfAVoterByAnEarlyClock: no order of the files lets a voter ask in the term of its vote.
func TestRequestOfAVoterByAnEarlyClock(t *testing.T) {
	const line = `{"time":"2027-01-05T10:00:0%dZ","server":%q,"action":%q,"currentTerm":%d%s}` + "\n"
	const request = `,"from":%q,"messageTerm":%d,"voteGranted":%t`
	for _, term := range []int{1, 2} {
		got, detail := outcome(checkRun(t, writeLogs(t, map[string]string{
			"n1": fmt.Sprintf(line, 0, "n1", "Timeout", 0, "") + fmt.Sprintf(line, 3, "n1", "BecomeLeader", 1, ""),
			"n2": fmt.Sprintf(line, 1, "n2", "BecomeFollower", 1, "") +
				fmt.Sprintf(line, 2, "n2", "HandleRequestVoteRequest", 1, fmt.Sprintf(request, "n1", 1, true)) + fmt.Sprintf(line, 5, "n2", "Timeout", 1, ""),
			"n3": fmt.Sprintf(line, 4, "n3", "HandleRequestVoteRequest", term, fmt.Sprintf(request, "n2", term, false)),
		}), wholeRun))
		assert.Equal(t, term == 1, strings.HasPrefix(got, "violation"), "%s %s", got, detail)
	}
}
