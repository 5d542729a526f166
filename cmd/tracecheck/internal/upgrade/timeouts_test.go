package upgrade

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/tracecheck/tracecheck/checkpoint/freeze"
)

func TestASavedTimeoutOfTerm1StaysOpen(t *testing.T) {
	for _, c := range []struct {
		term, stood, led, voteIn uint64
		title                    string
		timedOut                 uint64
	}{
		{term: 1, stood: 1, voteIn: 2, title: "Timeout", timedOut: 1},
		{term: 2, stood: 1, led: 2, voteIn: 2, title: "Timeout"},
		{term: 1, stood: 1, voteIn: 1},
		{term: 1, stood: 1, led: 1},
		{term: 2, stood: 2},
	} {
		server := freeze.Struct("server", freeze.Fields{
			"term": freeze.Number(c.term), "stood": freeze.Number(c.stood), "led": freeze.Number(c.led), "stoodBy": freeze.String("Timeout"),
		})
		said := freeze.Map(freeze.Struct("said", freeze.Fields{"term": freeze.Number(c.voteIn)}), freeze.Number(0))
		cluster := freeze.Struct("cluster", freeze.Fields{"servers": freeze.Slice(freeze.Pointer(server)), "said": said})
		openFirstTimeout(cluster)
		assert.Equal(t, c.title, cluster.Get("first", "title").Text, "%+v", c)
		assert.Equal(t, c.timedOut, server.Get("timedOut").N, "%+v", c)
	}
}
