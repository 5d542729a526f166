package memory

import (
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"time"
)

// By so many percent the heap may grow between two collections. With less than the least, the collector would take most of the time.
const leastGrowth, usualGrowth = 15, 100

// Pace collects garbage often enough to keep the process within some bytes, until stop is called. Unlike [Guard], it lets a
// check go on that needs more.
func Pace(limit int64) (stop func()) {
	done, before := make(chan struct{}), debug.SetGCPercent(usualGrowth)
	var pacer sync.WaitGroup
	pacer.Go(func() {
		live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
		for percent := usualGrowth; ; {
			select {
			case <-done:
				return
			case <-time.After(every):
			}
			metrics.Read(live)
			if next := growth(int64(live[0].Value.Uint64()), limit); next != percent {
				percent = next
				debug.SetGCPercent(percent)
			}
		}
	})
	return func() {
		close(done)
		pacer.Wait()
		debug.SetGCPercent(before)
	}
}

// growth returns by how many percent the live bytes may grow within a limit.
func growth(live, limit int64) int {
	heap := (limit - codeSize) / 5 * 4 // the rest is for the runtime's tables, and for pages that are partly used
	return int(min(max(100*(heap-live)/max(live, 1), leastGrowth), usualGrowth))
}
