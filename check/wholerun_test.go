package check_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/replay"
)

// TestSuspectedInALongLog: a long log is read again with one reading first, which must not lose the finding. The log is synthetic.
func TestSuspectedInALongLog(t *testing.T) {
	const election = `{"action":"Timeout","server":"n1","currentTerm":2}
{"action":"HandleRequestVoteRequest","server":"n2","currentTerm":2,"from":"n1","messageTerm":2,"voteGranted":%t}
{"action":"BecomeLeader","server":"n1","currentTerm":2}
`
	for _, isGranted := range []bool{true, false} {
		text := fmt.Appendf(nil, election, isGranted)
		for index := range 50_001 {
			text = fmt.Appendf(text, `{"action":"ClientRequest","server":"n1","currentTerm":2,"index":%d}`+"\n", index+1)
		}
		path := filepath.Join(t.TempDir(), "events.ndjson")
		require.NoError(t, os.WriteFile(path, text, 0o600))
		reports, err := check.Files([]string{path}, check.Options{})
		require.NoError(t, err)
		s := reports[0].Summary
		isSuspected := slices.ContainsFunc(s.Notes, func(n replay.Note) bool { return n.Topic == "suspected" })
		require.Equal(t, !isGranted, isSuspected, "%v %v", s.Doubt, s.Notes)
	}
}
