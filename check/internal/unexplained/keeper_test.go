package unexplained

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

const (
	commonWarning = "10:00:00 WARN the queue is long"
	calmLine      = "10:00:00 INFO a request was served"
)

// skimmed returns what is reported of a log whose lines are all skipped, by the texts of the messages.
func skimmed(maySample bool, lines int, lineAt func(int) string) map[string]Message {
	tally := &Tally{MaySample: maySample}
	keeper, kept := tally.Keeper(), &ingest.Kept{}
	for n := range lines {
		if text := []byte(lineAt(n)); keeper.Keep(text, n == 0) {
			kept.Lines = append(kept.Lines, ingest.KeptLine{Text: text, Ref: spec.Ref(n + 1), Before: uint64(n)})
		}
	}
	tally.Skipped(ingest.Skimmed{Skipped: uint64(lines), Kept: kept})
	all := map[string]Message{}
	for _, m := range Rank([]Log{{Tally: tally}}, func(int64) bool { return false }) {
		all[m.Text] = m
	}
	return all
}

func TestFloodOfWarningsHidesNoErrorAndNoRepeatedWarning(t *testing.T) {
	all := skimmed(true, 50_000, func(n int) string {
		switch {
		case n == 45_000:
			return "10:00:01 ERROR the disk has failed"
		case n > 40_000 && n%100 == 0:
			return "10:00:01 WARN the certificate has expired"
		}
		return commonWarning
	})
	require.EqualValues(t, 1, all["the disk has failed"].Count)
	require.False(t, all["the disk has failed"].AtLeast)
	require.True(t, all["the certificate has expired"].AtLeast)

	flood := all["the queue is long"]
	require.Less(t, flood.Count, uint64(4000))
	require.Regexp(t, `"the queue is long" at least 3,\d{3} times$`, flood.Sentence())
}

func TestFewWarningsAreAllCountedInALongLog(t *testing.T) {
	all := skimmed(true, 480_000, func(n int) string {
		if n%40 == 0 {
			return commonWarning
		}
		return calmLine
	})
	require.EqualValues(t, 12_000, all["the queue is long"].Count)
}

func TestKnownSystemIsNotSampled(t *testing.T) {
	flood := skimmed(false, 20_000, func(int) string { return commonWarning })["the queue is long"]
	require.EqualValues(t, 20_000, flood.Count)
	require.False(t, flood.AtLeast)
}
