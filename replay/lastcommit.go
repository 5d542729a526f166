package replay

import (
	"fmt"

	"github.com/tracecheck/tracecheck/spec"
)

// A leader's commit ends at an entry of its own term. The machine allows less wherever that is safe: a program may log one commit in
// several lines, and a former leader may have counted without any. This file keeps a whole run from passing if its last commit needs that.

// offer is the log with which a server has last campaigned, as far as a line has shown it.
type offer struct{ term, lastIndex uint64 }

// lastCommit is the highest commit index that a line has shown.
type lastCommit struct {
	index uint64
	wins  int // so far; the entries before the first are bootstrapped

	// These are set only if a leader was the first to show it, and has had that entry before it won.
	at     spec.Ref
	leader spec.ID
	term   uint64
}

func (c *lastCommit) follow(w *writer, a *spec.Action) {
	m, isSend := &a.Message, a.Kind == spec.Send
	if isSend && m.Type == spec.RequestVoteRequest {
		w.offer = offer{m.Term, m.LogIndex}
	}
	if a.Kind == spec.Timeout {
		w.offer = offer{a.After.CurrentTerm, a.After.LastIndex}
	}
	if a.Kind == spec.BecomeLeader {
		c.wins++
	}
	index := max(a.After.CommitIndex, m.Commit)
	if index <= c.index {
		return
	}
	*c = lastCommit{index: index, wins: c.wins}
	isOfLeader := a.Kind == spec.AdvanceCommitIndex || a.Kind == spec.BecomeLeader || isSend && m.Type == spec.AppendEntriesRequest
	if isOfLeader && c.wins > 1 && w.offer.term == w.at.term && index <= w.offer.lastIndex {
		c.at, c.leader, c.term = a.Ref, a.Server, w.offer.term
	}
}

// doubt returns the line of such a commit, or 0.
func (c *lastCommit) doubt(g *spec.Group) (at spec.Ref, why string) {
	if c.at == 0 {
		return 0, ""
	}
	return c.at, fmt.Sprintf("leader %s is the first to commit an entry of an earlier term, and no later line commits one of term %d", g.NameOf(c.leader), c.term)
}
