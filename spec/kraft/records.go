package kraft

import (
	"github.com/tracecheck/tracecheck/internal/census"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/metadata"
)

// recordHeld applies a metadata record of the log on a server's disk.
func (m *Machine) recordHeld(n *node, a *Action) {
	if n.image == nil {
		n.image = metadata.New(false)
	}
	if lacks := n.image.Lacks(); lacks != "" {
		m.unjudged++
		m.lacked = lacks
	}
	m.apply(n, n.image, a.Record)
	m.remember(n, a.Record, false)
	if m.counted = false; a.Record.Offset+1 == n.disk.end {
		m.endBatch(n)
	}
	for _, e := range a.Record.Unclean { // an image that began anew after a loss knows topics only by id
		if t := m.record.topics[e.Topic]; t != nil && t.name != "" {
			e.Partition = sprintf("%s-%d", t.name, a.Record.Partition)
		}
	}
}

// snapshotRecordHeld applies a record of a snapshot. A snapshot that was read to its end
// must equal the state that the log before it builds.
func (m *Machine) snapshotRecordHeld(n *node, a *Action) {
	if a.Record.Type == metadata.SnapshotHeader {
		n.load = metadata.New(!a.Missed)
	}
	if n.load == nil {
		return
	}
	m.remember(n, a.Record, true)
	m.apply(n, n.load, a.Record)
	if a.Record.Type != metadata.SnapshotFooter {
		return
	}
	n.ready, n.load, m.counted = n.load, nil, false
	// With the whole log, compare the snapshot with it. Otherwise the snapshot becomes the starting point.
	if n.image != nil && n.image.Whole() {
		if n.disk.known && n.disk.end == n.ends {
			if v := n.image.Compare(n.ready); m.check(metadata.Rules[v.Rule], v.Truth) {
				m.explain(n, &v, endsSnapshot)
			}
		}
		n.ready = nil
		return
	}
	m.arrives(n, n.disk.end)
}

// missed handles a gap in the records of the log or of a snapshot.
func (n *node) missed(kind Kind) {
	switch {
	case kind != SnapshotRecordHeld:
		n.image, n.disk.voters, n.disk.whole = nil, KeySet{}, false
	case n.load != nil:
		n.load.Forget()
	}
}

// arrives handles the log reaching an offset. A snapshot that ends there replaces a partial image.
func (m *Machine) arrives(n *node, offset uint64) {
	if n.ready == nil || n.ends != offset {
		return
	}
	if n.image == nil || !n.image.Whole() {
		n.image = n.ready
	}
	n.ready = nil
}

// apply applies a record to an image, and reports the rules that it breaks.
func (m *Machine) apply(n *node, image *metadata.Image, r *metadata.Record) {
	m.report(n, image.Apply(r, m.base.Ref()), r.Type)
}

// endBatch checks what the records of a batch must do together. Empty records have no action, so the end of a batch may show
// only when the next one begins.
func (m *Machine) endBatch(n *node) {
	if n.inBatch && n.image != nil {
		m.report(n, n.image.EndBatch(), metadata.NoOp)
	}
	n.inBatch = false
}

func (m *Machine) report(n *node, verdicts []metadata.Verdict, current metadata.Type) {
	for i := range verdicts {
		if v := &verdicts[i]; m.check(metadata.Rules[v.Rule], v.Truth) {
			m.explain(n, v, current.String())
		}
	}
}

// Census returns how the brokers and partitions stood at the last answer of the quorum, or at the end of the input. It is nil if
// no whole log was read.
func (m *Machine) Census() *metadata.Census { return m.census }

// Unchecked is [metadata.Image.Unchecked] for the logs of all servers.
func (m *Machine) Unchecked() []*spec.Rule {
	for _, n := range m.nodes {
		if n != nil && n.image != nil && n.image.Unchecked() != nil {
			return n.image.Unchecked()
		}
	}
	return nil
}

// Unjudged counts the records for which the controller's checks were not repeated, and says what the last of them lacked.
func (m *Machine) Unjudged() (records uint64, needs string) { return m.unjudged, m.lacked }

func (m *Machine) takeCensus() {
	if best := m.mostUpToDate(); best == nil || best.image == nil {
		m.census = nil
	} else if !m.counted || m.census == nil {
		m.census, m.counted = best.image.Census(), true
		if best.disk.voterIDs.Len() > 0 && !m.hasMajorityOfDisks(best) {
			census.MayBeOld(m.census.Full(), m.unreadVoters(best))
		}
	}
}

// explain turns a failed metadata rule into a breach.
func (m *Machine) explain(n *node, v *metadata.Verdict, what string) {
	b := m.breach(metadata.Rules[v.Rule], n, spec.FieldAction)
	b.Message = sprintf("in the metadata of server %s %s", m.base.Name(n.id), v.Message)
	if what == endsSnapshot {
		b.Message = sprintf("a snapshot of server %s differs from its log: %s", m.base.Name(n.id), v.Message)
	}
	b.Allowed = v.Allowed
	if v.At != 0 {
		m.cite(b, evidence{v.Ref, n.id, v.Earlier}, evidence{v.At, n.id, "this record, and its batch does no more about it"})
		return
	}
	if v.Ref != 0 {
		m.because(b, v.Ref, n.id, v.Earlier)
	}
	m.finish(b, what)
}

// endsSnapshot is what the last record of a snapshot does.
const endsSnapshot = "ends the snapshot"
