package hunt

import (
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tidwall/gjson"
)

// TestMembersThatDoNotCatchUp: after it has applied some entries, n2 no longer prints the lines with some text.
func TestMembersThatDoNotCatchUp(t *testing.T) {
	for _, c := range []struct{ lost, rule, says string }{
		{`"dest"`, "member-silent", "server n2 has sent no message"},
		{`"applied"`, "member-behind", "server n2 has applied entries only up to 10"},
	} {
		faulty := func() program {
			var broken atomic.Bool
			return filtered(toy(1), func(name, line string) string {
				if name == "n2" && broken.Load() && strings.Contains(line, c.lost) {
					return ""
				}
				broken.CompareAndSwap(false, name == "n2" && strings.Contains(line, `"applied":{"index":10,`))
				return strings.Replace(line, `"verbs"`, `"none"`, 1)
			})
		}
		o := Options{For: 20 * time.Second, Faults: Random}
		r := huntFor(t, faulty(), o)
		require.Equal(t, 1, r.report.ExitCode(), r)
		require.Equal(t, c.rule, r.report.Findings[0].Rule.Name)
		require.Contains(t, r.report.Findings[0].Message, c.says)

		o.Check.Skip = []string{c.rule}
		require.NotContains(t, contents(t, huntFor(t, faulty(), o).Trace), `"stuck"`)
	}
}

// TestLeaderThatStopsApplying: only n2 can win an election, and it prints only the first entries that it applies. If no leader
// prints any, the program is silent about that role, which is no fault.
func TestLeaderThatStopsApplying(t *testing.T) {
	printingUpTo := func(last int64) result {
		return huntFor(t, filtered(toy(1), func(name, line string) string {
			answersRival := gjson.Get(line, "body.type").Str == "request_vote_ok" && gjson.Get(line, "dest").Str != "n2"
			if answersRival || name == "n2" && gjson.Get(line, "applied.index").Int() > last {
				return ""
			}
			return strings.Replace(line, `"verbs"`, `"none"`, 1)
		}), Options{For: 20 * time.Second, Faults: Partitions})
	}
	r := printingUpTo(3)
	require.Equal(t, []string{"A09"}, r.rules(), r)
	require.Regexp(t, `server n2 has applied entries only up to 3, .* and n2 leads term`, r.report.Findings[0].Message)

	r = printingUpTo(0)
	require.Empty(t, r.rules(), r)
}

func TestLeaderThatSendsNothing(t *testing.T) {
	r := huntFor(t, filtered(toy(1), func(_, line string) string {
		if strings.Contains(line, `"dest":"n2"`) {
			return ""
		}
		return strings.Replace(line, `"verbs"`, `"none"`, 1)
	}), Options{For: 20 * time.Second, Faults: Random})
	require.Contains(t, r.String(), "server n2 has been sent no request by its leader")
}

func TestEveryWrittenKeyIsRead(t *testing.T) {
	playing(t, "snapshot")
	unread := map[int64]bool{}
	for line := range strings.Lines(contents(t, huntFor(t, toy(1), Options{For: 12 * time.Second}).History)) {
		if gjson.Get(line, "type").Str == "ok" {
			unread[gjson.Get(line, "value.0").Int()] = gjson.Get(line, "f").Str != "read"
		}
	}
	require.Len(t, unread, keys)
	require.NotContains(t, slices.Collect(maps.Values(unread)), true)
}

func TestUnreadableMessagesEndTheHunt(t *testing.T) {
	r := huntFor(t, filtered(toy(1), func(_, line string) string { return strings.Replace(line, `"term"`, `"zeit"`, 1) }), Options{})
	require.Contains(t, contents(t, r.Trace), "--header")
	require.NotZero(t, r.report.ExitCode())
	require.Less(t, r.Elapsed, 5*time.Second)
}

func TestMostScenesGivenUp(t *testing.T) {
	reached := tally{leaders: 9, operations: 99, completed: counts{"rivals": 8}, givenUp: counts{"figure-8": 8}}
	require.Empty(t, reached.tooLittle(Steered))
	reached.givenUp["figure-8"]++
	require.Contains(t, reached.tooLittle(Steered), "given up, 9 of 17")
}

func TestLongStatesStillDiffer(t *testing.T) {
	state := func(end string) string {
		return abridged(gjson.Parse(`{"index":1,"state":"` + strings.Repeat("é", 999) + end + `"}`))
	}
	require.NotEqual(t, state("a"), state("b"))
	require.Less(t, len(state("a")), 300)
	require.True(t, gjson.Valid(state("a")))
}
