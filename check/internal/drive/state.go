package drive

import (
	"io"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/events"
	"github.com/tracecheck/tracecheck/check/internal/leaders"
	"github.com/tracecheck/tracecheck/check/internal/merge"
	"github.com/tracecheck/tracecheck/check/internal/unexplained"
	"github.com/tracecheck/tracecheck/check/internal/userspec"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/story"
)

// State is everything that another process needs to continue a check and reach the same verdict.
type State struct {
	Adapter *adapters.Adapter
	Decoder adapters.Decoder
	Last    []byte        // the previous line, to detect a repeat
	Dated   *decode.Times // the times of the lines so far
	Spot    ingest.Spot   // where a followed file continues; zero for a key of a topic

	Checker *replay.Checker
	Report  *report.Report // with the groups of the trace
	Bytes   uint64
	Reasons map[reason]*report.Reason

	Older  []string // the rotated pieces that were read before a followed file
	Before uint64   // their lines

	Several bool // the file has had the lines of several servers, so it is a cluster by itself

	Reigns    []*leaders.Term      // see [Driver.Leaders]
	Incidents map[string]uint64    // see [Driver.Incidents]
	Held      []*report.Finding    // see [pendingFindings]
	Wipes     map[string]*wipes    // see [Monitor.passOver]
	Cluster   *merge.Saved         // for the logs of a cluster, in place of Decoder to Spot; otherwise nil
	Key       *savedKey            // for a key of a topic; nil for other traces, and in the states of earlier releases
	Carried   *events.Saved        // nil in the states of earlier releases
	Tallies   []*unexplained.Tally // of each log; the same

	Reported []uint64 // see [events.Seen.Digests]; nil once the first lines cannot be checked again

	// Story is what the story has recorded, on which a verdict may rest. It is nil in the states of releases before 6df456f9,
	// and of runs that write a page. Carried then has its accidents.
	Story *story.Watch

	repeats repeats
}

// StateOf returns the current state of a live trace, so that another process can continue it. It returns
// nil for other traces. The state shares memory with the driver.
func (d *Driver) StateOf() *State {
	s, ok := d.trace.Input.(*decode.Stream)
	if !ok {
		return nil
	}
	return d.stateWith(&s.Decoder)
}

// stateWith returns the state of a trace whose lines pass through l.
func (d *Driver) stateWith(l *decode.Decoder) *State {
	checker := *d.Checker
	checker.Watch, checker.RestsOn = nil, nil // a function cannot be saved
	s := &State{
		Adapter: d.trace.adapter.Adapter, Checker: &checker, Report: d.Report, Bytes: d.Bytes, Reasons: d.reasons, repeats: d.repeats,
	}
	s.Decoder, s.Last, s.Dated = l.Save()
	if m := d.live; m != nil {
		s.Reigns, s.Held, s.Wipes = m.leaders.Terms, m.pending.findings, m.wipes
		s.Incidents = m.publisher.Past().Incidents
	}
	return s
}

// Refit renews what a state of an earlier release has copied from its program.
func (s *State) Refit() {
	s.Report.Log = s.Adapter.Log
	s.Report.Setting = s.Adapter.Setting
	s.Checker.Refit()
}

// Passed is how many bytes of a live trace were delivered, including the current line.
func (t *Trace) Passed() int64 {
	if s, ok := t.Input.(*decode.Stream); ok {
		return s.Source.Passed()
	}
	return 0
}

// Resume continues from a state with the lines that follow it.
func (s *State) Resume(r io.Reader, o Options) (*Trace, *Driver) {
	t := Reopen(s, r)
	d := NewDriver(t, o)
	d.restore(s, o)
	return t, d
}

// Reopen returns the trace of a single saved log, whose next lines r has.
func Reopen(s *State, r io.Reader) *Trace {
	src := ingest.Continue(r, s.Report.Trace, s.Report.Lines.Read)
	lines := s.lines()
	lines.Joined = s.Adapter.Printed
	return newTrace(&decode.Stream{Source: src, Decoder: lines}, s.Report.Trace, s.Report.Groups, SavedAdapter(s))
}

// SavedAdapter returns the adapter of a saved check.
func SavedAdapter(s *State) *decode.Choice {
	return decode.WithHooks(&decode.Choice{Adapter: s.Adapter, How: s.Report.How}, userspec.ResumedFinisher(s.Decoder), nil)
}

func (s *State) lines() decode.Decoder {
	return decode.Resume(SavedAdapter(s), s.Decoder, s.Last, s.Dated)
}

// restore puts what was saved into a new driver.
func (d *Driver) restore(s *State, o Options) {
	s.Checker.Watch, s.Checker.RestsOn = d.Checker.Watch, d.Checker.RestsOn
	s.Checker.Time = d.Checker.Time
	d.Checker, d.Report, d.Bytes, d.reasons = s.Checker, s.Report, s.Bytes, s.Reasons
	d.repeats = s.repeats
	if o.Version != "" {
		d.Report.Version, d.Report.Strict, d.Report.FailOn = o.Version, o.Strict, o.FailOn
	}
}

// Store keeps the states of followed files, so that the next run continues where this one has stopped. Each file has a
// state while it is checked alone, and each cluster has one. A state shares memory with the check, so it is valid only
// during the call that saves it. given is the adapter that the options ask for; it may be nil.
type Store struct {
	Load func(path string, given *decode.Choice) (*State, error) // nil begins at the first line
	Save func(path string, s *State)

	Clusters    func() (ids []string)
	LoadCluster func(id string, given *decode.Choice) (*State, error) // called before the first save, too
	SaveCluster func(id string, s *State)                             // nil removes it
}
