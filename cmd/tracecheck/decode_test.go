package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestDecodedMessagesBesideStates: decode drops those messages. That neither accuses the effect of a late request, nor passes a fault in one.
func TestDecodedMessagesBesideStates(t *testing.T) {
	const run = `{"tracecheck":1,"voters":["a","b"],"wholeRun":true}
{"action":"Timeout","server":"a","role":"candidate","term":1,"votedFor":"a","commitIndex":0,"lastLogIndex":0,"lastLogTerm":0}
{"action":"HandleRequestVoteRequest","server":"b","role":"follower","term":1,"votedFor":"a","commitIndex":0,"lastLogIndex":0,"lastLogTerm":0,"from":"a","messageTerm":1,"voteGranted":true}
{"action":"BecomeLeader","server":"a","role":"leader","term":1,"votedFor":"a","commitIndex":0,"lastLogIndex":0,"lastLogTerm":0}
{"action":"ClientRequest","server":"a","role":"leader","term":1,"votedFor":"a","commitIndex":0,"lastLogIndex":1,"lastLogTerm":1}
{"action":"HandleAppendEntriesRequest","server":"b",FOLLOWER,"commitIndex":0,"leaderCommit":0}
{"action":"AdvanceCommitIndex","server":"a","role":"leader","term":1,"votedFor":"a","commitIndex":1,"lastLogIndex":1,"lastLogTerm":1}
{"action":"HandleAppendEntriesRequest","server":"b",FOLLOWER,"commitIndex":1,"leaderCommit":1}
`
	const follower = `"role":"follower","currentTerm":1,"votedFor":"a","lastLogIndex":1,"lastLogTerm":1,"stored":{"term":1,"votedFor":"a"},` +
		`"from":"a","messageTerm":1,"prevLogIndex":0,"prevLogTerm":0,"entries":[{"term":1}],"success":true,"matchIndex":1`
	statuses := func(lastLine string) []int {
		path := filepath.Join(t.TempDir(), "trace.ndjson")
		require.NoError(t, os.WriteFile(path, []byte(strings.ReplaceAll(run+lastLine+"\n", "FOLLOWER", follower)), 0o600))
		_, _, direct := tracecheck(t, "check", path)
		decoded, _, _ := tracecheck(t, "decode", path)
		require.NoError(t, os.WriteFile(path, []byte(decoded), 0o600))
		_, _, afterDecode := tracecheck(t, "check", path)
		return []int{direct, afterDecode}
	}
	assert.Equal(t, []int{0, 0}, statuses(`{"action":"HandleAppendEntriesRequest","server":"b",FOLLOWER,"commitIndex":0,"leaderCommit":0}`))
	assert.Equal(t, []int{1, 4}, statuses(`{"action":"RequestVote","server":"b","role":"follower","term":1,"stored":{"term":1,"votedFor":"a"},"votedFor":"a","commitIndex":1,`+
		`"lastLogIndex":1,"lastLogTerm":1,"to":"a","messageTerm":1,"candidateLastIndex":1,"candidateLastTerm":1}`))
}
