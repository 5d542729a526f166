package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestSecondLeaderInRecordings gives an election of one server in a healthy recording to another server too.
func TestSecondLeaderInRecordings(t *testing.T) {
	t.Parallel()
	recordings := map[string]sampleLogs{}
	for _, s := range textSamples(t) {
		recordings[strings.TrimPrefix(s.folder, "../../samples/")] = s
	}
	for _, c := range []struct {
		folder string
		wins   string // matches the line of an election that is won
		self   string // matches the name that a line gives to its own server, if it does
	}{
		{"rabbitmq-ra/4.2-members", `queue 'orders'.*candidate -> leader in term: [2-9]`, ""},
		{"mongodb/8.3-members", `Election succeeded`, ""},
		{"dragonboat/4.0-healthy", `became leader`, `\[\d{5}:\d{5}\]`},
		{"sofajraft/1.4-members", `become leader of group`, `Node <[^>]+>`},
	} {
		s := recordings[c.folder]
		wins, self := regexp.MustCompile(c.wins), regexp.MustCompile(c.self)
		winner := slices.IndexFunc(s.logs, func(lines []string) bool { return slices.ContainsFunc(lines, wins.MatchString) })
		require.GreaterOrEqual(t, winner, 0, c.folder)
		line := s.logs[winner][slices.IndexFunc(s.logs[winner], wins.MatchString)]
		other := (winner + 1) % len(s.logs)
		if c.self != "" {
			line = self.ReplaceAllLiteralString(line, self.FindString(strings.Join(s.logs[other], "\n")))
		}
		s.logs[other] = append(s.logs[other], line)
		out, _, code := tracecheck(t, append([]string{"check", "-q"}, s.write(t)...)...)
		require.Equal(t, 1, code, "%s: %s", c.folder, out)
		require.Contains(t, out, "violation I01", c.folder)
	}
}
