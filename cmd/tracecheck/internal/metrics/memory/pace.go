package memory

import (
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"time"
)

// By so many percent the heap may grow between two collections. With less than the least, the collector would take most of the time.
const leastGrowth, usualGrowth = 15, 100

// A heap may always grow to smallHeap bytes. Go lets one without live data grow to 4 MB times the growth, which gives the most.
const smallHeap, mostGrowth = 16 << 20, 400

// Pace collects garbage often enough to keep the process within some bytes, until stop is called. Unlike [Guard], it lets a
// check go on that needs more.
func Pace(limit int64) (stop func()) {
	return pace(func(u usage) int { return growth(u.live, limit) })
}

// Aim keeps a usual check below 64 MB for as long as that is cheap, until stop is called. Without it, Go lets the heap grow to
// twice the live data, although a check that mostly skips lines has little garbage to collect.
func Aim() (stop func()) { return pace(cheapGrowth) }

// pace sets the growth of the heap again and again, until stop is called.
func pace(growthAt func(usage) int) (stop func()) {
	percent := growthAt(readUsage())
	done, before := make(chan struct{}), debug.SetGCPercent(percent)
	var pacer sync.WaitGroup
	pacer.Go(func() {
		for {
			select {
			case <-done:
				return
			case <-time.After(every):
			}
			if next := growthAt(readUsage()); next != percent {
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
	heap := heapWithin(limit)
	return int(min(max(100*(heap-live)/max(live, 1), leastGrowth), usualGrowth))
}

// cheapGrowth is [growth] for [Aim].
func cheapGrowth(u usage) int {
	const size = 54 << 20     // up to 8 MB more of the program's pages may be mapped than codeSize says
	if u.live < smallHeap/2 { // Go would collect several times before the heap has even that size
		return int(min(100*(smallHeap-u.live)/max(u.live, 1), mostGrowth))
	}
	isInReach := u.live < heapWithin(size)
	collectsLittle := u.collecting < u.checking/4
	if isInReach && collectsLittle {
		return growth(u.live, size)
	}
	return usualGrowth
}

// heapWithin returns the heap of a process of some size. The rest is for the runtime's tables, and for pages that are partly used.
func heapWithin(size int64) int64 { return (size - codeSize) / 5 * 4 }

// usage is what the last collection has measured.
type usage struct {
	live                 int64   // bytes
	collecting, checking float64 // seconds of CPU since the start
}

func readUsage() usage {
	samples := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/cpu/classes/gc/total:cpu-seconds"}, {Name: "/cpu/classes/user:cpu-seconds"}}
	metrics.Read(samples)
	return usage{int64(samples[0].Value.Uint64()), samples[1].Value.Float64(), samples[2].Value.Float64()}
}
