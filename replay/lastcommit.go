package replay

import (
	"fmt"

	"github.com/tracecheck/tracecheck/spec"
)

// A leader's commit ends at an entry of its own term. The machine allows less wherever that is safe: a program may log one commit in
// several lines, and a former leader may have counted without any. This file keeps a whole run from passing if its last commit needs that.

// offer is the log with which a server has last campaigned, as far as a line has shown it.
type offer struct {
	term, lastIndex uint64
	hasWon          bool
}

// lastCommit is the highest index that a line has shown to be committed.
type lastCommit struct {
	index  uint64
	hasWin bool

	// These are set only if a leader was the first to show it, and has had that entry before it won.
	at     spec.Ref
	leader spec.ID
	term   uint64
}

func (c *lastCommit) follow(w *writer, a *spec.Action) {
	m, isSend := &a.Message, a.Kind == spec.Send
	switch {
	case a.Kind == spec.Timeout:
		w.offer = offer{term: a.After.CurrentTerm, lastIndex: a.After.LastIndex}
	case isSend && m.Type == spec.RequestVoteRequest && (m.Term > w.offer.term || !w.offer.hasWon): // it may leave after the win
		w.offer = offer{term: m.Term, lastIndex: m.LogIndex}
	case a.Kind == spec.Restart && !c.hasWin: // the entries before the first win are bootstrapped, and so committed
		c.index = max(c.index, a.After.LastIndex)
	case a.Kind == spec.BecomeLeader:
		if w.offer.hasWon = true; !c.hasWin { // likewise
			c.index, c.hasWin = max(c.index, w.offer.lastIndex), true
		}
	}
	index := max(a.After.CommitIndex, a.After.AppliedIndex, a.After.SnapshotIndex, m.Commit)
	if a.Kind == spec.Apply || a.Kind == spec.TakeSnapshot {
		index = max(index, a.Index)
	}
	if index <= c.index {
		return
	}
	*c = lastCommit{index: index, hasWin: c.hasWin}
	isOfLeader := a.Kind == spec.AdvanceCommitIndex || a.Kind == spec.BecomeLeader || isSend && m.Type == spec.AppendEntriesRequest
	if isOfLeader && w.offer.hasWon && w.offer.term == w.at.term && index <= w.offer.lastIndex {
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
