package drive

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/adapters/native"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/ingest"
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
