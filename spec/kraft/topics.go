package kraft

import (
	"cmp"
	"maps"
	"slices"

	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/metadata"
)

// This file tracks each topic across all inputs, to find one that was committed and then lost. A broker's partition directory or a
// snapshot proves that a topic was committed. At the end of the input, the most up-to-date metadata log must have that topic, unless a
// record has deleted it.

// topic is what the inputs show of one topic id.
type topic struct {
	name    string
	created spec.Tip // the log up to the batch with its TopicRecord; zero if no segment has that
	holders spec.Set // the servers that have its record in a log or a snapshot, or have replayed it
	removed bool     // some server has a RemoveTopicRecord for it

	proof     evidence // that it was committed; zero if there is none
	provenIn  uint64   // the epoch of the server of that line; 0 if it is unknown
	provenAt  uint64   // the time of that line; 0 if it has none
	directory bool     // the proof is a broker's directory

	hosts, strayOn spec.Set // the brokers that have created a partition of it, and those that have found one stray
	replacement    evidence // that a broker in strayOn had got a snapshot from the leader before

	replayed spec.Set // the controllers whose running process has replayed it
	awaited  bool     // a fetched log had it before it began anew
	reported bool     // a finding has named it as lost
}

// migration says whether topics came from ZooKeeper. Their directories are older than their records.
type migration struct{ ever, copying bool }

// keptTopics bounds the memory for an endless input: after this many deletions, the deleted topics are forgotten.
const keptTopics = 1 << 10

// topic returns the topic of a record, and adds it on first use.
func (m *Machine) topic(of *metadata.Record) *topic {
	r := &m.record
	t := r.topics[of.Topic]
	if t == nil {
		if r.topics == nil {
			r.topics = map[metadata.UUID]*topic{}
		}
		t = &topic{}
		r.topics[of.Topic] = t
	}
	t.name = cmp.Or(t.name, of.Name)
	return t
}

func (m *Machine) topicRemoved(of *metadata.Record) {
	r, t := &m.record, m.topic(of)
	if t.removed {
		return
	}
	if r.removals++; r.removals%keptTopics == 0 && !r.deferred { // disks have an end, and directories come last
		r.forgotTopics = true
		maps.DeleteFunc(r.topics, func(_ metadata.UUID, t *topic) bool { return t.removed })
	}
	t.removed = true
}

// remember adds a record of a server's log or snapshot to what a loss can name.
func (m *Machine) remember(n *node, r *metadata.Record, inSnapshot bool) {
	switch r.Type {
	case metadata.Topic:
		t := m.topic(r)
		t.holders.Add(n.id)
		if inSnapshot && t.proof.ref == 0 {
			t.proof = m.here(n, "has topic "+t.name+" in a snapshot")
		} else if !inSnapshot && n.disk.known && !m.record.migration.copying {
			t.created = m.tip(n.disk.end, n.disk.epoch)
		}
	case metadata.RemoveTopic:
		m.topicRemoved(r)
	case metadata.ZkMigrationState:
		m.record.migration = migration{m.record.migration.ever || r.Level != 0, r.Level == metadata.PreMigration}
	case metadata.NotKnown, metadata.Unreadable:
		n.disk.whole = false
	}
	if inSnapshot || r.Type == metadata.Topic {
		return
	}
	if c, matters := r.Change(); matters {
		n.changes = append(latest(n.changes, keptChanges), change{Change: c, epoch: n.disk.epoch})
	}
}

// directoryHeld takes the directory of a partition. A broker acts only on committed records.
func (m *Machine) directoryHeld(n *node, r *metadata.Record) {
	if r.Topic == (metadata.UUID{}) {
		if m.record.withoutID == nil {
			m.record.withoutID = map[string]evidence{}
		}
		m.record.withoutID[r.Name] = m.here(n, "has a directory of topic "+r.Name+", without a topic id")
	} else if t := m.topic(r); !t.directory {
		t.proof, t.directory = m.here(n, "has a directory of topic "+t.name+", so its record was committed"), true
	}
}

// commitTopics records the commits that directories and lines prove. They do not show who committed the record, and a leader
// before that one may rightly lack it (Figure 8 of the Raft paper). So only the leader of the latest epoch must have it.
func (m *Machine) commitTopics(latestEpoch uint64) {
	for _, t := range m.sortedTopics(func(t *topic) bool { return t.proof.ref != 0 && t.created.Run != 0 }) {
		epoch, _ := m.base.Lineage.Term(t.created)
		m.addCommit(commit{log: t.created, epoch: max(epoch, latestEpoch-1), evidence: t.proof})
	}
}

func (m *Machine) sortedTopics(wanted func(*topic) bool) (all []*topic) {
	for _, t := range m.record.topics {
		if wanted(t) {
			all = append(all, t)
		}
	}
	slices.SortFunc(all, func(a, b *topic) int {
		return cmp.Or(cmp.Compare(a.name, b.name), cmp.Compare(a.proof.ref, b.proof.ref))
	})
	return all
}

// lostTopics returns the topics that are missing somewhere, unless they were deleted or have been reported.
func (m *Machine) lostTopics(missing func(*topic) bool) []*topic {
	lost := m.sortedTopics(func(t *topic) bool { return !t.removed && !t.reported && missing(t) })
	for _, t := range lost {
		t.reported = true
	}
	return lost
}

