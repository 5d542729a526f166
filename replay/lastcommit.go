package replay

import (
	"fmt"

	"github.com/tracecheck/tracecheck/spec"
)

// AdvanceCommitIndex ends at an entry of its leader's term. The machine allows less if a majority has such an entry, since many programs
// log one commit in several lines. This file keeps a whole run from passing if the rest of its last commit never follows.

// offer is the last request of a server for a vote.
type offer struct{ term, lastIndex uint64 }

// lastCommit is the highest commit index that a line has shown.
type lastCommit struct {
	index uint64

	// These are set only if a leader has advanced to it, and has had that entry before it won.
	at     spec.Ref
	leader spec.ID
	term   uint64
}

func (c *lastCommit) follow(w *writer, a *spec.Action) {
	if m := &a.Message; a.Kind == spec.Send && m.Type == spec.RequestVoteRequest {
		w.offer = offer{m.Term, m.LogIndex}
	}
	index := a.After.CommitIndex
	if index <= c.index {
		return
	}
	*c = lastCommit{index: index}
	if a.Kind == spec.AdvanceCommitIndex && w.offer.term == a.After.CurrentTerm && index <= w.offer.lastIndex {
		c.at, c.leader, c.term = a.Ref, a.Server, w.offer.term
	}
}

// doubt returns the line of such a commit, or 0.
func (c *lastCommit) doubt(g *spec.Group) (at spec.Ref, why string) {
	if c.at == 0 {
		return 0, ""
	}
	return c.at, fmt.Sprintf("%s commits an entry of an earlier term, and no later line commits one of term %d", g.NameOf(c.leader), c.term)
}
