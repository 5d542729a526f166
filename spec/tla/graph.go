package tla

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// graph is the search that TLC makes: through all states of Init and Next, level by level, until the first error.
//
// As in TLC, a state that a constraint excludes is not searched. It must still meet the invariants, and its predecessor
// is no deadlock.
type graph struct {
	*traceRun
	statistics
	mostStates int

	initial  []*vertex
	pending  []*vertex
	vertices map[uint64]*vertex // by the hash of the view; one whose hash is taken uses the next free number
	shared   *pool              // nil while the graph is small
	furthest []*node            // some of those that have read most

	// isEnding reports whether a failure only says that the log is accepted. It may be nil.
	isEnding func(*failure) bool
	ending   *failure // the first of these
	endings  int

	only []*node // if set, the search follows this behaviour and no other
}

// vertex is a state of the graph.
type vertex struct {
	node
	view       *state    // what tells it from other states
	next       []*vertex // its successors, other than itself; kept only for temporal properties
	queue      int       // how many states were waiting once it was expanded
	isExpanded bool      // and TLC has gone on after that
}

// statistics are the numbers that TLC prints, and that TLCGet returns.
type statistics struct{ generated, distinct, diameter, queue int }

// smallGraph is how many states are kept before they share their values.
const smallGraph = 2000

func (r *traceRun) newGraph(mostStates int) *graph {
	return &graph{traceRun: r, mostStates: mostStates, vertices: make(map[uint64]*vertex)}
}

// check returns the first error that TLC would find; nil if there is none. If the search comes to an ending, it only
// finishes that level: TLC stops there, but may take the states of a level in another order.
func (g *graph) check() *failure {
	stopped := g.explore()
	isWhole := stopped == nil && g.ending == nil
	o := g.compiler.outside
	registers := maps.Clone(o.registers) // ENABLED may set them once more
	defer func() { o.queue = 1 }()
	g.unevaluated = nil
	for _, failsEarly := range []bool{true, false} {
		for _, p := range g.properties {
			if g.failsEarly(p) != failsEarly || !failsEarly && !isWhole {
				continue
			}
			if f := g.counterexample(p); f != nil && (f.kind != OutOfBudget || stopped == nil) {
				return f
			}
		}
	}
	if !isWhole {
		return stopped
	}
	o.registers = registers
	end := &node{state: &state{values: slices.Repeat([]value.Value{value.Unknown}, len(g.module.Variables))}}
	if len(g.furthest) > 0 {
		end = g.furthest[0]
	}
	return g.checkPostconditions(end, g.statistics)
}

// follow takes the steps of one behaviour, which leaves the registers as TLC would.
func (g *graph) follow(path []*node) {
	g.only = path
	g.explore()
}

func (g *graph) explore() *failure {
	o := g.compiler.outside
	o.registers, o.search = maps.Clone(g.firstRegisters), &g.statistics
	defer func() { o.search = nil }()
	if g.initFailure != nil {
		return g.initFailure
	}
	for _, s := range g.firstStates {
		if f := g.arrive(nil, s, nil); f != nil {
			return f
		}
	}
	lastLevel := 0
	for len(g.pending) > 0 && o.registers[exitRegister] != value.True {
		if g.ending != nil && g.pending[0].level > lastLevel {
			break
		}
		if g.distinct > g.mostStates || g.isSpent() {
			return &failure{kind: OutOfBudget, text: fmt.Sprintf("the search ended after %d states, before it had tried them all", g.distinct)}
		}
		v := g.take()
		lastLevel = v.level
		if f := g.expand(v); f != nil {
			return f
		}
	}
	return nil
}

func (g *graph) take() (v *vertex) {
	if last := len(g.pending) - 1; g.options.DepthFirst {
		v, g.pending = g.pending[last], g.pending[:last]
	} else {
		v, g.pending = g.pending[0], g.pending[1:]
	}
	g.queue = len(g.pending)
	return v
}

