package main

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// replayed returns the rows of an input, without their padding.
func replayed(t *testing.T, path string) string {
	rows, _, _ := tracecheck(t, "replay", path)
	return regexp.MustCompile(` +`).ReplaceAllString(rows, " ")
}

func fileOfLines(t *testing.T, lines ...string) string {
	path := filepath.Join(t.TempDir(), "trace.ndjson")
	require.NoError(t, os.WriteFile(path, []byte(strings.Join(lines, "\n")+"\n"), 0o644))
	return path
}

func TestReplayOfRealSystems(t *testing.T) {
	for sample, c := range map[string]struct {
		once  []string
		never string
	}{
		"kraft-metadata/4.4-lost-topic": {[]string{
			"0 BecomeLeader(3) epoch 1, elected by {2 3} of {1 2 3}\n2 RepeatVoters(3) voters {1 2 3}\n",
			"21 AppendData(3) create topic orders\n22 AppendData(3) create partition orders-0: leader 10, replicas [10], ISR [10]\n",
			"26 AppendData(3) change configuration retention.ms of topic ledger (only on {3 10})\n",
			"29 AppendData(3) 5 no-ops (only on {3 10})\n24 BecomeLeader(1) epoch 2",
		}, `Read|\.log`},
		"kraft-metadata/3.9-snapshots": {[]string{"507 AppendData(2) 84 no-ops\n", "598 AppendData(2) change broker 10: fenced\n"}, `in a snapshot`},
		"kraft/3.9-majority-lost": {[]string{
			"\n20 LearnEpoch(2) epoch 0 → 1\n", "\n23 GrantVote(2) votedFor none → 1\n", "\n26 BecomeLeader(1) role candidate → leader, leader none → 1\n",
		}, `BecomeLeader.*leader \d →`},
		"etcd-server/kills-and-restarts": {[]string{
			"40 Observe(n2) n2 leads term 2\n242 Observe(n2) a new process begins", "243 Restart(n2) log 98@2, commitIndex 97\n",
		}, `Heartbeat|4fbba37666144fe2`},
		"history/etcd-3.4-serializable": {[]string{"RespondRequestVote(n1 → n3, term 2) at=3@1 success=true, votedFor none → n3, log 3@1\n"}, `Heartbeat`},
	} {
		paths, _ := filepath.Glob("../../samples/" + sample + "/trace*")
		rows := replayed(t, paths[0])
		for _, want := range c.once {
			assert.Equal(t, 1, strings.Count(rows, want), "%s in\n%s", want, rows)
		}
		assert.NotRegexp(t, c.never, rows)
	}
}

func TestReplayNamesAChangeByItsDirection(t *testing.T) {
	state := func(role string, term int, vote string, commit, length int) string {
		entries := strings.TrimSuffix(strings.Repeat(`{"term":1},`, length), ",")
		return fmt.Sprintf(`{"server":"a","role":%q,"term":%d,"votedFor":%s,"commitIndex":%d,"log":[%s]}`, role, term, vote, commit, entries)
	}
	const own, none = `"a"`, "null"
	start := loneLeader(0) + state("leader", 1, own, 1, 3)
	reset := state("follower", 1, none, 0, 3)
	for want, lines := range map[string][]string{
		`5 ClientRequest\(a\) log 3@1 → 4@1`:                    {state("leader", 1, own, 1, 4)},
		`5 NoActionFits\(a\) log 3@1 → 2@1`:                     {state("leader", 1, own, 1, 2)},
		`5 NoActionFits\(a\) commitIndex 1 → 0`:                 {state("leader", 1, own, 0, 3)},
		`5 AdvanceCommitIndex\(a\) role leader → follower`:      {state("follower", 1, own, 2, 3)},
		`6 NoActionFits\(a\) votedFor a → none`:                 {state("follower", 1, own, 1, 3), state("follower", 1, none, 1, 3)},
		`5 UpdateTerm\(a\) .*votedFor a → none`:                 {state("follower", 2, none, 1, 3)},
		`6 NoActionFits\(a\) term 2 → 1`:                        {state("follower", 2, none, 1, 3), state("follower", 1, none, 1, 3)},
		`5 Restart\(a\) .* → 0 \(inferred from commitIndex 0\)`: {reset},
		`6 Restart\(a\) .* → 0 ✗`:                               {`{"restart":"a"}`, reset},
	} {
		assert.Regexp(t, want, replayed(t, fileOfLines(t, start, strings.Join(lines, "\n"))))
	}
	guessed, _, _ := tracecheck(t, "check", fileOfLines(t, start, reset))
	assert.Contains(t, guessed, "inferred")
	stated, _, _ := tracecheck(t, "check", fileOfLines(t, start, `{"restart":"a"}`, reset))
	assert.NotContains(t, stated, "inferred")
}

