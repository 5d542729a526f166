// Package member runs a check as a member of a Kafka consumer group. When a rebalance moves a partition, its new owner
// continues from the saved states.
package member

import (
	"context"
	"fmt"
	"io"
	"maps"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/checkpoint"
	"github.com/tracecheck/tracecheck/checkpoint/freeze"
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/metrics"
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/saved"
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/source"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
)

// Settings say what a member checks, and where its results go. The functions are called one at a time.
type Settings struct {
	Topic   *source.Topic
	Saved   saved.Settings  // with the options of the check
	Memory  int64           // the budget of the process, in bytes
	Metrics *metrics.Server // nil if none are served

	Found func(*report.Report, *report.Finding) error // for each finding that no member has reported yet
	End   func(*report.Report) error                  // for each key, at the end
	Log   io.Writer                                   // gets news of the consumer group, and the summary

	// Both are nil if nobody waits for events.
	Event func(trace string, e check.Event)
	Tick  func() // called about once a second
}

// Outcome is what a member knows beyond the reports of its keys.
type Outcome struct {
	Earlier      bool // an earlier run found a violation that no report covers
	Damaged      bool // a saved state was lost, or a save has failed
	Unrecognised bool // some records belong to no trace, because no adapter reads them
}

// groupRun is a member while it runs.
type groupRun struct {
	Settings
	options check.Options
	store   checkpoint.Store

	states  *freeze.Plan
	form    checkpoint.Form
	loading sync.Mutex // one partition loads at a time, because that holds all its compressed states

	saveFailed atomic.Bool

	ctx    context.Context // of the whole run
	cancel context.CancelFunc

	mu     sync.Mutex     // guards the fields below and the outputs
	shares map[int]*share // by partition number
	left   map[int]bool   // assigned partitions that are not yet read to their end
	err    error          // the first error
	crash  any            // the first panic
}

// Run checks the topic until ctx is done. Without follow=true, it stops at the end of the assigned partitions.
func Run(ctx context.Context, s Settings) (Outcome, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	u := s.Topic
	s.Saved.ServerHeader = u.Client.ServerHeader
	if u.Client.ServerHeader != "" && s.Saved.Options.Spec != nil {
		return Outcome{}, check.OptionError{Err: fmt.Errorf("%s: server= cannot be used with --spec, which needs the steps of a key in their order", u.Name)}
	}
	g := &groupRun{Settings: s, options: s.Saved.Options, ctx: ctx, cancel: cancel, shares: make(map[int]*share)}
	u.Client.Waiting = g.waiting
	var err error
	if g.store, err = g.openStore(); err != nil {
		return Outcome{}, fmt.Errorf("%s: %w", u.Name, err)
	}
	defer g.store.Close()
	defer g.release()
	if g.states, g.form, err = s.Saved.Form(g.options.Adapter); err != nil {
		return Outcome{}, check.OptionError{Err: err}
	}
	// The code of the program takes memory too, which Go's limit does not count. A lower GOMEMLIMIT stays.
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(min(debug.SetMemoryLimit(-1), s.Memory-codeSize)))
	m, err := g.join()
	if err != nil {
		return Outcome{}, check.OptionError{Err: fmt.Errorf("%s: %w", u.Name, err)}
	}
	g.publish(u.Name, check.Event{Kind: check.Following, Text: fmt.Sprintf("following %s as a member of group %s", u.Name, u.Group)})
	<-ctx.Done()
	m.leave() // waits until every partition is saved
	if g.crash != nil {
		panic(g.crash)
	}
	if g.err != nil {
		return Outcome{}, fmt.Errorf("%s: %w", u.Name, g.err)
	}
	return g.finish()
}

const (
	codeSize = 24 << 20
	// Active keys get one part in activeShare of --memory. The rest is for garbage, fetched records and the index of idle keys.
	activeShare = 3
)

