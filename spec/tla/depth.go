package tla

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// A search in depth looks for one behaviour that explains a whole log. It always goes on from the state that has come
// furthest, so it needs no more than one state for each line of a log that leaves little open. To refuse a log, it has
// to try every state.

const (
	nodeWork = 20 // what it costs to keep a state

	firstWidth = 16 // new successors of a node that read a line
	widening   = 32 // so many times more when the search comes back to it
)

// node is a state that a search has reached.
type node struct {
	*state
	parent  *node
	read    int   // how many lines the behaviour explains
	level   int   // how many states it has
	silent  int   // how many steps it has taken since the last line
	actions []int // the watched actions of its last step

	broken    *node      // the first node of the behaviour that breaks an invariant or a property; mostly nil
	breaks    *invariant // what this node breaks, if it is that one
	undecided *invariant // one that is neither true nor false here; mostly nil
	sequence  int        // later nodes have higher numbers
	width     int        // how many successors were wanted when it was last expanded; 0 before
	wasTaken  bool       // it has been judged and noted, although it may wait again
}

// The ranks of nodes. All nodes of one rank are tried before any of the next.
const (
	sound   = iota
	faulty  // an invariant is broken on the way
	assumed // the way rests on something unknown
	numRanks
)

func (n *node) rank() int {
	switch {
	case n.assumed:
		return assumed
	case n.broken != nil:
		return faulty
	}
	return sound
}

// successor returns the node of a state that a step from n leads to. For an initial state n is nil.
func (n *node) successor(s *state, read int) node {
	to := node{state: s, parent: n, read: read, level: 1}
	if n != nil {
		to.level = n.level + 1
		to.broken = n.broken
		if read == n.read {
			to.silent = n.silent + 1
		}
	}
	return to
}

// path returns the nodes from the initial state to n.
func (n *node) path() (list []*node) {
	for ; n != nil; n = n.parent {
		list = append(list, n)
	}
	slices.Reverse(list)
	return list
}

// depthFirst searches through one log.
type depthFirst struct {
	checker      *Checker
	lines        int                // how many the log has
	cursor       cursor             // of a trace specification
	budget       int                // how much work one attempt may do
	invariants   []*invariant       // those that are checked on the way
	expand       func(from *node)   // calls add for each successor
	accepts      func(n *node) bool // whether a node explains the whole log
	findSymmetry func() *symmetry   // may be nil, and may return nil

	first     []*state
	firstRead func(*state) int // how many lines one of them has read

	attempt // the present one, see [depthFirst.run]
}

// attempt is one search from the first states.
type attempt struct {
	strategy

	work     int // how much more may be done
	wanted   int // how many more successors the present expansion looks for
	waiting  [numRanks]frontier
	seen     statesByLine
	pool     *pool // nil in a trial
	nodes    int
	furthest [numRanks][]*node // for each rank, some of the nodes that have read most
	accepted *node
	cutShort bool     // some state was not tried, or not to its end
	merging  *merging // nil if every state stands only for itself
}

// statesByLine keeps the states of each rank and of each number of lines read apart.
type statesByLine map[int]*stateSet

// add notes a state in the place of a node, and reports whether it is new there.
func (m statesByLine) add(n *node, s *state) (isNew bool) {
	key := n.read*numRanks + n.rank()
	set := m[key]
	if set == nil {
		set = &stateSet{}
		m[key] = set
	}
	return set.add(s)
}

// add notes a successor of a node, or an initial state if from is nil. It reports whether the search keeps the state.
func (d *depthFirst) add(from *node, s *state, read int, actions []int) (isKept bool) {
	reached := from.successor(s, read)
	if from != nil && d.pool != nil {
		d.pool.share(s.values, from.values)
	}
	if !d.seen.add(&reached, s) {
		return false
	}
	if from != nil && read < from.read {
		d.stopMerging() // the lines behind the cursor matter again
	}
	n := new(node) // most states of a long search were seen before, and need none
	*n = reached
	n.actions = slices.Clone(actions)
	d.nodes++
	n.sequence = d.nodes
	if from != nil && d.changes(from, n) == d.idleFirst {
		n.sequence = -n.sequence
	} else if from != nil && read > from.read {
		d.wanted--
		if d.isTrial && d.wanted == 0 {
			d.checker.frame.limit = 0 // which ends the expansion
		}
	}
	d.waiting[n.rank()].push(n)
	return true
}

// changes reports whether a step changes more than the position in the log.
func (d *depthFirst) changes(from, to *node) bool {
	for i, v := range to.values {
		if !value.Identical(v, from.values[i]) && !d.cursor.uses(i) {
			return true
		}
	}
	return false
}

