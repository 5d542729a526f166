package tla

import (
	"container/heap"
	"slices"
)

// frontier holds the nodes of one rank that wait to be expanded. Those that have read most come first. But steps without
// a line may have no end, and the mistake may lie some lines back. So while the search makes no progress, the line
// before gets half as many turns, the one before that a quarter, and so on.
type frontier struct {
	lines    []*queue    // none is empty; by how many lines their nodes have read
	turns    map[int]int // by that number: how many nodes were taken since the last progress
	furthest int
}

// freeTurns is how many nodes of the furthest line are taken before the search first goes back.
const freeTurns = 16

func (f *frontier) push(n *node) {
	if f.turns == nil || n.read > f.furthest {
		f.turns = make(map[int]int)
		f.furthest = n.read
	}
	at, found := slices.BinarySearchFunc(f.lines, n.read, func(q *queue, read int) int { return (*q)[0].read - read })
	if !found {
		f.lines = slices.Insert(f.lines, at, &queue{})
	}
	heap.Push(f.lines[at], n)
}

// pop returns the next node; nil if there is none.
func (f *frontier) pop() *node {
	best, least := -1, 0
	for i, share := len(f.lines)-1, 1; i >= 0 && (best < 0 || freeTurns*share < least); i, share = i-1, 2*share {
		cost := (freeTurns + f.turns[(*f.lines[i])[0].read]) * share
		if best < 0 || cost < least {
			best = i
			least = cost
		}
	}
	if best < 0 {
		return nil
	}
	n := heap.Pop(f.lines[best]).(*node)
	f.turns[n.read]++
	if f.lines[best].Len() == 0 {
		f.lines = slices.Delete(f.lines, best, best+1)
	}
	return n
}

// skip notes that the last node was not expanded, so that its line keeps its turn.
func (f *frontier) skip(n *node) { f.turns[n.read]-- }

// queue is a heap of nodes that have read the same lines.
type queue []*node

func (q queue) Len() int      { return len(q) }
func (q queue) Swap(i, j int) { q[i], q[j] = q[j], q[i] }
func (q *queue) Push(n any)   { *q = append(*q, n.(*node)) }

func (q *queue) Pop() any {
	n := (*q)[len(*q)-1]
	*q = (*q)[:len(*q)-1]
	return n
}

// Less prefers few steps without a line, and then the newest node.
func (q queue) Less(i, j int) bool {
	if q[i].silent != q[j].silent {
		return q[i].silent < q[j].silent
	}
	return q[i].sequence > q[j].sequence
}
