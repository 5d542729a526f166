package replay

import (
	"cmp"
	"maps"
	"slices"

	"github.com/tracecheck/tracecheck/internal/conventions"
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

// watchProgress takes a state before the machine does, or a call after the message check. A lost line may have ended any wait, so
// the watcher begins anew after one.
func (c *Checker) watchProgress(t *trial, a *spec.Action) {
	p := &t.progress
	if p.gaps != c.gaps || a.Flags&(spec.LinesLost|spec.OwnLinesLost) != 0 {
		p.watcher, p.gaps = stall.Watcher{}, c.gaps
	}
	view := t.stallView()
	view.Time = c.Time
	if call, isCall := a.Own.(*spec.Call); isCall {
		request, reply := t.messageCheck.Resolve(call)
		p.watcher.SeeCall(&view, a, call, &request, &reply)
	} else {
		p.watcher.SeeState(&view, a)
	}
}

// NoteTransfer says that a line which is not replayed hands over the leadership of a group. Early elections are then no stall.
func (c *Checker) NoteTransfer(group uint32) {
	if int(group) < len(c.trials) && c.trials[group] != nil {
		c.trials[group].progress.watcher.SeeTransfer()
	}
}

func (t *trial) stallView() stall.View {
	view := stall.View{Book: t.first.Book}
	if t.messageCheck != nil {
		view.EmptyLog, view.IsCommitGuessed = t.messageCheck.Numbering()
	}
	return view
}

// showsProgress reports whether every line is there, and in order. Lines with the same time may be swapped, which no long wait notices.
func (t *trial) showsProgress() bool {
	g := t.group
	isInOrder := !g.Apart && !g.Conventions.Denies(conventions.InOrder)
	if g.Conventions.Holds(conventions.InOrder) { // the header promises one clock for all files
		isInOrder = g.Counted // the reader clears Counted if the files were joined end to end
	}
	return g.Complete && isInOrder && !g.Recording.CallsBeside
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
	for _, id := range slices.Sorted(maps.Keys(p.locks)) {
		s.Stalls = append(s.Stalls, stall.HeldLock(g, id, p.locks[id].takenAt, p.locks[id].line))
	}
	if t.showsProgress() {
		view := t.stallView()
		s.LeaderlessTerms = max(s.LeaderlessTerms, p.watcher.LeaderlessTerms(&view))
		for _, found := range p.watcher.Stalls(&view) {
			if _, isLocked := p.locks[g.Find(found.Server)]; !isLocked {
				s.Stalls = append(s.Stalls, found)
			}
		}
	}
	slices.SortStableFunc(s.Stalls, func(a, b stall.Stall) int { return stallRanks[a.Stage] - stallRanks[b.Stage] })
}

// stallRanks orders stalls by their evidence. A silent server may just have been stopped.
var stallRanks = map[stall.Stage]int{stall.Lock: -1, stall.Silent: 1}
