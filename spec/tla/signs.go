package tla

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// An invariant such as ~done or ~(l > Len(Log) /\ queue = {}) may be meant to be broken, as the sign of success. It looks
// like one that forbids something at the end, so only its author knows. One that is written A => B is taken at its word.

const sayItPlainly = "write a condition for the end as A => B, and the sign of success as a PROPERTY <>(…)"

// isPlain reports whether an invariant cannot be the sign of success by its form.
func (r *traceRun) isPlain(i *invariant) bool {
	e := r.compiler.unfolded(i.at).body
	return i.onSteps || i.atFirst || isOperator(e, "=>") && !isFalse(e.Args[1])
}

// isBrokenIfLonger reports whether an invariant is broken at the same line if the log does not end there. Then it does not
// wait for the end.
func (r *traceRun) isBrokenIfLonger(v *Validation, how *choosing) bool {
	if r.options.Document != nil || len(r.log) == 0 {
		return false
	}
	last := r.log[v.BrokenAt-1]
	if items, _ := value.Contents(last); last.Kind() == value.KindFunction { // each line must be a value of its own
		last = value.Sorted(value.Keys(last), items)
	}
	longer, err := newTraceRun(r.module, r.options, append(slices.Clone(r.log), last), how)
	if err != nil {
		return false
	}
	if unmet, err := longer.compile(); unmet != "" || err != nil || longer.cursor.size() <= r.cursor.size() {
		return false
	}
	longer.run()
	end := cmp.Or(longer.accepted, longer.best())
	return end.broken != nil && end.broken.breaks.name == v.Broken && end.broken.read <= r.brokenAtEnd.read
}

// unbrokenSign returns an invariant that the accepted behaviour keeps, although it may be meant to be broken; nil if
// there is none. It is a negation or a disjunction about the end of the log, and nothing else would refuse a log.
func (r *traceRun) unbrokenSign() (sign *invariant) {
	if r.cursor == nil || r.hasOtherSignal() {
		return nil
	}
	k := r.compiler
	_ = k.try(func() {
		for _, i := range r.Checker.invariants {
			e := r.compiler.unfolded(i.at).body
			isAboutEnd := r.mentionsCursor(i.at) && k.has(k.readingLog(), i.at) && !k.has(r.indexingLog(), i.at)
			if isAboutEnd && !r.isPlain(i) && (isOperator(e, "~") || e.Kind == syntax.Or) {
				sign = i
			}
		}
	})
	return sign
}
