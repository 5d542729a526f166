package plain

import (
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// TiKV's raft-rs passes on the sender's commit index in the messages of an election. This file finds a commit that only such a message explains.

// relayedCommit is the highest index that the last message of a server may have passed on.
type relayedCommit struct {
	index   uint64 // no more than its sender has committed
	isShown bool   // as "leaderCommit"
}

// noteRelayedCommit takes the message x on the current line.
func (d *decoder) noteRelayedCommit(x *exchange) {
	switch {
	case x.asks && !x.answer, d.l.event.Sends: // nothing arrives
	case x.keyOfAsker() != names.Candidate, x.peer == nil:
		d.s.relayed = relayedCommit{}
	case d.l.has(names.LeaderCommit):
		d.s.relayed = relayedCommit{index: min(d.position(names.LeaderCommit), x.peer.highestCommit), isShown: true}
	default:
		d.s.relayed = relayedCommit{index: x.peer.highestCommit}
	}
}

// takesRelayedCommit reports whether that message may have brought an index which no request has. A leader takes none.
func (d *decoder) takesRelayedCommit(index uint64) bool {
	s := d.s
	if index > min(s.relayed.index, d.shared().committed) || s.role == spec.Leader {
		return false
	}
	if !s.relayed.isShown {
		d.raise("relayed commit", fmt.Sprintf(`%s commits entry %d, and no request on its lines lets it; if a vote message has passed that on, show it as "leaderCommit"`,
			d.c.NameOf(s.id), index))
	}
	d.learn(conventions.CommitRequests, false)
	return true
}
