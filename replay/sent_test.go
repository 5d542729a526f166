package replay

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestSentMessagesAreRemembered: each of the last messages is found, and none that was not
// sent, as long as nothing has been forgotten.
func TestSentMessagesAreRemembered(t *testing.T) {
	var s sent
	r := rand.New(rand.NewPCG(1, 1))
	var all []uint64
	for i := range 3 * remembered {
		all = append(all, r.Uint64())
		s.add(all[i])
		for _, ago := range []int{0, 1, 50, 5000, remembered - 1} {
			if ago <= i && !s.has(all[i-ago]) {
				require.Fail(t, "forgotten", "message %d after %d others", i-ago, ago)
			}
		}
		if s.has(r.Uint64()) {
			require.Fail(t, "one that was not sent", "after %d", i)
		}
	}
	require.True(t, s.forgot, "two generations are full")
}

// TestSentStaysSmall: a trace may have 65,000 groups of few messages.
func TestSentStaysSmall(t *testing.T) {
	for _, c := range []struct{ messages, bytes int }{{0, 0}, {10, 300}, {100, 2000}, {1000, 20000}} {
		var s sent
		r := rand.New(rand.NewPCG(1, 2))
		for range c.messages {
			s.add(r.Uint64())
		}
		require.LessOrEqual(t, 8*(cap(s.recent)+cap(s.young.list)+cap(s.old.list)), c.bytes, "%d messages", c.messages)
	}
}
