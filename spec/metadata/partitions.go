package metadata

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// unborn is a partition before its creation.
var unborn = &partition{leader: None}

// setPartition creates a partition, or replaces it.
func (m *Image) setPartition(r *Record, ref spec.Ref) {
	t := m.topic(r, ref)
	if t == nil {
		return
	}
	was, had := t.partitions[r.Partition]
	if had || !m.whole && !t.created {
		m.epochsRise(r, t, was)
	}
	whole := func(ids Ids) Ids { return Ids{Known: true, List: slices.Clone(ids.List)} } // left out is empty
	p := &partition{
		replicas: whole(r.Replicas), isr: whole(r.Isr), adding: whole(r.Adding), elr: whole(r.Elr), lastKnownElr: whole(r.LastKnownElr),
		removing: whole(r.Removing), directories: whole(r.Directories), recovering: r.Recovering,
		leader: r.Leader, hasEpochs: true, leaderEpoch: r.LeaderEpoch, partitionEpoch: r.PartitionEpoch, ref: ref,
	}
	p.replicas.Known, p.isr.Known = r.Replicas.Known, r.Isr.Known
	t.partitions[r.Partition] = p
	var before spec.Ref
	if had {
		before = was.ref
		m.index.remove(t, was)
		m.guardPartition(replacementGuards, t, r, was, p)
	} else {
		m.guardPartition(creationGuards, t, r, unborn, p)
		m.owe(duty{kind: numbered, topic: r.Topic, ref: ref})
	}
	m.index.add(t, p)
	m.judge(t, r.Partition, p, before)
	at := r.Partition
	m.does(func() { putBack(t.partitions, at, was, had) })
}

// epochsRise checks that replacing a partition does not lower its epochs.
func (m *Image) epochsRise(r *Record, t *topic, was *partition) {
	truth := spec.Unknown
	if was != nil && was.hasEpochs {
		truth = spec.Is(r.LeaderEpoch >= was.leaderEpoch && r.PartitionEpoch >= was.partitionEpoch)
	}
	if v := m.verdict(rulePartitionEpochs, truth); v != nil {
		v.Message = fmt.Sprintf("partition %s-%d goes from leader epoch %d and partition epoch %d to %d and %d", t.name, r.Partition,
			was.leaderEpoch, was.partitionEpoch, r.LeaderEpoch, r.PartitionEpoch)
		v.Ref, v.Earlier = was.ref, "changes it last"
		v.Allowed = fmt.Sprintf("leader epoch %d and partition epoch %d, or later ones", was.leaderEpoch, was.partitionEpoch)
	}
}

// changePartition applies the fields that the record has. Every change raises the partition epoch
// by one. A change that names a leader also raises the leader epoch. No record shows these epochs.
func (m *Image) changePartition(r *Record, ref spec.Ref) {
	t := m.topic(r, ref)
	if t == nil {
		return
	}
	p := m.partition(r, t)
	if p == nil {
		return
	}
	m.save(p)
	m.index.remove(t, p)
	p.watchElections(r, t.name)
	p.watchEmptied(r)
	m.watchMoves(p, r)
	p.watchLeader(r, m.markOf(r, ref))
	before, now := p.ref, &m.current.merged
	now.merge(p, r)
	m.guardPartition(changeGuards, t, r, p, now)
	set := func(to, ids *Ids) {
		switch {
		case !ids.Known:
		case m.transaction != 0: // an abort needs the old list, so do not overwrite it
			*to = Ids{Known: true, List: slices.Clone(ids.List)}
		default:
			*to = Ids{Known: true, List: append(to.List[:0], ids.List...)}
		}
	}
	set(&p.replicas, &r.Replicas)
	set(&p.isr, &r.Isr)
	set(&p.adding, &r.Adding)
	set(&p.removing, &r.Removing)
	set(&p.elr, &r.Elr)
	set(&p.lastKnownElr, &r.LastKnownElr)
	set(&p.directories, &r.Directories)
	p.recovering, m.busy = now.recovering, true
	p.wasMoved = r.Directories.Known && r.Elr.Known && !r.Replicas.Known
	if r.Leader != Same {
		p.leader = r.Leader
		p.leaderEpoch++
	}
	p.partitionEpoch++
	p.ref = ref
	m.index.add(t, p)
	m.judge(t, r.Partition, p, before)
}

// merge sets what the guards need of a partition after a change. It shares its lists with was and r.
func (p *partition) merge(was *partition, r *Record) {
	latest := func(old, changed *Ids) Ids {
		if changed.Known {
			return *changed
		}
		return *old
	}
	p.replicas, p.isr, p.elr = latest(&was.replicas, &r.Replicas), latest(&was.isr, &r.Isr), latest(&was.elr, &r.Elr)
	p.adding, p.removing = latest(&was.adding, &r.Adding), latest(&was.removing, &r.Removing)
	p.leader, p.recovering = was.leader, r.Recovering || was.recovering && !r.Recovered
	if r.Leader != Same {
		p.leader = r.Leader
	}
}

