package live

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check/internal/drive"
	"github.com/tracecheck/tracecheck/check/internal/events"
	"github.com/tracecheck/tracecheck/check/internal/leaders"
	"github.com/tracecheck/tracecheck/spec"
)

// hashicorpLines makes synthetic lines of three servers, which arrive in time. Each is "server second text".
func hashicorpLines(lines ...string) (made []recordedLine) {
	numbers := map[int]uint64{}
	for _, line := range lines {
		var server, second, term int
		var what string
		_, _ = fmt.Sscan(line, &server, &second, &what, &term) // some have no term
		self := fmt.Sprintf("Node at 10.0.0.%d:8300", server)
		texts := map[string][]string{
			"follows":   {fmt.Sprintf(`entering follower state: follower="%s [Follower]" leader-address= leader-id=`, self)},
			"campaigns": {fmt.Sprintf(`entering candidate state: node="%s [Candidate]" term=%d`, self, term)},
			"wins":      {fmt.Sprintf("election won: term=%d tally=2", term), fmt.Sprintf(`entering leader state: leader="%s [Leader]"`, self)},
			"misses":    {`failed to heartbeat to: peer=10.0.0.2:8300 backoff time=10ms error="dial tcp 10.0.0.2:8300: i/o timeout"`},
		}
		at := time.Duration(second) * time.Second
		for _, text := range texts[what] {
			numbers[server]++
			text = time.Date(2026, 1, 1, 0, 0, second, 0, time.UTC).Format("2006-01-02T15:04:05.000Z") + " [INFO]  raft: " + text
			made = append(made, recordedLine{log: fmt.Sprintf("n%d.log", server), number: numbers[server], text: []byte(text), at: at})
		}
	}
	return made
}

// leaders returns the leader of each group for the metrics, with "none" for one that has none.
func (s *simulation) leaders() (names []string) {
	s.waitUntil(s.now + time.Minute)
	for _, d := range s.drivers {
		d.Leaders(func(g *spec.Group, l leaders.Leadership) { names = append(names, g.NameOf(l.Leader)) })
	}
	return names
}

// TestWhoLeads: the alert for "no leader" must fire when there is none, and only then. A pre-vote changes no term.
func TestWhoLeads(t *testing.T) {
	const one, two = "10.0.0.1:8300", "10.0.0.2:8300"
	started := []string{"1 0 follows", "2 0 follows", "3 0 follows"}
	elected := append(slices.Clone(started), "1 1 campaigns 5", "1 2 wins 5")
	for name, c := range map[string]struct {
		before, lines []string
		want          []string
	}{
		"a quiet cluster":                 {elected, nil, []string{one}},
		"one survivor":                    {elected, []string{"2 10 campaigns 6", "2 12 campaigns 6"}, []string{"none"}},
		"a follower that was wrong":       {elected, []string{"2 10 campaigns 6", "2 11 follows"}, []string{one}},
		"and is right later":              {elected, []string{"2 10 campaigns 6", "2 11 follows", "2 30 campaigns 6"}, []string{"none"}},
		"a follower that is cut off":      {elected, []string{"2 10 campaigns 6", "1 15 misses", "2 16 campaigns 6"}, []string{one}},
		"a candidate that has lost":       {elected, []string{"2 3 campaigns 5"}, []string{one}},
		"terms that go back":              {elected, []string{"1 10 follows", "2 20 campaigns 3", "2 21 wins 3"}, []string{two}},
		"no election in the logs":         {started, nil, nil},
		"no leader since the logs begin":  {started, []string{"2 10 campaigns 6"}, []string{"none"}},
		"an unknown leader that is alive": {started, []string{"2 10 campaigns 6", "1 15 misses", "2 16 campaigns 6"}, nil},
	} {
		s := newSimulation(t, drive.Options{Servers: map[string]string{"n1.log": one, "n2.log": two, "n3.log": "10.0.0.3:8300"}})
		s.deliver(hashicorpLines(slices.Concat(c.before, c.lines)...), false)
		require.Equal(t, c.want, s.leaders(), "%s: %v", name, s.events)
	}
}

// TestReplacedClusterNeedsNoLeader: only the cluster that runs is in the metrics.
func TestReplacedClusterNeedsNoLeader(t *testing.T) {
	s := jraftCluster(t, "3 10:10:00 starts empty", "1 10:10:01 starts empty", "1 10:10:05 wins 1")
	require.Equal(t, []string{"10.0.0.1:7848"}, s.leaders())
}

// TestLeadersWithoutTerms: Patroni says who leads, and no more.
func TestLeadersWithoutTerms(t *testing.T) {
	r := load(t, "../../../samples/patroni/4.1-healthy/trace")
	var elected []string
	for _, e := range followed(t, r, r.lines).events {
		if e.Kind == events.Elected {
			elected = append(elected, strings.TrimSuffix(e.Text, " is elected leader"))
		}
	}
	require.Equal(t, []string{"n1", "n2", "n3", "n1", "n2"}, elected, "as its status API said")
}
