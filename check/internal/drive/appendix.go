package drive

import (
	"errors"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/kraftmetadata"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/find"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/ingest/metadatalog"
	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/spec"
)

// Some evidence needs no order: the calls of a run beside its states, and Kafka's files quorum-state beside the server logs. The
// driver reads it last, into the same replay.

// inAppendix marks a ref as one of those files. All other refs are smaller.
const inAppendix spec.Ref = 1 << 61

// OpenCalls opens the calls that belong to the states of a trace. On failure it closes the trace.
func OpenCalls(t *Trace, found *find.Trace, given *decode.Choice) error {
	calls, err := openCluster(found.Cluster.Servers, found.Title(), given, t.Groups)
	if err != nil {
		return errors.Join(t.userNames().InError(err), t.Close())
	}
	t.appendix, t.files = calls.Input, "the states and the calls of one run"
	t.Name += ", " + t.userNames().In(calls.Name)
	return nil
}

// openStates adds the files quorum-state to a trace of server logs.
func (t *Trace) openStates(states []*metadatalog.Folder) {
	src := ingest.NewFeed(metadatalog.Open(states), states[0].Path, 0)
	t.appendix = decode.NewStream(src, "", &decode.Choice{Adapter: &kraftmetadata.Adapter}, t.Groups)
	t.endsWithStates = true
	t.Name += " and " + prose.Plural(uint64(len(states)), "quorum-state file")
}

// next is [decode.Input.Next] for the input, and then the appendix.
func (t *Trace) next(rec *ingest.Record, a *spec.Action, out *adapters.Outcome) (ok bool) {
	if s, isStream := t.Input.(*decode.Stream); isStream && t.appendix == nil { // each call that hands on an outcome costs 1% of a check
		if ok = s.Source.Next(rec); ok {
			*out = s.Decode(rec, a)
		}
		return ok
	}
	if !t.readsAppendix {
		if *out, ok = t.Input.Next(rec, a); ok || t.appendix == nil {
			return ok
		}
		t.readsAppendix = true
		for _, g := range t.Groups.List {
			g.Recording.CallsBeside = !t.endsWithStates
		}
	}
	*out, ok = t.appendix.Next(rec, a)
	rec.Ref |= inAppendix
	return ok
}

// inputOf returns the input that has a line, and the ref by which it knows that.
func (t *Trace) inputOf(ref spec.Ref) (decode.Input, spec.Ref) {
	if t.appendix != nil && ref&inAppendix != 0 {
		return t.appendix, ref &^ inAppendix
	}
	return t.Input, ref
}

// Span implements [decode.Input].
func (t Trace) Span(ref spec.Ref, line []byte, f spec.Field) (start, end int) {
	in, ref := t.inputOf(ref)
	return in.Span(ref, line, f)
}

// Close implements [decode.Input].
func (t Trace) Close() error {
	if t.appendix == nil {
		return t.Input.Close()
	}
	return errors.Join(t.Input.Close(), t.appendix.Close())
}
