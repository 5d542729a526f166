package metadata

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// This file checks each record that creates or changes a partition, by comparing the partition before and after it. A guard repeats a
// check that Kafka's controller makes before it writes the record, and its comment names that code. The two tables list the guards, each
// with its rule and the metadata.version from which it holds. The ELR are the eligible leader replicas of KIP-966.

// A transition is the creation or a change of a partition. The controller makes all changes with PartitionChangeBuilder.
type transition struct {
	*Image
	topic    *topic
	r        *Record
	merged   partition  // what now points to in a change
	was, now *partition // before a creation, was has no replicas and no leader
}

type partitionGuard struct {
	rule  int
	since int16
	check func(*transition) *objection
}

var creationGuards = []partitionGuard{
	{ruleOnlyActiveJoin, kip841, (*transition).admitsOnlyActive},
	{ruleIsrChange, kafka33, (*transition).hasValidLists},
	{ruleElrChange, kafka33, (*transition).hasValidElr},
	{ruleNewTopic, kafka33, (*transition).beginsAfresh},
}

var replacementGuards = []partitionGuard{{ruleNewTopic, kafka33, (*transition).replaces}}

var changeGuards = []partitionGuard{
	{ruleOnlyActiveJoin, kip841, (*transition).admitsOnlyActive},
	{ruleElection, kafka33, (*transition).electsInOrder},
	{ruleIsrChange, kafka33, (*transition).hasValidIsr},
	{ruleElrChange, kafka33, (*transition).hasValidElr},
	{ruleEpochBump, kafka33, (*transition).raisesEpoch},
	{ruleReassignment, kafka33, (*transition).reassignsInOrder},
}

// guardPartition asks some guards about a transition.
func (m *Image) guardPartition(guards []partitionGuard, t *topic, r *Record, was, now *partition) {
	if m.inLoad {
		return
	}
	s := &m.current
	s.Image, s.topic, s.r, s.was, s.now = m, t, r, was, now
	for _, g := range guards {
		// Guards are undecided during a migration from ZooKeeper. The epoch bump is the exception, because ZooKeeper's brokers need it.
		if m.decides(g.since) || g.rule == ruleEpochBump && m.detailed && m.migration == dualWrite {
			m.decided(g.rule, g.check(s))
		} else {
			m.verdict(g.rule, spec.Unknown)
		}
	}
}

// object objects to the transition. Its message follows the name of the partition.
func (s *transition) object(allowed, format string, args ...any) *objection {
	o := object(allowed, "partition %s-%d %s", s.topic.name, s.r.Partition, fmt.Sprintf(format, args...))
	return o.because(s.was.ref, fmt.Sprintf("leaves it with leader %d, ISR %v and replicas %v", s.was.leader, s.was.isr.List, s.was.replicas.List))
}

// outside returns a member of a list that none of some others has.
func outside(list []int32, others ...[]int32) (id int32, found bool) {
	for _, id := range list {
		if !slices.ContainsFunc(others, func(other []int32) bool { return slices.Contains(other, id) }) {
			return id, true
		}
	}
	return 0, false
}

func (s *transition) elects() bool { return s.now.leader != s.was.leader && s.now.leader != None }

// cancelsUncleanly reports whether a reassignment is cancelled while only new replicas are in sync. The first old replica then
// becomes the ISR, whatever its state (PartitionReassignmentRevert).
func (s *transition) cancelsUncleanly() bool {
	cancels := len(s.was.adding.List) > 0 && len(s.now.adding.List) == 0 && s.r.Replicas.Known
	return cancels && contains(s.was.adding.List, s.was.isr.List) && !slices.Contains(s.now.replicas.List, s.was.adding.List[0])
}

func (s *transition) admitsOnlyActive() *objection {
	if s.elects() && !s.brokers[s.now.leader].isActive() {
		return s.inactive(s.now.leader, "as its leader")
	}
	for _, id := range s.r.Isr.List {
		if !slices.Contains(s.was.isr.List, id) && !s.brokers[id].isActive() && !s.cancelsUncleanly() {
			return s.inactive(id, "into its ISR")
		}
	}
	return nil
}

func (s *transition) inactive(id int32, role string) *objection {
	b := s.brokers[id]
	o := s.object("a broker that is registered, unfenced and not in controlled shutdown", "takes broker %d %s, which is %s", id, role, b.state())
	if b != nil {
		o.because(b.stateRef, fmt.Sprintf("leaves broker %d %s", id, b.state()))
	}
	if id == s.now.leader && slices.Contains(s.was.lastKnownElr.List, id) {
		return o.as(fencedLastLeader)
	}
	return o
}

