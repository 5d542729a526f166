package history

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestHistoryIsChargedToBudget(t *testing.T) {
	assert.Less(t, (&reading{valueBytes: 100 << 20}).budget().Bytes, Memory-100<<20)
	assert.Less(t, (&reading{ops: make([]*operation, 1000)}).budget().Bytes, Memory-1000*operationSize)
	assert.Equal(t, leastSearch, (&reading{valueBytes: Memory}).budget().Bytes)
}
