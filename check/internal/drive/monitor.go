package drive

import (
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/events"
	"github.com/tracecheck/tracecheck/check/internal/leaders"
	"github.com/tracecheck/tracecheck/check/internal/merge"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story"
)

// Monitor drives a trace whose findings somebody is waiting for. It follows the leaders, publishes events, and holds back
// what later lines may take back.
type Monitor struct {
	Report *report.Report // so far

	driver    *Driver
	publisher *events.Publisher
	leaders   leaders.Tracker
	logs      Logs // nil unless the lines are pushed
	status    Status
	pending   pendingFindings
	previews  previews
	wipes     map[string]*wipes // by the name of the group, which its successors keep
	forgotAt  uint64            // how many events the ledger had seen when it last dropped old ones

	showsHealth bool // the lines are of a kind that can, so an unknown health is news

	present  liveClock
	now      func() time.Time
	assessed time.Time // when the health was last shown to the publisher
}

// Followed is the live logs whose lines are pushed to a [Monitor].
type Followed struct {
	Trace *Trace
	From  *State       // that it continues; nil for a new trace
	Logs  Logs         // may be nil
	Seen  *events.Seen // what the watchers have from other traces of the same lines; may be nil

	Now func() time.Time // the clock by which the health ages; nil for the real one

	mayEnd bool // see [events.Trace]
}

// Logs is what a monitor asks of whoever reads its logs.
type Logs interface {
	events.Logs

	// Health is [Driver.LiveLogs].
	Health() (logs []LiveLog, late uint64)
}

// LiveLog is the condition of one log of a live trace.
type LiveLog struct {
	File     string // empty unless the log is a followed file
	Health   ingest.Health
	Server   string    // empty unless the trace is a cluster
	LastLine time.Time // when it was read; zero if none was yet
}

// Status is how far the logs have been read.
type Status struct {
	Resuming   bool // what was written since the state was saved is yet to be read
	Waiting    bool // lines are waiting that may show an incident to be of another kind
	Behind     bool // some of them have not even been read
	Unreadable bool // one of the logs cannot be read
}

// Follow begins the check of live logs, and calls watch before their first line.
func Follow(f Followed, o Options, watch func(Pass)) *Monitor {
	d := NewDriver(f.Trace, o)
	if f.From != nil {
		d.restore(f.From, o)
	}
	m := d.monitor(f, watch)
	m.status.Resuming = f.From != nil
	return m
}

// monitor hands a driver to the watchers, as one whose findings are printed at once.
func (d *Driver) monitor(f Followed, watch func(Pass)) *Monitor {
	m := &Monitor{Report: d.Report, driver: d, logs: f.Logs, now: f.Now}
	if m.now == nil {
		m.now = time.Now
	}
	d.live = m
	from := f.From
	if from == nil {
		from = &State{}
	}
	m.pending.findings, m.wipes = from.Held, from.Wipes
	d.resumeTallies(from.Tallies)
	m.publisher = events.NewPublisher(
		events.Trace{Report: d.Report, Place: d.trace.Place, Deliver: d.deliver, MayEnd: f.mayEnd, Seen: f.Seen, Logs: f.Logs},
		events.Past{Saved: from.Carried, Incidents: from.Incidents, Digests: from.Reported},
	)
	m.followLeaders(from.Reigns)
	watch(Pass{Driver: d, Trace: d.trace, Prompt: true})
	m.holdBack()
	if from.Story != nil && d.story != nil && !d.story.Detailed { // a page needs the lines of its moments
		d.story.Resume(from.Story)
	} else {
		m.publisher.StoryBeginsAgain()
	}
	return m
}

// rememberedTerms is of how many terms a live trace knows the entries, at least.
const rememberedTerms = 1 << 12

// followLeaders shows each step and each note to the tracker of leaders.
func (m *Monitor) followLeaders(saved []*leaders.Term) {
	d := m.driver
	m.leaders = leaders.Tracker{Terms: saved, Groups: d.trace.Groups, Now: d.now}
	m.leaders.Changed = func(e events.Event, line spec.Ref, id string) {
		if !d.mayBeOfAnother(line) {
			m.publisher.Publish(e, line, id)
		}
	}
	if merged, ok := d.trace.Input.(*merge.Merge); ok {
		m.leaders.Logs = merged
	}
	story := d.Checker.Watch
	d.Checker.Watch = func(a *spec.Action, b *spec.Book) {
		if story != nil {
			story(a, b)
		}
		m.leaders.Step(a, b)
		elects := slices.ContainsFunc(b.Facts, func(f spec.Fact) bool { return f.Kind == spec.Elected })
		if elects && (d.story == nil || !d.story.Detailed) { // the page draws all logs
			d.Checker.Forget(a.Group, rememberedTerms)
		}
	}
	d.decoded = append(d.decoded, func(rec *ingest.Record, a *spec.Action, _ adapters.Outcome) error {
		m.seeNote(rec, a)
		return nil
	})
}

func (m *Monitor) seeNote(rec *ingest.Record, a *spec.Action) {
	if d := m.driver; a.Server == spec.Nil || d.groups == nil || d.selected(a.Group) {
		m.leaders.Note(a, rec.Ref)
	}
}