// hasValidLists is the guard of Replicas.validate and PartitionRegistration.checkDirectories.
func (s *transition) hasValidLists() *objection {
	r := s.r
	for _, list := range &[...][]int32{r.Replicas.List, r.Isr.List, r.Adding.List, r.Removing.List, r.Elr.List} {
		for i, id := range list {
			if slices.Contains(list[:i], id) {
				return s.object("lists that name each broker once", "has broker %d twice in the list %v", id, list)
			}
		}
	}
	switch replicas, directories := len(s.now.replicas.List), len(r.Directories.List); {
	case replicas == 0:
		return s.object("at least one replica", "has no replicas")
	case r.Replicas.Known && directories > 0 && directories != replicas:
		return s.object("one log directory for each replica", "has %d replicas and %d log directories", replicas, directories)
	}
	return nil
}

// hasValidIsr is the guard of ReplicationControlManager.validateAlterPartitionData.
func (s *transition) hasValidIsr() *objection {
	joiner, grows := outside(s.r.Isr.List, s.was.isr.List)
	isLeaderless := s.was.leader == None && s.now.leader == None
	switch {
	case grows && isLeaderless && !s.cancelsUncleanly():
		return s.object("an ISR that grows at the request of its leader", "has no leader, and takes broker %d into its ISR", joiner)
	case s.r.Isr.Known && len(s.r.Isr.List) == 0 && !s.hasElr():
		return s.object("an ISR that keeps its last member", "gets an empty ISR, although eligible leader replicas are off")
	case s.now.recovering && len(s.now.isr.List) > 1:
		return s.object("an ISR of the leader alone, until that has recovered", "has the ISR %v while its leader recovers from an unclean election", s.now.isr.List)
	}
	return s.hasValidLists()
}

// hasValidElr is the guard of PartitionChangeBuilder.maybePopulateTargetElr.
func (s *transition) hasValidElr() *objection {
	elr := s.now.elr.List
	if len(elr) == 0 {
		return nil
	}
	stranger, hasStranger := outside(elr, s.was.isr.List, s.was.elr.List)
	least := s.minIsr(s.topic.name)
	hasEnough := least > 0 && len(s.r.Isr.List) >= least
	switch {
	case s.r.Elr.Known && !s.hasElr():
		return s.object("no eligible leader replicas", "gets the ELR %v, although %s is 0", elr, elrVersion)
	case hasStranger && s.was.elr.Known && !s.was.wasMoved:
		return s.object("an ELR of replicas that have left the ISR", "takes broker %d into its ELR, which was neither in the ISR nor eligible", stranger)
	case hasEnough && !s.was.elr.mayHave(s.now.leader): // an election from the ELR fills the ISR afterwards
		return s.object("an empty ELR", "has the ELR %v, although its ISR %v is not below min.insync.replicas", elr, s.now.isr.List)
	}
	return nil
}

// raisesEpoch is the guard of the two methods of PartitionChangeBuilder that trigger a bump of the leader epoch.
func (s *transition) raisesEpoch() *objection {
	const allowed = "a record that names the leader, and so raises its epoch"
	if s.r.Leader != Same {
		return nil
	}
	if id, found := outside(s.was.replicas.List, s.now.replicas.List); found {
		return s.object(allowed, "loses replica %d without a new leader epoch", id)
	}
	hasOldBrokers := s.version < quietShrink || s.migration == dualWrite
	if id, found := outside(s.was.isr.List, s.now.isr.List); found && hasOldBrokers {
		return s.object(allowed, "drops broker %d from its ISR without a new leader epoch, which its brokers need", id).as(noEpochBump)
	}
	return nil
}

// beginsAfresh is the guard of ReplicationControlManager.buildPartitionRegistration.
func (s *transition) beginsAfresh() *objection {
	p := s.now
	switch {
	case p.leader == None:
		return s.object("a new partition with a leader", "is created without a leader")
	case p.leaderEpoch != 0, p.partitionEpoch != 0:
		return s.object("a new partition in epoch 0", "is created with leader epoch %d and partition epoch %d", p.leaderEpoch, p.partitionEpoch)
	case p.recovering, len(p.adding.List)+len(p.removing.List) > 0:
		return s.object("a new partition without a history", "is created in the middle of a reassignment or a recovery")
	}
	return s.addsOnlyRegistered()
}

// replaces objects to every record that creates a partition again. Only ReplicationControlManager.createTopic and createPartitions
// write such a record, and it would set the leader and the ISR past all guards of a change.
func (s *transition) replaces() *objection {
	return s.object("a PartitionChangeRecord for a partition that exists", "is created again, with leader %d, ISR %v and replicas %v",
		s.now.leader, s.now.isr.List, s.now.replicas.List)
}

// addsOnlyRegistered is the guard of ReplicationControlManager.validateManualPartitionAssignment.
func (s *transition) addsOnlyRegistered() *objection {
	for _, id := range s.r.Replicas.List {
		if s.brokers[id] == nil && !slices.Contains(s.was.replicas.List, id) {
			return s.object("replicas on registered brokers", "gets a replica on broker %d, which is not registered", id)
		}
	}
	return nil
}
