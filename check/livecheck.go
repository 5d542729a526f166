package check

import (
	"bytes"
	"cmp"
	"fmt"
	"runtime/debug"
	"strings"
	"time"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// liveCheck checks logs that are still being written. It has no clock and no goroutine: its caller passes the lines and
// the time, so a test can play hours of late logs at once.
type liveCheck struct {
	Options
	watch func(Pass)

	feeds  []*feed
	traces []*liveTrace
	told   toldFindings
	saved  time.Duration // when the states were saved last
}

// liveLog is one log: a followed file, a pipe, or the lines with one prefix.
type liveLog struct {
	feed   *feed
	prefix string
	given  *Choice // the adapter that the options ask for; nil to detect one

	kept    []ingest.Record // its lines, until an adapter recognises them
	size    int             // their bytes
	looked  int             // how many of them were shown to the adapters
	dropped uint64          // lines before them

	trace *liveTrace // nil until then
}

// liveTrace is a trace whose lines are pushed into it.
type liveTrace struct {
	*Driver
	logs   []*liveLog
	rec    ingest.Record
	action spec.Action
}

func newLiveCheck(o Options, watch func(Pass)) *liveCheck {
	o.Live = true
	return &liveCheck{Options: o, watch: watch, told: toldFindings{}}
}

// open prepares the feed of an input. A followed file continues from its saved state.
func (c *liveCheck) open(in *input, done <-chan struct{}) (*feed, error) {
	f := &feed{input: in, logs: map[string]*liveLog{}, split: c.Store == nil && !c.Separate}
	c.feeds = append(c.feeds, f)
	if in.pipe != nil || !in.Live {
		return f, nil
	}
	var from ingest.Spot
	if c.Store != nil {
		g, err := c.log(f, "")
		if err != nil {
			return nil, err
		}
		state, err := c.Store.Load(in.Path, g.given)
		if err != nil {
			f.err = err
			return f, nil
		}
		if state != nil {
			from, f.after = state.Spot, state.Report.Lines.Read
			_, d := state.Resume(bytes.NewReader(nil), c.Options)
			c.begin(d, g)
		}
	}
	f.follow(from, done)
	return f, nil
}

// log returns the log of a feed that has a prefix.
func (c *liveCheck) log(f *feed, prefix string) (g *liveLog, err error) {
	if g = f.logs[prefix]; g != nil {
		return g, nil
	}
	g = &liveLog{feed: f, prefix: prefix, given: c.Adapter}
	if c.Spec != nil { // each trace needs its own compiled specification
		if g.given, err = c.Spec.Choice(nil); err != nil {
			return nil, OptionError{err}
		}
	}
	f.logs[prefix] = g
	f.order = append(f.order, g)
	return g, nil
}

// name is the name of the log in reports.
func (g *liveLog) name() string {
	if g.prefix == "" {
		return g.feed.Name
	}
	return g.feed.Name + " of " + g.prefix
}

// take checks the lines of a delivery.
func (c *liveCheck) take(d *delivery, now time.Duration) error {
	f := d.from
	f.err = d.err
	if len(d.lines) > 0 {
		f.passed = d.passed
	}
	for i := range d.lines {
		g, err := c.log(f, d.lines[i].prefix)
		if err != nil {
			return err
		}
		if g.trace == nil {
			g.keep(d.lines[i].Record)
		} else if err := g.trace.push(&d.lines[i].Record); err != nil {
			return err
		}
	}
	for _, g := range f.order {
		if err := c.recognise(g); err != nil {
			return err
		}
	}
	return nil
}

// tick lets watchers and the store catch up.
func (c *liveCheck) tick(now time.Duration) error {
	for _, t := range c.traces {
		if t.After != nil {
			t.After()
		}
	}
	if now-c.saved >= saveEvery {
		c.saved = now
		c.save()
	}
	return nil
}

// keptBytes is how much is kept of a log that no adapter has recognised yet.
const keptBytes = 4 << 20

func (g *liveLog) keep(rec ingest.Record) {
	g.kept = append(g.kept, rec)
	for g.size += rec.Size(); g.size > keptBytes && g.looked > 0; g.looked-- {
		g.size -= g.kept[0].Size()
		g.kept[0] = ingest.Record{}
		g.kept = g.kept[1:]
		g.dropped++
	}
}

// text returns some kept lines as a source.
func (g *liveLog) text(lines []ingest.Record) *ingest.Source {
	var text []byte
	for i := range lines {
		text = append(append(text, lines[i].Data...), '\n')
	}
	return ingest.Continue(bytes.NewReader(text), g.feed.Name, 0)
}

// recognise begins the trace of a log, once an adapter knows its lines.
func (c *liveCheck) recognise(g *liveLog) error {
	if g.trace != nil || g.looked == len(g.kept) {
		return nil
	}
	adapter := g.given
	if adapter == nil {
		adapter = g.detect()
	}
	if adapter == nil {
		return nil
	}
	return c.beginAlone(g, adapter)
}

// detect looks at the new lines of a log. As in a file, a weak match counts only in the first lines.
func (g *liveLog) detect() *Choice {
	lines := make([][]byte, len(g.kept))
	for i := range g.kept {
		lines[i] = g.kept[i].Data
	}
	head := lines[:min(len(lines), sniffLines)]
	if len(head) == len(lines) && len(bytes.TrimSpace(bytes.Join(head, nil))) == 0 {
		return nil
	}
	from := g.looked
	g.looked = len(lines)
	if from == 0 && g.dropped == 0 {
		if a, err := Choose(head, nil); err == nil {
			return a
		}
	}
	for ; from < len(lines); from += sniffLines {
		end := min(from+sniffLines, len(lines))
		for _, start := range []int{max(0, end-sniffLines), from} { // the new lines alone may give a clearer match
			if a := goodMatch(lines[start:end]); a != nil {
				return &Choice{Adapter: a, How: fmt.Sprintf("detected from the lines after line %d; -a NAME chooses another", g.dropped+uint64(start))}
			}
		}
	}
	return nil
}

// beginAlone makes a log a trace of its own, and checks the lines that it has kept.
func (c *liveCheck) beginAlone(g *liveLog, adapter *Choice) error {
	file := g.feed.Path
	if g.prefix != "" {
		file = g.prefix
	}
	t, err := newTrace(g.text(g.kept[:min(len(g.kept), sniffLines)]), file, adapter)
	if err != nil {
		g.feed.err = err
		return nil
	}
	t.Name = g.name()
	trace := c.begin(NewDriver(t, c.Options), g)
	trace.skip(g.dropped, "long before the first line that the adapter knows")
	for i := range g.kept {
		if err := trace.push(&g.kept[i]); err != nil {
			return err
		}
	}
	g.kept, g.size, g.looked = nil, 0, 0
	return nil
}

// begin adds a trace, and hands it to the watchers.
func (c *liveCheck) begin(d *Driver, g *liveLog) *liveTrace {
	t := &liveTrace{Driver: d, logs: []*liveLog{g}}
	d.clock.line, d.live = &t.rec, t
	g.trace, c.traces = t, append(c.traces, t)
	d.Found = func(f *report.Finding) error {
		c.told.add(f)
		return nil
	}
	c.watch(Pass{Driver: d, Trace: d.trace, Prompt: true})
	return t
}

// push checks the next line of a trace that has one log.
func (t *liveTrace) push(rec *ingest.Record) error {
	defer func() {
		if p := recover(); p != nil {
			panic(Crash{p, t.trace.Place(t.rec.Ref), debug.Stack()})
		}
	}()
	t.rec = *rec
	return t.take(&t.rec, &t.action, t.trace.Input.(*stream).decode(&t.rec, &t.action))
}

// skip counts lines that the trace has not seen as ignored.
func (t *liveTrace) skip(lines uint64, why string) {
	if lines == 0 {
		return
	}
	t.Report.Lines.Read += lines
	t.Report.Lines.Ignored += lines
	t.count("ignored", why, &ingest.Record{Ref: ingest.MakeRef(0, 1)})
	t.reasons[reason{"ignored", why}].Count += lines - 1
}

// abandon ends the traces without a result, because their lines are checked again.
func (c *liveCheck) abandon() {
	for _, t := range c.traces {
		t.withdraw()
	}
}

// end finishes the traces, in the order of their inputs.
func (c *liveCheck) end(interrupted bool, began time.Time) (results []Result, err error) {
	c.save()
	for _, f := range c.feeds {
		if f.tail != nil {
			f.tail.Close()
		}
		had := len(results)
		for _, g := range f.order {
			if t := g.trace; t != nil {
				t.trace.err = f.err
				t.Stop = func() bool { return interrupted }
				if err := t.Driver.end(); err != nil {
					return nil, err
				}
				(&Job{Path: f.Path}).Acquit(t.Report)
				results = append(results, t.result(began))
			}
		}
		if len(results) > had {
			c.noteUnknown(f)
			continue
		}
		result, err := c.withoutTrace(f)
		if err != nil {
			return nil, err
		}
		results = append(results, result)
	}
	return results, nil
}

// noteUnknown names the logs of a joined feed that no adapter reads, such as a web server's.
func (c *liveCheck) noteUnknown(f *feed) {
	var unknown []string
	for _, g := range f.order {
		if g.trace == nil {
			unknown = append(unknown, g.prefix)
		}
	}
	if unknown != nil {
		c.note("skipped, because no adapter recognises them: " + strings.Join(unknown, ", "))
	}
}

// withoutTrace is the result for a feed in which no adapter has recognised a line. It is that of the same lines in a file.
func (c *liveCheck) withoutTrace(f *feed) (Result, error) {
	if f.err != nil {
		return c.unreadable(f.Name, f.err), nil
	}
	g, err := c.log(f, "")
	if err != nil {
		return Result{}, err
	}
	g = cmp.Or(f.order[0], g)
	t, err := newTrace(g.text(g.kept), f.Path, g.given)
	if err != nil {
		return c.unreadable(f.Name, err), nil
	}
	d := NewDriver(t, c.Options)
	if err := d.Run(); err != nil {
		return Result{}, err
	}
	return d.result(time.Now()), nil
}

// Followed returns the condition of each file that a live trace follows, by its name.
func (d *Driver) Followed() map[string]ingest.Health {
	if d.live == nil {
		return nil
	}
	files := map[string]ingest.Health{}
	for _, g := range d.live.logs {
		if g.feed.tail != nil {
			files[g.feed.Name] = g.feed.tail.Health()
		}
	}
	return files
}
