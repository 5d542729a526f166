package kraft

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// A Fetch is KRaft's acknowledgement: a voter flushes its log, and then asks for the records from its end on.
// This file checks both sides of it. A voter must keep the log that its Fetch has reported, and a leader may raise the high
// watermark only to an offset that a majority of the voters has reached.

// fetch is the end of a server's log, as a Fetch has reported it.
type fetch struct {
	offset, epoch uint64
	ref           spec.Ref // 0 if there is none
	restarted     bool     // the server has restarted since
}

// fetchSent takes a Fetch in the lines of its sender.
func (m *Machine) fetchSent(n *node, a *Action) {
	m.keepsFetched(n, a.Offset, "fetches from offset %d")
	m.acknowledges(n, a)
	if n.isVoter() {
		n.reported = fetch{offset: a.Offset, epoch: a.Epoch, ref: m.base.Ref()}
	}
}

// acknowledges records the highest offset that the leader of an epoch can have got from a server.
func (m *Machine) acknowledges(n *node, a *Action) {
	if was := &n.acknowledged; a.Epoch > was.epoch || a.Epoch == was.epoch && a.Offset >= was.offset {
		*was = fetch{offset: a.Offset, epoch: a.Epoch, ref: m.base.Ref()}
	}
}

// keepsFetched checks that a voter's log, which ends at an offset, still reaches its last Fetch. what is a format for that offset.
func (m *Machine) keepsFetched(n *node, end uint64, what string) {
	was := n.reported
	if was.ref == 0 || !m.check(VoterKeepsFetched, spec.Is(end >= was.offset)) {
		return
	}
	n.reported = fetch{}
	b := m.breach(VoterKeepsFetched, n, spec.FieldLastIndex)
	b.Message = sprintf("voter %s "+what+"; its own Fetch has reported offset %d, and it has not truncated its log since", m.base.Name(n.id), end, was.offset)
	m.because(b, was.ref, n.id, sprintf("fetches from offset %d", was.offset))
	b.Allowed = sprintf("a log that ends at %d or later", was.offset)
	b.Help = "look for an old disk, or for a disk that ignores fsync"
	if !was.restarted && !m.base.Group.Counted {
		b.Doubt("the line of a truncation is missing")
	}
	m.finish(b, sprintf(what, end))
}

// fetchFell takes a leader's warning that a replica has fetched from a lower offset than before. No truncation explains that,
// since the leader has accepted both offsets. A request that was delayed does.
func (m *Machine) fetchFell(n *node, a *Action) {
	replica := m.node(a.Peer)
	showsEmptyDisk := !replica.hasFirstDisk() || a.Offset == 0 && replica.ref != 0 // VoterKeepsDisk reports that from the replica's own lines
	if !n.voters.Set.Has(a.Peer) || showsEmptyDisk {
		return
	}
	m.check(VoterKeepsFetched, spec.Fails)
	b := m.breach(VoterKeepsFetched, n)
	b.Message = sprintf("voter %s fetches from offset %d; it has reported offset %d to the same leader", m.base.Name(a.Peer), a.Offset, a.Base)
	b.Help = "unless the request was delayed, look for an old or empty disk, or for one that ignores fsync"
	if replica.startedIn == 0 || replica.startedIn != n.state.Epoch {
		b.Doubt("an earlier request of the voter has arrived late")
	}
	m.finish(b, "gets that Fetch")
}

// highFromFetches checks a new high watermark whose line lists no end offsets against the voters' Fetch requests.
func (m *Machine) highFromFetches(n *node, a *Action, epoch uint64) {
	if !n.voters.Known || epoch == 0 || n.hasHigh && a.Offset <= n.high {
		return
	}
	var behind []*node
	unseen := 0
	for _, id := range n.voters.Set.Members() {
		switch voter := m.node(id); {
		case voter == n || voter.acknowledged.epoch > epoch:
		case voter.acknowledged.epoch < epoch:
			unseen++
		case voter.acknowledged.offset < a.Offset:
			behind = append(behind, voter)
		}
	}
	showsFetches := slices.ContainsFunc(m.nodes, func(o *node) bool { return o != nil && o.acknowledged.ref != 0 })
	isComplete := m.base.Group.Counted && showsFetches
	voters := n.voters.Set.Len()
	reached := voters - len(behind) - unseen
	if 2*reached <= voters && len(behind) == 0 && !isComplete || !m.check(HighFromMajority, spec.Is(2*reached > voters)) {
		return
	}
	b := m.breach(HighFromMajority, n, spec.FieldCommit)
	b.Message = sprintf("leader %s raises the high watermark to %d; only %d of its %d voters can have reached that offset", m.base.Name(n.id), a.Offset, reached, voters)
	for _, voter := range behind {
		m.because(b, voter.acknowledged.ref, voter.id, sprintf("fetches from offset %d", voter.acknowledged.offset))
	}
	if !isComplete {
		b.Doubt("the line of a later Fetch is missing")
	}
	m.finish(b, sprintf("sets the high watermark to %d", a.Offset))
}

// highWithinEnds checks a high watermark that has risen against the end offsets that its leader shows for all voters.
func (m *Machine) highWithinEnds(n *node, high uint64, ends []VoterEnd) {
	reached := 0
	for _, e := range ends {
		if e.Known && e.End >= high {
			reached++
		}
	}
	if m.check(HighFromMajority, spec.Is(2*reached > len(ends))) {
		b := m.breach(HighFromMajority, n, spec.FieldCommit)
		b.Message = sprintf("leader %s has raised the high watermark to %d; only %d of its %d voters have reached that offset", m.base.Name(n.id), high, reached, len(ends))
		m.finish(b, "shows the end offsets of its voters")
	}
}

// lastHighOfLeader checks the high watermark with which a leader leaves its state. After a change of voters, it may rightly
// be ahead of their majority.
func (m *Machine) lastHighOfLeader(n *node, a *Action) {
	var listed spec.Set
	for _, e := range a.Ends {
		listed.Add(e.ID)
	}
	from := &a.From
	sameVoters := n.sureIn == from.Epoch && n.changed.ref == 0 && listed == n.voters.Set && len(a.Ends) > 0
	if sameVoters && from.KnowHigh && from.High > n.high {
		m.highWithinEnds(n, from.High, a.Ends)
	}
}
