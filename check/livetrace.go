package check

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"runtime/debug"
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// liveTrace is what a driver needs in addition if somebody waits for its findings.
type liveTrace struct {
	*Driver
	news
	doubts
	reigns []*reign // by group; nil until a line shows a leader or a campaign

	// These are set if the lines are pushed by a [liveCheck].
	logs   []*liveLog
	single *stream      // decodes the lines of a log that is checked alone; otherwise nil
	merged *liveCluster // nil for a log that is checked alone
	rec    ingest.Record
	action spec.Action
}

// goLive hands a driver to the watchers, as one whose findings are printed at once. from is the state that it continues,
// and told drops what watchers have seen before. Both may be nil.
func (d *Driver) goLive(from *State, told *told, watch func(Pass)) *liveTrace {
	t := &liveTrace{Driver: d}
	d.live = t
	t.incidents, t.lastEnd = map[string]uint64{}, map[[2]string]spec.Ref{}
	if from != nil {
		t.reigns, t.held = from.Reigns, from.Held
		t.wipes = from.Wipes
		maps.Copy(t.incidents, from.Incidents)
	}
	t.told = told
	t.followLeaders()
	watch(Pass{Driver: d, Trace: d.trace, Prompt: true})
	t.holdBack()
	return t
}

// idle is called a few times a second.
func (t *liveTrace) idle() {
	t.tellIncidents()
	if t.After != nil {
		t.After()
	}
}

// begin adds a trace.
func (c *liveCheck) begin(d *Driver, from *State, logs []*liveLog) *liveTrace {
	t := d.goLive(from, c.told, c.watch)
	t.logs = logs
	d.clock.line = &t.rec
	c.traces = append(c.traces, t)
	return t
}

// drop ends a trace without a result, because another one has all its lines.
func (c *liveCheck) drop(t *liveTrace) {
	c.traces = slices.DeleteFunc(c.traces, func(other *liveTrace) bool { return other == t })
	t.withdraw()
	if t.merged != nil && c.Store != nil {
		c.Store.SaveCluster(t.merged.id, nil)
	}
}

// leaveAlone makes a log a trace of its own, unless it has one, and checks the lines that it has kept.
func (c *liveCheck) leaveAlone(g *liveLog) error {
	g.planned = true
	if g.alone != nil || g.cluster != nil {
		return nil
	}
	lines := g.keptLines()
	trace, err := newTrace(g.text(lines[:min(len(lines), sniffLines)]), cmp.Or(g.prefix, g.feed.Path), g.adapter)
	if err != nil {
		g.feed.err = err
		return nil
	}
	trace.Name = g.title()
	c.beginAlone(g, NewDriver(trace, c.Options), nil)
	g.alone.skip(g.dropped, "long before the first line that the adapter knows", ingest.MakeRef(0, 1))
	for i := range g.kept {
		if err := g.alone.push(&g.kept[i].Record); err != nil {
			return err
		}
	}
	return nil
}

func (c *liveCheck) beginAlone(g *liveLog, d *Driver, from *State) {
	single := d.trace.Input.(*stream)
	if len(g.feed.older) > 0 {
		d.trace.Input = rotated{single, g.feed.older}
	}
	g.alone = c.begin(d, from, []*liveLog{g})
	g.alone.single = single
}

// rotated is a followed file whose older pieces were read before it.
type rotated struct {
	*stream
	older []string
}

func (r rotated) Place(ref spec.Ref) report.Position {
	at := r.stream.Place(ref)
	if piece, _ := ingest.SplitRef(ref); piece < len(r.older) {
		at.Source = r.older[piece]
	}
	return at
}

// push checks the next line of a log that is checked alone.
func (t *liveTrace) push(rec *ingest.Record) error {
	defer t.locateCrash()
	t.rec = *rec
	out := t.single.decode(&t.rec, &t.action)
	if p := t.logs[0].preview; p != nil && len(p.acting) <= 1 && t.trace.adapter.Printed {
		t.action.Flags |= spec.Ahead // the logs of its cluster may be yet to come
	}
	return t.take(&t.rec, &t.action, out)
}

// locateCrash adds the position of the current line to a panic.
func (t *liveTrace) locateCrash() {
	if p := recover(); p != nil {
		panic(Crash{p, t.trace.Place(t.rec.Ref), debug.Stack()})
	}
}

// skip counts lines that the trace has not seen as ignored. first is the first of them.
func (t *liveTrace) skip(lines uint64, why string, first spec.Ref) {
	if lines == 0 {
		return
	}
	t.Report.Lines.Read += lines
	t.Report.Lines.Ignored += lines
	t.count("ignored", why, &ingest.Record{Ref: first})
	t.reasons[reason{"ignored", why}].Count += lines - 1
}

// finish completes the report of a trace.
func (c *liveCheck) finish(t *liveTrace, interrupted bool) error {
	for _, g := range t.logs {
		if !errors.Is(t.trace.err, g.feed.err) {
			t.trace.err = errors.Join(t.trace.err, g.feed.err)
		}
	}
	t.Stop = func() bool { return interrupted }
	if err := t.end(); err != nil {
		return err
	}
	if err := t.settle(); err != nil {
		return err
	}
	if t.merged == nil {
		(&Job{Path: t.logs[0].feed.Path}).Acquit(t.Report)
		return nil
	}
	const undecided = "so some rules were left undecided; check the finished files"
	why := ""
	if p := t.merged.order.Progress(); p.Late > 0 {
		why = fmt.Sprintf("%d lines arrived up to %s late, %s", p.Late, time.Duration(p.Lateness).Round(time.Millisecond), undecided)
	} else if p.Undated {
		why = "lines without a time may have arrived late, " + undecided
	}
	if why != "" {
		t.Report.Files += "; " + why
		c.note(t.Report.Trace + ": " + why)
	}
	return nil
}

// knowsMoreThan reports whether the trace of a log has a finding that its cluster lacks. It remembers the lines from before
// the log joined.
func (t *liveTrace) knowsMoreThan(cluster *liveTrace) bool {
	return slices.ContainsFunc(t.Report.Findings, func(f *report.Finding) bool {
		same := func(other *report.Finding) bool { return other.Rule == f.Rule && other.Pos == f.Pos && !other.Open }
		matters := !f.Open && (!f.Rule.Quality() || t.Report.Lines.Damaged > 0)
		return matters && !slices.ContainsFunc(cluster.Report.Findings, same)
	})
}

// LiveLog is the condition of one log of a live trace.
type LiveLog struct {
	File     string // empty unless the log is a followed file
	Health   ingest.Health
	Server   string    // empty unless the trace is a cluster
	LastLine time.Time // when it was read; zero if none was yet
}

// LiveLogs returns the logs of a live trace, and how many of their lines came too late to be put in order.
func (d *Driver) LiveLogs() (logs []LiveLog, late uint64) {
	t := d.live
	if t == nil {
		return nil, 0
	}
	for _, g := range t.logs {
		if g.cluster != nil && g.cluster != t {
			continue
		}
		l := LiveLog{LastLine: g.last}
		if g.feed.tail != nil && !g.feed.ended {
			l.File, l.Health = g.feed.Name, g.feed.tail.Health()
		}
		if t.merged != nil {
			l.Server = t.merged.of[g.number].log.server
		}
		logs = append(logs, l)
	}
	if t.merged != nil {
		late = t.merged.order.Progress().Late
	}
	return logs, late
}
