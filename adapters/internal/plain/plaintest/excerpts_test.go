package plaintest

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
)

// TestCompleteExcerpt: a majority from before the first line is not suspected.
func TestCompleteExcerpt(t *testing.T) {
	const (
		timeout = `{"action":"Timeout","server":"n1","currentTerm":2}` + "\n"
		vote    = `{"action":"HandleRequestVoteRequest","server":"n2","currentTerm":2,"from":"n1","messageTerm":2,"voteGranted":true}` + "\n"
		win     = `{"action":"BecomeLeader","server":"n1","currentTerm":2}` + "\n"
		next    = `{"action":"Timeout","server":"n2","currentTerm":3}
{"action":"HandleRequestVoteRequest","server":"n3","currentTerm":3,"from":"n2","messageTerm":3,"voteGranted":true}
{"action":"BecomeLeader","server":"n2","currentTerm":3}
`
		entry = `{"action":"ClientRequest","server":"n1","currentTerm":2,"index":2}
{"action":"HandleAppendEntries","server":"n2","currentTerm":2,"from":"n1","messageTerm":2,"prevLogIndex":1,"prevLogTerm":1,"entries":[{"term":2}],"leaderCommit":%d,"success":true}
`
	)
	for _, c := range []struct {
		log    string
		passes bool
	}{
		{win + next, true},
		{timeout + win + next, false},
		{vote + win + fmt.Sprintf(entry, 1), true},
		{vote + win + fmt.Sprintf(entry, 2), false},
	} {
		var o check.Options
		o.Complete = true
		got, detail := outcome(checkRun(t, writeLogs(t, map[string]string{"all": c.log}), o))
		assert.Equal(t, c.passes, got == "conforms", "%s%s", c.log, detail)
	}
}

// TestRealExcerpts reads correct runs of etcd-io/raft 3.6.0, with three servers that lose messages and restart. The loop that drove them
// wrote the events, with another habit in each file. Each run passes, and no excerpt is accused.
func TestRealExcerpts(t *testing.T) {
	paths, err := filepath.Glob("../testdata/etcd-raft/*.gz")
	require.NoError(t, err)
	require.NotEmpty(t, paths)
	for _, path := range paths {
		src, err := ingest.Open(path, 0)
		require.NoError(t, err)
		var lines []string
		require.NoError(t, check.Each(src, func(line []byte) { lines = append(lines, string(line)+"\n") }))

		got, detail := outcome(judge(t, strings.Join(lines, ""), wholeRun))
		assert.Equal(t, "conforms", got, "%s: %s", path, detail)
		for from := range lines {
			if strings.Contains(lines[from], `"Timeout"`) || !testing.Short() {
				got, detail = outcome(judge(t, strings.Join(lines[from:], ""), check.Options{}))
				assert.NotContains(t, got, "violation", "%s from line %d: %s", path, from+1, detail)
			}
		}
	}
}

// TestCompleteWithALateClock: a vote that only its clock puts after the win is no suspected fault. A refusal is.
func TestCompleteWithALateClock(t *testing.T) {
	const line = `{"time":"2027-01-05T10:00:0%dZ","server":%q,"action":%q,"currentTerm":1%s}` + "\n"
	const request = `,"from":"n1","messageTerm":1,"voteGranted":`
	var o check.Options
	o.Complete = true
	for _, grants := range []bool{true, false} {
		got, detail := outcome(checkRun(t, writeLogs(t, map[string]string{
			"n1": fmt.Sprintf(line, 0, "n1", "Timeout", "") + fmt.Sprintf(line, 2, "n1", "BecomeLeader", ""),
			"n2": fmt.Sprintf(line, 3, "n2", "HandleRequestVoteRequest", fmt.Sprint(request, grants)),
			"n3": fmt.Sprintf(line, 1, "n3", "HandleRequestVoteRequest", request+"false"),
		}), o))
		assert.Equal(t, grants, got == "conforms", detail)
	}
}
