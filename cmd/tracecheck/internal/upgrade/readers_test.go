package upgrade

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/tracecheck/tracecheck/checkpoint/freeze"
)

func TestASavedRecordingKeepsItsReader(t *testing.T) {
	no, yes := freeze.Bool(false), freeze.Bool(true)
	for _, c := range []struct {
		seen []*freeze.Node
		want uint64
	}{
		{[]*freeze.Node{no, no, no, no, yes}, 1},
		{[]*freeze.Node{no, no, no, no, no, yes}, 0},
		{[]*freeze.Node{no, no, yes}, 0},
	} {
		reader := freeze.Struct("reader", freeze.Fields{"seen": {Items: c.seen}})
		keepStates(reader)
		assert.Equal(t, c.want, reader.Get("keepsStates").N)
	}
}
