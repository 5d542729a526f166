package main

import (
	"errors"
	"fmt"
	"os"
	"sync"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/ingest/metadatalog"
)

// checkFollowable returns an error unless every job is a regular text file.
func (f *checkFlags) checkFollowable(jobs []*check.Job) error {
	for _, j := range jobs {
		info, err := os.Stat(j.Path)
		switch {
		case j.Path == "-" || isTopic(j.Path):
			return exit{2, fmt.Errorf("--follow is for files; %s needs no flag: standard input is always followed, and a topic takes follow=true", j.Path)}
		case metadatalog.Is(j.Path):
			return exit{2, fmt.Errorf("--follow: %s is not a log of lines", j.Title())}
		case err != nil:
			return exit{3, err}
		case !info.Mode().IsRegular():
			return exit{2, fmt.Errorf("--follow: %s is not a file", j.Path)}
		}
	}
	return nil
}

// liveChecks checks several live traces, one goroutine each. A goroutine holds the turn mutex except while it waits for
// input, so outputs and reports need no locks of their own.
type liveChecks struct {
	turn  sync.Mutex
	ended []chan struct{} // by trace; closed when its check ends
	errs  []error
	crash any // a recovered panic, which wait raises again

	all       sync.WaitGroup
	interrupt *interrupt
	metrics   *metrics // nil if none are served
}

func (r *checkRun) liveChecks() *liveChecks {
	r.side = &liveChecks{interrupt: r.interrupt, metrics: r.metrics}
	return r.side
}

// begin starts one more check. The caller must not hold turn.
func (s *liveChecks) begin(check func(number int) error) {
	s.turn.Lock()
	number, ended := len(s.ended), make(chan struct{})
	s.ended = append(s.ended, ended)
	if s.metrics != nil {
		s.metrics.grow(number + 1)
	}
	s.turn.Unlock()
	s.all.Go(func() {
		s.turn.Lock()
		defer s.turn.Unlock()
		defer close(ended)
		defer func() {
			if p := recover(); p != nil { // wait panics with it
				s.crash = p
				s.interrupt.request()
			}
		}()
		if err := check(number); err != nil {
			s.errs = append(s.errs, err)
			s.interrupt.request()
		}
	})
}

// wait waits until all have ended.
func (s *liveChecks) wait() error {
	s.all.Wait()
	if s.crash != nil {
		panic(s.crash)
	}
	return errors.Join(s.errs...)
}

// follow checks files that are being written, all at the same time, until it is interrupted.
func (r *checkRun) follow(jobs []*check.Job) error {
	side := r.liveChecks()
	for _, j := range jobs {
		side.begin(func(number int) error { return r.trace(j, number) })
	}
	return side.wait()
}

// waitForEarlier waits for all earlier traces, so that reports come in a fixed order.
func (r *checkRun) waitForEarlier(number int) {
	if r.side == nil || number == 0 {
		return
	}
	before := r.side.ended[number-1]
	r.side.turn.Unlock()
	<-before
	r.side.turn.Lock()
}

// tail opens a file to be followed.
func (r *checkRun) tail(path string, from ingest.Spot, number int) (*pipe, error) {
	tail, err := ingest.NewTail(path, from, r.interrupt.ctx.Done())
	if err != nil {
		return nil, err
	}
	if r.metrics != nil {
		r.metrics.trace(number).tail.Store(tail)
	}
	live := r.interrupt.stdin(tail)
	live.turn, live.tail = &r.side.turn, tail
	return live, nil
}

// resume follows a file from where --state says that the last run stopped.
func (r *checkRun) resume(j *check.Job, number int, given *check.Choice) error {
	kept, err := r.kept(j.Path, given)
	if err != nil {
		return r.reportUnreadable(j.Path, number, fmt.Errorf("--state: %w", err))
	}
	live, d, err := kept.open(number)
	if err != nil {
		defer kept.countStored(check.Unreadable(j.Path, err))
		return r.reportUnreadable(j.Path, number, err)
	}
	if _, err = r.examine(kept.trace, d, live, number, false); err == nil {
		kept.countStored(d.Report)
	}
	return err
}
