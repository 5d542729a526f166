package drive

import (
	"errors"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/find"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// The calls of a run may have other files than its states. Calls need no order, so the driver reads them after the states, into
// the same replay.

// inCalls marks a ref as one of those files. The refs of the states are smaller.
const inCalls spec.Ref = 1 << 61

// OpenCalls opens the calls that belong to the states of a trace. On failure it closes the trace.
func OpenCalls(t *Trace, found *find.Trace, given *decode.Choice) error {
	calls, err := openCluster(found.Cluster.Servers, found.Title(), given, t.Groups)
	if err != nil {
		return errors.Join(t.userNames().InError(err), t.Close())
	}
	t.calls, t.files = calls.Input, "the states and the calls of one run"
	t.Name += ", " + t.userNames().In(calls.Name)
	return nil
}

// next is [decode.Input.Next] for the states, and then the calls.
func (t *Trace) next(rec *ingest.Record, a *spec.Action) (out adapters.Outcome, ok bool) {
	if !t.readsCalls {
		if out, ok = t.Input.Next(rec, a); ok || t.calls == nil {
			return out, ok
		}
		t.readsCalls = true
		for _, g := range t.Groups.List {
			g.Recording.CallsBeside = true
		}
	}
	out, ok = t.calls.Next(rec, a)
	rec.Ref |= inCalls
	return out, ok
}

// inputOf returns the input that has a line, and the ref by which it knows that.
func (t *Trace) inputOf(ref spec.Ref) (decode.Input, spec.Ref) {
	if t.calls != nil && ref&inCalls != 0 {
		return t.calls, ref &^ inCalls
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
	if t.calls == nil {
		return t.Input.Close()
	}
	return errors.Join(t.Input.Close(), t.calls.Close())
}
