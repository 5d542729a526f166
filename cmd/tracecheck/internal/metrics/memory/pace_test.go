package memory

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestGrowthStaysWithinLimit(t *testing.T) {
	const limit = 512 << 20
	for live := int64(0); live <= 400<<20; live += 10 << 20 {
		assert.Less(t, codeSize+live+live*int64(growth(live, limit))/100, int64(limit), live)
	}
	assert.Equal(t, usualGrowth, growth(limit/8, limit))
	assert.Equal(t, leastGrowth, growth(2*limit, limit))
}

func TestSmallHeapGrowsFreely(t *testing.T) {
	assert.Equal(t, mostGrowth, cheapGrowth(usage{}))
	assert.Equal(t, 300, cheapGrowth(usage{live: 4 << 20}))
	assert.Equal(t, usualGrowth, cheapGrowth(usage{live: 8 << 20, checking: 10}))
}

func TestAimIsGivenUpWhenItCostsTime(t *testing.T) {
	assert.InDelta(t, 20, cheapGrowth(usage{live: 20 << 20, collecting: 1, checking: 10}), 1)
	assert.Equal(t, usualGrowth, cheapGrowth(usage{live: 20 << 20, collecting: 4, checking: 10}))
	assert.Equal(t, usualGrowth, cheapGrowth(usage{live: 28 << 20, collecting: 1, checking: 10}))
}
