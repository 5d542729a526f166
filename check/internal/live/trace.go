package live

import (
	"cmp"
	"fmt"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/drive"
	"github.com/tracecheck/tracecheck/check/internal/roster"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// liveTrace is a trace whose lines a [liveCheck] pushes. It implements [drive.Logs].
type liveTrace struct {
	*drive.Monitor
	trace   *drive.Trace
	adapter *decode.Choice
	logs    []*liveLog
	single  *decode.Stream // decodes the lines of a log that is checked alone; otherwise nil
	merged  *liveCluster   // nil for a log that is checked alone
	rec     ingest.Record
	action  spec.Action

	lacksLines bool // a log has joined it without its first lines
	resuming   bool // see [drive.Status]
	began      time.Duration
	behind     time.Duration // while it is resuming: when a log last had unread lines
	caughtUp   time.Duration // when its incidents were last told
	announced  string        // the name under which it was announced; empty before
}

func (t *liveTrace) Titles() (titles []string) {
	for _, g := range t.logs {
		titles = append(titles, g.title())
	}
	return titles
}

func (t *liveTrace) Covered() bool { return t.single != nil && t.logs[0].cluster != nil }

// isBehind reports whether one of its logs has lines that are yet to be read.
func (t *liveTrace) isBehind() bool {
	return slices.ContainsFunc(t.logs, func(g *liveLog) bool { return g.feed.behind })
}

// begin adds a trace, which may continue a saved one.
func (c *liveCheck) begin(trace *drive.Trace, adapter *decode.Choice, from *drive.State, logs []*liveLog) *liveTrace {
	t := &liveTrace{trace: trace, adapter: adapter, logs: logs, resuming: from != nil, began: c.now, behind: c.now, caughtUp: c.now}
	t.Monitor = drive.Follow(drive.Followed{Trace: trace, From: from, Logs: t, Seen: c.seen, Now: c.clock}, c.Options, c.watch)
	t.passOnRoster()
	c.traces = append(c.traces, t)
	return t
}

// passOnRoster gives the trace what the roster has assumed about its logs, and what it misses among them.
func (t *liveTrace) passOnRoster() { drive.Sorted(t.trace, t.sortedLogs()) }

// sortedLogs joins what the roster says about the logs of the trace.
func (t *liveTrace) sortedLogs() (all roster.Cluster) {
	seen := map[*roster.Cluster]bool{nil: true}
	for _, g := range t.logs {
		if c := g.sorted; !seen[c] {
			seen[c] = true
			all.Name = cmp.Or(all.Name, c.Name)
			all.Servers = append(all.Servers, c.Servers...)
			all.Assumed = append(all.Assumed, c.Assumed...)
			all.Left = append(all.Left, c.Left...)
		}
		all.Left.Add(assume.Unchecked, g.tooLate)
		all.Left = append(all.Left, g.feed.gap()...)
	}
	return all
}

// drop ends a trace without a result, because another one has all its lines.
func (c *liveCheck) drop(t *liveTrace) {
	c.traces = slices.DeleteFunc(c.traces, func(other *liveTrace) bool { return other == t })
	t.Withdraw()
	if t.merged != nil && c.Store != nil {
		c.Store.SaveCluster(t.merged.id, nil)
	}
}

// checkAlone makes a log a trace of its own, unless it has one, and checks the lines that it has kept.
func (c *liveCheck) checkAlone(g *liveLog) error {
	g.planned = true
	if g.alone != nil || g.cluster != nil {
		return nil
	}
	lines := g.keptLines()
	head := decode.SourceOf(g.feed.Name, lines[:min(len(lines), decode.SniffLines)])
	trace, err := drive.OpenSource(head, cmp.Or(g.prefix, g.feed.Path, strings.Trim(g.feed.Name, "<>")), g.adapter)
	if err != nil {
		g.feed.err = err
		return nil
	}
	trace.Name = g.title()
	c.beginAlone(g, trace, nil)
	g.alone.Skip(g.dropped, "long before the first line that the adapter knows", ingest.MakeRef(0, 1))
	for i := range g.kept {
		if err := g.alone.push(&g.kept[i].Record); err != nil {
			return err
		}
	}
	return nil
}

func (c *liveCheck) beginAlone(g *liveLog, trace *drive.Trace, from *drive.State) {
	single := trace.Input.(*decode.Stream)
	if len(g.feed.older) > 0 {
		trace.Input = rotated{single, g.feed.older}
	}
	g.alone = c.begin(trace, g.adapter, from, []*liveLog{g})
	g.alone.single = single
}

// rotated is a followed file whose older pieces were read before it.
type rotated struct {
	*decode.Stream
	older []string
}

func (r rotated) Place(ref spec.Ref) report.Position {
	at := r.Stream.Place(ref)
	if piece, _ := ingest.SplitRef(ref); piece < len(r.older) {
		at.Source = r.older[piece]
	}
	return at
}

// push checks the next line of a log that is checked alone.
func (t *liveTrace) push(rec *ingest.Record) error {
	defer t.locateCrash()
	t.rec = *rec
	out := t.single.Decode(&t.rec, &t.action)
	if p := t.logs[0].survey; p != nil && !p.Mixed() && t.adapter.Printed {
		t.action.Flags |= spec.Ahead // the logs of its cluster may be yet to come
	}
	return t.Take(&t.rec, &t.action, out)
}

// locateCrash adds the position of the current line to a panic.
func (t *liveTrace) locateCrash() {
	if p := recover(); p != nil {
		panic(drive.Crash{Value: p, At: t.trace.Place(t.rec.Ref), Stack: debug.Stack()})
	}
}

// finish completes the report of a trace.
func (c *liveCheck) finish(t *liveTrace, interrupted, saved bool) (drive.Result, error) {
	ending := drive.Ending{Interrupted: interrupted, Saved: saved}
	for _, g := range t.logs {
		ending.Errors = append(ending.Errors, g.feed.err)
	}
	t.passOnRoster()
	result, err := t.End(ending)
	if err != nil {
		return result, err
	}
	drive.NoteReadOnce(t.Report, "a live log")
	if t.merged == nil {
		c.acquit(t.logs[0].feed.Path, t.Report)
		return result, nil
	}
	const undecided = "so some rules were left undecided; check the finished files"
	why := ""
	if p := t.merged.Progress(); p.Late > 0 {
		why = fmt.Sprintf("%d lines arrived up to %s late, %s", p.Late, time.Duration(p.Lateness).Round(time.Millisecond), undecided)
	} else if p.Undated {
		why = "lines without a time may have arrived late, " + undecided
	}
	if why != "" {
		t.Report.Files += "; " + why
		c.note(t.Report.Trace + ": " + why)
	}
	return result, nil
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

func (t *liveTrace) Health() (logs []drive.LiveLog, late uint64) {
	for _, g := range t.logs {
		if g.cluster != nil && g.cluster != t {
			continue
		}
		l := drive.LiveLog{LastLine: g.last}
		if g.feed.tail != nil && !g.feed.ended {
			l.File, l.Health = g.feed.Name, g.feed.tail.Health()
		}
		if t.merged != nil {
			l.Server = t.merged.Servers()[g.queue.server].Name
		}
		logs = append(logs, l)
	}
	if t.merged != nil {
		late = t.merged.Progress().Late
	}
	return logs, late
}
