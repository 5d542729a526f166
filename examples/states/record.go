// Package states shows how to record the states of a production Raft: etcd-io/raft with snapshots, joint changes and asynchronous
// writes. This file is the part to copy. server.go drives the library, and cluster_test.go causes the faults.
package states

import (
	"math"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

type object = map[string]any

// profile says that a configuration counts once it is applied, and not as soon as it is in the log.
var profile = object{"configOnApply": true}

var roles = map[raft.StateType]string{
	raft.StateFollower:     "follower",
	raft.StatePreCandidate: "follower",
	raft.StateCandidate:    "candidate",
	raft.StateLeader:       "leader",
}

// record writes the state of a server. It is called after every step, before the messages of that step leave.
func (s *server) record() {
	status := s.node.BasicStatus()
	snapshot := must(s.log.Snapshot()).GetMetadata()
	s.recorder.State(s.id, object{
		"role":          roles[status.RaftState],
		"term":          status.GetTerm(),
		"votedFor":      vote(status.GetVote()),
		"commitIndex":   status.GetCommit(),
		"lastApplied":   s.applied,
		"stateHash":     s.machine,
		"log":           entries(s.log),
		"snapshotIndex": snapshot.GetIndex(),
		"snapshotTerm":  snapshot.GetTerm(),
		"config":        config(s.config),
		"stored":        stored(s.disk),
	})
}

func vote(candidate uint64) any {
	if candidate == raft.None {
		return nil
	}
	return candidate
}

func config(c *pb.ConfState) object {
	return object{"voters": c.Voters, "outgoing": c.VotersOutgoing, "learners": c.Learners}
}

// stored returns what would survive a crash.
func stored(disk *raft.MemoryStorage) object {
	state, _, err := disk.InitialState()
	check(err)
	last := must(disk.LastIndex())
	return object{"term": state.GetTerm(), "votedFor": vote(state.GetVote()), "lastLogIndex": last, "lastLogTerm": must(disk.Term(last))}
}

// entries returns the log after its snapshot. Of a long log, the last few entries would do.
func entries(log *raft.MemoryStorage) (list []object) {
	for _, e := range allEntries(log) {
		entry := object{"index": e.GetIndex(), "term": e.GetTerm(), "command": e.Data}
		if e.GetType() == pb.EntryConfChangeV2 {
			var target pb.ConfState
			check(proto.Unmarshal(changeIn(e).Context, &target))
			entry["config"] = config(&target)
		}
		list = append(list, entry)
	}
	return list
}

func allEntries(log *raft.MemoryStorage) []*pb.Entry {
	first, last := must(log.FirstIndex()), must(log.LastIndex())
	if first > last {
		return nil
	}
	return must(log.Entries(first, last+1, math.MaxUint64))
}