func describeTopics(topics []*topic) string {
	var changes []metadata.Change
	for _, t := range topics {
		changes = append(changes, metadata.Change{Type: metadata.Topic, Name: t.name})
	}
	return metadata.Describe(changes)
}

// logsHoldTopics looks for committed topics that the best logs lack. It covers those that Leader Completeness has not reported, as
// when the offset of their record is unknown. Only a log from offset 0 on rules out that a topic was deleted.
func (m *Machine) logsHoldTopics() {
	best, r := m.mostUpToDate(), &m.record
	if best == nil || r.migration.ever || r.forgotTopics {
		return
	}
	for _, n := range m.nodes {
		if n != nil && n.disk.whole && (n.disk.compare(&best.disk) == 0 || n.disk.contradicted) {
			m.logHoldsTopics(n)
		}
	}
	m.logHoldsNames(best)
}

// logHoldsNames doubts a log that has dropped the only topic with the name of a directory. A name is no proof, since an earlier
// topic may have had it.
func (m *Machine) logHoldsNames(n *node) {
	directories := maps.Clone(m.record.withoutID)
	for _, t := range m.record.topics {
		if t.holders.Has(n.id) {
			delete(directories, t.name)
		}
	}
	lost := m.lostTopics(func(t *topic) bool { return n.disk.whole && directories[t.name].ref != 0 })
	if len(lost) == 0 {
		return
	}
	b := m.breach(TopicKept, n)
	b.Doubt("the directory is from another cluster")
	b.Message = sprintf("a broker has a directory of %s, whose record the log of %s lacks", describeTopics(lost), m.logName(n.id))
	b.Help = copyFirst + "Committed metadata is probably lost, but the directory has no topic id in partition.metadata to prove it"
	m.cite(b, directories[lost[0].name], evidence{n.disk.ref, n.id, sprintf("has a log from offset 0 to %d without it", n.disk.end-1)})
}

func (m *Machine) logHoldsTopics(n *node) {
	lost := m.lostTopics(func(t *topic) bool {
		if t.proof.ref == 0 || t.holders.Has(n.id) {
			return false
		}
		return n.disk.contradicted || t.directory && t.holders.Len() == 0 || m.record.losses > 0
	})
	if !m.check(TopicKept, spec.Is(len(lost) == 0)) {
		return
	}
	b := m.breach(TopicKept, n)
	b.Message = sprintf("committed metadata is lost: the log of %s is whole from offset 0, and neither creates nor deletes %s", m.logName(n.id), describeTopics(lost))
	hidden.SetProvesLoss(b, true)
	b.Help = "no disk that was given still has the lost records. Copy the brokers' directories of these topics before anything restarts, also those that end in -stray. " + causesOfLoss
	if holders := lost[0].holders.Members(); len(holders) > 0 {
		b.Help = copyFirst + sprintf("The lost records are still on the disk of %s. ", m.logName(holders[0])) + causesOfLoss
		if n.disk.contradicted {
			b.Message = sprintf("the quorum of %s lacks %s, which that of %s has committed", m.logName(n.id), describeTopics(lost), m.logName(holders[0]))
			b.Help = splitBrain + m.foundingOf(n, m.node(holders[0])) + copyEachNode
			hidden.SetProvesLoss(b, false) // the other quorum still has them
		}
	} else if broker := &m.node(lost[0].proof.server).disk; !broker.known || !m.hasMajorityOfDisks(n) {
		b.Doubt("this log is older than the directory")
		b.Message = sprintf("a broker has a directory of %s, which the log of %s neither creates nor deletes", describeTopics(lost), m.logName(n.id))
		b.Help = "committed metadata is lost, unless this log is older than the directory. Check __cluster_metadata-0 of that broker and of all controllers together"
	}
	if namesakes := m.namesakesIn(n, lost); namesakes != nil {
		b.Message += sprintf(". It has %s only with another id", describeTopics(namesakes))
	}
	m.cite(b, evidence{n.disk.ref, n.id, sprintf("has a log from offset 0 to %d without it", n.disk.end-1)}, lost[0].proof)
}

// namesakesIn returns the topics of a log that have the name of a lost one.
func (m *Machine) namesakesIn(n *node, lost []*topic) []*topic {
	isLost := map[string]bool{}
	for _, t := range lost {
		isLost[t.name] = true
	}
	return m.sortedTopics(func(t *topic) bool { return isLost[t.name] && t.holders.Has(n.id) })
}

// hasMajorityOfDisks reports whether the logs were read of a majority of the voters that a log lists. One of those has every
// committed record.
func (m *Machine) hasMajorityOfDisks(n *node) bool {
	return n.fetched || 2*len(m.unreadVoters(n)) < n.disk.voterIDs.Len()
}

// unreadVoters names the voters that a log lists, and whose own logs were not read.
func (m *Machine) unreadVoters(n *node) (names []string) {
	for _, id := range n.disk.voterIDs.Members() {
		if int(id) >= len(m.nodes) || m.nodes[id] == nil || !m.nodes[id].disk.known {
			names = append(names, m.base.Name(id))
		}
	}
	return names
}
