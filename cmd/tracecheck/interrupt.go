package main

import (
	"context"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"
)

// interrupt is a request to stop reading, report what is known, and exit cleanly. Ctrl-C, SIGTERM and
// SIGHUP make it.
type interrupt struct {
	requested atomic.Bool
	ctx       context.Context // cancelled after the flag above is set
	cancel    context.CancelFunc

	listening atomic.Bool // the command stops by itself; otherwise a signal exits at once
	ctrlC     atomic.Bool // a person asked, not a supervisor
	ending    atomic.Bool // the reports are written, so nothing is left to interrupt

	cleanUp atomic.Pointer[func()] // removes the temporary files of a command that does not listen
}

func newInterrupt() *interrupt {
	in := &interrupt{}
	in.ctx, in.cancel = context.WithCancel(context.Background())
	return in
}

// listen returns the context that a signal cancels. By calling it, a command promises to end when that
// happens.
func (in *interrupt) listen() context.Context {
	in.listening.Store(true)
	return in.ctx
}

// request asks the command to stop reading.
func (in *interrupt) request() {
	in.requested.Store(true)
	in.cancel()
}

// catch handles signals until the process exits. The default handler would exit without a report.
func (in *interrupt) catch() {
	signals := make(chan os.Signal, 4)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	if !signal.Ignored(syscall.SIGHUP) { // as nohup asks
		signal.Notify(signals, syscall.SIGHUP)
	}
	go func() {
		for s := range signals {
			if in.signal(s) {
				in.requested.Store(true)
				if cleanUp := in.cleanUp.Load(); cleanUp != nil {
					(*cleanUp)()
				}
				os.Exit(130)
			}
		}
	}()
}

// signal handles one signal. It returns true if the program must exit at once, because no command listens
// or Ctrl-C was pressed again. Supervisors often send two signals, so only a second Ctrl-C counts.
func (in *interrupt) signal(s os.Signal) (now bool) {
	switch {
	case in.ending.Load():
		return false
	case !in.listening.Load(), s == os.Interrupt && in.ctrlC.Load():
		return true
	}
	if s == os.Interrupt {
		in.ctrlC.Store(true)
	}
	in.request()
	return false
}
