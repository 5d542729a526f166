package hunt

import (
	"context"
	"fmt"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
)

// checks runs the ordinary check on the files of a run. On the real clock it does so while they grow. That ends the hunt at the
// first violation, and says which situations have not occurred yet. On the virtual clock it does so once, at the end.
type checks struct {
	checked    future[[]*report.Report] // nil unless a check is running
	cancel     context.CancelFunc
	checkedAt  time.Duration
	checkedFor int64 // the size of the files then

	crashed    bool   // a server has ended by itself
	stalled    bool   // the cluster did not recover
	finding    string // the id of the gravest rule that is broken, or one of the two below; empty if there is none
	anomaly    string // of a history, such as "stale read"; empty for any other finding
	proved     bool   // that is a violation or an alarm
	foundAfter int    // how many steps it took; not positive if it took all
	passed     bool
}

// The findings that are no rules.
const (
	noProgress    = "no progress"
	unfinishedRun = "unfinished"
)

// The kinds of findings in a history.
const (
	staleRead      = "stale read"
	lostWrite      = "lost write"
	unwrittenValue = "value that nobody wrote"
)

// future yields the result of another goroutine. If that has panicked, so does the function, where the servers are ended first.
type future[T any] chan func() T

func begin[T any](work func() T) future[T] {
	done := make(future[T], 1)
	go func() {
		defer func() {
			if cause := recover(); cause != nil {
				stack := debug.Stack()
				done <- func() T { panic(fmt.Sprintf("%v\n%s", cause, stack)) }
			}
		}()
		result := work()
		done <- func() T { return result }
	}()
	return done
}

func (f future[T]) wait() T { return (<-f)() }

func (r *run) reports(ctx context.Context) []*report.Report {
	reports, _ := check.All(ctx, check.Paths(r.record.Evidence()), r.Check) // the last check reports what cannot be read
	return reports
}

func provesFault(r *report.Report) bool {
	return r.Summary.Verdict == replay.Violation || r.Summary.Verdict == replay.Alarm
}

// anomalyOf returns the kind of a finding in a history, with which its message begins.
func anomalyOf(f *report.Finding) string {
	for _, kind := range []string{staleRead, lostWrite, unwrittenValue} {
		if strings.HasPrefix(f.Message, kind) {
			return kind
		}
	}
	return ""
}

func showsLostWrite(r *report.Report) bool {
	f := gravest(r.Findings)
	return provesFault(r) && f != nil && anomalyOf(f) == lostWrite
}

// beginCheck starts a check if one is due. Each reads the files from their start, so it waits until they have grown by a
// fifth. All checks together then cost six times as much as the last one.
func (r *run) beginCheck() {
	size := r.record.size
	if r.checked != nil || r.due == 0 || size < r.checkedFor+r.checkedFor/5 || r.now()-r.checkedAt < r.timeouts(2) {
		return
	}
	ctx, cancel := context.WithCancel(r.ctx)
	r.cancel, r.checkedAt, r.checkedFor = cancel, r.now(), size
	r.checked = begin(func() []*report.Report { return r.reports(ctx) })
}

func (r *run) takeCheck(reports []*report.Report) {
	r.cancel()
	r.checked, r.situations = nil, report.SituationsOf(reports)
	switch {
	case slices.ContainsFunc(reports, showsLostWrite): // a server that lags may have served those reads, so the run ends by reading back
		r.spareWrittenKeys()
		r.due = min(r.due, r.now())
	case slices.ContainsFunc(reports, provesFault):
		r.giveUp("the hunt stopped early, at its first finding") // this prevents a pass if the whole trace does not confirm it
	}
}

// endCheck stops the check that is running.
func (r *run) endCheck() {
	if r.checked != nil {
		r.cancel()
		<-r.checked
	}
}

// checkOnce judges a run that has ended. If the check is cancelled, the run does not count.
func (r *run) checkOnce() {
	reports := r.reports(r.ctx)
	if r.ctx.Err() != nil {
		return
	}
	r.runs, r.situations = 1, report.SituationsOf(reports)
	if r.stalled {
		r.finding = noProgress
	} else if r.stopped && !r.crashed {
		r.finding = unfinishedRun
	}
	var cited citations
	for _, checked := range reports {
		if f := gravest(checked.Findings); f != nil && !r.proved {
			r.finding, r.anomaly, r.proved = f.Rule.ID, anomalyOf(f), provesFault(checked)
			r.foundAfter = slices.IndexFunc(r.linesAtStep, func(p lineCounts) bool { return p.isAfter(f) })
			cited = citationsOf(f)
		}
	}
	if r.finding != "" {
		r.weighSteps(cited)
	}
	r.passed = !r.stopped && len(reports) > 0 && !slices.ContainsFunc(reports, func(checked *report.Report) bool { return checked.ExitCode() != 0 })
	if !r.passed && r.finding == "" {
		r.undecided = 1
	}
}
