package check

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/order"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/own"
)

// liveCluster is the logs of a cluster whose lines wait in queues.
type liveCluster struct {
	*cluster
	queues []*queue // by member
	id     string   // names its saved state
	roster string   // who was who when it began; see [rosterOf]

	front  int64 // with a specification: the latest logical time that was released
	gapped bool  // a logical time was skipped, and a quiet log may still bring it
}

// queue is the lines of one server that have arrived. It is the [ingest.Feed] of its member, and gives the merge only
// the lines that are there.
type queue struct {
	*member
	logs  []*liveLog    // more than one if the server writes several side by side, or one after the other
	ripe  time.Duration // lines that arrived later still wait for older ones in the other logs
	row   ingest.Row
	taken time.Duration // when the line in row arrived
}

// A log holds back its feed when so many lines or bytes wait.
// A file that is far behind needs less: its lines are old, so they only have to be read in step with the others.
const maxWaiting, maxBacklog, maxBehind = 1 << 14, 4 << 20, 1 << 20

func (g *liveLog) wait(line arrival) {
	g.waiting = append(g.waiting, line)
	g.backlog += line.size()
}

func (g *liveLog) crowded() bool {
	catchesUp := g.feed.behind && g.prefix == ""
	return len(g.waiting) > maxWaiting || g.backlog > maxBacklog || catchesUp && g.backlog > maxBehind
}

// awaited reports whether the next line of a log is already written, and only has to be read.
func (g *liveLog) awaited(now time.Duration) bool {
	return len(g.waiting) == 0 && g.prefix == "" && g.feed.busy(now)
}

// busy reports whether a feed is reading lines that are already written.
func (f *feed) busy(now time.Duration) bool {
	const patience = 5 * time.Second // a file may hang
	return f.behind && now-f.heard < patience
}

// oldest returns the log with the next line of the server, or nil.
func (q *queue) oldest() (oldest *liveLog) {
	var at int64
	quiet := slices.ContainsFunc(q.logs, func(g *liveLog) bool { return len(g.waiting) == 0 && !g.feed.ended })
	for _, g := range q.logs {
		if len(g.waiting) == 0 || q.awaitsPredecessor(g) {
			continue
		}
		if len(q.logs) == 1 {
			return g
		}
		stamp, _ := g.stamps.Read(g.waiting[0].Data) // a line without a time continues the one before it
		if oldest == nil || stamp.Time < at {
			oldest, at = g, stamp.Time
		}
	}
	if oldest != nil && quiet && oldest.waiting[0].at > q.ripe {
		return nil
	}
	return oldest
}

// awaitsPredecessor reports whether lines of the file before a log are waiting.
func (q *queue) awaitsPredecessor(g *liveLog) bool {
	before := g.surveyedBefore()
	return before != nil && len(before.waiting) > 0 && slices.Contains(q.logs, before)
}

// Ahead implements [order.Lines].
func (q *queue) Ahead(k int) *order.Line {
	for q.count <= k && q.Ready() {
		q.member.Ahead(q.count).Arrived = int64(q.taken)
	}
	if q.count <= k {
		return nil
	}
	return q.member.Ahead(k)
}

// shrink frees the slots of a long look ahead, and the entries that each of them has held.
func (q *queue) shrink() {
	const few = 8
	if len(q.ring) <= few || q.count >= few/2 {
		return
	}
	ring := make([]*slot, few)
	for k := range ring {
		ring[k] = &slot{}
		if k < q.count {
			ring[k] = q.slot(k)
		}
	}
	q.ring, q.from = ring, 0
}

// Ready implements [ingest.Feed].
func (q *queue) Ready() bool { return q.oldest() != nil }

// Next implements [ingest.Feed]. The offset of a row holds the file and the line.
func (q *queue) Next() (*ingest.Row, error) {
	g := q.oldest()
	line := g.waiting[0]
	g.waiting[0] = arrival{}
	g.waiting = g.waiting[1:]
	if len(g.waiting) == 0 {
		g.waiting = nil // even an empty slice would keep the array of a long backlog
	}
	g.backlog -= line.size()
	piece, number := ingest.SplitRef(line.Ref)
	q.row = ingest.Row{Value: line.Data, Offset: uint64(ingest.MakeRef(g.number+piece, number)) - 1, Aside: line.Aside}
	q.row.Lost = line.Flaws&(ingest.Lost|ingest.TooLong) != 0
	if line.Flaws&ingest.TooLong != 0 {
		q.row.Aside = whyLong
	}
	q.taken = line.at
	return &q.row, nil
}

