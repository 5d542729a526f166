package main

import (
	"fmt"
	"io"
	"os"
	"sync/atomic"

	"github.com/dustin/go-humanize"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/metrics/memory"
	"github.com/tracecheck/tracecheck/report"
)

// memoryGuard interrupts a command that would need more memory than it may have.
type memoryGuard struct {
	exceeded atomic.Int64 // the limit, once it is reached
	stop     func()
	cleanUp  atomic.Pointer[func()] // removes the temporary files, if the process must end at once
}

// start begins to watch. limit is in bytes; 0 means what the machine allows.
func (g *memoryGuard) start(in *interrupt, limit int64, stderr io.Writer) {
	full := func(limit int64) {
		g.exceeded.Store(limit)
		in.request()
	}
	g.stop = memory.Guard(limit, full, func(int64) {
		report.Fprintf(stderr, "tracecheck: %v\n", g.err())
		if cleanUp := g.cleanUp.Load(); cleanUp != nil {
			(*cleanUp)()
		}
		os.Exit(3)
	})
}

func (g *memoryGuard) reached() bool { return g.exceeded.Load() > 0 }

func (g *memoryGuard) err() error {
	return fmt.Errorf("the input was not read to its end, because that needs more than %s of memory; check fewer logs at once, choose Raft groups with --group, or allow more with --memory",
		humanize.IBytes(uint64(g.exceeded.Load())))
}

// end stops watching, and returns the result of the command. Only a violation counts for more than the limit.
func (g *memoryGuard) end(result error) error {
	g.stop()
	if !g.reached() {
		return result
	}
	if e, ok := result.(exit); ok && e.code == 1 {
		return exit{1, g.err()}
	}
	return exit{3, g.err()}
}
