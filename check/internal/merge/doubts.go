package merge

import (
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/check/internal/roster"
	"github.com/tracecheck/tracecheck/spec"
)

// A violation compares lines, and so takes them for lines of one cluster in their true order. This file says when they may not be.

// Unless says what else would explain a violation that rests on some lines, or returns "".
func (c *Merge) Unless(lines []spec.Ref) string {
	first, last := slices.Min(lines), slices.Max(lines)
	switch {
	case slices.ContainsFunc(c.losses.rebuilds, func(border spec.Ref) bool { return first < border && border <= last }):
		return "the cluster was built again between these lines: all servers started without their data, and none went on with the old one"
	case slices.Contains(c.losses.removed, last):
		return "the server had been removed before this start: another log shows its removal, and their clocks could not be compared"
	case c.mayBeOfTwoRuns(lines):
		return "these logs are from two runs with the same ids: they have no time in common, and nothing proves that a clock is off"
	}
	return ""
}

// losses follows the starts without data of servers that had some.
type losses struct {
	empty    []*member  // since the last step of a server that has its data
	since    spec.Ref   // the start of the first of those
	rebuilds []spec.Ref // from where on all servers were empty

	latest  map[spec.ID]emptyStart // of each server whose start is a step
	removed []spec.Ref             // those of them that may have come after a removal
}

// seeLoss takes a line that is a step, or says something of the life of a group.
func (c *Merge) seeLoss(m *member, a *spec.Action, isStep bool) {
	l := &c.losses
	startsEmpty := a.StartsAfresh() && a.Lifetime != spec.Dissolves || isStep && a.StartsEmpty()
	switch isEmpty := slices.Contains(l.empty, m); {
	case a.Lifetime == spec.Retires:
		if start, ok := l.latest[c.removedBy(a)]; ok && start.by != m && !(c.isMeasured(m) && c.isMeasured(start.by)) {
			l.removed = append(l.removed, start.ref)
		}
	case m.hadTerm && !isEmpty && startsEmpty:
		if l.empty = append(l.empty, m); len(l.empty) == 1 {
			l.since = a.Ref
		}
		if len(l.empty) == len(c.members) && len(c.members) > 1 {
			l.rebuilds, l.empty = append(l.rebuilds, l.since), nil
		}
	case isStep && !isEmpty && l.empty != nil && roster.TermOf(a) > 0:
		l.empty = nil
	}
	if isStep && m.hadTerm && a.StartsEmpty() {
		if l.latest == nil {
			l.latest = map[spec.ID]emptyStart{}
		}
		l.latest[a.Server] = emptyStart{m, a.Ref}
	}
	m.hadTerm = m.hadTerm || isStep && roster.TermOf(a) > 0
}

// removedBy returns the member that a line removes.
func (c *Merge) removedBy(a *spec.Action) spec.ID {
	if h, ok := a.Own.(*spec.Holding); ok && h.Members != nil {
		return c.groups.List[a.Group].Find(h.Members.Applied.Member)
	}
	return a.Peer
}

func (c *Merge) isMeasured(m *member) bool {
	_, measured := c.ClockError(m.server.Name)
	return measured
}

// betweenRuns is the least time between two logs that may be from different runs. Excerpts of one run need not overlap.
const betweenRuns = int64(10 * time.Minute)

// mayBeOfTwoRuns reports whether some lines are from two logs that are far apart by their own times. One clock may be off, or the
// logs are from two runs of one configuration, which has the same ids each time. Shared events do not tell, since two runs begin
// with the same terms at the same pace. Only the difference of two time zones is no chance.
func (c *Merge) mayBeOfTwoRuns(lines []spec.Ref) bool {
	var logs []*member
	for _, ref := range lines {
		file, _ := c.refs.split(ref)
		if m := c.of[file]; m.ordinary && m.span.first != 0 {
			logs = append(logs, m)
		}
	}
	for _, a := range logs {
		for _, b := range logs {
			gap := b.span.first + b.ahead - (a.span.last + a.ahead)
			if gap > betweenRuns && !(a.isCorrected() && b.isCorrected() && roster.IsZone(b.ahead-a.ahead)) {
				return true
			}
		}
	}
	return false
}

// isCorrected reports whether the times of a server are right, as far as its events show.
func (m *member) isCorrected() bool { return m.clock.Measured && !m.uncorrected() }
