package plaintest

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/tracecheck/tracecheck/check"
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
