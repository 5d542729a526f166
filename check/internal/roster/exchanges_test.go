package roster

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// vault writes synthetic lines of one server of Vault. Each is given as its second and its message.
func vault(self string, lines ...string) string {
	var text strings.Builder
	other := map[string]string{"n1": "n2", "n2": "n1"}[self]
	messages := map[string]string{
		"follows":   `entering follower state: follower="Node at ` + self + ` [Follower]" leader-address=` + other + ` leader-id=` + other,
		"campaigns": `entering candidate state: node="Node at ` + self + ` [Candidate]" term=9`,
		"refuses":   "rejecting pre-vote request since we have a leader: from=" + other + " leader=n3 leader-id=n3",
		"lacks":     `failed to get previous log: previous-index=39 last-index=1 error="log not found"`,
		"retries":   `appendEntries rejected, sending older logs: peer="{Voter ` + other + ` ` + other + `}" next=2`,
	}
	for _, line := range lines {
		second, message, _ := strings.Cut(line, " ")
		after, _ := time.ParseDuration(second + "s")
		if known, ok := messages[message]; ok {
			message = known
		}
		at := time.Date(2031, 5, 6, 10, 0, 0, 1e6, time.UTC).Add(after)
		fmt.Fprintf(&text, "%s [INFO]  storage.raft: %s\n", at.Format("2006-01-02T15:04:05.000Z"), message)
	}
	return text.String()
}

func TestExchanges(t *testing.T) {
	const failed, left = "serf: EventMemberFailed: n3 10.0.0.3", "serf: EventMemberLeave: n3 10.0.0.3"
	for name, c := range map[string]struct {
		n1, n2 []string
		want   string
	}{
		"two refusals":                {[]string{"30.01 refuses", "47.01 refuses"}, []string{"10 campaigns", "27 campaigns"}, "20s apart"},
		"a refusal and a retry":       {[]string{"30.01 refuses", "47.01 retries"}, []string{"10 campaigns", "27 lacks"}, "20s apart"},
		"news of a member":            {[]string{"30 " + failed, "47 " + left}, []string{"10 " + failed, "27 " + left}, "20s apart"},
		"one that coincides":          {[]string{"10.01 refuses"}, []string{"10 campaigns"}, "0s apart"},
		"two that agree only roughly": {[]string{"130 refuses", "147.4 refuses"}, []string{"10 campaigns", "27 campaigns"}, "unknown"},
		"a refusal without a request": {[]string{"30 refuses"}, []string{"10 campaigns"}, "disputed"},
		"one after the other log":     {[]string{"130 refuses"}, []string{"10 campaigns"}, "unknown"},
		"news that a start repeats":   {[]string{"30 " + failed}, []string{"10 " + failed}, "unknown"},
	} {
		servers := read(t, vault("n1", "0 follows")+vault("n1", c.n1...), vault("n2", "0 follows")+vault("n2", c.n2...)+vault("n2", "60 other"))
		a, b := servers[0].Clock, servers[1].Clock
		got := "unknown"
		switch {
		case a.Disputed || b.Disputed:
			got = "disputed"
		case a.Measured && b.Measured:
			got = fmt.Sprint(time.Duration(a.Ahead-b.Ahead).Round(time.Second), " apart")
		}
		require.Equal(t, c.want, got, name)
	}
}

func TestLaterTermLeadsFirst(t *testing.T) {
	wins := func(self string, second, term int) string {
		return vault(self, "0 follows", fmt.Sprintf(`%d entering candidate state: node="Node at %s [Candidate]" term=%d`, second, self, term),
			fmt.Sprintf("%d election won: term=%d tally=2", second, term))
	}
	disputed := func(servers []*Server) bool { return servers[0].Clock.Disputed || servers[1].Clock.Disputed }
	require.False(t, disputed(read(t, wins("n1", 10, 3), wins("n2", 40, 4))))
	require.True(t, disputed(read(t, wins("n1", 40, 3), wins("n2", 10, 4))))
}

// One coincidence may be chance, so it proves nothing, and further lines are worth reading.
func TestOneExchangeSettlesNothing(t *testing.T) {
	asker := vault("n2", "0 follows", "10 campaigns", "300 campaigns")
	servers := read(t, vault("n1", "0 follows", "10.01 refuses"), asker)
	require.Equal(t, unbounded, servers[0].Clock.Error)
	require.False(t, measure(servers))
	require.True(t, measure(read(t, vault("n1", "0 follows", "10.01 refuses", "300.01 refuses"), asker)))
}
