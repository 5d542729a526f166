package tla

import (
	"fmt"
	"slices"
)

// A temporal property is false if the graph of states has a fair behaviour that meets its negation. Such a behaviour
// ends in a cycle, which may be one state that stutters. To find it, each state is paired with the formulas that the
// rest of the behaviour still has to meet. A strongly connected component of these pairs is a counterexample if it is
// fair, and puts off no <>P for ever.

// duties are the formulas [] and <> that are still to be met, by their sorted numbers in [tableau.formulas].
type duties []int

// tableau numbers the formulas and the sets of duties of one search.
type tableau struct {
	run      *traceRun
	formulas []*temporalFormula
	numbers  map[*temporalFormula]int
	sets     []duties
	places   map[string]int // in sets
}

func (t *tableau) number(f *temporalFormula) int {
	n, isKnown := t.numbers[f]
	if !isKnown {
		n = len(t.formulas)
		t.numbers[f], t.formulas = n, append(t.formulas, f)
	}
	return n
}

func (t *tableau) place(d duties) int {
	key := make([]byte, 0, 16)
	for _, n := range d {
		key = append(key, byte(n), byte(n>>8), byte(n>>16))
	}
	place, isKnown := t.places[string(key)]
	if !isKnown {
		place = len(t.sets)
		t.places[string(key)], t.sets = place, append(t.sets, d)
	}
	return place
}

// mostWays bounds the ways to meet one formula in one step.
const mostWays = 4096

// ways returns the ways in which a behaviour that begins with a step can meet a formula. Each is what remains to be met
// after that step. There are none if the step makes the formula false.
func (t *tableau) ways(f *temporalFormula, from, to *node) (ways []duties) {
	switch f.connective {
	case isAtom:
		if t.run.isTrue(f.atom, from, to) != f.negated {
			return []duties{nil}
		}
	case allOf:
		ways = []duties{nil}
		for i := 0; i < len(f.parts) && len(ways) > 0; i++ {
			ways = t.combine(ways, t.ways(f.parts[i], from, to))
		}
	case oneOf:
		for _, part := range f.parts {
			ways = append(ways, t.ways(part, from, to)...)
		}
	case always:
		ways = t.combine(t.ways(f.parts[0], from, to), []duties{{t.number(f)}})
	case eventually:
		ways = append(t.ways(f.parts[0], from, to), duties{t.number(f)})
	}
	if slices.ContainsFunc(ways, func(d duties) bool { return len(d) == 0 }) {
		return []duties{nil} // no other way asks for less
	}
	return ways
}

// combine returns the ways to meet two formulas at once.
func (t *tableau) combine(first, second []duties) (ways []duties) {
	if len(first)*len(second) > mostWays {
		t.run.work = 0
		return nil
	}
	for _, a := range first {
		for _, b := range second {
			both := slices.Concat(a, b)
			slices.Sort(both)
			both = slices.Compact(both)
			if !slices.ContainsFunc(ways, func(d duties) bool { return slices.Equal(d, both) }) {
				ways = append(ways, both)
			}
		}
	}
	return ways
}

// pair is a state of the graph with the duties of a behaviour that has come there.
type pair struct {
	pairKey
	parent *pair
	next   []*pair

	// For the search of components. part says to which of the sets under examination the pair belongs.
	index, lowest, part int
	isStacked           bool
}

type pairKey struct {
	*vertex
	duties int // the place in [tableau.sets]
}

// cycleSearch looks for a fair behaviour of a graph that meets one formula.
type cycleSearch struct {
	tableau
	graph *graph
	parts int // how many sets of pairs were examined

	found []*pair // the component that has read most; nil if there is none
}

// failsEarly reports whether TLC checks a property while it searches, and not afterwards. It does if the beginning of
// any behaviour can make it false, as with [](P => []Q), and there is no fairness.
func (r *traceRun) failsEarly(p property) bool {
	return len(r.fair)+len(r.assumed) == 0 && !p.has(eventually)
}

// counterexample returns a fair behaviour for which a property is false; nil if the graph has none.
func (g *graph) counterexample(p property) *failure {
	r := g.traceRun
	s := &cycleSearch{graph: g, tableau: tableau{run: r, numbers: map[*temporalFormula]int{}, places: map[string]int{}}}
	pairs := s.pairs(compose(allOf, append([]*temporalFormula{p.not()}, r.assumed...)...))
	if !r.failsEarly(p) {
		s.examine(pairs)
	} else if first := slices.IndexFunc(pairs, func(at *pair) bool { return len(s.sets[at.duties]) == 0 }); first >= 0 {
		s.found = []*pair{pairs[first].parent}
	}
	for _, a := range p.atoms() {
		clear(a.known)
	}
	switch {
	case r.unevaluated != nil:
		return r.unevaluated
	case s.found != nil:
		return s.failure(p)
	case r.isSpent():
		return &failure{kind: OutOfBudget, text: fmt.Sprintf("PROPERTY %s takes too long to check", p.name)}
	}
	return nil
}

