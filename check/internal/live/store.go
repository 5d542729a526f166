package live

import (
	"bufio"
	"bytes"
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/drive"
	"github.com/tracecheck/tracecheck/check/internal/logname"
	"github.com/tracecheck/tracecheck/check/internal/merge"
	"github.com/tracecheck/tracecheck/check/internal/roster"
	"github.com/tracecheck/tracecheck/ingest"
)

// saveEvery is how often the states are saved.
const saveEvery = 5 * time.Second

// saveIfDue saves the states. That needs all lines to be checked, so it waits for a moment at which none is waiting. If
// there is none, it cuts their wait short, but not while files are still being read in step.
func (c *liveCheck) saveIfDue() error {
	since := c.now - c.saved
	if c.Store == nil || since < saveEvery {
		return nil
	}
	for _, t := range c.traces {
		if t.merged == nil || !t.merged.waits() {
			continue
		}
		if since < 2*saveEvery || t.isBehind() && since < 12*saveEvery {
			return nil
		}
	}
	return c.catchUpAndSave()
}

func (c *liveCheck) catchUpAndSave() error {
	c.saved = c.now
	err := c.drain()
	c.idle()
	c.save()
	return err
}

// saveLast saves the states as they would be if the check went on. For its report, a cluster may then begin again in a
// better order, and that must not change what the next run does.
func (c *liveCheck) saveLast() error {
	c.now += hold                                         // no new log waits for others any longer
	if !slices.ContainsFunc(c.logs, (*liveLog).rereads) { // half a survey would drop the saved guesses
		if err := c.plan(false); err != nil {
			return err
		}
	}
	err := c.catchUpAndSave()
	c.Store = nil
	return err
}

// waits reports whether any line is waiting.
func (c *liveCluster) waits() bool {
	return slices.ContainsFunc(c.queues, func(q *queue) bool {
		return c.Holds(q.server) || slices.ContainsFunc(q.logs, func(g *liveLog) bool { return !g.waiting.empty() })
	})
}

// save saves the states of all traces. No line may be waiting, and the news of all must have been told.
func (c *liveCheck) save() {
	if c.Store == nil {
		return
	}
	for _, t := range c.traces {
		unfit := func(g *liveLog) bool { // a pipe has no position, and a log that is read again is behind its state
			f := g.feed
			return f.Pipe != nil || f.line < max(g.aloneHas, g.clusterHas) || f.line == 0 && f.behind
		}
		switch f := t.logs[0].feed; {
		case slices.ContainsFunc(t.logs, unfit):
		case t.merged != nil:
			state := t.clusterState()
			if t.canBeginAgain() {
				state.Cluster.Roster, state.Reported = t.merged.roster, c.seen.Digests()
			}
			c.Store.SaveCluster(t.merged.id, state)
		case f.tail != nil:
			state := t.State(&t.single.Decoder)
			state.Spot, state.Older, state.Before = f.spot(), f.older, t.Report.Lines.Read-f.line
			state.Several = t.logs[0].isCluster()
			if c.mayJoin(t.logs[0]) && t.canBeginAgain() {
				state.Reported = c.seen.Digests()
			}
			c.Store.Save(f.Path, state)
		}
	}
}

// spot returns the position behind the last line that was delivered.
func (f *feed) spot() ingest.Spot {
	if f.tail == nil {
		return f.from
	}
	return f.tail.Where(f.passed)
}

func (t *liveTrace) clusterState() *drive.State {
	saved := t.merged.Save()
	saved.Assumed = t.sortedLogs().Assumed
	for _, g := range t.logs {
		f, m := g.feed, g.survey.Memory()
		saved.Logs = append(saved.Logs, merge.SavedLog{
			Path: logname.Absolute(f.Path), Name: f.Name, Older: f.older, Server: g.queue.server,
			Spot: f.spot(), Line: f.line, LastLine: g.last, Alone: g.alone != nil,
			Head: g.head, Acting: m.Writers, Known: m.Known, Peers: m.Peers, Ties: m.Ties, First: m.First,
		})
	}
	state := t.State(&decode.Decoder{})
	state.Cluster = saved
	return state
}

