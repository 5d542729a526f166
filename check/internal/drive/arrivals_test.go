package drive

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/adapters/native"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/replay"
)

// TestSendThatComesLate: in a topic, a send is missing once its server has written 1,024 other lines since the receipt.
func TestSendThatComesLate(t *testing.T) {
	rulesAfter := func(otherLines int) (ids []string) {
		k := NewKeyed(&decode.Choice{Adapter: &native.Adapter}, "key", Options{})
		offset := uint64(0)
		take := func(format string, args ...any) {
			offset++
			require.NoError(t, k.Take(&ingest.Record{Data: fmt.Appendf(nil, format, args...), Ref: ingest.MakeRef(0, offset)}))
		}
		const request = `"term":1,"lastLogIndex":0,"lastLogTerm":0`
		take(`{"tracecheck":1,"voters":["a","b","c"],"shows":["terms","sent-messages","received-messages"]}`)
		take(`{"action":"Timeout","server":"a","before":{"currentTerm":0},"after":{"currentTerm":1}}`)
		take(`{"action":"HandleRequestVoteRequest","server":"b","message":{"from":"a",%s}}`, request)
		for range otherLines {
			take(`{"action":"RequestVote","server":"a","message":{"to":"c",%s}}`, request)
		}
		take(`{"action":"RequestVote","server":"a","message":{"to":"b",%s}}`, request)
		require.NoError(t, k.Finish())
		for _, f := range k.Report.Findings {
			ids = append(ids, f.Rule.ID)
		}
		return ids
	}
	require.NotContains(t, rulesAfter(1023), "Q08")
	require.Contains(t, rulesAfter(1024), "Q08")
}

// TestTermThatAwaitsItsElection: a key does not pass while a follower is in a term whose election has no record. The states are synthetic.
func TestTermThatAwaitsItsElection(t *testing.T) {
	const started = "a 0 follower, b 0 follower, a 1 candidate a, b 1 follower a, a 1 leader a"
	for states, passes := range map[string]bool{
		started + ", c 1 follower, c 2 follower":                                                                false,
		started + ", c 1 follower, c 2 follower, b 2 candidate b":                                               true,
		started + ", c 1 follower, b 2 candidate b, c 2 follower":                                               true,
		started + ", c 1 follower, c 2 follower, b 2 follower, b 3 candidate b":                                 false,
		started + ", c 1 follower, c 2 follower, c 3 candidate c, b 3 follower c":                               false,
		started + ", c 1 follower, c 2 follower, b 2 follower b restart":                                        true,
		started + ", b 2 follower":                                                                              true,
		started + ", b 2 follower, c 2 candidate c":                                                             true,
		"a 0 follower, b 0 follower, c 0 follower, c 1 follower, c 2 candidate c, b 2 follower c, c 2 leader c": true,

		started + ", c 1 follower, c 3 candidate c":                  false,
		started + ", c 1 follower, c 3 candidate c, b 2 candidate b": true,
		started + ", c 1 follower, c 3 follower, b 2 candidate b":    false,
	} {
		k := NewKeyed(&decode.Choice{Adapter: &native.Adapter}, "key", Options{})
		lines := []string{`{"tracecheck":1,"voters":["a","b","c"],"wholeRun":true}`}
		for state := range strings.SplitSeq(states, ", ") {
			f := append(strings.Fields(state), "", "")
			lines = append(lines, fmt.Sprintf(`{"server":%q,"term":%s,"role":%q,"votedFor":%q,"event":%q,"commitIndex":0,"log":[]}`, f[0], f[1], f[2], f[3], f[4]))
		}
		for i, line := range lines {
			require.NoError(t, k.Take(&ingest.Record{Data: []byte(line), Ref: ingest.MakeRef(0, uint64(i+1))}))
		}
		require.NoError(t, k.Finish())
		require.Equal(t, passes, k.records.arrivals.unbegunTerm(k.records.trace.Groups) == "", states)
		require.True(t, passes || k.Report.Summary.Verdict == replay.Inconclusive, states)
	}
}

// TestEventsThatAwaitRecords: a whole run of events does not pass on a topic until each term has its election, and each acknowledgement
// its send. The events are synthetic.
func TestEventsThatAwaitRecords(t *testing.T) {
	const started = `{"tracecheck":1,"voters":["a","b","c"],"wholeRun":true}
{"action":"Restart","server":"c","currentTerm":0}
{"action":"Timeout","server":"a","currentTerm":1}
{"action":"HandleRequestVoteRequest","server":"b","currentTerm":1,"from":"a","messageTerm":1,"voteGranted":true}
{"action":"BecomeLeader","server":"a","currentTerm":1}
{"action":"ClientRequest","server":"a","currentTerm":1,"index":1,"entryTerm":1}
{"action":"ClientRequest","server":"a","currentTerm":1,"index":2,"entryTerm":1}
`
	timeout := func(server string, term int) string {
		return fmt.Sprintf(`{"action":"Timeout","server":%q,"currentTerm":%d}`+"\n", server, term)
	}
	sends := func(index int) string {
		return fmt.Sprintf(`{"action":"HandleAppendEntriesRequest","server":"b","currentTerm":1,"from":"a","messageTerm":1,"prevLogIndex":%d,"prevLogTerm":%[1]d,`+
			`"entries":[{"term":1}],"leaderCommit":0,"success":true,"matchIndex":%d}`+"\n", index-1, index)
	}
	gets := func(index int) string {
		return fmt.Sprintf(`{"action":"HandleAppendEntriesResponse","server":"a","currentTerm":1,"from":"b","messageTerm":1,"success":true,"matchIndex":%d}`+"\n", index)
	}
	const blindTimeout = `{"action":"Timeout","server":"c"}` + "\n"
	for name, c := range map[string]struct {
		lines string
		want  replay.Verdict
	}{
		"next term":            {timeout("b", 2), replay.Conforms},
		"skipped term":         {timeout("b", 3), replay.Inconclusive},
		"late election":        {timeout("b", 3) + timeout("c", 2), replay.Conforms},
		"election has no term": {timeout("b", 3) + blindTimeout, replay.Conforms},
		"sent answer":          {sends(1) + gets(1), replay.Conforms},
		"unsent answer":        {sends(1) + gets(2), replay.Inconclusive},
		"late send":            {sends(1) + gets(2) + sends(2), replay.Conforms},
		"send of less":         {gets(1) + sends(1) + gets(2) + sends(1), replay.Inconclusive},
	} {
		k := NewKeyed(nil, "key", Options{})
		for i, line := range strings.Fields(started + c.lines) {
			require.NoError(t, k.Take(&ingest.Record{Data: []byte(line), Ref: ingest.MakeRef(0, uint64(i+1))}))
		}
		require.NoError(t, k.Finish())
		assert.Equal(t, c.want, k.Report.Summary.Verdict, name)
	}
}
