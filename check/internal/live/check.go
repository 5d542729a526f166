package live

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/drive"
	"github.com/tracecheck/tracecheck/check/internal/events"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/report"
)

// liveCheck checks logs that are still being written, and those of one cluster as one trace. It has no clock and no
// goroutine: its caller passes the lines and the time, so a test can play hours of late logs at once.
//
// A log is first kept and surveyed (log.go). Then it is checked alone (trace.go), until its lines or those of
// another log show its cluster (plan.go). There each line waits a second for older ones (cluster.go).
type liveCheck struct {
	drive.Options
	watch   func(drive.Pass)
	acquit  func(path string, r *report.Report) // see [FileChecks]
	several bool                                // there may be several logs, which are compared
	keeps   int                                 // bytes of lines that all logs together may keep
	follows bool                                // the user has asked to follow files

	unfollowed unfollowed

	feeds  []*feed
	logs   []*liveLog
	traces []*liveTrace
	seen   *events.Seen
	now    time.Duration
	clock  func() time.Time // see [drive.Followed]

	announced map[string]bool // what was said of the traces so far

	planVersion   int           // [surveyVersion] the logs at the last plan
	apart         string        // why the logs are not all one cluster
	apartSince    time.Duration // since when
	reportedApart string

	restored map[string]*liveLog // the logs of saved clusters, by absolute path
	saved    time.Duration       // when the states were saved last
}

const (
	// hold is how long a line waits for older lines of other servers.
	hold = time.Second
	// keptBytes is how much is kept of all logs together, and keptOfOne of one at most.
	keptBytes, keptOfOne = 16 << 20, 4 << 20
)

func newLiveCheck(o drive.Options, watch func(drive.Pass), several bool) *liveCheck {
	o.Live, o.Lean = true, true
	return &liveCheck{
		Options: o, watch: watch, acquit: func(string, *report.Report) {}, several: several && !o.Separate, keeps: keptBytes,
		seen: &events.Seen{}, announced: map[string]bool{}, unfollowed: unfollowed{apart: map[string]string{}},
	}
}

// log returns the log of a feed that has a prefix.
func (c *liveCheck) log(f *feed, prefix string) (g *liveLog, err error) {
	if g = f.logs[prefix]; g != nil {
		return g, nil
	}
	g = &liveLog{feed: f, prefix: prefix}
	if g.given, err = c.choice(); err != nil {
		return nil, err
	}
	if prefix == "" {
		g.series = seriesOf(f.Input)
	}
	g.before = c.predecessor(g)
	c.several = c.several || prefix != ""
	f.logs[prefix] = g
	f.order = append(f.order, g)
	c.logs = append(c.logs, g)
	return g, nil
}

// choice returns the adapter that the options ask for, or nil. Each trace needs its own compiled specification.
func (c *liveCheck) choice() (*decode.Choice, error) {
	if c.Spec == nil {
		return c.Adapter, nil
	}
	given, err := c.Spec.Choice(nil)
	if err != nil {
		return nil, drive.OptionError{Err: err}
	}
	return given, nil
}

// judge returns what finds the lines of an export.
func (c *liveCheck) judge() decode.Recogniser {
	if c.Spec != nil {
		return decode.Recogniser{Given: c.Spec.Plain(), Fields: c.Fields}
	}
	return decode.Recogniser{Given: c.Adapter, Fields: c.Fields}
}

// take takes the lines of a delivery.
func (c *liveCheck) take(d *delivery, now time.Duration) error {
	c.now = now
	f, wall := d.from, time.Now()
	f.err, f.behind, f.deliveredAt = d.err, d.behind, now
	c.followPreview(d)
	if g := f.logs[""]; g != nil && c.misreads(g, d.lines) {
		return nil
	}
	for i := range d.lines {
		line := arrival{d.lines[i].Record, now}
		g, err := c.log(f, d.lines[i].prefix)
		if err != nil {
			return err
		}
		if !g.rereads() {
			g.last = wall
		}
		if err := c.add(g, line); err != nil {
			return err
		}
		if piece, number := ingest.SplitRef(line.Ref); piece == len(f.older) {
			f.line, f.passed = number, d.passed
		}
	}
	for _, g := range f.order {
		if err := c.recognise(g); err != nil {
			return err
		}
	}
	return c.release(now - hold)
}