func TestReplayKeepsTheActionOfAnEvent(t *testing.T) {
	const request = `"msource":"a","mdest":"b","mterm":2,"mlastLogIndex":0,"mlastLogTerm":0`
	rows := replayed(t, fileOfLines(t,
		`{"tracecheck":1,"voters":["a","b","c"],"wholeRun":true}`,
		`{"node":"a","event":"Timeout","currentTerm":2}`,
		`{"node":"a","event":"RequestVote","currentTerm":2,`+request+`}`,
		`{"node":"b","event":"UpdateTerm","currentTerm":2,"msource":"a","mterm":2}`,
		`{"node":"b","event":"HandleRequestVoteRequest","currentTerm":2,`+request+`,"mvoteGranted":true}`,
	))
	assert.Regexp(t, `^2 Timeout.*\n3 RequestVote.*\n4 UpdateTerm.*\n5 HandleRequestVoteRequest\(b ← a, term 2\) .*success=true, votedFor .*a\n$`, rows)
	assert.NotRegexp(t, `Timeout.*votedFor`, rows, "no line says whether a candidate votes for itself")
}

// TestReplayRepeatsNoRow: a live log is read again when a further pod begins to write.
func TestReplayRepeatsNoRow(t *testing.T) {
	t.Parallel()
	stdin, input := io.Pipe()
	output, stdout := io.Pipe()
	go func() {
		run(newInterrupt(), []string{"replay", "-"}, stdin, stdout, io.Discard)
		stdout.Close()
	}()
	rows := bufio.NewScanner(output)
	nextStep := func() string {
		for rows.Scan() {
			if !strings.HasPrefix(rows.Text(), "== ") {
				return rows.Text()
			}
		}
		return ""
	}
	const line = `[pod/etcd-%d/etcd] {"level":"info","ts":"2026-12-01T05:38:4%[1]d.000000Z","logger":"raft","msg":"raft.node: a%[1]d elected leader a1 at term 2"}` + "\n"
	fmt.Fprint(input, fmt.Sprintf(line, 1), fmt.Sprintf(line, 2))
	assert.Contains(t, nextStep(), "Observe(a1)")
	assert.Contains(t, nextStep(), "Observe(a2)")
	fmt.Fprintf(input, line, 3)
	assert.Contains(t, nextStep(), "Observe(a3)")
	input.Close()
	assert.Empty(t, nextStep())
}

