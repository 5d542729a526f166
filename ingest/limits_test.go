package ingest

import (
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
)

// TestLimitsBesideEachOther is for the race detector: each of several checks in one process sets the limits, and reads them.
func TestLimitsBesideEachOther(t *testing.T) {
	defer SetLimits(Limits{})
	var checks sync.WaitGroup
	for range 4 {
		checks.Go(func() {
			SetLimits(Limits{Unpacked: 1 << 20, Files: 7})
			limits := archiveLimits()
			assert.EqualValues(t, 1<<20, limits.Bytes)
			assert.Equal(t, 7, limits.Files)
		})
	}
	checks.Wait()
}
