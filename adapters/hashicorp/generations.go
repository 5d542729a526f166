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
	in    *generation // nil in a state that an earlier release has saved
	doubt bool        // it may have left for the next generation
	past  uint64      // while in doubt: the highest term that had been won when the doubt began
}

func (st *stream) enter(g *generation) {
	g.members++
	st.history = history{in: g}
	st.group, st.id = g.group, g.group.Owner(st.name)
}

// leave stops counting the stream as a member of its generation.
func (st *stream) leave() {
	if h := &st.history; !h.doubt {
		st.generation().members--
		h.doubt = true
	}
}

// generation returns that of the stream. Nothing is known about the terms of one that was not saved.
func (st *stream) generation() *generation {
	if st.history.in == nil {
		st.history.in = &generation{group: st.group, won: math.MaxUint64, members: 1}
	}
	return st.history.in
}

// losesHistory notes that the server may have nothing to do with its earlier lines. The first start of a server casts no
// doubt, unless the other servers seem to have left.
func (st *stream) losesHistory() {
	g := st.generation()
	if st.history.doubt || !st.seen && !st.stepped && g.next == nil && g.members > 1 {
		return
	}
	st.leave()
	st.history.past = g.won
}

// reaches settles the doubt. term is the lowest that the server can still win.
func (st *stream) reaches(term uint64) {
	if !st.history.doubt {
		return
	}
	g := st.generation()
	again := term <= st.history.past
	if again && g.next == nil {
		st.life++
		g.next = generationOf(st.groups, st.groups.Get(st.nextName(), profile, shows))
	}
	if again || g.next != nil && g.members == 0 {
		for g.next != nil {
			g = g.next
		}
	}
	st.enter(g)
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