// Close implements [ingest.Feed].
func (q *queue) Close() error { return nil }

func newLiveCluster(groups *spec.Groups) *liveCluster {
	c := &cluster{groups: groups, byServer: map[string]*member{}, size: -1, refs: newEndlessRefs()}
	c.order = order.NewMerge(groups, nil, nil)
	return &liveCluster{cluster: c}
}

// addServer adds a server without any log.
func (c *liveCluster) addServer(l *serverLog, decode lines) *queue {
	m := &member{log: l, cluster: c.cluster, stamps: &ingest.Stamps{}}
	q := &queue{member: m}
	m.stream = &stream{ingest.NewFeed(q, l.server, 0), decode}
	c.members, c.queues = append(c.members, m), append(c.queues, q)
	c.byServer[l.server] = m
	for _, successor := range l.survey.successors {
		c.byServer[successor] = cmp.Or(c.byServer[successor], m)
	}
	if first := l.preview.first; c.year == 0 && first.HasYear() {
		c.year = time.Unix(0, first.Time).UTC().Year()
	}
	c.order.Add(l.server, q)
	return q
}

// addNewServer adds a server whose lines are yet to be decoded.
func (c *liveCluster) addNewServer(l *serverLog, adapter *Choice, head [][]byte) *queue {
	decode := adapter.lines(adapter.New(c.groups))
	decode.belongTo(l.server, l.name, head)
	return c.addServer(l, decode)
}

// belongTo tells a new decoder that it reads one server of several. name is that of the log, and head its first lines.
func (l *lines) belongTo(server, name string, head [][]byte) {
	if d, ok := l.decoder.(adapters.Introduced); ok {
		d.Introduce(name, head)
	}
	if d, ok := l.decoder.(adapters.Member); ok {
		d.Member(server)
	}
}

// addLog gives a server one more log.
func (c *liveCluster) addLog(q *queue, g *liveLog) {
	g.number = len(c.files)
	for _, file := range append(slices.Clone(g.feed.older), g.feed.Name) {
		c.files, c.of = append(c.files, file), append(c.of, q.member)
	}
	q.logs = append(q.logs, g)
}

// release checks the lines that arrived at or before due, and the older ones. It reads files in step: no line goes ahead
// of one that only has to be read.
func (t *liveTrace) release(due, now time.Duration) error {
	defer t.locateCrash()
	c := t.merged
	for {
		until := due
		for _, g := range t.logs {
			if due != math.MaxInt64 && g.awaited(now) && c.of[g.number].count == 0 {
				return nil
			}
			if g.crowded() {
				until = max(until, g.waiting[0].at)
			}
		}
		for _, q := range c.queues {
			q.ripe = max(until, now-hold/2)
		}
		i := c.order.Release(int64(until))
		if i < 0 {
			return nil
		}
		c.last = c.members[i]
		s := c.last.taken
		t.rec, t.action = s.rec, s.action
		t.rec.Ref = c.refs.next(ingest.SplitRef(s.rec.Ref))
		t.action.Ref = t.rec.Ref
		if step, ok := t.action.Own.(*own.Step); ok {
			c.doubt(step, s.line.Time)
		}
		out, err := t.passOver(&t.rec, &t.action, s.out)
		if err != nil {
			return err
		}
		if err := t.take(&t.rec, &t.action, out); err != nil {
			return err
		}
	}
}

// holdsOlder reports whether a line from before a time is waiting. One that waits for a send lets younger ones go first.
func (c *liveCluster) holdsOlder(than int64) bool {
	return slices.ContainsFunc(c.queues, func(q *queue) bool {
		return q.count > 0 && q.slot(0).line.Time != 0 && q.slot(0).line.Time < than
	})
}

// doubt marks a step of a specification if an earlier one may be missing. Unlike the rules of Raft, any step may depend
// on any other. Only a logical clock without gaps shows that none is still on its way.
func (c *liveCluster) doubt(step *own.Step, clock int64) {
	quiet := slices.ContainsFunc(c.queues, func(q *queue) bool { return q.member != c.last && q.count == 0 })
	c.gapped = quiet && (c.gapped || clock > c.front+1)
	if c.gapped || clock < c.front {
		step.Hidden = "an earlier line of another log may not have arrived in time; check the finished files"
	}
	c.front = max(c.front, clock)
}