// restoreClusters continues the saved clusters that have one of the inputs. A log that is no input any more stays in its
// cluster, as a quiet one.
func (c *liveCheck) restoreClusters(inputs []*Input) error {
	if c.Store == nil || c.Separate {
		return nil
	}
	c.restored = map[string]*liveLog{}
	for _, id := range c.Store.Clusters() {
		given, err := c.choice()
		if err != nil {
			return err
		}
		state, err := c.Store.LoadCluster(id, given)
		if err != nil {
			return err
		}
		if state == nil {
			continue
		}
		followed := func(l merge.SavedLog) bool {
			return slices.ContainsFunc(inputs, func(in *Input) bool { return logname.Absolute(in.Path) == l.Path })
		}
		taken := func(l merge.SavedLog) bool { return c.restored[l.Path] != nil }
		if logs := state.Cluster.Logs; slices.ContainsFunc(logs, followed) && !slices.ContainsFunc(logs, taken) {
			c.restoreCluster(id, state)
		}
	}
	return nil
}

func (c *liveCheck) restoreCluster(id string, s *drive.State) {
	saved, adapter := s.Cluster, drive.SavedAdapter(s)
	cluster := &liveCluster{Live: merge.NewLive(s.Report.Groups), id: id, roster: saved.Roster, restored: true}
	var logs []*liveLog
	surveys := make([][]*roster.Log, len(saved.Servers))
	sorted := &roster.Cluster{Assumed: saved.Assumed}
	for _, l := range saved.Logs {
		g := restoreLog(&l, cmp.Or(c.Adapter, adapter))
		g.adapter, g.sorted = adapter, sorted
		logs, surveys[l.Server] = append(logs, g), append(surveys[l.Server], g.survey)
		c.restored[l.Path] = g
	}
	for i, was := range saved.Servers {
		q := &queue{}
		q.server = cluster.AddServer(roster.Recalled(was.Server, was.Name, surveys[i]), was.Lines(adapter), q)
		cluster.queues = append(cluster.queues, q)
	}
	for i, g := range logs {
		cluster.addLog(cluster.queues[saved.Logs[i].Server], g, 0)
	}
	cluster.Restore(saved)
	t := c.begin(drive.Merged(cluster.Merge, s.Report.Trace, s.Report.Groups, adapter), adapter, s, logs)
	t.merged = cluster
	for _, g := range logs {
		g.cluster = t
	}
	c.several = true
	c.logs = append(c.logs, logs...)
	for _, g := range logs {
		g.before = c.predecessor(g)
	}
}

// restoreLog returns the log, with a feed that reads nothing yet.
func restoreLog(l *merge.SavedLog, adapter *decode.Choice) *liveLog {
	f := &feed{Input: &Input{Name: l.Name, Path: l.Path, older: l.Older}, from: l.Spot, line: l.Line}
	g := &liveLog{feed: f, head: l.Head, planned: true, dropped: max(1, l.Line), clusterHas: l.Line, hadOwn: l.Alone, last: l.LastLine}
	g.series = seriesOf(f.Input)
	f.logs, f.order = map[string]*liveLog{"": g}, []*liveLog{g}
	g.startSurvey(adapter)
	g.survey.Recall(roster.Memory{Assumed: l.Assumed, Writers: l.Acting, Known: l.Known, Peers: l.Peers, Ties: l.Ties, First: l.First}, l.Head)
	return g
}

