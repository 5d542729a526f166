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
	server  string                     // the header of that record; usually empty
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

// Warnings returns the tallies of the records without a header, and then those of each server.
func (r *records) Warnings() []unexplained.Log {
	logs := r.Decoder.Warnings()
	for _, server := range slices.Sorted(maps.Keys(r.servers)) {
		for _, l := range r.servers[server].Warnings() {
			l.Server = server
			logs = append(logs, l)
		}
	}
	return logs
}

// linesOf returns the decoder for the records of a server. first is its record if it has had none yet.
func (k *Keyed) linesOf(server string, first []byte) *decode.Decoder {
	r, adapter := k.records, k.trace.adapter
	if server == "" || r.servers[server] == nil && len(r.servers) == maxHeaders {
		return &r.Decoder
	}
	if r.servers[server] == nil {
		l := decode.New(adapter, k.trace.Groups, server, server, [][]byte{first})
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
	return newKeyed(a, groups, &records{name: name, Decoder: decode.New(a, groups, "", "", nil)}, o)
}

func newKeyed(a *decode.Choice, groups *spec.Groups, r *records, o Options) *Keyed {
	r.servers, r.current = map[string]*decode.Decoder{}, &r.Decoder
	d := NewDriver(newTrace(r, r.name, groups, a), o)
	if d.story != nil && a.Printed {
		d.story.Endless, d.story.Log = true, func() string { return r.server }
	} else { // only ordinary logs show incidents, and a partition may have very many keys
		d.story, d.Checker.Watch = nil, nil
	}
	return &Keyed{Driver: d, records: r, arrivals: &arrivals{}}
}

// Take checks the next record.
func (k *Keyed) Take(rec *ingest.Record) error { return k.TakeFrom("", rec) }

// TakeFrom is [Keyed.Take] for a record whose header names its server. The name is empty if there is no such header.
func (k *Keyed) TakeFrom(server string, rec *ingest.Record) error {
	k.Begin()
	k.clock.line = rec
	k.records.current, k.records.server = k.linesOf(server, rec.Data), server
	if server != "" && k.story != nil {
		k.story.Merged = true
	}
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
	if err := k.line(rec, &k.action, &out); err != nil {
		return err
	}
	k.live.reconsider()
	return cmp.Or(k.live.pending.failed, k.reportUnsent(patienceInLines))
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

// Begin says that all watchers have been added. From then on the key has its leaders, its incidents and its condition. The
// first record implies it.
func (k *Keyed) Begin() {
	if k.live == nil {
		k.monitor(Followed{From: k.from, mayEnd: !k.trace.adapter.Printed}, func(Pass) {})
		k.from = nil
	}
}

// Idle gives the watchers the events that have become known. Call it about once a second, and before [Keyed.State].
func (k *Keyed) Idle() {
	k.Begin()
	k.live.Idle(Status{})
}

// Finish completes the report.
func (k Keyed) Finish() error {
	k.Begin()
	if err := k.reportUnsent(0); err != nil {
		return err
	}
	if k.arrivals.overtaken && k.Report.Files == "" {
		k.Report.Files = "records of some servers came after younger ones of others, so some rules were left undecided"
	}
	if k.story != nil && !k.story.Merged {
		k.story.Joined, _, _ = k.records.Concatenated()
	}
	if err := k.Driver.Finish(); err != nil {
		return err
	}
	return k.live.settle() // only the finished report says which held findings rest on a guess
}

// State returns the current state. It shares memory with k, so freeze it before the next record.
func (k *Keyed) State() *State {
	k.Begin()
	s := k.live.State(&k.records.Decoder)
	s.Key = &savedKey{arrivals: k.arrivals}
	for _, name := range slices.Sorted(maps.Keys(k.records.servers)) {
		s.Key.servers = append(s.Key.servers, merge.SaveServer(name, k.records.servers[name]))
	}
	return s
}

// savedKey is the part of a [State] that only a key has.
type savedKey struct {
	servers  []merge.SavedServer
	arrivals *arrivals
}

// Keyed resumes the check of a key.
func (s *State) Keyed(o Options) *Keyed {
	r := &records{name: s.Report.Trace, Decoder: s.lines()}
	k := newKeyed(SavedAdapter(s), s.Report.Groups, r, o)
	k.restore(s, o)
	k.from = s
	if s.Key == nil {
		joined, _, _ := r.Concatenated()
		k.arrivals.trusted = !joined
		return k
	}
	k.arrivals = s.Key.arrivals
	for _, was := range s.Key.servers {
		l := was.Lines(SavedAdapter(s))
		r.servers[was.Server] = &l
	}
	return k
}

// maxHeaders is how many servers of one key get a decoder of their own.
const maxHeaders = 64
