package kraft

import (
	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/spec"
)

// tracecheck can fetch the metadata log from a running quorum. The machine keeps that log as a node of its own, with node.fetched set.
// It has only committed records, so it should only ever grow. If a leader's log contradicts it, the fetch begins again at an earlier
// offset. This file reports that as a loss of committed metadata, unless another finding explains it.

// rewind is such a new beginning, until the fetched log has caught up.
type rewind struct {
	before, after evidence
	losses        int // how many had been reported by then
}

// commitFetched records that all of a fetched log is committed. It ends at a high watermark, and so in its leader's epoch.
func (m *Machine) commitFetched(n *node) {
	if d := &n.disk; d.known {
		m.addCommit(commit{log: m.tip(d.end, d.epoch), epoch: d.epoch, evidence: n.fetchedSoFar()})
	}
}

func (n *node) fetchedSoFar() evidence {
	return evidence{n.disk.ref, n.id, sprintf("is committed up to offset %d, in epoch %d", n.disk.end-1, n.disk.epoch)}
}

// fetchesFrom handles a fetched log that goes on at an offset. anew says that all topics are going to be fetched again.
func (m *Machine) fetchesFrom(n *node, offset uint64, anew bool) {
	if !n.fetched {
		return
	}
	m.commitFetched(n)
	n.skipTo(offset)
	if n.disk.known && offset < n.disk.end {
		n.rewind = &rewind{n.fetchedSoFar(), m.here(n, sprintf("gets other records from offset %d on", offset)), m.record.losses}
		n.disk, n.image = diskLog{end: offset}, nil
	}
	if n.rewind == nil || !anew {
		return
	}
	for _, t := range m.record.topics {
		if t.holders.Has(n.id) {
			t.holders.Remove(n.id)
			t.awaited = true
		}
	}
}

// A span is the offsets from first to last.
type span struct{ first, last uint64 }

// skipTo notes the offsets that a fetched log lacks if it goes on at an offset.
func (n *node) skipTo(offset uint64) {
	first := n.disk.end
	if k := len(n.skipped); k > 0 {
		first = max(first, n.skipped[k-1].last+1)
	}
	if first < offset {
		n.skipped = append(n.skipped, span{first, offset - 1})
	}
}

// Unfetched names the part of the metadata log that a running quorum has not sent. It is empty if there is none.
func (m *Machine) Unfetched() string {
	var spans []string
	for _, n := range m.nodes {
		if n == nil {
			continue
		}
		for _, s := range n.skipped {
			spans = append(spans, sprintf("%d to %d", s.first, s.last))
		}
	}
	switch list := prose.List(spans); list {
	case "":
		return ""
	case "0 to 0":
		return "the first election (offset 0), which the leader has not sent"
	default:
		return "offsets " + list + " of the metadata log, which the leader has not sent"
	}
}

// settleRewind reports what no election explains of a rewind: the quorum has begun again, or has lost topics that were only
// in a snapshot.
func (m *Machine) settleRewind(n *node) {
	r := n.rewind
	if r == nil {
		return
	}
	n.rewind = nil
	gone := m.lostTopics(func(t *topic) bool { return t.awaited && !t.holders.Has(n.id) })
	if len(gone) == 0 && m.record.losses > r.losses {
		return
	}
	m.record.losses++
	m.check(OneQuorum, spec.Fails)
	b := m.breach(OneQuorum, n)
	b.Message = "committed metadata is lost: the leader's log does not continue the one that was fetched before"
	hidden.SetProvesLoss(b, true)
	if len(gone) > 0 {
		b.Message += ", and lacks " + describeTopics(gone)
	}
	b.Help = causesOfSplit
	m.cite(b, r.before, r.after)
}