// search goes on until the attempt is over, or has so many nodes. It reports whether it is over.
func (d *depthFirst) search(nodes int) (isOver bool) {
	c := d.checker
	for d.nodes <= nodes {
		n := d.take()
		if n == nil {
			return true
		}
		c.Steps++ // invariants may take more as the search goes on
		if !n.wasTaken && n.rank() == sound && !d.judgesLater && d.judge(n) {
			d.waiting[n.rank()].push(n) // with its new rank
			continue
		}
		if !n.wasTaken {
			n.wasTaken = true
			d.reached(n)
		}
		if n.assumed && n.read > d.best().read {
			return true // it cannot make the result more certain
		}
		if d.accepts(n) {
			d.accepted = n
			return true
		}
		if !d.merge(n) {
			d.widen(n)
		}
		if c.hasToldNamesApart() {
			d.stopMerging()
		}
		if d.work <= 0 || c.options.isStopped() {
			d.cutShort = true
			return true
		}
	}
	return false
}

// take returns the next node to expand; nil if there is none.
func (d *depthFirst) take() *node {
	for rank := range d.waiting {
		if n := d.waiting[rank].pop(); n != nil {
			return n
		}
	}
	return nil
}

// widen adds successors of a node. A line that leaves much open has thousands, and mostly the first will do. So a trial
// stops after some, and the node waits to be expanded further.
func (d *depthFirst) widen(n *node) {
	c := d.checker
	n.width = max(firstWidth, n.width*widening)
	d.wanted = n.width
	c.compiler.outside.level = n.level
	done := c.frame.bounded(min(d.work, c.options.Work), func() { d.expand(n) })
	d.work -= c.frame.work + nodeWork
	switch {
	case done:
	case d.isTrial && d.wanted <= 0:
		d.waiting[n.rank()].push(n)
	default:
		d.cutShort = true
	}
}

// judge reports whether a node breaks an invariant or a property, and notes that in it.
func (d *depthFirst) judge(n *node) bool {
	c, here := d.checker, []*state{n.state}
	c.compiler.outside.level = n.level
	for _, i := range d.invariants {
		t := value.Maybe
		switch {
		case i.dropped:
		case !i.appliesTo(n):
			continue
		case i.onSteps:
			c.compiler.outside.level = n.parent.level
			c.frame.madeBy = n.actions
			t = c.truthOfStep(i, []*state{n.parent.state}, here)
			c.compiler.outside.level = n.level
		default:
			t = c.truth(i, here)
		}
		if t == value.No {
			n.broken, n.breaks = n, i
			return true
		}
		if t == value.Maybe && n.undecided == nil {
			n.undecided = i
		}
	}
	return false
}

// appliesTo reports whether an invariant must be evaluated for a node, given that it was for the one before.
func (i *invariant) appliesTo(n *node) bool {
	if n.parent == nil {
		return !i.onSteps
	}
	return !i.atFirst && (i.onSteps || i.asksTLC || i.readsChange(n.parent.values, n.values))
}

func (i *invariant) readsChange(before, after []value.Value) bool {
	return len(i.reads) == 0 || slices.ContainsFunc(i.reads, func(v int) bool { return !before[v].Same(after[v]) })
}

// mostFurthest is how many of the furthest nodes are kept, to explain a refusal.
const mostFurthest = 256

func (d *depthFirst) reached(n *node) { d.furthest[n.rank()] = withFurthest(d.furthest[n.rank()], n) }

// withFurthest adds a node to some of those that have read most, if it is one of them.
func withFurthest(list []*node, n *node) []*node {
	switch {
	case len(list) == 0 || n.read > list[0].read:
		return append(list[:0], n)
	case n.read == list[0].read && len(list) < mostFurthest:
		return append(list, n)
	}
	return list
}

// ends returns the nodes that have read most without an assumption, if possible with no invariant broken.
func (d *depthFirst) ends() []*node {
	clean, broken := d.furthest[sound], d.furthest[faulty]
	if len(clean) == 0 || len(broken) > 0 && broken[0].read > clean[0].read {
		return broken
	}
	return clean
}

// best is one of the ends. It has read nothing if even the initial states rest on an assumption.
func (d *depthFirst) best() *node {
	if ends := d.ends(); len(ends) > 0 {
		return ends[0]
	}
	return &node{read: -1}
}

// doubted returns a node that comes further than the ends by an assumption; nil if none does.
func (d *depthFirst) doubted() *node {
	if d.accepted != nil && d.accepted.assumed {
		return d.accepted
	}
	if list := d.furthest[assumed]; len(list) > 0 && list[0].read > d.best().read {
		return list[0]
	}
	return nil
}