// partition returns the partition that a change is about, and says whether there is one. An
// incomplete image adds a missing partition, with all fields unknown.
func (m *Image) partition(r *Record, t *topic) *partition {
	p := t.partitions[r.Partition]
	truth := spec.Holds
	if p == nil {
		truth = spec.Unknown
		if m.whole || t.created {
			truth = spec.Fails
		}
	}
	if v := m.verdict(rulePartitionExists, truth); v != nil {
		v.Message = fmt.Sprintf("partition %s-%d is changed, but does not exist", t.name, r.Partition)
		v.Ref, v.Earlier, v.Allowed = t.ref, "creates the topic", "a change of a partition of the topic"
	}
	if truth == spec.Unknown {
		p = &partition{leader: Same}
		t.partitions[r.Partition] = p
		m.index.add(t, p)
		at := r.Partition
		m.does(func() { delete(t.partitions, at) })
	}
	return p
}

// save adds a partition to the undo log, once per transaction.
func (m *Image) save(p *partition) {
	if m.transaction == 0 || p.saved == m.transaction {
		return
	}
	old := *p
	p.saved = m.transaction
	m.does(func() { *p = old })
}

// clearElr empties the lists of eligible leader replicas, which is a change of each
// partition that has any. A topic whose name is not known may be the one.
func (m *Image) clearElr(r *Record, ref spec.Ref) {
	m.guard(ruleTopicExists, kafka33, func() *objection {
		if _, exists := m.names[r.Name]; exists || r.Name == "" {
			return nil
		}
		return object("a record about a topic that was created and not removed", "the ELR of topic %s is cleared, which does not exist", r.Name)
	})
	x := m.indexed()
	names := []string{"", r.Name}
	if r.Name == "" {
		names = sortedKeys(x.withElr)
	}
	for _, name := range names {
		sure := r.Name == "" || name != ""
		for p := range x.withElr[name] {
			had := len(p.elr.List) > 0 || len(p.lastKnownElr.List) > 0
			m.save(p)
			p.losesElr(m.markOf(r, ref), true)
			p.elr, p.lastKnownElr, p.ref = Ids{Known: sure}, Ids{Known: sure}, ref
			// The epoch rises only if the record really changed this partition. If that is uncertain, the epochs become
			// unknown.
			p.hasEpochs = p.hasEpochs && sure && had
			p.partitionEpoch++
		}
		delete(x.withElr, name) // lists that are unknown now may stay so
	}
	if r.Name == "" {
		x.withElr = nil // an emptied map takes as long to walk as it did when it was full
	}
}

// judge checks the invariants of a partition: in-sync replicas are replicas, the leader is in sync, and eligible
// replicas are not.
func (m *Image) judge(t *topic, number int32, p *partition, before spec.Ref) {
	explain := func(v *Verdict, message, allowed string) {
		v.Message = fmt.Sprintf("partition %s-%d has %s", t.name, number, message)
		v.Allowed = allowed
		if before != 0 {
			v.Ref, v.Earlier = before, "changes it before"
		}
	}
	if v := m.verdict(ruleIsrWithinReplicas, within(&p.isr, &p.replicas).And(within(&p.adding, &p.replicas))); v != nil {
		explain(v, fmt.Sprintf("replicas %v, the ISR is %v, being added %v", p.replicas.List, p.isr.List, p.adding.List), "only replicas of the partition in the ISR, and among those being added")
	}
	leads := spec.Unknown
	switch {
	case p.leader == None:
		leads = spec.Holds
	case p.leader != Same && p.isr.Known:
		leads = spec.Is(slices.Contains(p.isr.List, p.leader))
	}
	if v := m.verdict(ruleLeaderInSync, leads); v != nil {
		explain(v, fmt.Sprintf("leader %d; the ISR is %v", p.leader, p.isr.List)+m.blameSecondBroker(p), "a leader in the ISR, or none (-1)")
	}
	if len(p.elr.List) == 0 {
		return // not used, or not known
	}
	apart := spec.Unknown
	if p.isr.Known {
		apart = spec.Is(!slices.ContainsFunc(p.elr.List, func(id int32) bool { return slices.Contains(p.isr.List, id) }))
	}
	if v := m.verdict(ruleElrApart, apart); v != nil {
		explain(v, fmt.Sprintf("ISR %v and eligible %v", p.isr.List, p.elr.List), "eligible replicas that are not in the ISR")
	}
}

// within reports whether one list is a subset of another, as far as both are known.
func within(part, of *Ids) spec.Truth {
	switch {
	case part.Known && len(part.List) == 0:
		return spec.Holds
	case !part.Known || !of.Known:
		return spec.Unknown
	}
	return spec.Is(contains(of.List, part.List))
}

func contains(all, part []int32) bool {
	for _, id := range part {
		if !slices.Contains(all, id) {
			return false
		}
	}
	return true
}
