package member

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
)

// TestResentBatch: a producer sends some records of a healthy trace again, and the partition changes hands in between.
func TestResentBatch(t *testing.T) {
	eachSample(t, func(t *testing.T, text []byte, random *rand.Rand) {
		if answerOf(byFile(t, text)) != "conforms []" {
			return
		}
		lines := slices.Collect(bytes.Lines(text))
		end := 1 + random.IntN(len(lines))
		pieces := [][]byte{slices.Concat(lines[:end]...), slices.Concat(lines[max(0, end-1-random.IntN(20)):]...)}
		want := []string{"conforms []"}
		if _, isDated := new(ingest.Stamps).Read(lines[len(lines)-1]); isDated {
			assert.NotEqual(t, replay.Violation, report.VerdictOf(byFile(t, slices.Concat(pieces...))), "file, after line %d", end)
		} else {
			want = append(want, "inconclusive []")
		}
		for _, w := range topics {
			assert.Contains(t, want, answerOf(w.deliver(t, pieces)), "%s, after line %d", w.name, end)
		}
	})
}

// twoElections returns the lines of a synthetic, legal run. Each state begins with the given keys.
func twoElections(keys string) [][]byte {
	state := func(server, role string, term int, vote string) []byte {
		return fmt.Appendf(nil, `{%s"server":%q,"role":%q,"term":%d,"votedFor":%q,"commitIndex":0,"log":[]}`+"\n", keys, server, role, term, vote)
	}
	return [][]byte{
		[]byte(`{"tracecheck":1,"voters":["a","b"],"wholeRun":true}` + "\n"),
		state("a", "candidate", 1, "a"),
		state("b", "follower", 1, "a"),
		state("a", "leader", 1, "a"),
		[]byte(`{"restart":"a"}` + "\n"),
		state("a", "follower", 1, "a"),
		state("b", "candidate", 2, "b"),
		state("a", "follower", 2, "b"),
		state("b", "leader", 2, "b"),
	}
}

// TestResentWithoutTimes repeats every batch of a run whose times prove nothing. The partition changes hands after each line.
func TestResentWithoutTimes(t *testing.T) {
	for _, keys := range []string{"", `"time":"2026-03-01T10:00:00.001Z",`} {
		lines := twoElections(keys)
		require.Equal(t, "conforms []", answerOf(byTopic(t, lines)))
		for end := range len(lines) + 1 {
			for from := range end {
				for _, w := range topics {
					got := answerOf(w.deliver(t, slices.Concat(lines[:end], lines[from:])))
					assert.Contains(t, []string{"conforms []", "inconclusive []"}, got, "%s: lines %d to %d with {%s}", w.name, from+1, end, keys)
				}
			}
		}
	}
}

// TestOnlyWholeBatchesAreDoubted: a line that equals an earlier one is not enough to excuse a server.
func TestOnlyWholeBatchesAreDoubted(t *testing.T) {
	lines := twoElections("")
	for name, c := range map[string]struct {
		order []int
		want  replay.Verdict
	}{
		"a batch comes again":               {[]int{0, 1, 2, 3, 4, 5, 6, 7, 5, 6, 7, 8}, replay.Inconclusive},
		"another producer is in between":    {[]int{0, 1, 2, 3, 4, 6, 5, 7, 8, 5, 7}, replay.Inconclusive},
		"a term falls in the last line":     {[]int{0, 1, 2, 3, 4, 5, 6, 7, 8, 5}, replay.Violation},
		"a term falls, and the run goes on": {[]int{0, 1, 2, 3, 4, 5, 6, 7, 5, 8, 7}, replay.Violation},
		"the fault is in the batch":         {[]int{0, 1, 2, 3, 4, 5, 6, 7, 5, 8, 5, 8}, replay.Violation},
	} {
		var pieces [][]byte
		for _, i := range c.order {
			pieces = append(pieces, lines[i])
		}
		for _, w := range topics {
			assert.Equal(t, c.want, report.VerdictOf(w.deliver(t, pieces)), "%s: %s", w.name, name)
		}
	}
}
