package hunt

import (
	"context"
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
)

// judge runs the ordinary check on the files while they grow. That ends the hunt at the first violation, and says which
// situations have not occurred yet.
type judge struct {
	checked    chan interim // nil unless a check is running
	cancel     context.CancelFunc
	checkedAt  time.Time
	checkedFor int64 // the size of the trace then

	occurred map[string]bool // by the name of a situation
}

type interim struct {
	reports []*report.Report
	panic   any
}

// beginCheck starts a check if one is due. Each reads the files from their start, so it waits until they have grown by a
// fifth. All checks together then cost six times as much as the last one.
func (h *hunt) beginCheck() {
	size := h.record.size
	if h.checked != nil || h.status.Timeout == 0 || size < h.checkedFor+h.checkedFor/5 || time.Since(h.checkedAt) < h.timeouts(2) {
		return
	}
	ctx, cancel := context.WithCancel(h.ctx)
	done := make(chan interim, 1)
	h.checked, h.cancel, h.checkedAt, h.checkedFor = done, cancel, time.Now(), size
	sources, o := check.Paths(h.record.Evidence()), h.Check
	go func() {
		var result interim
		defer func() {
			result.panic = recover()
			done <- result
		}()
		result.reports, _ = check.All(ctx, sources, o) // the last check reports what cannot be read
	}()
}

func (h *hunt) takeCheck(c interim) {
	h.cancel()
	h.checked = nil
	if c.panic != nil {
		panic(c.panic) // on this goroutine, so that the servers are ended first
	}
	h.occurred = map[string]bool{}
	for _, s := range report.SituationsOf(c.reports) {
		if s.Count > 0 {
			h.occurred[s.Name] = true
		}
	}
	if slices.ContainsFunc(c.reports, func(r *report.Report) bool { return r.Summary.Verdict == replay.Violation }) {
		h.giveUp("the hunt stopped early, at its first finding") // this prevents a pass if the whole trace does not confirm it
	}
}

// endCheck stops the check that is running.
func (h *hunt) endCheck() {
	if h.checked != nil {
		h.cancel()
		<-h.checked
	}
}
