package metadata

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/lists"
)

// This file follows replicas that have lost their directory. The ISR and the ELR name only brokers, so the controller takes one that
// returns with an empty disk for the replica that it was.

// A replica is a broker and one of its log directories.
type replica struct{ broker, directory int32 }

// lostDirectoryID is the last of the ids in DirectoryId.java that stand for no real directory.
const lostDirectoryID = 2

// findEmptied compares the replicas of a broker with its new registration. was is the one before, or nil.
func (m *Image) findEmptied(id int32, was, b *broker) {
	isUnchanged := was != nil && !was.hasFailedDirectory && slices.Equal(was.directories, b.directories)
	if isUnchanged || len(b.directories) == 0 {
		return
	}
	isAway := func(r replica) bool { return r.broker != id || !slices.Contains(b.directories, r.directory) }
	for _, t := range m.topics {
		for _, p := range t.partitions {
			own, isKnown := p.replicaOn(id)
			// No record would show when a follower has caught up that stays in the ISR.
			staysInIsr := len(p.isr.List) > 1 && slices.Contains(p.isr.List, id)
			switch {
			case p.isEmptied(id) && staysInIsr:
				m.save(p)
				p.emptied = lists.Filter(p.emptied, func(r replica) bool { return r.broker != id })
			case p.isEmptied(id): // its old directory may be back
				m.save(p)
				p.emptied = lists.Filter(p.emptied, isAway)
			case isKnown && isAway(own) && !staysInIsr:
				m.save(p)
				p.emptied = append(p.emptied, own)
			}
		}
	}
}

// replicaOn returns the replica on a broker, if there is one and a record has named its directory.
func (p *partition) replicaOn(id int32) (r replica, isKnown bool) {
	at := slices.Index(p.replicas.List, id)
	if at < 0 || at >= len(p.directories.List) {
		return r, false
	}
	r = replica{id, p.directories.List[at]}
	return r, uint32(r.directory) > lostDirectoryID
}

func (p *partition) isEmptied(id int32) bool {
	return slices.ContainsFunc(p.emptied, func(r replica) bool { return r.broker == id })
}

// emptiedLeader returns such a replica that leads after a change of p, or None. One that replaces a leader cleanly has caught up.
func (p *partition) emptiedLeader(r *Record) int32 {
	switch {
	case p.isEmptied(r.Leader) && (p.leader == None || p.electsUncleanly(r)):
		return r.Leader
	case p.isEmptied(p.leader) && r.Leader == Same: // Kafka 3 may let a broker register again without an election
		moved := partition{replicas: p.replicas, directories: r.Directories}
		if now, isKnown := moved.replicaOn(p.leader); isKnown && !slices.Contains(p.emptied, now) {
			return p.leader
		}
	}
	return None
}

// watchEmptied follows a change of p that is yet to be applied.
func (p *partition) watchEmptied(r *Record) {
	p.emptied = lists.Filter(p.emptied, func(e replica) bool {
		joinsIsr := slices.Contains(r.Isr.List, e.broker) && !slices.Contains(p.isr.List, e.broker)
		return e.broker != r.Leader && e.broker != p.emptiedLeader(r) && !joinsIsr
	})
}

// watchMoves follows the directories in a change of p that is yet to be applied. A broker that returns within its old session reports
// the replicas on its new disk before it may register with that disk.
func (m *Image) watchMoves(p *partition, r *Record) {
	if r.Replicas.Known { // a reassignment moves nothing between the disks of a broker
		return
	}
	moved := partition{replicas: p.replicas, directories: r.Directories}
	for _, id := range p.replicas.List {
		was, wasKnown := p.replicaOn(id)
		now, isKnown := moved.replicaOn(id)
		switch b := m.brokers[id]; {
		case !wasKnown, !isKnown, now == was, b == nil:
		case p.isEmptied(id): // it may be back in its old directory
			p.emptied = lists.Filter(p.emptied, func(e replica) bool { return e != now })
		case len(b.directories) > 0 && !slices.Contains(b.directories, now.directory):
			p.emptied = append(p.emptied, was)
		}
	}
}
