package tla

// merging lets a search expand only one of the nodes that differ in nothing but interchangeable names, see [symmetry].
// The others are put aside. They return to the search as soon as anything may tell their names apart.
type merging struct {
	symmetry *symmetry
	expanded statesByLine // the representatives of the nodes that were expanded
	merged   []*node      // those that were put aside

	tried, saved int // for how many nodes a representative was computed, and how many of these were put aside
}

// leastSaving is the share of the nodes that merging must save, or else it costs more than it gains: one in so many.
const leastSaving = 20

// startMerging does nothing if the symmetry is nil.
func (d *depthFirst) startMerging(y *symmetry) {
	if y != nil {
		d.merging = &merging{symmetry: y, expanded: statesByLine{}}
	}
}

// merge puts a node aside if an expanded one stands for it, and reports whether it did.
func (d *depthFirst) merge(n *node) bool {
	m := d.merging
	if m == nil || n.width > 0 {
		return false
	}
	if m.tried > trialStates+leastSaving*m.saved {
		d.stopMerging()
		return false
	}
	if m.symmetry.lookAhead(n.read) {
		d.unmerge()
	}
	standard, work := m.symmetry.representative(n.values, n.read)
	d.work -= work
	m.tried++
	if m.expanded.add(n, &state{values: standard}) {
		return false
	}
	m.saved++
	d.waiting[n.rank()].skip(n)
	m.merged = append(m.merged, n)
	return true
}

// unmerge returns the nodes that were put aside to the search.
func (d *depthFirst) unmerge() {
	m := d.merging
	for _, n := range m.merged {
		d.waiting[n.rank()].push(n)
	}
	m.merged = nil
	m.expanded = statesByLine{}
}

// stopMerging returns to a search in which every state stands only for itself, if it is not one already.
func (d *depthFirst) stopMerging() {
	if d.merging != nil {
		d.unmerge()
		d.merging = nil
	}
}

// hasToldNamesApart reports whether a step has depended on the letters of a name, or on our order of the names.
func (c *Checker) hasToldNamesApart() bool {
	how := c.frame.choosing
	return c.compiler.outside.toldNamesApart || how.takesFirst() && how.hadOthers
}
