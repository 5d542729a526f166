package drive

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/unexplained"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// records is the [decode.Input] for records of a topic that may come from several servers. Those of a partition are read from
// a source. Those of one key are pushed to [Keyed.Take].
type records struct {
	name string // of the trace
	decode.Decoder
	driver *Driver // nil while a program reads the trace by itself
	trace  *Trace
	source *ingest.Source // whose keys are the origins of its lines; nil for a key

	opening  *opening // of a key; nil once its first records have decided how it is read
	lines    decode.Records
	arrivals *arrivals

	servers map[string]*decode.Decoder // for the records whose header or envelope names their server
	current *decode.Decoder            // has decoded the last record
	server  string                     // of that record; usually empty
}

// maxHeaders is how many servers of one key get a decoder of their own.
const maxHeaders = 64

// OpenPartition opens the records of a partition, once the first ones decide how they are read. On failure it closes the source.
func OpenPartition(src *ingest.Source, judge decode.Recogniser) (*Trace, error) {
	lines, hasOrigins := judge.Partition(src)
	t, err := OpenSource(lines, decode.Nameless, judge.Given)
	if err != nil {
		return nil, err
	}
	if !hasOrigins || !decode.TraitsOf(t.adapter).Ordinary {
		t.resends = newResends()
		return t, nil
	}
	r := &records{name: t.Name, source: lines, Decoder: t.Input.(*decode.Stream).Decoder}
	return r.traceOf(t.adapter, t.Groups), nil
}

func (r *records) traceOf(a *decode.Choice, groups *spec.Groups) *Trace {
	r.servers, r.current, r.arrivals = map[string]*decode.Decoder{}, &r.Decoder, &arrivals{}
	r.trace = newTrace(r, r.name, groups, a)
	r.trace.resends = newResends()
	return r.trace
}

func (r *records) Next(rec *ingest.Record, a *spec.Action) (out adapters.Outcome, ok bool) {
	if r.source == nil || !r.source.Next(rec) {
		return out, false
	}
	return r.decode("", string(rec.Key), rec, a), true
}

// decode gives a line to the decoder of its server, which the header of its record names, or else its origin. Both may be empty.
func (r *records) decode(header, origin string, rec *ingest.Record, a *spec.Action) adapters.Outcome {
	t, server := r.trace, cmp.Or(header, origin)
	if server != "" && r.servers[server] == nil && len(r.servers) < maxHeaders {
		r.servers[server] = new(decode.New(t.adapter, t.Groups, server, server, [][]byte{rec.Data}))
	}
	r.current, r.server = cmp.Or(r.servers[server], &r.Decoder), server
	late := t.Groups.LateTies()
	out := r.current.Decode(rec, a)
	if r.driver == nil {
		return out
	}
	if server != "" && t.Groups.LateTies() > late {
		r.doubtNames(rec)
	}
	if out.Verdict == adapters.Checked && a.Server != spec.Nil && t.adapter.Against == "" {
		r.place(rec, a)
		r.arrivals.seeWriter(origin, a)
	}
	if story := r.driver.story; story != nil && server != "" {
		story.Merged = header != "" || !r.arrivals.sharesOrigin
	}
	return out
}

// doubtNames takes a line which shows that two names are one server. Files are surveyed for that before they are checked,
// but here both names have been used already, and any vote may seem to be for another server than it was.
func (r *records) doubtNames(rec *ingest.Record) {
	for _, g := range r.trace.Groups.List {
		for id := spec.ID(1); int(id) <= g.Servers(); id++ {
			if g.Current(id) != id {
				g.Mixed = cmp.Or(g.Mixed, rec.Ref)
				r.driver.Report.Files = fmt.Sprintf("%s and %s turned out to be one server, so some rules were left undecided; "+
					"name it in the header as the other servers do", g.NameOf(id), g.NameOf(g.Current(id)))
			}
		}
	}
}

func (r *records) Place(ref spec.Ref) report.Position {
	return report.Position{Source: r.name, Line: ingest.SplitOffset(ref), Unit: "offset"}
}

func (r *records) Span(_ spec.Ref, line []byte, f spec.Field) (start, end int) {
	return r.current.Inner.Span(line, f)
}

func (r *records) Flaws() []spec.Breach { return nil }
func (r *records) Size() int64          { return -1 }
func (r *records) Offset() int64        { return 0 }

func (r *records) Err() error   { return cmp.Or(r.source, &noSource).Err() }
func (r *records) Close() error { return cmp.Or(r.source, &noSource).Close() }

var noSource ingest.Source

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
