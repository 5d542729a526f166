package main

import (
	"slices"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// This file connects etcd-io/raft to the key-value state machine that huntserver keeps (s.node). It passes the hunt's requests to the
// library, and applies the library's committed entries, snapshots and configurations.

// propose and read begin the operation of a client. A follower forwards it.
func (s *server) propose(command []byte) (accepted bool) {
	s.step(func() { accepted = s.knowsLeader() && s.raft.Propose(command) == nil })
	return accepted
}

func (s *server) read(command []byte) (accepted bool) {
	s.step(func() {
		if accepted = s.knowsLeader(); accepted {
			s.raft.ReadIndex(command)
		}
	})
	return accepted
}

func (s *server) knowsLeader() bool { return s.raft.BasicStatus().Lead != raft.None }

// answerReads answers the reads whose read index has been applied.
func (s *server) answerReads() {
	for len(s.reads) > 0 && s.reads[0].Index <= s.applied {
		s.node.Read(s.reads[0].RequestCtx)
		s.reads = s.reads[1:]
	}
}

// setVoters makes all other servers learners. The library goes through a joint configuration if more than one changes.
func (s *server) setVoters(voters []string) {
	var change raftpb.ConfChangeV2
	for _, name := range s.node.Members {
		switch is, shall := slices.Contains(s.config.Voters, s.id(name)), slices.Contains(voters, name); {
		case shall && !is:
			change.Changes = append(change.Changes, raftpb.ConfChangeSingle{Type: raftpb.ConfChangeAddNode, NodeID: s.id(name)})
		case is && !shall:
			change.Changes = append(change.Changes, raftpb.ConfChangeSingle{Type: raftpb.ConfChangeAddLearnerNode, NodeID: s.id(name)})
		}
	}
	// A follower's configuration may be out of date, so it must not forward the difference.
	if s.raft.BasicStatus().RaftState == raft.StateLeader && len(change.Changes) > 0 {
		_ = s.raft.ProposeConfChange(change) // it is dropped during a transfer
	}
}

func (s *server) apply(entries []raftpb.Entry) {
	for _, e := range entries {
		if e.Type == raftpb.EntryConfChangeV2 {
			var change raftpb.ConfChangeV2
			check(change.Unmarshal(e.Data))
			s.use(e.Index, e.Term, *s.raft.ApplyConfChange(change))
		}
		s.applied = e.Index
		s.node.Apply(e.Index, e.Data)
	}
}

func (s *server) restore(snapshot raftpb.Snapshot) {
	s.applied = snapshot.Metadata.Index
	s.node.Restore(snapshot.Data)
	s.use(s.applied, snapshot.Metadata.Term, snapshot.Metadata.ConfState)
}

// use adopts a configuration, and tells the hunt its voters. A joint configuration has two lists.
func (s *server) use(index, term uint64, config raftpb.ConfState) {
	s.config = config
	voters := [][]string{s.names(config.Voters)}
	if len(config.VotersOutgoing) > 0 {
		voters = append(voters, s.names(config.VotersOutgoing))
	}
	s.node.Config(index, term, voters...)
}

func (s *server) names(ids []uint64) (names []string) {
	for _, id := range ids {
		names = append(names, s.node.Members[id-1])
	}
	return names
}
