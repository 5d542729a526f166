package etcdraft

import "github.com/tracecheck/tracecheck/spec"

// A logger may number its lines with the key seq, so that a missing line is noticed.
// A logger for each node counts the lines of that node. One that all nodes share counts
// the lines of all. Nothing says which it is. It shows when another node takes its turn:
//
//	node   1 1 2 1        node   1 1 2 1
//	seq    1 2 1 3        seq    1 2 3 4
//	       each its own          all together
type numbers struct {
	last    uint64 // the number of the last line; 0 before the first
	writer  *node  // the node of that line; nil if it was not a raft event
	settled bool   // it is known how lines are counted
	skipped bool   // a number was missing before that was known

	// If all are counted together:
	shared bool
	before uint64 // lines written by earlier processes
	lost   int    // how often lines were missing
}

// count sets the line number of an action. With a counter per node, the replay detects gaps. With a shared counter,
// count flags them itself.
func (c *numbers) count(seq uint64, n *node, a *spec.Action) {
	n.cluster.counted(seq != 0)
	if seq == 0 {
		return
	}
	if !c.settled && c.last != 0 && n != c.writer {
		c.settle(seq, n)
	}
	if c.shared && seq == 1 && a.Kind == spec.Restart { // the next process begins with 1 again
		c.before += c.last
		c.last = 0
	}
	c.follow(seq)
	c.writer, n.seq = n, seq
	a.Seq = c.before + seq
	if c.shared || a.Flags&spec.Restarted != 0 { // other lines of n went to another cluster
		a.Flags |= spec.SparseSeq
	}
	if told := &n.cluster.lost; *told != c.lost {
		if *told != unheard {
			a.Flags |= spec.LinesLost
		}
		*told = c.lost
	}
}

// unheard is cluster.lost before the cluster's first line. Earlier gaps do not matter.
const unheard = -1

// pass counts a line that is not a raft event.
func (c *numbers) pass(seq uint64) {
	if seq != 0 {
		c.skipped = c.skipped || c.last != 0 && seq > c.last+1
		c.follow(seq)
		c.writer = nil
	}
}

// settle tries to decide, when the node changes, whether the counter is shared.
func (c *numbers) settle(seq uint64, n *node) {
	own, next := seq == n.seq+1, seq == c.last+1
	switch {
	case own && !next:
		c.settled = true
	case next && !own && n.seq != 0:
		c.settled, c.shared = true, true
		if c.skipped {
			c.lost++
		}
	case !own && !next:
		c.skipped = true
	}
}

// follow advances to a number and counts a gap before it.
func (c *numbers) follow(seq uint64) {
	if c.shared && seq > c.last+1 {
		c.lost++
	}
	if !c.shared || seq > c.last { // otherwise the line comes again or late
		c.last = seq
	}
}