// begin starts a goroutine for each assigned partition. They run until the next rebalance.
func (g *groupRun) begin(gen *generation, mine []int) {
	g.mu.Lock()
	g.release()
	g.left = make(map[int]bool)
	for _, number := range mine {
		g.left[number] = true
	}
	g.mu.Unlock()
	g.logf("generation %d of group %s: %s", gen.id, g.Topic.Group, partitions(mine))
	if len(mine) == 0 && !g.Topic.Follow {
		g.cancel()
	}
	for _, number := range mine {
		gen.running.Go(func() {
			defer func() {
				if p := recover(); p != nil {
					g.mu.Lock()
					g.crash = p
					g.mu.Unlock()
					g.cancel()
				}
			}()
			if err := g.hold(gen, number, int(g.Memory)/activeShare/len(mine)); err != nil {
				g.fail(fmt.Errorf("partition %d: %w", number, err))
			}
		})
	}
}

// partitions formats a list: "partitions 0, 3".
func partitions(numbers []int) string {
	switch len(numbers) {
	case 0:
		return "no partition"
	case 1:
		return fmt.Sprintf("partition %d", numbers[0])
	}
	return "partitions " + strings.Trim(strings.Join(strings.Fields(fmt.Sprint(numbers)), ", "), "[]")
}

// logf prints a message about the consumer group.
func (g *groupRun) logf(format string, args ...any) {
	g.mu.Lock()
	defer g.mu.Unlock()
	report.Fprintf(g.Log, "tracecheck: "+format+"\n", args...)
}

func (g *groupRun) waiting(err error) { g.logf("%v; still trying", err) }

// fail records the first error and ends the run.
func (g *groupRun) fail(err error) {
	g.mu.Lock()
	if g.err == nil {
		g.err = err
	}
	g.mu.Unlock()
	g.cancel()
}

// hold checks a partition for as long as this member has it.
func (g *groupRun) hold(gen *generation, number, budget int) error {
	ctx, cancel := context.WithCancel(gen.ctx)
	defer cancel()
	s, err := g.loadShare(ctx, number, budget)
	if err != nil {
		if ctx.Err() != nil {
			return nil
		}
		return err
	}
	g.mu.Lock()
	g.shares[number] = s
	g.mu.Unlock()
	if g.Metrics != nil {
		s.metrics = g.Metrics.Add()
		defer g.Metrics.Remove(s.metrics) // another member has the partition then
	}
	var clock sync.WaitGroup
	clock.Go(func() { s.maintain(ctx, gen) })
	err = s.read(ctx)
	if err == nil && ctx.Err() == nil { // the partition is read to its end
		s.saveAndCommit(gen)
		g.end(number)
		<-ctx.Done() // its metrics stay until the others are read
	}
	cancel()
	clock.Wait()
	s.saveAndCommit(gen)
	return err
}

// end notes that a partition has been read to its end.
func (g *groupRun) end(number int) {
	g.mu.Lock()
	delete(g.left, number)
	all := len(g.left) == 0
	g.mu.Unlock()
	if all {
		g.cancel()
	}
}

// print writes a finding to the outputs, which all partitions share.
func (g *groupRun) print(r *report.Report, f *report.Finding) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.Found(r, f)
}

// release forgets the partitions of a generation that has ended.
func (g *groupRun) release() {
	for _, s := range g.shares {
		s.kept.Close()
	}
	clear(g.shares)
}

// finish reports on the keys that this member owns at the end, including what earlier owners checked.
func (g *groupRun) finish() (out Outcome, err error) {
	t := tally{verdicts: make(map[replay.Verdict]int), before: saved.Violations{}}
	out.Damaged = g.saveFailed.Load()
	for _, number := range slices.Sorted(maps.Keys(g.shares)) {
		s := g.shares[number]
		t.partitions++
		t.before.Read(s.kept)
		out.Damaged = out.Damaged || s.kept.LostStates() > 0
		for why, n := range s.skippedRecords.Count {
			t.read, t.ignored = t.read+n, t.ignored+n
			if why == whyUnknown {
				t.ignored, t.unrecognised = t.ignored-n, t.unrecognised+n
			}
		}
		err := s.each(func(k *keyed) error {
			s.drop(k)
			return g.finishKey(k, &t)
		})
		if err != nil {
			return out, err
		}
	}
	out.Earlier = len(t.before) > 0
	out.Unrecognised = t.unrecognised > 0
	return out, t.write(g.Log, g.Topic.Name)
}

// finishKey reports on one key.
func (g *groupRun) finishKey(k *keyed, t *tally) error {
	if err := k.Finish(); err != nil {
		return err
	}
	r := k.Report
	t.add(r)
	return g.End(r)
}
