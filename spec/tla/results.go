package tla

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// results remembers what a computation gave for its latest arguments. It is for those that depend on nothing else.
// Besides the time, that saves memory: equal results become one value, which also takes only one look to compare.
type results struct {
	entries []result // by the hash of the arguments; nil until one is kept
	evicted int      // how many were replaced since the table last grew
}

type result struct {
	arguments []value.Value
	value     value.Value
}

// The size of a table. It starts small, because a specification has thousands, and grows while it is too small.
const (
	leastResults = 4
	mostResults  = 256
)

// find returns the result for some arguments; none if it is not known.
func (r *results) find(arguments []value.Value) value.Value {
	if r.entries == nil {
		return value.Value{}
	}
	e := r.entryFor(arguments)
	if !slices.EqualFunc(e.arguments, arguments, isInterchangeable) {
		return value.Value{}
	}
	return e.value
}

// keep remembers a result, unless something in it or in the arguments is unknown. Two unknown values may differ.
func (r *results) keep(arguments []value.Value, v value.Value) {
	if v.Partly() || slices.ContainsFunc(arguments, value.Value.Partly) {
		return
	}
	if r.evicted >= len(r.entries) && len(r.entries) < mostResults {
		r.entries = make([]result, max(leastResults, 4*len(r.entries)))
		r.evicted = 0
	}
	e := r.entryFor(arguments)
	if !e.value.None() {
		r.evicted++
	}
	e.arguments = append(e.arguments[:0], arguments...)
	e.value = v
}

func (r *results) entryFor(arguments []value.Value) *result {
	return &r.entries[value.HashOf(arguments)&uint64(len(r.entries)-1)]
}

// isInterchangeable reports whether one value may stand for another. Equal records and sequences may not: they may be
// different lines of a log, which are told apart by their address.
func isInterchangeable(a, b value.Value) bool {
	if a == b {
		return true
	}
	return a.Kind() != value.KindFunction && a.Kind() != value.KindSequence && value.Identical(a, b)
}

// evaluate returns the result for some arguments. If it is not known, run computes it.
func (r *results) evaluate(f *frame, arguments []value.Value, run eval) value.Value {
	if v := r.find(arguments); !v.None() {
		return v
	}
	picks := f.picks
	v := run(f)
	if picks == f.picks { // or else CHOOSE may pick another value next time
		r.keep(arguments, v)
	}
	return v
}
