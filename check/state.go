package check

import (
	"io"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
)

// State is everything that another process needs to continue a check and reach the same verdict.
type State struct {
	Adapter *adapters.Adapter
	Decoder adapters.Decoder
	Last    []byte      // the previous line, to detect a repeat
	Dated   *dated      // the times of the lines so far
	Spot    ingest.Spot // where a followed file continues; zero for a key of a topic

	Checker *replay.Checker
	Report  *report.Report // with the groups of the trace
	Bytes   uint64
	Reasons map[reason]*report.Reason

	Older  []string // the rotated pieces that were read before a followed file
	Before uint64   // their lines

	Several bool // the file has had the lines of several servers, so it is a cluster by itself

	Reigns    []*reign          // see [Driver.Leaders]
	Incidents map[string]uint64 // see [Driver.Incidents]
	Held      []*report.Finding // see [doubts]
	Wipes     map[string]*wipes // see [liveTrace.passOver]
	Cluster   *savedCluster     // for the logs of a cluster, in place of Decoder to Spot; otherwise nil
	Key       *savedKey         // for a key of a topic; nil for other traces, and in the states of earlier releases
}

// StateOf returns the current state of a live trace, so that another process can continue it. It returns
// nil for other traces. The state shares memory with the driver.
func (d *Driver) StateOf() *State {
	s, ok := d.trace.Input.(*stream)
	if !ok {
		return nil
	}
	return d.stateWith(&s.lines)
}

// stateWith returns the state of a trace whose lines pass through l.
func (d *Driver) stateWith(l *lines) *State {
	checker := *d.Checker
	checker.Watch = nil // the story covers only what one process has seen
	s := &State{
		Adapter: d.trace.adapter.Adapter, Decoder: l.decoder, Last: l.last, Dated: l.dated,
		Checker: &checker, Report: d.Report, Bytes: d.Bytes, Reasons: d.reasons,
	}
	if d.live != nil {
		s.Reigns, s.Held = d.live.reigns, d.live.held
		s.Wipes = d.live.wipes
		s.Incidents = d.live.incidents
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
	if s, ok := t.Input.(*stream); ok {
		return s.Source.Passed()
	}
	return 0
}

// Resume continues from a state with the lines that follow it.
func (s *State) Resume(r io.Reader, o Options) (*Trace, *Driver) {
	src := ingest.Continue(r, s.Report.Trace, s.Report.Lines.Read)
	lines := s.lines()
	lines.joined = s.Adapter.Printed
	t := &Trace{Input: &stream{src, lines}, Name: s.Report.Trace, Groups: s.Report.Groups, adapter: s.choice()}
	d := NewDriver(t, o)
	s.restore(d, o)
	return t, d
}

func (s *State) choice() *Choice {
	return &Choice{Adapter: s.Adapter, How: s.Report.How, finish: resumedFinisher(s.Decoder)}
}

func (s *State) lines() lines {
	l := s.choice().lines(s.Decoder)
	l.last, l.dated = s.Last, s.Dated
	return l
}

// restore puts what was saved into a new driver.
func (s *State) restore(d *Driver, o Options) {
	s.Checker.Watch = d.Checker.Watch
	d.Checker, d.Report, d.Bytes, d.reasons = s.Checker, s.Report, s.Bytes, s.Reasons
	if o.Version != "" {
		d.Report.Version, d.Report.Strict, d.Report.FailOn = o.Version, o.Strict, o.FailOn
	}
}