// pairs returns all that a behaviour can reach without making the formula false. The shortest ways come first.
func (s *cycleSearch) pairs(f *temporalFormula) (list []*pair) {
	known := make(map[pairKey]*pair)
	reach := func(v *vertex, d duties, parent *pair) *pair {
		key := pairKey{v, s.place(d)}
		if known[key] == nil {
			known[key] = &pair{pairKey: key, parent: parent}
			list = append(list, known[key])
		}
		return known[key]
	}
	for _, v := range s.graph.initial {
		reach(v, duties{s.number(f)}, nil)
	}
	for i := 0; i < len(list) && !s.run.isSpent(); i++ {
		from := list[i]
		if !from.isExpanded {
			continue
		}
		all := compose(allOf)
		for _, n := range s.sets[from.duties] {
			all.parts = append(all.parts, s.formulas[n])
		}
		s.graph.standIn(from.vertex)
		for _, to := range append(slices.Clip(from.vertex.next), from.vertex) { // any behaviour may stutter
			s.run.work -= nodeWork
			for _, d := range s.ways(all, &from.node, &to.node) {
				from.next = append(from.next, reach(to, d, from))
			}
		}
	}
	return list
}

// examine finds the strongly connected components of some pairs by Tarjan's algorithm, and judges each.
func (s *cycleSearch) examine(pairs []*pair) {
	part := s.mark(pairs)
	var stack []*pair
	var components [][]*pair
	count := 0
	var visit func(p *pair)
	visit = func(p *pair) {
		count++
		p.index, p.lowest, p.isStacked = count, count, true
		bottom := len(stack)
		stack = append(stack, p)
		for _, to := range p.next {
			if to.part == part && to.index == 0 {
				visit(to)
				p.lowest = min(p.lowest, to.lowest)
			} else if to.part == part && to.isStacked {
				p.lowest = min(p.lowest, to.index)
			}
		}
		if p.lowest < p.index {
			return
		}
		for _, member := range stack[bottom:] {
			member.isStacked = false
		}
		if len(stack)-bottom > 1 || slices.Contains(p.next, p) {
			components = append(components, slices.Clone(stack[bottom:]))
		}
		stack = stack[:bottom]
	}
	for _, p := range pairs {
		if p.index == 0 {
			visit(p)
		}
	}
	for _, component := range components {
		if (s.found == nil || component[0].read > s.found[0].read) && !s.run.isSpent() {
			s.judge(component)
		}
	}
}

// mark makes some pairs a set of their own, and returns its number.
func (s *cycleSearch) mark(pairs []*pair) int {
	s.parts++
	for _, p := range pairs {
		p.part, p.index = s.parts, 0
	}
	return s.parts
}

// judge notes a component if a fair behaviour can stay in it for ever and meet all its duties.
func (s *cycleSearch) judge(component []*pair) {
	for _, n := range s.sets[component[0].duties] {
		isMet := func(p *pair) bool { return !slices.Contains(s.sets[p.duties], n) }
		if s.formulas[n].connective == eventually && !slices.ContainsFunc(component, isMet) {
			return
		}
	}
	part := s.mark(component)
	for _, fair := range s.run.fair {
		isEnabled := func(p *pair) bool {
			s.graph.standIn(p.vertex)
			return s.run.isTrue(fair.enabled, &p.node, nil)
		}
		takes := func(p *pair) bool {
			return slices.ContainsFunc(p.next, func(to *pair) bool { return to.part == part && s.run.isTrue(fair.taken, &p.node, &to.node) })
		}
		if slices.ContainsFunc(component, takes) {
			continue
		}
		switch disabled := slices.DeleteFunc(slices.Clone(component), isEnabled); {
		case len(disabled) == 0:
			return
		case fair.isStrong && len(disabled) < len(component): // a behaviour may still avoid the states that enable it
			s.examine(disabled)
			return
		}
	}
	s.found = component
}

// failure returns the behaviour that leads into the component which was found.
func (s *cycleSearch) failure(p property) *failure {
	var way []*vertex
	for at := s.found[0]; at != nil; at = at.parent {
		way = append(way, at.vertex)
	}
	var end *node
	for _, v := range slices.Backward(slices.Compact(way)) {
		n := end.successor(v.state, v.read)
		if v.parent != nil && end != nil && v.parent.state == end.state {
			n.actions = v.actions
		}
		end = &n
	}
	last := s.found[0].vertex
	circles := slices.ContainsFunc(s.found, func(member *pair) bool { return member.vertex != last })
	f := &failure{kind: TemporalViolated, name: p.name, at: end, circles: circles, isEarly: s.run.failsEarly(p)}
	f.couldGoOn = !f.circles && !f.isEarly && len(last.next) > 0
	return f
}
