package huntserver

import (
	cryptorand "crypto/rand"
	"encoding/binary"
	"flag"
	oldrand "math/rand"
	"math/rand/v2"
	"os"
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// This file runs an unmodified Raft library on the hunt's virtual clock. Inside a bubble of [testing/synctest], package time uses a fake
// clock, which moves only while all goroutines are blocked. Each line from the hunt says what time it is, and the server answers
// {"idle":T} when it has done all that follows. T is when it wants its next tick.

// runOnVirtualClock runs the server in a bubble of synctest. Only a test can enter one, so the program runs as a single test.
func (n *Node) runOnVirtualClock() {
	runtime.GOMAXPROCS(1) // goroutines then mostly run in the same order in each replay
	if !flag.Parsed() {
		_ = flag.CommandLine.Parse(nil) // otherwise the test would reject the program's own arguments
	}
	w := new(watchdog)
	go w.watch(func(why string) { n.print(map[string]string{"blocked": why}) })
	test := func(t *testing.T) { synctest.Test(t, func(*testing.T) { n.followClock(w) }) }
	matchAll := func(_, _ string) (bool, error) { return true, nil }
	testing.Main(matchAll, []testing.InternalTest{{Name: "hunt", F: test}}, nil, nil)
}

// followClock takes one line at a time. It moves the clock to the time of the line, which fires the timers that are due, hands
// the line to the server, and waits until all goroutines have come to rest.
func (n *Node) followClock(w *watchdog) {
	first := n.next()
	seedRandomNumbers(first.Body.Seed)

	// Some libraries take their seed from the clock, or name a file after it. So each server's clock is ahead by its own part of
	// a millisecond, and gains a nanosecond with each line.
	zero := time.Now().Add(time.Duration(first.Body.Seed) % time.Millisecond)
	moveClock := func(e *envelope) {
		zero = zero.Add(time.Nanosecond)
		time.Sleep(time.Until(zero.Add(time.Duration(e.Now) * time.Microsecond)))
		synctest.Wait()
	}

	// Nothing reveals when the library's next timer fires, so the server asks for ticks at a fixed interval.
	interval := n.server.TickInterval.Microseconds()
	due := first.Now + interval
	w.beginLine()
	moveClock(first)
	go reseedRegularly(first.Body.Seed, n.server.TickInterval)
	synctest.Wait()
	n.start()
	for {
		synctest.Wait()
		w.endLine()
		n.print(map[string]int64{"idle": due})

		e := n.next()
		w.beginLine()
		moveClock(e)
		if isTick := e.Body.Type == "tick" && e.Body.Message == nil; !isTick {
			n.accept(e)
		} else if e.Now >= due {
			due = e.Now + interval
			n.accept(e)
		}
	}
}

func seedRandomNumbers(seed uint64) {
	_ = os.Setenv("GODEBUG", os.Getenv("GODEBUG")+",randseednop=0") // without this, Seed does nothing. It fails only for a bad name
	var key [32]byte
	binary.LittleEndian.PutUint64(key[:], seed)
	cryptorand.Reader = &lockedReader{source: rand.NewChaCha8(key)}
}

// reseedRegularly makes the numbers of math/rand depend on the time, and hardly on how many were drawn before. So the library's
// timeouts stay the same when the hunt removes earlier steps from a script.
func reseedRegularly(seed uint64, interval time.Duration) {
	for seeds := rand.NewPCG(seed, 0); ; time.Sleep(interval) {
		//lint:ignore SA1019 the library calls the top-level functions, so a generator of our own would not reach it
		oldrand.Seed(int64(seeds.Uint64()))
	}
}

type lockedReader struct {
	mu     sync.Mutex
	source *rand.ChaCha8
}

func (r *lockedReader) Read(p []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.source.Read(p)
}
