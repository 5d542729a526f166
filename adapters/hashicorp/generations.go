package hashicorp

import (
	"fmt"
	"math"

	"github.com/tracecheck/tracecheck/spec"
)

// A server that starts with an empty data folder either comes back to its cluster, or is part of a new one with the same
// names. No line says which, but its next term does: the old cluster has left its early terms behind. The terms of two
// clusters are unrelated, so each gets a group of its own.

// generation is one cluster among those that follow each other in the same logs.
type generation struct {
	group   *spec.Group
	won     uint64      // the highest term in which a server has been given a vote
	members int         // how many streams are certainly in it
	wiped   int         // how many have lost their data in it, and have not shown a term since
	next    *generation // nil until a server goes through its terms again
}

// generations are those of a trace, by their groups. The decoders of all its logs share them.
type generations map[*spec.Group]*generation

func generationOf(groups *spec.Groups, group *spec.Group) *generation {
	all, _ := groups.Shared.(generations)
	if all == nil {
		all = generations{}
		groups.Shared = all
	}
	if all[group] == nil {
		all[group] = &generation{group: group}
	}
	return all[group]
}

// history says which cluster a stream is in.
type history struct {
	in       *generation // nil in a state that an earlier release has saved
	doubt    bool        // it may have left for the next generation
	newcomer bool        // the doubt comes from its first start, so it has lost nothing
	past     uint64      // while in doubt: the highest term that had been won when the doubt began
	fresh    bool        // the doubt began with the last line, and past is not yet set
}

func (st *stream) enter(g *generation) {
	if h := &st.history; h.doubt && !h.newcomer {
		h.in.wiped--
	}
	g.members++
	st.history = history{in: g}
	st.group, st.id = g.group, g.group.Owner(st.name)
}

// generation returns that of the stream. Nothing is known about the terms of one that was not saved.
func (st *stream) generation() *generation {
	if st.history.in == nil {
		st.history.in = &generation{group: st.group, won: math.MaxUint64, members: 1}
	}
	return st.history.in
}

// losesHistory notes that the server may have nothing to do with its earlier lines, or with those of the others.
func (st *stream) losesHistory() {
	g, h := st.generation(), &st.history
	if !h.doubt {
		g.members--
		h.doubt, h.newcomer = true, true
	}
	if h.newcomer && st.stepped {
		g.wiped++
		h.newcomer = false
	}
	h.fresh = true
}

// catchUp is called for each line of raft. The logs of a cluster are each decoded one line ahead. So only the line after a
// start finds all that the others have written before that start.
func (st *stream) catchUp() {
	if h := &st.history; h.fresh {
		h.fresh, h.past = false, h.in.won
	}
}

// reaches takes the lowest term that the server can still win, and whether it has won it. It returns false if the line
// belongs to no cluster yet: a server without data may campaign in an early term until its old cluster finds it.
func (st *stream) reaches(term uint64, won bool) (placed bool) {
	g, h := st.generation(), &st.history
	if !h.doubt {
		return true
	}
	othersLeave := g.next != nil || g.wiped > 0
	early := term <= h.past && (!h.newcomer || othersLeave)
	switch {
	case g.next != nil && g.members == 0: // nobody is left in the old cluster
	case !early:
		st.enter(g)
		return true
	case !won:
		return false
	case g.next == nil:
		st.life++
		g.next = generationOf(st.groups, st.groups.Get(st.nextName(), profile, shows))
	}
	last := g.next
	for last.next != nil {
		last = last.next
	}
	st.enter(last)
	return true
}

// nextName returns a name for the group of a new generation.
func (st *stream) nextName() string {
	if st.member {
		return fmt.Sprintf("cluster %d", len(st.groups.List)+1)
	}
	return fmt.Sprintf("%s, log %d", st.key, st.life+1)
}

// wins notes that the server has been given a vote in a term.
func (st *stream) wins(term uint64) {
	if g := st.generation(); term > g.won || g.won == math.MaxUint64 {
		g.won = term
	}
}
