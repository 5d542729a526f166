package merge

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/roster"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/spec"
)

// A violation compares lines, and so takes them for lines of one cluster in their true order. This file says when they may not be.

// Assumed returns what the order of the lines so far rests on.
func (c *Merge) Assumed() (list assume.List) {
	const oneGeneration = "the cluster was not built again between these lines"
	if c.mayBeRebuilt() {
		list = append(list, assume.Assumption{Kind: assume.OneGeneration, Text: oneGeneration,
			Unless: "the cluster was built again: most servers started without their data, and the times do not show which lines came before that"})
	}
	list = append(list, c.assumedOfLogs()...)
	for _, border := range c.losses.rebuilds {
		list = append(list, assume.Assumption{Kind: assume.OneGeneration, A: assume.Lines{To: border - 1}, B: assume.Lines{From: border}, Text: oneGeneration,
			Unless: "the cluster was built again between these lines: all servers started without their data, and none went on with the old one"})
	}
	for _, start := range c.losses.removed {
		list = append(list, assume.Assumption{Kind: assume.InOrder, A: assume.Lines{From: start, To: start}, Text: "the server was still a member at this start",
			Unless: "the server had been removed before this start: another log shows its removal, and their clocks could not be compared"})
	}
	return append(list, roster.OneRun(c.runs())...)
}

// assumedOfLogs returns what the decoders of the logs assume, each kind once. One log in the wrong order spoils that of all.
func (c *Merge) assumedOfLogs() (list assume.List) {
	for _, m := range c.members {
		if m.Stream == nil {
			continue
		}
		for _, guess := range m.Assumed() {
			if list.Of(guess.Kind) == nil {
				list = append(list, guess)
			}
		}
	}
	return list
}

// LogOf returns the label of the log that has a line; see [roster.Log.Label].
func (c *Merge) LogOf(ref spec.Ref) string {
	file, _ := c.refs.split(ref)
	return c.logs[file]
}

// LogsOfWriter returns the labels of all logs of the server that has written a line.
func (c *Merge) LogsOfWriter(ref spec.Ref) (logs []string) {
	file, _ := c.refs.split(ref)
	for i, m := range c.of {
		if m == c.of[file] {
			logs = append(logs, c.logs[i])
		}
	}
	return logs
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

// runs divides the servers where none of their logs has a line, by their own times. One clock may be off, or the logs are from
// two runs of one configuration, which has the same ids each time. Shared events do not tell, since two runs begin with the
// same terms at the same pace. Only the difference of two time zones is no chance.
func (c *Merge) runs() (runs [][]*roster.Server) {
	dated := slices.DeleteFunc(slices.Clone(c.members), func(m *member) bool { return !m.ordinary || m.span.first == 0 })
	slices.SortStableFunc(dated, func(a, b *member) int { return cmp.Compare(a.span.first+a.ahead, b.span.first+b.ahead) })
	runOf := map[*member]int{}
	var latest *member // its log goes on for longest
	for i, m := range dated {
		if latest != nil && m.span.first+m.ahead <= latest.span.last+latest.ahead+reaction {
			runOf[m] = runOf[latest]
		} else if k := slices.IndexFunc(dated[:i], m.isInOtherZone); k >= 0 {
			runOf[m] = runOf[dated[k]]
		} else {
			runOf[m], runs = len(runs), append(runs, nil)
		}
		runs[runOf[m]] = append(runs[runOf[m]], m.server)
		if latest == nil || m.span.last+m.ahead > latest.span.last+latest.ahead {
			latest = m
		}
	}
	return runs
}

func (m *member) isInOtherZone(other *member) bool {
	return m.isCorrected() && other.isCorrected() && roster.IsZone(m.ahead-other.ahead)
}

// isCorrected reports whether the times of a server are right, as far as its events show.
func (m *member) isCorrected() bool { return m.clock.Measured && !m.uncorrected() }