// add surveys a line, keeps it if it may be needed again, and passes it on.
func (c *liveCheck) add(g *liveLog, line arrival) error {
	if len(g.kept) == 0 && !g.planned {
		g.began = line.at
	}
	g.show(&line.Record)
	g.countWarning(&line.Record)
	if c.mayCheckAgain(g) {
		g.keep(line, min(keptOfOne, c.keeps/len(c.logs)))
	} else {
		g.dropped += 1 + line.Skipped
	}
	if !c.mayCheckAgain(g) { // the line may have been one too many
		g.forget()
	}
	return g.pass(&line)
}

// mayCheckAgain reports whether the kept lines of a log may still be needed, by a cluster that it joins or that begins again.
func (c *liveCheck) mayCheckAgain(g *liveLog) bool {
	return (g.cluster == nil || g.whole()) && (!g.planned || c.mayJoin(g))
}

// recognise finds the adapter of a log. A log that cannot have a cluster is checked at once.
func (c *liveCheck) recognise(g *liveLog) error {
	if g.feed.isPreviewed {
		return nil
	}
	if g.adapter == nil && len(g.kept) > 0 {
		g.adapter = g.detect()
	}
	if before := g.surveyedBefore(); g.adapter == nil && len(g.kept) > 0 && before != nil { // it may write nothing of note for days
		g.adapter, g.borrowed = before.adapter, true
	}
	if g.adapter == nil {
		return nil
	}
	headGrew := len(g.head) < min(decode.SniffLines, len(g.kept)) && g.whole()
	if c.several && !g.several && (g.survey == nil || headGrew) {
		g.startSurvey(cmp.Or(c.Adapter, g.adapter))
	}
	mayBeCopy := g.survey != nil && decode.TraitsOf(g.adapter).Ordinary // what grep has found in the others must raise no alarm of its own
	if !c.mayJoin(g) && !g.planned && !mayBeCopy {
		return c.checkAlone(g)
	}
	if !g.planned && g.surveyedBefore() != nil { // its server is known, so it need not wait for others
		g.began = c.now - hold
		return c.replan(false)
	}
	return nil
}

// replan is [liveCheck.plan], except while the surveys of a saved cluster have seen only some of their lines again.
func (c *liveCheck) replan(last bool) error {
	if slices.ContainsFunc(c.logs, func(g *liveLog) bool { return g.rereads() && (g.feed.behind || g.feed.ended || last) }) {
		return nil
	}
	return c.plan(last)
}

// mayJoin reports whether a log may belong to a cluster. One that has the lines of several servers is a cluster by itself.
func (c *liveCheck) mayJoin(g *liveLog) bool {
	return g.cluster != nil || g.isCopy || c.several && !g.isCluster()
}

// wants reports whether a feed may deliver more. It must wait while its lines are far ahead of those of other files.
func (c *liveCheck) wants(f *feed) bool {
	return !slices.ContainsFunc(f.order, func(g *liveLog) bool {
		return g.overfull() || g.adapter != nil && !g.planned && g.size > min(keptOfOne, c.keeps/len(c.logs))/2
	})
}

// tick checks the lines that have waited long enough, and lets watchers and the store catch up.
func (c *liveCheck) tick(now time.Duration) error {
	c.now = now
	if err := c.replan(false); err != nil {
		return err
	}
	if err := c.release(now - hold); err != nil {
		return err
	}
	c.endResuming()
	if now-c.unfollowed.looked >= lookEvery {
		c.refuseUnfollowed()
	}
	c.publishInputs()
	c.idle()
	c.retire()
	if now-c.apartSince >= settling { // until then a link may be on its way
		c.reportApart()
	}
	return c.saveIfDue()
}

// incidentDelay is how long an incident waits at most for a moment at which all lines are checked.
const incidentDelay = 4 * hold

// idle lets the traces tell their news, and free what they no longer need.
func (c *liveCheck) idle() {
	for _, t := range c.traces {
		waits := t.isBehind() || t.merged != nil && t.merged.waits()
		if waits = waits && c.now-t.caughtUp < incidentDelay; !waits {
			t.caughtUp = c.now
		}
		unreadable := slices.ContainsFunc(t.logs, func(g *liveLog) bool { return g.feed.err != nil })
		t.Idle(drive.Status{Resuming: t.resuming, Waiting: waits, Behind: t.isBehind(), Unreadable: unreadable})
		if t.merged != nil {
			t.merged.Shrink()
		}
		for _, g := range t.logs {
			g.waiting.shrink()
		}
	}
}

