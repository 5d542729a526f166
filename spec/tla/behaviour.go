package tla

import "slices"

// behaviour is one way through the log, which stutters for ever in its last state. A formula is evaluated on it as TLC
// would if there were no other.
type behaviour struct {
	run   *traceRun
	nodes []*node

	// For <>F the last place where F is true, and for []F the last where it is false; -1 if there is none.
	deciding map[*temporalFormula]int
}

func (r *traceRun) behaviourTo(end *node) *behaviour {
	b := &behaviour{run: r, nodes: end.path(), deciding: make(map[*temporalFormula]int)}
	r.work -= len(b.nodes) / 8
	return b
}

// meets reports whether a formula is true of the behaviour from a place on.
func (b *behaviour) meets(f *temporalFormula, at int) bool {
	switch f.connective {
	case allOf:
		return !slices.ContainsFunc(f.parts, func(part *temporalFormula) bool { return !b.meets(part, at) })
	case oneOf:
		return slices.ContainsFunc(f.parts, func(part *temporalFormula) bool { return b.meets(part, at) })
	case always:
		return b.lastDeciding(f) < at
	case eventually:
		return b.lastDeciding(f) >= at
	}
	last := len(b.nodes) - 1
	n, o := b.nodes[at], b.run.compiler.outside
	if at < last {
		return b.run.isTrue(f.atom, n, b.nodes[at+1]) != f.negated
	}
	o.queue = 0
	delete(f.atom.known, transition{from: n}) // the queue makes the last state differ from the same one on the way
	is := b.run.isTrue(f.atom, n, n)
	delete(f.atom.known, transition{from: n})
	o.queue = 1
	return is != f.negated
}

func (b *behaviour) lastDeciding(f *temporalFormula) int {
	at, isKnown := b.deciding[f]
	if !isKnown {
		for at = len(b.nodes) - 1; at >= 0 && b.meets(f.parts[0], at) != (f.connective == eventually); {
			at--
		}
		b.deciding[f] = at
	}
	return at
}

// culprit returns an atom that makes a formula false from a place on, and the place where it does. It is nil for an
// \E over the empty set.
func (b *behaviour) culprit(f *temporalFormula, at int) (*temporalFormula, int) {
	switch f.connective {
	case allOf:
		return b.culprit(f.parts[slices.IndexFunc(f.parts, func(part *temporalFormula) bool { return !b.meets(part, at) })], at)
	case oneOf: // of P => Q, that is Q
		if len(f.parts) == 0 {
			return nil, at
		}
		return b.culprit(f.parts[len(f.parts)-1], at)
	case always:
		for b.meets(f.parts[0], at) {
			at++
		}
		return b.culprit(f.parts[0], at)
	case eventually:
		return b.culprit(f.parts[0], len(b.nodes)-1)
	}
	return f, at
}

// falseProperty returns a temporal property that is false if a behaviour stops in a node; nil if there is none.
func (r *traceRun) falseProperty(end *node) *failure {
	if len(r.properties) == 0 {
		return nil
	}
	b := r.behaviourTo(end)
	for _, p := range r.properties {
		if b.meets(p.temporalFormula, 0) {
			continue
		}
		f := &failure{kind: TemporalViolated, name: p.name, at: end}
		if culprit, at := b.culprit(p.temporalFormula, 0); culprit != nil && !culprit.atom.onSteps {
			f.at, f.culprit = b.nodes[at], culprit
		}
		return f
	}
	return nil
}

// falsePostcondition returns a POSTCONDITION that is false, or has no value, if the behaviour that ends in a node is
// the only one; nil if there is none.
func (r *traceRun) falsePostcondition(end *node) *failure {
	if r.postconditionsReadRegisters { // the search has left its other attempts in them
		r.newGraph(len(end.path()) + 1).follow(end.path())
	}
	return r.checkPostconditions(end, statistics{generated: end.level, distinct: end.level, diameter: end.level})
}
