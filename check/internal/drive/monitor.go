package drive

import (
	"cmp"
	"errors"
	"maps"
	"time"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/merge"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// Monitor is what a driver needs in addition if somebody waits for its findings: it follows the leaders, tells the news,
// and holds back what later lines may take back.
type Monitor struct {
	*Driver
	news
	heldFindings
	reigns []*leaderTerm // by group; nil until a line shows a leader or a campaign

	pausing bool // the trace ends only for this process

	Logs Pushed // nil unless the lines are pushed

	// Whoever pushes the lines keeps these current. See [Condition].
	Resuming, Unreadable bool
	MoreToCome           bool // lines are waiting that may show an incident to be of another kind
}

// Pushed is the live logs whose lines are pushed to a [Monitor].
type Pushed interface {
	Titles() []string // their names in reports

	// Covered reports whether another trace gets the same lines, and tells their news.
	Covered() bool

	// Condition is [Driver.LiveLogs].
	Condition() (logs []LiveLog, late uint64)
}

// lookAhead is how much older than the current line a waiting one must be to show that the order runs ahead.
const lookAhead = time.Second

// NewMonitor hands a driver to the watchers, as one whose findings are printed at once. from is the state that it continues,
// and told drops what watchers have seen before. Both may be nil.
func NewMonitor(d *Driver, from *State, told *Reported, watch func(Pass)) *Monitor {
	t := &Monitor{Driver: d}
	d.live = t
	t.incidents, t.heard = map[string]uint64{}, d.Report.Lines.Read
	t.carried = &carried{LastEnd: map[[2]string]spec.Ref{}, Losses: map[string]uint64{}}
	var digests []uint64
	if from != nil {
		digests = from.Reported
		t.reigns, t.held = from.Reigns, from.Held
		t.wipes = from.Wipes
		maps.Copy(t.incidents, from.Incidents)
		t.carried, t.Resuming = cmp.Or(from.Carried, t.carried), true
		t.resumeWarnings()
	}
	t.reported, t.number = told, told.enrol(digests)
	t.followLeaders()
	watch(Pass{Driver: d, Trace: d.trace, Prompt: true})
	t.holdBack()
	if from != nil && from.Story != nil && d.story != nil && !d.story.Detailed { // a page needs the lines of its moments
		d.story.Resume(from.Story)
	}
	return t
}

// Idle is called a few times a second.
func (t *Monitor) Idle() {
	t.listen()
	if !t.Resuming && !t.MoreToCome {
		t.tellIncidents()
		t.tellWarnings()
	}
	t.tellLosses()
	t.tellUnread()
	if t.After != nil {
		t.After()
	}
}

// Skip counts lines that the trace has not seen as ignored. first is the first of them.
func (t *Monitor) Skip(lines uint64, why string, first spec.Ref) {
	if lines == 0 {
		return
	}
	t.Report.Lines.Read += lines
	t.Report.Lines.Ignored += lines
	t.count("ignored", why, &ingest.Record{Ref: first})
	t.reasons[reason{"ignored", why}].Count += lines - 1
}

// LiveLog is the condition of one log of a live trace.
type LiveLog struct {
	File     string // empty unless the log is a followed file
	Health   ingest.Health
	Server   string    // empty unless the trace is a cluster
	LastLine time.Time // when it was read; zero if none was yet
}

// MonitorOf returns the monitor of a driver, or nil.
func MonitorOf(d *Driver) *Monitor { return d.live }

// Trace returns the trace that is checked.
func (t *Monitor) Trace() *Trace { return t.trace }

// Take checks a line that is pushed. The record must stay as it is until the next one.
func (t *Monitor) Take(rec *ingest.Record, a *spec.Action, out adapters.Outcome) error {
	t.clock.line = rec
	return t.take(rec, a, out)
}

// TakeMerged is [Monitor.Take] for a line of one of several logs, which may have arrived late.
func (t *Monitor) TakeMerged(rec *ingest.Record, a *spec.Action, out adapters.Outcome) error {
	t.clock.line = rec
	out, err := t.passOver(rec, a, out)
	if err != nil {
		return err
	}
	return t.take(rec, a, out)
}

// Fail notes why the lines of a log have ended early. err may be nil.
func (t *Monitor) Fail(err error) {
	if !errors.Is(t.trace.err, err) {
		t.trace.err = errors.Join(t.trace.err, err)
	}
}

// End completes the report of pushed lines. saved says that another run will go on from here.
func (t *Monitor) End(interrupted, saved bool) error {
	t.pausing = saved
	t.Stop = func() bool { return interrupted }
	if err := t.end(); err != nil {
		return err
	}
	return t.Settle()
}

// State returns the state of the trace, whose lines pass through l.
func (t *Monitor) State(l *decode.Decoder) *State {
	s := t.stateWith(l)
	t.carryWarnings()
	s.Carried = t.carried
	if t.story != nil && !t.story.Detailed {
		s.Story = t.story
	}
	return s
}

// merged returns the logs that are read together; nil for a single one.
func (t *Monitor) merged() *merge.Merge {
	c, _ := t.trace.Input.(*merge.Merge)
	return c
}

// LiveLogs returns the logs of a live trace, and how many of their lines came too late to be put in order.
func (d *Driver) LiveLogs() (logs []LiveLog, late uint64) {
	if d.live == nil || d.live.Logs == nil {
		return nil, 0
	}
	return d.live.Logs.Condition()
}
