package plain

import (
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// Only a leader takes the step ClientRequest. But many programs log each request under that name, also one that they refuse or
// forward. If the line has no index, only its log tells which it is.

// passesRequestOn reports whether a ClientRequest with the state c has reached a server that does not lead, and may have left its log as it was.
func (d *decoder) passesRequestOn(c spec.State) bool {
	d.readLog(&c)
	switch {
	case c.Role == spec.UnknownRole, c.Role == spec.Leader, !has(c, spec.HasLastIndex):
		return false
	case c.LastIndex <= max(d.s.end, d.s.unwritten.last.Index), (d.c.earlyHandler != "" || d.c.logsEarly) && d.s.followed == d.s.term:
		return true
	}
	leader := d.leaderOf(c.LastTerm)
	mayBeOfLeader := !d.c.Complete || leader == nil && !d.c.WholeRun || leader != nil && leader != d.s && c.LastIndex <= leader.end
	return (d.isRecorded() || d.headers != nil) && (mayBeOfLeader || d.s.recorded.hasRequest && !conventions.LogsFollowWrites(&d.c.Recording))
}

// testForwarded doubts the log in c, if it has grown since such a request, and no leader has brought the new entry.
func (d *decoder) testForwarded(c spec.State) {
	s, term := d.s, d.s.forwardedIn
	s.forwardedIn = 0
	mayTakeEntries := d.l.event.Step == names.AppendEntries || d.l.event.Step.Topic() == names.OfLog || max(s.led, s.followed, s.writes.unansweredIn) >= term
	if d.c.Complete && c.LastIndex > s.end && c.LastTerm == term && !mayTakeEntries && !s.writes.hasSnapshot {
		d.raise("forwarded", fmt.Sprintf("the log of %s has grown since its ClientRequest, although it does not lead term %d", d.c.NameOf(s.id), term))
	}
}
