package recording

import (
	"slices"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/internal/header"
	"github.com/tracecheck/tracecheck/adapters/internal/jsonline"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// This file reads the header, {"tracecheck":1,…}. It may stand anywhere in the input, and flags may take its place. A header that is
// unreadable, or comes too late to be applied, prevents a pass.

// hasHeader reports whether a line or the user's flags have declared a run.
func (r *reader) hasHeader() bool { return r.in.Headers.Lines > 0 || header.IsInFlags(r.in.Groups) }

// header reads a line that has a header in any form, and reports whether it has one.
func (r *reader) header(rec *ingest.Record, a *spec.Action) (out adapters.Outcome, hasOne bool) {
	text, isSeen := header.In(jsonline.View(rec.Data))
	if text == "" {
		return header.Unreadable, isSeen
	}
	r.clock.mayBeJoined = r.seen[ofState]
	before := r.declarations()
	out = r.action(&ingest.Record{Data: []byte(text), Ref: rec.Ref}, a) // the reader of actions parses headers
	if !slices.Equal(before, r.declarations()) {
		out.Mistakes = append(out.Mistakes, lateHeader)
	}
	if r.hasOneClock() {
		r.clock.tick = 1 // the earliest time, or the merge would hold the file back until a date that a log shipper has added
	}
	return out, true
}

// beforeHeader reads a line of a trace that may consist of native actions without any header.
func (r *reader) beforeHeader(rec *ingest.Record, a *spec.Action) adapters.Outcome {
	if r.seen[ofAction] {
		return r.action(rec, a)
	}
	if out, hasOne := r.header(rec, a); hasOne {
		return out
	}
	return r.action(rec, a)
}

var lateHeader = adapters.Mistake{
	Rule: adapters.UnknownValue, About: "late header", Word: `"tracecheck"`,
	Text: "this header comes after the first state, so what it adds was not applied; write it first",
}

// declaration is the part of a header that cannot change after a group's first state. It leaves out who the voters are, since a later
// process may be started with other ones.
type declaration struct {
	isWholeRun, hasVoters bool
	profile               spec.Profile
}

// declarations returns what the headers so far declare for each of the groups whose states have begun in this input.
func (r *reader) declarations() (all []declaration) {
	for _, g := range r.groups {
		if g != nil && g.OfStates && g.hasStates { // decoded lines say that they were states, and may repeat their header
			h := r.in.Headers.Of(g.Name)
			all = append(all, declaration{h.WholeRun || g.WholeRun, h.Voters != "" || g.Voters != 0, h.Profile})
		}
	}
	return all
}
