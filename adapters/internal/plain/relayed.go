package plain

import (
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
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

// mayBeRelayed reports whether that message may have brought an index. A leader takes none.
func (d *decoder) mayBeRelayed(index uint64) bool {
	return index <= min(d.s.relayed.index, d.shared().committed) && d.s.role != spec.Leader
}

// doubtRelayedCommit prevents a pass unless the message has shown that index.
func (d *decoder) doubtRelayedCommit(index uint64) {
	if !d.s.relayed.isShown {
		d.raise("relayed commit", fmt.Sprintf(`%s commits entry %d, and no request on its lines lets it; if a vote message has passed that on, show it as "leaderCommit"`,
			d.c.NameOf(d.s.id), index))
	}
}
