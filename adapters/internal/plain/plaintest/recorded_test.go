package plaintest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
)

// TestRealWholeStates reads runs of etcd-io/raft 3.6.0 in which each line has an action, its message and the whole state after it. The
// network lost, repeated and reordered messages. In the faulty runs it also forged an acknowledgement.
func TestRealWholeStates(t *testing.T) {
	for name, want := range map[string]string{
		"overtaken-request":     "conforms",
		"answered-snapshot":     "conforms",
		"stale-heartbeat":       "conforms",
		"changing-voters":       "conforms",
		"restart-from-snapshot": "conforms",
		"forged-answer":         "violation at 99",
		"forged-after-snapshot": "violation at 65",
	} {
		src, err := ingest.Open("../testdata/etcd-raft/states/"+name+".ndjson.gz", 0)
		require.NoError(t, err)
		var lines []string
		require.NoError(t, check.Each(src, func(line []byte) { lines = append(lines, string(line)+"\n") }))
		got, detail := outcome(checkRun(t, writeLogs(t, map[string]string{"all": strings.Join(lines, "")}), check.Options{}))
		assert.Equal(t, want, got, "%s: %s", name, detail)
	}
}

// TestLateConfig: the states have "config" only once the voters change, long after they have turned out to be events. A command of several
// keys has had another hash until then.
func TestLateConfig(t *testing.T) {
	const put, change = `{"term":1,"key":"x","value":1}`, `,{"term":1,"config":{"voters":["n1","n2"]}}`
	line := func(action, server, role string, commit int, log, rest string) string {
		return actionLine(action, server, 1, fmt.Sprintf(`,"role":%q,"votedFor":"n1","commitIndex":%d,"log":[%s]%s`, role, commit, log, rest))
	}
	const request, config = `,"from":"n1","messageTerm":1`, `,"config":{"voters":["n1","n2"]}`
	text := wholeHeader + line("Timeout", "n1", "Candidate", 0, "", "") + line("HandleRequestVoteRequest", "n2", "Follower", 0, "", request+`,"voteGranted":true`) +
		line("BecomeLeader", "n1", "Leader", 0, "", "") + line("ClientRequest", "n1", "Leader", 0, put, `,"index":1`) +
		strings.Repeat(line("HandleAppendEntriesRequest", "n2", "Follower", 0, put, request), 200) +
		line("AdvanceCommitIndex", "n1", "Leader", 1, put, "") + line("ClientRequest", "n1", "Leader", 1, put+change, config)
	copied, commits := line("HandleAppendEntriesRequest", "n2", "Follower", 1, put+change, config), line("AdvanceCommitIndex", "n1", "Leader", 2, put+change, config)
	got, detail := outcome(judge(t, text+copied+commits, check.Options{}))
	assert.Equal(t, "conforms", got, detail)
	got, detail = outcome(judge(t, text+commits, check.Options{}))
	assert.Equal(t, "violation at 208", got, detail)

	// A later copy is compared with the first, although the leader no longer shows that.
	text = strings.ReplaceAll(text, put, `{"term":1,"command":"config"}`)
	text = text[:strings.LastIndex(text, `{"action"`)] + line("ClientRequest", "n1", "Leader", 1, `{"index":2,`+change[2:], config)
	got, detail = outcome(judge(t, text+line("HandleAppendEntriesRequest", "n3", "Follower", 0, `{"term":1,"command":"z"}`, config), check.Options{}))
	assert.Equal(t, "violation at 208", got, detail)
}

// TestOldEntryAfterChange: once a newcomer has shown other voters, a follower copies an entry which is older than any whose first copy is kept.
func TestOldEntryAfterChange(t *testing.T) {
	const voters = `["n1","n2","n3"]`
	line := func(action, server, role string, index int, entry string) string {
		const rest = `,"role":%q,"votedFor":"n1","commitIndex":0,"config":%s,"log":[{"index":%d,"term":1,%s}]`
		return actionLine(action, server, 1, fmt.Sprintf(rest, role, voters, index, entry))
	}
	const empty = `,"votedFor":"n1","commitIndex":0,"config":` + voters + `,"log":[]`
	var text strings.Builder
	text.WriteString(wholeHeader + actionLine("Timeout", "n1", 1, `,"role":"Candidate"`+empty) +
		actionLine("HandleRequestVoteRequest", "n2", 1, `,"role":"Follower","from":"n1","messageTerm":1,"voteGranted":true`+empty) +
		actionLine("BecomeLeader", "n1", 1, `,"role":"Leader"`+empty))
	for index := 1; index <= 1100; index++ {
		text.WriteString(line("ClientRequest", "n1", "Leader", index, `"command":"a"`))
	}
	text.WriteString(actionLine("Restart", "n4", 0, `,"role":"Follower","votedFor":null,"commitIndex":0,"config":{"voters":[]},"log":[]`))
	for command, want := range map[string]string{"a": "conforms", "b": "violation at 1106"} {
		got, detail := outcome(judge(t, text.String()+line("Observe", "n3", "Follower", 1, `"command":"`+command+`"`), check.Options{}))
		assert.Equal(t, want, got, detail)
	}

	// Only events hash the key and the value beside a command.
	const put = `"command":"put","key":"k","value":1`
	got, detail := outcome(judge(t, strings.Replace(text.String(), `"command":"a"`, put, 1)+line("Observe", "n3", "Follower", 1, put), check.Options{}))
	assert.Equal(t, "conforms", got, detail)
}

// TestRecordingWithOneClock: files whose headers promise one clock are one file, also if their states note messages. A vote must precede its win,
// but equal times prove nothing.
func TestRecordingWithOneClock(t *testing.T) {
	const header = `{"tracecheck":1,"voters":["a","b"],"wholeRun":true,"conventions":{"inOrder":true}}` + "\n"
	line := func(second int, server, action, role string, term int, rest string) string {
		return fmt.Sprintf(`{"time":%d,"server":%q,"action":%q,"role":%q,"currentTerm":%d,"commitIndex":0,"log":[],%s}`+"\n",
			1700000000+second, server, action, role, term, rest)
	}
	for votedAt, isAccused := range map[int]bool{4: false, 5: false, 6: true} {
		got, detail := outcome(checkRun(t, writeLogs(t, map[string]string{
			"a": header + line(1, "a", "Restart", "follower", 0, `"votedFor":null`) +
				line(3, "a", "Timeout", "candidate", 1, `"votedFor":"a"`) + line(5, "a", "BecomeLeader", "leader", 1, `"votedFor":"a"`),
			"b": header + line(2, "b", "Restart", "follower", 0, `"votedFor":null`) +
				line(votedAt, "b", "HandleRequestVoteRequest", "follower", 1, `"votedFor":"a","from":"a","messageTerm":1,"voteGranted":true`),
		}), check.Options{}))
		assert.Equal(t, isAccused, strings.HasPrefix(got, "violation"), "vote at %d: %s %s", votedAt, got, detail)
	}
}
