package drive

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/merge"
	"github.com/tracecheck/tracecheck/check/internal/unexplained"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// records is the [decode.Input] for one key of a topic. Records are pushed to [Keyed.Take], so Next never returns one.
type records struct {
	name string // of the trace
	decode.Decoder

	servers map[string]*decode.Decoder // in place of lines, for the records that name their server in a header
	current *decode.Decoder            // has decoded the last record
}

func (r *records) Next(*ingest.Record, *spec.Action) (out adapters.Outcome, ok bool) {
	return out, false
}

func (r *records) Place(ref spec.Ref) report.Position {
	return report.Position{Source: r.name, Line: ingest.SplitOffset(ref), Unit: "offset"}
}

func (r *records) Span(_ spec.Ref, line []byte, f spec.Field) (start, end int) {
	return r.current.Inner.Span(line, f)
}

func (r *records) Flaws() []spec.Breach { return nil }
func (r *records) Err() error           { return nil }
func (r *records) Size() int64          { return -1 }
func (r *records) Offset() int64        { return 0 }
func (r *records) Close() error         { return nil }

// linesOf returns the decoder for the records of a server. first is its record if it has had none yet.
func (k *Keyed) linesOf(server string, first []byte) *decode.Decoder {
	r, adapter := k.records, k.trace.adapter
	if server == "" || r.servers[server] == nil && len(r.servers) == maxHeaders {
		return &r.Decoder
	}
	if r.servers[server] == nil {
		l := decode.New(adapter, adapter.New(k.trace.Groups))
		l.BelongTo(server, server, [][]byte{first})
		r.servers[server] = &l
	}
	return r.servers[server]
}

// Keyed checks the records of one key of a topic, in the order of their offsets. They may come from one producer, or
// from one for each server of a cluster.
type Keyed struct {
	*Driver
	records  *records
	arrivals *arrivals
	action   spec.Action
	from     *State // that it continues; may be nil
}

// NewKeyed starts the check of a new key.
func NewKeyed(a *decode.Choice, name string, o Options) *Keyed {
	groups := &spec.Groups{}
	return newKeyed(a, groups, &records{name: name, Decoder: decode.New(a, a.New(groups))}, o)
}

func newKeyed(a *decode.Choice, groups *spec.Groups, r *records, o Options) *Keyed {
	r.servers, r.current = map[string]*decode.Decoder{}, &r.Decoder
	d := NewDriver(&Trace{Input: r, Name: r.name, Groups: groups, adapter: a}, o)
	DropStory(d) // the story is not part of a saved state
	return &Keyed{Driver: d, records: r, arrivals: &arrivals{}}
}

// Take checks the next record.
func (k *Keyed) Take(rec *ingest.Record) error { return k.TakeFrom("", rec) }

// TakeFrom is [Keyed.Take] for a record whose header names its server. The name is empty if there is no such header.
func (k *Keyed) TakeFrom(server string, rec *ingest.Record) error {
	k.begin()
	k.clock.line = rec
	k.records.current = k.linesOf(server, rec.Data)
	late := k.trace.Groups.LateTies()
	out := k.records.current.Decode(rec, &k.action)
	if server != "" && k.trace.Groups.LateTies() > late {
		k.doubtNames(rec)
	}
	if out.Verdict == adapters.Checked && k.action.Server != spec.Nil && k.Report.Against == "" {
		k.place(rec, &k.action)
	}
	out, err := k.live.passOver(rec, &k.action, out)
	if err != nil {
		return err
	}
	k.live.seeNote(rec, &k.action)
	if err := k.line(rec, &k.action, out); err != nil {
		return err
	}
	k.live.reconsider()
	return cmp.Or(k.live.failed, k.reportUnsent(patienceInLines))
}

// doubtNames takes a line which shows that two names are one server. Files are surveyed for that before they are checked,
// but here both names have been used already, and any vote may seem to be for another server than it was.
func (k *Keyed) doubtNames(rec *ingest.Record) {
	for _, g := range k.trace.Groups.List {
		for id := spec.ID(1); int(id) <= g.Servers(); id++ {
			if g.Current(id) != id {
				g.Mixed = cmp.Or(g.Mixed, rec.Ref)
				k.Report.Files = fmt.Sprintf("%s and %s turned out to be one server, so some rules were left undecided; "+
					"name it in the header as the other servers do", g.NameOf(id), g.NameOf(g.Current(id)))
			}
		}
	}
}

// begin follows the leaders, and holds back doubtful findings from the watchers that the caller has added by now.
func (k *Keyed) begin() {
	if k.live == nil {
		NewMonitor(k.Driver, k.from, nil, func(Pass) {})
	}
}

// Finish completes the report.
func (k *Keyed) Finish() error {
	k.begin()
	if err := cmp.Or(k.reportUnsent(0), k.live.Settle()); err != nil {
		return err
	}
	if k.arrivals.overtaken && k.Report.Files == "" {
		k.Report.Files = "records of some servers came after younger ones of others, so some rules were left undecided"
	}
	return k.Driver.Finish()
}

// State returns the current state. It shares memory with k, so freeze it before the next record.
func (k *Keyed) State() *State {
	k.begin()
	s := k.stateWith(&k.records.Decoder)
	s.Key = &savedKey{arrivals: k.arrivals, warnings: k.records.Warnings()[0].Tally}
	for _, name := range slices.Sorted(maps.Keys(k.records.servers)) {
		s.Key.servers = append(s.Key.servers, merge.SaveServer(name, k.records.servers[name]))
	}
	return s
}

// savedKey is the part of a [State] that only a key has.
type savedKey struct {
	servers  []merge.SavedServer
	arrivals *arrivals
	warnings *unexplained.Tally `state:"build"` // nil for a trace
}

// Keyed resumes the check of a key.
func (s *State) Keyed(o Options) *Keyed {
	r := &records{name: s.Report.Trace, Decoder: s.lines()}
	k := newKeyed(ChoiceOf(s), s.Report.Groups, r, o)
	Restore(s, k.Driver, o)
	k.from = s
	if s.Key == nil {
		k.arrivals.trusted = !s.Dated.Concatenated()
		return k
	}
	k.arrivals = s.Key.arrivals
	if now := r.Warnings()[0].Tally; now != nil && s.Key.warnings != nil {
		*now = *s.Key.warnings
	}
	for _, was := range s.Key.servers {
		l := was.Lines(ChoiceOf(s))
		r.servers[was.Server] = &l
	}
	return k
}

// maxHeaders is how many servers of one key get a decoder of their own.
const maxHeaders = 64
