package report

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/loss"
)

// TestManyLosses: of many losses with one cause only the first is in full, and each keeps its first line.
func TestManyLosses(t *testing.T) {
	account := &loss.Account{}
	for _, l := range [][2]string{{"a-0", "a failover"}, {"b-0", "an unclean election"}, {"a-1", "a failover"}, {"a-2", "a failover"}} {
		account.Losses = append(account.Losses, loss.Loss{Of: l[0], Message: l[0] + " has lost records", Cause: l[1]})
	}
	r := &Report{Summary: &replay.Summary{Account: account}, Place: func(spec.Ref) Position { return Position{Source: "s.log", Line: 1} }}
	var brief, verbose strings.Builder
	require.NoError(t, LossesText(&brief, r, TextOptions{}))
	require.Equal(t, `loss: a-0 has lost records
   --> s.log:1

2 more losses come from a failover; -v shows each in full:
loss: a-1 has lost records
loss: a-2 has lost records

loss: b-0 has lost records
   --> s.log:1

`, brief.String())
	require.NoError(t, LossesText(&verbose, r, TextOptions{Verbose: true}))
	require.Equal(t, 4, strings.Count(verbose.String(), "-->"))
}