func TestReplayPrintsNoSecret(t *testing.T) {
	const acl = `"id":"AAAAAAAAAAAAAAAAAAAAAQ"`
	records := []struct{ kind, data, want string }{
		{"CONFIG", `"resourceType":4,"resourceName":"1","name":"ssl.key.password","value":"SECRET"`, "change configuration ssl.key.password of broker 1"},
		{"USER_SCRAM_CREDENTIAL", `"name":"ann","mechanism":1,"salt":"SECRET","storedKey":"SECRET","serverKey":"SECRET"`, "set the SCRAM credential of ann"},
		{"DELEGATION_TOKEN", `"owner":"User:ann","tokenId":"SECRET"`, "issue or renew a delegation token of User:ann"},
		{"ACCESS_CONTROL_ENTRY", acl + `,"resourceType":6,"resourceName":"SECRET","principal":"User:bob"`, "add an ACL on a delegation token"},
		{"REMOVE_ACCESS_CONTROL_ENTRY", acl, "remove an ACL on a delegation token"},
		{"ACCESS_CONTROL_ENTRY", acl + `,"resourceType":2,"resourceName":"orders","principal":"User:bob"`, "add an ACL for User:bob on topic orders"},
		{"REMOVE_ACCESS_CONTROL_ENTRY", acl, "remove an ACL of User:bob on topic orders"},
		{"REMOVE_DELEGATION_TOKEN", `"tokenId":"SECRET"`, "remove a delegation token of User:ann"},
		{"REMOVE_DELEGATION_TOKEN", `"tokenId":"SECRET"`, "remove a delegation token"},
	}
	const batch = "baseOffset: %d lastOffset: %[1]d count: 1 partitionLeaderEpoch: 1 isControl: %t crc: 1 isvalid: true"
	lines := []string{
		"Dumping __cluster_metadata-0/00000000000000000000.log", "Log starting offset: 0",
		fmt.Sprintf(batch, 0, true), "| offset: 0 controlType: LEADER_CHANGE(2)",
	}
	for i, r := range records {
		lines = append(lines, fmt.Sprintf(batch, i+1, false), fmt.Sprintf(`| offset: %d payload: {"type":"%s_RECORD","version":0,"data":{%s}}`, i+1, r.kind, r.data))
	}
	rows := replayed(t, fileOfLines(t, lines...))
	for i, r := range records {
		assert.Contains(t, rows, fmt.Sprintf("offset %d: %s", i+1, r.want))
	}
	assert.NotContains(t, rows, "SECRET")
}

func TestReplayShowsNoValueOfAFormerTerm(t *testing.T) {
	const request = `"event":"HandleRequestVoteRequest","epoch":2,"from":1,"candidateEpoch":2,"voteGranted":true}`
	rows := replayed(t, fileOfLines(t,
		`{"tracecheck":1,"voters":["1","2","3"],"wholeRun":true}`,
		`{"nodeId":1,"event":"Timeout","epoch":1}`,
		`{"nodeId":2,"event":"HandleRequestVoteRequest","epoch":1,"from":1,"candidateEpoch":1,"voteGranted":true}`,
		`{"nodeId":3,"event":"HandleRequestVoteRequest","epoch":1,"from":1,"candidateEpoch":1,"voteGranted":true}`,
		`{"nodeId":1,"event":"Timeout","epoch":2}`,
		`{"nodeId":2,"event":"UpdateTerm","epoch":2}`,
		`{"nodeId":2,`+request,
		`{"nodeId":3,`+request,
	))
	assert.NotRegexp(t, `\n7 .*term 1 → 2`, rows)
	assert.Regexp(t, `\n8 .*term 1 → 2`, rows)

	rows = replayed(t, fileOfLines(t,
		`{"tracecheck":1,"voters":["1","2","3"],"wholeRun":true}`,
		`{"nodeId":1,"event":"Timeout","epoch":1,"votedFor":1}`,
		`{"nodeId":1,"event":"RequestVote","epoch":1,"to":2,"candidateEpoch":1}`,
		`{"nodeId":2,"event":"Timeout","epoch":1}`,
		`{"nodeId":2,"event":"Timeout","epoch":2}`,
		`{"nodeId":1,"event":"HandleRequestVoteResponse","epoch":2,"from":2,"responseEpoch":2,"voteGranted":false}`,
		`{"nodeId":1,"event":"HandleRequestVoteRequest","epoch":2,"from":2,"candidateEpoch":2,"voteGranted":true}`,
	))
	assert.Regexp(t, `\n7 .*votedFor 2`, rows, "line 6 may have ended the term of its own vote")
}

func TestATruncationShowsTheIndexOfItsLine(t *testing.T) {
	rows := replayed(t, fileOfLines(t,
		`{"action":"Timeout","server":"a","currentTerm":1}`,
		`{"action":"BecomeLeader","server":"a","currentTerm":1}`,
		`{"action":"ClientRequest","server":"a","currentTerm":1,"index":1}`,
		`{"action":"ClientRequest","server":"a","currentTerm":1,"index":2}`,
		`{"action":"BecomeFollower","server":"a","currentTerm":2}`,
		`{"action":"Truncate","server":"a","fromIndex":2}`,
	))
	assert.Contains(t, rows, "6 Truncate(a) at entry 2\n")
}
