package hunt

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestStallNamesTheMissingStep(t *testing.T) {
	request := func(term, entries uint64) *message {
		return &message{from: "n0", kind: replicate, term: term, entries: entries}
	}
	answer := func(from string, agrees bool) *message {
		return &message{from: from, to: "n0", kind: ack, agrees: agrees}
	}
	voters := map[string][]string{"n0": {"n1", "n2"}, "n1": {"n0", "n1", "n2"}, "n2": {"n1", "n2"}}
	for want, messages := range map[string][]*message{
		"stopped sending":             nil,
		"nobody asks for votes":       {{from: "n1"}},
		"none is granted":             {{kind: ask}, {kind: vote}},
		"nobody becomes leader":       {{kind: ask}, {kind: vote, agrees: true}},
		"n1 counts n0 as a voter":     {{kind: ask, from: "n1"}, {kind: vote, from: "n0", to: "n1"}},
		"Servers ask for votes":       {{kind: ask, from: "n2"}, {kind: vote, from: "n0", to: "n2"}},
		"3 terms had one":             {request(1, 0), request(2, 0), request(3, 0)},
		"rejections from 2 followers": {request(3, 1), answer("n1", false), answer("n2", false)},
		"sends no entries":            {request(3, 0), answer("n1", true)},
		"no majority accepts":         {request(3, 1), answer("n1", false)},
		"and a majority accepts":      {request(3, 1), answer("n1", true), answer("n2", false)},
	} {
		seen, _ := standstill{messages, 3, "n0", 3, voters}.explain()
		require.Contains(t, seen, want)
	}
}