// resume continues a followed file from its own state, or from that of its cluster.
func (c *liveCheck) resume(f *feed) error {
	g, err := c.log(f, "")
	if err != nil {
		return err
	}
	if g.given == nil { // a log of a saved cluster has none yet
		if g.given, err = c.choice(); err != nil {
			return err
		}
	}
	state, err := c.Store.Load(f.Path, g.given)
	if err != nil {
		f.err = err
		return nil
	}
	f.resumed = g.cluster != nil || state != nil
	if state != nil && (g.cluster == nil || g.hadOwn) {
		g.aloneHas, g.adapter = state.Report.Lines.Read-state.Before, drive.SavedAdapter(state)
		if g.cluster == nil || g.aloneHas < f.line {
			f.from, f.line, f.older = state.Spot, g.aloneHas, state.Older
		}
		c.beginAlone(g, drive.Reopen(state, bytes.NewReader(nil)), state)
	}
	if f.resumed {
		c.note(f.Name + ": continuing at line " + strconv.FormatUint(f.line+1, 10))
	}
	if g.cluster != nil && g.cluster.merged.roster != "" && g.alone == nil {
		c.reread(g)
	}
	if g.cluster == nil && g.alone != nil {
		g.several = state.Several // its next lines may all be from one server, whose namesake has a cluster
		if c.mayJoin(g) {
			f.rewind()
		}
		g.dropped = state.Before + f.line
	}
	return nil
}

// reread makes a log of a young cluster keep and survey its lines again, if they are all still there. Later lines may yet
// show who is who, and then the cluster must begin again, as it would have without the restart.
func (c *liveCheck) reread(g *liveLog) {
	f := g.feed
	from, line := f.from, f.line
	if f.rewind(); f.line > 0 || len(f.older) > 0 {
		f.from, f.line = from, line
		return
	}
	g.dropped, g.head = 0, nil
	g.startSurvey(cmp.Or(c.Adapter, g.adapter))
}

// renewRoster describes a restored cluster as this release would have, from the lines that its state has checked. Only later
// lines can then make it begin again. Otherwise a release that learns one more name from the same lines would discard the state,
// and with it all that the files no longer show.
func (c *liveCheck) renewRoster(t *liveTrace) {
	if t.merged == nil || !t.merged.restored {
		return
	}
	t.merged.restored = false
	if !t.canBeginAgain() {
		return
	}
	var logs []*liveLog
	for _, g := range t.logs {
		checked := *g
		checked.head = nil
		checked.kept = slices.DeleteFunc(slices.Clone(g.kept), func(line *arrival) bool {
			_, number := ingest.SplitRef(line.Ref)
			return number > g.clusterHas
		})
		checked.startSurvey(cmp.Or(c.Adapter, g.adapter))
		logs = append(logs, &checked)
	}
	if sets := c.clusters(logs); len(sets) == 1 {
		t.merged.roster = rosterOf(sets[0])
	}
}

// rereads reports whether the next line of a log is one that its saved cluster has checked.
func (g *liveLog) rereads() bool { return g.feed.line < g.clusterHas }

// maxRewind is how many bytes of a file are read again.
const maxRewind = 64 << 20

// rewind goes back to the start of the file that was read last, even if that has been rotated since. The state of a single
// log cannot be added to a cluster, but its lines can.
func (f *feed) rewind() {
	if len(f.from.Head) == 0 || f.from.Head[0] == 0 { // a tail skips the zeros of a file that was emptied under its writer
		return
	}
	back := f.from
	back.Offset, back.Last = max(0, f.from.Offset-maxRewind), nil
	noWaiting := make(chan struct{})
	close(noWaiting)
	tail, err := ingest.NewTail(f.Path, back, noWaiting)
	if err != nil {
		return
	}
	defer tail.Close()
	text, lines := bufio.NewReader(tail), uint64(0)
	for at, aligned := back.Offset, back.Offset == 0; at < f.from.Offset; {
		part, err := text.ReadSlice('\n')
		if err != nil && err != bufio.ErrBufferFull || tail.Missing(0) != "" {
			return
		}
		at += int64(len(part))
		if err == nil && aligned {
			lines++
		} else if err == nil {
			back.Offset, aligned = at, true
		}
	}
	if lines <= f.line {
		f.from = back
		f.line -= lines
	}
}