// Take checks the next line. The record must stay as it is until the one after it.
func (m *Monitor) Take(rec *ingest.Record, a *spec.Action, out adapters.Outcome) (err error) {
	m.driver.clock.line = rec
	if m.leaders.Logs != nil { // one of several logs may be late
		if out, err = m.passOver(rec, a, out); err != nil {
			return err
		}
	}
	return m.driver.take(rec, a, &out)
}

// NeedsEveryLine reports whether a watcher wants to see the quiet lines too.
func (m *Monitor) NeedsEveryLine() bool { return m.driver.everyLine }

// Skip counts lines that the trace has not seen as ignored. first is the first of them.
func (m *Monitor) Skip(lines uint64, why string, first spec.Ref) {
	if lines == 0 {
		return
	}
	m.Report.Lines.Read += lines
	m.Report.Lines.Ignored += lines
	m.driver.count("ignored", why, &ingest.Record{Ref: first, Skimmed: ingest.Skimmed{Skipped: lines - 1}})
}

// Idle publishes what has become known, and frees what is no longer needed. Call it a few times a second.
func (m *Monitor) Idle(s Status) {
	d, p := m.driver, m.publisher
	m.status = s
	d.nameAdapter()
	m.preview()
	p.Silence(s.Resuming)
	if !s.Resuming && !s.Waiting && d.events != nil {
		if d.story != nil {
			p.Incidents(d.newIncidents())
		}
		p.Warnings(d.warnings())
	}
	// A busy cluster always has some lines waiting for their turn, and its health cannot wait with them.
	if isCurrent := !s.Resuming && (!s.Waiting || !s.Behind); isCurrent && d.events != nil {
		m.publishHealth()
	}
	ledger := d.Checker.Ledger()
	if ledger.Seen() != m.forgotAt {
		m.forgotAt = ledger.Seen()
		ledger.Forget()
	}
	p.Losses(ledger)
	p.Unread(maps.Values(d.reasons))
	if d.After != nil {
		d.After()
	}
}

// assessEvery limits how often the health of a busy trace is worked out.
const assessEvery = 400 * time.Millisecond

func (m *Monitor) publishHealth() {
	now := m.now()
	if now.Sub(m.assessed) < assessEvery {
		return
	}
	m.assessed = now
	h := m.driver.ClusterHealth()
	m.showsHealth = m.showsHealth || h != nil || m.driver.readsProcesses()
	if m.showsHealth {
		m.publisher.Health(h, now, m.logTime())
	}
}

// logTime returns the present by the clock of the logs, which may differ from ours. It is zero if no line has shown a time.
func (m *Monitor) logTime() time.Time {
	if m.driver.clock.latest == 0 {
		return time.Time{}
	}
	return events.Time(m.driver.clock.latest).Add(m.silence())
}

// State returns the state of the trace, whose lines pass through l. It shares memory with the monitor.
func (m *Monitor) State(l *decode.Decoder) *State {
	d := m.driver
	s := d.stateWith(l)
	s.Carried, s.Tallies = m.publisher.Past().Saved, d.tallies()
	if d.story != nil && !d.story.Detailed {
		s.Story = d.story
	}
	return s
}

// Ending is why no more lines come.
type Ending struct {
	Interrupted bool
	Saved       bool    // another run will go on from here
	Errors      []error // that have ended some logs early; each may be nil
}

// End completes the report. The error comes from a watcher.
func (m *Monitor) End(e Ending) (Result, error) {
	d := m.driver
	for _, err := range e.Errors {
		if !errors.Is(d.trace.err, err) {
			d.trace.err = errors.Join(d.trace.err, err)
		}
	}
	m.pending.pausing = e.Saved
	d.Stop = func() bool { return e.Interrupted }
	if err := d.end(); err != nil {
		return Result{}, err
	}
	return d.result(), m.settle()
}

// Withdraw ends the trace without a result, because another one covers its lines.
func (m *Monitor) Withdraw() { m.driver.withdraw() }

// The methods below are about a live trace. For others they return nothing.

// Leaders calls each for every group that has had a leader, or is known to have none, and that no other has replaced.
// Leaderless counts only the times that have ended.
func (d *Driver) Leaders(each func(*spec.Group, leaders.Leadership)) {
	if d.live != nil {
		d.live.leaders.Each(each)
	}
}

// Incidents returns how many incidents of each kind there have been.
func (d *Driver) Incidents() map[string]uint64 {
	if d.live == nil {
		return nil
	}
	return maps.Clone(d.live.publisher.Past().Incidents)
}

// State returns who is away after the lines so far, and how many more may fail. It is nil if they do not show that.
func (d *Driver) State() *story.State {
	if d.live == nil || d.story == nil {
		return nil
	}
	return d.story.StateAfter(d.live.silence().Nanoseconds())
}

// silence returns how far the present is past the latest line.
func (m *Monitor) silence() time.Duration { return m.present.since(m.driver.clock.latest, m.now()) }

// Condition returns how the trace stands.
func (d *Driver) Condition() *events.Condition {
	m := d.live
	if m == nil {
		return nil
	}
	c := m.publisher.Condition(d.Checker.Ledger(), m.status.Resuming)
	c.NotChecked = c.NotChecked || m.status.Unreadable
	return c
}

// LiveLogs returns the logs, and how many of their lines came too late to be put in order.
func (d *Driver) LiveLogs() (logs []LiveLog, late uint64) {
	if d.live == nil || d.live.logs == nil {
		return nil, 0
	}
	return d.live.logs.Health()
}
