package unexplained

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestARationEndsTheWarningsButNotTheErrors(t *testing.T) {
	tally := &Tally{Ration: Ration{IsLimited: true}}
	for range 10_500 {
		tally.See([]byte("10:00:00 WARN the queue is long"), 1)
	}
	tally.See([]byte("10:00:01 ERROR the disk has failed"), 2)

	counts := map[level]uint64{}
	for _, g := range tally.groups {
		counts[g.level] += g.count
	}
	assert.Equal(t, map[level]uint64{warning: 10_000, failure: 1}, counts)
}
