package metadata

import "slices"

// This file checks how the controller elects the leader of a partition. It must prefer a member of the ISR (the in-sync replicas), and
// then one of the ELR (the eligible leader replicas of KIP-966). Almost any other choice is unclean, and must mark the partition as
// recovering. Each check returns nil or an [objection], and names the code in Kafka that it mirrors.

// electsInOrder is the guard of PartitionChangeBuilder.electAnyLeader and tryElection.
func (s *transition) electsInOrder() *objection {
	leader := s.now.leader
	switch {
	case s.r.Recovering && s.r.Leader < 0:
		return s.object("that mark together with a new leader", "is marked as recovering without an election")
	case leader == s.was.leader:
		return nil
	case leader == None:
		return s.passesOverNobody("is left without a leader")
	case !s.r.Recovering && s.isClean():
		return nil
	case !s.now.recovering:
		return s.object("a leader from the ISR, one from the ELR if the ISR is empty, or the mark of an unclean election",
			"elects broker %d from outside its ISR %v, and does not mark that as unclean", leader, s.was.isr.List)
	case len(s.now.isr.List) > 1: // another rule reports that
		return nil
	case s.isUncleanForbidden():
		return s.object("no leader until a member of the ISR returns", "elects broker %d uncleanly, although its topic forbids that", leader)
	}
	return s.passesOverNobody("has an unclean election")
}

// isClean reports whether the new leader is known to have all committed records.
func (s *transition) isClean() bool {
	leader := s.now.leader
	fromIsr := slices.Contains(s.was.isr.List, leader)
	fromElr := s.was.elr.mayHave(leader) && len(s.was.isr.List) <= 1 // the last member may leave in this record
	// One record admits a replica that has caught up, ends a reassignment, and so removes the old leader.
	caughtUp := slices.Contains(s.was.removing.List, s.was.leader) && !slices.Contains(s.now.replicas.List, s.was.leader)
	// Or it admits one at the request of a leader that the controller no longer accepts.
	takesOver := slices.Contains(s.now.isr.List, s.was.leader) && !s.canLead(s.was.leader)
	isAdmitted := caughtUp || takesOver
	return fromIsr || fromElr || isAdmitted || s.cancelsUncleanly()
}

func (ids Ids) mayHave(id int32) bool { return !ids.Known || slices.Contains(ids.List, id) }

// isUncleanForbidden reports whether the topic's own setting rules an unclean election out. It does not bind an administrator, who
// may start one while the partition has no leader, nor the return of the last known leader.
func (s *transition) isUncleanForbidden() bool {
	isOff := s.entries[topicConfigs(s.topic.name)][uncleanConfig].setting == forbidden
	return isOff && s.was.leader != None && !s.was.lastKnownElr.mayHave(s.now.leader)
}

// passesOverNobody objects if a clean election was possible. The old leader does not count, since the record that fences it follows.
func (s *transition) passesOverNobody(outcome string) *objection {
	candidates, list := s.was.isr.List, "ISR"
	if _, hasOthers := outside(candidates, []int32{s.was.leader}); !hasOthers {
		candidates, list = s.was.elr.List, "ELR"
	}
	for _, id := range candidates {
		if id != s.was.leader && id != s.now.leader && s.canLead(id) {
			return s.object("a clean election", "%s, although broker %d is active and in its %s", outcome, id, list)
		}
	}
	return nil
}

// The reserved ids of log directories (DirectoryId.java) that count as online.
const migratingDirectory, unassignedDirectory = 0, 1

// canLead is ReplicationControlManager.LeaderAcceptor: the broker is active, and the directory of its replica is online.
func (s *transition) canLead(id int32) bool {
	staysReplica := slices.Contains(s.was.replicas.List, id) && slices.Contains(s.now.replicas.List, id)
	return staysReplica && s.brokers[id].isActive() && s.brokers[id].hasDirectory(s.was, id)
}

// hasDirectory reports whether the log directory with a broker's replica of p is online. id must be among the replicas.
func (b *broker) hasDirectory(p *partition, id int32) bool {
	at := slices.Index(p.replicas.List, id)
	if at >= len(p.directories.List) { // before Kafka 3.7
		return true
	}
	directory := p.directories.List[at]
	return directory == migratingDirectory || directory == unassignedDirectory || slices.Contains(b.directories, directory)
}
