package check

import (
	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// records is the [Input] for one key of a topic. Records are pushed to [Keyed.Take], so Next never returns one.
type records struct {
	name string // of the trace
	lines
}

func (r *records) Next(*ingest.Record, *spec.Action) (out adapters.Outcome, ok bool) {
	return out, false
}

func (r *records) Place(ref spec.Ref) report.Position {
	return report.Position{Source: r.name, Line: ingest.SplitOffset(ref), Unit: "offset"}
}

func (r *records) Span(_ spec.Ref, line []byte, f spec.Field) (start, end int) {
	return r.decoder.Span(line, f)
}

func (r *records) Flaws() []spec.Breach { return nil }
func (r *records) Err() error           { return nil }
func (r *records) Size() int64          { return -1 }
func (r *records) Offset() int64        { return 0 }
func (r *records) Close() error         { return nil }

// Keyed checks the records of one key of a topic.
type Keyed struct {
	*Driver
	records *records
	action  spec.Action
}

// NewKeyed starts the check of a new key.
func NewKeyed(a *Choice, name string, o Options) *Keyed {
	groups := &spec.Groups{}
	return newKeyed(a, groups, &records{name, a.lines(a.New(groups))}, o)
}

func newKeyed(a *Choice, groups *spec.Groups, r *records, o Options) *Keyed {
	d := NewDriver(&Trace{Input: r, Name: r.name, Groups: groups, adapter: a}, o)
	d.story, d.Checker.Watch = nil, nil // the story is not part of a saved state
	return &Keyed{Driver: d, records: r}
}

// Take checks the next record.
func (k *Keyed) Take(rec *ingest.Record) error {
	return k.line(rec, &k.action, k.records.decode(rec, &k.action))
}

// State returns the current state. It shares memory with k, so freeze it before the next record.
func (k *Keyed) State() *State { return k.stateWith(&k.records.lines) }

// Keyed resumes the check of a key.
func (s *State) Keyed(o Options) *Keyed {
	r := &records{s.Report.Trace, s.lines()}
	k := newKeyed(s.choice(), s.Report.Groups, r, o)
	s.restore(k.Driver, o)
	return k
}