// release checks the lines of all clusters that arrived at or before due, and the older ones.
func (c *liveCheck) release(due time.Duration) error {
	if due != math.MaxInt64 && slices.ContainsFunc(c.feeds, c.mayBringOlder) {
		return nil
	}
	for _, t := range c.traces {
		if t.merged != nil {
			if err := t.release(due, c.now); err != nil {
				return err
			}
		}
	}
	return nil
}

// mayBringOlder reports whether the first lines of a file are still being read or placed, and may show that it belongs to a cluster.
func (c *liveCheck) mayBringOlder(f *feed) bool {
	g := f.logs[""]
	undecided := len(f.order) == 0 || g != nil && g.cluster == nil && g.whole() && c.mayJoin(g)
	return undecided && (f.busy(c.now) || slices.ContainsFunc(f.order, c.awaitsPlan))
}

// awaitsPlan reports whether a log has been read, and the next plan will place it. Until then, the clusters do not know which of
// their links it turns into guesses.
func (c *liveCheck) awaitsPlan(g *liveLog) bool {
	const patience = 5 * hold // no plan is made while a saved cluster is read again
	return g.survey != nil && !g.planned && c.now-g.began < patience
}

// drain checks all lines that wait.
func (c *liveCheck) drain() error { return c.release(math.MaxInt64) }

// abandon ends the traces without a result, because their lines are checked again.
func (c *liveCheck) abandon() {
	for _, t := range c.traces {
		t.Withdraw()
	}
}

// end finishes the traces, in the order of their inputs.
func (c *liveCheck) end(interrupted bool, began time.Time) (results []drive.Result, err error) {
	saved := c.Store != nil
	if saved {
		if err := c.saveLast(); err != nil {
			return nil, err
		}
	}
	if err := c.replan(true); err != nil {
		return nil, err
	}
	if err := c.drain(); err != nil {
		return nil, err
	}
	if !saved {
		c.idle()
	}
	c.reportApart()
	c.refuseUnfollowed()
	ended := map[*liveTrace]bool{nil: true}
	for _, f := range c.feeds {
		for _, g := range f.order {
			for _, t := range []*liveTrace{g.cluster, g.alone} {
				if ended[t] {
					continue
				}
				ended[t] = true
				result, err := c.finish(t, interrupted, interrupted && saved)
				if err != nil {
					return nil, err
				}
				if t == g.cluster || g.cluster == nil || t.knowsMoreThan(g.cluster) {
					result.Took = time.Since(began)
					results = append(results, result)
				}
			}
		}
		unread, err := c.unread(f)
		if err != nil {
			return nil, err
		}
		results = append(results, unread...)
	}
	return results, nil
}

// unread accounts for the logs of a feed that no adapter has recognised. If there are no others, the result is that of
// the same lines in a file.
func (c *liveCheck) unread(f *feed) ([]drive.Result, error) {
	if c.skips(f) || slices.ContainsFunc(f.order, func(g *liveLog) bool { return g.isCopy }) {
		var results []drive.Result
		for _, g := range f.order {
			switch {
			case g.isChecked():
			case g.isCopy:
				c.note("skipped, because other logs have the same lines: " + g.title())
			case c.mayBeOfServer(g):
				results = append(results, c.unrecognised(g, errNamedAlike))
			case !g.reportedUnknown:
				c.note(skipped + g.label())
			}
		}
		return results, nil
	}
	if f.err != nil {
		return []drive.Result{drive.Unopened(&c.Options, f.Name, f.err)}, nil
	}
	if _, err := c.log(f, ""); err != nil {
		return nil, err
	}
	g := f.order[0]
	t, err := drive.OpenSource(decode.SourceOf(f.Name, g.keptLines()), f.Path, g.given)
	if err != nil {
		return []drive.Result{c.unrecognised(g, err)}, nil
	}
	kept := drive.Replay{Open: func() (*drive.Trace, error) { return t, nil }}
	result, err := kept.Run(context.Background(), c.Options, func(drive.Pass) {})
	return []drive.Result{result}, err
}

func (c *liveCheck) note(text string) {
	if c.Note != nil {
		c.Note(text)
	}
}