// expand takes all steps from a state.
func (g *graph) expand(v *vertex) *failure {
	g.Steps++ // invariants may take more as the search goes on
	steps, failed := g.allSteps(&v.node)
	endings := g.endings
	for _, s := range steps {
		if f := g.arrive(v, s.state, s.actions); f != nil {
			return f
		}
	}
	if failed == nil && len(steps) == 0 && g.options.checksDeadlock {
		return g.unlessEnding(&failure{kind: Deadlock, at: &v.node})
	}
	v.isExpanded, v.queue = failed == nil && g.endings == endings, len(g.pending)
	return failed
}

func (g *graph) unlessEnding(f *failure) *failure {
	if f == nil || g.isEnding == nil || !g.isEnding(f) {
		return f
	}
	g.ending = cmp.Or(g.ending, f)
	g.endings++
	return nil
}

// arrive takes a state that a step leads to, or an initial one if from is nil.
func (g *graph) arrive(from *vertex, s *state, actions []int) *failure {
	var parent *node
	level, read := 1, 0
	if from != nil {
		parent, level, read = &from.node, from.level+1, from.read
	}
	if g.only != nil && (level > len(g.only) || !g.only[level-1].equals(s)) {
		return nil
	}
	g.generated++
	v := &vertex{node: parent.successor(s, g.linesRead(s, level, read))}
	v.actions = actions
	isInModel, f := g.isInModel(&v.node)
	if f != nil {
		return f
	}
	known := v
	if isInModel {
		if known, f = g.enter(v); f != nil {
			return f
		}
		if from != nil && known != from && len(g.properties) > 0 && !slices.Contains(from.next[max(0, len(from.next)-16):], known) {
			from.next = append(from.next, known)
		}
	}
	if f = g.judge(&v.node, known == v); f != nil || known != v || !isInModel {
		return g.unlessEnding(f)
	}
	if from == nil {
		g.initial = append(g.initial, v)
	}
	g.pending = append(g.pending, v)
	g.queue = len(g.pending)
	return nil
}

// isInModel evaluates the constraints.
func (g *graph) isInModel(n *node) (bool, *failure) {
	for _, i := range g.limits {
		if i.onSteps && n.parent == nil {
			continue
		}
		if holds, f := g.evaluateIn(i, n); !holds {
			return false, f
		}
	}
	return true, nil
}

// enter adds a vertex, unless the graph has one with the same view. It returns the one that the graph has then.
func (g *graph) enter(v *vertex) (*vertex, *failure) {
	if g.distinct == smallGraph && g.shared == nil {
		g.shared = new(pool)
	}
	if g.shared != nil && v.parent != nil {
		g.shared.share(v.values, v.parent.values)
	}
	v.view = v.state
	if g.view != nil {
		seen := g.valueIn(g.view, &v.node)
		if seen.Partly() {
			return nil, g.lacksValue(g.view, &v.node)
		}
		v.view = &state{values: []value.Value{seen}}
	}
	key := v.view.hash()
	for ; g.vertices[key] != nil; key++ {
		if known := g.vertices[key]; known.view.equals(v.view) {
			return known, nil
		}
	}
	g.vertices[key] = v
	g.distinct++
	g.diameter = max(g.diameter, v.level)
	g.work -= nodeWork
	g.furthest = withFurthest(g.furthest, &v.node)
	return v, nil
}

// judge evaluates the invariants in a new state, and the properties of the step that led to it. A broken sign of
// success counts only if all else holds.
func (g *graph) judge(n *node, isNew bool) *failure {
	for _, list := range [][]*invariant{g.Checker.invariants, g.signs} {
		for _, i := range list {
			isDue := i.appliesTo(n) && (isNew || i.onSteps)
			if !isDue || g.only != nil && !i.asksTLC {
				continue
			}
			if holds, f := g.evaluateIn(i, n); !holds {
				return cmp.Or(f, broken(i, n))
			}
		}
	}
	return nil
}

// standIn makes TLCGet("queue") what it was when TLC looked at a state for the temporal properties.
func (g *graph) standIn(v *vertex) { g.compiler.outside.queue = v.queue }
