package merge

import (
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/roster"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/order"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/own"
)

// Arrivals is the lines of one server that have arrived. The offset of a row is its ref, less one.
type Arrivals interface {
	ingest.Feed
	Arrived() time.Duration // when the last row did
}

// growing is a member whose log is still being written. It gives the order only the lines that are there.
type growing struct {
	*member
	arrivals Arrivals
}

// Ahead implements [order.Lines].
func (g growing) Ahead(k int) *order.Line {
	for (g.count <= k || g.awaitsTime()) && g.arrivals.Ready() && g.read() {
		g.slot(g.count - 1).line.Arrived = int64(g.arrivals.Arrived())
	}
	if g.count <= k {
		return nil
	}
	return &g.slot(k).line
}

// Live is a [Merge] of logs that are still being written. Its lines come from [Live.Release], and it may gain servers.
type Live struct{ *Merge }

// NewLive returns a merge that has no server yet.
func NewLive(groups *spec.Groups) Live {
	c := &Merge{groups: groups, ordered: groups, byServer: map[string]*member{}, size: -1, refs: newEndlessRefs()}
	c.order = order.NewMerge(groups, nil, nil)
	return Live{c}
}

// AddServer adds a server without any file, and returns its number.
func (c Live) AddServer(s *roster.Server, decoder decode.Decoder, from Arrivals) (server int) {
	m := c.add(s)
	m.Stream = &decode.Stream{Source: ingest.NewFeed(from, s.Name, 0), Decoder: decoder}
	if m.begin(); len(c.members) == 1 {
		c.order = order.NewMerge(c.ordered, nil, nil)
	}
	c.order.Add(s.Name, growing{m, from})
	return len(c.members) - 1
}

// AddFiles gives a server more files, and returns the number of the first. heading is that of the first; see
// [roster.Server.Heading]. logs has the label of each; see [roster.Log.Label].
func (c Live) AddFiles(server int, files, logs []string, heading uint64) (first int) {
	first = len(c.files)
	m := c.members[server]
	if !slices.Contains(c.of, m) {
		m.number = first
	}
	for i, file := range files {
		c.addFile(m, file, logs[i], heading)
		heading = 0
	}
	return first
}

// HasRoom reports whether so many more files can be added.
func (c Live) HasRoom(files int) bool { return len(c.files)+files <= maxEndlessFiles }

// Has reports whether a server has a log.
func (c Live) Has(server string) bool { return c.byServer[server] != nil }

// FirstLine returns the ref of the first line of a file.
func (c Live) FirstLine(file int) spec.Ref { return c.refs.of(file, 1) }

// Release returns the next line that arrived at or before due, or an older one.
func (c Live) Release(due time.Duration, rec *ingest.Record, a *spec.Action) (out adapters.Outcome, ok bool) {
	i := c.order.Release(int64(due))
	if i < 0 {
		return out, false
	}
	out = c.deliver(i, rec, a)
	if step, ok := a.Own.(*own.Step); ok {
		c.doubt(step, c.Time())
	}
	return out, true
}

// Holds reports whether lines of a server were taken from its arrivals, and are not released yet.
func (c Live) Holds(server int) bool { return c.members[server].count > 0 }

// HoldsOlder reports whether a line from before a time is waiting. One that waits for a send lets younger ones go first.
func (c *Merge) HoldsOlder(than int64) bool {
	return slices.ContainsFunc(c.members, func(m *member) bool {
		return m.count > 0 && m.slot(0).line.Time != 0 && m.slot(0).line.Time < than
	})
}

// Progress says how many lines came too late to be put in order.
func (c Live) Progress() order.Progress { return c.order.Progress() }

// Shrink frees the slots of a long look ahead, and the entries that each of them has held.
func (c Live) Shrink() {
	const few = 8
	for _, m := range c.members {
		if len(m.ring) <= few || m.count >= few/2 {
			continue
		}
		ring := make([]*slot, few)
		for k := range ring {
			ring[k] = &slot{}
			if k < m.count {
				ring[k] = m.slot(k)
			}
		}
		m.ring, m.from = ring, 0
	}
}

// doubt marks a step of a specification if an earlier one may be missing. Unlike the rules of Raft, any step may depend
// on any other. Only a logical clock without gaps shows that none is still on its way.
func (c Live) doubt(step *own.Step, clock int64) {
	quiet := slices.ContainsFunc(c.members, func(m *member) bool { return m != c.last && m.count == 0 })
	c.gapped = quiet && (c.gapped || clock > c.front+1)
	if c.gapped || clock < c.front {
		step.Hidden = "an earlier line of another log may not have arrived in time; check the finished files"
	}
	c.front = max(c.front, clock)
}
