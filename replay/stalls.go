package replay

import (
	"cmp"
	"maps"
	"slices"

	"github.com/tracecheck/tracecheck/internal/stall"
	"github.com/tracecheck/tracecheck/spec"
)

// This file reports where a recorded run is stuck at its end, such as a lock that is never released. Package stall finds those
// waits.

// progress is what a recording shows of how its run ends. It changes no verdict.
type progress struct {
	watcher    stall.Watcher
	gaps       int // how many the trace had when the watcher began
	locks      map[spec.ID]heldLock
	testResult string
}

type heldLock struct {
	takenAt string // a place in the server's code
	line    spec.Ref
}

// watchProgress takes a state or a call. A lost line may have ended any wait, so the watcher begins anew after one.
func (c *Checker) watchProgress(t *trial, a *spec.Action) {
	p := &t.progress
	if p.gaps != c.gaps || a.Flags&(spec.LinesLost|spec.OwnLinesLost) != 0 {
		p.watcher, p.gaps = stall.Watcher{}, c.gaps
	}
	p.watcher.See(t.group, a)
}

// takeRemark takes a line about a lock or about the test, and reports whether it was one.
func (p *progress) takeRemark(a *spec.Action, call *spec.Call) bool {
	switch {
	case call.TestResult != "":
		p.testResult = call.TestResult
	case call.LockedAt != "":
		if p.locks == nil {
			p.locks = make(map[spec.ID]heldLock)
		}
		p.locks[a.Server] = heldLock{call.LockedAt, a.Ref}
	case call.Unblocked:
		delete(p.locks, a.Server)
	default:
		return false
	}
	return true
}

// noteStalls adds the stalls of a group to a summary. A held lock explains whatever else its server fails to do.
func (t *trial) noteStalls(s *Summary) {
	p, g := &t.progress, t.group
	s.TestResult = cmp.Or(p.testResult, s.TestResult)
	var stalls []stall.Stall
	for _, id := range slices.Sorted(maps.Keys(p.locks)) {
		stalls = append(stalls, stall.HeldLock(g, id, p.locks[id].takenAt, p.locks[id].line))
	}
	if hasAllCallsInOrder := g.Complete && !g.Apart; hasAllCallsInOrder {
		for _, found := range p.watcher.Stalls(g) {
			if !slices.ContainsFunc(stalls, func(told stall.Stall) bool { return told.Server == found.Server }) {
				stalls = append(stalls, found)
			}
		}
	}
	s.Stalls = append(s.Stalls, stalls...)
}
